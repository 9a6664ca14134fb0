/** The texts about word lists, the moderation webhook ("the check") and the limits for new people. */
import { text } from "../preferences.ts";
import { counted } from "./common.ts";

export const filters = {
  help: text("What stops a message before anybody sees it.", "在任何人看到之前拦下消息。"),
  edit: text("Edit", "编辑"),
  saved: text("Saved.", "已保存。"),

  lists: text("Word lists", "词表"),
  room: text(
    (used: string, most: string) => `They take ${used} of ${most}. Each node counts matches since its start.`,
    (used, most) => `已使用 ${used}，上限 ${most}。命中次数自各节点启动时算起。`,
  ),
  noLists: text(
    "No lists. Type your words, or import them from a spreadsheet.",
    "还没有词表。可以直接输入，或从电子表格导入。",
  ),
  addList: text("Add a list", "添加词表"),
  editList: text("Edit the list", "编辑词表"),
  nameHelp: text("Small letters a to z, digits, - and _.", "小写字母 a 到 z、数字、- 和 _。"),
  nameTaken: text("Another list has this name.", "已有同名的词表。"),
  changedMeanwhile: text(
    "Somebody has changed this list meanwhile. Copy your new words, and load the page again.",
    "此词表刚被他人修改。请复制你新增的词，然后重新加载页面。",
  ),
  action: text("On a match", "命中时"),
  actions: {
    refuse: text("Refuse", "拒绝"),
    report: text("Deliver and report", "送达并举报"),
    count: text("Only count", "仅计数"),
  },
  words: text("Words", "词语"),
  wordsHelp: text(
    "One word or phrase in each line. spam* also finds spammer.",
    "每行一个词或短语。spam* 也会匹配 spammer。",
  ),
  matches: text("Matches", "命中次数"),
  details: text("Parts, exceptions, groups and the answer", "片段、例外、群组和提示语"),
  parts: text("Parts of words", "词语片段"),
  partsHelp: text("These also match inside a longer word.", "出现在更长的词中也算命中。"),
  exceptions: text("Exceptions", "例外"),
  exceptionsHelp: text("Harmless words or phrases that contain a match.", "包含上述内容但无害的词或短语。"),
  message: text("What a refused sender sees", "被拒绝的发送者看到的提示"),
  removeTitle: text(
    (name: string) => `Remove the list ${name}?`,
    (name) => `移除词表 ${name}？`,
  ),
  removeHelp: text(
    "Its words are lost. To keep them, choose “Only count” instead.",
    "其中的词语将丢失。如需保留，请改为“仅计数”。",
  ),
  removed: text("The list is removed.", "词表已移除。"),

  import: text("Add words from a file", "从文件添加词语"),
  importHelp: text("CSV or text, as a spreadsheet saves it.", "电子表格保存的 CSV 或文本文件。"),
  fileTooLarge: text(
    (most: string) => `The file may have at most ${most}.`,
    (most) => `文件不能超过 ${most}。`,
  ),
  questions: { column: text("Column", "列"), encoding: text("Encoding", "编码") },
  readAgain: text("Read again", "重新读取"),
  withoutFile: text("Leave the file out", "不使用此文件"),
  fileUnread: text("The words of the file are not in the list yet.", "文件中的词语尚未加入词表。"),
  imported: text(
    (count: number) => `The file has ${counted(count, "word")}. Check the list above, then save.`,
    (count) => `文件中有 ${count} 个词。请检查上方的词表后保存。`,
  ),
  skipped: text(
    (rows: string) => `Left out: ${rows}`,
    (rows) => `已略过：${rows}`,
  ),

  test: text("Try a text", "测试文本"),
  testHelp: text(
    "Tries all saved lists, whatever their groups. Nobody receives the text.",
    "用所有已保存的词表测试，不区分群组。没有人会收到这段文本。",
  ),
  verdicts: {
    refuse: text("It would be refused", "会被拒绝"),
    report: text("It would be delivered and reported", "会送达并被举报"),
    count: text("It would be delivered and counted", "会送达并被计数"),
    allow: text("No list matches", "没有词表命中"),
  },

  check: text("Check before delivery", "送达前审核"),
  checkHelp: text(
    "Your own server allows, refuses or reports each message.",
    "由你自己的服务器决定放行、拒绝或举报每条消息。",
  ),
  readsAll: text(
    "This server reads what people write, also in direct chats.",
    "该服务器会读到用户发送的内容，包括私聊。",
  ),
  setUp: text("Set up", "设置"),
  onlyOwners: text("An owner can set it up.", "所有者可以进行设置。"),
  deadline: text("Time to answer", "响应时限"),
  deadlineHelp: text("200 to 3,000 milliseconds.", "200 至 3000 毫秒。"),
  onFailure: text("Without an answer", "没有响应时"),
  failures: {
    deliver: text("Deliver unchecked", "不经审核直接送达"),
    refuse: text("Keep the message at its sender", "消息留在发送端等待"),
  },
  unanswered: text("Messages without an answer", "未获响应的消息"),
  newSecret: text("Make a new secret", "生成新的签名密钥"),
  secret: text("Nodes sign their calls with this secret.", "节点用此密钥为调用签名。"),
  turnOff: text("Turn off", "关闭"),
  turnOffHelp: text(
    "Messages no longer go to your server. The word lists still apply.",
    "消息不再发往你的服务器。词表仍然有效。",
  ),
  isOff: text("The check is off.", "审核已关闭。"),

  newPeople: text("Limits for new people", "新用户限制"),
  newPeopleHelp: text(
    "10 messages a minute, 5 new groups or direct chats a day, and they add only friends to groups.",
    "每分钟 10 条消息，每天 5 个新群组或私聊，且只能把好友加入群组。",
  ),
  setTime: text("Set the time", "设置时长"),
  hours: text("Hours for which a person is new", "视为新用户的小时数"),
  hoursHelp: text("Up to 720. 0 turns the limits off.", "最多 720。填 0 则关闭限制。"),
  noLimits: text("These limits are off.", "这些限制已关闭。"),
  newFor: text(
    (hours: number) => `A person is new for ${counted(hours, "hour")}.`,
    (hours) => `用户在最初 ${hours} 小时内视为新用户。`,
  ),
};
