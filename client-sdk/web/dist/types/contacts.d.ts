import { Emitter } from "./emitter.js";
import type { Store } from "./store/store.js";
/** What other users see of this user. */
export interface Card {
    /** At most 64 characters. If it is empty, others see the nick in the user's token. */
    readonly name: string;
    /** Others cannot find this user with `find`. Default: as before. */
    readonly unlisted?: boolean;
    /** Only friends can begin a direct chat with this user and add this user to groups. Default: as before. */
    readonly friendsOnly?: boolean;
}
/** `asked`: this user sent a request. `asks`: the other user sent one. */
export type Relation = "none" | "friend" | "asked" | "asks";
/** Another user, about whom this user has decided something, or who sent a request. */
export interface Contact {
    /** User id. */
    readonly user: string;
    readonly relation: Relation;
    /** The name of the user when it last sent or accepted a request. `People.get` has the current one. */
    readonly name: string;
    /** The name that this user gave the other one. Nobody else sees it. */
    readonly remark: string;
    /** The greeting in a request. */
    readonly text: string;
    /** When the request was sent, in milliseconds since 1970. */
    readonly askedAt: number;
    /** This user has blocked the other one. Applications collapse the messages of blocked users in groups. */
    readonly blocked: boolean;
    /** Groups into which the other user has invited this one. `client.joinBy` with the id of the group accepts. */
    readonly invitations: readonly GroupInvitation[];
}
/** An invitation of this user into a group. */
export interface GroupInvitation {
    /** Id of the group. */
    readonly group: string;
    readonly name: string;
    /** When it expires, in milliseconds since 1970. */
    readonly until: number;
}
export type ContactsEvents = {
    /** The list changed: it is a new array. Or a friend came online or left. */
    change: readonly Contact[];
};
export declare class Contacts extends Emitter<ContactsEvents> {
    #private;
    /** `Folkmoot` makes it. */
    constructor(store: Store | undefined, random: () => number);
    /** The contacts, in no particular order. The client asks for them when this is first read. */
    get list(): readonly Contact[];
    /** The contact with a user. Its relation is `none` if nothing is known. */
    get(user: string): Contact;
    /** The watched friends and colleagues who are online, by user id. Empty while disconnected. */
    get online(): ReadonlySet<string>;
    /** What this user has set with `setCard`. Undefined until the client knows it. */
    get card(): Card | undefined;
}
