/** What the stream of new messages takes and gives. */
import type { Post } from "../group_types.js";
import type { StreamPost, StreamWriter } from "../live/types.js";
import type { ThreadPage, ThreadQuery } from "../messages.js";
import type { Signal } from "../platform/platform.js";
import type { Message } from "../view.js";
/** The last finished entry of a group. JSON can hold it. */
export interface Position {
    readonly seq: number;
    /** These two are hexadecimal, and empty if unknown. */
    readonly chain: string;
    readonly hlc: string;
}
/** Keeps the positions of one user. If a call fails, the stream ends with its error. */
export interface Positions {
    /** Returns all saved positions with the ids of their groups, for example as a `Map`. */
    load(): Iterable<readonly [string, Position]> | Promise<Iterable<readonly [string, Position]>>;
    /** The stream waits for a returned promise. */
    save(group: string, position: Position): unknown;
}
/** Where a group without a saved position begins: at the user's join, at the first run, or with its oldest message. */
export type IncomingStart = "joined" | "now" | "history";
/** A group could not continue at its position. */
export interface IncomingGap {
    readonly group: string;
    /** `expired`: the server has deleted entries after it. `restored`: the server has another history, from a backup. */
    readonly reason: "expired" | "restored";
}
export interface IncomingOptions {
    /** Default: `joined`. */
    readonly start?: IncomingStart;
    /** The stream continues after this call. Default: a warning on the console. */
    readonly onGap?: (gap: IncomingGap) => unknown;
    /** Ends the loop after the current message. If a call of that message has to wait, it fails, and the message comes again. */
    readonly signal?: Signal;
    /** Groups whose messages can be unfinished at once, 1 to 1,000: see `waitUntil`. Each group keeps its order. Default: 1. */
    readonly concurrency?: number;
}
export interface HistoryQuery {
    /** Only messages before this seq. Default: that of the incoming message. */
    readonly before?: number;
    /** Number of messages, 1 to 100. Default: 50. */
    readonly limit?: number;
}
export interface HistoryPage {
    /** Oldest first, with their current texts and without reactions. */
    readonly messages: readonly Message[];
    /** The `before` of the next call; undefined at the start of the group. */
    readonly next: number | undefined;
}
export interface AnswerReceipt {
    /** Undefined if the answer is not in the log: it waits for the group's home, or was a bot's command. */
    readonly seq: number | undefined;
    /** Whether it was sent before, perhaps with other words. Nothing was added then, and `seq` is that of the first. */
    readonly repeated: boolean;
}
/**
 * A message of somebody else, as it was first sent; a streamed one comes when it is finished, stopped or interrupted,
 * with that text, and again if its writer resumes and ends it. Its calls wait for a connection, and open no group. If one
 * of them waits for seconds while other groups have news, the message is `postponed`.
 */
export interface IncomingMessage extends Message {
    /** Id of its group. */
    readonly group: string;
    /**
     * Its group does not answer for now, so the message will come again. Its calls resolve at once meanwhile: `answer`
     * without a seq, `stream` with an aborted writer, and the others without earlier messages.
     */
    readonly postponed: boolean;
    /**
     * The loop finishes this message only after `work`, and serves other groups meanwhile: see `concurrency`. Call it
     * before the loop asks for the next message. If `work` rejects, the loop throws, and the message comes again.
     */
    waitUntil(work: Promise<unknown>): void;
    /**
     * Sends a message to its group, and into its thread if it is in one. The answer with this `key` is sent only
     * once. Without keys, the order of the calls identifies the answers. Rejects if the group
     * refuses the answer, or the client stops.
     */
    answer(post: string | Omit<Post, "handoverId">, options?: {
        readonly key?: string;
    }): Promise<AnswerReceipt>;
    /**
     * Begins an answer whose text grows, and which names this message in `replyTo`, so that its sender can stop it. `key`
     * is as for `answer`: a later run gets the same message, as `repeated`. The loop waits for an `end` that was called.
     * Otherwise the writer runs in the background, and the loop does not repeat this message after a crash.
     */
    stream(post?: StreamPost, options?: {
        readonly key?: string;
    }): Promise<StreamWriter>;
    /** Reads earlier messages of its group, without events, recalled messages and replies in threads. */
    history(query?: HistoryQuery): Promise<HistoryPage>;
    /** Reads the thread that it is in, or that it begins. The oldest page also has the thread's first message. */
    readThread(query?: ThreadQuery): Promise<ThreadPage>;
}
