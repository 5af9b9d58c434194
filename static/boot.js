// Starts the WebAssembly module, both in the page and in a worker, and shows the progress of its download
// or an error. This is a separate file because the Content Security Policy blocks inline scripts.

const MESSAGES = {
  en: {
    purpose: "Watch real quorum protocols run, and break them.",
    loading: "Loading…",
    title: "Quorate could not start",
    help: "It needs a current browser with WebAssembly. Reload the page; if that does not help, try another browser or ask whoever hosts it to serve .wasm files.",
    cause: "The browser says:",
    downloadFailed: "Part of Quorate could not be downloaded. Check your connection.",
    retry: "Retry",
  },
  zh: {
    purpose: "观察真实的 Quorum 协议如何运行，再亲手制造故障。",
    loading: "正在加载……",
    title: "Quorate 无法启动",
    help: "它需要支持 WebAssembly 的新版浏览器。请重新加载页面；如果仍然不行，请换一个浏览器，或请网站管理员确认 .wasm 文件可以访问。",
    cause: "浏览器的提示：",
    downloadFailed: "Quorate 的部分内容下载失败，请检查网络连接。",
    retry: "重试",
  },
};

/** Returns what the app has saved under a key, or null if there is nothing or storage is forbidden. */
function saved(key) {
  try {
    return localStorage.getItem(key);
  } catch {
    return null;
  }
}

/** Returns the language in which the app will start: the link's, the saved one or the browser's. */
function findLanguage() {
  const linked = new URLSearchParams(location.hash.slice(1)).get("lang");
  const tags = [linked, saved("quorate-lang"), ...navigator.languages];
  return tags.map((tag) => tag?.slice(0, 2).toLowerCase()).find((tag) => tag in MESSAGES) ?? "en";
}

const create = (tag, properties) => Object.assign(document.createElement(tag), properties);

/**
 * Shows an error and a retry button, in place of the page or above the stills of a lesson. `describe` picks the
 * paragraphs from MESSAGES.
 */
function showStartupError(describe) {
  const language = findLanguage();
  const messages = MESSAGES[language];
  const box = create("div", { className: "boot", lang: language });
  box.setAttribute("role", "alert");
  box.append(
    create("h1", { textContent: messages.title }),
    ...describe(messages).map((textContent) => create("p", { textContent })),
    create("button", { textContent: messages.retry, onclick: () => location.reload() }),
  );
  const opening = document.querySelector(".opening");
  opening?.querySelector(".top-bar > [role=status]")?.remove();
  if (opening) opening.append(box);
  else document.getElementById("page").replaceChildren(box);
  document.getElementById("boot-progress").hidden = true;
}

/**
 * Moves the progress bar while the wasm module with this index arrives. The bar spans both modules, so it goes on
 * after the app has started with the first. It disappears after the last, or if a download fails.
 */
async function showProgress(index, request) {
  const bar = document.getElementById("boot-progress");
  // Only a release build has two modules. It records their sizes, because Content-Length is that after compression.
  const sizes = document.querySelector("meta[name=module-sizes]")?.content.split(" ").map(Number) ?? [];
  const sum = (numbers) => numbers.reduce((total, number) => total + number, 0);
  Object.assign(bar, { hidden: sizes.length === 0, max: sum(sizes), value: sum(sizes.slice(0, index)) });
  if (bar.hidden) return;
  try {
    const response = await request;
    const reader = response.clone().body.getReader();
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) bar.value += chunk.value.length;
    if (!response.ok || index === sizes.length - 1) bar.hidden = true;
  } catch {
    // The code that waits for the download reports its failure.
    bar.hidden = true;
  }
}

/** Returns the id of the lesson whose first step the URL opens, unless it also asks for anything else. */
function findOpenedLesson() {
  const query = new URLSearchParams(location.search);
  const names = [...query.keys(), ...new URLSearchParams(location.hash.slice(1)).keys()];
  const isPlain = names.every((name) => ["lesson", "step", "stop", "lang"].includes(name));
  // The app has been here before if there is a state, and then restores the student's place.
  if (!isPlain || (query.get("step") ?? "1") !== "1" || history.state) return undefined;
  return query.get("lesson")?.match(/^[a-z][a-z0-9-]*$/)?.[0];
}

