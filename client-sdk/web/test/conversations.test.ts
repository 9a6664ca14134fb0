/** How the client loads and queries a long list of conversations, with a simulated server and simulated timers. */
import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { create } from "@bufbuild/protobuf";
import { Code } from "../src/errors.ts";
import { BumpSchema, GroupSummarySchema, GroupsSchema, PeopleSchema } from "../src/gen/folkmoot/v1/client_pb.ts";
import type { ListGroups } from "../src/gen/folkmoot/v1/conversations_pb.ts";
import { groupIdBytes, groupIdText, userIdBytes } from "../src/ids.ts";
import { LIST_PAUSE_MS, LIST_RETRY_MS } from "../src/limits.ts";
import { SqliteStore } from "../src/store/sqlite.ts";
import { BOB, groupOf, range, until, world } from "./support/harness.ts";
import { Phone } from "./support/phone.ts";

/** A user with the conversations 1 to `count`. A higher number has a newer message. */
function seller(t: TestContext, count: number) {
  t.mock.timers.enable({ apis: ["setTimeout", "Date"] });
  const server = world();
  t.after(() => server.close());
  const rows = range(1, count).map((number) =>
    create(GroupSummarySchema, {
      group: groupIdBytes(groupOf(number)),
      name: `${number}`,
      key: `order-${number}`,
      others: [{ user: userIdBytes(BOB), name: "Bob" }],
      head: { seq: 3n, count: 1n, hlc: 1n << 60n },
      unread: 1n,
      activeMs: BigInt(number),
      last: { seq: 3n, hlc: BigInt(number) << 16n, text: "paid" },
    }),
  );
  const node = { isOlder: false, unreachable: new Set<string>(), requests: [] as ListGroups[] };
  server.cluster.lists = (request) => {
    node.requests.push(request);
    const newestFirst = request.newestFirst && !node.isOlder;
    const named = request.groups.map(groupIdText);
    const wanted = rows.filter(({ group }) => named.length === 0 || named.includes(groupIdText(group)));
    const all = newestFirst
      ? wanted
          .filter(({ name, pinned }) => !node.unreachable.has(name) && pinned === (request.filter?.pinned ?? pinned))
          .sort((a, b) => Number(b.activeMs - a.activeMs))
      : wanted.map((row) => (node.unreachable.has(row.name) ? { group: row.group, name: row.name } : row));
    const [from = 0, order = Number(newestFirst)] = request.page;
    assert.equal(order, Number(newestFirst), "a token belongs to one order");
    const to = from + (request.limit || 100);
    return create(GroupsSchema, {
      groups: all.slice(from, to),
      next: Uint8Array.from(to < all.length ? [to, order] : []),
      newestFirst,
      missing: newestFirst && node.unreachable.size > 0 ? { count: node.unreachable.size, regions: ["us"] } : undefined,
    });
  };
  return {
    ...server,
    rows,
    node,
    /** The requests for lists since the last call. */
    asked: () =>
      node.requests
        .splice(0)
        .map(({ newestFirst, limit, groups, filter }) =>
          filter?.pinned ? "pinned" : newestFirst ? `newest ${limit}` : groups.length > 0 ? "named" : "by id",
        ),
    async pass(ms = LIST_PAUSE_MS): Promise<void> {
      for (let passed = 0; passed <= ms; passed += LIST_PAUSE_MS) {
        t.mock.timers.tick(passed === 0 ? 0 : LIST_PAUSE_MS);
        for (const _ of range(1, 30)) await new Promise((resolve) => setImmediate(resolve));
      }
    },
  };
}

const numbers = (list: readonly { name: string }[]): number[] => list.map(({ name }) => Number(name));

test("a new device gets the pinned and the newest conversations first, and they stay on top", async (t) => {
  const { connect, network, rows, asked, pass } = seller(t, 250);
  Object.assign(rows[119] ?? {}, { pinned: true });
  const { conversations } = connect();
  const tops = new Set<string>();
  conversations.on("change", (list) => tops.add(numbers(list.slice(0, 20)).join()));
  await pass();
  assert.deepEqual([...tops], [[120, ...range(232, 250).reverse()].join()]);
  assert.deepEqual([conversations.loaded, conversations.list.length], [true, 250]);
  assert.deepEqual(asked(), ["newest 100", "pinned", "by id", "by id", "by id"]);
  network.cut();
  await pass(LIST_RETRY_MS);
  assert.deepEqual(asked(), ["by id", "by id", "by id"]);
});

