/** The texts about a group's own emoji and stickers, in both languages. */
import { t } from "../preferences.ts";

const en = {
  stickers: "Stickers",
  ownEmoji: "Emoji of this group",
  none: "This group has no stickers or emoji of its own yet. Add a picture or a GIF, and everybody here can use it.",
  add: "Add",
  addTitle: "Add a sticker or emoji",
  sticker: "Sticker",
  emoji: "Emoji",
  kind: "Kind",
  stickerHelp: "A sticker is large, and is sent alone.",
  emojiHelp: (name: string) => `An emoji is small. Write :${name || "name"}: in a message, or react with it.`,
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
  stickers: "贴纸",
  ownEmoji: "本群表情",
  none: "此群组还没有自己的贴纸或表情。添加一张图片或 GIF，群里所有人都能使用。",
  add: "添加",
  addTitle: "添加贴纸或表情",
  sticker: "贴纸",
  emoji: "表情",
  kind: "类型",
  stickerHelp: "贴纸较大，单独发送。",
  emojiHelp: (name) => `表情较小。在消息中输入 :${name || "名称"}: 或用它来回应。`,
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
export const words = (): typeof en => (t.language === "zh" ? zh : en);
