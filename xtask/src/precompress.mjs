// Writes a `.gz` and a `.br` copy of the files in a directory, for hosts that can serve them.
// A release build needs Node.js anyway, whereas the `brotli` command is rarely installed.
//
// Usage: node precompress.mjs DIR

import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { extname, join } from "node:path";
import { brotliCompressSync, gzipSync } from "node:zlib";

const COMPRESSED_FORMATS = [".png", ".woff2"];

const dir = process.argv[2];
for (const name of readdirSync(dir).filter((name) => !COMPRESSED_FORMATS.includes(extname(name)))) {
  const path = join(dir, name);
  const contents = readFileSync(path);
  writeFileSync(`${path}.gz`, gzipSync(contents, { level: 9 }));
  writeFileSync(`${path}.br`, brotliCompressSync(contents));
}
