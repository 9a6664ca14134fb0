/** The options and results of the stream of new messages. */
import type { Post } from "../group_types.js";
import type { StreamPost, StreamWriter } from "../live/types.js";
import type { ThreadPage, ThreadQuery } from "../messages.js";
import type { Signal } from "../platform/platform.js";
import type { Message } from "../view.js";
/** How far a stream has got in a group: its last finished entry. It can be stored as JSON. */
export interface Position {
    readonly seq: number;
    /** The entry's chain hash. It and `hlc` are hexadecimal, and empty if unknown. */
    readonly chain: string;
    readonly hlc: string;
}
/** Keeps the positions of one user. If a call fails, the stream ends with its error. */
export interface Positions {
    /** Returns all saved positions with the ids of their groups, for example as a `Map`. */
    load(): Iterable<readonly [string, Position]> | Promise<Iterable<readonly [string, Position]>>;
    /** Saves the position of a group. If it returns a promise, the stream waits for it. */
    save(group: string, position: Position): unknown;
}
/** Where a group without a saved position begins: at the user's join, at the first run, or with its oldest message. */
export type IncomingStart = "joined" | "now" | "history";
/** Reports that a group could not continue at its saved position, so that messages may have been missed. */
export interface IncomingGap {
    readonly group: string;
    /**
     * `expired`: the server has deleted entries after the saved position. `restored`: the server has another history,
     * from a backup.
     */
    readonly reason: "expired" | "restored";
}
export interface IncomingOptions {
    /** Where a group without a saved position begins. Default: `joined`. */
    readonly start?: IncomingStart;
    /** Called when messages may have been missed. The stream continues afterwards. Default: a warning on the console. */
    readonly onGap?: (gap: IncomingGap) => unknown;
    /**
     * Aborting it ends the loop after the current message. If a method of that message then has to wait, it fails, and
     * the message is delivered again.
     */
    readonly signal?: Signal;
    /**
     * Maximum number of groups that can have an unfinished message at once, 1 to 1,000: see `waitUntil`. Each group keeps
     * its order. Default: 1.
     */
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
    /**
     * Whether this answer was already sent, perhaps with another text. If so, nothing was added, and `seq` is that of the
     * earlier answer.
     */
    readonly repeated: boolean;
}
/**
 * A message of somebody else, as it was first sent. A streamed message arrives when it is finished, stopped or
 * interrupted, with its text at that time, and again if its writer resumes and ends it. The methods wait for a
 * connection, and open no group. If one waits for seconds while other groups have new messages, this message is
 * `postponed`.
 */
export interface IncomingMessage extends Message {
    /** Id of its group. */
    readonly group: string;
    /**
     * Whether the message will be delivered again later, because its group does not answer for now. Meanwhile its methods
     * resolve at once: `answer` without a seq, `stream` with an aborted writer, and the others without earlier messages.
     */
    readonly postponed: boolean;
    /**
     * The loop finishes this message only after `work`, and serves other groups meanwhile: see `concurrency`. Call it
     * before the loop asks for the next message. If `work` rejects, the loop throws, and the message comes again.
     */
    waitUntil(work: Promise<unknown>): void;
    /**
     * Sends a message to this message's group, and into its thread if it is in one. The answer with this `key` is sent
     * only once. Without keys, the order of the calls identifies the answers. Rejects if the group refuses the answer, or
     * the client stops.
     */
    answer(post: string | Omit<Post, "handoverId">, options?: {
        readonly key?: string;
    }): Promise<AnswerReceipt>;
    /**
     * Begins a streamed answer, whose text grows. It names this message in `replyTo`, so that this message's sender can
     * stop it. `key` is as for `answer`: a later run gets the same answer, with `repeated` set. If you have called the
     * writer's `end`, the loop waits for it. Otherwise the writer runs in the background, and the loop does not repeat
     * this message after a crash.
     */
    stream(post?: StreamPost, options?: {
        readonly key?: string;
    }): Promise<StreamWriter>;
    /** Reads earlier messages of its group, without events, recalled messages and replies in threads. */
    history(query?: HistoryQuery): Promise<HistoryPage>;
    /**
     * Reads the thread that this message is in, or that it begins. The oldest page also has the thread's first message.
     */
    readThread(query?: ThreadQuery): Promise<ThreadPage>;
}
