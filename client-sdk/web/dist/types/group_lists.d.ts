import { type Unread } from "./gen/folkmoot/v1/client_pb.js";
import type { Session } from "./session.js";
/** The unread messages of a group. */
export interface GroupUnread {
    /** Text of the group's id. */
    readonly group: string;
    /** Number of unread messages. `badge` formats it. */
    readonly unread: number;
    /** How many of them mention this user by name, up to 100. */
    readonly mentions: number;
    /** How many of them mention all members. */
    readonly atAll: number;
}
export interface UnreadCounts {
    /** The groups with unread messages. */
    readonly groups: readonly GroupUnread[];
    /** Ids of the groups whose counts the server cannot read now. */
    readonly unknown: readonly string[];
}
/** A group of the user. */
export interface ListedGroup extends GroupUnread {
    /** Direct groups have none. */
    readonly name: string;
}
type Requester = Pick<Session, "request">;
export declare function allPages<T extends {
    readonly next: Uint8Array;
}>(read: (page: Uint8Array) => Promise<T>): Promise<T[]>;
export declare function readUnread(server: Requester): Promise<Unread>;
export declare function readUnreadCounts(server: Requester): Promise<UnreadCounts>;
export declare function readGroups(server: Requester): Promise<ListedGroup[]>;
export {};
