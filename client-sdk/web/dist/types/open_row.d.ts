import { type Known } from "./conversation_types.js";
import type { Entry } from "./entry.js";
import type { GroupProfile } from "./gen/folkmoot/v1/client_pb.js";
import type { GroupValue } from "./gen/folkmoot/v1/entry_pb.js";
import { type Kept } from "./own_values.js";
import { type FollowedThread } from "./thread_marks.js";
/** What an open group knows from the entries and rows that the server pushes to it. */
export interface OpenLog {
    readonly me: string;
    readonly entries: readonly Entry[];
    /** The seq just before the timeline's first entry; 0 if the user can read nothing earlier. */
    readonly after: number;
    /** The last seq of the timeline, whose entry may have expired. */
    readonly tip: number;
    readonly readTo: number;
    /** The age at which entries expire, in milliseconds; 0 if they never do. */
    readonly keepFor: number;
    readonly isAdmin: boolean;
    /**
     * The group's own row. This field, `profile` and `threads` are undefined if the server's row in the list may be
     * newer.
     */
    readonly value?: GroupValue;
    readonly profile?: GroupProfile;
    readonly threads: Iterable<FollowedThread> | undefined;
    refreshThreads(): void;
    /**
     * Whether the user has blocked this sender. As on the server, a blocked sender's mentions and answers do not count.
     */
    isBlocked(sender: string): boolean;
}
/** Advances a row to the end of the timeline. Returns undefined if only a server can compute the result. */
export declare function advanced(known: Known, log: OpenLog, kept: Kept, now: number): Known | undefined;
