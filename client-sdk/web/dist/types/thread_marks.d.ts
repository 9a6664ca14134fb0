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
/** The number of threads with unread replies. */
export declare const countUnreadThreads: (followed: Iterable<FollowedThread>) => number;
/** The value of `root` that stands for all followed threads of a group. */
export declare const ALL_THREADS = 0;
export declare class ThreadMarks {
    #private;
    /** If this new item of the outbox marks a thread, remembers its read position and whether the user follows it. */
    take({ record, done }: Item): void;
    /** Returns a thread from the server's response, with this client's marks applied. */
    apply(group: string, state: Omit<ThreadState, "$typeName">): FollowedThread;
    /**
     * Call this before requesting a group's threads, and call the returned function when the response arrives. That
     * forgets the marks which were accepted before the request, because the response includes them.
     */
    asking(group: string): () => void;
    /** Returns the roots of the group's threads whose request to follow is still in the outbox. */
    newlyFollowed(group: string): number[];
    /** Forgets the positions in a group: in another history, their seqs name other entries. */
    discard(group: string): void;
}
