/** The texts about the team and the kinds of users. */
import { text } from "../preferences.ts";

export const team = {
  title: text("Team", "团队"),
  help: text(
    "In a team, colleagues find each other and all open groups. Guests do not.",
    "在团队中，同事可以找到彼此和所有公开群组，访客则不能。",
  ),
  none: text(
    "There is no team: people find each other only by their exact sign-in name.",
    "尚未启用团队：用户只能通过完整的登录名找到彼此。",
  ),
  turnOn: text("Turn the team on", "启用团队"),
  change: text("Change team", "更改团队"),
  turnOff: text("Turn the team off", "停用团队"),
  turnOffHelp: text(
    "The directory ends, and nobody joins groups by themselves. Members stay in their groups, and guests stay guests.",
    "通讯录将停用，也不会再有人自动加入群组。成员仍留在各自的群组中，访客仍是访客。",
  ),
  saved: text("The team is saved.", "团队已保存。"),
  isOff: text("The team is off.", "团队已停用。"),
  features: text("People can use", "用户可以使用"),
  packets: text("Red packets", "红包"),
  nearby: text("Groups with people nearby", "面对面建群"),
  nothing: text("Neither red packets nor groups with people nearby", "红包和面对面建群均已关闭"),
  becomeVisible: text(
    "All colleagues will find these open groups, and can join them",
    "所有同事都将看到这些公开群组，并可以加入",
  ),
  more: text("There may be more.", "可能还有更多。"),
  groups: text("Group that colleagues join by themselves", "同事自动加入的群组"),
  noGroups: text("Colleagues join no group by themselves.", "同事不会自动加入任何群组。"),
  addGroup: text("Add a group", "添加群组"),
  addGroupHelp: text(
    "Each colleague enters it when they next connect, and can read it. Who has left stays out.",
    "每位同事下次连接时都会加入并可以阅读。已退出的人不会再加入。",
  ),
  findGroup: text("Find a group", "查找群组"),
  chooseGroup: text("Choose a group.", "请选择一个群组。"),
  onlyFor: text("Only for this group of a provider", "仅限提供方的此群组"),
  onlyForHelp: text("Empty: for all colleagues.", "留空表示所有同事。"),
  everybody: text("All colleagues", "所有同事"),
  who: text("For", "适用于"),
  removeGroup: text("Remove", "移除"),
  removeGroupHelp: text(
    "No further colleagues join it by themselves. Its members stay.",
    "之后的同事不会再自动加入，现有成员保留。",
  ),
  changeKind: text("Change kind", "更改类型"),
  kind: text("Kind", "类型"),
  kindHelp: text(
    "A guest finds nobody, and stays in the groups in which they are.",
    "访客找不到其他人，只保留已加入的群组。",
  ),
  ends: text("Access ends", "访问截止"),
  afterDays: text(
    (days: number) => (days === 1 ? "After a day" : `After ${days} days`),
    (days) => `${days} 天后`,
  ),
  until: text(
    (kind: string, end: string) => `${kind} until ${end}`,
    (kind, end) => `${kind}，截至 ${end}`,
  ),
  keepEnd: text(
    (end: string) => `As before: ${end}`,
    (end) => `保持不变：${end}`,
  ),
  kindSaved: text("The kind is saved.", "类型已保存。"),
};
