/** The users of the cluster: their names and pictures, and the friends of this user. */
import { type AppData } from "./app_data.js";
import type { Card, Contact, Contacts } from "./contacts.js";
import { type Face, type Faces } from "./faces.js";
import type { Media } from "./media.js";
import type { FileData } from "./platform/platform.js";
import type { Session } from "./session.js";
/** A user whom `find` found. */
export interface FoundUser {
    /** User id. */
    readonly user: string;
    readonly name: string;
}
/** All that other users can see of a user. */
export interface Details {
    readonly name: string;
    /** Id of the user's picture, for `pictureUrl`. */
    readonly picture: string | undefined;
    /** A line that the user has chosen. May be empty. */
    readonly status: string;
    /** Your own data. Only your server can change it. */
    readonly data: AppData | undefined;
    /** Set if the user has turned receipts off. Users learn this only of themselves. */
    readonly hidesReceipts?: true;
    /** Set if the user is disabled, and so reads no messages. */
    readonly disabled?: true;
    /** Set if the account was deleted. It has no name then. */
    readonly erased?: true;
    /** The kind of the user, such as `guest`, if the server has kinds. */
    readonly kind?: string;
    /** When the account ends, in milliseconds since 1970. */
    readonly until?: number;
    /** Users learn this only of themselves. */
    readonly quietTime?: QuietTime;
}
/** When a user gets no push notifications. Those about messages that are still unread follow afterwards. */
export interface QuietTime {
    /** Each day between these minutes after midnight, which may lie in between. If they are the same: never. */
    readonly from: number;
    readonly to: number;
    /** Also until this time, in milliseconds since 1970; 0: not. */
    readonly until: number;
    /** The time zone of the minutes, such as `Europe/Berlin`. */
    readonly zone: string;
}
export declare class People {
    #private;
    /** The friends, requests and blocked users of this user. */
    readonly contacts: Contacts;
    /** `Folkmoot` makes it. `session` throws while the client is disconnected. */
    constructor(session: () => Session, contacts: Contacts, faces: Faces, media: (group: string) => Media);
    /** The details of this user when the latest session began. Undefined if its server has not sent them: ask `details` then. */
    get own(): Details | undefined;
    /** Whether the server of the current session sends faces. */
    get hasFaces(): boolean;
    /**
     * The name and picture of a user, if this session has got them along with messages of a group with more than 200 members.
     * The client's event "faces" reports new and changed ones. Ask `details` for those that do not arrive.
     */
    face(user: string): Face | undefined;
    /**
     * Reads the names of users, by user id. Users without a name have an empty one. Users whose names the server cannot
     * read now are missing.
     */
    get(users: readonly string[]): Promise<ReadonlyMap<string, string>>;
    /** Reads name, picture, status and data of users, by user id. Users whom the server cannot read now are missing. */
    details(users: readonly string[]): Promise<ReadonlyMap<string, Details>>;
    /** Returns the address of the picture of a user, for an `img`. It is valid for half an hour, or until the user changes the picture. */
    pictureUrl(user: string, picture: string): Promise<string>;
    /** Reads the picture of a user. */
    readPicture(user: string, picture: string): Promise<FileData>;
    /** Uploads a picture, which all users then see as that of this user; null removes it. */
    setPicture(file: FileData | null): Promise<void>;
    /** Sets the status of this user: a line of at most 140 characters. */
    setStatus(status: string): Promise<void>;
    /**
     * Turns receipts on or off, for all devices. While they are off, others do not learn what has reached this user and
     * what this user has read, and this user does not learn it of them.
     */
    setReceipts(on: boolean): Promise<void>;
    /** Sets the quiet time for all devices, in the time zone of this one. What you leave out is turned off. */
    setQuietTime({ from, to, until }: Partial<Omit<QuietTime, "zone">>): Promise<void>;
    /** Finds a user by the id that your application uses: the `sub` of its tokens. */
    find(subject: string): Promise<FoundUser | undefined>;
    /** Sets what other users see of this user. */
    setCard(card: Card): Promise<void>;
    /** Asks a user to become friends, with a greeting of at most 200 characters. If both ask, they are friends at once. */
    ask(user: string, greeting?: string): Promise<Contact>;
    /**
     * Accepts the request of a user. Or, with `false`, declines it, withdraws one's own request, or ends the friendship.
     * The other user does not learn that a request was declined.
     */
    answer(user: string, friends: boolean): Promise<Contact>;
    /** Declines the invitation of a user into a group. The other user does not learn about it. */
    decline(user: string, group: string): Promise<Contact>;
    /** Gives a user a name that nobody else sees. An empty one removes it. */
    remark(user: string, name: string): Promise<Contact>;
    /**
     * Blocks a user, or no longer does. A blocked user is no friend, and cannot write to this user, send requests, or add
     * this user to groups.
     */
    block(user: string, blocked: boolean): Promise<Contact>;
    /** Watches which of these friends and colleagues are online, and no longer the previous ones: `contacts.online` has them. */
    watch(users: Iterable<string>): void;
}
