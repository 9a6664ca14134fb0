/**
 * The timeline of one group: a part of its log, from `first` to `tip`, without long runs of edits. The chain
 * values prove that each entry follows the previous one. This module does no I/O.
 */
import { bySeq, follows, isMessage, isOverwritten, readEntry, type Entry } from "./entry.ts";
import { FolkmootError, LocalCode } from "./errors.ts";
import type { LogSlice } from "./gen/folkmoot/v1/client_pb.ts";
import type { SealedEntry } from "./gen/folkmoot/v1/entry_pb.ts";
import { sameBytes } from "./ids.ts";
import { HIDDEN_RUN_ENTRIES, SCANNED_ENTRIES, TIMELINE_ENTRIES } from "./limits.ts";
import { fillsPage, isEvent } from "./view.ts";

/** Consecutive entries. The server may leave out some entries between `from` and `to`. */
export interface Batch {
  readonly from: number;
  readonly to: number;
  readonly entries: readonly SealedEntry[];
  /** The chain value before `from`, if the server sent it. */
  readonly chainBefore?: Uint8Array | undefined;
  /** The client has verified these entries before, so it does not hash them again: this takes longer than the rest. */
  readonly proven?: boolean;
}

export const batchOf = (slice: LogSlice): Batch => ({
  from: Number(slice.covers?.from ?? 0n),
  to: Number(slice.covers?.to ?? 0n),
  entries: slice.entries,
  chainBefore: slice.chainBefore,
});

/** A seq and its chain. */
export interface Point {
  readonly seq: number;
  readonly chain: Uint8Array;
}

/** The result of `append`. */
export type Outcome =
  | { readonly gap: false; readonly entries: readonly Entry[] }
  /** Nothing was added: the entries between the timeline and the batch must be fetched first. */
  | { readonly gap: true };

const broken = (what: string): FolkmootError =>
  new FolkmootError(LocalCode.Chain, "chain", `${what}: the log failed verification`, false);

/** Entries that are verified in one step. */
const STEP = 25;

/** Decodes the entries after `covered` and checks their order and their chain values, a few of them in each step. */
function* verify(batch: Batch, covered: number, chain: Uint8Array | undefined): Generator<void, Entry[]> {
  const entries: Entry[] = [];
  let last = covered;
  let known = chain;
  for (const sealed of batch.entries) {
    const entry = readEntry(sealed);
    if (entry.seq < batch.from || entry.seq > batch.to) {
      throw broken(`entry ${entry.seq} outside of ${batch.from} to ${batch.to}`);
    }
    if (entry.seq <= covered) continue; // the timeline has it already
    if (entry.seq <= last) throw broken(`entry ${entry.seq} after ${last}`);
    // The chain cannot be checked across entries that the server left out on purpose.
    if (batch.proven !== true && entry.seq === last + 1 && known !== undefined && !follows(sealed, known)) {
      throw broken(`entry ${entry.seq}`);
    }
    entries.push(entry);
    last = entry.seq;
    known = sealed.chain;
    if (entries.length % STEP === 0) yield;
  }
  return entries;
}

function atOnce<T>(steps: Generator<void, T>): T {
  let step = steps.next();
  while (step.done !== true) step = steps.next();
  return step.value;
}

const older = (batch: Batch): Generator<void, Entry[]> => verify(batch, batch.from - 1, chainOf(batch.chainBefore));

/** Decodes and verifies a page for `prepend`. Waits for `pause` after every few entries. */
export async function verifyOlder(batch: Batch, pause: () => Promise<void>): Promise<readonly Entry[]> {
  const steps = older(batch);
  let step = steps.next();
  while (step.done !== true) {
    await pause();
    step = steps.next();
  }
  return step.value;
}

const chainOf = (bytes: Uint8Array | undefined): Uint8Array | undefined =>
  bytes !== undefined && bytes.length > 0 ? bytes : undefined;

/** A full timeline drops a quarter at once, so that it does not move all its entries for each new one. */
const keptOf = (max: number): number => Math.floor((max * 3) / 4);

function withoutOverwrittenEdits(entries: readonly Entry[]): Entry[] {
  const latest = new Map(entries.map((entry) => [entry.header.target, entry]));
  return entries.filter((entry) => {
    const later = latest.get(entry.header.target) as Entry;
    return later === entry || !isOverwritten(entry, later);
  });
}

/** Whether an entry has a place of its own on the screen, unlike an edit or a reply in a thread. */
const isShown = (entry: Entry): boolean => fillsPage(entry) || isEvent(entry);

export class Timeline {
  #entries: Entry[] = [];
  #started = false;
  #base = 0; // the seq before the first one
  #baseChain: Uint8Array | undefined;
  #tip = 0; // the last seq
  #tipChain: Uint8Array | undefined; // undefined if the server left out the entry at the tip
  #resume: Point | undefined;
  #max: number;
  /** The runs of edits that were skipped, the newest first. */
  skipped: { readonly from: number; readonly to: number }[] = [];

  constructor(max: number = TIMELINE_ENTRIES) {
    this.#max = max;
  }

