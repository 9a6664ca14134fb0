import { type Known } from "./conversation_types.js";
import type { Entry } from "./entry.js";
import type { GroupProfile } from "./gen/folkmoot/v1/client_pb.js";
import type { GroupValue } from "./gen/folkmoot/v1/entry_pb.js";
import { type Kept } from "./own_values.js";
import { type FollowedThread } from "./thread_marks.js";
/** What a group knows that the server is sending. */
export interface OpenLog {
    readonly me: string;
    readonly entries: readonly Entry[];
    /** The seq before the timeline; 0 if the user can read nothing earlier. */
    readonly after: number;
    /** The last seq of the timeline, whose entry may have expired. */
    readonly tip: number;
    readonly readTo: number;
    /** The age at which entries expire, in milliseconds; 0: at none. */
    readonly keepFor: number;
    readonly isAdmin: boolean;
    /** These three are missing where a server's row may be more recent. */
    readonly value?: GroupValue;
    readonly profile?: GroupProfile;
    readonly threads: Iterable<FollowedThread> | undefined;
    refreshThreads(): void;
    /** As on the server, the mentions and answers of such a sender do not count. */
    isBlocked(sender: string): boolean;
}
/** Brings a row up to the end of the timeline. Undefined: only a server can tell. */
export declare function advanced(known: Known, log: OpenLog, kept: Kept, now: number): Known | undefined;
