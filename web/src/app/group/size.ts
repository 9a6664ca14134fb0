/**
 * Tells large groups from small ones. In a large group, a request that every viewer makes is sent thousands of times.
 */
import type { Group } from "../sdk.ts";

/**
 * Maximum number of members of a small group. In larger groups, servers send neither read cursors nor typing signals,
 * but do send the names and pictures of senders.
 */
export const SMALL_GROUP_MOST = 200;

/** Whether the group has more than `SMALL_GROUP_MOST` members. False while their number is unknown. */
export const isLarge = (group: Group): boolean => (group.memberCount ?? 0) > SMALL_GROUP_MOST;

/**
 * In a group whose member limit is above this, joins create no entries. Departures do, but showing only those would
 * mislead.
 */
export const SILENT_JOINS_ABOVE = 2_000;
