/** The unread counts in the list of conversations, its filters, the page's title, the app's icon and the back arrow. */
import { type Conversation, NOTIFY_ALL_DEFAULT_MAX, NOTIFY_ALL_MAX } from "./sdk.ts";

/** Mentions of the user and answers to them, also in threads. */
export const mentionsIn = ({ mentions, threadMentions = 0 }: Conversation): number => mentions + threadMentions;

/**
 * The unread count shown in the list. If the user has marked a message as unread, it includes all messages from that
 * one on.
 */
export const unreadIn = ({ unread, markedCount = 0 }: Conversation): number => Math.max(unread, markedCount);

/** Whether an ordinary message does not notify. */
const isQuiet = ({ muted, notify, memberCount = 0 }: Conversation): boolean =>
  muted ||
  notify === "mentions" ||
  notify === "nothing" ||
  memberCount > (notify === "all" ? NOTIFY_ALL_MAX : NOTIFY_ALL_DEFAULT_MAX);

/**
 * The number of items that need the user's attention. While the app is closed, the push service computes the same
 * badge, but without unread marks, edits and requests to join.
 */
function attentionIn(conversation: Conversation): number {
  const { muted, notify, mentions, mentionsAll = 0, threads = 0, markedUnread, applicants = 0 } = conversation;
  const ofAll = muted || notify === "nothing" ? 0 : mentionsAll;
  const messages = Math.max(mentions, isQuiet(conversation) ? ofAll : unreadIn(conversation), markedUnread ? 1 : 0);
  return messages + threads + (muted ? 0 : applicants);
}

export const attentionInAll = (conversations: readonly Conversation[]): number =>
  conversations.reduce((sum, one) => sum + attentionIn(one), 0);

export const isUnread = ({ unread, mentions, threads = 0, threadMentions = 0, markedUnread }: Conversation): boolean =>
  unread + threads + threadMentions > 0 || mentions > 0 || markedUnread === true;

/** Whether a filter counts the conversation. */
export const isCounted = (conversation: Conversation): boolean =>
  conversation.muted ? attentionIn(conversation) > 0 : isUnread(conversation);
