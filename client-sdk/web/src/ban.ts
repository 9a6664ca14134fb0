/** What a banned user may still know of a group. */
import { create } from "@bufbuild/protobuf";
import type { Folkmoot } from "./client.ts";
import { asError, Code } from "./errors.ts";
import { GetBanSchema } from "./gen/folkmoot/v1/client_pb.ts";
import { groupIdBytes } from "./ids.ts";

export interface Ban {
  /** Name of the group. */
  readonly name: string;
  /** May be empty. */
  readonly reason: string;
  /** In milliseconds since 1970; undefined: the ban has no end. */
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
