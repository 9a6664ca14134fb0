/** The user's mentions, answers and followed threads in all groups. The inbox has no read position of its own. */
import { create } from "@bufbuild/protobuf";
import { chunks } from "./collections.ts";
import type { Conversation, Conversations } from "./conversations.ts";
import { asError } from "./errors.ts";
import { GetInboxSchema, type GroupInbox } from "./gen/folkmoot/v1/threads_pb.ts";
import { groupIdBytes, groupIdText, userIdText } from "./ids.ts";
import { INBOX_GROUPS, INBOX_GROUPS_MAX, INBOX_READ_ITEMS, MESSAGES_AT_ONCE } from "./limits.ts";
import { type MentionMarks, mentionFromWire } from "./mention_marks.ts";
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
   * For a thread, the number of unread replies, or of unread mentions if that is higher. Otherwise 1 while the mention
   * is unread, and then 0.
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
  readonly threadMarks: ThreadMarks;
  readonly mentionMarks: MentionMarks;
  readonly own: Own;
  readonly conversations: Conversations;
  /** Whether a server has just said that the group has nothing for the user. */
  isEmpty(group: string): Promise<boolean> | undefined;
}

/** Maximum number of groups whose messages are fetched at the same time. */
const PARALLEL_GROUPS = 8;

const hasItems = ({ mentions, threads = 0, threadMentions = 0 }: Conversation): boolean =>
  mentions + threads + threadMentions > 0;

/** All groups with unread items, and as many recent ones as fit into one request. */
function groupsToAsk(conversations: readonly Conversation[]): Conversation[] {
  const unread = conversations.filter(hasItems).slice(0, INBOX_GROUPS_MAX);
  const recent = conversations.filter((one) => !hasItems(one)).slice(0, Math.max(0, INBOX_GROUPS - unread.length));
  return [...unread, ...recent];
}

async function itemsOf({ session, threadMarks, mentionMarks, own }: Sources, inbox: GroupInbox): Promise<InboxItem[]> {
  const group = groupIdText(inbox.group);
  const unseen = mentionMarks.unread(group, inbox.unread.filter(({ ofAll }) => !ofAll).map(mentionFromWire));
  const threads = inbox.threads.flatMap((state) => {
    const { root, isFollowed, unread, mention, lastReply } = threadMarks.apply(group, state);
    const mentions = unseen.filter(({ thread }) => thread === root);
    const seq = mentions.at(-1)?.seq ?? (isFollowed ? (mention ?? lastReply) : undefined);
    return seq === undefined ? [] : [{ seq, thread: root, unread: Math.max(unread, mentions.length) }];
  });
  const mentions = inbox.mentions
    .map(Number)
    .map((seq) => ({ seq, thread: undefined, unread: Number(unseen.some((one) => one.seq === seq)) }));
  const all = [...mentions, ...threads].sort((a, b) => b.seq - a.seq);
  const wanted = [
    ...all.filter(({ unread }) => unread > 0),
    ...all.filter(({ unread }) => unread === 0).slice(0, INBOX_READ_ITEMS),
  ];

  const seqs = new Set(wanted.flatMap(({ seq, thread }) => [seq, thread ?? seq]));
  const messages = new Map<number | undefined, Message>();
  for (const part of chunks([...seqs], MESSAGES_AT_ONCE)) {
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
  for (const groups of chunks(asked, INBOX_GROUPS)) {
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
    for (const part of chunks(answer.groups, PARALLEL_GROUPS)) await Promise.all(part.map(read));
  }
  const timeOf = ({ message, first }: InboxItem): number => (message ?? first)?.time ?? 0;
  return { items: items.sort((a, b) => timeOf(b) - timeOf(a) || b.seq - a.seq), unknown };
}
