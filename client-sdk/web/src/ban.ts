/** What a banned user may still know of a group. */
import type { Folkmoot } from "./client.ts";
import { unlessNotFound } from "./errors.ts";
import { groupIdBytes } from "./ids.ts";

export interface Ban {
  /** Name of the group. */
  readonly name: string;
  /** Why the user was banned. May be empty. */
  readonly reason: string;
  /** When the ban ends, in milliseconds since 1970. Undefined if it is permanent. */
  readonly until: number | undefined;
}

/** Reads the ban of this user from a group. Undefined if the user is not banned. */
export async function readBan(client: Folkmoot, group: string): Promise<Ban | undefined> {
  const ban = await client
    .request({ case: "getBan", value: { group: groupIdBytes(group) } }, "ban")
    .catch(unlessNotFound);
  return ban && { name: ban.name, reason: ban.reason, until: Number(ban.untilMs) || undefined };
}
