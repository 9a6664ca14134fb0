import { type FolkmootError } from "./errors.js";
import { type ThreadState } from "./gen/folkmoot/v1/threads_pb.js";
import type { Session } from "./session.js";
import type { Store } from "./store/store.js";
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
export interface Mark {
    readonly group: string;
    readonly root: number;
    readonly read: number;
    readonly follow?: boolean | undefined;
}
export declare class ThreadMarks {
    #private;
    /** `Folkmoot` makes it. `accepted` gets the id of a group whose threads have changed on the server. */
    constructor(store: Store | undefined, random: () => number, accepted: (group: string) => void);
    /** Takes over the marks of earlier visits. */
    restore(): Promise<void>;
    /** Resolves when a server has accepted the mark, or another tab has sent it or a later one. Rejects on a refusal. */
    add(mark: Mark): Promise<void>;
    /** A thread of the server's answer, after the marks of this client. */
    apply(group: string, state: Omit<ThreadState, "$typeName">): FollowedThread;
    /** Call it before you ask a server, and its result with the answer: that has the marks which are accepted now. */
    asking(group: string): () => void;
    /** The threads of a group for which a decision to follow still waits. */
    newlyFollowed(group: string): number[];
    /** Gives up the marks of a group: in another history, their seqs name other entries. */
    discard(group: string): void;
    attach(session: Session): void;
    /** Resolves when the current session has sent what it can. */
    flush(): Promise<void>;
    /** Fails the open calls, and all further ones. The store keeps the marks for the next client. */
    close(why: FolkmootError): void;
}
