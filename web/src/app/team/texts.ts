/** The texts about the team, in both languages. */
import { translated } from "../preferences.ts";

const en = {
  people: "People",
  groups: "Groups",
  findPeople: "Find people",
  browseGroups: "Browse groups",
  searchPeople: "Search colleagues",
  searchGroups: "Search open groups",
  peopleCount: (count: number) => (count === 1 ? "1 colleague" : `${count.toLocaleString("en")} colleagues`),
  groupCount: (count: number) => (count === 1 ? "1 open group" : `${count.toLocaleString("en")} open groups`),
  noGroups: "No open groups yet",
  noGroupsHelp: "A group shows here if its owner lets everybody in the team join.",
  joined: "Joined",
  tooLarge:
    "This team is too large for a list. This finds people in your groups. For others, begin a conversation with their sign-in name.",
  openToTeam: "Everybody in the team can find and join it",
  guestUntil: (time: string) => `You are a guest here until ${time}.`,
};

const zh: typeof en = {
  people: "同事",
  groups: "群组",
  findPeople: "查找同事",
  browseGroups: "浏览群组",
  searchPeople: "搜索同事",
  searchGroups: "搜索公开群组",
  peopleCount: (count) => `${count} 位同事`,
  groupCount: (count) => `${count} 个公开群组`,
  noGroups: "还没有公开群组",
  noGroupsHelp: "群主允许团队所有人加入后，群组会显示在这里。",
  joined: "已加入",
  tooLarge: "团队人数太多，无法列出。这里可以查找你所在群组中的人。要找其他人，请用对方的登录名发起会话。",
  openToTeam: "团队中的所有人都可以找到并加入",
  guestUntil: (time) => `你的访客身份有效至 ${time}。`,
};

/** The texts in the language of the user. */
export const words = (): typeof en => translated("team", en, zh);
