/** Signals, watching and staying at the end, with a simulated server. */
import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { create } from "@bufbuild/protobuf";
import { IDBFactory, IDBKeyRange } from "fake-indexeddb";
import { Code, type FolkmootError } from "../src/errors.ts";
import { AccessLostSchema } from "../src/gen/folkmoot/v1/client_pb.ts";
import { Kind } from "../src/gen/folkmoot/v1/entry_pb.ts";
import type { Group } from "../src/group.ts";
import { changeFromWire, changeToWire } from "../src/group_settings.ts";
import { userIdText } from "../src/ids.ts";
import { MEMBERS_MAX, SIGNAL_INTERVAL_MS, STAY_AT_END_ENTRIES } from "../src/limits.ts";
import { sendValue } from "../src/live/requests.ts";
import type { Session } from "../src/session.ts";
import { BrowserStore } from "../src/store/browser.ts";
import { SqliteStore } from "../src/store/sqlite.ts";
import { pushSignals } from "./support/fake_live.ts";
import { ANN, BOB, eventually, GROUP, range, until, watch, world } from "./support/harness.ts";
import { Phone } from "./support/phone.ts";
import { mockTime } from "./support/time.ts";

const CY = userIdText(Uint8Array.of(0, 1, 0, 9, 4, ...new Uint8Array(10), 9));

/** The user `cy` is no member of its group. */
function room(t: TestContext, messages = 3) {
  const made = world(messages);
  t.after(made.close);
  made.log.hidden = made.log.watchable = true;
  made.edge.users.set("cy", CY);
  return made;
}

function storeOf(t: TestContext): SqliteStore {
  const phone = new Phone();
  t.after(() => phone.remove());
  return new SqliteStore(() => phone.expoSqlite("cy.db"));
}

/** Gives the test IndexedDB, and locks that have no queue: the first tab leads for ever. */
function browser(t: TestContext): void {
  const held = new Set<string>();
  const locks = {
    query: async () => ({ held: [...held].map((name) => ({ name })) }),
    async request(name: string, options: LockOptions | LockGrantedCallback<unknown>, work = options) {
      const granted = work as (lock: object | null) => unknown;
      if (!held.has(name) || work === options) return granted(held.add(name));
      return (options as LockOptions).ifAvailable ? granted(null) : new Promise(() => {});
    },
  };
  for (const [name, value] of Object.entries({ indexedDB: new IDBFactory(), IDBKeyRange, navigator: { locks } })) {
    const before = Object.getOwnPropertyDescriptor(globalThis, name);
    Object.defineProperty(globalThis, name, { value, configurable: true, writable: true });
    t.after(() =>
      before ? Object.defineProperty(globalThis, name, before) : Reflect.deleteProperty(globalThis, name),
    );
  }
}

test("taps leave as four sums a second, the names in turn, and a flood is cut off", async (t) => {
  const pass = mockTime(t);
  const { connect, edge, network } = room(t);
  const group = connect().group(GROUP);
  const heard: [string, number][] = [];
  group.on("counts", (counts) => heard.push(...counts));
  await until(() => group.entries.length > 0, "the group");
  for (const _ of range(1, 10_000)) group.sendCount("heart");
  group.sendCount("clap", 3);
  await until(() => heard.length > 0, "the first tap");
  await pass(3 * SIGNAL_INTERVAL_MS);
  assert.deepEqual(heard, [
    ["heart", 1],
    ["heart", 100],
    ["clap", 3],
    ["heart", 100],
  ]);
  await pass(10_000);
  assert.deepEqual([edge.live.counts.length, edge.live.unanswered], [12, 12]);

  for (const name of range(1, 100)) group.sendCount(`name ${name}`);
  await pass(10_000);
  assert.equal(edge.live.counts.length, 12 + 17);

  network.down.add("ws://a");
  network.cut();
  await pass(50);
  group.sendCount("late");
  await pass(50);
  network.down.clear();
  await pass(1_000);
  assert.deepEqual([network.sockets.size, edge.live.counts.length], [1, 12 + 17]);
});

