import { Emitter } from "./emitter.js";
import type { GroupOutbox } from "./group_outbox.js";
import { type FollowedThread, type ThreadMarks } from "./thread_marks.js";
export type ThreadsEvents = {
    /** `followed` is a new map. */
    change: ReadonlyMap<number, FollowedThread>;
};
export declare class Threads extends Emitter<ThreadsEvents> {
    #private;
    /** `Group` makes it. */
    constructor(group: string, marks: ThreadMarks, outbox: GroupOutbox, tip: () => number, mayWatch: () => boolean);
    /** By the seq of their first message: at most 500. From the first use on, they stay up to date. */
    get followed(): ReadonlyMap<number, FollowedThread>;
    /** Whether a server has named the threads. Until then, `followed` is empty. */
    get loaded(): boolean;
    /**
     * Marks a thread as read up to `seq`, by default the newest entry of the group. It does not follow the thread. Resolves
     * when a server has accepted this, even if the client has to reconnect first.
     */
    markRead(root: number, seq?: number): Promise<void>;
    /** As `markRead`, for all followed threads. */
    markAllRead(): Promise<void>;
    /** Follows a thread from now on, or stops until the user writes or is mentioned there. Resolves like `markRead`. */
    follow(root: number, on?: boolean): Promise<void>;
}
