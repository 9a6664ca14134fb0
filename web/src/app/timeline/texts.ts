/** The texts of the timeline's parts that load later. */
import { translated } from "../preferences.ts";

const en = {
  cancelSending: "Cancel sending",
  alreadySent: "This message has just been sent.",
  maybeSent: "The message may have left already. If so, it is deleted when you are connected again.",
  date: "Date",
  go: "Go",
  lastWeek: "A week ago",
  lastMonth: "A month ago",
  beginning: "The beginning",
  jumpWaits: "This message shows as soon as there is a connection.",
  nextMention: "Go to the next mention",
  addPeople: "Add people",
  addPicture: "Add your picture",
  turnOnNotifications: "Turn on notifications",
  onlyForYou: "Keep texts, links and files here. Nobody else sees them.",
  follow: "Follow",
  unfollow: "Unfollow",
  following: "You are told about new replies.",
  notFollowing: "You are told only if somebody mentions you.",
  firstMissing: "The first message is no longer available.",
  noThreads: "No threads here. To begin one, choose “Reply in a thread” at a message.",
  olderThreads: "Look for older threads",
};

const zh: typeof en = {
  cancelSending: "取消发送",
  alreadySent: "这条消息刚刚已发出。",
  maybeSent: "这条消息可能已经发出，若已发出，恢复连接后会将其删除。",
  date: "日期",
  go: "跳转",
  lastWeek: "一周前",
  lastMonth: "一个月前",
  beginning: "最早的消息",
  jumpWaits: "恢复连接后会显示这条消息。",
  nextMention: "跳到下一条提及",
  addPeople: "添加成员",
  addPicture: "添加你的头像",
  turnOnNotifications: "开启通知",
  onlyForYou: "在这里保存文字、链接和文件，其他人看不到。",
  follow: "关注",
  unfollow: "取消关注",
  following: "有新回复时会通知你。",
  notFollowing: "只在有人提到你时通知你。",
  firstMissing: "第一条消息已无法查看。",
  noThreads: "这里还没有话题。在消息菜单中选择“在话题中回复”即可开始。",
  olderThreads: "查找更早的话题",
};

export const words = (): typeof en => translated("timeline", en, zh);
