/** Finds members by name: first recent senders, admins and the user's contacts, then the results from the server. */
import type { Chat } from "../chat.ts";
import { readMembersOnce } from "../group/all_members.ts";
import { findMembers, knownMembers, needsSearch, SEARCH_WAIT_MS } from "../group/members.ts";
import { isLarge } from "../group/size.ts";
import { dayAndTime, t } from "../preferences.ts";
import { type Entry, type Group, type Member, type MemberPage, Role } from "../sdk.ts";
import { bestFirst, type Candidate } from "./order.ts";
import { words } from "./texts.ts";

/** Maximum number of user ids in one request. */
export const NAMED_MOST = 100;
/**
 * Maximum size of a group for which a search fetches all members' names. In larger groups, it knows only the nicks, and
 * the names that were on screen.
 */
const ASKED_MEMBERS_MOST = 500;
/**
 * Maximum number of result pages per search. For each page, a server scans 10,000 nicks for matches in words after the
 * first.
 */
const PAGES_MOST = 3;
const ID_SUFFIX_LENGTH = 4;

export interface FoundMember extends Member, Candidate {
  /** Tells apart the members who have the same name. */
  readonly hint: string | undefined;
}

/** Friends and the partners of direct chats, by user id. */
function contactsOf({ client, names }: Chat): Map<string, Candidate & { readonly user: string }> {
  const { contacts } = client.people;
  const friends = contacts.list.filter(({ relation }) => relation === "friend");
  const peers = client.conversations.list.flatMap(({ peer, name }) => (peer ? [{ user: peer, name }] : []));
  return new Map(
    [...peers, ...friends]
      .filter(({ user }) => !contacts.get(user).blocked)
      .map(({ user, name }) => [
        user,
        { user, name, names: [name, names.known(user) ?? "", names.shown(user) ?? ""], closeness: 0 },
      ]),
  );
}

/** The known members whose names contain `wanted`, best match first. `entries` show who has written recently. */
export function membersFor(chat: Chat, group: Group, wanted: string, entries: readonly Entry[]): FoundMember[] {
  const { names } = chat;
  const contacts = contactsOf(chat);
  const written = new Map<string, Entry>();
  for (const entry of entries) if (entry.header.countable) written.set(entry.sender, entry);
  const asksAll = (group.memberCount ?? 0) <= ASKED_MEMBERS_MOST;
  const known = [...knownMembers(group).values()].map((member) => {
    const { user, nick, role } = member;
    const name = names.known(user) ?? nick;
    const shown = (asksAll ? names.get(user, isLarge(group)) : names.shown(user)) ?? name;
    const closeness = -(written.get(user)?.seq ?? 0) || (role >= Role.ADMIN ? 1 : contacts.has(user) ? 2 : 3);
    return { ...member, name, shown, names: [nick, name, shown], closeness };
  });
  const found = bestFirst(known, wanted);
  const counts = new Map<string, number>();
  for (const { name } of found) counts.set(name, (counts.get(name) ?? 0) + 1);
  const hintOf = ({ user, role, name, shown }: (typeof found)[number]): string => {
    const time = written.get(user)?.time;
    const isFriend = chat.client.people.contacts.get(user).relation === "friend";
    const parts = [
      shown !== name && shown,
      role >= Role.ADMIN && t.admin,
      isFriend && words().friend,
      time !== undefined && words().wrote(dayAndTime(time)),
    ];
    return parts.filter(Boolean).join(" · ");
  };
  const hinted = found.map((one) => ({ ...one, hint: (counts.get(one.name) !== 1 && hintOf(one)) || undefined }));
  const alike = new Map<string, number>();
  const keyOf = ({ name, hint }: FoundMember): string => `${name}\n${hint}`;
  for (const one of hinted) alike.set(keyOf(one), (alike.get(keyOf(one)) ?? 0) + 1);
  // Members who still look the same are told apart by the end of their id.
  return hinted.map((one) =>
    alike.get(keyOf(one)) === 1
      ? one
      : { ...one, hint: `${one.hint ?? ""} #${one.user.slice(-ID_SUFFIX_LENGTH)}`.trim() },
  );
}

/**
 * Searches on the server after a pause in the typing: for the matching senders of `entries` and contacts, and for up to
 * `limit` other members. Calls `onFound` whenever `membersFor` may know more, and `onEnd` when all responses have
 * arrived. Returns a function that cancels the search.
 */
export function search(
  chat: Chat,
  group: Group,
  wanted: string,
  entries: readonly Entry[],
  limit: number,
  onFound: () => void,
  onEnd?: () => void,
): () => void {
  let isCurrent = true;
  const byId = async (): Promise<void> => {
    const known = knownMembers(group);
    const close = contactsOf(chat);
    // Those who wrote far back in the history may have left since.
    for (const { seq, sender: user, nick, header } of entries) {
      if (!header.countable || user === "") continue;
      close.set(user, { user, name: nick, names: [nick, chat.names.shown(user) ?? ""], closeness: -seq });
    }
    const unknown = [...close.values()].filter(({ user }) => !known.has(user));
    const users = bestFirst(unknown, wanted).map(({ user }) => user);
    if (users.length > 0) await findMembers(group, { users: users.slice(0, NAMED_MOST) });
  };
  const byNick = async (): Promise<void> => {
    let page: Uint8Array | undefined = new Uint8Array();
    for (let pages = 0, count = 0; isCurrent && page !== undefined && pages < PAGES_MOST && count < limit; pages++) {
      const found: MemberPage = await findMembers(group, { prefix: wanted, limit, page });
      count += found.members.length;
      page = found.next;
      onFound();
    }
  };
  const ask = (): void => {
    if (!needsSearch(group)) {
      onEnd?.();
      return;
    }
    // An empty text skips the search by nick, which would only return the alphabetically first members.
    const searches = wanted === "" ? [byId()] : [byId(), byNick()];
    // Servers find neither the middle of a word, nor a name that differs from the nick.
    if (wanted !== "" && isLarge(group)) searches.push(readMembersOnce(group));
    // Without an answer, the known members are shown.
    void Promise.allSettled(searches.map((one) => one.then(onFound))).then(() => isCurrent && onEnd?.());
  };
  const timer = setTimeout(ask, needsSearch(group) ? SEARCH_WAIT_MS : 0);
  return () => {
    isCurrent = false;
    clearTimeout(timer);
  };
}
