/** The unread counts in the list of conversations, its filters, the page's title, the app's icon and the back arrow. */
import { type Conversation, NOTIFY_ALL_DEFAULT_MAX, NOTIFY_ALL_MAX } from "./sdk.ts";

/** Mentions of the user and answers to them, also in threads. */
export const mentionsIn = ({ mentions, threadMentions = 0 }: Conversation): number => mentions + threadMentions;

/**
 * The unread count shown in the list. If the user has marked a message as unread, it includes all messages from that
 * one on.
 */
export const unreadIn = ({ unread, markedCount = 0 }: Conversation): number => Math.max(unread, markedCount);

/** The threads with unread replies or an unread mention. */
export const threadsIn = ({ threads = 0, threadMentions = 0 }: Conversation): number =>
  Math.max(threads, threadMentions);

/** Whether an ordinary message does not notify. */
const isQuiet = ({ muted, notify, memberCount = 0 }: Conversation): boolean =>
  muted ||
  notify === "mentions" ||
  notify === "nothing" ||
  memberCount > (notify === "all" ? NOTIFY_ALL_MAX : NOTIFY_ALL_DEFAULT_MAX);

/**
 * The number of items that need the user's attention. While the app is closed, the push service computes the same
 * badge, but without unread marks, requests to join and the mentions in read messages.
 */
function attentionIn(conversation: Conversation): number {
  const { muted, notify, mentions, mentionsAll = 0, markedUnread, applicants = 0 } = conversation;
  const ofAll = muted || notify === "nothing" ? 0 : mentionsAll;
  const messages = Math.max(mentions, ofAll, isQuiet(conversation) ? 0 : unreadIn(conversation), markedUnread ? 1 : 0);
  return messages + threadsIn(conversation) + (muted ? 0 : applicants);
}

export const attentionInAll = (conversations: readonly Conversation[]): number =>
  conversations.reduce((sum, one) => sum + attentionIn(one), 0);

export const isUnread = (conversation: Conversation): boolean => {
  const { unread, mentions, mentionsAll = 0, markedUnread } = conversation;
  return unread + mentions + mentionsAll + threadsIn(conversation) > 0 || markedUnread === true;
};

/** Whether a filter counts the conversation. */
export const isCounted = (conversation: Conversation): boolean =>
  conversation.muted ? attentionIn(conversation) > 0 : isUnread(conversation);
