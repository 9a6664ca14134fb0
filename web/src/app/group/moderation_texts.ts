/** The texts with which admins mute and ban people and set slow mode, in both languages. */
import { translated } from "../preferences.ts";

const en = {
  title: "Moderation",
  mute: "Mute in this group",
  unmute: "Let them write again",
  muteName: (name: string) => `Mute ${name}`,
  muteHelp: "They can still read, but not write or react.",
  muteAction: "Mute",
  muted: "Muted",
  ban: "Ban from the group",
  banName: (name: string) => `Ban ${name}`,
  banHelp: "They leave the group. During the ban, they cannot join, and nobody can add them.",
  banAction: "Ban",
  slow: "Slow mode",
  slowHelp: "Members wait between two messages. Admins do not.",
  between: "Time between two messages",
  off: "Off",
  howLong: "For how long",
  endless: "Without an end",
  reason: "Reason (optional)",
  reasonHelp: "All members can read it.",
  banned: "Banned people",
  nobodyBanned: "Nobody is banned.",
  until: (time: string) => `Until ${time}`,
  unban: "End the ban",
};

const zh: typeof en = {
  title: "群管理",
  mute: "在本群禁言",
  unmute: "解除禁言",
  muteName: (name) => `将 ${name} 禁言`,
  muteHelp: "对方仍可阅读，但不能发言或回应。",
  muteAction: "禁言",
  muted: "已禁言",
  ban: "封禁并移出群组",
  banName: (name) => `封禁 ${name}`,
  banHelp: "对方将被移出群组。封禁期间，对方无法加入，也无法被添加。",
  banAction: "封禁",
  slow: "慢速模式",
  slowHelp: "成员的两条消息之间需要等待，管理员不受限制。",
  between: "发言间隔",
  off: "关闭",
  howLong: "时长",
  endless: "永久",
  reason: "原因（可选）",
  reasonHelp: "所有成员都能看到。",
  banned: "被封禁的人",
  nobodyBanned: "没有人被封禁。",
  until: (time) => `直到 ${time}`,
  unban: "解除封禁",
};

/** The texts in the language of the user. */
export const moderationWords = (): typeof en => translated("moderation", en, zh);
