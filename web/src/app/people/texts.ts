/** The texts about pictures, status, receipts and finding people, in both languages. */
import { translated } from "../preferences.ts";

const en = {
  known: "People you know",
  friend: "Friend",
  inGroup: (group: string) => `In ${group}`,
  wrote: (when: string) => `Wrote ${when}`,
  findHelp: "Type any part of a name. Somebody new needs the whole name with which they sign in.",
  chooseOne: "Several people fit. Choose one of them.",
  more: "Type a name to find more.",
  addPeople: "Add people",
  find: "Find by name",
  chosen: (count: number) => `${count} chosen`,
  notAdded: (name: string, why: string) => `${name} was not added: ${why}`,
  crop: "Choose the part to show",
  cropHelp: "Drag the picture, or move it with the arrow keys.",
  zoom: "Zoom",
  usePicture: "Use the picture",
  noPicture: "This browser cannot open the file as a picture.",
  status: "Status",
  statusHint: "What are you up to?",
  receipts: "Receipts",
  receiptsHelp: "Others see which messages have reached you, and which you have read. If you turn this off, you do not see it of them either.",
  receiptsOff: "You have turned your receipts off, so you do not see those of others.",
  reached: "Delivered, but not read yet",
};

const zh: typeof en = {
  known: "你认识的人",
  friend: "好友",
  inGroup: (group) => `同在 ${group}`,
  wrote: (when) => `${when} 发过言`,
  findHelp: "输入名字的任意部分。查找新的人，需要输入对方登录时使用的完整名字。",
  chooseOne: "有多人符合，请选择一位。",
  more: "输入名字以查找更多。",
  addPeople: "添加成员",
  find: "按名字查找",
  chosen: (count) => `已选 ${count} 人`,
  notAdded: (name, why) => `未能添加 ${name}：${why}`,
  crop: "选择要显示的部分",
  cropHelp: "拖动图片，或用方向键移动。",
  zoom: "缩放",
  usePicture: "使用这张图片",
  noPicture: "此浏览器无法把这个文件作为图片打开。",
  status: "状态",
  statusHint: "你在忙什么？",
  receipts: "回执",
  receiptsHelp: "其他人可以看到消息是否已送达你、你是否已读。关闭后，你也看不到他们的回执。",
  receiptsOff: "你已关闭回执，因此看不到其他人的回执。",
  reached: "已送达，尚未阅读",
};

export const words = (): typeof en => translated("people", en, zh);
