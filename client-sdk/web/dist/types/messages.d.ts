import { type Messages } from "./gen/folkmoot/v1/client_pb.js";
import type { Session } from "./session.js";
import { type Message } from "./view.js";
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
export declare function messagesOf({ entries, changes }: Pick<Messages, "entries" | "changes">): readonly Message[];
export declare function readThread(session: Session, group: Uint8Array, thread: number, { before, limit }: ThreadQuery): Promise<ThreadPage>;
/** Skips the pages of which `shownOf` leaves nothing: they would not tell the caller where to continue. */
export declare function readShownReplies(session: Session, group: Uint8Array, thread: number, wanted: ThreadQuery, shownOf: (messages: readonly Message[]) => readonly Message[]): Promise<ThreadPage>;
/** The first entry at or after a time, or else the newest one. */
export declare function readSeqAt(session: Session, group: Uint8Array, time: number): Promise<number | undefined>;
/** At most 100 messages, oldest first. Those that the user cannot see are missing. */
export declare function readMessages(session: Session, group: Uint8Array, seqs: readonly number[]): Promise<readonly Message[]>;
