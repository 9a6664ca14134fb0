/** The messages of one group as users see them: with edits and recalls applied. This module does no I/O. */
import type { AppData } from "./app_data.js";
import { type Attachment } from "./attachments.js";
import { type CallSummary } from "./calls/summary.js";
import { Emitter } from "./emitter.js";
import { type Entry, type EntryKind } from "./entry.js";
import type { LinkPreview } from "./link_preview.js";
import type { Signer, Unreadable } from "./opened.js";
import type { Outgoing } from "./outbox_records.js";
import { type Packet } from "./packets.js";
import { type Poll } from "./polls.js";
import { type Reaction } from "./responses.js";
/** In the order of their numbers in the protocol, from 1. */
declare const STREAM_STATES: readonly ["writing", "finished", "stopped", "interrupted"];
/** `stopped`: by the asker or an admin. `interrupted`: the writer has fallen silent, and can continue. */
export type StreamState = (typeof STREAM_STATES)[number];
/** A message, or another entry that users see, such as a join. A changed message is a new object. */
export interface Message {
    /** Position in the log; identifies the message in its group. */
    readonly seq: number;
    /** People write "message", "action" and "notice". The other kinds are events, such as "join". */
    readonly kind: EntryKind;
    /** User id of the sender; empty for the system. */
    readonly sender: string;
    /** Nick of the sender when the message was sent. */
    readonly nick: string;
    /** In milliseconds since 1970. */
    readonly time: number;
    /** The current text; empty if the message was recalled, or has only attachments, a poll or a red packet. */
    readonly text: string;
    /** What the message is in your application, such as `shop.order`. Show the text if you do not know the kind. */
    readonly contentKind?: string | undefined;
    /** Your own data. Every member can send any data: check it before you use it. */
    readonly data?: AppData | undefined;
    readonly attachments: readonly Attachment[];
    /** The preview of a link in the text. */
    readonly preview?: LinkPreview | undefined;
    /** How many times the message was forwarded. */
    readonly forwarded: number;
    /** The name of its first author. The sender can claim any name. */
    readonly forwardedFrom?: string | undefined;
    /** Ids of the users that the message or one of its edits mentions. */
    readonly mentions: readonly string[];
    readonly mentionsAll?: boolean | undefined;
    readonly poll: Poll | undefined;
    /** `group.take` takes a share. */
    readonly packet: Packet | undefined;
    /** The call that this message has begun. Its text is only for applications that show no calls. */
    readonly call?: CallSummary | undefined;
    /** Seq of the latest edit. Those that write a streamed message do not count. */
    readonly edited: number | undefined;
    /** Of a streamed message, until an ordinary edit. While it is "writing", `text` grows from a placeholder. */
    readonly streaming?: StreamState | undefined;
    readonly recalled: boolean;
    /** It is encrypted, and this device cannot open it or its latest edit. Show a line that says why. */
    readonly unreadable?: Unreadable | undefined;
    /** Of an encrypted message. Mark it unless this is `current`. */
    readonly signer?: Signer | undefined;
    /** When the timer of the message ends, in milliseconds since 1970. The period of the group may end earlier. */
    readonly disappears?: number | undefined;
    /** Seq of the message that this one answers. Read that message with `get`: it may have changed. */
    readonly replyTo: number | undefined;
    /** Seq of the first message of the thread. */
    readonly thread: number | undefined;
    /** It is a reply in a thread that belongs among the other messages of the group too. */
    readonly alsoInGroup: boolean;
    /** The reactions, in the order of their first use. A recalled message has none. */
    readonly reactions: readonly Reaction[];
    /** Number of replies in the thread that begins with this message. */
    readonly replies: number;
    /** Seq of the latest of these replies. */
    readonly lastReply: number | undefined;
    /** Ids of up to three users who have replied last, the latest first. */
    readonly repliers: readonly string[];
    /** The entry in the log, with the first version of the text. A recalled message has none. */
    readonly entry: Entry;
}
export type Change = 
/** There is a new message at the end. */
{
    readonly kind: "added";
    readonly seq: number;
}
/** The message has another text. */
 | {
    readonly kind: "edited";
    readonly seq: number;
}
/** A message that is being written has more text, or another one. Only the screen needs it: "edited" follows. */
 | {
    readonly kind: "streamed";
    readonly seq: number;
}
/** The message has no text anymore. Applications with a store of their own delete it there too. */
 | {
    readonly kind: "recalled";
    readonly seq: number;
}
/** The message has other reactions, votes or shares, another number of replies, or its call has another state. */
 | {
    readonly kind: "responses";
    readonly seq: number;
}
/** The user has deleted messages, on any device: the view no longer has them. */
 | {
    readonly kind: "hidden";
}
/** Messages have expired: the view no longer has them. Applications with a store of their own delete them there too. */
 | {
    readonly kind: "expired";
}
/** There are other unsent messages, one of them has another state, or an edit or recall waits for a connection. */
 | {
    readonly kind: "unsent";
}
/** There are older messages at the start. */
 | {
    readonly kind: "older";
}
/** The view begins again with other messages. */
 | {
    readonly kind: "restarted";
};
export type ViewEvents = {
    /** The view changed: `messages` or `unsent` is a new array. */
    change: readonly Change[];
};
/** Whether an entry counts for the size of a page: events, edits, recalls and replies in threads do not. */
export declare const fillsPage: (entry: Entry) => boolean;
export declare class View extends Emitter<ViewEvents> {
    #private;
    /** The messages, oldest first. Unchanged messages are the same objects as before. */
    get messages(): readonly Message[];
    /** The messages of this client and its other tabs that are not in `messages` yet, oldest first. Show them after all others. */
    get unsent(): readonly Outgoing[];
    /** Returns the message with this seq, if the view or an open `HistoryWindow` has it. */
    get(seq: number): Message | undefined;
}
export {};
