/**
 * Loads the messages that alerts are about: those whose text the list of conversations lacks, those to which an edit
 * added a mention, and their later versions.
 */
import { readCurrent, readEditMentions, readNewestUnread } from "../../../../client-sdk/web/src/notify_messages.ts";
import type { Chat } from "../chat.ts";
import { inWords } from "../media/files.ts";
import { type Conversation, hlcMillis, type LastLine, type Message } from "../sdk.ts";
import type { News } from "./news.ts";

/** Maximum number of characters in a notification. Nobody reads more. */
const TEXT_MOST = 500;
/** Maximum number of messages that the page remembers, so that their edits do not alert twice. */
const EDITS_MOST = 1_000;

export interface Line extends LastLine {
  /** The thread in which the user finds the message. */
  readonly thread?: number | undefined;
  readonly isEdited?: boolean;
  readonly streaming?: Message["streaming"];
}

export interface Alert extends News {
  readonly message: Line | undefined;
  /** An edit has added the mention, so the user may have read the message. */
  readonly isEdit?: boolean;
  /** The message is known not to be streaming any more, or never to have been. */
  readonly isComplete?: boolean;
  /**
   * The user saw the message while it was streaming. It therefore counts as read, and no push notification announces
   * its end.
   */
  readonly isAwaited?: boolean;
}

function toLine(message: Message): Line {
  const { seq, sender, nick, time, recalled, thread, alsoInGroup, edited, streaming } = message;
  const text = inWords(message).slice(0, TEXT_MOST);
  return {
    seq,
    sender,
    nick,
    time,
    recalled,
    text,
    thread: alsoInGroup ? undefined : thread,
    isEdited: !!edited,
    streaming,
  };
}

/**
 * Fetches the alert's message if the list of conversations did not have it. If that fails, the alert says only what
 * kind of message arrived.
 */
export async function withMessage({ client, me }: Chat, news: Alert): Promise<Alert> {
  if (news.message !== undefined) return news;
  const message = await readNewestUnread(client, news.conversation.group, news).catch(() => undefined);
  if (message === undefined || message.sender === me || client.people.contacts.get(message.sender).blocked) return news;
  return { ...news, message: toLine(message) };
}

/** Fetches the current version of a message. Returns undefined if it no longer exists for the user. */
export async function currentLine({ client }: Chat, group: string, seq: number): Promise<Line | undefined> {
  if (!client.conversations.list.some((one) => one.group === group)) return undefined;
  const message = await readCurrent(client, group, seq);
  return message && toLine(message);
}

/** As `currentLine`, but without a request if the group is open and has the message. */
export async function knownLine(chat: Chat, group: string, seq: number): Promise<Line | undefined> {
  const message = chat.openGroups.find(({ id }) => id === group)?.view.get(seq);
  if (message === undefined) return currentLine(chat, group, seq);
  return message.recalled ? undefined : toLine(message);
}

/**
 * Calls `onAlert` whenever a streamed message for the user begins or grows on the screen. Returns a function that
 * unsubscribes.
 */
export function watchAwaited(
  chat: Chat,
  isOnScreen: (group: string) => boolean,
  onAlert: (alert: Alert) => void,
): () => void {
  return chat.changes.on("writing", ({ group, message }) => {
    const { me, client } = chat;
    if (me === undefined || message.sender === me || !isOnScreen(group)) return;
    const conversation = client.conversations.list.find((one) => one.group === group);
    const isMention = message.entry.answers === me || message.mentions.includes(me);
    if (conversation === undefined || (!isMention && conversation.peer === undefined)) return;
    onAlert({ conversation, after: 0, message: toLine(message), isMention, isInThread: false, isAwaited: true });
  });
}

/**
 * Calls `listener` when a message in some group may have been edited or recalled. Returns a function that unsubscribes.
 */
export function onPossibleChange(chat: Chat, listener: (group: string) => void): () => void {
  const ends = [
    chat.client.on("bump", ({ group }) => listener(group)),
    chat.changes.on("entries", ({ group, entries }) => entries.some(({ header }) => header.target) && listener(group)),
  ];
  return () => {
    for (const end of ends) end();
  };
}

/** The unread mentions that edits have added, each as a key with its group. */
function editMentionsIn(list: readonly Conversation[]): Map<string, string> {
  return new Map(
    list.flatMap(({ group, unreadMentions = [] }) =>
      unreadMentions.filter(({ seq, entry }) => entry !== seq).map(({ seq }) => [`${group} ${seq}`, group] as const),
    ),
  );
}

/**
 * Calls `onAlert` when an edit mentions the user, and `onOwnEdit` when an edit from this device adds a mention. Returns
 * a function that unsubscribes.
 *
 * An alert waits until the list of conversations has the mention. Otherwise the list could miss one that is read at
 * once, and nothing would close its notification.
 */
export function watchEditMentions(chat: Chat, onAlert: (alert: Alert) => void, onOwnEdit: () => void): () => void {
  const { client } = chat;
  let since = client.welcome && hlcMillis(client.welcome.stamp);
  let alerted: readonly string[] = [];
  let unread = editMentionsIn(client.conversations.list);
  const find = async (group: string): Promise<void> => {
    if (since === undefined || chat.me === undefined) return;
    for (const message of await readEditMentions(client, group, chat.me, since)) {
      const key = `${group} ${message.seq}`;
      const conversation = client.conversations.list.find((one) => one.group === group);
      if (conversation === undefined || !unread.has(key) || alerted.includes(key)) continue;
      alerted = [...alerted, key].slice(-EDITS_MOST);
      onAlert({ conversation, after: 0, message: toLine(message), isMention: true, isInThread: false, isEdit: true });
    }
  };
  const look = (group: string): void => void find(group).catch(() => {}); // the inbox has the message anyway
  const ends = [
    client.on("welcome", ({ stamp }) => {
      since ??= hlcMillis(stamp);
    }),
    client.conversations.on("change", (list) => {
      const before = unread;
      unread = editMentionsIn(list);
      const groups = [...unread].flatMap(([key, group]) => (before.has(key) ? [] : [group]));
      for (const group of new Set(groups)) look(group);
    }),
    chat.changes.on("entries", ({ entries }) => {
      const edits = entries.filter(({ header, time }) => header.addsMentions && since !== undefined && time >= since);
      if (edits.some(({ sender, device }) => sender === chat.me && device === client.device)) onOwnEdit();
    }),
  ];
  return () => {
    for (const end of ends) end();
  };
}
