/** The texts about scheduled messages and reminders, in both languages. */
import { translated } from "../preferences.ts";

const en = {
  inMinutes: (count: number) => `In ${count} minutes`,
  inAnHour: "In an hour",
  tomorrow: "Tomorrow morning",
  monday: "Monday morning",
  otherTime: "Another time",
  set: "Set",
  inThePast: "Choose a time within the next year.",
  sendHelp: "The message is sent at this time, also if all your devices are off.",
  waitsForFiles: "Choose a time, and leave this open until the files are uploaded.",
  willSend: (time: string) => `Scheduled for ${time}`,
  remindHelp: "The reminder arrives in your saved messages, with a notification.",
  willRemind: (time: string) => `Reminder set for ${time}`,
  waiting: (count: number, time: string) => (count === 1 ? `1 scheduled message: ${time}` : `${count} scheduled messages, the next one ${time}`),
  refused: "A scheduled message was not sent",
  notSent: (why: string) => `Not sent. ${why}`,
  title: "Scheduled messages",
  inThread: (first: string) => (first === "" ? "In a thread" : `In the thread “${first}”`),
  removeSure: "Delete this scheduled message?",
  changeTime: "Change the time",
  remove: "Delete",
  tooMuch: "Too much is scheduled in this conversation, or the message is too long.",
  alreadySent: "This message is already sent.",
};

const zh: typeof en = {
  inMinutes: (count) => `${count} 分钟后`,
  inAnHour: "1 小时后",
  tomorrow: "明天早上",
  monday: "周一早上",
  otherTime: "其他时间",
  set: "设定",
  inThePast: "请选择未来一年内的时间。",
  sendHelp: "消息会在该时间发送，即使你的所有设备都已关闭。",
  waitsForFiles: "请选择时间，并在文件上传完成前不要关闭此窗口。",
  willSend: (time) => `将于 ${time} 发送`,
  remindHelp: "提醒会发送到“收藏”，并附带通知。",
  willRemind: (time) => `将于 ${time} 提醒你`,
  waiting: (count, time) => `${count} 条定时消息，最近一条：${time}`,
  refused: "有定时消息未能发送",
  notSent: (why) => `未发送。${why}`,
  title: "定时消息",
  inThread: (first) => (first === "" ? "在话题中" : `在话题“${first}”中`),
  removeSure: "删除这条定时消息？",
  changeTime: "更改时间",
  remove: "删除",
  tooMuch: "此会话中的定时消息太多，或消息太长。",
  alreadySent: "这条消息已经发送。",
};

/** The texts in the language of the user. */
export const words = (): typeof en => translated("scheduling", en, zh);
