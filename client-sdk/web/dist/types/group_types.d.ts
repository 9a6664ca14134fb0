/** What a group takes and reports. */
import type { AppData } from "./app_data.js";
import type { Attachment } from "./attachments.js";
import type { Entry } from "./entry.js";
import type { FolkmootError } from "./errors.js";
import type { GroupSettings } from "./group_settings.js";
import type { LinkPreview } from "./link_preview.js";
import type { MediaKeys } from "./media.js";
import type { Outbox, Outgoing } from "./outbox.js";
import type { Own } from "./own.js";
import type { Notice } from "./own_values.js";
import type { NewPoll } from "./polls.js";
import type { Presence } from "./presence.js";
import type { Cursor, Member } from "./roster.js";
import type { Session } from "./session.js";
import type { OwnSettings } from "./settings.js";
import type { NewPacket } from "./packets.js";
import type { FileData } from "./platform/platform.js";
import type { Upload } from "./upload.js";
import type { Store } from "./store/store.js";
import type { Conversation } from "./conversation_types.js";
import type { MentionMarks } from "./mention_marks.js";
import type { ThreadMarks } from "./thread_marks.js";
/** The newest known entry of a group's log. */
export interface GroupHead {
    readonly seq: number;
    /** Number of entries that count as unread messages. */
    readonly count: number;
    /** Number of messages that mention all members. */
    readonly atAll: number;
}
/** How `client.group` opens a group. Once an option is on, it stays on until `closeGroup`. */
export interface OpenOptions {
    /** A user who is no member reads the group without joining, if it is `watchable`. A visitor always does. */
    readonly watch?: boolean | undefined;
    /**
     * For the chat of a live stream. If more than 50 entries were missed, the timeline begins again with the newest ones
     * ("reset"). It keeps at most 500.
     */
    readonly stayAtEnd?: boolean | undefined;
}
/** Every member can send any value: check it before you use it. */
export interface SignalValue {
    /** User id; empty for the application. */
    readonly sender: string;
    readonly name: string;
    readonly value: string;
}
export type GroupEvents = {
    /** New entries at the end of the timeline: in order, and each only once. */
    entries: readonly Entry[];
    /** Older entries at the start of the timeline. */
    older: readonly Entry[];
    /** The timeline was cleared. The client reads it again. */
    reset: undefined;
    /** An outgoing message changed its state. */
    outbox: readonly Outgoing[];
    /** Messages of other users in this region while the group's home is unreachable. */
    tentative: readonly Entry[];
    /** The log has a new newest entry. */
    head: GroupHead;
    /** Somebody has read more, or `delivered` has changed. */
    cursors: ReadonlyMap<string, Cursor>;
    members: ReadonlyMap<string, Member>;
    /** The watched users who are online. */
    presence: ReadonlyMap<string, Presence>;
    /** The settings changed, after the application had read them once. */
    settings: GroupSettings;
    /** The user has written something else on another device. */
    draft: string;
    /** This user's scheduled messages may have changed, also on another device: `Scheduled.list` reads them. */
    scheduled: undefined;
    /** There are other private notices. */
    notices: readonly Notice[];
    /** The sums of `sendCount` since the last event, by name, with those of this user. At most four times a second. */
    counts: ReadonlyMap<string, number>;
    /** From `sendValue`, also of this user. */
    value: SignalValue;
    /** The new value of `group.viewers`. */
    viewers: number | undefined;
    /** The new value of `group.watching`. */
    watching: boolean;
    /** The new value of `group.lost`. */
    lost: FolkmootError | undefined;
    error: FolkmootError;
};
/** A new message. It needs a text, an attachment or a poll. */
export interface Post {
    readonly text?: string;
    /** The text says what the sender does, as after `/me`. */
    readonly action?: boolean;
    /** What the message is in your application, such as `shop.order`: at most 64 bytes. Apps that do not know it show the text. */
    readonly kind?: string | undefined;
    /** Your own data: at most 8 KiB as JSON. */
    readonly data?: AppData | undefined;
    /** Files that this user has uploaded with `group.media`: at most 10. */
    readonly attach?: readonly Attachment[];
    readonly poll?: NewPoll;
    /** From `client.previewLink`, for a link in the text. */
    readonly preview?: LinkPreview | undefined;
    /** User ids. */
    readonly mentions?: readonly string[];
    /** Mentions all members. Only admins can do this. */
    readonly mentionsAll?: boolean;
    /** The message disappears this long after its commit, on the servers and on all devices: 1 second to 100 years, in milliseconds. */
    readonly keepFor?: number | undefined;
    /** Seq of the message that this one answers. */
    readonly replyTo?: number;
    /** Seq of the first message of its thread. */
    readonly thread?: number;
    /** With `thread`: the reply shows in the group too, and is unread for all members. */
    readonly alsoInGroup?: boolean | undefined;
    /** From `forwardedCopies`: how many times the message was forwarded, and the name of its first author. */
    readonly forwarded?: {
        readonly times: number;
        readonly from: string | undefined;
    };
    /** If the message comes from a durable queue of yours: its unique id there. See `Store.hasTaken`. */
    readonly handoverId?: string;
}
/** A file that is already known, although its upload begins later, such as a video that you first read a picture from. */
export interface LaterUpload {
    readonly file: FileData;
    readonly upload: Promise<Upload>;
}
/** A post with the parts that only the outbox can send. */
export interface QueuedPost extends Post {
    /**
     * Files, or their running uploads. The message keeps its place until the server has them, and a `BrowserStore` keeps
     * them across a reload. Cancelling the message cancels the uploads.
     */
    readonly files?: readonly (FileData | Upload | LaterUpload)[] | undefined;
    /** Any JSON. The message keeps its place until the function of `client.finishWith` has completed it with this. */
    readonly unfinished?: object | undefined;
    /** Makes the message a red packet, which can have no other content. */
    readonly packet?: NewPacket | undefined;
}
export type { TextEdit } from "./outbox_records.js";
/** See `group.setOwn`. */
export type OwnChange = Partial<OwnSettings & {
    mutedFor: number;
    folder: string;
    markedUnread: boolean;
    unreadFrom: number;
}>;
export interface GroupOptions {
    /** Maximum number of entries in the timeline. */
    maxEntries?: number | undefined;
    random: () => number;
    store?: Store | undefined;
    own: Own;
    threadMarks: ThreadMarks;
    mentionMarks: MentionMarks;
    /** The group's row in the list of conversations, if the client has one. */
    row: () => Conversation | undefined;
    outbox: Outbox;
    /** The session of the client, or a stand-in before its first one. Throws while the client is disconnected. */
    need: () => Session;
    media: MediaKeys;
    /** Id of the user, if the store knows it. */
    user: () => string | undefined;
    /** Called when the list of conversations has to ask for this group. */
    changed: () => void;
    /** Called when the list shows something else of this group, which it may be able to compute. */
    advanced: () => void;
    /** Called with the position up to which the user has read. */
    read: (cursor: Cursor) => void;
    /** Called when a server has accepted that position. */
    accepted: () => void;
    isAway: () => boolean;
    /** Called with the user's settings of this group. */
    set: (own: OwnSettings) => void;
    /** Called when the server has another history of this group than the client. */
    replaced: () => void;
    /** Called when the server begins to send the group. */
    activated: (isResumed: boolean) => void;
}
