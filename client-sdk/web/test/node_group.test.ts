/** Groups on a real node: timeline, messages, read positions, members, moderation and presence. */
import assert from "node:assert/strict";
import test, { after, before } from "node:test";
import type { Folkmoot } from "../src/client.ts";
import { Code } from "../src/errors.ts";
import { Role } from "../src/gen/folkmoot/v1/entry_pb.ts";
import type { Group } from "../src/group.ts";
import { eventually, range, watch } from "./support/harness.ts";
import { RealNode, idOf } from "./support/real_node.ts";

let node: RealNode;
let ann: Folkmoot;
let bob: Folkmoot;

before(async () => {
  node = await RealNode.start();
  [ann, bob] = await Promise.all([node.connect("ann"), node.connect("bob")]);
});
after(async () => {
  await node.stop();
});

/** Makes an open group of Ann and Bob. */
async function lounge(): Promise<{ anns: Group; bobs: Group }> {
  const anns = await ann.createGroup({ name: "lounge", nick: "ann", open: true });
  const bobs = await bob.joinGroup(anns.id, "bob");
  await eventually(() => anns.members.size === 2 && bobs.members.size === 2, "both see two members");
  return { anns, bobs };
}

const texts = (group: Group): string[] => group.entries.filter((entry) => entry.text !== "").map((entry) => entry.text);

test("a timeline starts with the newest page, receives new entries and loads older pages", async () => {
  const { anns } = await lounge();
  const before = anns.head.seq;
  const sent = range(1, 420).map((i) => anns.send(`${i}`));
  const seqs = await Promise.all(sent.map((message) => message.done));
  assert.deepEqual(seqs, range(before + 1, before + 420), "in the order of the calls");
  await eventually(() => anns.outgoing.length === 0, "all messages in the timeline");
  const reader = (await node.connect("ann")).group(anns.id);
  const seen = watch(reader);
  await eventually(() => reader.tip?.seq === before + 420, "the newest page");
  assert.ok(!reader.complete && reader.entries.length < 420);
  await anns.send("live").done;
  await eventually(() => reader.entries.at(-1)?.text === "live", "the new message");
  while (await reader.loadOlder());
  assert.ok(reader.complete);
  assert.deepEqual(seen.shown, range(1, before + 421));
  assert.deepEqual(reader.tip?.chain, anns.tip?.chain);
});

test("messages written before the client is connected are sent in order", async () => {
  const { anns } = await lounge();
  const group = node.client({ token: await node.token("bob") }).group(anns.id);
  const words = range(1, 20).map((i) => `m${i}`);
  const sent = words.map((text) => group.send(text));
  assert.ok(sent.every((message) => message.state === "sending"));
  await Promise.all(sent.map((message) => message.done));
  await eventually(() => group.outgoing.length === 0 && texts(anns).includes("m20"), "all messages");
  assert.deepEqual(texts(anns).slice(-20), words);
  assert.equal(anns.entries.at(-1)?.nick, "bob");
});

test("a refused message fails, the next one is sent, and retry sends the failed one again", async () => {
  const { anns, bobs } = await lounge();
  const large = bobs.send("x".repeat(70_000));
  const wave = bobs.send("waves", { action: true, mentions: [idOf(ann)] });
  await assert.rejects(large.done, { code: Code.TooLarge, temporary: false });
  const seq = await wave.done;
  await eventually(() => anns.tip?.seq === seq, "the next message");
  const { kind, mentions } = anns.entries.at(-1)!;
  assert.deepEqual([kind, mentions], ["action", [idOf(ann)]]);
  assert.deepEqual(bobs.outgoing.map((message) => message.state), ["failed"]);
  bobs.discard(large);
  assert.equal(bobs.outgoing.length, 0);

  await anns.moderation.mute(idOf(bob), new Date(Date.now() + 3_600_000));
  const muted = bobs.send("hello?");
  await assert.rejects(muted.done, { code: Code.Muted });
  await anns.moderation.mute(idOf(bob), new Date(0));
  bobs.retry(muted);
  const said = await muted.done;
  await eventually(() => anns.entries.some((entry) => entry.seq === said && entry.text === "hello?"), "the retry");
});

test("cursors, members and unread counts stay up to date, and cursors never move back", async () => {
  const { anns, bobs } = await lounge();
  const seqs = await Promise.all(range(1, 6).map((i) => anns.send(`${i}`).done));
  await eventually(() => bobs.tip?.seq === seqs[5], "the messages");
  assert.deepEqual([anns.unread, bobs.unread], [0, 6]);
  assert.ok(bobs.readTo! < seqs[0]!);
  await bobs.markRead(seqs[2]);
  assert.equal(bobs.unread, 3);
  await eventually(() => anns.cursors.get(idOf(bob))?.seq === seqs[2], "ann sees bob's cursor");
  await bobs.markRead(seqs[1]);
  assert.equal(bobs.unread, 3);
  await assert.rejects(bobs.markRead(seqs[5]! + 100), { code: Code.CursorAhead });
  // A message marks everything before it as read, on all devices of its sender.
  const tab = (await node.connect("bob")).group(anns.id);
  assert.equal(tab.readTo, undefined);
  await eventually(() => tab.unread === 3, "the other tab");
  assert.equal(tab.readTo, seqs[2]);
  await tab.send("done").done;
  await eventually(() => bobs.unread === 0, "the first tab");
  const cursors = await anns.refreshCursors();
  assert.equal(cursors.size, 2);
});

