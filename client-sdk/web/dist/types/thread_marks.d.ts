/** How far the user has read threads, and which ones they follow, while no answer of a server has it yet. */
import type { ThreadState } from "./gen/folkmoot/v1/threads_pb.js";
import type { Item } from "./outbox_items.js";
/** A thread that the user follows, or has stopped following. */
export interface FollowedThread {
    /** Seq of its first message. */
    readonly root: number;
    readonly isFollowed: boolean;
    /** The user has read it up to this seq. */
    readonly read: number;
    /** Number of unread replies, at most 100. */
    readonly unread: number;
    /** Seq of the last unread reply that mentions or answers the user. */
    readonly mention: number | undefined;
    readonly lastReply: number | undefined;
}
/** What the list of conversations shows of these threads. */
export declare function threadCounts(followed: Iterable<FollowedThread>): {
    threads: number;
    threadMentions: number;
};
/** As `root`, it stands for all followed threads of a group. */
export declare const ALL_THREADS = 0;
export declare class ThreadMarks {
    #private;
    /** Takes a new item of the outbox. */
    take({ record, done }: Item): void;
    /** A thread of the server's answer, after the marks of this client. */
    apply(group: string, state: Omit<ThreadState, "$typeName">): FollowedThread;
    /** Call it before you ask a server, and its result with the answer: that has the marks which are accepted now. */
    asking(group: string): () => void;
    /** The threads of a group for which a decision to follow still waits. */
    newlyFollowed(group: string): number[];
    /** Forgets the positions in a group: in another history, their seqs name other entries. */
    discard(group: string): void;
}