/** Gives `stage` the least height that the picture of a `still` stage needs on a phone. */
const setMinHeight = (stage, still) => stage.style.setProperty("--min-stage-height", still.dataset.minHeight);

/**
 * Shows the stills of the linked lesson in place of the skeleton. A button either leads to another still, whose
 * number the app reads from the URL when it starts, or is disabled.
 */
async function showStills(language) {
  const [lesson, pages] = [findOpenedLesson(), document.getElementById("plain-pages")?.href];
  // With a service worker, the app starts sooner than the stills would arrive.
  // In a frame, moving their focus would scroll the page around it.
  if (!lesson || !pages || window !== parent || navigator.serviceWorker?.controller) return;
  const response = await fetch(`${pages}${language}/lesson-${lesson}.html`, { priority: "high" });
  const opening = create("template", { innerHTML: await response.text() }).content.querySelector(".opening");
  const stills = [...(opening?.querySelectorAll(".still") ?? [])];
  const url = new URL(location);
  const first = stills[(url.searchParams.get("stop") ?? 1) - 1];
  const skeleton = document.querySelector(".skeleton");
  if (!first || !skeleton) return;

  // The style sheets lay out the stage and the card as children of the workspace.
  const contents = new Map(stills.map((still) => [still, [...still.children]]));
  const [workspace, sentence] = [".workspace", ".sentence-area"].map((selector) => opening.querySelector(selector));
  const show = (still) => {
    workspace.replaceChildren(sentence, ...contents.get(still));
    const stage = workspace.querySelector(".stage");
    setMinHeight(stage, stage);
    // As in the app, a low screen gives up the top bar.
    workspace.scrollIntoView();
    workspace.querySelector(".passage").focus({ preventScroll: true });
    url.searchParams.set("stop", stills.indexOf(still) + 1);
    history.replaceState(null, "", url);
  };
  for (const [index, still] of stills.entries()) {
    const targets = {
      "learn-back": stills[index - 1],
      "learn-next-caption": stills[index + 1],
      "learn-skip": stills.at(-1),
    };
    for (const button of still.querySelectorAll("button")) {
      const target = targets[button.dataset.part];
      if (target) button.onclick = () => show(target);
      else button.ariaDisabled = "true";
    }
  }

  const root = document.documentElement;
  root.lang = opening.lang;
  document.title = `${opening.dataset.title} · ${document.title}`;
  root.dataset.theme = saved("quorate-theme") ?? "";
  for (const flag of ["data-question", "data-awaiting-answer"]) root.toggleAttribute(flag, true);
  opening.querySelector(".top-bar").append(create("p", { role: "status", textContent: MESSAGES[language].loading }));
  const page = skeleton.parentElement;
  page.replaceChildren(opening);
  show(first);
  handOver(opening, page);
}

/** Once the app has replaced the stills in `page`, gives it their focus, height and scroll position. */
function handOver(opening, page) {
  let [focused, scrollTop] = [undefined, 0];
  opening.addEventListener("scroll", () => {
    ({ scrollTop } = opening);
  });
  page.addEventListener("focusin", function follow({ target }) {
    if (opening.isConnected) {
      focused = target.dataset.part;
      return;
    }
    // The app has focused the card's text, which a screen reader would read again. A caret keeps the place silently.
    page.removeEventListener("focusin", follow);
    queueMicrotask(() => {
      target.blur();
      getSelection().collapse(target, target.childNodes.length);
      // In Chrome, Tab continues from the element that was last scrolled into view.
      target.scrollIntoView({ block: "nearest" });
      page.querySelector(".app").scrollTo(0, scrollTop);
      page.querySelector(`button[data-testid=${focused}]`)?.focus({ preventScroll: true });
    });
  });
  new MutationObserver((_, observer) => {
    if (!page.querySelector("[data-testid=card]")) return;
    observer.disconnect();
    // The app scrolls before the next frame, and measures its stage only after that.
    setMinHeight(page.querySelector(".stage"), opening.querySelector(".stage"));
  }).observe(page, { childList: true, subtree: true });
}

