import { Emitter } from "./emitter.js";
import type { GroupOutbox } from "./group_outbox.js";
import { type FollowedThread, type ThreadMarks } from "./thread_marks.js";
export type ThreadsEvents = {
    /** `followed` is a new map. */
    change: ReadonlyMap<number, FollowedThread>;
};
export declare class Threads extends Emitter<ThreadsEvents> {
    #private;
    /** Only `Group` calls this constructor. */
    constructor(group: string, marks: ThreadMarks, outbox: GroupOutbox, tip: () => number, mayWatch: () => boolean);
    /**
     * The followed threads, at most 500, by the seq of their first message. After the first read of this property, they
     * stay up to date.
     */
    get followed(): ReadonlyMap<number, FollowedThread>;
    /** Whether the followed threads have been loaded from a server. Until then, `followed` is empty. */
    get loaded(): boolean;
    /**
     * Marks a thread as read up to `seq`, by default the newest entry of the group. This does not make the user follow
     * the thread. Resolves when a server has accepted this, even if the client has to reconnect first. The mentions up to
     * `seq` are read too; with `keepMentions`, only once `group.markMentionsSeen` names them.
     */
    markRead(root: number, seq?: number, { keepMentions }?: {
        keepMentions?: boolean;
    }): Promise<void>;
    /** As `markRead`, for all followed threads. */
    markAllRead(): Promise<void>;
    /**
     * Follows a thread from now on. If `on` is false, unfollows it until the user writes or is mentioned there. Resolves
     * like `markRead`.
     */
    follow(root: number, on?: boolean): Promise<void>;
}
