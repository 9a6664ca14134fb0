/** Members and read cursors of one group, merged from entries and from the server's rows. */
import type { Entry } from "./entry.js";
import { type CursorValue, type GroupValue, type MemberAuthority, type MemberValue, type Row } from "./gen/folkmoot/v1/entry_pb.js";
/** How far a user has read. */
export interface Cursor {
    readonly seq: number;
    /** `count` of the entry at `seq`. */
    readonly count: number;
    /** `atAll` of the entry at `seq`. */
    readonly atAll: number;
}
/** A member of a group. */
export interface Member {
    readonly user: string;
    readonly nick: string;
    /** A `Role`. */
    readonly role: number;
    /** Until then, the member cannot write: in milliseconds since 1970. Missing or 0 if nobody has muted them. */
    readonly mutedUntil?: number | undefined;
    /** Seq of the newest entry when the member joined: earlier ones are not unread. Missing or 0 for the first members. */
    readonly joined?: number | undefined;
}
/** What moderators and the server have set for a member. */
export declare const stateOf: (authority: MemberAuthority | undefined) => Pick<Member, "role" | "mutedUntil" | "joined">;
export declare class Roster {
    #private;
    readonly cursors: Map<string, Cursor>;
    readonly delivered: Map<string, number>;
    readonly members: Map<string, Member>;
    constructor(me?: () => string | undefined);
    /** Number of members: from the group's row and the later entries. */
    get count(): number | undefined;
    /** Forgets everything, so that earlier versions count again. */
    clear(): void;
    /** Takes the row of the group. */
    group(value: GroupValue | undefined): void;
    /** Merges a cursor: the greater seq wins. Returns whether the cursor moved. */
    cursor(user: string, value: CursorValue | Cursor | undefined): boolean;
    /** Removes the members who have left: those known `before` the member list was read, and not in the list. */
    gone(before: ReadonlyMap<string, Member>, listed: ReadonlySet<string>): void;
    /** Merges the row of a member: the later version wins. Returns whether it changed. */
    member(user: string, value: MemberValue | undefined): boolean;
    /** Applies an entry to the members. Returns whether they changed. */
    entry(entry: Entry): boolean;
    /** Takes changed rows. Rows of unknown kinds are ignored. */
    rows(rows: readonly Row[]): {
        cursors: boolean;
        members: boolean;
    };
}
