/** Reads all members of a large group, for those who look for somebody. Afterwards `knownMembers` has them. */
import type { Group } from "../sdk.ts";
import { findMembers, needsSearch } from "./members.ts";

/** Maximum size of a group whose members are all read. */
const READ_MOST = 2_000;
const PAGE = 500;

const reads = new WeakMap<Group, Promise<void>>();

async function readMembers(group: Group): Promise<void> {
  if (!needsSearch(group) || (group.memberCount ?? Infinity) > READ_MOST) return;
  let page: Uint8Array | undefined = new Uint8Array();
  for (let read = 0; page !== undefined && read < READ_MOST; read += PAGE) {
    ({ next: page } = await findMembers(group, { page, limit: PAGE }));
  }
}

/** Reads the members of a group once. Only a failed read is repeated. */
export function readMembersOnce(group: Group): Promise<void> {
  const read = reads.get(group) ?? readMembers(group);
  reads.set(group, read);
  read.catch(() => reads.delete(group));
  return read;
}
