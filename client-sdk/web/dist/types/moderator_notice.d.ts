/** What moderators tell the author and the reporters about a decision. This module does no I/O. */
import type { PrivateNotice } from "./gen/folkmoot/v1/entry_pb.js";
/** In the order of their numbers in the protocol, from 1. */
export declare const REPORT_REASONS: readonly ["spam", "harassment", "hate", "violence", "sexual", "illegal", "other"];
export type ReportReason = (typeof REPORT_REASONS)[number];
/** In the order of their numbers in the protocol, from 1. */
declare const DECISIONS: readonly ["dismiss", "remove", "mute", "ban", "disable", "remove_all", "freeze", "dissolve", "lift"];
/**
 * Reporters learn only `dismiss` or `acted`. For an author, `dismiss` means that the decision stands despite the answer,
 * and `lift` that it was taken back. A decision of a newer version is `acted`.
 */
export type ModeratorDecision = (typeof DECISIONS)[number] | "acted";
export interface ModeratorNotice {
    readonly id: string;
    /** The words of the moderator; may be empty. */
    readonly text: string;
    /** In milliseconds since 1970. */
    readonly time: number;
    /** When the notice expires. */
    readonly until: number;
    readonly about: "message" | "group" | "person";
    readonly group?: string;
    readonly seq?: number;
    /** Only in a notice about a person. */
    readonly user?: string;
    /** Of the group or the person; empty for a direct chat. */
    readonly name: string;
    /** This user was reported, or their message or group. Otherwise this user is a reporter. */
    readonly isAuthor: boolean;
    readonly decision: ModeratorDecision;
    /** Only for the author. `rule`: a word list or the application's check has reported it. */
    readonly reason?: ReportReason | "rule";
    /** The end of a mute or a ban, if it has one. */
    readonly endsAt?: number;
    readonly mayAnswer: boolean;
    /** On any device of the user. */
    readonly seen: boolean;
}
/** The id of a user's private group differs from that of the user only in its first letter. */
export declare const isSelfGroup: (group: string) => boolean;
/** Undefined for the notice of an admin or a bot. */
export declare function moderatorNoticeOf({ id, text, atMs, untilMs, about }: PrivateNotice): ModeratorNotice | undefined;
export {};
