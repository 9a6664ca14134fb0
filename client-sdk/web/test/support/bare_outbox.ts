/** An outbox without a client, whose server is a function. */
import assert from "node:assert/strict";
import { NO_EXTRAS } from "../../src/attachments.ts";
import { Outbox, type OutboxHooks } from "../../src/outbox.ts";
import type { NewPacket } from "../../src/packets.ts";
import type { Session } from "../../src/session.ts";
import type { Store } from "../../src/store/store.ts";
import { GROUP } from "./harness.ts";

export function bareOutbox(transmit: OutboxHooks["transmit"], store?: Store) {
  const outbox = new Outbox(store, {
    ...{ transmit, tip: () => Infinity, serves: () => true, leads: () => true, random: () => 0 },
    ...{ hasHistory: async () => true, added() {}, changed() {}, upload: () => assert.fail("no files") },
  });
  const message = { ...NO_EXTRAS, data: "", action: false, mentions: [], replyTo: undefined, thread: undefined };
  const post = (content: { text: string; packet?: NewPacket | undefined }) =>
    outbox.add(GROUP, { ...message, kind: "message", ...content });
  return {
    outbox,
    send: (text: string) => post({ text }),
    post,
    connect: (features: string[] = []) => outbox.attach({ alive: true, stamp: 1n, welcome: { features } } as Session),
  };
}
