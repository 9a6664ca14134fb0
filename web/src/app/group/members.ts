/** Finds the members of a group. Of a large one, `group.members` has only a few: the others are asked for on demand. */
import { type Entry, type Group, isEncrypted, type Member, type MemberPage, type MemberQuery, Role } from "../sdk.ts";
import type { HistoryWindow } from "../sdk_extras.ts";

/** The newest entries, among which the writers are looked for. */
const LOOKED_AT = 1_000;
/** Members of a group whom the page remembers from searches. */
const FOUND_MOST = 2_000;
/** Time after the last key until the server gets the question. */
export const SEARCH_WAIT_MS = 120;

/** The latest one is last. `seq` is that of the group when the page asked. */
const found = new WeakMap<Group, Map<string, Member & { readonly seq: number }>>();

/** Asks the server. The page then knows these members. */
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

const latestEntries = (group: Group): readonly Entry[] => group.entries.slice(-LOOKED_AT);

/** What the timeline of a group shows while the user is far back in the history. */
export const shownWindows = new WeakMap<Group, HistoryWindow>();

/** The entries whose writers the user has before them. */
export const shownEntries = (group: Group): readonly Entry[] =>
  shownWindows.get(group)?.messages.map(({ entry }) => entry) ?? latestEntries(group);

/** The nicks of those whom the newest entries show. Undefined: the last one says that they have left, and no later search has found them. */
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

/** The members whom the page knows without a request, by user id: also those who have written, or were found before. */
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

/** Those who have left, as far as the newest entries show it. */
export const formerMembers = (group: Group): ReadonlySet<string> =>
  new Set([...nicksInLog(group)].flatMap(([user, nick]) => (nick === undefined ? [user] : [])));

/** False if the user is known to be no member. */
export function mayBeMember(group: Group, user: string): boolean {
  if (group.members.has(user) || group.hasAllMembers) return group.members.has(user);
  return !formerMembers(group).has(user);
}

/** The server must not get what the user types into an encrypted conversation. Those are small. */
export const needsSearch = (group: Group): boolean => !group.hasAllMembers && !isEncrypted(group.id);
