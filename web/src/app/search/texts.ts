/** The texts of the search for messages, in both languages. */
import { translated } from "../preferences.ts";

const en = {
  help: "Type some words, or choose a filter. You can also write “a phrase” in quotes, from:name, before:2026-01-31 and after:2026-01-31.",
  searching: "Searching…",
  none: "No messages found",
  found: (count: number, hasMore: boolean) => (hasMore ? `At least ${count} messages` : count === 1 ? "1 message" : `${count} messages`),
  otherForms: "With other forms of the words",
  inLongerWords: "With the words inside of longer ones",
  similar: "With similar words",
  more: "Show more",
  onlyLocal: "The server did not answer. Older messages may be missing.",
  incomplete: (regions: readonly string[]) => `Some messages may be missing: the search in ${regions.join(", ")} is not available now.`,
  archived: "Old messages are archived, and the server does not search them. You can still scroll back to them.",
  noneYet: "No messages found among the latest ones",
  onDevice: "Only this device has searched.",
  onServer: "Also search on the server",
  onServerHelp: "The server then gets these words. It finds people, groups, and messages that are not encrypted.",
  olderEncrypted: "To find older encrypted messages, search inside of their conversation.",
  filters: "Filters",
  filter: { "from:me": "From me", "mentions:me": "Mentions me", "has:media": "Photos", "has:file": "Files", "has:link": "Links", "has:poll": "Polls" },
  position: (at: number, count: number, hasMore: boolean) => `${at} of ${count}${hasMore ? "+" : ""}`,
  nextHit: "Next result",
  previousHit: "Previous result",
  endSearch: "End the search",
  earlier: "Earlier messages",
  later: "Later messages",
};

const zh: typeof en = {
  help: "输入关键词或选择筛选条件。也可以用引号搜索“完整短语”，或输入 from:名字、before:2026-01-31 和 after:2026-01-31。",
  searching: "正在搜索…",
  none: "没有找到消息",
  found: (count, hasMore) => `${hasMore ? "至少 " : ""}${count} 条消息`,
  otherForms: "含有关键词的其他形式",
  inLongerWords: "关键词在更长的词中",
  similar: "含有相近的词",
  more: "显示更多",
  onlyLocal: "服务器没有响应，较早的消息可能未包含在内。",
  incomplete: (regions) => `部分消息可能未包含在内：${regions.join("、")} 区域的搜索暂时不可用。`,
  archived: "较早的消息已归档，服务器不会搜索这些消息。你仍可以向上滚动查看。",
  noneYet: "最近的消息中没有找到",
  onDevice: "仅在本设备上搜索。",
  onServer: "同时在服务器上搜索",
  onServerHelp: "服务器会收到这些关键词，并查找用户、群组和未加密的消息。",
  olderEncrypted: "要查找较早的加密消息，请在其会话内搜索。",
  filters: "筛选",
  filter: { "from:me": "我发送的", "mentions:me": "提到我的", "has:media": "照片", "has:file": "文件", "has:link": "链接", "has:poll": "投票" },
  position: (at, count, hasMore) => `第 ${at} 条，共 ${count}${hasMore ? "+" : ""} 条`,
  nextHit: "下一个结果",
  previousHit: "上一个结果",
  endSearch: "结束搜索",
  earlier: "更早的消息",
  later: "之后的消息",
};

/** The texts in the language of the user. */
export const words = (): typeof en => translated("search", en, zh);
