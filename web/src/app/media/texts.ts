/** The texts of the viewer and of uploads, in both languages. */
import { t } from "../preferences.ts";

const en = {
  zoomIn: "Zoom in",
  zoomOut: "Zoom out",
  cancelUpload: "Cancel the upload",
  behindUpload: "Waits for the files before it.",
};
const zh: typeof en = {
  zoomIn: "放大",
  zoomOut: "缩小",
  cancelUpload: "取消上传",
  behindUpload: "正在等待前面的文件。",
};

/** The texts in the language of the user. */
export const words = (): typeof en => (t.language === "zh" ? zh : en);