test("values and viewers arrive, and bad signals get a clear error without a request", async (t) => {
  const { connect, edge, log } = room(t);
  const group = connect().group(GROUP);
  const [values, viewers, errors] = [[] as unknown[], [] as unknown[], [] as FolkmootError[]];
  group.on("value", (value) => values.push(value));
  group.on("viewers", (count) => viewers.push(count));
  group.on("error", (error) => errors.push(error));
  await until(() => group.entries.length > 0, "the group");
  assert.ok(edge.hellos[0]?.features.includes("signals"));
  await group.sendValue("mood", "<b>");
  for (const count of [7n, 7n, undefined, 0n]) pushSignals(log, { viewers: count });
  pushSignals(log, { values: [{ name: "score", value: "1:0" }] });
  await until(() => values.length === 2, "the values");
  assert.deepEqual(values, [
    { sender: ANN, name: "mood", value: "<b>" },
    { sender: "", name: "score", value: "1:0" },
  ]);
  assert.deepEqual([viewers, group.viewers], [[7, 0], 0]);

  edge.requests.length = 0;
  for (const count of [0, -1, 1.5, Number.NaN]) assert.throws(() => group.sendCount("heart", count), TypeError);
  await assert.rejects(group.sendValue("mood", "é".repeat(513)), { code: Code.TooLarge });
  group.sendCount("x".repeat(1_000_000));
  await until(() => errors.length > 0, "the error");
  assert.deepEqual([errors[0]?.code, edge.requests], [Code.TooLarge, []]);
});

test("no value of an encrypted conversation reaches a session", async () => {
  const encrypted = Uint8Array.of(0, 1, 0, 1, 5, ...new Uint8Array(11));
  await assert.rejects(sendValue({} as Session, encrypted, "mood", "secret", false), /encrypted conversation/);
});

test("all tabs that share a session get its signals", async (t) => {
  const { connect, edge, network, log } = room(t);
  browser(t);
  const groups: Group[] = [];
  for (const _ of range(1, 2)) {
    const client = connect({ store: new BrowserStore() });
    await client.ready;
    groups.push(client.group(GROUP));
  }
  // Entries can come from the store before the group is active, when a count would be dropped.
  await eventually(() => groups.every(({ memberCount }) => memberCount !== undefined), "both tabs");
  const heard: unknown[] = [];
  for (const group of groups) group.on("counts", (counts) => heard.push(counts));
  groups[1]?.sendCount("heart", 2);
  pushSignals(log, { viewers: 5n });
  await eventually(() => heard.length === 2, "the count");
  assert.deepEqual(heard, [new Map([["heart", 2]]), new Map([["heart", 2]])]);
  assert.deepEqual([network.sockets.size, ...groups.map(({ viewers }) => viewers)], [1, 5, 5]);
  assert.equal(edge.live.unanswered, 1);
});

