/** The known people whom the user can add or invite to a group. */
import { useEffect, useReducer } from "react";
import { findMembers, knownMembers, needsSearch, SEARCH_WAIT_MS } from "../group/members.ts";
import type { Group } from "../sdk.ts";
import { type KnownPerson, useKnownPeople } from "./known.ts";
import { NAMED_MOST } from "./member_search.ts";

/**
 * Returns the known non-members whose names contain `text`. For a large group, it asks the server who of them is
 * already a member once the list `isShown`.
 */
export function useOutsiders(group: Group, text: string, isShown: boolean): readonly KnownPerson[] {
  const [, render] = useReducer((count: number) => count + 1, 0);
  const asks = needsSearch(group) && group.memberCount !== undefined;
  const all = useKnownPeople(text, group.hasAllMembers ? undefined : group);
  const people = asks ? all.slice(0, NAMED_MOST) : all;
  const ids = asks && isShown ? people.map(({ user }) => user).join(" ") : "";
  useEffect(() => {
    if (ids === "") return;
    // If the request fails, the list may offer somebody who is already a member.
    const ask = (): void => void findMembers(group, { users: ids.split(" ") }).then(render, () => {});
    const timer = setTimeout(ask, SEARCH_WAIT_MS);
    return () => clearTimeout(timer);
  }, [group, ids]);
  const members = knownMembers(group);
  return people.filter(({ user }) => !members.has(user));
}
