import { Emitter } from "./emitter.js";
import { type ModeratorNotice, type ReportReason } from "./moderator_notice.js";
import type { Session } from "./session.js";
import type { Message } from "./view.js";
/** Maximum number of characters in the text of a report, and in the answer to a moderator. */
export declare const REPORT_TEXT_MAX = 300;
/** What to report: a message (`group` and `seq`), a group (no `seq`), or a person (`user`). */
export type ReportTarget = {
    readonly group: string;
    readonly seq?: number;
    /**
     * The message as the user saw it, instead of `seq` and `quote`. If it is encrypted, moderators also get this
     * version with its files and its signature.
     */
    readonly message?: Message | undefined;
    /** The text as the user saw it. Moderators get it only if the message is encrypted, or was recalled meanwhile. */
    readonly quote?: string | undefined;
    /**
     * Whether moderators also get the five entries before and after the message in a direct chat. In other groups
     * they always do.
     */
    readonly withContext?: boolean | undefined;
} | {
    readonly user: string;
};
export type ReportsEvents = {
    notices: readonly ModeratorNotice[];
};
export declare class Reports extends Emitter<ReportsEvents> {
    #private;
    /** Only `Folkmoot` calls this constructor. `session` throws while the client is disconnected. */
    constructor(session: () => Session);
    /**
     * Sends a report, with a text of at most 300 characters. Repeating it changes nothing; with another reason or text
     * it rejects with `already_exists`. After 20 in a day, it rejects with `too_many_requests`.
     */
    send(target: ReportTarget, reason: ReportReason, text?: string): Promise<void>;
    /** The latest decisions about this user and about their reports, oldest first. A change makes a new array. */
    get notices(): readonly ModeratorNotice[];
    /** Sets `seen` of a notice, on all devices. */
    markSeen(id: string): Promise<void>;
    /**
     * Objects to a decision with at most 300 characters, so that moderators look again. It requires the notice's
     * `mayAnswer`, which is false afterwards.
     */
    answer(id: string, text: string): Promise<void>;
}
