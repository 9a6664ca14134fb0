/** The user's own settings of one group. They are the same on all devices of the user. */
import type { MemberSelf, Row } from "./gen/folkmoot/v1/entry_pb.js";
import type { Session } from "./session.js";
/**
 * Which messages notify the user. `default`: all in groups of up to 200 members, otherwise mentions. `all` has an effect in
 * groups of up to 2,000 members.
 */
export type NotifyAbout = "default" | "all" | "mentions" | "nothing";
export declare const notifyAbout: (level: number) => NotifyAbout;
export interface OwnSettings {
    /** Only messages that mention the user by name notify the user. */
    readonly muted: boolean;
    /** Once it is set, `default` leaves it as it is. */
    readonly notify: NotifyAbout;
    /** The user wants to see this group before the others. */
    readonly pinned: boolean;
    /** The user does not want to see this group in the list. `conversations.list` has it anyway. */
    readonly hidden: boolean;
}
export interface SettingsHooks {
    /** Throws while the client is disconnected. */
    session(): Session;
    /** Reads the user's member row, and passes it to `saw`. */
    read(): Promise<unknown>;
    changed(own: OwnSettings): void;
}
export declare class Settings {
    #private;
    /** `Group` makes it. */
    constructor(group: Uint8Array, hooks: SettingsHooks);
    /** Changes some settings. The calls follow each other, because each request contains all settings. */
    set(wanted: Partial<OwnSettings>): Promise<void>;
    /** Takes the settings in the user's member row. */
    saw(self: MemberSelf | undefined): void;
    /** Takes changed rows of the group. `user` is the id of this user. */
    rows(rows: readonly Row[], user: string | undefined): void;
}