test("a watcher only reads, keeps nothing, and becomes a member in the same group", async (t) => {
  const pass = mockTime(t);
  const { connect, edge, log, network } = room(t);
  const store = storeOf(t);
  const client = connect({ token: "cy", store });
  void client.conversations;
  await until(() => client.conversations.loaded, "the list");
  await pass(2_000);
  edge.requests.length = 0;
  const group = client.group(GROUP, { watch: true });
  const changes: boolean[] = [];
  group.on("watching", (watching) => changes.push(watching));
  group.presence.watch([BOB]);
  void [group.view, group.threads.followed];
  await until(() => group.entries.length === 5, "the first page");
  log.append({ sender: BOB, nick: "bob", text: "new" });
  await until(() => group.entries.length === 6, "the push");
  group.markSeen();
  await Promise.all([group.markRead(), group.threads.markRead(3), group.threads.markAllRead()]);
  assert.deepEqual(await store.unsent(), []);
  await assert.rejects(group.presence.typing());
  await assert.rejects(group.sendValue("mood", "fine"), { code: Code.Forbidden });
  await pass(10_000);
  assert.deepEqual(edge.requests, ["activate", "history"]);
  assert.deepEqual([group.watching, group.unread, group.readTo, group.cursors.size], [true, 0, undefined, 0]);
  assert.deepEqual(await store.page(GROUP, undefined, 10), []);

  network.cut();
  await pass(2_000);
  assert.deepEqual([edge.hellos.at(-1)?.active[0]?.watch, edge.requests.includes("markRead")], [true, false]);

  const seen = watch(group);
  assert.equal(await client.joinGroup(GROUP, "cy"), group);
  await until(() => !group.watching && group.members.size === 3, "the membership");
  await group.markRead();
  assert.deepEqual([changes, seen.resets, log.cursors.get(CY)], [[true, false], 0, 7]);
  assert.ok(edge.requests.includes("watchPresence"));
});

test("a watcher who joins on another device becomes a member here, also after a wave of joins", async (t) => {
  const { connect, log } = room(t);
  const group = connect({ token: "cy" }).group(GROUP, { watch: true });
  await until(() => group.watching, "the watching");
  for (const number of range(1, MEMBERS_MAX)) {
    const sender = userIdText(Uint8Array.of(0, 1, 0, 9, 4, 1, ...new Uint8Array(8), number >> 8, number & 255));
    log.append({ kind: Kind.JOIN, sender, nick: "fan" });
  }
  await until(() => group.members.size === MEMBERS_MAX, "the wave");
  log.append({ kind: Kind.JOIN, sender: CY, nick: "cy" });
  await until(() => !group.watching && group.readTo !== undefined, "the membership");
});

test("the wish to watch also counts for a group that was refused, or is being opened", async (t) => {
  const { connect, log } = room(t);
  const client = connect({ token: "cy" });
  const refused = client.group(GROUP);
  await until(() => refused.lost !== undefined, "the refusal");
  assert.equal(client.group(GROUP, { watch: true }), refused);
  await until(() => refused.watching && refused.lost === undefined, "the watching");

  client.closeGroup(GROUP);
  const opening = client.group(GROUP);
  opening.on("lost", () => assert.fail("it was refused"));
  client.group(GROUP, { watch: true });
  await until(() => opening.watching, "the second attempt");

  client.closeGroup(GROUP);
  log.watchable = false;
  const closed = client.group(GROUP, { watch: true });
  await until(() => closed.lost?.code === Code.NotFound, "the refusal of a watcher");
});

test("a watcher who has lost access has no viewers, and asks again after growing pauses, but not after a ban", async (t) => {
  const pass = mockTime(t);
  const { connect, edge, log, network } = room(t);
  const client = connect({ token: "cy" });
  const group = client.group(GROUP, { watch: true });
  const viewers: unknown[] = [];
  group.on("viewers", (number) => viewers.push(number));
  await until(() => group.entries.length === 5, "the first page");
  pushSignals(log, { viewers: 9n });
  await until(() => group.viewers === 9, "the viewers");
  const lose = async (code: number) => {
    network.push({ case: "accessLost", value: create(AccessLostSchema, { group: log.bytes, code }) });
    await until(() => group.lost?.code === code, "the loss");
    edge.requests.length = 0;
  };
  const attemptsAfter = async (ms: number) => {
    await pass(ms);
    return edge.requests.filter((name) => name === "activate").length;
  };
  log.watchable = false;
  await lose(Code.NotFound);
  assert.deepEqual([viewers, group.viewers], [[9, undefined], undefined]);
  assert.deepEqual([await attemptsAfter(14_000), await attemptsAfter(30_000), await attemptsAfter(3_000)], [0, 1, 2]);
  log.watchable = true;
  log.append({ sender: BOB, nick: "bob", text: "meanwhile" });
  assert.deepEqual([await attemptsAfter(61_000), group.lost, group.entries.length], [3, undefined, 6]);

  await lose(Code.Banned);
  assert.equal(await attemptsAfter(40_000), 0);
  await lose(Code.NotFound);
  client.closeGroup(GROUP);
  assert.equal(await attemptsAfter(40_000), 0);
});

