/** Finds out from two states of the list of conversations what has just arrived. */
import { mentionsIn } from "../counts.ts";
import type { Conversation, LastLine } from "../sdk.ts";

export interface News {
  readonly conversation: Conversation;
  /** The seq of the newest message that the page knew before. */
  readonly after: number;
  /** Missing if only a thread has news: the list does not have its text. */
  readonly message: LastLine | undefined;
  readonly isMention: boolean;
  /** A thread that the user follows has a reply. */
  readonly isInThread: boolean;
}

/** `since`: the server's time from which on messages are new. The list arrives in parts, so only the time can tell. */
export function newsIn(now: Conversation, before: Conversation | undefined, since: number): News | undefined {
  const { last, unread, threads = 0, threadMentions = 0 } = now;
  const after = before?.last?.seq ?? 0;
  const isMention = mentionsIn(now) > (before === undefined ? 0 : mentionsIn(before));
  const hasMessage = last !== undefined && last.seq > after && last.time >= since && !last.recalled;
  const isInThread =
    before !== undefined && (threads > (before.threads ?? 0) || threadMentions > (before.threadMentions ?? 0));
  if (!isInThread && !(hasMessage && unread > 0)) return undefined;
  return { conversation: now, after, message: hasMessage ? last : undefined, isMention, isInThread };
}