test("receipts count the readers of a message, and readers() lists them", async () => {
  const { anns, bobs } = await lounge();
  const seq = await anns.send("anybody?").done;
  const nicks = async (unread: boolean) => {
    const found: string[] = [];
    let page: Uint8Array | undefined = new Uint8Array();
    while (page !== undefined) {
      const readers = await anns.readers(seq, { unread, page, limit: 1 });
      found.push(...readers.members.map((member) => member.nick));
      page = readers.next;
    }
    return found.sort();
  };
  // The node stores cursors about once a second.
  await eventually(async () => (await anns.receipts([seq])).readers.get(seq) === 1, "the sender's cursor");
  assert.deepEqual([await nicks(false), await nicks(true)], [["ann"], ["bob"]]);
  await eventually(() => bobs.tip?.seq === seq, "the message");
  await bobs.markRead();
  await eventually(async () => (await anns.receipts([seq])).readers.get(seq) === 2, "bob's cursor");
  assert.equal((await anns.receipts([seq])).members, 2);
  assert.deepEqual([await nicks(false), await nicks(true)], [["ann", "bob"], []]);
});

test("findMembers searches by nick or role, returns pages, and counts the members", async () => {
  const { anns } = await lounge();
  const first = await anns.findMembers({ limit: 1 });
  assert.deepEqual(first.members.map((member) => member.nick), ["ann"]);
  assert.deepEqual([first.counts.get(Role.OWNER), first.counts.get(Role.MEMBER)], [1, 1]);
  const rest = await anns.findMembers({ page: first.next!, limit: 1 });
  assert.deepEqual(rest.members.map((member) => member.user), [idOf(bob)]);
  assert.equal(rest.counts.size, 0);
  const nicks = async (query: Parameters<Group["findMembers"]>[0]) => (await anns.findMembers(query)).members.map((member) => member.nick);
  assert.deepEqual(await nicks({ prefix: "B" }), ["bob"]);
  assert.deepEqual(await nicks({ prefix: "x" }), []);
  assert.deepEqual(await nicks({ role: Role.OWNER }), ["ann"]);
});

test("the number of members includes later joins and leaves", async () => {
  const { anns, bobs } = await lounge();
  assert.equal(anns.memberCount, 2);
  const cid = await node.connect("cid");
  await cid.joinGroup(anns.id, "cid");
  await eventually(() => anns.memberCount === 3 && bobs.memberCount === 3, "one more");
  await cid.leaveGroup(anns.id);
  await eventually(() => anns.memberCount === 2 && bobs.memberCount === 2, "one less");
  assert.equal((await anns.refreshMembers()).size, 2);
  assert.equal(anns.memberCount, 2);
});

test("each command of a moderator makes an entry", async () => {
  const group = await ann.createGroup({ name: "closed", nick: "ann" });
  await assert.rejects(bob.joinGroup(group.id, "bob"), { code: Code.NotFound });
  const { moderation } = group;
  const user = idOf(bob);
  await moderation.add(user, "bob");
  const bobs = bob.group(group.id);
  const said = await bobs.send("helo").done;
  await bobs.moderation.edit(said, "hello");
  await assert.rejects(moderation.edit(said, "no"), { code: Code.Forbidden });
  await assert.rejects(bobs.moderation.ban(idOf(ann)), { code: Code.Forbidden });
  await moderation.recall(said);
  // The leader of a new shard learns a moment later that all nodes support slow mode.
  await eventually(() => moderation.setSlowMode(3_600_000).then(() => true, () => false), "slow mode");
  await bobs.send("once").done.catch(() => {}); // the edited message may count
  await assert.rejects(bobs.send("twice").done, (error: { code: number; retryAfterMs: number }) => error.code === Code.SlowMode && error.retryAfterMs > 0);
  await moderation.setRole(user, Role.ADMIN);
  await moderation.remove(user);
  await eventually(() => bobs.lost !== undefined, "bob's loss of access");
  await moderation.add(user, "bob");
  await eventually(() => bobs.lost === undefined, "bob's return");
  await moderation.ban(user);
  await eventually(() => bobs.lost?.code === Code.Banned, "the ban");
  const last = await moderation.unban(user);
  await eventually(() => group.tip?.seq === last, "the entries");
  const kinds = group.entries.map((entry) => entry.kind).filter((kind) => kind !== "message");
  assert.deepEqual(kinds, ["create", "join", "edit", "recall", "slow", "role", "leave", "join", "ban", "unban"]);
});

test("a group that does not exist reports an error", async () => {
  const missing = ann.group("g000800000000000000000000");
  const { code } = await new Promise<{ code: number }>((resolve) => missing.on("error", resolve));
  assert.equal(code, Code.NotFound);
  ann.closeGroup(missing.id);
});

test("watched users show as online, typing and offline", async () => {
  const { anns } = await lounge();
  const dora = await node.connect("dora");
  const doras = await dora.joinGroup(anns.id, "dora");
  const user = idOf(dora);
  anns.presence.watch([user]);
  await eventually(() => anns.presence.people.get(user)?.online === true, "dora is online");
  await doras.presence.typing();
  await eventually(() => anns.presence.people.get(user)?.typing === true, "dora is typing");
  await doras.presence.stopped();
  await eventually(() => anns.presence.people.get(user)?.typing === false, "dora has stopped");
  dora.close();
  await eventually(() => !anns.presence.people.has(user), "dora is offline");
  anns.presence.watch([]);
  assert.equal(anns.presence.people.size, 0);
});
