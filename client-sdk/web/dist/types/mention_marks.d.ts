import type { Entry } from "./entry.js";
import type { UnreadMention as WireMention } from "./gen/folkmoot/v1/threads_pb.js";
import type { Waiting } from "./outbox_records.js";
/** A mention of the user, or an answer to them, that they have not seen. */
export interface UnreadMention {
    /** Seq of the message. */
    readonly seq: number;
    /** Seq of the edit that has added the mention, or else of the message. */
    readonly entry: number;
    /** For a reply that counts only in its thread: the seq of the thread's first message. */
    readonly thread?: number;
    /** Whether it mentions all members, rather than this user by name. */
    readonly isForAll: boolean;
}
export declare const mentionFromWire: ({ seq, entry, thread, ofAll }: Omit<WireMention, "$typeName">) => UnreadMention;
export declare const isNamedInGroup: ({ thread, isForAll }: UnreadMention) => boolean;
/** The mentions that a server lists for the user `me` because of a new message. */
export declare function mentionsBy(entry: Entry, me: string): UnreadMention[];
/** Remembers which mentions the marks of all tabs have ended, because the answers of a server can be older. */
export declare class MentionMarks {
    #private;
    /** If this new record of the outbox is a read mark, remembers which mentions it ends. */
    take(record: Waiting): void;
    /** The seq up to which a mark has ended all of the group's mentions outside threads. */
    readTo(group: string): number;
    /** Returns the mentions that no mark has ended. */
    unread(group: string, mentions?: readonly UnreadMention[]): UnreadMention[];
    /** Forgets the marks in a group: in another history, their seqs name other entries. */
    discard(group: string): void;
}
