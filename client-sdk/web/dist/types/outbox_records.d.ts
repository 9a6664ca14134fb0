/** The records of the outbox, in the form in which the store keeps them and tabs exchange them. */
import type { Attachment, Extras } from "./attachments.js";
import { FolkmootError } from "./errors.js";
import type { LinkPreview } from "./link_preview.js";
import type { NewPacket } from "./packets.js";
import type { Upload, UploadOptions } from "./upload.js";
/** The prefix of the id of a message that has a `handoverId`. */
export declare const HANDED_OVER = "handed over ";
/** The prefix of the id of every record that is not a message. */
export declare const CHANGE = "change ";
/** The result of a join with a link, in place of a seq, if the admins have yet to approve it. */
export declare const ASKED = -1;
/** `accepted`: stored in this region; the group's home is unreachable, so the message is not in the log yet. */
export type SendState = "sending" | "accepted" | "committed" | "failed";
/** A file of a message that waits for its uploads. */
export interface WaitingFile {
    readonly name: string;
    readonly type: string;
    /** In bytes. */
    readonly size: number;
    readonly about?: Pick<UploadOptions, "width" | "height" | "duration" | "waveform"> | undefined;
    /** The address of its upload, once that has begun. */
    readonly begun?: string | undefined;
}
/** An outgoing message. */
export interface Outgoing extends Extras {
    /** Identifies the message in this client. */
    readonly key: number;
    readonly text: string;
    readonly action: boolean;
    /** Ids of the mentioned users. */
    readonly mentions: readonly string[];
    /** Seq of the message that this one answers. */
    readonly replyTo: number | undefined;
    /** Seq of the first message of the thread. */
    readonly thread: number | undefined;
    readonly packet?: NewPacket | undefined;
    /** The files of the post, until the server has all of them. They then move to `attachments`. */
    readonly files?: readonly WaitingFile[] | undefined;
    /** The uploads of `files`, if this client runs them and not another tab. */
    readonly uploads?: readonly Upload[] | undefined;
    /** Whether `files` survive the end of this client. Undefined while the store writes them. */
    readonly isKept: boolean | undefined;
    /** Whether it waits behind a message that is unfinished, or whose files are uploading or were refused. See `group.sendNow`. */
    readonly isHeldUp: boolean;
    readonly state: SendState;
    /** Set at the first attempt to send. */
    readonly clientMsgId: Uint8Array | undefined;
    /** Set when the message is committed. */
    readonly seq: number | undefined;
    /** Set when the message has failed. */
    readonly error: FolkmootError | undefined;
    /**
     * Why the server has last deferred the message, such as a full disk. The client tries again while the state is
     * "sending".
     */
    readonly delayedBy?: FolkmootError;
    /** Resolves with the seq of the committed message, or with 0 if a bot got it as a command. Rejects if the message fails; `retry` sets a new promise. */
    readonly done: Promise<number>;
}
/** What can change together with the text of a message. */
export interface TextEdit {
    /** Another link preview; null: none. Default: the message keeps its preview if the new text has its link. */
    readonly preview?: LinkPreview | null | undefined;
    /** Ids of users that the new text mentions, in addition to those of the message. */
    readonly mentions?: readonly string[] | undefined;
    /** Ids of users that the message no longer mentions. */
    readonly removedMentions?: readonly string[] | undefined;
    readonly removesMentionOfAll?: boolean | undefined;
}
/**
 * Completes a message or an edit that was queued with `unfinished`, in the group with this id. It may take as long as
 * it needs. If it rejects, the message fails. What it leaves out stays as it was queued.
 */
