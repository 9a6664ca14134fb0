/** Helpers that read entries in the encrypted form in which the node stores them. */
import { fromBinary } from "@bufbuild/protobuf";
import type { Header } from "../../wasm/keys.ts";
import type { Entry } from "../entry.ts";
import type { Messages, Send } from "../gen/folkmoot/v1/client_pb.ts";
import { type EntryHeader, EntryHeaderSchema, Kind, type SealedEntry } from "../gen/folkmoot/v1/entry_pb.ts";
import { groupIdBytes } from "../ids.ts";
import { MESSAGES_AT_ONCE } from "../limits.ts";
import { openings } from "../opened.ts";
import { ask, type Context } from "./host.ts";

/** The kinds of entries whose body is encrypted. */
export const ENCRYPTED_KINDS: ReadonlySet<Kind> = new Set([Kind.MESSAGE, Kind.ACTION, Kind.EDIT]);

export const headerOf = (entry: SealedEntry): EntryHeader => fromBinary(EntryHeaderSchema, entry.header);

/** Whether this entry may change who can read the conversation, or who is waiting to be let in. */
export const changesKeys = (entry: SealedEntry): boolean =>
  !openings.has(entry) && [Kind.JOIN, Kind.LEAVE, Kind.BAN, Kind.REKEY].includes(headerOf(entry).kind);

/**
 * Whether the entry is signed, and its signer is not `non_reader`. Use it where a message cannot be shown with a
 * warning.
 */
export const isFromReader = ({ signer }: Entry): boolean => signer !== undefined && signer !== "non_reader";

/** Returns the header fields that a ciphertext is bound to. */
export function boundHeaderOf(group: Uint8Array, sender: Uint8Array, device: bigint, of: Send | EntryHeader): Header {
  const { clientMsgId, kind, mentions, mentionsAll, files } = of;
  const seqs = { target: Number(of.target), thread: Number(of.thread), replyTo: Number(of.replyTo) };
  return { group, sender, device, clientMsgId, kind, mentions, mentionsAll, files, ...seqs };
}

/**
 * Fetches the entries with these seqs, and their changes. Omits those that the user cannot see. Long entries take
 * several requests.
 */
export async function fetchEntries(
  context: Context,
  group: string,
  seqs: readonly bigint[],
): Promise<Pick<Messages, "entries" | "changes">> {
  const all: Pick<Messages, "entries" | "changes"> = { entries: [], changes: [] };
  const missing = new Set(seqs);
  while (missing.size > 0) {
    const value = { group: groupIdBytes(group), seqs: [...missing].slice(0, MESSAGES_AT_ONCE) };
    const { entries, changes } = await ask(context, { case: "getMessages", value }, "messages");
    const found = entries.filter((entry) => missing.delete(headerOf(entry).seq));
    if (found.length === 0) for (const seq of value.seqs) missing.delete(seq);
    all.entries.push(...found);
    all.changes.push(...changes);
  }
  return all;
}
