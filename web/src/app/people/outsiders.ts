/** The known people whom the user can add or invite to a group. */
import { readMembers } from "../group/all_members.ts";
import { knownMembers, needsSearch } from "../group/members.ts";
import { useLoaded } from "../hooks.ts";
import type { Group } from "../sdk.ts";
import { type KnownPerson, useKnownPeople } from "./known.ts";

/**
 * Those whose names contain `text`. The members of a large group are read only once the list `isShown`. If they are too
 * many for that, the list can offer one of them.
 */
export function useOutsiders(group: Group, text: string, isShown: boolean): readonly KnownPerson[] {
  const asks = isShown && needsSearch(group) && group.memberCount !== undefined;
  useLoaded(async () => asks && readMembers(group), `${group.id} ${asks}`);
  const members = knownMembers(group);
  return useKnownPeople(text, group.hasAllMembers ? undefined : group).filter(({ user }) => !members.has(user));
}
