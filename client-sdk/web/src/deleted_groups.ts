/** Finds out which groups were deleted, so that the client drops their messages. */
import { groupIdBytes, groupIdText } from "./ids.ts";
import { NAMED_GROUPS } from "./limits.ts";
import type { Session } from "./session.ts";

/**
 * Calls `forget` for each of `groups` that was deleted. A group can be missing for other reasons, and the device may then
 * have the only copy that its user can read: the user has left, or the operator has restored an older backup.
 */
export function forgetIfDeleted(session: Session, groups: readonly string[], forget: (group: string) => void): void {
  const ask = async (): Promise<void> => {
    for (let from = 0; from < groups.length; from += NAMED_GROUPS) {
      const value = { groups: groups.slice(from, from + NAMED_GROUPS).map(groupIdBytes), onlyDeleted: true };
      const { deleted } = await session.request({ case: "listGroups", value }, "groups");
      for (const group of deleted) forget(groupIdText(group));
    }
  };
  ask().catch(() => {}); // opening the group asks again
}
