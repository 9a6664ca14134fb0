import { type AppData } from "./app_data.js";
import { Emitter } from "./emitter.js";
import { type Unreadable } from "./opened.js";
import type { Own } from "./own.js";
import type { Session } from "./session.js";
import { type OwnSettings } from "./settings.js";
import type { Store } from "./store/store.js";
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
    /** Whether a message of this client waits to be sent, or has failed. */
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
type Unsent = "waiting" | "failed" | undefined;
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
}
export type ConversationsEvents = {
    /** The list changed, or is loaded now: it is a new array. */
    change: readonly Conversation[];
};
export declare class Conversations extends Emitter<ConversationsEvents> {
    #private;
    /** `Folkmoot` makes it. */
    constructor(session: () => Session | undefined, store: Store | undefined, own: Own);
    /** The conversations: the pinned ones first, and then the one with the newest message. */
    get list(): readonly Conversation[];
    /** Whether the client has the whole list, from the store or from a server. Until then, an empty `list` means "loading". */
    get loaded(): boolean;
    /** Number of encrypted conversations that the list lacks, because this client has no `encryption`. 0 until a server has answered. */
    get withheld(): number;
}
export {};
