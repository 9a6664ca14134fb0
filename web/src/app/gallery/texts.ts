/** The texts about the photos, files and links of a conversation, in both languages. */
import { translated } from "../preferences.ts";

const en = {
  tabs: { photos: "Photos", files: "Files", links: "Links" },
  none: { photos: "Nobody has sent a photo or video here yet.", files: "Nobody has sent a file here yet.", links: "Nobody has sent a link here yet." },
  older: "Show older ones",
  archived: "Archived messages are not listed here. You can still scroll back to them.",
  showMessage: "Show the message",
  onlyDevice: "The server cannot search now, so this is only what this device has.",
};

const zh: typeof en = {
  tabs: { photos: "图片", files: "文件", links: "链接" },
  none: { photos: "这里还没有人发过图片或视频。", files: "这里还没有人发过文件。", links: "这里还没有人发过链接。" },
  older: "显示更早的",
  archived: "已归档的消息不会列在这里。你仍可以向上滚动查看。",
  showMessage: "查看消息",
  onlyDevice: "服务器暂时无法搜索，这里只显示本设备上的内容。",
};

export const words = (): typeof en => translated("gallery", en, zh);
