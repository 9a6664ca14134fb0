import { type Members } from "./gen/folkmoot/v1/client_pb.js";
import { type Member, type Roster } from "./roster.js";
import type { Session } from "./session.js";
/** Selects members by nick, by role or by id. */
export interface MemberQuery {
    /** Start of any word of the nick; case and accents make no difference. In a group of more than 10,000, a page can be empty although more follow. */
    readonly prefix?: string;
    /** A `Role`. It cannot be combined with `prefix`. */
    readonly role?: number;
    /** Up to 100 user ids: finds the members among them, on one page. It replaces `prefix` and `role`. */
    readonly users?: readonly string[];
    readonly page?: Uint8Array;
    readonly limit?: number;
}
/** A page of members. */
export interface MemberPage {
    readonly members: readonly Member[];
    /** The `page` of the next query; undefined on the last page. */
    readonly next: Uint8Array | undefined;
    /** Number of members by role. Only the first page has it. */
    readonly counts: ReadonlyMap<number, number>;
}
/** Read receipts of some entries. */
export interface Receipts {
    /** Number of readers by the seq of the entry. */
    readonly readers: ReadonlyMap<number, number>;
    /** Number of members of the group. */
    readonly members: number;
}
/** Selects the members who have read an entry. */
export interface ReaderQuery {
    /** Selects the members who have not read the entry. */
    readonly unread?: boolean;
    readonly page?: Uint8Array;
    /** Number of members that the server checks for this page. */
    readonly limit?: number;
}
/** A page of readers. It can be empty even if more pages follow. */
export interface ReaderPage {
    readonly members: readonly Member[];
    /** The `page` of the next query; undefined on the last page. */
    readonly next: Uint8Array | undefined;
}
/** Selects the members who reacted to a message. */
export interface ReactorQuery {
    /** Only those who reacted with this emoji. */
    readonly emoji?: string;
    readonly page?: Uint8Array;
}
/** A member who reacted to a message, voted in its poll, or took a share of its red packet. */
export interface Reactor {
    /** User id. */
    readonly user: string;
    readonly emoji: readonly string[];
    /** The chosen options of the poll, unless it is anonymous. */
    readonly choices: readonly number[];
    /** The share of the red packet. */
    readonly share: Share | undefined;
}
/** What a member took out of a red packet. */
export interface Share {
    readonly cents: number;
    /** In milliseconds since 1970. */
    readonly time: number;
}
/** A page of members who reacted. It can be empty even if more pages follow. */
export interface ReactorPage {
    readonly reactors: readonly Reactor[];
    /** The `page` of the next query; undefined on the last page. */
    readonly next: Uint8Array | undefined;
}
/** Reads up to MEMBERS_MAX members into the roster. */
export declare function readMembers(session: Session, group: Uint8Array, roster: Roster): Promise<void>;
/** Reads the rows of the first members with a role. */
export declare function readRole(session: Session, group: Uint8Array, role: number): Promise<Members["members"]>;
export declare function findMembers(session: Session, group: Uint8Array, wanted: MemberQuery): Promise<MemberPage>;
export declare function readReceipts(session: Pick<Session, "request">, group: Uint8Array, seqs: readonly number[]): Promise<Receipts>;
export declare function findReaders(session: Session, group: Uint8Array, seq: number, wanted: ReaderQuery): Promise<ReaderPage>;
export declare function findReactors(session: Session, group: Uint8Array, seq: number, { emoji, page }: ReactorQuery): Promise<ReactorPage>;
