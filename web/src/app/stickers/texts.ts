/** The texts about own emoji and stickers, in both languages. */
import { translated } from "../preferences.ts";

const en = {
  ofUser: "Yours",
  ofGroup: "Of this conversation",
  none: "No stickers yet. Add a picture or a GIF, and use it in all your conversations.",
  forGroup: "For everybody in this conversation",
  forGroupHelp: "Otherwise it is yours, in all your conversations.",
  kept: "Added to your stickers",
  notShared: (why: string) => `Others see only the name of your emoji. ${why}`,
  removeOwnSure: (name: string) => `Remove “${name}” from your stickers?`,
  add: "Add",
  addTitle: "Add a sticker or emoji",
  sticker: "Sticker",
  emoji: "Emoji",
  kind: "Kind",
  stickerHelp: "A sticker is large, and is sent alone.",
  emojiHelp: (name: string) => `An emoji is small. Write :${name || "name"}: in a message, or react with it. Where you use it, others can use it too.`,
  name: "Name",
  remove: "Remove",
  done: "Done",
  removeSure: (name: string) => `Remove “${name}” from the group?`,
  removeNamed: (name: string) => `Remove ${name}`,
  noPicture: "This file is no picture that the browser can read.",
  tooLarge: (size: string, most: string) => `This file has ${size}. An animation can have ${most} and 1,024 pixels, and a photo 50 MB. Choose a smaller one.`,
  taken: "This name is taken. Choose another one.",
};

const zh: typeof en = {
  ofUser: "我的",
  ofGroup: "此会话的",
  none: "还没有贴纸。添加一张图片或 GIF，即可在所有会话中使用。",
  forGroup: "供此会话中的所有人使用",
  forGroupHelp: "否则归你所有，可在你的所有会话中使用。",
  kept: "已添加到你的贴纸",
  notShared: (why) => `其他人只能看到你的表情的名称。${why}`,
  removeOwnSure: (name) => `从你的贴纸中移除“${name}”？`,
  add: "添加",
  addTitle: "添加贴纸或表情",
  sticker: "贴纸",
  emoji: "表情",
  kind: "类型",
  stickerHelp: "贴纸较大，单独发送。",
  emojiHelp: (name) => `表情较小。在消息中输入 :${name || "名称"}: 或用它来回应。在哪个会话中用过，那里的人也能使用。`,
  name: "名称",
  remove: "移除",
  done: "完成",
  removeSure: (name) => `从群组中移除“${name}”？`,
  removeNamed: (name) => `移除 ${name}`,
  noPicture: "浏览器无法将此文件读取为图片。",
  tooLarge: (size, most) => `此文件有 ${size}。动图最大为 ${most}、1,024 像素，照片最大为 50 MB。请选择较小的文件。`,
  taken: "此名称已被使用，请换一个。",
};

/** The texts in the language of the user. */
export const words = (): typeof en => translated("stickers", en, zh);
