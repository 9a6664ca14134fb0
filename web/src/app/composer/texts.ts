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
  notifyAll: (count: number) => `Notify all ${count.toLocaleString("en")} members?`,
  notifyAllHelp: "Your message mentions everybody in this group.",
  notify: "Notify everybody",
  onlyAdmins: (all: string) => `Only admins can mention everybody. Your “@${all}” notifies nobody.`,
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
  notifyAll: (count) => `通知全部 ${count.toLocaleString("zh")} 位成员？`,
  notifyAllHelp: "你的消息提及了本群的所有人。",
  notify: "通知所有人",
  onlyAdmins: (all) => `只有管理员可以提及所有人。你的“@${all}”不会通知任何人。`,
};

/** The texts in the language of the user. */
export const words = (): typeof en => translated("composer", en, zh);
