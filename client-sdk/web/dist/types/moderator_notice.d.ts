/** What moderators tell the author and the reporters about a decision. This module does no I/O. */
import type { PrivateNotice } from "./gen/folkmoot/v1/entry_pb.js";
/** The reasons for a report, in the order of their numbers in the protocol, starting at 1. */
export declare const REPORT_REASONS: readonly ["spam", "harassment", "hate", "violence", "sexual", "illegal", "other"];
export type ReportReason = (typeof REPORT_REASONS)[number];
/** The decisions of moderators, in the order of their numbers in the protocol, starting at 1. */
declare const DECISIONS: readonly ["dismiss", "remove", "mute", "ban", "disable", "remove_all", "freeze", "dissolve", "lift"];
/**
 * What a moderator has decided. Reporters learn only `dismiss` or `acted`. For an author, `dismiss` means that the
 * decision stands despite their objection, and `lift` that it was taken back. A decision that this version does not
 * know is `acted`.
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
    /** The group's name. Empty for a direct chat, and in a notice about a person. */
    readonly name: string;
    /** True if the report was about this user, their message or their group. False if this user is a reporter. */
    readonly isAuthor: boolean;
    readonly decision: ModeratorDecision;
    /**
     * Why it was reported; set only for the author. `rule` means that a word list or the application's moderation webhook
     * has reported it.
     */
    readonly reason?: ReportReason | "rule";
    /** The end of a mute or a ban, if it has one. */
    readonly endsAt?: number;
    readonly mayAnswer: boolean;
    /** Whether the user has seen the notice, on any device. */
    readonly seen: boolean;
}
/** Whether this is the id of a user's private group. That id differs from the user's own only in its first letter. */
export declare const isSelfGroup: (group: string) => boolean;
/** Converts a private notice into a `ModeratorNotice`. Returns undefined for the notice of an admin or a bot. */
export declare function moderatorNoticeOf({ id, text, atMs, untilMs, about }: PrivateNotice): ModeratorNotice | undefined;
export {};
