import type { GroupProfile, Opening } from "./gen/folkmoot/v1/client_pb.js";
import { type GroupValue, type Row, type SettingsChange as WireChange } from "./gen/folkmoot/v1/entry_pb.js";
import { type AppData } from "./app_data.js";
import { type Attachment } from "./attachments.js";
import type { Session } from "./session.js";
/** What members may do. The owner and admins may do all of this at any time. */
export interface Rules {
    /** Only admins post. Members answer in threads. */
    readonly adminsPost: boolean;
    /** Members add other users, and not only admins. */
    readonly membersAdd: boolean;
    /** How long members can edit their own messages, in milliseconds; 0: at any time. */
    readonly editWithin: number;
    /** How long members can recall their own messages, in milliseconds; 0: at any time. */
    readonly recallWithin: number;
}
/** Rules that most groups need. */
export declare const Rules: {
    readonly none: Rules;
    readonly chat: Rules;
    readonly channel: Rules;
};
/** In the order of their numbers in the protocol, from 1. */
declare const FEATURES: readonly ["polls", "packets", "notes", "stickers", "timers", "threads", "scheduling", "files"];
export type GroupFeature = (typeof FEATURES)[number];
declare const CALLERS: readonly ["everybody", "admins", "nobody"];
/** Who may start a call, among those who may post. */
export type Callers = (typeof CALLERS)[number];
export interface GroupSettings {
    readonly name: string;
    readonly topic: string;
    readonly announcement: string;
    /** Seqs of the pinned messages, ascending. */
    readonly pins: readonly number[];
    /** The time between two messages of a member, in milliseconds; 0: no slow mode. `group.moderation` sets it. */
    readonly slowMode: number;
    /** Whether every user can join. */
    readonly open: boolean;
    readonly memberCap: number;
    /** Number of members. */
    readonly members: number;
    /** Number of users who wait for an answer of the admins: `group.invites.applicants` reads them. */
    readonly applicants: number;
    readonly rules: Rules;
    /** The age at which the group deletes messages, in milliseconds; 0: at none. The limits of the operator come first. */
    readonly keepFor?: number | undefined;
    /** The group keeps only this many of its newest messages; 0: any number. */
    readonly keepMessages?: number | undefined;
    /** Id of the picture's file, which `group.media` reads. */
    readonly picture: string | undefined;
    /** The key that your server has given to the group. */
    readonly key?: string | undefined;
    /** Your own data: `group.setData`. */
    readonly data?: AppData | undefined;
    /** The group was dissolved. Members can still read it and leave it. */
    readonly dissolved: boolean;
    /** A moderator has frozen the group. Nobody can write or join; members can read, recall and leave. */
    readonly frozen?: boolean | undefined;
    /** The group is a direct chat: both members pin messages. */
    readonly direct: boolean;
    /** The two members, while the group is a conversation of two: a block then stops messages as in a direct chat. */
    readonly pair?: readonly string[] | undefined;
    /** Replies are unread only for those who follow their thread: see `group.threads`. */
    readonly threadsApart?: boolean | undefined;
    /** Members pin messages, and not only admins. */
    readonly membersPin?: boolean | undefined;
    readonly callers?: Callers | undefined;
    /** While the group is open, others can read it without joining: see `watch` of `client.group`. */
    readonly watchable?: boolean | undefined;
    /** Members call `group.sendValue` also if they are more than 200. */
    readonly membersSendValues?: boolean | undefined;
    /** What the application has turned off for members. */
    readonly off?: readonly GroupFeature[] | undefined;
    /** The running call: the seq of its message, and whether it is a video call. `readCall` says who is in it. */
    readonly call?: {
        readonly seq: number;
        readonly camera: boolean;
    } | undefined;
    /** Names this state of name, topic, announcement and pins. */
    readonly version: Uint8Array;
}
/**
 * A change of settings. What it leaves out stays as it is. Admins change name, topic, announcement and pins, and the
 * owner everything. In a direct group, both members pin messages.
 */
export interface SettingsChange {
    /** 1 to 256 characters. */
    readonly name?: string | undefined;
    /** At most 1,024 characters. */
    readonly topic?: string | undefined;
    /** At most 16 KiB. */
    readonly announcement?: string | undefined;
    /** The settings whose announcement the user has edited. What others have changed since then remains. */
    readonly since?: GroupSettings | undefined;
    /** A picture that this user has uploaded with `group.media`; null removes the one that the group has. */
    readonly picture?: Attachment | null | undefined;
    /** Seq of a message to pin. A group can have 50 pinned messages. */
    readonly pin?: number | undefined;
    readonly unpin?: number | undefined;
    readonly open?: boolean | undefined;
    /** If the group has more members, they stay. */
    readonly memberCap?: number | undefined;
    readonly rules?: Rules | undefined;
    /** Deletes messages of this age in milliseconds, also those that the group has now; 0: keeps them. In a direct group, both members set it. */
    readonly keepFor?: number | undefined;
    /** Keeps only this many of the newest messages; 0: any number. */
    readonly keepMessages?: number | undefined;
    /** Counts threads apart from now on. Nobody can undo it. In a direct group, both members set it. */
    readonly threadsApart?: true | undefined;
    readonly membersPin?: boolean | undefined;
    readonly callers?: Callers | undefined;
    /** Admins change these two. */
    readonly watchable?: boolean | undefined;
    readonly membersSendValues?: boolean | undefined;
}
export declare function changeToWire({ since, pin, unpin, rules, picture, keepFor, keepMessages, callers, ...texts }: SettingsChange): WireChange;
/** The change in an entry. */
export declare function changeFromWire({ name, topic, announcement, pin, unpin, open, memberCap, rules, picture, keepMs, keepMessages, threadsApart, membersPin, callers, watchable, membersSendValues }: WireChange): SettingsChange;
/** Keeps the settings of one group up to date. It reports them once somebody has asked for them. */
export declare class LiveSettings {
    #private;
    /** Those of the two that have arrived since the client can have missed a push. */
    current: {
        value?: GroupValue;
        profile?: GroupProfile;
    };
    /** `Group` makes it. */
    constructor(group: Uint8Array, changed: (settings: GroupSettings) => void);
    /** The settings, as far as this client has read them. */
    get known(): GroupSettings | undefined;
    /** Returns the version of the known profile, for the request of an `Opening`. */
    asking(): Uint8Array;
    /** Takes an `Opening`. Returns whether it has made all settings current. */
    opened(opening: Opening | undefined): boolean;
    read(session: Session): Promise<GroupSettings>;
    /** Returns the settings that the client has, and reports them from now on. */
    use(): GroupSettings;
    /** Lets the next row of the group replace the known one, even if its version is earlier. */
    forgetVersion(): void;
    /** Takes a changed profile from the server. */
    profile(profile: GroupProfile): void;
    /** Takes changed rows of the group. */
    rows(rows: readonly Row[]): void;
}
export {};
