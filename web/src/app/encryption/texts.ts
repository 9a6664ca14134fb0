/** The texts inside of encrypted conversations, in both languages. */
import { translated } from "../preferences.ts";

const en = {
  summary: "Only the members’ devices can read messages and files. The server sees names, members and times.",
  lacks:
    "Topics, announcements, notes, stickers, scheduled messages, red packets, link previews and bots are not available here: the server could read them.",
  details: "Readers and limits",
  serverSees:
    "The server also sees the group’s name and picture, the reasons of moderators, and who mentions, reacts, votes and reads. Its search and “Download my data” have no texts from here.",
  unreadable: {
    no_keys: "This device has no keys for this message. It appears when the device has them.",
    key_pending: "The key of this message is on its way. It appears by itself.",
    before_keys: "This message was written for keys that you do not have.",
    bad_key: "Your key for this message is faulty.",
    damaged: "This message is damaged.",
    forged:
      "Nothing proves who wrote this message, so it stays hidden. Ask the sender, and tell the server’s operator.",
  },
  askAgain: " Ask the sender to send it again.",
  signer: {
    former: "Signed with keys that the sender has replaced",
    unconfirmed: "Signed with keys that you have not confirmed",
    non_reader: "This device cannot confirm the sender, who may have left before it was added",
  },
  change: {
    joined: (name: string) => `${name} can read from here on`,
    newDevice: (name: string) => `${name} uses a new device`,
    newKeys: (name: string) => `${name} has new keys`,
    intruder: (name: string) => `${name} got in without being let in, and may have read messages`,
  },
  ownChange: {
    joined: "You can read from here on",
    newDevice: "You use a new device",
    newKeys: "You have new keys",
    intruder: "A device entered in your name without being let in. Check your devices",
  },
  device: {
    loading: "Your keys cannot be loaded at the moment. The app keeps trying.",
    missing: "This page cannot open encrypted conversations.",
    none: "You need keys to read and write here.",
    locked: "This device does not have your keys yet. Until it does, it cannot read here, and your messages wait.",
    forgotten: "This browser forgot its keys. Until it has them again, it cannot read here, and your messages wait.",
    ended: "The keys of this device were ended. Until it has them again, it cannot read here, and your messages wait.",
  },
  notEncrypted: "This chat is not encrypted, because one of you has no keys.",
  notEncryptedHere: "This chat is not encrypted: this page needs https and WebAssembly for that.",
  cannotLoad:
    "The encryption cannot be loaded. Try again, or turn “Encrypted” off under “New conversation” for a normal chat.",
  setUp: "Set up keys",
  unlock: "Get your keys",
  waiting: "A member has to let you in. You read from then on, and your messages wait until then.",
  alone: (name: string) => `${name} has no device with keys. Your messages wait until there is one.`,
  unconfirmed: (name: string) => `The safety number of ${name} has changed. Your messages wait until you check it.`,
  check: "Check",
  stuck: "The keys of this conversation are unusable. Messages wait until an admin restarts them.",
  isWaiting: (name: string) => `${name} is waiting, and will never get what is sent until they are let in.`,
  manyWaiting: (count: number) => `${count} people are waiting, and will never get what is sent until they can read.`,
  readsLater: (name: string) =>
    `${name} has not set up keys yet. They read once they have, and will never get what is sent until then.`,
  notJoined: (count: number) =>
    `${count === 1 ? "1 person whom you chose has" : `${count} people whom you chose have`} not joined, and will never get what is sent until then.`,
  askForKeys: "Ask them to set up keys",
  keysRequest:
    "Please set up keys, so that we can write encrypted. You find that in your settings, under “Encrypted conversations”.",
  addsLater: "Not everybody is added yet. The app keeps trying, and your messages wait.",
  chosenPeople: "Chosen, but not in the group",
  chosenHelp: "If they accept your invitation within 7 days, this device lets them read from then on.",
  entranceHelp: "This group is encrypted. You need keys, and read from the moment a member lets you in.",
  openEncrypted: "This chat is not encrypted",
  openEncryptedHelp: "Open your encrypted chat with this person",
  letIn: (name: string) => `Let ${name} read`,
  notLetIn: (name: string, why: string) => `${name} still cannot read. ${why}`,
  show: "Show",
  waitingPeople: "Waiting",
  waitingHelp: "Let in only people whom you expect here. They read from then on.",
  letRead: "Let read",
  readers: "Who can read",
  readersUnknown: "This device learns who can read when it can read here itself.",
  safetyNumber: "Safety number",
  safetyHelp: (name: string) =>
    `Compare these digits with those on a device of ${name}, in person or in a call. If they are the same, nobody is between you.`,
  safetyUnknown: (name: string) => `This device has not seen keys of ${name} yet.`,
  safetyChanged: (name: string) =>
    `This is not the number that you compared. Either ${name} has new keys, or somebody pretends to be them.`,
  compared: "You have compared this number. If it changes, this device sends nothing until you check it.",
  same: "They are the same",
  accept: "Accept without comparing",
  forgetCompared: "Mark as not compared",
  restart: "Restart the keys",
  restartHelp: "For admins, if nobody can write here. Anybody may do it if no other member has keys.",
  restartChatHelp: "Only if neither of you can write here.",
  restartSure: "Give this conversation new keys?",
  restartSureHelp: "Members keep the messages that they can read. Check afterwards who can read.",
  restarted: "The conversation has new keys.",
  copyEvents: "Copy details for a problem report",
};