test("a short list takes one request, and its keys and members are there without a connection", async (t) => {
  const { connect, asked, pass } = seller(t, 3);
  const phone = new Phone();
  t.after(() => phone.remove());
  const open = () => connect({ store: new SqliteStore(() => phone.expoSqlite("list.db")) });
  const first = open();
  const { conversations } = first;
  await pass();
  assert.deepEqual([conversations.loaded, asked()], [true, ["newest 100"]]);
  first.close();
  await pass();
  const stored = open().conversations;
  const row = await new Promise((resolve) => stored.on("change", ([top]) => resolve([top?.key, top?.others, asked()])));
  assert.deepEqual(row, ["order-3", [{ user: BOB, name: "Bob" }], []]);
});

test("a node that cannot sort, or fails to, still gives the whole list", async (t) => {
  const { connect, edge, node, asked, pass } = seller(t, 150);
  edge.refuse.listGroups = [Code.Deadline];
  const { conversations } = connect();
  await pass(LIST_RETRY_MS + LIST_PAUSE_MS);
  assert.deepEqual([conversations.list.length, asked()], [150, ["by id", "by id"]]);

  node.isOlder = true;
  const client = connect();
  client.limitConversations(20);
  await pass();
  assert.deepEqual([client.conversations.list.length, asked()], [150, ["newest 20", "by id", "by id"]]);
  await assert.rejects(client.queryConversations({ unread: true }), { code: Code.UnknownRequest });
  await assert.rejects(client.unreadTotal(), { code: Code.UnknownRequest });
});

test("a limited list has the newest conversations, takes in one with news, and grows with its limit", async (t) => {
  const { connect, network, rows, asked, pass } = seller(t, 250);
  const client = connect();
  for (const wrong of [-1, 1.5, NaN]) assert.throws(() => client.limitConversations(wrong), RangeError);
  client.limitConversations(2);
  const { conversations } = client;
  await pass();
  assert.deepEqual(
    [conversations.loaded, numbers(conversations.list), asked()],
    [true, [250, 249], ["newest 2", "pinned"]],
  );

  Object.assign(rows[6] ?? {}, { activeMs: 300n, last: { ...rows[6]?.last, hlc: 300n << 16n } });
  network.push({ case: "bump", value: create(BumpSchema, { group: groupIdBytes(groupOf(7)) }) });
  await pass();
  assert.deepEqual([numbers(conversations.list), asked()], [[7, 250, 249], ["named"]]);

  client.limitConversations(120);
  await pass();
  assert.deepEqual([conversations.list.length, asked()], [120, ["newest 100", "pinned", "newest 20"]]);
  client.limitConversations(0);
  await pass();
  assert.deepEqual([conversations.list.length, asked()], [250, ["by id", "by id", "by id"]]);
});

test("a limited list keeps old pinned conversations across connections", async (t) => {
  const { connect, network, rows, asked, pass } = seller(t, 250);
  for (const row of rows.slice(0, 101)) row.pinned = true;
  const client = connect();
  client.limitConversations(2);
  const wanted = [
    [...range(1, 101).reverse(), 250, 249],
    ["newest 2", "pinned", "pinned"],
  ];
  await pass();
  assert.deepEqual([numbers(client.conversations.list), asked()], wanted);
  network.cut();
  await pass(LIST_RETRY_MS);
  assert.deepEqual([numbers(client.conversations.list), asked()], wanted);
});

test("a limited list fills the place of a conversation that the user has left", async (t) => {
  const { connect, network, rows, pass } = seller(t, 3);
  const client = connect();
  client.limitConversations(2);
  await pass();
  rows.pop();
  network.push({ case: "bump", value: create(BumpSchema, { group: groupIdBytes(groupOf(3)) }) });
  await pass(3 * LIST_PAUSE_MS);
  assert.deepEqual(numbers(client.conversations.list), [2, 1]);
});

