import type { Media } from "./media.js";
import type { Session } from "./session.js";
/** What a new link allows. */
export interface NewLink {
    /** How many users can join with it. Default: any number. */
    readonly uses?: number;
    /** How long it is valid, in milliseconds: at most a year. Default: 7 days. */
    readonly validFor?: number;
    /** The admins decide about each user who has the link. */
    readonly approval?: boolean;
    /** People without an account can create one with the link. Only admins whom the server allows it can set this. */
    readonly accounts?: boolean;
    /** The kind of these accounts, such as `guest`. */
    readonly accountKind?: string | undefined;
    /** When these accounts end, in milliseconds since 1970. Default: never. */
    readonly accountUntil?: number | undefined;
}
/** A valid invitation into a group. */
export interface Invitation {
    /** The link; undefined for the invitation of one user. */
    readonly link: string | undefined;
    /** The invited user. */
    readonly user: string | undefined;
    /** The member who invited. */
    readonly by: string;
    /** When it ends, in milliseconds since 1970. */
    readonly until: number;
    /** How many users can join with it; 0: any number. */
    readonly uses: number;
    /** How many users have joined with it, or asked to. */
    readonly used: number;
    readonly approval: boolean;
    /** People can create an account with it. */
    readonly accounts: boolean;
    /** `accountKind` and `accountUntil` mean the same as in `NewLink`. */
    readonly accountKind?: string;
    readonly accountUntil?: number;
}
/** A user who has asked to join a group. */
export interface Applicant {
    readonly user: string;
    /** The name that the user wants to have in the group. */
    readonly name: string;
    readonly reason: string;
    /** In milliseconds since 1970. */
    readonly askedAt: number;
}
/** What a user sees of a group before joining it. */
export interface GroupPreview {
    /** Id of the group. */
    readonly group: string;
    readonly name: string;
    /** Address of the group's picture for an `img`, valid for half an hour. */
    readonly picture: string | undefined;
    readonly members: number;
    /** The admins decide who joins. */
    readonly approval: boolean;
    /** This user is a member already. */
    readonly member: boolean;
    /** This user has asked to join, and no admin has answered yet. */
    readonly asked: boolean;
    /** This user can read the group without joining it: see `watch` of `client.group`. */
    readonly watchable?: boolean | undefined;
}
interface Parts {
    readonly group: Uint8Array;
    readonly secret: Uint8Array;
}
/**
 * Reads a link, or an address that ends with one. The id of a group is a link without a secret: with it, users join open
 * groups, and groups into which somebody invited them. Throws a TypeError if the text is neither.
 */
export declare function partsOf(text: string): Parts;
/** Shows a group before the user joins it. */
export declare function previewGroup(session: Session, link: string, media: (group: string) => Media): Promise<GroupPreview>;
/** Joins a group, or asks its admins. Returns the id of the group, and whether the user has to wait. */
export declare function joinBy(session: Session, link: string, nick: string, reason: string): Promise<{
    group: string;
    asked: boolean;
}>;
/**
 * The invitations into a group. Admins invite users. So do all members if the group is open or its rules let members add
 * others.
 */
export declare class Invites {
    #private;
    /** `Group` makes it. `session` throws while the client is disconnected. */
    constructor(group: Uint8Array, session: () => Session, changed: () => void);
    /** Makes a link with which users can join. It is safe at the end of a web address. */
    link({ uses, validFor, approval, accounts, accountKind, accountUntil }?: NewLink): Promise<string>;
    /**
     * Invites a user, who then has 7 days to join. The user finds the invitation in `client.people.contacts`. If the user
     * has blocked this one, no invitation appears there.
     */
    user(user: string): Promise<void>;
    /** Withdraws an invitation, so that nobody joins with it any more. Members withdraw their own, and admins all of them. */
    withdraw({ link, user }: Pick<Invitation, "link" | "user">): Promise<void>;
    /** Reads the valid invitations: those of this user, or of all members if this user is an admin. */
    list(): Promise<readonly Invitation[]>;
    /** Reads the users who wait for an answer of the admins. Empty if this user is no admin. */
    applicants(): Promise<readonly Applicant[]>;
    /**
     * Lets a user join who has asked for it, or turns the user down. Changes nothing if another admin has answered already.
     */
    answer(user: string, add: boolean): Promise<void>;
}
export {};
