/** The texts about webhooks and bots, in both languages. The app loads them with the settings of a group. */
import { translated } from "../preferences.ts";

const en = {
  title: "Webhooks and bots",
  help: "Other programs can write into this group, such as a build server or a monitoring system. Create a URL, and enter it in the program, where it asks for a Slack webhook.",
  name: "Name of the program",
  create: "Create URL",
  copy: "Copy URL",
  once: "Copy the URL now: it is shown only once. Everybody who has it can write into this group.",
  revoke: "Revoke",
  revokeSure: (name: string) => `Revoke the URL of “${name}”?`,
  revokeHelp: "The program can no longer write into this group. Its messages stay.",
  bots: "These bots answer in this group. Write a slash and a command:",
};

const zh: typeof en = {
  title: "Webhook 与机器人",
  help: "其他程序可以向此群组发送消息，例如构建服务器或告警系统。创建一个网址，并填入程序中要求输入 Slack webhook 的位置。",
  name: "程序名称",
  create: "创建网址",
  copy: "复制网址",
  once: "请立即复制：网址只显示一次。任何拥有它的人都可以向此群组发送消息。",
  revoke: "撤销",
  revokeSure: (name) => `撤销“${name}”的网址？`,
  revokeHelp: "该程序将无法再向此群组发送消息。已有消息会保留。",
  bots: "以下机器人在此群组中提供服务。输入斜杠和命令：",
};

/** The texts in the language of the user. */
export const words = (): typeof en => translated("bots", en, zh);
