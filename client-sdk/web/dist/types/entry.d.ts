import { type EntryHeader, type SealedEntry } from "./gen/folkmoot/v1/entry_pb.js";
import { type AppData } from "./app_data.js";
import { type Attachment } from "./attachments.js";
import { type SettingsChange } from "./group_settings.js";
import { type LinkPreview } from "./link_preview.js";
import { type Signer, type Unreadable } from "./opened.js";
import { type Packet } from "./packets.js";
import { type NewPoll } from "./polls.js";
/** Length of a chain value, in bytes. */
export declare const CHAIN_LEN = 32;
/** Returns the chain value before a group's first entry. `cluster` is the cluster's 16-byte id. */
export declare function genesis(cluster: Uint8Array, group: Uint8Array): Uint8Array;
/** `H(u64 length of the salt ‖ salt ‖ body)`. */
export declare function bodyHash(salt: Uint8Array, body: Uint8Array): Uint8Array;
/** Returns the chain value after an entry with this header and body hash. */
export declare function link(previous: Uint8Array, header: Uint8Array, hash: Uint8Array): Uint8Array;
/** The same entry without nick and body, as after the erasure of a person. */
export declare function blanked({ header: whole, chain }: SealedEntry): SealedEntry;
/** The same entry without its nick, as after an erasure that keeps the messages. */
export declare function anonymized(sealed: SealedEntry): SealedEntry;
/** Whether an erasure has removed the nick and kept the body. The salt is then a checksum, which shows damage. */
export declare function isAnonymous({ header, salt, body, chain, bodyHash: hash }: SealedEntry): boolean;
/** Returns whether the entry follows the chain value `previous`. A blank or anonymous entry follows any. */
export declare function follows(sealed: SealedEntry, previous: Uint8Array): boolean;
/** The kind of an entry, named as in `folkmoot log --json`. */
export type EntryKind = "message" | "action" | "join" | "leave" | "rename" | "notice" | "create" | "role" | "mute" | "ban" | "unban" | "profile" | "edit" | "recall" | "dissolve" | "listed" | "slow" | "unknown";
/** One decoded entry of a group's log. */
export interface Entry {
    readonly seq: number;
    readonly hlc: bigint;
    /** Time of the entry, in milliseconds since 1970. */
    readonly time: number;
    /** Text of the message id. */
    readonly id: string;
    readonly kind: EntryKind;
    /** User id of the sender; empty for entries of the system. */
    readonly sender: string;
    /** Nick of the sender when the entry was made. */
    readonly nick: string;
    /** Id of the user that the entry acts on; empty if there is none. */
    readonly subject: string;
    /** The text of a message, action, notice or edit; the nick in a join; the new nick in a rename; the reason of a mute, a ban or slow mode. */
    readonly text: string;
    /** The text only says in words what else the message contains, for clients that do not show it. */
    readonly fallback: boolean;
    /** What the message is in your application, such as `shop.order`. */
    readonly contentKind?: string | undefined;
    readonly data?: AppData | undefined;
    readonly attachments: readonly Attachment[];
    readonly preview?: LinkPreview | undefined;
    /** How many times the message was forwarded. */
    readonly forwarded: number;
    readonly forwardedFrom?: string | undefined;
    /** The view of the group has the votes. */
    readonly poll: NewPoll | undefined;
    /** The changed settings of the group, in an entry of the kind "profile". Old clients do not name them. */
    readonly settings?: SettingsChange | undefined;
    /** The view of the group has what was taken. */
    readonly packet: Packet | undefined;
    /** In an entry of the kind "role": the new `Role` of the subject. */
    readonly role?: number | undefined;
    /** In an entry of the kind "mute": the end of the mute, in milliseconds since 1970. If it has passed, the entry ended a mute. */
    readonly mutedUntil?: number | undefined;
    /** In an entry of the kind "ban": the end of the ban, if it has one. */
    readonly bannedUntil?: number | undefined;
    /** In an entry of the kind "slow": the time between two messages of a member, in milliseconds; 0 ends slow mode. */
    readonly slowMode?: number | undefined;
    /** It is encrypted, and this device cannot open it. */
    readonly unreadable?: Unreadable | undefined;
    /** Of an encrypted entry that this device has opened. */
    readonly signer?: Signer | undefined;
    /** The content was erased; only its hash remains. */
    readonly erased: boolean;
    /** Ids of the mentioned users. */
    readonly mentions: readonly string[];
    readonly mentionsAll: boolean;
    /** Id of the user whose message this one answers. That counts like a mention. */
    readonly answers?: string | undefined;
    /** Number of entries up to this one that count as unread messages. */
    readonly count: number;
    /** Number of entries up to this one that mention all members. */
    readonly atAll: number;
    readonly clientMsgId: Uint8Array;
    readonly device: bigint;
    readonly chain: Uint8Array;
    readonly header: EntryHeader;
}
/** Decodes a sealed entry. Throws when its header or an id is malformed. */
export declare function readEntry(sealed: SealedEntry): Entry;
/** Whether somebody has written it as a message. Edits, recalls and events such as joins are none. */
export declare const isMessage: ({ kind }: Entry) => boolean;
/** Whether a message looks the same without an edit, if it has this later change. Files and mentions outlast their edit. */
export declare const isOverwritten: (edit: Entry, later: Entry) => boolean;
