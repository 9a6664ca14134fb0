/** The words around the sentences of the audit log, and the texts of its search. */
import { text } from "../preferences.ts";

export const inSentences = {
  triedTo: text("tried to ", "试图"),
  key: text("The key ", "密钥 "),
  machine: text("A command on a node", "节点上的命令"),
  cluster: text("The cluster", "集群"),
  somebody: text("Somebody", "有人"),
  unknown: text("(not recorded)", "（未记录）"),
  unknownUser: text("an unknown user", "未知用户"),
  author: text("the author", "作者"),
  case: text("a case", "案件"),
  directChat: text("a direct chat", "私聊"),
  person: text(
    (end: string) => `person …${end}`,
    (end) => `用户 …${end}`,
  ),
  group: text(
    (end: string) => `group …${end}`,
    (end) => `群组 …${end}`,
  ),
  more: text(
    (count: number) => `${count} more`,
    (count) => `另外 ${count} 项`,
  ),
};

export const logSearch = {
  label: text("Search", "搜索"),
  placeholder: text("A name, “ban”, “retention”", "名字、“封禁”、“保留”"),
  personPlaceholder: text("Sign-in name or id", "登录名或 ID"),
  searching: text("Searching…", "正在搜索…"),
  searchedTo: text(
    (time: string) => `Searched back to ${time}.`,
    (time) => `已搜索至 ${time}。`,
  ),
  nothingInReached: text("No entries in the regions that have answered.", "已响应的区域中没有记录。"),
  nothingInNewest: text(
    "None of the newest entries match. Older ones are not searched yet.",
    "最新的记录中没有匹配项，更早的记录尚未搜索。",
  ),
  older: text("Older entries", "更早的记录"),
};