/** `wasm` is a URL, or the promise of a response. */
async function start(script, wasm) {
  const { default: init } = await import(script);
  await init({ module_or_path: wasm });
}

// Registers the service worker for offline use and notifies the app when an update is ready.
async function registerServiceWorker() {
  const registration = await navigator.serviceWorker.register(new URL("sw.js", document.baseURI));
  navigator.serviceWorker.addEventListener("message", ({ data }) => {
    if (data === "update ready") window.dispatchEvent(new Event("quorate-update"));
    if (data === "taken over") location.reload();
  });
  // A worker keeps waiting after its update was accepted, so ask it whether its files are new.
  const checkUpdate = (worker) => {
    // Without a controller, the page came from the network and is up to date.
    if (worker?.state === "installed" && navigator.serviceWorker.controller) worker.postMessage("check update");
  };
  checkUpdate(registration.waiting);
  registration.addEventListener("updatefound", () => {
    const next = registration.installing;
    next?.addEventListener("statechange", () => checkUpdate(next));
  });
  window.addEventListener("quorate-take-update", () => {
    if (registration.waiting) registration.waiting.postMessage("take over");
    else location.reload();
  });
}

// reveal.js notifies an iframe when its slide is shown or hidden. Moves the focus accordingly, so
// that the keys of a presentation remote reach the right window.
function followSlides() {
  window.addEventListener("message", ({ source, data }) => {
    if (source !== parent) return;
    if (data === "slide:start") {
      // The app starts too late to get the first notice itself.
      document.documentElement.dataset.deck = "reveal";
      window.focus();
    }
    if (data === "slide:stop") parent.focus();
  });
  // A frame that loads lazily may have missed the notice. This makes the deck repeat it for the current slide.
  parent.postMessage(JSON.stringify({ method: "startEmbeddedContent" }), "*");
}

if (self.document) {
  if (window !== parent && location.search.includes("keys")) followSlides();
  // The loading placeholder has the theme of an embed code too.
  const theme = location.hash.match(/&theme=(\w+)/)?.[1];
  if (theme) document.documentElement.dataset.theme = theme;
  // The loading placeholder looks like a first visit, so it does not suit links, embedded
  // pages or returning users.
  const isNeutral = Boolean(location.hash || location.search || saved("quorate-course-position"));
  document.querySelector(".skeleton").classList.toggle("neutral", isNeutral);
  const language = findLanguage();
  const { purpose, loading } = MESSAGES[language];
  Object.assign(document.querySelector(".loading"), { lang: language, textContent: `${purpose} ${loading}` });
  // This script runs, so the warning does not apply.
  document.querySelector(".load-warning").remove();
  window.addEventListener("quorate-download-failed", () => showStartupError(({ downloadFailed }) => [downloadFailed]));

  showStills(language).catch((error) => console.info("the lesson's stills are unavailable:", error));

  // The release build keeps the Chinese messages in a file, which the app would only request once it runs.
  const chineseMessages = document.querySelector("meta[name=quorate-chinese]")?.content;
  if (chineseMessages && language === "zh") {
    document.head.append(
      create("link", { rel: "preload", as: "fetch", crossOrigin: "anonymous", href: chineseMessages }),
    );
  }

  // The first preload links are Trunk's, for the JavaScript glue and the WebAssembly module.
  const preloadSelectors = ["link[rel=modulepreload]", "link[rel=preload][as=fetch]"];
  const [script, wasm] = preloadSelectors.map((selector) => document.querySelector(selector).href);
  window.addEventListener("quorate-download", ({ detail }) => showProgress(1, detail));
  try {
    const response = fetch(wasm);
    showProgress(0, response);
    await start(script, response);
  } catch (error) {
    showStartupError(({ help, cause }) => [help, `${cause} ${error?.message ?? error}`]);
    throw error;
  }
  if ("serviceWorker" in navigator && window.isSecureContext) {
    registerServiceWorker().catch((error) => console.info("offline support is unavailable:", error));
  }
} else {
  // The page passes the same two URLs in the worker's name.
  await start(...self.name.split(" ")).catch((error) => self.postMessage(String(error?.message ?? error)));
}
