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
    "This permanently deletes the person's account and name. It also deletes their messages, unless you choose to keep them. Other members take over the person's groups. The person can sign up again. To prevent that, disable the account instead of erasing it.",
    "此操作会永久删除该用户的账号和名称。如果不选择保留消息，消息也会一并删除。该用户的群组将由其他成员接管。抹除后，该用户仍可重新注册。如果不想让其再次注册，请停用账号，不要抹除。",
  ),
  held: text(
    (holds: string) => `This person is under a legal hold (${holds}). The erasure waits until the hold ends.`,
    (holds) => `该用户处于法律保全中（${holds}），保全结束后才会继续抹除。`,
  ),
  mayBeHeld: text(
    "If a legal hold covers one of this person's conversations, the erasure waits until the hold ends.",
    "如果该用户的某个会话处于法律保全中，保全结束后才会继续抹除。",
  ),
  waitsForHold: text("Erasure waits", "等待抹除"),
  keepMessages: text("Keep their messages", "保留其消息"),
  keepMessagesHelp: text(
    "Other members can still see the person's messages and files, but not the sender's name. Personal details in these messages are not removed.",
    "其他成员仍能看到该用户的消息和文件，但看不到发送者的名称。消息中包含的个人信息不会被删除。",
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
