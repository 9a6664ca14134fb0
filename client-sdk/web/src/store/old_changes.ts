/**
 * Reads the reactions, recalls and marks that older clients have left in a store. This module is loaded only if the
 * store has any.
 */
import { hex } from "../ids.ts";
import { CHANGE, type Waiting } from "../outbox_records.ts";

/**
 * Converts an old stored change into a record of the outbox. `tip` returns a group's newest stored entry, which belongs
 * to the history in which the user made the change.
 */
export async function recordOf(
  key: string,
  text: string,
  tip: (group: string) => Promise<{ seq: number; chain: Uint8Array } | undefined>,
): Promise<Waiting> {
  const { kind = "threadMark", read, clientMsgId, ...rest } = JSON.parse(text);
  const last = await tip(rest.group);
  const anchor = last && { seq: last.seq, chain: hex(last.chain) };
  const fields =
    kind === "recall"
      ? { kind: "cancel", id: `${CHANGE}cancel ${clientMsgId}` }
      : { kind, id: `${CHANGE}${kind} ${key}` };
  // Date the record back, so that it precedes everything that a tab does from now on.
  return { seq: read, ...rest, ...fields, anchor, order: (Date.now() - 60_000) * 1_000, version: 0 };
}
