import type { AgeLimits, ExpiredData, RetentionReport } from "../answers.ts";

export const LIMITS = ["keep_seconds", "at_least_seconds", "dissolved_seconds"] as const;

/** In a busy cluster, more messages reach the age every second. This much growth needs no new confirmation. */
const TOLERATED_GROWTH = 1.1;

/** Proposed limits, and what they would have deleted when the nodes counted. */
export interface Proposal {
  readonly limits: AgeLimits;
  readonly expired: ExpiredData;
}

/**
 * Whether the limits may now delete more than their preview has shown, for example because a hold has ended.
 * A report about other limits says nothing about these, and the node refuses to enforce them anyway.
 */
export function isOutdated({ limits, expired: shown }: Proposal, { proposed, expired }: RetentionReport): boolean {
  if (proposed === null || LIMITS.some((name) => proposed[name] !== limits[name])) return false;
  return (
    expired.messages > shown.messages * TOLERATED_GROWTH ||
    expired.dissolved_groups > shown.dissolved_groups ||
    expired.held_groups < shown.held_groups ||
    expired.missing_shards.some((shard) => !shown.missing_shards.includes(shard))
  );
}
