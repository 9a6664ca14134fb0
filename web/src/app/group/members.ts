/**
 * Finds the members of a group. For a large group, `group.members` has only a few, and the others are requested on
 * demand.
 */
import { type Entry, type Group, isEncrypted, type Member, type MemberPage, type MemberQuery, Role } from "../sdk.ts";
import type { HistoryWindow } from "../sdk_extras.ts";

/** Number of newest entries that are scanned for senders. */
const SCANNED_ENTRIES = 1_000;
/** Maximum number of members from searches that the page caches for each group. */
const FOUND_MOST = 2_000;
/** Delay between the last keystroke and the search request. */
export const SEARCH_WAIT_MS = 120;

/**
 * The members that searches have found, by group and user id, the latest last. `seq` is the group's head at the time of
 * the request.
 */
const found = new WeakMap<Group, Map<string, Member & { readonly seq: number }>>();

/** Searches for members on the server, and caches the results for `knownMembers`. */
export async function findMembers(group: Group, query: MemberQuery): Promise<MemberPage> {
  const { seq } = group.head;
  const page = await group.findMembers(query);
  const known = found.get(group) ?? new Map();
  found.set(group, known);
  for (const member of page.members) {
    known.delete(member.user);
    known.set(member.user, { ...member, seq });
  }
  for (const user of [...known.keys()].slice(0, -FOUND_MOST)) known.delete(user);
  return page;
}

const latestEntries = (group: Group): readonly Entry[] => group.entries.slice(-SCANNED_ENTRIES);

/** The part of the history that a group's timeline shows while the user has scrolled far back. */
export const shownWindows = new WeakMap<Group, HistoryWindow>();

/** The entries that the timeline shows: those of its history window, or else the newest ones. */
export const shownEntries = (group: Group): readonly Entry[] =>
  shownWindows.get(group)?.messages.map(({ entry }) => entry) ?? latestEntries(group);

/**
 * The nicks of the users who appear in the newest entries, by user id. Undefined means that a user's last entry says
 * that they left, and no later search has found them.
 */
function nicksInLog(group: Group): Map<string, string | undefined> {
  const nicks = new Map<string, string | undefined>();
  for (const { seq, kind, sender, subject, nick, text, header } of latestEntries(group)) {
    const user = subject || sender;
    const row = found.get(group)?.get(user);
    if (kind === "leave" || kind === "ban") nicks.set(user, row !== undefined && row.seq >= seq ? row.nick : undefined);
    else if (kind === "join" || kind === "rename") nicks.set(user, text || nick);
    else if (header.countable) nicks.set(sender, nick);
  }
  nicks.delete("");
  return nicks;
}

/**
 * The members whom the page knows without a request, by user id, including recent senders and results of earlier
 * searches.
 */
export function knownMembers(group: Group): ReadonlyMap<string, Member> {
  if (group.hasAllMembers) return group.members;
  const known = new Map<string, Member>(found.get(group));
  for (const [user, nick] of nicksInLog(group)) {
    if (nick === undefined) known.delete(user);
    else if (!known.has(user)) known.set(user, { user, nick, role: Role.MEMBER });
  }
  for (const [user, member] of group.members) known.set(user, member);
  return known;
}

/** The ids of the users who have left the group, as far as the newest entries show it. */
export const formerMembers = (group: Group): ReadonlySet<string> =>
  new Set([...nicksInLog(group)].flatMap(([user, nick]) => (nick === undefined ? [user] : [])));

/** False if the user is known to be no member. */
export function mayBeMember(group: Group, user: string): boolean {
  if (group.members.has(user) || group.hasAllMembers) return group.members.has(user);
  return !formerMembers(group).has(user);
}

/**
 * Whether finding a member needs a search on the server. Never in an encrypted conversation: those are small, and the
 * server must not learn what the user types there.
 */
export const needsSearch = (group: Group): boolean => !group.hasAllMembers && !isEncrypted(group.id);
