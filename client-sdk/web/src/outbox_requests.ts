/** The requests with which the records of the outbox reach a server. */
import { type Act, act, encodeBody } from "./act.ts";
import { dataFromWire } from "./app_data.ts";
import { asError, disconnected } from "./errors.ts";
import { JoinBodySchema, Kind } from "./gen/folkmoot/v1/entry_pb.ts";
import { groupIdBytes, hex } from "./ids.ts";
import { joinBy } from "./invites.ts";
import type { Answer } from "./outbox.ts";
import { type Anchor, ASKED, type Waiting } from "./outbox_records.ts";
import { sendOf } from "./posts.ts";
import type { RequestShape, Session } from "./session.ts";

/**
 * Makes one attempt to send a record. If several messages are sent together, `follows` is the client message id of the
 * one before it.
 */
export async function transmit(session: Session, record: Waiting, follows?: Uint8Array): Promise<Answer> {
  const { clientMsgId } = record;
  const group = groupIdBytes(record.group);
  const seq = BigInt("seq" in record ? record.seq : 0);
  const entry = async (kind: Kind, what?: Act): Promise<Answer> => ({
    seq: await act(session, group, kind, { ...what, clientMsgId }),
  });
  // The reply to a read mark can name a pause.
  const ask = (request: RequestShape) => session.request(request, "ok") as Promise<Answer>;
  switch (record.kind) {
    case "message": {
      if (record.packet !== undefined) {
        const value = {
          ...record.packet,
          cents: BigInt(record.packet.cents),
          group,
          clientMsgId: clientMsgId as Uint8Array,
        };
        return session.request({ case: "sendPacket", value }, "sent");
      }
      const value = sendOf(group, { ...record, clientMsgId, data: dataFromWire(record.data ?? "") });
      if (follows !== undefined) value.follows = follows;
      return session.request({ case: "send", value }, "sent");
    }
    case "edit": {
      if (record.body !== undefined)
        return entry(Kind.EDIT, { ...record.options, target: record.seq, body: record.body });
      // The edit waits if the module cannot be loaded now.
      const { editText } = await import("./edit_text.ts").catch((error) =>
        Promise.reject(disconnected(asError(error).message)),
      );
      return { seq: await editText(session, group, record.seq, record.text, record.options, clientMsgId) };
    }
    case "recall":
    case "cancel":
      return entry(Kind.RECALL, { target: record.seq });
    case "reaction":
      return ask({
        case: "reactTo",
        value: { group, seq, emoji: record.emoji, remove: !record.on },
      });
    case "vote":
      return ask({ case: "voteIn", value: { group, seq, choices: [...record.choices] } });
    case "mark": {
      const { mentionsTo } = record;
      return ask({
        case: "markRead",
        value: { group, seq, ...(mentionsTo !== undefined && { mentionsTo: BigInt(mentionsTo) }) },
      });
    }
    case "mentionMark":
      return ask({ case: "markMentions", value: { group, seqs: record.seqs.map(BigInt) } });
    case "threadMark": {
      const { root, follow, keepsMentions = false } = record;
      return ask({
        case: "markThread",
        value: {
          group,
          root: BigInt(root),
          read: seq,
          keepsMentions,
          ...(follow !== undefined && { follow }),
        },
      });
    }
    case "join": {
      const { nick, link, reason = "" } = record;
      if (link !== undefined) return { seq: (await joinBy(session, link, nick, reason)).asked ? ASKED : 0 };
      return entry(Kind.JOIN, { body: encodeBody(JoinBodySchema, { nick }) });
    }
    case "leave":
      return entry(Kind.LEAVE);
  }
}

/** Whether the server's log has this entry. True if it can no longer tell, because the entry has expired. */
export async function isInLog(session: Session, group: string, { seq, chain }: Anchor): Promise<boolean> {
  const value = { group: groupIdBytes(group), after: BigInt(seq), limit: 1 };
  const { head, covers, chainBefore, gone } = await session.request({ case: "history", value }, "log");
  if (head !== undefined && head.seq <= seq) return hex(head.chain) === chain;
  return gone || Number(covers?.from) !== seq + 1 || chainBefore.length === 0 || hex(chainBefore) === chain;
}
