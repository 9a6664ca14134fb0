/** What the list, its filters, the title, the icon and the back arrow count. */
import type { Conversation } from "./sdk.ts";

/** Mentions of the user and answers to them, also in threads. */
export const mentionsIn = ({ mentions, threadMentions = 0 }: Conversation): number => mentions + threadMentions;

/** What asks for the user's attention. The push service counts the same for the icon of the closed app. */
const attentionIn = ({ muted, unread, mentions, threads = 0 }: Conversation): number =>
  (muted ? mentions : unread) + threads;

export const attentionInAll = (conversations: readonly Conversation[]): number =>
  conversations.reduce((sum, one) => sum + attentionIn(one), 0);

export const isUnread = ({ unread, threads = 0, threadMentions = 0, markedUnread }: Conversation): boolean =>
  unread + threads + threadMentions > 0 || markedUnread === true;

/** Whether a filter counts the conversation. */
export const isCounted = (conversation: Conversation): boolean =>
  conversation.muted ? attentionIn(conversation) > 0 : isUnread(conversation);
