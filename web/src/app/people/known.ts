/** The people whom the user knows: friends, partners of direct chats, members of common groups, and colleagues. */
import { useEffect, useState } from "react";
import { useChat, useConversations } from "../chat.ts";
import { useContacts } from "../friends/contacts.ts";
import { formerMembers } from "../group/members.ts";
import { useLoaded } from "../hooks.ts";
import { useNames } from "../names.ts";
import { t } from "../preferences.ts";
import { Role, type Conversation, type Folkmoot, type FoundUser, type Group, type Member, type MemberQuery } from "../sdk.ts";
import { useColleagues } from "../team/entries.ts";
import { bestFirst } from "./order.ts";
import { words } from "./texts.ts";

/** The groups with the latest messages, and the members of each, that the app reads. */
const GROUPS_MOST = 40;
const MEMBERS_MOST = 200;
/** The people whose chosen names it reads too. The others are found by their nicks. */
const NAMED_MOST = 1_000;
/** The server searches so many of the groups with more members, this long after the last key. */
const SEARCHED_MOST = 5;
const WAIT_MS = 250;
/** The closeness of those who only share a large group with the user. */
const STRANGER = 5;

export interface KnownPerson extends FoundUser {
  readonly isFriend: boolean;
  /** The name of a common group. */
  readonly group: string | undefined;
}

interface Circle {
  readonly group: Conversation;
  readonly members: readonly Member[];
  readonly hasMore: boolean;
}

/** Leaves out the groups that do not answer. */
async function readCircles(client: Folkmoot, groups: readonly Conversation[], query: MemberQuery): Promise<Circle[]> {
  const answers = await Promise.allSettled(groups.map(async (group) => {
    const { members, next } = await client.findMembers(group.group, { ...query, limit: MEMBERS_MOST });
    return { group, members, hasMore: next !== undefined };
  }));
  return answers.flatMap((answer) => (answer.status === "fulfilled" ? [answer.value] : []));
}

/** What the last list knew. The next one shows it until the server has answered. */
const remembered = new WeakMap<Folkmoot, { circles: readonly Circle[]; admins: readonly Circle[]; names: ReadonlyMap<string, string> }>();

const largeOf = (circles: readonly Circle[]): Conversation[] => circles.filter(({ hasMore }) => hasMore).slice(0, SEARCHED_MOST).map(({ group }) => group);

function useCircles(text: string) {
  const { client } = useChat();
  const groups = useConversations().filter(({ peer }) => peer === undefined).slice(0, GROUPS_MOST);
  useLoaded(async () => {
    const circles = await readCircles(client, groups, {});
    const admins = (await Promise.all([Role.OWNER, Role.ADMIN].map((role) => readCircles(client, largeOf(circles), { role })))).flat();
    const smallFirst = [...circles, ...admins].sort((a, b) => a.members.length - b.members.length);
    const users = new Set(smallFirst.flatMap(({ members }) => members.map(({ user }) => user)));
    remembered.set(client, { circles, admins, names: await client.people.get([...users].slice(0, NAMED_MOST)) });
  }, `${groups.length} ${client.state}`);
  const { circles = [], admins = [], names } = remembered.get(client) ?? {};
  const [searched, setSearched] = useState<readonly Circle[]>([]);
  const large = largeOf(circles);
  useEffect(() => {
    if (text === "" || large.length === 0) return;
    let isCurrent = true;
    const timer = setTimeout(() => void readCircles(client, large, { prefix: text }).then((found) => isCurrent && setSearched(found)), WAIT_MS);
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [client, text, large.length]);
  const small = circles.filter(({ hasMore }) => !hasMore).sort((a, b) => a.members.length - b.members.length);
  return { small, admins, strangers: [...circles.filter(({ hasMore }) => hasMore), ...searched], names };
}

/** The known people whose names contain `text`, the best ones first. It leaves out those whom it has met in the group `outside`, unless they have left. */
export function useKnownPeople(text: string, outside?: Group): readonly KnownPerson[] {
  const cache = useNames();
  const contacts = useContacts();
  const conversations = useConversations();
  const wanted = text.trim();
  const { small, admins, strangers, names } = useCircles(wanted);
  const colleagues = useColleagues(wanted).found?.entries ?? [];
  // Whom the app meets first is closer to the user.
  const met = new Map<string, { closeness: number; group: string | undefined; nicks: string[] }>();
  const meet = (user: string, closeness: number, nick: string, group?: string): void => {
    const person = met.get(user) ?? { closeness, group, nicks: [] };
    person.nicks.push(nick);
    met.set(user, person);
  };
  for (const { user, relation, name } of contacts.list) if (relation === "friend") meet(user, 0, name);
  for (const { peer, name } of conversations) if (peer !== undefined) meet(peer, 1, name);
  for (const { group, members } of small) for (const { user, nick } of members) meet(user, 2 + members.length / (MEMBERS_MOST + 1), nick, group.name);
  for (const { group: { last, name } } of strangers) if (last?.sender) meet(last.sender, 3, last.nick, name);
  for (const { group, members } of admins) for (const { user, nick } of members) meet(user, 3, nick, group.name);
  for (const { user, name } of colleagues) meet(user, 4, name);
  for (const { group, members } of strangers) for (const { user, nick } of members) meet(user, STRANGER, nick, group.name);
  const former = outside && formerMembers(outside);
  for (const { group, members } of [...small, ...admins, ...strangers]) if (group.group === outside?.id) for (const { user } of members) if (!former?.has(user)) met.delete(user);
  const people = [...met].flatMap(([user, { closeness, group, nicks }]) => {
    const { remark, blocked } = contacts.get(user);
    const all = [remark, cache.known(user), names?.get(user), ...nicks].filter((name): name is string => Boolean(name));
    if (user === cache.me || blocked || cache.isDisabled(user, false)) return [];
    return [{ user, name: all[0] ?? t.unknownPerson, names: all, isFriend: closeness === 0, group, closeness }];
  });
  // Without a text, the strangers are only the first of the alphabet.
  const close = wanted === "" ? people.filter(({ closeness }) => closeness < STRANGER) : [];
  return bestFirst(close.length > 0 ? close : people, wanted);
}

/** Whom the user means who submits a text: the person who signs in so, or else the only known one who fits. */
export async function meantBy(client: Folkmoot, text: string, fitting: readonly KnownPerson[]): Promise<FoundUser> {
  const found = await client.people.find(text);
  if (found !== undefined) return { user: found.user, name: found.name || text };
  const [only, second] = fitting;
  if (only === undefined) throw new Error(t.nobodyFound(text));
  if (second !== undefined) throw new Error(words().chooseOne);
  return only;
}
