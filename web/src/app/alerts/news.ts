/** Detects newly arrived messages (`News`) by comparing two states of the list of conversations. */
import type { Conversation, LastLine } from "../sdk.ts";

export interface News {
  readonly conversation: Conversation;
  /** The seq of the newest message that the page knew before. */
  readonly after: number;
  /** Missing if the list does not have the text: for a reply in a thread, and for a mention among other messages. */
  readonly message: LastLine | undefined;
  readonly isMention: boolean;
  /** Set if the list counts a new mention of all members. */
  readonly isForAll?: true;
  /** A thread that the user follows has a reply. */
  readonly isInThread: boolean;
  /**
   * Set if no unread count has grown. Only the server then knows whether an entry after this seq is a reply in an
   * unread thread.
   */
  readonly unsureAfter?: number;
}

/**
 * Returns what has arrived in a conversation between two states. Messages count as new from the server time `since` on:
 * the list arrives in parts, so only the time can tell.
 */
export function newsIn(now: Conversation, before: Conversation | undefined, since: number): News[] {
  const { last, unread, mentions, muted, threads = 0, threadMentions = 0 } = now;
  const about = { conversation: now, after: before?.last?.seq ?? 0 };
  const news: News[] = [];
  if (before !== undefined && (threads > (before.threads ?? 0) || threadMentions > (before.threadMentions ?? 0))) {
    news.push({
      ...about,
      message: undefined,
      isMention: threadMentions > (before.threadMentions ?? 0),
      isInThread: true,
    });
  } else if (threads > 0 && before?.headSeq !== undefined && (now.headSeq ?? 0) > before.headSeq) {
    news.push({ ...about, message: undefined, isMention: false, isInThread: true, unsureAfter: before.headSeq });
  }
  if (last !== undefined && last.seq > about.after && last.time >= since && !last.recalled && unread > 0) {
    const isMention = mentions > (before?.mentions ?? 0);
    // If several messages have arrived together, the last one may not be the mention that overrides the mute.
    const onlyMentions = muted || now.notify === "mentions";
    const isUnsure = isMention && onlyMentions && unread - (before?.unread ?? 0) > mentions - (before?.mentions ?? 0);
    const forAll = (now.mentionsAll ?? 0) > (before?.mentionsAll ?? 0) && { isForAll: true as const };
    news.push({ ...about, ...forAll, message: isUnsure ? undefined : last, isMention, isInThread: false });
  }
  return news;
}