export type Finisher = (group: string, unfinished: object) => Promise<TextEdit & {
    readonly text?: string;
    readonly mentionsAll?: boolean;
}>;
export interface NewMessage extends Omit<Extras, "data">, Pick<Outgoing, "text" | "action" | "mentions" | "replyTo" | "thread" | "packet"> {
    readonly kind: "message";
    /** The message's `data` as JSON text, so that `decode` cannot mistake a part of it for encoded bytes. */
    readonly data?: string | undefined;
}
/** What a user does to the entries of a group up to `seq`, or to the one with this seq. */
export type EntryChange = {
    readonly seq: number;
} /** With `body`, it replaces all of the content. */ & ({
    readonly kind: "edit";
    readonly text: string;
    readonly options: TextEdit;
    readonly body?: Uint8Array;
} | {
    readonly kind: "recall";
}
/** The recall of a cancelled message. `seq` is 0 until that message shows up in the log, which it may never do. */
 | {
    readonly kind: "cancel";
    readonly time: number;
} | {
    readonly kind: "reaction";
    readonly emoji: string;
    readonly on: boolean;
} | {
    readonly kind: "vote";
    readonly choices: readonly number[];
}
/**
 * A read mark. `count` is the running count of the entry `seq`, if the client knows it. It ends the mentions up to
 * `mentionsTo`, by default up to `seq`.
 */
 | {
    readonly kind: "mark";
    readonly count?: number | undefined;
    readonly mentionsTo?: number;
} | {
    readonly kind: "threadMark";
    readonly root: number;
    readonly follow?: boolean | undefined;
    readonly keepsMentions?: boolean;
}
/** Ends the mentions in the messages `seqs`. `seq` is the latest entry that has made one of them. */
 | {
    readonly kind: "mentionMark";
    readonly seqs: readonly number[];
});
/** The work that remains before a message or an edit can be sent: uploading files, and finishing the text. */
export interface Preparations extends Pick<Outgoing, "files"> {
    /** The input of the application's `Finisher`. */
    readonly unfinished?: object | undefined;
}
export type Action = Preparations & (NewMessage | EntryChange | {
    readonly kind: "join";
    readonly nick: string;
    readonly link?: string;
    readonly reason?: string;
} | {
    readonly kind: "leave";
});
/**
 * An entry that identifies the history which the user saw. After a restored backup, the same seqs can name other
 * entries.
 */
export interface Anchor {
    readonly seq: number;
    /** The entry's chain hash, in hex. */
    readonly chain: string;
}
export type ErrorFields = Pick<FolkmootError, "code" | "name" | "message" | "temporary" | "reason">;
/** The fields that the outbox adds to an `Action` to send it. */
export interface Progress {
    readonly id: string;
    readonly group: string;
    /**
     * The sort key: when the user acted, in microseconds by the device's clock. It is above the `order` of every record
     * that the tab knew.
     */
    readonly order: number;
    /** Increases with each change of the record, so that a tab recognizes outdated versions. */
    readonly version: number;
    readonly anchor?: Anchor | undefined;
    /** The idempotency key. All attempts of all tabs use it, so that the server makes only one entry. */
    readonly clientMsgId?: Uint8Array | undefined;
    /** Whether a region has stored the message as tentative. */
    readonly isAccepted?: boolean;
    /** Whether the user has chosen to send the message ahead of the unprepared ones before it. */
    readonly goesAhead?: boolean;
    readonly delayedBy?: ErrorFields | undefined;
    /** Why a server refused the message. */
    readonly error?: ErrorFields | undefined;
}
/** A record of the outbox: what the user has done, and how far its sending has come. */
export type Waiting = Action & Progress;
export declare const isUnprepared: ({ files, unfinished }: Preparations) => boolean;
/** A placeholder attachment for `files`. It cannot be encoded, so no tab sends the message without its files. */
export declare const NOT_UPLOADED: Attachment;
export declare function withFiles(message: NewMessage & Preparations, files: readonly WaitingFile[]): NewMessage & Preparations;
export declare function waitingFile({ name, type, size, address, options }: Upload): WaitingFile;
export declare const errorFields: ({ code, name, message, temporary, reason }: ErrorFields) => ErrorFields;
export declare const errorOf: ({ code, name, message, temporary, reason }: ErrorFields) => FolkmootError;
export declare const encode: (value: object) => string;
export declare const decode: <T>(text: string) => T;
/**
 * Returns what an action is about. Of a group's records with the same subject, only the last one must be sent.
 * Undefined if the action must always be sent.
 */
export declare function subjectOf(action: Action): string | undefined;
export declare const isMark: (record: Waiting) => record is Waiting & {
    kind: "mark" | "threadMark" | "mentionMark";
};
/** Compares two records by the order in which they are sent. All tabs agree on this order. */
export declare const inOrder: (one: Waiting, other: Waiting) => number;
/**
 * Whether `one` supersedes `other`, which has the same subject. Of two marks the higher seq wins, because read
 * positions only grow; otherwise the later record wins.
 */
export declare const outranks: (one: Waiting, other: Waiting) => boolean;
