/** The texts of the pages Retention and Legal holds. */
import { text } from "../preferences.ts";
import { counted } from "./common.ts";

export const retention = {
  help: text("How long the cluster keeps messages.", "集群保留消息的时长。"),
  noLimit: text("The cluster sets no age limit for messages", "集群未限制消息的保留时长"),
  deletes: text(
    (age: string) => `The cluster deletes messages after ${age}`,
    (age) => `集群会在 ${age}后删除消息`,
  ),
  inForceHelp: text(
    "A group’s period or a sender’s timer can delete messages earlier.",
    "群组的保留期或发送者的定时器可能使消息更早被删除。",
  ),
  limits: {
    keep_seconds: text("Delete messages after", "消息保留时长"),
    at_least_seconds: text("Keep messages at least", "消息最短保留时长"),
    dissolved_seconds: text("Remove dissolved groups after", "已解散群组的保留时长"),
  },
  limitsHelp: {
    keep_seconds: text("In all conversations, also for existing messages.", "适用于所有会话，包括已有的消息。"),
    at_least_seconds: text(
      "Overrules periods and timers. People can still delete their messages.",
      "优先于保留期和定时器。用户仍可删除自己的消息。",
    ),
    dissolved_seconds: text("With their messages, members and files.", "连同其消息、成员和文件一起移除。"),
  },
  off: text("Off", "关闭"),
  unit: text("Unit", "单位"),
  units: {
    year: text("years", "年"),
    day: text("days", "天"),
    hour: text("hours", "小时"),
    minute: text("minutes", "分钟"),
    second: text("seconds", "秒"),
  },
  tooLong: text("A time can be at most 100 years.", "时长最多为 100 年。"),
  holds: text(
    (count: number) => counted(count, "hold"),
    (count) => `${count} 项保全`,
  ),

  change: text("Change the limits", "更改限制"),
  changeHelp: text(
    "This deletes nothing yet: you first see what would go. An empty field turns its limit off.",
    "此操作不会删除任何内容：你会先看到将被删除的内容。留空表示关闭该限制。",
  ),
  preview: text("Preview", "预览"),
  unchanged: text("These limits are in force already.", "这些限制已经生效。"),
  proposedNote: text("The limits are proposed, and not in force yet.", "限制已提议，但尚未生效。"),
  proposal: text("Proposed limits", "提议的限制"),
  proposalHelp: text("They delete nothing until somebody enforces them.", "在有人启用之前，它们不会删除任何内容。"),
  limit: text("Limit", "限制"),
  inForce: text("In force", "当前"),
  proposed: text("Proposed", "提议"),
  wouldDelete: text("They would delete now", "启用后会立即删除"),
  waiting: text("Expired, and about to be deleted", "已过期，即将删除"),
  messages: text("Messages", "消息"),
  inGroups: text("Conversations that lose something", "受影响的会话"),
  dissolvedGroups: text("Dissolved groups, as a whole", "整体移除的已解散群组"),
  heldGroups: text("Conversations that a hold protects", "受保全保护的会话"),
  discard: text("Discard", "放弃"),
  discarded: text("The proposal is discarded.", "提议已放弃。"),
  enforce: text("Enforce", "启用"),
  enforceTitle: text("Enforce these limits?", "启用这些限制？"),
  enforceHelp: text(
    (messages: number, groups: number) =>
      `At the time of the preview, they would have deleted ${counted(messages, "message")} and ${counted(groups, "dissolved group")}. More follow as they reach the age. Users no longer see expired messages, even under a hold.`,
    (messages, groups) =>
      `按预览时的情况，将删除 ${messages} 条消息和 ${groups} 个已解散的群组，其余的到期后也会删除。即使受到保全，用户也不再能看到过期的消息。`,
  ),
  mayBeMore: text(
    (shards: string) => `These numbers leave out shards that did not answer: ${shards}.`,
    (shards) => `这些数字不含没有响应的分片：${shards}。`,
  ),
  noBackup: text("No complete backup is running", "目前没有正常运行的完整备份"),
  noBackupHelp: text("Only a backup brings deleted messages back.", "只有备份才能找回已删除的消息。"),
  enforced: text("The limits are in force.", "限制已生效。"),

  archive: text("Archive", "归档"),
  archiveOff: text("Off. Old messages stay on the disks of the nodes.", "已关闭。旧消息保留在节点的磁盘上。"),
  archiveStopped: text(
    "Off. The messages that have moved still need the bucket.",
    "已关闭。已归档的消息仍然依赖存储桶。",
  ),
  archives: text(
    (age: string) => `Messages move into the bucket after ${age}.`,
    (age) => `消息会在 ${age}后移入存储桶。`,
  ),
  changeArchive: text("Change the archive", "更改归档"),
  archiveWarning: text(
    "This takes effect at once. Archived messages never move back. They leave the search, the inbox and the list of photos, and take no reaction or new pin. Members still scroll back to them.",
    "此设置立即生效。归档的消息不会移回，不再出现在搜索、收件箱和照片列表中，也无法再添加回应或置顶。成员仍可向上滚动查看。",
  ),
  archiveAfter: text("Archive messages after", "消息归档时间"),
  archiveAfterHelp: text(
    "The nodes need the setting s3_bucket. Empty: no further messages move.",
    "节点需要配置 s3_bucket。留空则不再归档更多消息。",
  ),
  archiveSaved: text("The setting of the archive is saved.", "归档设置已保存。"),
};

