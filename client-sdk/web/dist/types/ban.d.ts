import type { Folkmoot } from "./client.js";
export interface Ban {
    /** Name of the group. */
    readonly name: string;
    /** May be empty. */
    readonly reason: string;
    /** In milliseconds since 1970; undefined: the ban has no end. */
    readonly until: number | undefined;
}
/** Reads the ban of this user from a group. Undefined if the user is not banned. */
export declare function readBan(client: Folkmoot, group: string): Promise<Ban | undefined>;
