/** What a banned user may still know of a group. */
import type { Folkmoot } from "./client.js";
export interface Ban {
    /** Name of the group. */
    readonly name: string;
    /** Why the user was banned. May be empty. */
    readonly reason: string;
    /** When the ban ends, in milliseconds since 1970. Undefined if it is permanent. */
    readonly until: number | undefined;
}
/** Reads the ban of this user from a group. Undefined if the user is not banned. */
export declare function readBan(client: Folkmoot, group: string): Promise<Ban | undefined>;
