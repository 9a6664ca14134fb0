/** The decisions of the stream of new messages. This module does no I/O; the Rust SDK runs the same vectors. */
import type { Entry } from "../entry.ts";
import type { LogSlice } from "../gen/folkmoot/v1/client_pb.ts";
import type { Head } from "../gen/folkmoot/v1/entry_pb.ts";
import { Streaming } from "../gen/folkmoot/v1/live_pb.ts";
import { hex, hlcText, newClientMsgId } from "../ids.ts";
import type { IncomingGap, IncomingStart, Position } from "./types.ts";

export const BEGINNING: Position = { seq: 0, chain: "", hlc: "" };

/** The position after an entry. Its time never goes back: after a restore, it tells old messages from new ones. */
export function advance(from: Position, to: { seq: number | bigint; chain?: Uint8Array; hlc?: bigint }): Position {
  const hlc = to.hlc && hlcText(to.hlc) > from.hlc ? hlcText(to.hlc) : from.hlc;
  return { seq: Number(to.seq), chain: to.chain ? hex(to.chain) : "", hlc };
}

/** The seq up to which the stream gives nothing of a group. */
export const originOf = (start: IncomingStart, joined: number): number => (start === "history" ? 0 : joined);

/** Where a group continues. A position before the origin is from an earlier membership. */
export function resumeAt(origin: number, saved: Position = BEGINNING): Position {
  return saved.seq < origin ? advance(saved, { seq: origin }) : saved;
}

const hasOtherChain = ({ chain }: Position, other: Uint8Array): boolean =>
  chain !== "" && other.length > 0 && chain !== hex(other);

export function isDue(position: Position, head: Head | undefined): boolean {
  return head === undefined || Number(head.seq) !== position.seq || hasOtherChain(position, head.chain);
}

/** What a page means for the stream. */
export interface Step {
  readonly gap: IncomingGap["reason"] | undefined;
  readonly messages: readonly Entry[];
  /** The position when all of them are finished. */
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

/** A streamed message counts with each edit that ends it: an interrupted one can stay so for good. Their sender is its writer. */
function bringsMessage({ kind, sender, header: { streaming } }: Entry, me: string): boolean {
  if (sender === me) return false;
  if (kind === "edit") return [Streaming.FINISHED, Streaming.STOPPED, Streaming.INTERRUPTED].includes(streaming);
  return (kind === "message" || kind === "action") && streaming === Streaming.NONE;
}

/** Takes the page after `position` for the user `me`. */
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

/** The client message id of an answer: the question's HLC, and FNV-1a of its id and the key. */
export function answerId(question: { readonly hlc: bigint; readonly id: Uint8Array }, key: string): Uint8Array {
  let hash = 0xcbf29ce484222325n;
  for (const byte of [...question.id, ...new TextEncoder().encode(key)]) {
    hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n);
  }
  const bytes = new Uint8Array(8);
  new DataView(bytes.buffer).setBigUint64(0, hash);
  return newClientMsgId(question.hlc, bytes);
}
