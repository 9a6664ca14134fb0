/** The texts of a call's line. Other applications show these too. */
import { translated } from "../preferences.ts";

const en = {
  call: "Call",
  video: "Video call",
  running: "Going on now",
  missed: "Missed call",
  declined: "Declined",
  noAnswer: "No answer",
  busy: "Busy",
  failed: "The call did not connect",
  invitation: "Invitation to the call",
  seconds: (count: number) => (count === 1 ? "1 second" : `${count} seconds`),
  minutes: (count: number) => (count === 1 ? "1 minute" : `${count} minutes`),
  hours: (hours: number, minutes: number) => `${hours} h ${minutes} min`,
  people: (count: number) => `${count} people`,
  comma: ", ",
};

const zh: typeof en = {
  call: "通话",
  video: "视频通话",
  running: "正在进行",
  missed: "未接来电",
  declined: "已拒绝",
  noAnswer: "无人接听",
  busy: "对方忙线中",
  failed: "通话未能接通",
  invitation: "邀请加入通话",
  seconds: (count) => `${count} 秒`,
  minutes: (count) => `${count} 分钟`,
  hours: (hours, minutes) => `${hours} 小时 ${minutes} 分钟`,
  people: (count) => `${count} 人`,
  comma: "，",
};

export const lineWords = (): typeof en => translated("callLine", en, zh);
