/** What moderators tell the author and the reporters about a decision. This module does no I/O. */
import type { PrivateNotice } from "./gen/folkmoot/v1/entry_pb.ts";
import { groupIdText, hex } from "./ids.ts";

/** In the order of their numbers in the protocol, from 1. */
export const REPORT_REASONS = ["spam", "harassment", "hate", "violence", "sexual", "illegal", "other"] as const;
export type ReportReason = (typeof REPORT_REASONS)[number];

/** In the order of their numbers in the protocol, from 1. */
const DECISIONS = ["dismiss", "remove", "mute", "ban", "disable", "remove_all", "freeze", "dissolve", "lift"] as const;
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
export const isSelfGroup = (group: string): boolean => group.startsWith("s");

function subjectOf(group: string, seq: number): Pick<ModeratorNotice, "about" | "group" | "seq" | "user"> {
  if (isSelfGroup(group)) return { about: "person", user: `u${group.slice(1)}` };
  return seq === 0 ? { about: "group", group } : { about: "message", group, seq };
}

/** Undefined for the notice of an admin or a bot. */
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
