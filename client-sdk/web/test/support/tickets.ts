/** Many groups on a real node, made without opening them. */
import { create, toBinary } from "@bufbuild/protobuf";
import type { Folkmoot } from "../../src/client.ts";
import { readEntry } from "../../src/entry.ts";
import { asError } from "../../src/errors.ts";
import { CreateGroupSchema, HistorySchema, SendSchema } from "../../src/gen/folkmoot/v1/client_pb.ts";
import { ContentSchema, JoinBodySchema, Kind } from "../../src/gen/folkmoot/v1/entry_pb.ts";
import { groupIdBytes, groupIdText, newClientMsgId, userIdBytes } from "../../src/ids.ts";
import type { Reply, ReplyCase, Request } from "../../src/session.ts";
import { range } from "./harness.ts";

/** The flags of a node on which one user may make them. */
export const HIGH_LIMITS = ["groups-daily", "adds-daily", "added-daily", "sends-burst"].flatMap((key) => [
  `--${key}`,
  "1000000",
]);

async function request<K extends ReplyCase>(client: Folkmoot, wanted: Request, expect: K): Promise<Reply<K>> {
  for (;;) {
    try {
      return await client.request(wanted, expect);
    } catch (error) {
      if (!asError(error).temporary) throw error;
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  }
}

const newId = (client: Folkmoot) => newClientMsgId(client.welcome?.stamp ?? 0n);

/** Calls `work` for each item, for several at once. */
export async function forEach<T>(items: readonly T[], work: (item: T) => Promise<unknown>): Promise<void> {
  const left = items.values();
  await Promise.all(
    range(1, 16).map(async () => {
      for (const item of left) await work(item);
    }),
  );
}

export async function createGroups(owner: Folkmoot, count: number, member?: string): Promise<string[]> {
  const ids: string[] = [];
  await forEach(range(1, count), async () => {
    const value = create(CreateGroupSchema, { name: "ticket", nick: "owner", clientMsgId: newId(owner) });
    const { group } = await request(owner, { case: "createGroup", value }, "groupCreated");
    ids.push(groupIdText(group));
    if (member === undefined) return;
    const body = toBinary(JoinBodySchema, create(JoinBodySchema, { nick: "bot" }));
    const join = create(SendSchema, {
      group,
      kind: Kind.JOIN,
      subject: userIdBytes(member),
      body,
      clientMsgId: newId(owner),
    });
    await request(owner, { case: "send", value: join }, "sent");
  });
  return ids;
}

export async function say(client: Folkmoot, group: string, text: string): Promise<void> {
  const body = toBinary(ContentSchema, create(ContentSchema, { text }));
  const value = create(SendSchema, {
    group: groupIdBytes(group),
    kind: Kind.MESSAGE,
    body,
    clientMsgId: newId(client),
  });
  await request(client, { case: "send", value }, "sent");
}

/** The texts that the member with the nick "bot" has written, from the server's log. */
export async function answersIn(client: Folkmoot, group: string): Promise<string[]> {
  const value = create(HistorySchema, { group: groupIdBytes(group) });
  const { entries } = await request(client, { case: "history", value }, "log");
  return entries
    .map(readEntry)
    .filter(({ kind, nick }) => kind === "message" && nick === "bot")
    .map(({ text }) => text);
}