  /** The entries, oldest first. It is a new array after each change at the start. */
  get entries(): readonly Entry[] {
    return this.#entries;
  }
  /** Whether the timeline has its first page. */
  get started(): boolean {
    return this.#started;
  }
  /** Number of older messages that it can take without dropping them soon. */
  get room(): number {
    return keptOf(this.#max) - this.#entries.filter(isMessage).length;
  }
  /** Whether it has nothing to show, and may take older entries to change that. */
  get lacksShown(): boolean {
    return this.#reachesBack && !this.#entries.some(isShown);
  }
  /** Whether it exceeds its limits for its newest message. It does not if the application has lowered them. */
  get #reachesBack(): boolean {
    return this.#max >= TIMELINE_ENTRIES && this.#entries.length < HIDDEN_RUN_ENTRIES;
  }
  /** Lowers the limit of messages, from the next entry on. */
  limit(max: number): void {
    this.#max = Math.min(this.#max, max);
  }
  /** The first seq of the timeline. */
  get first(): number {
    return this.#base + 1;
  }
  /** The last seq of the timeline; 0 if it is empty. */
  get tip(): number {
    return this.#tip;
  }
  /** Seq and chain value of the last entry: the client resumes there. */
  get resume(): Point | undefined {
    return this.#resume;
  }

  /** Starts the timeline with this page. Throws if the page fails verification. */
  start(batch: Batch): readonly Entry[] {
    this.reset();
    const chain = chainOf(batch.chainBefore);
    const entries = atOnce(older(batch));
    this.#started = true;
    this.#base = batch.from - 1;
    this.#baseChain = chain;
    this.#tip = this.#base;
    this.#tipChain = chain;
    this.#push(entries, batch.to);
    return entries;
  }

  /** Adds the entries after the tip and ignores the known ones. Throws if they fail verification. */
  append(batch: Batch): Outcome {
    if (!this.#started || batch.from > this.#tip + 1) return { gap: true };
    if (batch.to <= this.#tip) return { gap: false, entries: [] };
    const before = chainOf(batch.chainBefore);
    if (before !== undefined && batch.from === this.#tip + 1 && this.#tipChain !== undefined) {
      if (!sameBytes(before, this.#tipChain)) throw broken(`the page after ${this.#tip}`);
    }
    const entries = atOnce(verify(batch, this.#tip, this.#tipChain ?? before));
    this.#push(entries, batch.to);
    return { gap: false, entries };
  }

  /**
   * Adds the page that ends right before the first entry. Throws if the page fails verification. `verified` is the
   * result of `verifyOlder` for this page, if there is one.
   */
  prepend(batch: Batch, verified?: readonly Entry[]): readonly Entry[] {
    if (!this.#started || batch.to !== this.#base || batch.from > batch.to) return [];
    const entries = verified ?? atOnce(older(batch));
    const last = entries.at(-1);
    if (last?.seq === this.#base && this.#baseChain !== undefined && !sameBytes(last.chain, this.#baseChain)) {
      throw broken(`the page before ${this.first}`);
    }
    this.#entries = [...entries, ...this.#entries];
    this.#base = batch.from - 1;
    this.#baseChain = chainOf(batch.chainBefore);
    return entries;
  }

  /** Adds those of these edits that were skipped, and returns them. */
  addSkipped(edits: readonly Entry[]): readonly Entry[] {
    const known = new Set(this.#entries.map(({ seq }) => seq));
    const added = edits.filter(({ seq }) => !known.has(seq) && this.skipped.some(({ from, to }) => from <= seq && seq <= to));
    this.#entries = [...this.#entries, ...added].sort(bySeq);
    return added;
  }

  /** Clears the timeline. */
  reset(): void {
    this.skipped = [];
    this.#entries = [];
    this.#started = false;
    this.#base = this.#tip = 0;
    this.#baseChain = this.#tipChain = this.#resume = undefined;
  }

  /** Leaves out entries that have expired. The range of seqs stays. */
  drop(seqs: ReadonlySet<number>): void {
    this.#entries = this.#entries.filter(({ seq }) => !seqs.has(seq));
  }

  #push(entries: readonly Entry[], to: number): void {
    for (const entry of entries) this.#entries.push(entry);
    const last = entries.at(-1);
    if (last !== undefined) this.#resume = { seq: last.seq, chain: last.chain };
    this.#tipChain = last?.seq === to ? last.chain : to === this.#tip ? this.#tipChain : undefined;
    this.#tip = to;
    if (this.#entries.length > this.#max) this.#trim();
  }

  /** The limit counts messages. Other entries have their own, at which the edits that nobody sees any more go first. */
  #trim(): void {
    const most = this.#max + SCANNED_ENTRIES;
    let cut = 0;
    if (this.#entries.length > most) {
      this.#entries = withoutOverwrittenEdits(this.#entries);
      cut = this.#entries.length - keptOf(most);
    }
    const messages = this.#entries.filter(isMessage);
    if (messages.length > this.#max) cut = Math.max(cut, this.#entries.indexOf(messages.at(-keptOf(this.#max) - 1) as Entry) + 1);
    const newest = cut > 0 && this.#reachesBack ? this.#entries.findLastIndex(isShown) : -1;
    if (newest >= 0) cut = Math.min(cut, newest);
    if (cut > 0) {
      const edge = this.#entries[cut - 1] as Entry;
      this.#entries = this.#entries.slice(cut);
      this.#base = edge.seq;
      this.#baseChain = edge.chain;
      this.skipped = this.skipped.filter(({ to }) => to > edge.seq);
    }
  }
}
