/** The texts about the user's own keys and devices, in both languages. Only the app shows them. */
import { problemOf } from "../accounts/form.tsx";
import { translated } from "../preferences.ts";

const en = {
  title: "Encrypted conversations",
  continue: "Continue",
  working: "One moment…",
  setUpHelp:
    "This device makes keys that the server never gets. Then you can begin encrypted conversations, and others can begin them with you.",
  setUpNext: "You get a recovery key. Have a safe place ready for it, such as a password manager.",
  isOff: "This server allows no new encrypted conversations.",
  needsTls: "Encrypted conversations need an address that begins with https.",
  needsWasm: "Encrypted conversations need WebAssembly, which is off in this browser.",
  withheld: (count: number) =>
    `${count === 1 ? "1 encrypted conversation is" : `${count} encrypted conversations are`} only on your other devices.`,

  saveTitle: "Save your recovery key",
  saveHelp:
    "It opens your encrypted messages on a new device if you have no other. Nobody can reset it, not even the server’s operator. It is shown only now.",
  keepOld: "Keep your old recovery key until the app says that the new one works.",
  copy: "Copy",
  download: "Download",
  file: (key: string, who: string, address: string) =>
    `Recovery key for the encrypted conversations of ${who} at ${address}\n\n${key}\n\nKeep it secret.\n`,
  saved: "I have saved it",
  checkHelp: "Look at the key that you have saved, and enter the four characters that are marked here.",
  part: (number: number, count: number) => `Part ${number} of ${count}`,
  wrongPart: "These are other characters. Look at your key again.",
  showAgain: "Show the key again",
  keepBoth: "Keep both recovery keys, because one of them works. Then try again.",
  isSetUp: "Your keys are ready.",

  isReady: "This device has your keys.",
  addDevice: "Add a device",
  newRecoveryKey: "New recovery key",
  newRecoveryKeyHelp: "If you no longer have yours. The old one stops working.",
  recoveryKeyReplaced: "Your new recovery key works. The old one no longer does.",
  afterTheft: "New keys after a theft",
  afterTheftHelp: "If somebody else has had one of your devices, or your recovery key.",
  theftEffects: {
    keep: "You keep your messages. A thief keeps those that they already have.",
    devices: "All your other devices lose their keys. Add them again afterwards.",
    contacts: "You get a new recovery key, and your contacts see another safety number.",
  },
  theftSessions: "Your other devices are also signed out. Change your password too.",
  makeNewKeys: "Make new keys",
  hasNewKeys: "You have new keys, and your new recovery key works.",

  unlockTitle: "Get your keys",
  why: {
    locked: "Your encrypted conversations need your keys, and this device does not have them yet.",
    forgotten: "This browser forgot its keys: that happens when it deletes the data of this site.",
    ended:
      "The keys of this device were ended. That happens when you end it or make new keys on another device, and when an eleventh device takes its place. Your messages are still there.",
  },
  endsAnother:
    "Ten devices have your keys already. If you continue, one of them loses its keys: one that was not used for a long time, or else the one that was added last. To choose yourself, first end one on a device that has your keys.",
  byLink: "Use another device",
  byLinkHelp: "Scan a code with a device that has your keys.",
  byRecoveryKey: "Enter the recovery key",
  byRecoveryKeyHelp: "The 28 letters and digits that you have saved.",
  neither: "I have neither",
  neitherHelp: "Make new keys, and lose your earlier messages.",
  lossEffects: {
    messages: "All your earlier encrypted messages stay unreadable for you, for ever.",
    groups: "In each encrypted group, a member has to let you in again.",
    devices: "Your other devices lose their keys, and your contacts see another safety number.",
  },
  giveUp: "Give up my earlier messages",
  recoveryKey: "Recovery key",
  scanHelp:
    "Open this code with the camera of a phone that has your keys. Or paste the link under “Encrypted conversations” in the settings of any device that has them.",
  link: "Link of this device",
  awaitsApproval: "Waiting for your other device…",
  unlocked: "This device has your keys now.",

  pasteHelp:
    "Sign in on the new device, and choose “Use another device” there. Open its code with this device’s camera, or paste its link here.",
  pasteLink: "Link of the new device",
  addSure: (name: string) => `Add ${name}?`,
  addHelp: "It can then read all your encrypted messages, and write in your name.",
  addWarning:
    "Add it only if it is in front of you, and shows this code right now. If somebody sent you the link, cancel.",
  add: "Add this device",
  added: (name: string) => `${name} has your keys now.`,
  cannotApprove:
    "This browser does not have your keys, so it cannot add a device. Paste the link under “Encrypted conversations” in the settings of a device or installed app that has them.",

  hasKeys: "Has your keys",
  withoutSession: "Signed out, but still has your keys",
  keysHelp:
    "Ending a device also takes its keys away: it can read no new encrypted message. If it was stolen, also make new keys.",
  keysOnlyHelp: "These devices have your keys. After “End”, a device can read no new encrypted message.",
  cannotEndKeys: "This device does not have your keys. Ending another one here does not take its keys away.",
  keysNotLoaded: "Your keys have not loaded yet. Until they have, this list lacks the devices that only have keys.",
  isNew: "New",
  unfinished: (count: number) =>
    `${count === 1 ? "1 conversation still needs" : `${count} conversations still need`} new keys. Keep the app open: until then, an ended device may read there.`,

  notice: {
    none: "Set up keys, so that you can have encrypted conversations.",
    locked: "This device cannot read your encrypted conversations yet.",
    forgotten: "This browser forgot its keys.",
    ended: "The keys of this device were ended.",
  },
  waitToRead: (count: number, group: string) =>
    `${count === 1 ? "1 person waits" : `${count} people wait`} to be let into ${group}, and cannot read until then.`,
  unsaved: "You have not saved a recovery key. Without one, your encrypted messages are lost with this device.",
  saveOne: "Save one",
  newDevices: (count: number, names: readonly string[]) =>
    `${count === 1 ? "A new device has" : `${count} new devices have`} your keys: ${names.join(", ")}.`,
  itWasMe: "That was me",
  seeDevices: "See devices",

  leaveTitle: "Before you sign out",
  lastDevice:
    "This may be your last device with keys. Then only your recovery key opens your encrypted messages. Enter it to be sure that you have it.",
  otherDevices: (names: readonly string[]) =>
    `This device gives up its keys. You can get them back with your recovery key, or from: ${names.join(", ")}.`,
  noOtherDevice: "I no longer have any of these devices",
  lostRecoveryKey: "I do not have it: make a new one",
  leavesUnfinished:
    "The keys of some conversations could not be checked. If you have ended a device or replaced your keys, the old ones may read there until another of your devices runs.",
  notEnded:
    "The keys of this device could not be ended. If you sign out anyway, you need another device or your recovery key to read your encrypted messages. End this device from there.",
  tryAgain: "Try again",
  leaveAnyway: "Sign out anyway",

  hasNoKeys: (name: string) => `${name} has not set up keys yet, so a chat with them cannot be encrypted.`,
  openNormal: "Open a chat without encryption",
  groupHelp: "For up to 200 members. This cannot be changed later.",

  errors: {
    mistyped_recovery_key: "This is not a recovery key. Check its 28 letters and digits.",
    wrong_recovery_key:
      "This recovery key does not open your keys. Try a later one, or an earlier one if the server was restored from a backup.",
    bad_link: "This link is incomplete or used up. Let the new device show another one.",
    other_user: "This link is from a device on which somebody else is signed in.",
    too_many_devices: "Ten devices have your keys already. End one first.",
    has_keys: "You have set up keys on another device already.",
    unknown_format: "Your keys are damaged, or from a newer app. Reload the page, or make new keys.",
    keys_not_ended: "The keys were not taken away, because yours cannot be loaded. End the device again later.",
    unfinished: "Some conversations have no new key yet. The app keeps trying.",
  } as Readonly<Record<string, string>>,
};

