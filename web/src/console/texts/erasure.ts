/** The texts about removing all that a person wrote, and erasing a person. */
import { text } from "../preferences.ts";
import { counted } from "./common.ts";

export const erasure = {
  sweep: text("Remove everything", "移除全部消息"),
  sweepTitle: text(
    (name: string) => `Remove what ${name} wrote?`,
    (name) => `移除 ${name} 发送的消息？`,
  ),
  sweepHelp: text(
    "The person's messages, files, notes and stickers disappear from all groups and direct chats. Their reactions and votes stay. You cannot undo this.",
    "该用户的消息、文件、笔记和贴纸将从所有群组和私聊中消失，其表情回应和投票仍会保留。此操作无法撤销。",
  ),
  sweepSpan: text("Remove everything from", "移除全部消息的范围"),
  lastHour: text("the last hour", "最近一小时"),
  lastDay: text("the last day", "最近一天"),
  lastWeek: text("the last week", "最近一周"),
  allTime: text("all time", "全部时间"),
  sweepBegun: text("The removal has begun.", "已开始移除。"),
  removal: text("Removal of messages", "消息移除"),
  states: { running: text("Running", "进行中"), waiting: text("Waiting", "等待中"), done: text("Done", "已完成") },
  waitsFor: {
    hold: text(
      "A hold covers data of this person. The erasure continues when it ends",
      "该用户的数据处于法律保全中，保全结束后会继续抹除",
    ),
    red_packets: text("It continues when the person's red packets have ended", "该用户的红包结束后会继续"),
    region: text("It continues when all regions answer", "所有区域恢复响应后会继续"),
  },
  progress: text(
    (messages: number, done: number, groups: number) =>
      `${counted(messages, "message")} removed; ${done.toLocaleString("en")} of ${counted(groups, "conversation")} done.`,
    (messages, done, groups) => `已移除 ${messages} 条消息；${groups} 个会话中已完成 ${done} 个。`,
  ),
  begun: text("Begun", "开始时间"),

  erase: text("Erase", "抹除"),
  eraseTitle: text(
    (name: string) => `Erase ${name}?`,
    (name) => `抹除 ${name}？`,
  ),
  eraseHelp: text(
    "The account and the name are deleted for good, and so are all messages, unless you keep them. The person's groups go to other members. They can sign up again as somebody new: to keep them out, disable them instead.",
    "账号和名称将被永久删除；除非选择保留，所有消息也将被永久删除。其群组会转给其他成员。此人可以作为新用户重新注册；如要禁止其使用，请改为停用。",
  ),
  keepMessages: text("Keep their messages", "保留其消息"),
  keepMessagesHelp: text(
    "The other members still see the texts and files, without the name. Whatever the person has written about themselves stays readable.",
    "其他成员仍能看到文字和文件，但不再显示其名称。此人在消息中写下的个人信息仍然可见。",
  ),
  allGroups: text("All groups", "全部群组"),
  understood: text("I know that this cannot be undone", "我知道此操作无法撤销"),
  erasureBegun: text("The erasure has begun.", "已开始抹除。"),
  deletedAccount: text("Deleted account", "已删除的账号"),
  certificate: text("Certificate of erasure", "抹除证明"),
  keepAddress: text(
    "Keep the address of this page: a search no longer finds the name.",
    "请保存本页地址：此后无法再按名称搜索到。",
  ),
  purging: text("The nodes still have to clear their files", "各节点还需清理其文件"),
  afterRemoval: text(
    "It follows when the messages are removed and all nodes have cleared their files.",
    "消息移除完毕且所有节点清理完文件后，即会出具证明。",
  ),
  backupLacks: text("The backup does not know of the erasure yet", "备份尚未记录此次抹除"),
  certified: text("The erasure is complete", "抹除已完成"),
  inLog: text(
    (seq: number, region: string) => `Entry ${seq} in the audit log of ${region}:`,
    (seq, region) => `区域 ${region} 审计日志的第 ${seq} 条：`,
  ),
  download: text("Save the certificate", "保存证明"),
  node: text(
    (node: string) => `Files of node ${node} cleared`,
    (node) => `节点 ${node} 清理文件`,
  ),
  stays: text("What stays", "仍保留的内容"),
};