export const holds = {
  help: text(
    "A hold keeps messages that expire or are deleted. Users still stop seeing them.",
    "保全会保留过期或被删除的消息，但用户仍然看不到它们。",
  ),
  ofPerson: text("The messages of this person are kept, and an erasure waits.", "此用户的消息会被保留，抹除会暂缓。"),
  none: text("There is no legal hold.", "没有法律保全。"),
  covers: text("Covers", "范围"),
  more: text(
    (count: number) => `Show ${count} more`,
    (count) => `显示其余 ${count} 项`,
  ),
  add: text("Add a hold", "添加保全"),
  addHelp: text(
    "A hold cannot be changed later. To change one, add a new hold before you end the old one.",
    "保全添加后无法修改。如需修改，请先添加新的保全，再结束旧的。",
  ),
  nameHelp: text(
    "Letters from A to Z, digits, - and _, such as case-7.",
    "可使用英文字母、数字、- 和 _，例如 case-7。",
  ),
  chosen: text("Chosen people and groups", "指定的用户和群组"),
  allHelp: text(
    "This postpones nobody’s erasure, and does not keep what people write to themselves.",
    "这不会暂缓任何人的抹除，也不保留用户写给自己的内容。",
  ),
  peopleHelp: text(
    "All their conversations, with what others write there. Their erasure waits.",
    "涵盖其所有会话，包括他人在其中发送的内容。其抹除会暂缓。",
  ),
  chooseSome: text("Choose at least one person or group.", "请至少选择一位用户或一个群组。"),
  added: text("The hold is in force.", "保全已生效。"),
  export: text("Export", "导出"),
  exportTitle: text(
    (name: string) => `Export ${name}`,
    (name) => `导出 ${name}`,
  ),
  exportHelp: text(
    "The export has deleted messages and direct chats, which no role may read. Run this command on a node’s machine:",
    "导出内容包含已删除的消息和私聊，任何角色都无权读取。请在节点所在的机器上运行以下命令：",
  ),
  end: text("End", "结束"),
  endTitle: text(
    (name: string) => `End ${name}?`,
    (name) => `结束 ${name}？`,
  ),
  endHelp: text(
    "The nodes delete for ever what only this hold has kept, and erasures that wait for it go on. Export it first if you need its content.",
    "节点会永久删除仅由此保全保留的内容，等待它的抹除也会继续。如需其中的内容，请先导出。",
  ),
  ended: text("The hold has ended.", "保全已结束。"),
};
