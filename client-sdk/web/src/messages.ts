/** Reads messages that the timeline may not have: threads, and single messages. */
import { create } from "@bufbuild/protobuf";
import { readEntry } from "./entry.ts";
import { GetMessagesSchema, type Messages } from "./gen/folkmoot/v1/client_pb.ts";
import type { Session } from "./session.ts";
import { View, type Message } from "./view.ts";

/** Selects replies in a thread. */
export interface ThreadQuery {
  /** Only replies before this seq. Default: the latest ones. */
  readonly before?: number;
  /** Number of replies, at most 100. Default: 50. */
  readonly limit?: number;
}

/** Some replies in a thread, oldest first. */
export interface ThreadPage {
  readonly messages: readonly Message[];
  /** Whether the thread has earlier replies. */
  readonly more: boolean;
}

/** The messages of an answer with their latest edits and recalls. */
export function messagesOf({ entries, changes }: Pick<Messages, "entries" | "changes">): readonly Message[] {
  const view = new View();
  view.append([...entries, ...changes].map((sealed) => readEntry(sealed)), 0);
  return view.messages;
}

export async function readThread(
  session: Session, group: Uint8Array, thread: number, { before = 0, limit = 0 }: ThreadQuery,
): Promise<ThreadPage> {
  const value = create(GetMessagesSchema, { group, thread: BigInt(thread), before: BigInt(before), limit });
  const answer = await session.request({ case: "getMessages", value }, "messages");
  return { messages: messagesOf(answer), more: answer.more };
}

/** Skips the pages of which `shownOf` leaves nothing: they would not tell the caller where to continue. */
export async function readShownReplies(
  session: Session, group: Uint8Array, thread: number, wanted: ThreadQuery,
  shownOf: (messages: readonly Message[]) => readonly Message[],
): Promise<ThreadPage> {
  const { messages, more } = await readThread(session, group, thread, wanted);
  const shown = shownOf(messages);
  const before = messages[0]?.seq ?? Infinity;
  const isSkipped = more && shown.length === 0 && before < (wanted.before || Infinity);
  return isSkipped ? readShownReplies(session, group, thread, { ...wanted, before }, shownOf) : { messages: shown, more };
}

/** The first entry at or after a time, or else the newest one. */
export async function readSeqAt(session: Session, group: Uint8Array, time: number): Promise<number | undefined> {
  const value = create(GetMessagesSchema, { group, atMs: BigInt(Math.max(1, Math.floor(time))) });
  return Number((await session.request({ case: "getMessages", value }, "messages")).seqAtTime) || undefined;
}

/** At most 100 messages, oldest first. Those that the user cannot see are missing. */
export async function readMessages(session: Session, group: Uint8Array, seqs: readonly number[]): Promise<readonly Message[]> {
  const value = create(GetMessagesSchema, { group, seqs: seqs.map(BigInt) });
  return messagesOf(await session.request({ case: "getMessages", value }, "messages")).filter(({ seq }) => seqs.includes(seq));
}
