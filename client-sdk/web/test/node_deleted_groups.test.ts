/** Stores and open views drop the messages of a deleted group. */
import assert from "node:assert/strict";
import test from "node:test";
import { SqliteStore } from "../src/store/sqlite.ts";
import { eventually } from "./support/harness.ts";
import { Phone } from "./support/phone.ts";
import { RealNode } from "./support/real_node.ts";

test("the list of conversations, and opening a group, each delete the messages of a deleted group, but not of a left one", async (t) => {
  const [node, phone] = [await RealNode.start(), new Phone()];
  const ends: (() => Promise<void>)[] = [];
  t.after(async () => {
    await ends.pop()?.();
    await node.stop();
    phone.remove();
  });
  const visit = async () => {
    await ends.pop()?.();
    const store = new SqliteStore(() => phone.expoSqlite("ann.db"));
    const client = node.client({ urls: [`ws://${node.local}/v1/ws`], token: () => node.token("ann"), store });
    ends.push(async () => {
      client.close();
      await store.close();
    });
    const has = async (group: string) => (await store.page(group, undefined, 9)).length > 0;
    return { client, store, has };
  };
  const [bob, elsewhere] = await Promise.all([node.connect("bob"), node.connect("ann")]);
  const create = async (name: string) => (await bob.createGroup({ name, nick: "bob", open: true })).id;
  const groups = await Promise.all([create("listed"), create("opened"), create("kept")]);
  const [listed, opened, kept] = groups;
  const first = await visit();
  for (const group of groups) {
    await (await first.client.joinGroup(group, "ann")).send("hello").done;
    await eventually(() => first.has(group), "the stored message");
  }
  await eventually(
    async () =>
      first.client.conversations.list.length === 3 &&
      (await first.store.list("conversations"))?.includes(kept) === true,
    "the stored list",
  );
  await ends.pop()?.();
  await elsewhere.leaveGroup(kept);
  const headers = { authorization: `Bearer ${await node.key("groups")}` };
  for (const group of [listed, opened]) {
    const remove = () => fetch(`http://${node.local}/v1/groups/${group}/delete`, { method: "POST", headers });
    await eventually(async () => (await remove()).status === 204, "the deletion");
  }

  const second = await visit();
  for (const group of [kept, opened]) second.client.group(group).on("error", () => undefined);
  await eventually(async () => !(await second.has(opened)), "the opened group to go");
  await eventually(
    async () => second.client.conversations.list.length === 0 && !(await second.has(listed)),
    "the listed group to go",
  );
  assert.equal(await second.has(kept), true);
});

test("an open view drops the messages of a deleted group, but not of a left one", async (t) => {
  const node = await RealNode.start();
  t.after(() => node.stop());
  const [bob, ann, elsewhere] = await Promise.all([node.connect("bob"), node.connect("ann"), node.connect("ann")]);
  const open = async (name: string) => {
    const group = await ann.joinGroup((await bob.createGroup({ name, nick: "bob", open: true })).id, "ann");
    group.on("error", () => undefined);
    await group.send("hello").done;
    await eventually(() => group.view.messages.some(({ text }) => text === "hello"), "the message");
    return group;
  };
  const [left, deleted] = await Promise.all([open("left"), open("deleted")]);
  await elsewhere.leaveGroup(left.id);
  await eventually(() => left.lost !== undefined, "the loss of access");
  const headers = { authorization: `Bearer ${await node.key("groups")}` };
  const remove = () => fetch(`http://${node.local}/v1/groups/${deleted.id}/delete`, { method: "POST", headers });
  await eventually(async () => (await remove()).status === 204, "the deletion");
  await eventually(() => deleted.view.messages.length === 0 && deleted.entries.length === 0, "the empty view");
  assert.ok(left.view.messages.some(({ text }) => text === "hello"));
});
