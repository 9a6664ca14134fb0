/** Which messages notify a user. The push service has the same rule: both read `test/notify_vectors.json`. */
import type { Folkmoot } from "./client.ts";
import { readEntry } from "./entry.ts";
import { groupIdBytes } from "./ids.ts";
import { NOTIFY_ALL_DEFAULT_MAX, NOTIFY_ALL_MAX } from "./limits.ts";
import type { NotifyAbout } from "./settings.ts";

/** What the rule needs to know of a message and its reader. */
export interface NotifyFacts {
  readonly members: number;
  readonly notify: NotifyAbout;
  readonly muted: boolean;
  /** `user`: the reader. */
  readonly sender: "member" | "user" | "blocked";
  /** An answer counts as a mention. */
  readonly mentions: "user" | "all" | "nobody";
  /** For a reply that counts only in its thread: whether the reader follows that. */
  readonly thread?: "none" | "followed" | "other" | undefined;
}

export function notifies({ members, notify, muted, sender, mentions, thread = "none" }: NotifyFacts): boolean {
  if (sender !== "member" || notify === "nothing") return false;
  if (mentions === "user") return true;
  if (thread !== "none") return thread === "followed";
  if (muted) return false;
  return mentions === "all" || (notify !== "mentions" && members <= (notify === "all" ? NOTIFY_ALL_MAX : NOTIFY_ALL_DEFAULT_MAX));
}

/**
 * Reads what the list of conversations does not say about the messages after the seq `after` up to `last`, without
 * opening the group: its size, and whether one of them mentions all members.
 */
export async function readNews(client: Folkmoot, id: string, after: number, last: number): Promise<{ members: number; mentionsAll: boolean }> {
  const group = groupIdBytes(id);
  const seqs = [after, last].filter((seq) => seq > 0).map(BigInt);
  const [info, { entries }] = await Promise.all([
    client.request({ case: "getGroup", value: { group } }, "group"),
    client.request({ case: "getMessages", value: { group, seqs } }, "messages"),
  ]);
  const ends = entries.map((sealed) => readEntry(sealed));
  const [before, newest] = [after, last].map((seq) => ends.find((entry) => entry.seq === seq));
  const mentionsAll = newest !== undefined && (newest.mentionsAll || newest.atAll > (before ?? newest).atAll);
  return { members: info.value?.memberCount ?? 0, mentionsAll };
}

/** Reads the newest unread reply of each followed thread that has one after the seq `after`, without opening the group. */
export async function readNewReplies(client: Folkmoot, id: string, after: number): Promise<{ sender: string; thread: number }[]> {
  const group = groupIdBytes(id);
  const { groups } = await client.request({ case: "getInbox", value: { groups: [group] } }, "inbox");
  const seqs = (groups[0]?.threads ?? []).flatMap(({ off, unread, last }) => (!off && unread > 0 && last > after ? [last] : []));
  if (seqs.length === 0) return [];
  const { entries } = await client.request({ case: "getMessages", value: { group, seqs } }, "messages");
  // Migrated replies are no news.
  const replies = entries.map((sealed) => readEntry(sealed)).filter(({ header }) => header.saidMs === 0n);
  return replies.map(({ sender, header }) => ({ sender, thread: Number(header.thread) }));
}
