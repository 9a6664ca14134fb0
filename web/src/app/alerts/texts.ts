/** The texts about sounds, banners and quiet hours, in both languages. */
import { translated } from "../preferences.ts";

const en = {
  inThread: "New reply in a thread",
  mentioned: "Somebody has mentioned you",
  editedMention: "People who have already read the message may miss this mention. To be sure, send a new message.",
  sound: "Sound",
  soundHelp: "For new messages in other conversations, while the app is open.",
  banners: "Banners",
  bannersHelp: "Show these messages at the top of the app for a moment.",
  quiet: "Do not disturb at night",
  quietHelp: "No sounds, banners or notifications, on any of your devices.",
  isQuiet: "Do not disturb is on",
  pause: "Do not disturb for an hour",
  resume: (time: string) => `Silent until ${time}. End it now`,
  from: "From",
  to: "Until",
  later: "Later",
};

const zh: typeof en = {
  inThread: "话题中有新回复",
  mentioned: "有人提到了你",
  editedMention: "已读过这条消息的人可能不会收到这次提及。如需确保对方看到，请另发一条消息。",
  sound: "提示音",
  soundHelp: "应用打开时，其他会话有新消息会播放提示音。",
  banners: "横幅",
  bannersHelp: "在应用顶部短暂显示这些消息。",
  quiet: "夜间勿扰",
  quietHelp: "你的所有设备都不会有提示音、横幅或通知。",
  isQuiet: "勿扰已开启",
  pause: "勿扰 1 小时",
  resume: (time) => `勿扰至 ${time}，点此结束`,
  from: "开始",
  to: "结束",
  later: "稍后",
};

/** The texts in the language of the user. */
export const words = (): typeof en => translated("alerts", en, zh);
