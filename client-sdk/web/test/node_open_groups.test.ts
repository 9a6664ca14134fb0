/** Open groups that a real node does not send, or whose messages it takes back. */
import assert from "node:assert/strict";
import test, { after, before } from "node:test";
import { ACTIVE_GROUPS_MAX } from "../src/limits.ts";
import type { Socket } from "../src/session.ts";
import { eventually } from "./support/harness.ts";
import { idOf, RealNode } from "./support/real_node.ts";
import { createGroups, HIGH_LIMITS } from "./support/tickets.ts";

let node: RealNode;
before(async () => {
  node = await RealNode.start({ flags: HIGH_LIMITS });
});
after(() => node.stop());

test("a group is lost until the user becomes a member", async () => {
  const [ann, bob] = await Promise.all([node.connect("ann"), node.connect("bob")]);
  const anns = await ann.createGroup({ name: "closed", nick: "ann" });
  const bobs = bob.group(anns.id);
  const told: unknown[] = [];
  bobs.on("lost", (why) => told.push(why?.name));
  await eventually(() => bobs.lost !== undefined, "the refusal");
  await anns.moderation.add(idOf(bob), "bob");
  await eventually(() => bobs.lost === undefined && bobs.entries.length > 0, "the entries");
  assert.deepEqual(told, ["not_found", undefined]);
});

test("a message that has disappeared is not unread", async () => {
  const [cy, di] = await Promise.all([node.connect("cy"), node.connect("di")]);
  const cys = await cy.createGroup({ name: "timers", nick: "cy", open: true });
  const dis = await di.joinGroup(cys.id, "di");
  cys.send("stays");
  const seq = await cys.send("goes", { keepFor: 1_000 }).done;
  const last = await cys.send("stays too").done;
  await eventually(
    () => dis.view.get(last) !== undefined && dis.entries.every((entry) => entry.seq !== seq),
    "the timer",
  );
  assert.equal(dis.unread, 2);
  await dis.markRead(seq - 1);
  assert.equal(dis.unread, 1);
});

test("with too many open groups, a client reconnects, and the last group waits for a free place", async () => {
  const sockets: Socket[] = [];
  class WebSocket extends node.WebSocket {
    constructor(url: string) {
      super(url);
      sockets.push(this);
    }
  }
  const client = node.client({ token: await node.token("ed"), WebSocket });
  await client.ready;
  const ids = await createGroups(client, ACTIVE_GROUPS_MAX + 1);
  sockets[0]?.close();
  const groups = ids.map((id) => client.group(id));
  await eventually(
    () => groups.every(({ lost, readTo }) => (lost ?? readTo) !== undefined),
    "an answer for each group",
  );
  const [waiting, ...others] = groups.filter(({ lost }) => lost !== undefined);
  assert.deepEqual([client.state, sockets.length, others.length], ["online", 2, 0]);
  assert.match(waiting?.lost?.message ?? "", /at most 1000 active groups/);
  const seq = await waiting?.send("it can still send").done;
  client.closeGroup(ids.find((id) => id !== waiting?.id) ?? "");
  await eventually(() => waiting?.lost === undefined && waiting?.tip?.seq === seq, "the free place");
});
