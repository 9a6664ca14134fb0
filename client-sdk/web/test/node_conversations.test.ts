/** A seller's inbox, against a real node. */
import assert from "node:assert/strict";
import test, { after, before } from "node:test";
import type { Conversation } from "../src/conversations.ts";
import { Code } from "../src/errors.ts";
import { eventually, range } from "./support/harness.ts";
import { idOf, RealNode } from "./support/real_node.ts";

let node: RealNode;
let key: string;
before(async () => {
  node = await RealNode.start();
  key = await node.key("groups", "users");
});
after(() => node.stop());

/** Creates a group as an application's server does, and returns its id. */
async function createGroup(name: string, owner: string, members: string[] = []): Promise<string> {
  const headers = { authorization: `Bearer ${key}`, "content-type": "application/json" };
  const response = await fetch(`http://${node.local}/v1/group-keys/${name}`, {
    method: "PUT",
    headers,
    body: JSON.stringify({ name, owner, members, open: true }),
  });
  const text = await response.text();
  assert.ok(response.ok, text);
  return JSON.parse(text).id;
}

const names = (list: readonly Conversation[]): string[] => list.map(({ name }) => name);

test("a seller filters and pages conversations, and counts the unread messages", async () => {
  const [seller, buyer] = await Promise.all([node.connect("seller"), node.connect("buyer")]);
  const ids: string[] = [];
  for (const number of range(0, 3)) {
    const group = buyer.group(await createGroup(`order-${number}`, idOf(buyer), [idOf(seller)]));
    ids.push(group.id);
    await group.setData({ state: number === 2 ? "closed" : "open" });
    await group.send(`paid ${number}`).done;
  }
  await eventually(async () => (await seller.unreadTotal()).unread === 4, "all conversations");
  const open = { data: { state: "open" }, limit: 2 };
  const first = await seller.queryConversations(open);
  const second = await seller.queryConversations({ ...open, page: first.next });
  assert.deepEqual(
    [names(first.conversations), names(second.conversations), second.next],
    [["order-3", "order-1"], ["order-0"], undefined],
  );
  const [top] = first.conversations;
  assert.deepEqual([top?.key, top?.data, top?.last?.text, top?.unread], ["order-3", open.data, "paid 3", 1]);
  assert.deepEqual(
    top?.others?.map(({ user }) => user),
    [idOf(buyer)],
  );

  const muted = seller.group(ids[1] ?? "");
  assert.equal((await muted.settings()).key, "order-1");
  await muted.setOwn({ muted: true });
  await eventually(
    async () => names((await seller.queryConversations({ muted: true })).conversations).join() === "order-1",
    "the mute",
  );
  await seller.group(ids[0] ?? "").setOwn({ pinned: true });
  await eventually(async () => (await seller.unreadTotal({ pinned: true })).conversations === 1, "the pin");
  seller.limitConversations(1);
  await eventually(() => names(seller.conversations.list).join() === "order-0,order-3", "the old pinned conversation");
  const total = await seller.unreadTotal({ muted: false, data: open.data });
  assert.deepEqual(total, { unread: 2, mentions: 0, mentionsAll: 0, conversations: 2, missing: undefined });
  assert.deepEqual((await seller.queryConversations({ unread: false })).conversations, []);
  await assert.rejects(seller.queryConversations({ page: Uint8Array.of(1) }), { code: Code.Invalid });
});

test("the other members of a conversation follow joins and leaves, whether it is open or not", async () => {
  const [ann, bob, phone] = await Promise.all([node.connect("ann"), node.connect("bob"), node.connect("ann")]);
  const id = await createGroup("tea", idOf(ann));
  await ann.group(id).send("hello").done;
  const shows = (others: string) => () =>
    [ann, phone].every(({ conversations }) => conversations.list[0]?.others?.map(({ user }) => user).join() === others);
  await eventually(shows(""), "the conversation");
  await bob.joinGroup(id, "bob");
  await eventually(shows(idOf(bob)), "the new member");
  await bob.leaveGroup(id);
  await eventually(shows(""), "the member's leaving");
});

test("a new device begins with the newest of more than a page of conversations", async () => {
  const cy = await node.connect("cy");
  const ids: string[] = [];
  for (const batch of range(0, 5))
    ids.push(...(await Promise.all(range(0, 19).map((at) => createGroup(`listing-${batch}-${at}`, idOf(cy))))));
  const newest = ids.filter((_, at) => at % 12 === 0);
  for (const id of newest) await cy.group(id).send("paid").done;
  newest.reverse();
  await eventually(async () => (await cy.groups()).length === ids.length, "all conversations");

  const { conversations } = await node.connect("cy");
  const tops = new Set<string>();
  conversations.on("change", (list) =>
    tops.add(
      list
        .slice(0, newest.length)
        .map(({ group }) => group)
        .join(),
    ),
  );
  await eventually(() => conversations.loaded, "the whole list");
  assert.deepEqual([[...tops], conversations.list.length], [[newest.join()], ids.length]);

  cy.limitConversations(newest.length);
  await eventually(() => cy.conversations.loaded, "the limited list");
  assert.deepEqual(
    cy.conversations.list.map(({ group }) => group),
    newest,
  );
});
