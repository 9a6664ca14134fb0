/** What the user keeps for themselves about groups, as this client knows it. This module does no I/O. */
import type { OwnState } from "./gen/folkmoot/v1/own_pb.js";
import { type ModeratorNotice } from "./moderator_notice.js";
/** A line in a group that only this user sees. */
export interface Notice {
    readonly id: string;
    readonly text: string;
    /** User id of the admin who sent it; empty for a bot or the system. */
    readonly sender: string;
    /** The name of the bot that sent it. */
    readonly bot?: string;
    /** Seq of the entry after which it belongs. */
    readonly behind: number;
    /** In milliseconds since 1970. */
    readonly time: number;
    /** When it expires. */
    readonly until: number;
}
/** The admins of a group have turned down this user's request to join. */
export interface JoinRefusal {
    readonly group: string;
    /** The name of the group. */
    readonly name: string;
    /** In milliseconds since 1970. */
    readonly time: number;
}
/** Entries that the user has deleted: seqs, and running numbers of the entries that count as unread. */
interface Range {
    readonly from: number;
    readonly to: number;
    readonly before: number;
    readonly count: number;
}
/** The store keeps it as JSON. */
export interface Kept {
    /** HLCs in hex, whose texts sort like the times. */
    readonly changed: string;
    readonly drafted: string;
    readonly draft: string;
    readonly hidden: readonly Range[];
    readonly notices: readonly Notice[];
    /** Only in the user's private group. */
    readonly moderatorNotices?: readonly ModeratorNotice[];
    readonly mutedUntil: number;
    readonly folder?: string | undefined;
    readonly markedUnread?: boolean | undefined;
    readonly unreadFrom?: number | undefined;
    readonly joinRefusal?: JoinRefusal;
}
export declare function keptOf({ group, value }: OwnState): [string, Kept];
/** Whether the user has deleted this entry. */
export declare const isHidden: ({ hidden }: Pick<Kept, "hidden">, seq: number) => boolean;
/** The last entry before which the user has deleted everything, or 0. */
export declare const clearedTo: ({ hidden: [first] }: Kept) => number;
/** How many deleted entries are unread for a user whose cursor has this count. */
export declare const hiddenUnread: ({ hidden }: Kept, read: number) => number;
/** One text with what the user has written on two devices. */
export declare function both(mine: string, theirs: string): string;
/**
 * The server accepts a draft only from a client that knows the current one. If two devices have written different texts,
 * the client puts both into one draft, so that none is lost.
 */
export declare class OwnValues {
    #private;
    readonly groups: Map<string, Kept>;
    get(group: string): Kept;
    draft(group: string): string;
    /** The user has written this. */
    write(group: string, text: string): void;
    /** Continues with a draft from an earlier visit, unless the user has already written something else. */
    restore(group: string, text: string): void;
    /** The text that the server does not have. */
    unsaved(group: string): string | undefined;
    forget(group: string): void;
    /** The groups whose drafts the server should get. Long ones stay on this device. */
    get toSave(): string[];
    /** The client sends the draft of a group. */
    sending(group: string): string;
    /** From now on, each state of the server replaces the known one, even an older state. */
    doubt(): void;
    /** Empty states for the groups of which the server has sent none since `doubt`. */
    get unconfirmed(): [string, Kept][];
    /** Takes a state of the server. Returns false if this client knows it, or a later one. */
    take(group: string, now: Kept): boolean;
}
export {};
