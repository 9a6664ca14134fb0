/**
 * A streamed message of somebody else arrives with the edit that ends or interrupts it. That edit is its position, so
 * a restart needs to remember nothing about messages that are still being written.
 */
import { type Entry, readEntry } from "../entry.ts";
import { groupIdBytes } from "../ids.ts";
import type { Session } from "../session.ts";
import { type Message, View } from "../view.ts";

/** Maps an edit that has ended or interrupted a streamed message to that message. */
export const endedMessages = new WeakMap<Entry, Message>();

/**
 * Fetches the streamed messages that the edits among `entries` have ended, into `endedMessages`. Returns `entries`
 * without the edits whose message is missing, recalled, or never got any text.
 */
export async function withEndedMessages(
  session: Session,
  group: string,
  entries: readonly Entry[],
): Promise<readonly Entry[]> {
  const read = async (edit: Entry): Promise<void> => {
    const value = { group: groupIdBytes(group), seqs: [edit.header.target] };
    const found = await session.request({ case: "getMessages", value }, "messages");
    const recalls = found.changes.map(readEntry).filter(({ kind }) => kind === "recall");
    const view = new View();
    view.append([...found.entries.map(readEntry), edit, ...recalls], 0);
    const [message] = view.messages;
    if (message === undefined || message.recalled) return;
    // It was stopped or interrupted before its first piece.
    if (message.streaming !== "finished" && message.text === message.entry.text) return;
    endedMessages.set(edit, message);
  };
  await Promise.all(entries.filter(({ kind }) => kind === "edit").map(read));
  return entries.filter((entry) => entry.kind !== "edit" || endedMessages.has(entry));
}
