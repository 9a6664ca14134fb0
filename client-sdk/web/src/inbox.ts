/** The user's mentions, answers and followed threads in all groups. The inbox has no read position of its own. */
import { create } from "@bufbuild/protobuf";
import type { Conversation, Conversations } from "./conversations.ts";
import { asError } from "./errors.ts";
import { GetInboxSchema, type GroupInbox } from "./gen/folkmoot/v1/threads_pb.ts";
import { groupIdBytes, groupIdText, userIdText } from "./ids.ts";
import { INBOX_GROUPS, INBOX_GROUPS_MAX, INBOX_READ_ITEMS, MESSAGES_AT_ONCE } from "./limits.ts";
import { readMessages } from "./messages.ts";
import type { Own } from "./own.ts";
import { isHidden } from "./own_values.ts";
import type { Session } from "./session.ts";
import type { ThreadMarks } from "./thread_marks.ts";
import type { Message } from "./view.ts";

export interface InboxItem {
  /** Id of the group. */
  readonly group: string;
  /**
   * Why the item is in the inbox. `thread` is a followed thread in which no unread reply mentions or answers the user.
   */
  readonly kind: "mention" | "answer" | "thread";
  /** Seq of the mention or answer, or of the latest reply. */
  readonly seq: number;
  /** The message with this seq; undefined in a thread if the user has deleted it. */
  readonly message: Message | undefined;
  /**
   * If the item is a followed thread: the seq of its first message. `group.threads.markRead` marks such an item as
   * read.
   */
  readonly thread: number | undefined;
  /** The first message of the followed thread, unless it has expired or the user cannot see it. */
  readonly first: Message | undefined;
  /**
   * For a followed thread, the number of unread replies. Otherwise 1 or 0: it is 1 until the user has read the group up
   * to the message, and up to any edit that added the mention.
   */
  readonly unread: number;
}

export interface InboxPage {
  /** The items, the newest first. */
  readonly items: readonly InboxItem[];
  /** Ids of the groups that the server cannot read now. */
  readonly unknown: readonly string[];
}

interface Sources {
  readonly session: Session;
  readonly marks: ThreadMarks;
  readonly own: Own;
  readonly conversations: Conversations;
  /** Whether a server has just said that the group has nothing for the user. */
  isEmpty(group: string): Promise<boolean> | undefined;
}

/** Maximum number of groups whose messages are fetched at the same time. */
const PARALLEL_GROUPS = 8;

function inParts<T>(all: readonly T[], size: number): T[][] {
  return Array.from({ length: Math.ceil(all.length / size) }, (_, at) => all.slice(at * size, (at + 1) * size));
}

const hasItems = ({ mentions, threads = 0 }: Conversation): boolean => mentions + threads > 0;

/** All groups with unread items, and as many recent ones as fit into one request. */
function groupsToAsk(conversations: readonly Conversation[]): Conversation[] {
  const unread = conversations.filter(hasItems).slice(0, INBOX_GROUPS_MAX);
  const recent = conversations.filter((one) => !hasItems(one)).slice(0, Math.max(0, INBOX_GROUPS - unread.length));
  return [...unread, ...recent];
}

async function itemsOf({ session, marks, own, conversations }: Sources, inbox: GroupInbox): Promise<InboxItem[]> {
  const group = groupIdText(inbox.group);
  const threads = inbox.threads
    .map((state) => marks.apply(group, state))
    .filter(({ isFollowed, lastReply }) => isFollowed && lastReply !== undefined)
    .map(({ root, unread, mention, lastReply = 0 }) => ({ seq: mention ?? lastReply, thread: root, unread }));
  // Nodes pass read positions on in batches, so the answer can count what the user has read already.
  const readTo = conversations.readTo(group);
  const hasReadAll = readTo >= (conversations.list.find((one) => one.group === group)?.headSeq ?? Infinity);
  const mentions = inbox.mentions.map((seq, at) => {
    const isUnread = at >= inbox.mentions.length - inbox.unreadMentions && seq > readTo;
    const hasUnreadEdit = inbox.unreadEdits.includes(seq) && !hasReadAll;
    return { seq: Number(seq), thread: undefined, unread: Number(isUnread || hasUnreadEdit) };
  });
  const all = [...mentions, ...threads].sort((a, b) => b.seq - a.seq);
  const wanted = [
    ...all.filter(({ unread }) => unread > 0),
    ...all.filter(({ unread }) => unread === 0).slice(0, INBOX_READ_ITEMS),
  ];

  const seqs = new Set(wanted.flatMap(({ seq, thread }) => [seq, thread ?? seq]));
  const messages = new Map<number | undefined, Message>();
  for (const part of inParts([...seqs], MESSAGES_AT_ONCE)) {
    for (const message of await readMessages(session, inbox.group, part)) {
      if (!isHidden(own.get(group), message.seq)) messages.set(message.seq, message);
    }
  }

  const me = userIdText(session.welcome.user);
  return wanted.flatMap(({ seq, thread, unread }): InboxItem[] => {
    const message = messages.get(seq);
    // An unread thread stays listed without its message, so that the user can open it to clear its count.
    if ((message === undefined || message.recalled) && (thread === undefined || unread === 0)) return [];
    const isAnswer = message?.entry.answers === me;
    const isMention = message?.mentions.includes(me) || (thread === undefined && !isAnswer);
    const kind = isMention ? "mention" : isAnswer ? "answer" : "thread";
    return [{ group, kind, seq, message, thread, first: messages.get(thread), unread }];
  });
}

export async function readInbox(sources: Sources): Promise<InboxPage> {
  const items: InboxItem[] = [];
  const unknown: string[] = [];
  const wanted = groupsToAsk(sources.conversations.list);
  const areEmpty = await Promise.all(wanted.map((one) => !hasItems(one) && sources.isEmpty(one.group)));
  const asked = wanted.filter((_, at) => !areEmpty[at]).map(({ group }) => group);
  for (const groups of inParts(asked, INBOX_GROUPS)) {
    const value = create(GetInboxSchema, { groups: groups.map(groupIdBytes) });
    const answer = await sources.session.request({ case: "getInbox", value }, "inbox");
    unknown.push(...answer.unknown.map(groupIdText));
    const read = async (inbox: GroupInbox): Promise<void> => {
      try {
        items.push(...(await itemsOf(sources, inbox)));
      } catch (error) {
        if (!sources.session.alive) throw error;
        // Any other refusal means that the user is no longer a member.
        if (asError(error).temporary) unknown.push(groupIdText(inbox.group));
      }
    };
    for (const part of inParts(answer.groups, PARALLEL_GROUPS)) await Promise.all(part.map(read));
  }
  const timeOf = ({ message, first }: InboxItem): number => (message ?? first)?.time ?? 0;
  return { items: items.sort((a, b) => timeOf(b) - timeOf(a) || b.seq - a.seq), unknown };
}