test("all tabs of a visitor download with the token of the session that they share", async (t) => {
  const { connect, edge } = room(t);
  browser(t);
  const fetched = t.mock.method(globalThis, "fetch", async () => new Response("visitor.key"));
  for (const token of ["leading", "following"]) {
    edge.users.set(token, CY);
    edge.visitors.add(token);
    const client = connect({ token, store: new BrowserStore({ name: "visitor" }) });
    await client.ready;
    await client.media(GROUP).url("picture");
  }
  const tokens = fetched.mock.calls.map(({ arguments: [, init] }) => new Headers(init?.headers).get("authorization"));
  assert.deepEqual(tokens, ["Bearer leading", "Bearer leading"]);
});

test("a visitor finds and watches a group, and asks for nothing of a user", async (t) => {
  const pass = mockTime(t);
  const { connect, edge, log, network } = room(t);
  log.name = "stream 7";
  edge.visitors.add("cy");
  edge.isOlder = true; // its Welcome has no lists, so a user's client would ask for them
  const client = connect({ token: "cy", store: storeOf(t) });
  const group = client.group(GROUP);
  void [client.conversations, client.people.contacts.list];
  await until(() => group.entries.length === 5 && client.conversations.loaded, "the first page");
  assert.deepEqual([await client.findGroup("stream 7"), await client.findGroup("other")], [GROUP, undefined]);
  await assert.rejects(group.send("hello").done, /a visitor only watches/);

  edge.users.set("cy", userIdText(Uint8Array.of(0, 1, 0, 8, 4, ...new Uint8Array(10), 8)));
  network.cut();
  await pass(10_000);
  assert.deepEqual([client.state, client.isVisitor, group.watching], ["online", true, true]);
  assert.deepEqual([...new Set(edge.requests)].sort(), ["activate", "findGroup", "getGroup", "hello", "history"]);
});

test("a group that stays at the end skips a large gap with one page, and keeps a bounded timeline", async (t) => {
  const { connect, edge, log, network } = room(t);
  const client = connect();
  const group = client.group(GROUP, { stayAtEnd: true });
  const seen = watch(group);
  const say = (count: number) => range(1, count).map(() => log.append({ sender: BOB, nick: "bob", text: "hi" }));
  const miss = async (count: number) => {
    network.cut();
    edge.requests.length = 0;
    say(count);
    await until(() => group.tip?.seq === log.entries.length, "the newest message");
    return edge.requests.filter((name) => name === "history").length;
  };
  await until(() => group.entries.length === 5, "the first page");
  assert.deepEqual([await miss(25), seen.resets, seen.shown], [1, 0, range(1, 30)]);

  let isBlank = false;
  group.on("reset", () => queueMicrotask(() => (isBlank = group.entries.length === 0)));
  assert.deepEqual([await miss(300), seen.resets, seen.shown, isBlank], [1, 1, range(281, 330), false]);

  const { view } = group;
  say(600);
  await until(() => view.messages.at(-1)?.seq === 930, "the pushes");
  assert.ok(view.messages.length <= STAY_AT_END_ENTRIES);
});

test("the settings of a live room pass through the protocol", () => {
  const { watchable, membersSendValues } = changeFromWire(changeToWire({ watchable: true, membersSendValues: false }));
  assert.deepEqual([watchable, membersSendValues], [true, false]);
  assert.equal("watchable" in changeFromWire(changeToWire({ name: "tea" })), false);
});
