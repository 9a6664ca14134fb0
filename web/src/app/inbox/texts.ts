import { translated } from "../preferences.ts";

const en = {
  inbox: "Inbox",
  about: "Mentions, answers, threads",
  unread: "Unread",
  earlier: "Earlier",
  empty: "Nothing for you yet",
  emptyHelp: "When somebody mentions you, answers you or replies in a thread that you follow, it shows here.",
  incomplete: "Some conversations cannot be reached, so something may be missing.",
  archived: "Mentions and replies in archived messages are not listed.",
  mention: "Mentioned you",
  answer: "Answered you",
  thread: "Replied",
  inThread: (first: string) => `in the thread “${first}”`,
  inSomeThread: "in a thread",
};

const zh: typeof en = {
  inbox: "收件箱",
  about: "提及、回复和你关注的话题",
  unread: "未读",
  earlier: "更早",
  empty: "还没有与你有关的消息",
  emptyHelp: "有人提到你、回复你，或在你关注的话题中回复时，会显示在这里。",
  incomplete: "部分会话暂时无法连接，内容可能不完整。",
  archived: "已归档消息中的提及和回复不会列出。",
  mention: "提到了你",
  answer: "回复了你",
  thread: "发表了回复",
  inThread: (first) => `· 话题“${first}”`,
  inSomeThread: "· 话题",
};

export const words = (): typeof en => translated("inbox", en, zh);
