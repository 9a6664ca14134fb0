/** What moderators tell the author and the reporters about a decision. This module does no I/O. */
import type { PrivateNotice } from "./gen/folkmoot/v1/entry_pb.ts";
import { groupIdText, hex } from "./ids.ts";

/** The reasons for a report, in the order of their numbers in the protocol, starting at 1. */
export const REPORT_REASONS = ["spam", "harassment", "hate", "violence", "sexual", "illegal", "other"] as const;
export type ReportReason = (typeof REPORT_REASONS)[number];

/** The decisions of moderators, in the order of their numbers in the protocol, starting at 1. */
const DECISIONS = ["dismiss", "remove", "mute", "ban", "disable", "remove_all", "freeze", "dissolve", "lift"] as const;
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
export const isSelfGroup = (group: string): boolean => group.startsWith("s");

function subjectOf(group: string, seq: number): Pick<ModeratorNotice, "about" | "group" | "seq" | "user"> {
  if (isSelfGroup(group)) return { about: "person", user: `u${group.slice(1)}` };
  return seq === 0 ? { about: "group", group } : { about: "message", group, seq };
}

/** Converts a private notice into a `ModeratorNotice`. Returns undefined for the notice of an admin or a bot. */
export function moderatorNoticeOf({ id, text, atMs, untilMs, about }: PrivateNotice): ModeratorNotice | undefined {
  if (about === undefined) return undefined;
  const { name, isAuthor, mayAnswer, seen } = about;
  const reasons = [...REPORT_REASONS, "rule"] as const;
  return {
    id: hex(id),
    text,
    time: Number(atMs),
    until: Number(untilMs),
    ...subjectOf(groupIdText(about.group), Number(about.seq)),
    name,
    isAuthor,
    decision: DECISIONS[about.decision - 1] ?? "acted",
    ...(about.reason > 0 && { reason: reasons[about.reason - 1] ?? "other" }),
    ...(about.untilMs > 0n && { endsAt: Number(about.untilMs) }),
    mayAnswer,
    seen,
  };
}