const zh: typeof en = {
  title: "加密会话",
  continue: "继续",
  working: "请稍候…",
  setUpHelp: "本设备会生成密钥，服务器不会得到它们。之后你可以发起加密会话，别人也可以向你发起。",
  setUpNext: "你会得到一个恢复密钥。请准备一个安全的存放处，例如密码管理器。",
  isOff: "此服务器不允许新建加密会话。",
  needsTls: "加密会话需要以 https 开头的地址。",
  needsWasm: "加密会话需要 WebAssembly，但此浏览器已将其关闭。",
  withheld: (count) => `有 ${count} 个加密会话只在你的其他设备上。`,

  saveTitle: "保存你的恢复密钥",
  saveHelp: "没有其他设备时，它能在新设备上打开你的加密消息。任何人都无法重置它，服务器运营者也不行。它只显示这一次。",
  keepOld: "在应用确认新的恢复密钥生效之前，请保留旧的。",
  copy: "复制",
  download: "下载",
  file: (key, who, address) => `${who} 在 ${address} 的加密会话恢复密钥\n\n${key}\n\n请妥善保密。\n`,
  saved: "我已保存",
  checkHelp: "请查看你保存的密钥，并输入这里标出的四个字符。",
  part: (number, count) => `第 ${number} 组，共 ${count} 组`,
  wrongPart: "字符不一致，请再查看你的密钥。",
  showAgain: "再次显示密钥",
  keepBoth: "请保留新旧两个恢复密钥，其中一个有效。然后重试。",
  isSetUp: "你的密钥已就绪。",

  isReady: "本设备持有你的密钥。",
  addDevice: "添加设备",
  newRecoveryKey: "新的恢复密钥",
  newRecoveryKeyHelp: "找不到恢复密钥时使用。旧的将失效。",
  recoveryKeyReplaced: "新的恢复密钥已生效，旧的已失效。",
  afterTheft: "失窃后更换密钥",
  afterTheftHelp: "别人拿到过你的设备或恢复密钥时使用。",
  theftEffects: {
    keep: "你的消息会保留。窃取者已得到的消息无法收回。",
    devices: "你的其他设备都会失去密钥，之后需要重新添加。",
    contacts: "你会得到新的恢复密钥，联系人会看到不同的安全码。",
  },
  theftSessions: "你的其他设备也会退出登录。请同时修改密码。",
  makeNewKeys: "生成新密钥",
  hasNewKeys: "你已更换密钥，新的恢复密钥已生效。",

  unlockTitle: "获取密钥",
  why: {
    locked: "加密会话需要你的密钥，本设备还没有。",
    forgotten: "此浏览器丢失了密钥：浏览器删除网站数据时，会发生这种情况。",
    ended:
      "本设备的密钥已被结束。在其他设备上结束本设备或生成新密钥，或第十一台设备取代本设备时，会发生这种情况。你的消息仍然存在。",
  },
  endsAnother:
    "已有十台设备持有你的密钥。如果继续，其中一台将失去密钥：长期未使用的那台，否则是最后添加的那台。如需自己选择，请先在持有密钥的设备上结束一台。",
  byLink: "使用另一台设备",
  byLinkHelp: "用持有你密钥的设备扫描二维码。",
  byRecoveryKey: "输入恢复密钥",
  byRecoveryKeyHelp: "你保存的 28 个字母和数字。",
  neither: "两者都没有",
  neitherHelp: "生成新密钥，并失去以前的消息。",
  lossEffects: {
    messages: "你将永远无法读取以前的所有加密消息。",
    groups: "在每个加密群组中，需要一位成员重新允许你读取。",
    devices: "你的其他设备会失去密钥，联系人会看到不同的安全码。",
  },
  giveUp: "放弃以前的消息",
  recoveryKey: "恢复密钥",
  scanHelp: "用持有你密钥的手机的相机打开此二维码，或在任何持有密钥的设备上，把链接粘贴到设置的“加密会话”中。",
  link: "本设备的链接",
  awaitsApproval: "正在等待你的另一台设备…",
  unlocked: "本设备已获得你的密钥。",

  pasteHelp: "在新设备上登录，并选择“使用另一台设备”。用本设备的相机打开它的二维码，或把它的链接粘贴到这里。",
  pasteLink: "新设备的链接",
  addSure: (name) => `添加 ${name}？`,
  addHelp: "它将能读取你的所有加密消息，并以你的名义发送消息。",
  addWarning: "只有当该设备就在你面前并正在显示此二维码时才添加。如果链接是别人发给你的，请取消。",
  add: "添加此设备",
  added: (name) => `${name} 已获得你的密钥。`,
  cannotApprove:
    "此浏览器没有你的密钥，无法添加设备。请在持有密钥的设备或已安装的应用中，把链接粘贴到设置的“加密会话”中。",

  hasKeys: "持有你的密钥",
  withoutSession: "已退出登录，但仍持有你的密钥",
  keysHelp: "结束设备也会收回它的密钥：它将无法读取新的加密消息。如果设备被盗，请同时更换密钥。",
  keysOnlyHelp: "这些设备持有你的密钥。被结束的设备无法读取新的加密消息。",
  cannotEndKeys: "本设备没有你的密钥。在这里结束其他设备不会收回它的密钥。",
  keysNotLoaded: "你的密钥尚未加载。在此之前，此列表不包含只持有密钥的设备。",
  isNew: "新",
  unfinished: (count) => `还有 ${count} 个会话需要新密钥。请保持应用打开：在此之前，被结束的设备可能仍能读取。`,

  notice: {
    none: "设置密钥后即可使用加密会话。",
    locked: "本设备还不能读取你的加密会话。",
    forgotten: "此浏览器丢失了密钥。",
    ended: "本设备的密钥已被结束。",
  },
  waitToRead: (count, group) => `${count} 人正在等待获准读取 ${group} 的消息。`,
  unsaved: "你还没有保存恢复密钥。没有它，本设备丢失时加密消息也会丢失。",
  saveOne: "去保存",
  newDevices: (count, names) => `${count === 1 ? "一" : `${count} `}台新设备持有你的密钥：${names.join("、")}。`,
  itWasMe: "是我本人",
  seeDevices: "查看设备",

  leaveTitle: "退出登录之前",
  lastDevice:
    "这可能是你最后一台持有密钥的设备。那样的话，之后只有恢复密钥能打开你的加密消息。请输入它，以确认你确实持有。",
  otherDevices: (names) => `本设备将放弃它的密钥。你可以用恢复密钥或从这些设备取回：${names.join("、")}。`,
  noOtherDevice: "这些设备我都不再使用",
  lostRecoveryKey: "我没有：生成一个新的",
  leavesUnfinished:
    "部分会话的密钥未能检查。如果你结束过设备或更换过密钥，在你的另一台设备运行之前，旧设备或旧密钥可能仍能读取这些会话。",
  notEnded: "无法结束本设备的密钥。如果仍要退出，你需要另一台设备或恢复密钥才能读取加密消息，并请在那里结束本设备。",
  tryAgain: "重试",
  leaveAnyway: "仍然退出",

  hasNoKeys: (name) => `${name} 还没有设置密钥，因此无法与其加密聊天。`,
  openNormal: "打开不加密的聊天",
  groupHelp: "最多 200 名成员。之后无法更改。",

  errors: {
    mistyped_recovery_key: "这不是恢复密钥，请检查它的 28 个字母和数字。",
    wrong_recovery_key: "此恢复密钥无法打开你的密钥。请试试较新的；如果服务器从备份恢复过，请试试较早的。",
    bad_link: "此链接不完整或已用过，请让新设备再显示一个。",
    other_user: "此链接来自登录了其他账号的设备。",
    too_many_devices: "已有十台设备持有你的密钥，请先结束一台。",
    has_keys: "你已在另一台设备上设置了密钥。",
    unknown_format: "你的密钥已损坏，或来自更新的应用。请重新加载页面，或生成新密钥。",
    keys_not_ended: "无法加载你的密钥，因此没有收回该设备的密钥。请稍后再次结束它。",
    unfinished: "部分会话还没有新密钥，应用会继续尝试。",
  },
};

/** The texts in the language of the user. */
export const ownWords = (): typeof en => translated("keys", en, zh);

/** Why this page has no encryption. */
export const whyMissing = (): string => (isSecureContext ? ownWords().needsWasm : ownWords().needsTls);

/** Words any error for the user, with special texts for errors about keys. */
export const keyProblem = (error: unknown): string => ownWords().errors[(error as Error).name] ?? problemOf(error);
