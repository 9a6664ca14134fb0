/** Warns that invitations end when their creator leaves the group, or is no longer an admin. */
import { useLoaded } from "../hooks.ts";
import type { Group } from "../sdk.ts";
import { words } from "./texts.ts";

/** Counts the links and personal invitations of a member that end with this change. */
export async function countEnding(group: Group, user: string | undefined, change: "leave" | "demote"): Promise<number> {
  const own = (await group.invites.list()).filter(({ by }) => by === user);
  const { open, rules } = group.knownSettings ?? {};
  // Where all members invite, only the links that create accounts need an admin.
  const keepsOthers = change === "demote" && (open === true || rules?.membersAdd === true);
  return own.filter(({ accounts }) => accounts || !keepsOthers).length;
}

/** Returns the help of a confirmation, with a warning if the member's departure ends invitations. */
export function useDepartureHelp(group: Group, user: string | undefined, help: string | undefined): string | undefined {
  const { value: count = 0 } = useLoaded(() => countEnding(group, user, "leave"), `${group.id} ${user}`);
  if (count === 0) return help;
  const warning = user === group.me ? words().ownEnding(count) : words().ending(count);
  return help === undefined ? warning : `${help} ${warning}`;
}