test("conversations of an unreachable region keep their rows, and a query says that they are missing", async (t) => {
  const { connect, network, node, pass } = seller(t, 3);
  const [whole, limited] = [connect(), connect()];
  limited.limitConversations(2);
  const shown = () =>
    [whole, limited].map(({ conversations }) =>
      conversations.list.map(({ key, others }) => `${key} ${others?.[0]?.name}`),
    );
  shown();
  await pass();
  node.unreachable.add("3");
  network.cut();
  await pass(LIST_RETRY_MS);
  const all = ["order-3 Bob", "order-2 Bob", "order-1 Bob"];
  assert.deepEqual(shown(), [all, all]);
  const { conversations, missing } = await whole.queryConversations();
  assert.deepEqual([numbers(conversations), missing], [[2, 1], { count: 1, regions: ["us"] }]);
  const fresh = connect().conversations;
  await pass();
  assert.deepEqual(numbers(fresh.list), [2, 1, 3]);
});

test("a query sends its filter, pages, and loads no other conversation", async (t) => {
  const { connect, node, rows, pass } = seller(t, 3);
  Object.assign(rows[0]?.last ?? {}, { eraseAtMs: 1n });
  const client = connect();
  await pass();
  const filter = { unread: true, hidden: false, data: { state: "open" }, limit: 2 };
  const first = await client.queryConversations(filter);
  const second = await client.queryConversations({ ...filter, page: first.next });
  assert.deepEqual(
    [numbers(first.conversations), numbers(second.conversations), second.next, second.missing],
    [[3, 2], [1], undefined, undefined],
  );
  assert.deepEqual(
    [first.conversations[0]?.unread, first.conversations[0]?.last?.text, second.conversations[0]?.last],
    [1, "paid", undefined],
  );
  await pass();
  const sent = node.requests.map(({ filter }) => [filter?.unread, filter?.muted, filter?.hidden, filter?.data]);
  assert.deepEqual(sent, Array(2).fill([true, undefined, false, '{"state":"open"}']));
});

test("an imported message counts with its original time, and a conversation without messages with the user's join", async (t) => {
  const { connect, rows, pass } = seller(t, 4);
  Object.assign(rows[0] ?? {}, { last: undefined });
  Object.assign(rows[3]?.last ?? {}, { hlc: 1n << 16n }); // a newer message has expired
  Object.assign(rows[1]?.last ?? {}, { hlc: 900n << 16n, saidMs: 2n });
  const { conversations } = connect();
  await pass();
  assert.deepEqual(
    conversations.list.map(({ changedAt, last }) => [changedAt, last?.time]),
    [
      [1, 1],
      [3, 3],
      [2, 2],
      [1, undefined],
    ],
  );
});

test("a pushed name refreshes a row only if it differs", async (t) => {
  const { connect, network, rows, asked, pass } = seller(t, 1);
  const { conversations } = connect();
  await pass();
  asked();
  const push = (name: string) =>
    network.push({ case: "faces", value: create(PeopleSchema, { people: [{ user: userIdBytes(BOB), name }] }) });
  push("Bob");
  await pass();
  assert.deepEqual(asked(), []);
  Object.assign(rows[0]?.others[0] ?? {}, { name: "Robert" });
  push("Robert");
  await until(() => conversations.list[0]?.others?.[0]?.name === "Robert", "the new name");
});

test("a pushed name outlasts an answer that was under way, but not a later one", async (t) => {
  const { cluster, connect, network, rows, asked, pass } = seller(t, 1);
  const { lists } = cluster;
  assert.ok(lists);
  cluster.lists = (request) => {
    cluster.lists = lists;
    const people = [{ user: userIdBytes(BOB), name: "Robert" }];
    network.push({ case: "faces", value: create(PeopleSchema, { people }) });
    return lists(request);
  };
  const { conversations } = connect();
  await pass();
  assert.deepEqual([conversations.list[0]?.others?.[0]?.name, asked()], ["Robert", ["newest 100"]]);

  Object.assign(rows[0]?.others[0] ?? {}, { name: "Rob" });
  conversations.touch(groupOf(1));
  await pass(2 * LIST_PAUSE_MS);
  assert.equal(conversations.list[0]?.others?.[0]?.name, "Rob");
});
