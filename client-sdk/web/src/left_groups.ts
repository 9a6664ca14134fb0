/** Deletes the stored messages of groups that the user is no longer in, such as deleted groups. */
import { groupIdBytes, groupIdText } from "./ids.ts";
import { NAMED_GROUPS } from "./limits.ts";
import type { Session } from "./session.ts";
import type { Store } from "./store/store.ts";

/** A group can be missing from a list for other reasons, so this asks for the `gone` ones by their ids. */
export async function forgetLeftGroups(session: Session, store: Store, gone: string[]): Promise<void> {
  while (gone.length > 0) {
    const asked = gone.splice(0, NAMED_GROUPS);
    const { groups, withheld } = await session.request({ case: "listGroups", value: { groups: asked.map(groupIdBytes) } }, "groups");
    const listed = groups.map(({ group }) => groupIdText(group));
    for (const group of asked) if (withheld === 0 && !listed.includes(group)) void store.forget(group);
  }
}