const zh: typeof en = {
  summary: "只有成员的设备能读取消息和文件。服务器能看到名称、成员和时间。",
  lacks: "这里不能使用群简介、公告、笔记、贴纸、定时消息、红包、链接预览和机器人，因为服务器能读取它们。",
  details: "可读成员和功能限制",
  serverSees:
    "服务器还能看到群名称和头像、管理操作的原因，以及谁提及、回应、投票和已读。服务器搜索和“下载我的数据”不包含这里的文字。",
  unreadable: {
    no_keys: "本设备没有这条消息的密钥。获得密钥后即可显示。",
    key_pending: "正在获取这条消息的密钥，稍后会自动显示。",
    before_keys: "这条消息使用了你没有的密钥。",
    bad_key: "你的这条消息的密钥有误。",
    damaged: "这条消息已损坏。",
    forged: "无法证明这条消息是谁写的，因此不予显示。请询问发送者，并告知服务器运营者。",
  },
  askAgain: "请让发送者重新发送。",
  signer: {
    former: "签名所用的密钥已被发送者更换",
    unconfirmed: "签名所用的密钥未经你确认",
    non_reader: "本设备无法确认发送者，对方可能在本设备添加之前已退出",
  },
  change: {
    joined: (name) => `${name} 可以读取此后的消息`,
    newDevice: (name) => `${name} 使用了新设备`,
    newKeys: (name) => `${name} 更换了密钥`,
    intruder: (name) => `${name} 未经允许进入，可能已读取消息`,
  },
  ownChange: {
    joined: "你可以读取此后的消息",
    newDevice: "你使用了新设备",
    newKeys: "你更换了密钥",
    intruder: "有设备以你的名义未经允许进入，请检查你的设备",
  },
  device: {
    loading: "暂时无法加载你的密钥，应用会继续尝试。",
    missing: "此页面无法打开加密会话。",
    none: "需要密钥才能在这里读写消息。",
    locked: "本设备还没有你的密钥。在此之前无法读取这里的消息，你的消息会等待发送。",
    forgotten: "此浏览器丢失了密钥。重新获得之前无法读取这里的消息，你的消息会等待发送。",
    ended: "本设备的密钥已被结束。重新获得之前无法读取这里的消息，你的消息会等待发送。",
  },
  notEncrypted: "此聊天未加密，因为你们中有一方没有密钥。",
  notEncryptedHere: "此聊天未加密：加密需要 https 和 WebAssembly。",
  cannotLoad: "无法加载加密功能。请重试，或在新建会话时关闭“加密”以使用普通聊天。",
  setUp: "设置密钥",
  unlock: "获取密钥",
  waiting: "需要一位成员允许你读取。你能读取此后的消息，在此之前你的消息会等待发送。",
  alone: (name) => `${name} 没有持有密钥的设备。你的消息会等待发送。`,
  unconfirmed: (name) => `${name} 的安全码已改变。核对之前，你的消息会等待发送。`,
  check: "核对",
  stuck: "此会话的密钥无法使用。管理员重置密钥之前，消息会等待发送。",
  isWaiting: (name) => `${name} 正在等待，获准之前发送的消息对方永远不会收到。`,
  manyWaiting: (count) => `${count} 人正在等待，能够读取之前发送的消息他们永远不会收到。`,
  readsLater: (name) => `${name} 还没有设置密钥。设置后才能读取，在此之前发送的消息对方永远不会收到。`,
  notJoined: (count) => `你选择的 ${count} 人还没有加入，加入之前发送的消息他们永远不会收到。`,
  askForKeys: "请对方设置密钥",
  keysRequest: "请设置密钥，这样我们就能加密聊天。可以在设置中的“加密会话”里完成。",
  addsLater: "还有成员未添加。应用会继续尝试，你的消息会等待发送。",
  chosenPeople: "已选择，但不在群里",
  chosenHelp: "如果他们在 7 天内接受你的邀请，本设备会允许他们读取此后的消息。",
  entranceHelp: "此群已加密。你需要密钥，并且只能读取成员允许你之后的消息。",
  openEncrypted: "此聊天未加密",
  openEncryptedHelp: "打开与对方的加密聊天",
  letIn: (name) => `允许 ${name} 读取`,
  notLetIn: (name, why) => `${name} 仍不能读取。${why}`,
  show: "查看",
  waitingPeople: "等待中",
  waitingHelp: "请只允许你预期的人。他们能读取此后的消息。",
  letRead: "允许读取",
  readers: "谁能读取",
  readersUnknown: "本设备能读取这里的消息后，才能知道谁能读取。",
  safetyNumber: "安全码",
  safetyHelp: (name) => `请当面或通过电话与 ${name} 设备上的数字核对。如果一致，说明你们之间没有第三者。`,
  safetyUnknown: (name) => `本设备还没有见过 ${name} 的密钥。`,
  safetyChanged: (name) => `这不是你核对过的安全码。可能是 ${name} 更换了密钥，也可能有人冒充。`,
  compared: "你已核对此安全码。如果它改变，本设备在你再次核对前不会发送消息。",
  same: "数字一致",
  accept: "不核对，直接接受",
  forgetCompared: "标为未核对",
  restart: "重置密钥",
  restartHelp: "无人能发送消息时，由管理员使用。如果其他成员都没有密钥，任何人都可以重置。",
  restartChatHelp: "仅在你们双方都无法发送消息时使用。",
  restartSure: "为此会话生成新密钥？",
  restartSureHelp: "成员仍保留他们能读取的消息。之后请检查谁能读取。",
  restarted: "此会话已有新密钥。",
  copyEvents: "复制用于报告问题的详情",
};

/** The texts in the language of the user. */
export const words = (): typeof en => translated("encryption", en, zh);

/**
 * A `catch` handler that rethrows. If the encryption could not load, the new error says so, and how to get an
 * unencrypted chat.
 */
export function explainLoading(error: Error): never {
  throw error.name === "not_loaded" ? new Error(words().cannotLoad) : error;
}
