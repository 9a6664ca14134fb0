/** What a user does without a connection reaches a real node, also after a restart of the app. */
import assert from "node:assert/strict";
import test, { after, before } from "node:test";
import { hex } from "../src/ids.ts";
import { isInLog } from "../src/outbox_requests.ts";
import type { Session } from "../src/session.ts";
import { SqliteStore } from "../src/store/sqlite.ts";
import { eventually } from "./support/harness.ts";
import { Phone } from "./support/phone.ts";
import { RealNode } from "./support/real_node.ts";

let node: RealNode;
before(async () => {
  node = await RealNode.start();
});
after(() => node.stop());

test("changes of a visit without a connection leave with the next one, which opens no group", async (t) => {
  const phone = new Phone();
  t.after(() => phone.remove());
  const bob = await node.connect("bob");
  const [room, hall] = await Promise.all([
    bob.createGroup({ name: "room", nick: "bob", open: true }),
    bob.createGroup({ name: "hall", nick: "bob", open: true }),
  ]);
  const visit = (token: () => Promise<string>) => {
    const store = new SqliteStore(() => phone.expoSqlite("ann.db"));
    const client = node.client({ urls: [`ws://${node.local}/v1/ws`], token, store });
    const end = async () => {
      client.close();
      await store.close();
    };
    return { client, store, end };
  };
  const online = visit(() => node.token("ann"));
  const joined = await online.client.joinGroup(room.id, "ann");
  const [typo, wrong] = await Promise.all([joined.send("helo").done, joined.send("wrong").done]);
  const poll = await room.post({ poll: { question: "Tea?", options: ["yes", "no"] } }).done;
  await eventually(() => joined.tip?.seq === poll, "the poll");
  await online.end();

  const offline = visit(() => Promise.reject(new Error("no network")));
  const group = offline.client.group(room.id);
  await group.restored;
  void Promise.allSettled([
    ...[group.editText(typo, "hello"), group.moderation.recall(wrong), group.react(poll, "👍"), group.vote(poll, [1])],
    ...[group.markRead(), offline.client.joinBy(hall.id, "ann"), offline.client.group(hall.id).send("hi").done],
    offline.client.leaveGroup(hall.id),
  ]);
  await offline.end();

  const { client, store, end } = visit(() => node.token("ann"));
  const refused: unknown[] = [];
  client.on("notApplied", (event) => refused.push(event));
  const shown = () => {
    const [edited, recalled, voted] = [typo, wrong, poll].map((seq) => room.view.get(seq));
    const inHall = hall.view.messages.slice(-3).map(({ kind }) => kind);
    const read = room.cursors.get(group.me ?? "")?.seq;
    return [edited?.text, recalled?.recalled, voted?.reactions.length, voted?.poll?.options[1]?.votes, read, inHall];
  };
  const wanted = ["hello", true, 1, 1, poll, ["join", "message", "leave"]];
  await eventually(() => shown().join() === wanted.join(), "the changes").catch(() =>
    assert.deepEqual(shown(), wanted),
  );
  await eventually(async () => (await store.unsent()).length === 0, "an empty outbox");
  assert.deepEqual(refused, []);
  await end();
});

test("a node tells whether its log has an entry, at its end, before it and beyond it", async () => {
  const client = await node.connect("cy");
  const group = await client.createGroup({ name: "log", nick: "cy" });
  const [first, last] = [await group.send("one").done, await group.send("two").done];
  await eventually(() => group.tip?.seq === last, "the messages");
  const chainOf = (wanted: number) => hex(group.entries.find(({ seq }) => seq === wanted)?.chain ?? assert.fail());
  const has = (seq: number, chain: number) =>
    isInLog(client as unknown as Session, group.id, { seq, chain: chainOf(chain) });
  const answers = [has(first, first), has(last, last), has(first, last), has(last, first), has(last + 5, last - 1)];
  assert.deepEqual(await Promise.all(answers), [true, true, false, false, false]);
});
