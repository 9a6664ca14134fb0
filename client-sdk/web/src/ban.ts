/** What a banned user may still know of a group. */
import { create } from "@bufbuild/protobuf";
import type { Folkmoot } from "./client.ts";
import { asError, Code } from "./errors.ts";
import { GetBanSchema } from "./gen/folkmoot/v1/client_pb.ts";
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
  const value = create(GetBanSchema, { group: groupIdBytes(group) });
  try {
    const { name, reason, untilMs } = await client.request({ case: "getBan", value }, "ban");
    return { name, reason, until: Number(untilMs) || undefined };
  } catch (error) {
    if (asError(error).code === Code.NotFound) return undefined;
    throw error;
  }
}
