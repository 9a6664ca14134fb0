/** A row in the list of conversations. */
import type { AppData } from "./app_data.js";
import type { UnreadMention } from "./mention_marks.js";
import type { Unreadable } from "./opened.js";
import type { OwnSettings } from "./settings.js";
export interface Conversation extends OwnSettings {
    /** The group's id, as text. */
    readonly group: string;
    /** Name of the group. Direct groups have none. */
    readonly name: string;
    /** User id of the other member of a direct group. */
    readonly peer: string | undefined;
    /** Id of the picture of the group, for `client.media`. */
    readonly picture: string | undefined;
    /** The data that your application has attached to the group. */
    readonly data?: AppData | undefined;
    /** The key that your server has given to the group. */
    readonly key?: string | undefined;
    /** In a group of at most 10 members: all members but this user. Empty in a larger group. */
    readonly others?: readonly OtherMember[] | undefined;
    /** Number of members when a server last sent this row. */
    readonly memberCount?: number | undefined;
    /** Number of unread messages. `badge` formats it. */
    readonly unread: number;
    /**
     * Number of unread mentions of this user by name, and of answers to them. Only a read mark clears a mention. So a
     * mention can stay unread although its message counts as read: if the user has sent a message since, or if an edit
     * has added the mention.
     */
    readonly mentions: number;
    /** Number of unread mentions of all members. */
    readonly mentionsAll?: number | undefined;
    /** The unread mentions, oldest first: the last 100 by name, also in threads, and the last 20 of all members. */
    readonly unreadMentions?: readonly UnreadMention[] | undefined;
    /** Number of followed threads with unread replies, if the group counts threads apart. `unread` leaves these replies out. */
    readonly threads?: number | undefined;
    /** Number of threads with an unread mention of this user, or an unread answer. `mentions` leaves these out. */
    readonly threadMentions?: number | undefined;
    /** Whether a message from any browser tab is waiting to be sent, or has failed. */
    readonly unsent?: Unsent;
    /** Number of users who have asked to join, if this user is an admin. */
    readonly applicants: number;
    /** Whether the conversation is encrypted and no member has let this user in yet. */
    readonly waits?: boolean | undefined;
    /** The newest message. */
    readonly last: LastLine | undefined;
    /** Seq of the newest entry of any kind; undefined if the server has not named it. */
    readonly headSeq?: number | undefined;
    /** Some old messages have moved into the archive, where the server's search does not look. */
    readonly hasArchive?: boolean | undefined;
    /**
     * Whether the group is known to have no message. A missing `last` does not prove that: the newest message may have
     * expired or been deleted.
     */
    readonly isEmpty?: boolean | undefined;
    /** When the newest message was sent, or else when the user joined, in milliseconds since 1970. */
    readonly changedAt?: number | undefined;
    /** What the user has written and not sent, on any device. */
    readonly draft: string | undefined;
    /** When a temporary mute of notifications ends, in milliseconds since 1970. `muted` is true until then. */
    readonly mutedUntil: number | undefined;
    /** The folder in which the user keeps it. */
    readonly folder?: string | undefined;
    /** Whether the user has marked the conversation as unread. `unread` does not count this. */
    readonly markedUnread?: boolean | undefined;
    /** With `markedUnread`: the seq of the message to which the user wants to come back. */
    readonly unreadFrom?: number | undefined;
    /**
     * The number of messages from `unreadFrom` on, once a server has been asked. Undefined if `unreadFrom` is a reply in
     * a thread.
     */
    readonly markedCount?: number | undefined;
}
export interface OtherMember {
    readonly user: string;
    /** The user's name. Empty if they have none, or the server cannot read it now. */
    readonly name: string;
}
export type Unsent = "waiting" | "failed" | undefined;
export interface LastLine {
    readonly seq: number;
    readonly sender: string;
    readonly nick: string;
    /** In milliseconds since 1970. An imported message has its original time. */
    readonly time: number;
    /** The beginning of the current text; empty if the message was recalled. */
    readonly text: string;
    readonly recalled: boolean;
    readonly unreadable?: Unreadable | undefined;
    /**
     * The text of an encrypted message whose `signer` is not `current`, in place of `text`. Show it only with a warning.
     */
    readonly doubtfulText?: string | undefined;
}
/** What the client knows of a group. The store keeps it as JSON, which browsers read much faster than Protobuf. */
export interface Known {
    /** Here, `mentions` and `mentionsAll` count only those that `unreadMentions` lacks, which are read with their messages. */
    readonly shown: Omit<Conversation, "draft" | "mutedUntil">;
    /**
     * When the last message was sent, or else when the user joined. It is an HLC in hex, so that the strings sort in the
     * order of time.
     */
    readonly time: string;
    /** Number of entries that count as unread messages for a user who has read nothing. */
    readonly count: number;
    /** When the last message disappears, in milliseconds since 1970; 0: never. */
    readonly expires?: number;
    /** The read position from which the counts begin. Undefined: the row is from the store, or the home was unreachable. */
    readonly readTo?: number | undefined;
    /** Whether a server has counted every message after the read position as unread, and none as a mention. */
    readonly isPlain?: boolean;
}
/**
 * A special value of `Known.readTo`: the messages that the user has deleted have changed since the counts were made.
 */
export declare const HIDDEN_CHANGED = -1;
