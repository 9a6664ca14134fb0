/** The known people whom the user can add or invite to a group. */
import { findMembers, knownMembers, needsSearch } from "../group/members.ts";
import { useLoaded } from "../hooks.ts";
import type { Group } from "../sdk.ts";
import { type KnownPerson, useKnownPeople } from "./known.ts";

/** The members of a group of up to this size are all read. In a larger one, the list can offer somebody who is in it. */
const READ_MOST = 2_000;
const PAGE = 500;

async function readMembers(group: Group): Promise<void> {
  let page: Uint8Array | undefined = new Uint8Array();
  for (let read = 0; page !== undefined && read < READ_MOST; read += PAGE) {
    ({ next: page } = await findMembers(group, { page, limit: PAGE }));
  }
}

/** Those whose names contain `text`. The members of a large group are read only once the list `isShown`. */
export function useOutsiders(group: Group, text: string, isShown: boolean): readonly KnownPerson[] {
  const asks = isShown && needsSearch(group) && (group.memberCount ?? Infinity) <= READ_MOST;
  useLoaded(async () => asks && readMembers(group), `${group.id} ${asks}`);
  const members = knownMembers(group);
  return useKnownPeople(text, group.id).filter(({ user }) => !members.has(user));
}
