/** Connects the outbox of a group with the session and the store. */
import { asError, FolkmootError, LocalCode } from "./errors.ts";
import type { Sent } from "./gen/folkmoot/v1/client_pb.ts";
import type { GroupOptions } from "./group_types.ts";
import { groupIdText, newClientMsgId } from "./ids.ts";
import { Outbox, type Outgoing } from "./outbox.ts";
import { keptMessageOf, sendOf } from "./posts.ts";
import type { Session } from "./session.ts";

export interface GroupOutboxHooks {
  session(): Session | undefined;
  /** Throws while the client is disconnected. */
  need(): Session;
  /** The newest seq that the timeline has. */
  tip(): number;
  changed(): void;
}

export function outboxOf(bytes: Uint8Array, options: GroupOptions, hooks: GroupOutboxHooks): Outbox {
  const { store, deferred, random } = options;
  const group = groupIdText(bytes);
  const transmit = async (item: Outgoing): Promise<Sent> => {
    try {
      const sent = await hooks.need().request({ case: "send", value: sendOf(bytes, item) }, "sent");
      if (!sent.accepted && item.clientMsgId !== undefined)
        deferred.committed(group, item.clientMsgId, Number(sent.seq));
      // The reply can arrive before or after the entry itself.
      queueMicrotask(() => outbox.covered(hooks.tip()));
      return sent;
    } catch (thrown) {
      const error = asError(thrown);
      if (hooks.session()?.alive) throw error;
      // The outbox sends the message again in the next session, with the same id.
      throw new FolkmootError(LocalCode.Disconnected, "disconnected", error.message, true);
    }
  };
  const outbox: Outbox = new Outbox({
    newId() {
      const session = hooks.session();
      return session && newClientMsgId(session.stamp);
    },
    transmit,
    changed: hooks.changed,
    keep: async (id, item) => store?.keepMessage(keptMessageOf(id, group, item)),
    recall: (clientMsgId) => deferred.recall(group, clientMsgId),
    forget: (id) => void store?.deleteMessage(id),
    random,
  });
  return outbox;
}
