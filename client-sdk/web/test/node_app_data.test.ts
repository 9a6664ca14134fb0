/** The application's own data, against a real node. */
import assert from "node:assert/strict";
import test, { after, before } from "node:test";
import { Code } from "../src/errors.ts";
import { Scheduled } from "../src/scheduled.ts";
import { eventually } from "./support/harness.ts";
import { RealNode } from "./support/real_node.ts";

let node: RealNode;
before(async () => {
  node = await RealNode.start();
});
after(() => node.stop());

test("a message has its kind and data when others read and forward it, until an edit replaces them", async () => {
  const [ann, bob] = await Promise.all([node.connect("ann"), node.connect("bob")]);
  const anns = await ann.createGroup({ name: "orders", nick: "ann", open: true });
  const bobs = await bob.joinGroup(anns.id, "bob");
  const read = async (seq: number) => {
    const message = await bobs.message(seq);
    return [message?.text, message?.contentKind, message?.data];
  };
  const data = { order: 7 };
  const posted = anns.post({ text: "Order 7", kind: "shop.order", data });
  data.order = 8;
  const seq = await posted.done;
  assert.deepEqual(await read(seq), ["Order 7", "shop.order", { order: 7 }]);
  const [copy] = await bobs.forward(seq, bobs);
  assert.deepEqual(await read(await (copy?.done ?? 0)), ["Order 7", "shop.order", { order: 7 }]);

  await anns.moderation.edit(seq, "Parcel 7", { kind: "shop.parcel", data: { parcel: 7 } });
  const edited = await anns.message(seq);
  assert.deepEqual([edited?.contentKind, edited?.data], ["shop.parcel", { parcel: 7 }]);
  await assert.rejects(anns.post({ text: "large", data: { text: "x".repeat(8_192) } }).done, { code: Code.TooLarge });
});

test("an admin sets the data of a group, which members see in its settings and in their list", async () => {
  const [cy, di] = await Promise.all([node.connect("cy"), node.connect("di")]);
  const cys = await cy.createGroup({ name: "shop", nick: "cy", open: true });
  const dis = await di.joinGroup(cys.id, "di");
  await assert.rejects(dis.setData({ shop: 4 }), { code: Code.Forbidden });
  await cys.setData({ shop: 3 });
  assert.deepEqual((await dis.settings()).data, { shop: 3 });
  const { conversations } = await node.connect("di");
  await eventually(() => conversations.list[0]?.data?.shop === 3, "the data in the list");
  await cys.setData(null);
  assert.equal((await cys.settings()).data, undefined);
});

test("editText keeps kind, data and files, also of a message that is not loaded", async () => {
  const ed = node.client({ urls: [`ws://${node.local}/v1/ws`], token: await node.token("ed"), maxEntries: 4 });
  await ed.ready;
  const group = await ed.createGroup({ name: "edits", nick: "ed" });
  const file = await group.media.upload(new File(["7"], "order.txt")).done;
  const preview = { url: "https://shop.example/7", title: "Order", description: "", picture: new Uint8Array() };
  const seq = await group.send(`Ordr ${preview.url}`, { kind: "shop.order", data: { order: 7 }, attach: [file], preview }).done;
  for (let more = 0; more < 6; more++) await group.send("more").done;
  await eventually(() => (group.entries[0]?.seq ?? 0) > seq, "the message leaves the timeline");
  const edited = async (text: string) => {
    await group.editText(seq, text);
    const message = await group.message(seq);
    assert.equal(message?.text, text);
    return [message?.contentKind, message?.data, message?.attachments[0]?.name, message?.preview?.title];
  };
  assert.deepEqual(await edited(`Order ${preview.url}`), ["shop.order", { order: 7 }, "order.txt", "Order"]);
  assert.deepEqual(await edited(""), ["shop.order", { order: 7 }, "order.txt", undefined]);
  await group.moderation.edit(seq, "Parcl", { kind: "shop.parcel", data: { parcel: 1 } });
  assert.deepEqual(await edited("Parcel"), ["shop.parcel", { parcel: 1 }, "order.txt", undefined]);
  // The edit of the text reads before that of another device is committed, and writes after it.
  const other = (await node.connect("ed")).group(group.id);
  await eventually(() => other.tip !== undefined, "the group on the other device");
  const [overtaken] = await Promise.all([edited("Paid"), other.moderation.edit(seq, "Parcel", { kind: "shop.paid", data: { cents: 5 } })]);
  assert.deepEqual(overtaken, ["shop.paid", { cents: 5 }, "order.txt", undefined]);
  await group.moderation.recall(seq);
  for (const target of [seq, 1]) await assert.rejects(group.editText(target, "again"), { code: Code.TargetNotFound });
});

test("a scheduled message has its kind and data, and a wrong id is invalid", async () => {
  const flo = await node.connect("flo");
  const group = await flo.createGroup({ name: "later", nick: "flo" });
  await assert.rejects(group.send("hi", { mentions: ["ann"] }).done, { name: "invalid", message: /not a user id/ });
  const scheduled = new Scheduled(flo, group.id);
  const other = (await node.connect("flo")).group(group.id);
  await eventually(() => other.tip !== undefined, "the group on the other device");
  let changes = 0;
  other.on("scheduled", () => changes++);
  await scheduled.add({ text: "Order 7", kind: "shop.order", data: { order: 7 } }, Date.now() + 3_600_000);
  await eventually(() => changes === 1, "the news on the other device");
  assert.deepEqual((await scheduled.list()).map(({ kind, data }) => [kind, data]), [["shop.order", { order: 7 }]]);
});
