/**
 * The timeline of one group: a part of its log, from `first` to `tip`, without long runs of edits. The chain
 * values prove that each entry follows the previous one. This module does no I/O.
 */
import { type Entry } from "./entry.js";
import type { LogSlice } from "./gen/folkmoot/v1/client_pb.js";
import type { SealedEntry } from "./gen/folkmoot/v1/entry_pb.js";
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
export declare const batchOf: (slice: LogSlice) => Batch;
/** A seq and its chain. */
export interface Point {
    readonly seq: number;
    readonly chain: Uint8Array;
}
/** The result of `append`. */
export type Outcome = {
    readonly gap: false;
    readonly entries: readonly Entry[];
}
/** Nothing was added: the entries between the timeline and the batch must be fetched first. */
 | {
    readonly gap: true;
};
/** Decodes and verifies a page for `prepend`. Waits for `pause` after every few entries. */
export declare function verifyOlder(batch: Batch, pause: () => Promise<void>): Promise<readonly Entry[]>;
export declare class Timeline {
    #private;
    /** The runs of edits that were skipped, the newest first. */
    skipped: {
        readonly from: number;
        readonly to: number;
    }[];
    constructor(max?: number);
    /** The entries, oldest first. It is a new array after each change at the start. */
    get entries(): readonly Entry[];
    /** Whether the timeline has its first page. */
    get started(): boolean;
    /** Number of older messages that it can take without dropping them soon. */
    get room(): number;
    /** Whether it has nothing to show, and may take older entries to change that. */
    get lacksShown(): boolean;
    /** Lowers the limit of messages, from the next entry on. */
    limit(max: number): void;
    /** The first seq of the timeline. */
    get first(): number;
    /** The last seq of the timeline; 0 if it is empty. */
    get tip(): number;
    /** Seq and chain value of the last entry: the client resumes there. */
    get resume(): Point | undefined;
    /** Starts the timeline with this page. Throws if the page fails verification. */
    start(batch: Batch): readonly Entry[];
    /** Adds the entries after the tip and ignores the known ones. Throws if they fail verification. */
    append(batch: Batch): Outcome;
    /**
     * Adds the page that ends right before the first entry. Throws if the page fails verification. `verified` is the
     * result of `verifyOlder` for this page, if there is one.
     */
    prepend(batch: Batch, verified?: readonly Entry[]): readonly Entry[];
    /** Adds those of these edits that were skipped, and returns them. */
    addSkipped(edits: readonly Entry[]): readonly Entry[];
    /** Clears the timeline. */
    reset(): void;
    /** Leaves out entries that have expired. The range of seqs stays. */
    drop(seqs: ReadonlySet<number>): void;
}
