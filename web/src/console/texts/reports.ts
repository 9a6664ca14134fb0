/** The texts about reports and their cases. */
import { text } from "../preferences.ts";
import { counted } from "./common.ts";

export const reports = {
  help: text(
    "What people and filters have reported, oldest first. The log records who opens a case.",
    "用户和过滤规则举报的内容，最早的在前。日志会记录谁查看了举报。",
  ),
  open: text(
    (count: number) => counted(count, "open case"),
    (count) => `${count} 项待处理`,
  ),
  begin: text("Begin", "开始处理"),
  decidedCases: text("Decided cases", "已处理的举报"),
  nothingWaits: text("Nothing waits for a decision.", "没有待处理的举报。"),
  nothingKnown: text("Cases may wait in the regions that did not answer.", "没有响应的区域可能还有待处理的举报。"),
  reported: text("Reported", "被举报内容"),
  opened: text("Opened", "举报时间"),
  case: text("Case", "举报"),
  titles: {
    message: text(
      (name: string) => `Message from ${name}`,
      (name) => `${name} 的消息`,
    ),
    person: text(
      (name: string) => `Person: ${name}`,
      (name) => `用户：${name}`,
    ),
    group: text(
      (name: string) => `Group: ${name}`,
      (name) => `群组：${name}`,
    ),
  },
  application: text("the application", "应用"),
  reasons: {
    spam: text("Spam", "垃圾信息"),
    harassment: text("Harassment", "骚扰"),
    hate: text("Hate", "仇恨言论"),
    violence: text("Violence", "暴力"),
    sexual: text("Sexual content", "色情内容"),
    illegal: text("Illegal", "违法内容"),
    other: text("Other", "其他"),
    rule: text("Found by a filter", "过滤规则命中"),
  } as Readonly<Record<string, string>>,
  authorDisabled: text("The author is disabled", "作者已停用"),
  authorErased: text("The author’s account is deleted", "作者的账号已删除"),
  objection: text("Objection", "申诉"),
  objects: text("The author has objected", "作者提出了申诉"),

  version: text(
    (edit: number) => (edit === 0 ? "Original" : `Edit ${edit}`),
    (edit) => (edit === 0 ? "原文" : `第 ${edit} 次编辑`),
  ),
  deleted: text("Deleted", "已删除"),
  encrypted: text("Encrypted", "已加密"),
  quote: text("From the reporter: nothing proves that the author wrote this", "由举报人提供：无法证实出自作者"),
  note: text("Note", "笔记"),
  sticker: text("Sticker or emoji of the group", "群组的贴纸或表情"),
  noCopy: text("The copy is not available.", "无法获取副本。"),
  picture: text("The reported picture", "被举报的图片"),
  preview: text("Its preview in the chat", "聊天中显示的预览"),
  notCopied: text("not copied", "未保存副本"),
  cannotShow: text("This file did not load, or the browser cannot show it.", "此文件未能加载，或浏览器无法显示。"),
  context: text("Before and after", "上下文"),
  lastMessages: text("Last messages", "最近的消息"),
  reports: text(
    (count: number) => counted(count, "report"),
    (count) => `${count} 次举报`,
  ),
  someShown: text(
    (count: number) => `The case keeps the details of ${count}.`,
    (count) => `仅保留其中 ${count} 次的详情。`,
  ),
  decisionsHere: text("Decisions in this case", "此举报的处理记录"),
  earlier: text("Earlier decisions about the author", "该作者以往的处理记录"),
  earlierOfOwner: text("Earlier decisions about its owner", "该群主以往的处理记录"),
  by: text(
    (name: string) => `by ${name}`,
    (name) => `处理人：${name}`,
  ),
  until: text(
    (time: string) => `until ${time}`,
    (time) => `至 ${time}`,
  ),

  tooManyForRules: text(
    "While a region has 5,000 open cases, what word lists and the check report there is delivered, and its case waits for room.",
    "某个区域有 5,000 条待处理举报时，词表和检查在该区域标记的消息仍会送达，举报要等队列有空位后才会出现。",
  ),
  terms: text("With your decision", "处理选项"),
  toAuthor: text("Words for the author", "给作者的说明"),
  toAuthorHelp: text(
    "Optional. Mute, ban and disable also remove a reported message.",
    "可选。禁言、封禁和停用也会移除被举报的消息。",
  ),
  muteFor: text("A mute lasts", "禁言时长"),
  banFor: text("A ban lasts", "封禁时长"),
  forEver: text("for ever", "永久"),
  alsoDisable: text(
    "Also disable the author when removing everything, and delete their picture and status",
    "移除全部消息时同时停用作者，并删除其头像和状态",
  ),
  alsoDissolve: text(
    "Also dissolve all groups that the author owns when removing everything",
    "移除全部消息时同时解散作者拥有的所有群组",
  ),
  alsoItems: text(
    "With the message, delete its note, sticker or emoji from the group",
    "移除消息时，同时从群组中删除其中的笔记、贴纸或表情",
  ),
  decide: text("Decide", "处理"),
  decisions: {
    dismiss: text("Dismiss", "驳回"),
    remove: text("Remove", "移除"),
    mute: text("Mute", "禁言"),
    ban: text("Ban", "封禁"),
    disable: text("Disable", "停用"),
    remove_all: text("Remove everything", "移除全部消息"),
    freeze: text("Freeze", "冻结"),
    dissolve: text("Dissolve", "解散"),
    lift: text("Take back", "解除处罚"),
    unspecified: text("Decide", "处理"),
  },
  notOffered: {
    owner: text(
      "The author owns this group, and an owner cannot be banned or muted. Give the group to somebody else on its page first, or disable the author.",
      "作者是该群的群主，群主不能被封禁或禁言。请先在群组页面将群组转让给他人，或停用作者。",
    ),
    left: text("The author is no longer a member, and so cannot be muted.", "作者已不是群成员，因此无法禁言。"),
    dissolved: text(
      "The group is dissolved, so nobody can be banned or muted in it.",
      "该群组已解散，无法在其中封禁或禁言。",
    ),
    protected: text(
      "You cannot ban, mute or disable yourself. Only owners can do that to a person who has a role.",
      "你不能封禁、禁言或停用自己。只有所有者可以对拥有角色的人执行这些操作。",
    ),
  },
  profile: text("name, picture and status", "名字、头像和状态"),
  uphold: text("Let it stand", "维持原决定"),
  decided: {
    dismiss: text("Dismissed", "已驳回"),
    remove: text("Removed", "已移除"),
    mute: text("Muted", "已禁言"),
    ban: text("Banned", "已封禁"),
    disable: text("Disabled", "已停用"),
    remove_all: text("Began to remove everything", "已开始移除全部消息"),
    freeze: text("Frozen", "已冻结"),
    dissolve: text("Dissolved", "已解散"),
    lift: text("Taken back", "已解除处罚"),
    unspecified: text("Decided", "已处理"),
  },
  skip: text("Skip", "跳过"),
  next: text("Next case", "下一项"),
  lastCase: text(
    (decided: string) => `Last case: ${decided}`,
    (decided) => `上一项：${decided}`,
  ),
  lookAgain: text("Look again", "再次查看"),
};
