import { GroupRequests } from "./group_requests.js";
import type { StreamOptions, StreamPost, StreamWriter } from "./live/types.js";
/** A base class of `Group`, with the methods for live rooms. */
export declare abstract class GroupLive extends GroupRequests {
    #private;
    abstract flush(): Promise<void>;
    /** Whether the user reads the group without being a member. A watcher sends only counts, and has no read position. */
    get watching(): boolean;
    /** Number of sessions that have the group open, in all regions; undefined until a server has named it, and while `lost`. */
    get viewers(): number | undefined;
    /**
     * Adds to a count that all viewers get as the event "counts", such as hearts. Call it for each tap: the client sends
     * the sums. Nothing is stored, so a count is lost without a connection or if the server refuses it. A `name` longer
     * than 64 bytes causes an "error" event.
     */
    sendCount(name: string, count?: number): void;
    /**
     * Sends a value of at most 1 KiB to the current viewers, who get it as the event "value". It is not stored, and can
     * be lost or replaced by this user's next value of that name. With more than 200 members, see `membersSendValues`.
     * You need not await or catch the result.
     */
    sendValue(name: string, value: string): Promise<void>;
    /**
     * Begins a streamed message, whose text grows, after the messages that are waiting in the outbox. It waits for a
     * connection, but is not saved in the store.
     */
    stream(post?: StreamPost, { signal }?: StreamOptions): Promise<StreamWriter>;
    /** Ends a streamed message with its text so far. For its writer, the user whom it answers, and admins. */
    stopStream(seq: number): Promise<void>;
}
