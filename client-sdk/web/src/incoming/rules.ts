/**
 * The rules of the stream of new messages. This module does no I/O, and the Rust SDK is tested with the same test
 * vectors.
 */
import type { Entry } from "../entry.ts";
import type { LogSlice } from "../gen/folkmoot/v1/client_pb.ts";
import type { Head } from "../gen/folkmoot/v1/entry_pb.ts";
import { Streaming } from "../gen/folkmoot/v1/live_pb.ts";
import { hex, hlcText, newClientMsgId } from "../ids.ts";
import type { IncomingGap, IncomingStart, Position } from "./types.ts";

export const BEGINNING: Position = { seq: 0, chain: "", hlc: "" };

/**
 * Returns the position after an entry. Its `hlc` never decreases, because after a restore it tells old messages from
 * new ones.
 */
export function advance(from: Position, to: { seq: number | bigint; chain?: Uint8Array; hlc?: bigint }): Position {
  const hlc = to.hlc && hlcText(to.hlc) > from.hlc ? hlcText(to.hlc) : from.hlc;
  return { seq: Number(to.seq), chain: to.chain ? hex(to.chain) : "", hlc };
}

/** Returns a group's origin: the seq up to which the stream skips its entries. */
export const originOf = (start: IncomingStart, joined: number): number => (start === "history" ? 0 : joined);

/** Returns the position at which to resume a group. A position before `origin` is from an earlier membership. */
export function resumeAt(origin: number, saved: Position = BEGINNING): Position {
  return saved.seq < origin ? advance(saved, { seq: origin }) : saved;
}

const hasOtherChain = ({ chain }: Position, other: Uint8Array): boolean =>
  chain !== "" && other.length > 0 && chain !== hex(other);

/** Whether a group must be fetched: its head is unknown, or differs from the position. */
export function isDue(position: Position, head: Head | undefined): boolean {
  return head === undefined || Number(head.seq) !== position.seq || hasOtherChain(position, head.chain);
}

/** What a fetched page gives the stream: a possible gap, the messages to deliver, and the next position. */
export interface Step {
  readonly gap: IncomingGap["reason"] | undefined;
  readonly messages: readonly Entry[];
  /** The position to save once all of `messages` are finished. */
  readonly end: Position;
}

export type Page = Pick<LogSlice, "covers" | "chainBefore" | "gone"> & {
  readonly head: Head;
  readonly entries: readonly Entry[];
};

function isOtherHistory(position: Position, { head, covers, chainBefore }: Page): boolean {
  if (Number(head.seq) <= position.seq) return isDue(position, head);
  return Number(covers?.from) === position.seq + 1 && hasOtherChain(position, chainBefore);
}

/**
 * Whether an entry delivers a message of somebody else. A streamed message is delivered by each edit that ends or
 * interrupts it, because an interrupted one may never be resumed. The sender of such an edit is the message's writer.
 */
function bringsMessage({ kind, sender, header: { streaming } }: Entry, me: string): boolean {
  if (sender === me) return false;
  if (kind === "edit") return [Streaming.FINISHED, Streaming.STOPPED, Streaming.INTERRUPTED].includes(streaming);
  return (kind === "message" || kind === "action") && streaming === Streaming.NONE;
}

/** Decides what the page after `position` delivers to the user `me`. */
export function takePage(position: Position, origin: number, me: string, page: Page): Step {
  if (isOtherHistory(position, page)) {
    const seq = Math.min(position.hlc === "" ? position.seq : origin, Number(page.head.seq));
    return { gap: "restored", messages: [], end: advance(position, { seq }) };
  }
  const { floor } = page.head;
  const isCut = page.gone && floor !== undefined && position.seq < floor.seq;
  const entries = page.entries.filter(({ seq }) => seq > position.seq);
  const isNew = (entry: Entry): boolean =>
    bringsMessage(entry, me) && !entry.erased && entry.header.saidMs === 0n && hlcText(entry.hlc) > position.hlc;
  const last = entries.reduce<Position>(advance, isCut ? advance(position, { seq: floor.seq }) : position);
  const covered = Number(page.covers?.to ?? 0);
  return {
    gap: isCut && position.seq > 0 ? "expired" : undefined,
    messages: entries.filter(isNew),
    end: covered > last.seq ? advance(last, { seq: covered }) : last,
  };
}

/**
 * Derives the client message id of an answer from the question's HLC, and the FNV-1a hash of the question's id and
 * `key`.
 */
export function answerId(question: { readonly hlc: bigint; readonly id: Uint8Array }, key: string): Uint8Array {
  let hash = 0xcbf29ce484222325n;
  for (const byte of [...question.id, ...new TextEncoder().encode(key)]) {
    hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n);
  }
  const bytes = new Uint8Array(8);
  new DataView(bytes.buffer).setBigUint64(0, hash);
  return newClientMsgId(question.hlc, bytes);
}
