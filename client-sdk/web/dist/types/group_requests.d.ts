import { Emitter } from "./emitter.js";
import type { GroupSettings } from "./group_settings.js";
import type { GroupEvents, GroupOptions } from "./group_types.js";
import type { IncomingHost } from "./incoming/host.js";
import type { MemberPage, MemberQuery, ReactorPage, ReactorQuery, ReaderPage, ReaderQuery, Receipts } from "./members.js";
import { type ThreadPage, type ThreadQuery } from "./messages.js";
import type { Message } from "./view.js";
/**
 * The options of a group, plus `host`. A stream writer can outlive its `Group`, so it gets the client's sessions from
 * `host`.
 */
export type LiveOptions = GroupOptions & {
    readonly host: IncomingHost;
};
/** A base class of `Group`, with the methods that only send requests. */
export declare abstract class GroupRequests extends Emitter<GroupEvents> {
    #private;
    readonly id: string;
    constructor(bytes: Uint8Array, options: LiveOptions);
    abstract settings(): Promise<GroupSettings>;
    abstract get knownSettings(): GroupSettings | undefined;
    /** Deletes messages for this user, on all devices. Nobody else notices. Resolves and rejects like `set`. */
    hide(seqs: readonly number[]): Promise<void>;
    /**
     * Shows a line of at most 300 characters to one member, and to nobody else, for 30 days. Only admins can do this. `user` is a
     * user id.
     */
    tell(user: string, text: string): Promise<void>;
    /** Closes a poll for good. Only its author and admins can do this. */
    closePoll(seq: number): Promise<void>;
    /**
     * Takes a share out of the red packet of a message. Resolves with its cents, or with undefined if this user came too
     * late. A second call returns the same share.
     */
    take(seq: number): Promise<number | undefined>;
    /** Lists the members who reacted to a message, voted in its poll or took a share of its red packet, one page at a time. */
    reactors(seq: number, wanted?: ReactorQuery): Promise<ReactorPage>;
    /**
     * Reads replies in the thread that begins with the message `root`, without recalled ones. Only messages that are also
     * in the view have reactions.
     */
    thread(root: number, wanted?: ThreadQuery): Promise<ThreadPage>;
    /** Returns any message of the group, such as a quoted one. It comes from the view or, without reactions, from a server. */
    message(seq: number): Promise<Message | undefined>;
    /**
     * Reads a message and up to `reach` entries on each side of it; `reach` can be at most 49. Does not load the entries
     * between these and the timeline.
     */
    around(seq: number, reach?: number): Promise<readonly Message[]>;
    /** Finds the seq of the first entry at or after a time in milliseconds since 1970, or else of the newest one. */
    seqAt(time: number): Promise<number | undefined>;
    /** Reads the pinned messages, the latest first. */
    pinned(): Promise<readonly Message[]>;
    /** Finds members by the start of their nick, by their role or by their ids, one page at a time. */
    findMembers(wanted?: MemberQuery): Promise<MemberPage>;
    /** For each of at most 100 entries, counts the members who have read it, including its sender. */
    receipts(seqs: readonly number[]): Promise<Receipts>;
    /**
     * Lists the members who have read an entry, one page at a time, in groups of up to 200 members. With `unread`, it
     * lists the members who can see the entry but have not read it, in groups of up to 10,000 members.
     */
    readers(seq: number, wanted?: ReaderQuery): Promise<ReaderPage>;
}
