// Test data: context options, a sample scenario and files from the repository.

import { readdirSync, readFileSync } from "node:fs";

const REPOSITORY = new URL("../../../", import.meta.url);

export const readRepositoryFile = (path) => readFileSync(new URL(path, REPOSITORY), "utf8");

export const readRepositoryJson = (path) => JSON.parse(readRepositoryFile(path));

/** Returns the ids of the built-in scenarios. */
export const listExamples = () =>
  readdirSync(new URL("static/scenarios/", REPOSITORY)).map((name) => name.replace(".json", ""));

/** Returns the built-in lessons in course order. */
export function readLessons() {
  const names = readdirSync(new URL("static/lessons/", REPOSITORY)).sort();
  return names.map((name) => readRepositoryJson(`static/lessons/${name}`));
}

/** Returns the built-in lectures, each with its `id`. */
export function readLectures() {
  const names = readdirSync(new URL("static/lectures/", REPOSITORY)).sort();
  return names.map((name) => ({ id: name.replace(".json", ""), ...readRepositoryJson(`static/lectures/${name}`) }));
}

export const LAPTOP = { width: 1366, height: 650 };
export const PROJECTOR = { width: 1920, height: 1080 };
export const PHONE = { width: 390, height: 844 };
/** What a phone's browser leaves of that screen, below its address bar. */
export const SHORT_PHONE = { width: 390, height: 664 };
export const LANDSCAPE_PHONE = { width: 844, height: 390 };

export const CHINESE_PHONE = { viewport: PHONE, hasTouch: true, locale: "zh-CN" };
export const CLIPBOARD_PERMISSIONS = ["clipboard-read", "clipboard-write"];

export const CHINESE_TEXT = /[\u4e00-\u9fff]/;

/** A scenario with a title, a description, captions and a question. */
export const QUIZ_SCENARIO = {
  version: 2,
  title: { en: "One of five is gone", zh: "五个少了一个" },
  description: { en: "Node 5 goes down, then A writes.", zh: "节点 5 宕机，随后 A 写入。" },
  protocol: "vote",
  params: { nodes: 5 },
  plan: [
    { at: "300ms", action: { kill: 5 } },
    { at: "400ms", action: { request: { client: "A", command: { write: { key: "x", value: 7 } } } } },
  ],
  captions: [
    { at: 0, en: "Five are there." },
    { at: "300ms", en: "Node 5 goes down." },
  ],
  question: {
    ask_at: "420ms",
    until: "1s",
    prompt: { en: "Is x = 7 written?", zh: "x = 7 能写成吗？" },
    options: [
      { text: { en: "Yes", zh: "能" }, correct: true, asserts: { answered: { A: 1 } } },
      { text: { en: "No", zh: "不能" }, asserts: { answered: { A: 0 } } },
    ],
    outcome: { en: "Four voted, and A was told.", zh: "四个节点投了票，A 得到了答复。" },
    explanation: { en: "Three of five are enough.", zh: "五个里有三个就够。" },
  },
};
