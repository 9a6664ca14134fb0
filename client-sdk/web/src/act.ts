/** Sends entries that change something, such as a join or a ban. Each call is one attempt. */
import { create, type DescMessage, type MessageInitShape, toBinary } from "@bufbuild/protobuf";
import { whenOpen } from "./first_session.ts";
import { SendSchema } from "./gen/folkmoot/v1/client_pb.ts";
import type { Kind } from "./gen/folkmoot/v1/entry_pb.ts";
import { newClientMsgId, userIdBytes } from "./ids.ts";
import type { Session } from "./session.ts";

export interface Act {
  /** Id of the user that the entry acts on. */
  user?: string;
  /** Seq of the entry that this entry acts on. */
  target?: number;
  body?: Uint8Array;
  /** User ids. */
  mentions?: readonly string[] | undefined;
  removedMentions?: readonly string[] | undefined;
  removesMentionOfAll?: boolean | undefined;
  /** For an edit of only the text: the seq from which it repeats the rest. */
  basedOn?: number;
  /** For an entry that is sent until a server answers. Default: a new one. */
  clientMsgId?: Uint8Array | undefined;
}

/** Encodes the body of an entry. */
export const encodeBody = <Schema extends DescMessage>(schema: Schema, fields: MessageInitShape<Schema>): Uint8Array =>
  toBinary(schema, create(schema, fields));

/** Returns the seq of the new entry; 0 if the command makes no entry. */
export async function act(session: Session, group: Uint8Array, kind: Kind, what: Act = {}): Promise<number> {
  const value = create(SendSchema, {
    group,
    clientMsgId: what.clientMsgId ?? newClientMsgId((await whenOpen(session)).stamp),
    kind,
    target: BigInt(what.target ?? 0),
    subject: what.user === undefined ? new Uint8Array() : userIdBytes(what.user),
    body: what.body ?? new Uint8Array(),
    mentions: what.mentions?.map(userIdBytes) ?? [],
    removedMentions: what.removedMentions?.map(userIdBytes) ?? [],
    removesMentionOfAll: what.removesMentionOfAll ?? false,
    basedOn: BigInt(what.basedOn ?? 0),
  });
  const sent = await session.request({ case: "send", value }, "sent");
  return Number(sent.seq);
}
