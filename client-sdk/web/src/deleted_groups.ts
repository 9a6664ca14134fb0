/** Deletes the stored messages of deleted groups. */
import { groupIdBytes, groupIdText } from "./ids.ts";
import { NAMED_GROUPS } from "./limits.ts";
import type { Session } from "./session.ts";
import type { Store } from "./store/store.ts";

/**
 * Asks which of `groups` were deleted. A group can be missing for other reasons, and the device may then have the only
 * copy that its user can read: the user has left, or the operator has restored an older backup.
 */
export function forgetIfDeleted(session: Session, store: Store, groups: readonly string[]): void {
  const ask = async (): Promise<void> => {
    for (let from = 0; from < groups.length; from += NAMED_GROUPS) {
      const value = { groups: groups.slice(from, from + NAMED_GROUPS).map(groupIdBytes), onlyDeleted: true };
      const { deleted } = await session.request({ case: "listGroups", value }, "groups");
      for (const group of deleted) void store.forget(groupIdText(group));
    }
  };
  ask().catch(() => {}); // opening the group asks again
}
