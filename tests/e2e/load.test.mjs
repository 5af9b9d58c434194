// The page starts under a sub-path and the content policy, is small, and says so if it cannot start.

import assert from "node:assert/strict";
import { readFile, readdir } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { gzipSync } from "node:zlib";
import { pageTest } from "./support/browser.mjs";
import { open } from "./support/page.mjs";
import { dist } from "./support/server.mjs";

const asked = [];

pageTest("the page starts under a sub-path, and fetches each file once", { change: (path) => void asked.push(path) }, async ({ page, address }) => {
  await open(page, `${address}index.html`);
  assert.match(page.url(), /index\.html/);
  assert.equal(await page.title(), "Quorate");
  await page.evaluate(() => navigator.serviceWorker.ready);
  const names = asked.filter((path) => /-[0-9a-f]{8,16}/.test(path));
  assert.ok(names.length >= 5, names.join());
  assert.deepEqual(names, [...new Set(names)]);
});

const broken = (path) => (path.endsWith(".wasm") ? { status: 404, type: "text/plain", body: "gone" } : undefined);

pageTest("a page that cannot start says so in the visitor's language", { change: broken }, async ({ page, address, problems, fresh }) => {
  for (const [there, words] of [[page, /could not start/], [await fresh({ locale: "zh-CN" }), /无法启动/]]) {
    await there.goto(address);
    await there.getByRole("alert").filter({ hasText: words }).waitFor();
    const said = problems.splice(0);
    assert.ok(said.length > 0, "the cause is in the console too");
    assert.ok(!said.some((problem) => problem.startsWith("policy:")), said.join("\n"));
  }
});

pageTest("without scripts the page asks for them", { javaScriptEnabled: false }, async ({ page, address }) => {
  await page.goto(address);
  assert.match(await page.locator("body").innerText(), /WebAssembly/);
});

// The limit for all files of the build after gzip. A first visit downloads all of them.
const FIRST_VISIT_MAX = 2_500_000;

test("a first visit clears its bar, and each file but two changes its name with its content", async () => {
  const files = await readdir(dist);
  const plain = files.filter((name) => !/-[0-9a-f]{8,16}(_bg)?\./.test(name));
  assert.deepEqual(plain.sort(), ["index.html", "sw.js"]);
  const sizes = files.map(async (name) => gzipSync(await readFile(join(dist, name)), { level: 9 }).length);
  const sum = (await Promise.all(sizes)).reduce((sum, size) => sum + size, 0);
  console.log(`First visit: ${(sum / 1000).toFixed(1)} kB gzipped (limit: ${FIRST_VISIT_MAX / 1000} kB)`);
  assert.ok(sum > 100_000 && sum <= FIRST_VISIT_MAX, `${sum} bytes`);
});
