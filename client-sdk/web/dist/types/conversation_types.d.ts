/** A row in the list of conversations. */
import type { AppData } from "./app_data.js";
import type { Unreadable } from "./opened.js";
import type { OwnSettings } from "./settings.js";
export interface Conversation extends OwnSettings {
    /** Text of the group's id. */
    readonly group: string;
    /** Name of the group. Direct groups have none. */
    readonly name: string;
    /** User id of the other member of a direct group. */
    readonly peer: string | undefined;
    /** Id of the picture of the group, for `client.media`. */
    readonly picture: string | undefined;
    /** Your own data of the group. */
    readonly data?: AppData | undefined;
    /** Number of members when a server last sent this row. */
    readonly memberCount?: number | undefined;
    /** Number of unread messages. `badge` formats it. */
    readonly unread: number;
    /** Number of unread messages that mention this user by name, or answer one of theirs. An edit can add one to a read message. */
    readonly mentions: number;
    /** Number of unread messages that mention all members. */
    readonly mentionsAll?: number | undefined;
    /** Number of followed threads with unread replies, if the group counts threads apart. `unread` leaves these replies out. */
    readonly threads?: number | undefined;
    /** In how many of them an unread reply mentions or answers this user. `mentions` leaves these out. */
    readonly threadMentions?: number | undefined;
    /** Whether a message of any tab waits to be sent, or has failed. */
    readonly unsent?: Unsent;
    /** Number of users who have asked to join, if this user is an admin. */
    readonly applicants: number;
    /** It is encrypted, and no member has let this user in yet. */
    readonly waits?: boolean | undefined;
    /** The newest message. */
    readonly last: LastLine | undefined;
    /** Seq of the newest entry of any kind; undefined if the server has not named it. */
    readonly headSeq?: number | undefined;
    /** Some old messages have moved into the archive, where the server's search does not look. */
    readonly hasArchive?: boolean | undefined;
    /** Whether the group is known to have no message. `last` is also missing if that one has expired or is deleted. */
    readonly isEmpty?: boolean | undefined;
    /** When the newest message was sent, or else the group last changed, in milliseconds since 1970. */
    readonly changedAt?: number | undefined;
    /** What the user has written and not sent, on any device. */
    readonly draft: string | undefined;
    /** If the user wants no notifications for a time: its end, in milliseconds since 1970. `muted` is true until then. */
    readonly mutedUntil: number | undefined;
    /** The folder in which the user keeps it. */
    readonly folder?: string | undefined;
    /** The user has marked it as unread. `unread` does not count this. */
    readonly markedUnread?: boolean | undefined;
    /** With `markedUnread`: the seq of the message to which the user wants to come back. */
    readonly unreadFrom?: number | undefined;
    /** With `unreadFrom`: the number of messages from that one on, once a server has been asked. A reply in a thread has none. */
    readonly markedCount?: number | undefined;
}
export type Unsent = "waiting" | "failed" | undefined;
export interface LastLine {
    readonly seq: number;
    readonly sender: string;
    readonly nick: string;
    /** In milliseconds since 1970. */
    readonly time: number;
    /** The beginning of the current text; empty if the message was recalled. */
    readonly text: string;
    readonly recalled: boolean;
    readonly unreadable?: Unreadable | undefined;
    /** Instead of `text`, if the `signer` of an encrypted message is not `current`. Show it only with a warning. */
    readonly doubtfulText?: string | undefined;
}
/** What the client knows of a group. The store keeps it as JSON, which browsers read much faster than Protobuf. */
export interface Known {
    readonly shown: Omit<Conversation, "draft" | "mutedUntil">;
    /** When the last message was sent, or the group last changed: an HLC in hex, whose texts sort like the times. */
    readonly time: string;
    /** Number of entries that count as unread messages for a user who has read nothing. */
    readonly count: number;
    /** When the last message disappears, in milliseconds since 1970; 0: never. */
    readonly expires?: number;
    /** How many of the mentions are in read messages, to which unread edits have added them. */
    readonly editMentions?: number;
    /** The read position from which the counts begin. Undefined: the row is from the store, or the home was unreachable. */
    readonly readTo?: number | undefined;
}
/** As `Known.readTo`: the user has deleted other messages since the counts were made. */
export declare const HIDDEN_CHANGED = -1;
