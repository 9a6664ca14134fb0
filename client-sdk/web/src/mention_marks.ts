/**
 * Tracks unread mentions. They are independent of the read position, which also moves when the user sends a message: a
 * server lists each mention until an explicit read mark clears ("ends") it.
 */
import { remember } from "./collections.ts";
import type { Entry } from "./entry.ts";
import type { UnreadMention as WireMention } from "./gen/folkmoot/v1/threads_pb.ts";
import { MENTION_MARKS_MAX } from "./limits.ts";
import type { Waiting } from "./outbox_records.ts";
import { ALL_THREADS } from "./thread_marks.ts";

/** A mention of the user, or an answer to them, that they have not seen. */
export interface UnreadMention {
  /** Seq of the message. */
  readonly seq: number;
  /** Seq of the edit that has added the mention, or else of the message. */
  readonly entry: number;
  /** For a reply that counts only in its thread: the seq of the thread's first message. */
  readonly thread?: number;
  /** Whether it mentions all members, rather than this user by name. */
  readonly isForAll: boolean;
}

export const mentionFromWire = ({ seq, entry, thread, ofAll }: Omit<WireMention, "$typeName">): UnreadMention => ({
  seq: Number(seq),
  entry: Number(entry),
  ...(thread > 0n && { thread: Number(thread) }),
  isForAll: ofAll,
});

export const isNamedInGroup = ({ thread, isForAll }: UnreadMention): boolean => thread === undefined && !isForAll;

/** The mentions that a server lists for the user `me` because of a new message. */
export function mentionsBy(entry: Entry, me: string): UnreadMention[] {
  const { seq, header, sender } = entry;
  if (!(header.countable || header.inThread) || header.saidMs > 0n) return [];
  const isNamed = (entry.mentions.includes(me) || entry.answers === me) && (sender !== me || header.scheduled);
  const mention = { seq, entry: seq, ...(header.inThread && { thread: Number(header.thread) }) };
  const kinds = [...(isNamed ? [false] : []), ...(entry.mentionsAll && sender !== me ? [true] : [])];
  return kinds.map((isForAll) => ({ ...mention, isForAll }));
}

/** Remembers which mentions the marks of all tabs have ended, because the answers of a server can be older. */
export class MentionMarks {
  /** For a group, a thread or a message, the seq up to which its mentions are read. */
  readonly #read = new Map<string, number>();

  /** If this new record of the outbox is a read mark, remembers which mentions it ends. */
  take(record: Waiting): void {
    const { group } = record;
    if (record.kind === "mark") this.#raise(`${group} group`, record.mentionsTo ?? record.seq);
    if (record.kind === "threadMark" && !record.keepsMentions)
      this.#raise(`${group} thread ${record.root}`, record.seq);
    if (record.kind === "mentionMark") for (const seq of record.seqs) this.#raise(`${group} ${seq}`, record.seq);
  }

  #raise(key: string, seq: number): void {
    remember(this.#read, key, Math.max(seq, this.#read.get(key) ?? 0), MENTION_MARKS_MAX);
  }

  /** The seq up to which a mark has ended all of the group's mentions outside threads. */
  readTo(group: string): number {
    return this.#read.get(`${group} group`) ?? 0;
  }

  /** Returns the mentions that no mark has ended. */
  unread(group: string, mentions: readonly UnreadMention[] = []): UnreadMention[] {
    return mentions.filter(({ seq, entry, thread }) => {
      const scopes = thread === undefined ? ["group"] : [`thread ${thread}`, `thread ${ALL_THREADS}`];
      return [seq, ...scopes].every((scope) => (this.#read.get(`${group} ${scope}`) ?? 0) < entry);
    });
  }

  /** Forgets the marks in a group: in another history, their seqs name other entries. */
  discard(group: string): void {
    for (const key of this.#read.keys()) if (key.startsWith(`${group} `)) this.#read.delete(key);
  }
}
