/** The texts of the viewer and of uploads, in both languages. */
import { translated } from "../preferences.ts";

const en = {
  zoomIn: "Zoom in",
  zoomOut: "Zoom out",
  cancelUpload: "Cancel the upload",
  behindUpload: "Waits for the files before it.",
  behindRefused: "Waits, because a file before it was not sent.",
  recordingKept: "Your recording was not sent. It waits in the field of its conversation.",
  noPlaceForText: "The text of this message would be lost. Finish your edit first, or cancel it in its menu.",
};
const zh: typeof en = {
  zoomIn: "放大",
  zoomOut: "缩小",
  cancelUpload: "取消上传",
  behindUpload: "正在等待前面的文件。",
  behindRefused: "前面有文件未能发送，因此仍在等待。",
  recordingKept: "录音尚未发送，已保留在该会话的输入框中。",
  noPlaceForText: "这条消息的文字会丢失。请先完成编辑，或在消息菜单中取消发送。",
};

/** The texts in the language of the user. */
export const words = (): typeof en => translated("media", en, zh);
