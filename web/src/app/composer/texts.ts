/** The texts of the parts around the composer that load later, in both languages. */
import { translated } from "../preferences.ts";

const en = {
  photo: "Photo or video",
  camera: "Camera",
  file: "File",
  marks: {
    bold: "Bold",
    italic: "Italic",
    strike: "Strikethrough",
    code: "Code",
    codeBlock: "Code block",
    link: "Link",
    quote: "Quote",
    list: "List",
  },
  sample: "text",
};

const zh: typeof en = {
  photo: "照片或视频",
  camera: "拍照",
  file: "文件",
  marks: {
    bold: "粗体",
    italic: "斜体",
    strike: "删除线",
    code: "代码",
    codeBlock: "代码块",
    link: "链接",
    quote: "引用",
    list: "列表",
  },
  sample: "文字",
};

/** The texts in the language of the user. */
export const words = (): typeof en => translated("composer", en, zh);
