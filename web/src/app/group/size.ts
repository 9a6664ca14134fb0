/** Tells large groups from small ones. In a large one, whatever each viewer asks for is asked for thousands of times. */
import type { Group } from "../sdk.ts";

/** With more members, servers send neither read cursors nor typing, but the names and pictures of senders. */
export const SMALL_GROUP_MOST = 200;

/** False until a server has told the number of members. */
export const isLarge = (group: Group): boolean => (group.memberCount ?? 0) > SMALL_GROUP_MOST;

/** With room for more members, joins make no entries. Departures do, but alone they would mislead. */
export const SILENT_JOINS_ABOVE = 2_000;
