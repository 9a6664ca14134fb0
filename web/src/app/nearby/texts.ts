/** The texts about groups made face to face, in both languages. */
import { translated } from "../preferences.ts";

const en = {
  digits: "Four digits",
  help: "Make a group with the people around you: everybody types the same four digits.",
  why: "Your device will ask whether this page may use your position. The server compares it with the positions of people who type the same digits. It does not store your position, and shows it to nobody.",
  find: "Find people nearby",
  finding: "Finding your position…",
  share: "Ask the others to type these digits now.",
  waiting: "Nobody else is here yet",
  people: (count: number) => `${count} people are here`,
  isIn: "In the group",
  enter: "Enter the group",
  entering: "Entering…",
  otherDigits: "Other digits",
  over: "You waited three minutes. The others no longer see you here.",
  again: "Try again",
  noPosition: "Your device does not know where it is. Switch on its location service, and try again.",
  forbidden: "This page may not use your position. Allow it in the settings of your browser, and try again.",
  insecure: "Browsers give the position only to pages that were opened with https.",
  inaccurate: "Your device knows only roughly where it is. Allow it to use your precise position, and try again.",
  tooMany: "You have tried too many digits. Wait a moment, and try again.",
  full: "Too many people are here already: a group made this way has at most 500.",
  unreachable: "The server cannot be reached now. The app tries again.",
};

const zh: typeof en = {
  digits: "四位数字",
  help: "和身边的人建一个群：大家输入同样的四位数字。",
  why: "设备会询问是否允许此页面使用你的位置。服务器只把它与输入相同数字的人的位置作比较，不会保存，也不会给任何人看。",
  find: "查找身边的人",
  finding: "正在定位…",
  share: "请其他人现在输入这四位数字。",
  waiting: "还没有其他人",
  people: (count) => `这里有 ${count} 人`,
  isIn: "已进群",
  enter: "进入群组",
  entering: "正在进入…",
  otherDigits: "换一组数字",
  over: "你已等待三分钟，其他人不再看到你。",
  again: "重试",
  noPosition: "设备无法确定位置。请打开定位服务后重试。",
  forbidden: "此页面不能使用你的位置。请在浏览器设置中允许后重试。",
  insecure: "浏览器只向通过 https 打开的页面提供位置。",
  inaccurate: "设备只知道大概位置。请允许使用精确位置后重试。",
  tooMany: "尝试的数字太多了。请稍等片刻再试。",
  full: "这里的人太多了：这样建的群最多 500 人。",
  unreachable: "暂时无法连接服务器，应用会自动重试。",
};

export const texts = (): typeof en => translated("nearby", en, zh);
