/** The requests of a viewer of a large group, with a simulated server and simulated timers. */
import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { create } from "@bufbuild/protobuf";
import type { ConnectOptions } from "../src/client_types.ts";
import { Code } from "../src/errors.ts";
import {
  ActivatedSchema,
  GapSchema,
  GroupsSchema,
  MarkReadSchema,
  PeopleSchema,
} from "../src/gen/folkmoot/v1/client_pb.ts";
import { Kind, Role } from "../src/gen/folkmoot/v1/entry_pb.ts";
import { userIdBytes, userIdText } from "../src/ids.ts";
import { FACES_MAX, LIST_PAUSE_MS, OPENING_FRESH_MS } from "../src/limits.ts";
import { Scheduled } from "../src/scheduled.ts";
import { SqliteStore } from "../src/store/sqlite.ts";
import { profileOf } from "./support/fake_opening.ts";
import { ANN, BOB, GROUP, groupOf, range, until, world } from "./support/harness.ts";
import { Phone } from "./support/phone.ts";

const PAUSE_MS = 5_000;

function userOf(number: number): string {
  const bytes = userIdBytes(BOB).slice();
  new DataView(bytes.buffer).setUint32(8, number);
  return userIdText(bytes);
}

/** A group of 252 `members`, whose owner Bob has written the last 60 entries. */
function room(t: TestContext, members = 252) {
  t.mock.timers.enable({ apis: ["setTimeout", "Date"] });
  const server = world();
  const { log, edge } = server;
  for (const number of range(1, members - 2))
    log.append({ kind: Kind.JOIN, sender: userOf(number), nick: `${number}` });
  const say = (text = "hello", more = {}) => log.append({ sender: BOB, nick: "bob", text, ...more });
  for (const _ of range(1, 60)) say();
  log.roles.set(BOB, Role.OWNER);
  log.name = "Room";
  edge.markPause = PAUSE_MS;
  t.after(() => server.close());
  const pass = async (ms: number): Promise<void> => {
    for (let passed = 0; passed <= ms; passed += LIST_PAUSE_MS) {
      t.mock.timers.tick(passed === 0 ? 0 : LIST_PAUSE_MS);
      for (const _ of range(1, 10)) await new Promise((resolve) => setImmediate(resolve));
    }
  };
  return {
    ...server,
    say,
    pass,
    /** The requests since the last call. */
    asked: () => edge.requests.splice(0).sort().join(" "),
    /** Does what the app does. */
    async arrive(options: Partial<ConnectOptions> = {}, cached = true) {
      const client = server.connect(options);
      client.people.contacts.get(BOB);
      const { conversations } = client;
      await client.ready;
      const group = client.group(GROUP);
      const { view } = group;
      const scheduled = new Scheduled(client, GROUP);
      const questions = () =>
        Promise.all([group.settings({ cached }), scheduled.list({ cached }), client.inbox({ cached })]);
      assert.equal(group.threads.followed.size, 0);
      const [settings] = await questions();
      await pass(LIST_PAUSE_MS);
      return { client, group, view, settings, questions, row: () => conversations.list[0] };
    },
  };
}

test("a viewer arrives with four requests, answers messages with none, and returns with three", async (t) => {
  const { log, cluster, network, edge, say, pass, asked, arrive } = room(t);
  log.react(BOB, 300, "👍");
  cluster.drafts.set(GROUP, "unsent");
  cluster.friends.push(BOB);
  const { client, group, view, settings, questions, row } = await arrive();
  assert.equal(asked(), "activate hello history listGroups");
  assert.deepEqual([settings.name, group.draft, view.get(300)?.reactions.length], ["Room", "unsent", 1]);
  assert.deepEqual([client.people.own?.name, client.people.contacts.get(BOB).relation], ["ann", "friend"]);
  assert.deepEqual([[...group.members.keys()], group.memberCount, group.hasAllMembers], [[ANN, BOB], 252, false]);

  for (const number of range(1, 5)) {
    log.append({ kind: Kind.JOIN, sender: userOf(300 + number), nick: "new" });
    say("a reply", { thread: 300 });
    say(`news ${number}`, { mentions: [ANN] });
    await pass(LIST_PAUSE_MS);
  }
  assert.equal(asked(), "");
  assert.deepEqual([row()?.last?.text, row()?.unread, row()?.mentions], ["news 5", 70, 5]);

  network.cut();
  say("missed");
  log.react(BOB, 300, "👍", true);
  client.on("welcome", () => void new Scheduled(client, GROUP).list({ cached: true }));
  await pass(2 * LIST_PAUSE_MS);
  assert.equal(asked(), "hello history listGroups");
  assert.deepEqual(edge.hellos.at(-1)?.active[0]?.opening?.profileVersion, profileOf(log).version);
  assert.deepEqual([row()?.last?.text, group.knownSettings?.name, view.get(300)?.reactions], ["missed", "Room", []]);

  await pass(OPENING_FRESH_MS);
  await Promise.all([questions(), group.refreshMembers()]);
  assert.equal(asked(), "getGroup getInbox getMembers getScheduled getSettings");
  assert.equal(group.hasAllMembers, true);
});

test("without an opening, the client sends the single requests, but none for all members or their cursors", async (t) => {
  const { log, cluster, edge, say, pass, asked, arrive } = room(t);
  edge.isOlder = true;
  log.react(BOB, 300, "👍");
  cluster.drafts.set(GROUP, "unsent");
  const { client, group, view, settings, row } = await arrive();
  const single =
    "getContacts getGroup getInbox getInbox getMembers getMembers getOwn getResponses getScheduled getSettings";
  assert.equal(asked(), `activate ${single} hello history listGroups`);
  assert.deepEqual([settings.name, group.draft, view.get(300)?.reactions.length], ["Room", "unsent", 1]);
  assert.deepEqual(
    [client.people.own, client.people.hasFaces, [...group.members.keys()]],
    [undefined, false, [ANN, BOB]],
  );
  for (const _ of range(1, 3)) {
    say();
    await pass(0);
    group.markSeen();
    await pass(LIST_PAUSE_MS);
  }
  assert.deepEqual([asked(), row()?.unread], ["markRead markRead markRead", 0]);
});

test("without `cached`, the client asks the server each question", async (t) => {
  const { asked, arrive } = room(t);
  await arrive({}, false);
  assert.equal(asked(), "activate getInbox getScheduled getSettings hello history listGroups");
});

test("an admin who has lost the role during an absence is none after it", async (t) => {
  const { log, network, pass, arrive } = room(t);
  log.roles.set(userOf(1), Role.ADMIN);
  const { group } = await arrive();
  assert.equal(group.members.get(userOf(1))?.role, Role.ADMIN);
  network.cut();
  log.roles.delete(userOf(1));
  await pass(LIST_PAUSE_MS);
  assert.deepEqual([...group.members.keys()], [ANN, BOB]);
});

test("Hello asks for the openings of the four groups that were used last", async (t) => {
  const { cluster, edge, connect } = room(t);
  const client = connect();
  const ids = range(2, 7).map((number) => cluster.log(groupOf(number)).id);
  for (const id of [...ids, groupOf(2)]) client.group(id);
  await client.ready;
  const [hello] = edge.hellos;
  assert.equal(hello?.active.map(({ opening }) => Number(opening !== undefined)).join(""), "100111");
  assert.equal(hello?.contacts, undefined);
});

test("the client asks for the responses that the opening does not have", async (t) => {
  const { log, network, connect, say, pass, asked } = room(t);
  const group = connect().group(GROUP);
  await pass(0);
  log.react(BOB, 300, "👍"); // there is no view yet
  await pass(0);
  const { view } = group;
  await pass(0);
  assert.deepEqual([asked(), view.get(300)?.reactions.length], ["getResponses hello history", 1]);

  network.cut();
  log.react(BOB, 270, "👍");
  for (const _ of range(1, 210)) say();
  await pass(LIST_PAUSE_MS);
  assert.deepEqual([asked(), view.get(270)?.reactions.length], ["getResponses hello history history", 1]);
});

test("only a reply in a followed thread makes the client ask for its count", async (t) => {
  const { log, say, pass, asked, arrive } = room(t);
  const thread = { root: 300n, unread: 0, last: 0n };
  log.followed.push(thread);
  const { row } = await arrive();
  asked();
  say("elsewhere", { thread: 301 });
  await pass(LIST_PAUSE_MS);
  assert.equal(asked(), "");
  Object.assign(thread, { unread: 1, last: BigInt(say("here", { thread: 300 })) });
  await pass(LIST_PAUSE_MS);
  assert.deepEqual([asked(), row()?.threads], ["getInbox", 1]);
});

test("the list asks after the recall of an unread message that is not loaded", async (t) => {
  const { say, pass, asked, arrive } = room(t);
  const { row } = await arrive();
  asked();
  say("", { kind: Kind.RECALL, target: 312 });
  await pass(LIST_PAUSE_MS);
  assert.deepEqual([asked(), row()?.unread, row()?.last?.recalled], ["", 59, true]);
  say("", { kind: Kind.RECALL, target: 253 });
  await pass(LIST_PAUSE_MS);
  assert.equal(asked(), "listGroups");
});

test("seen messages are read at once, and their mark waits for the pause", async (t) => {
  const { log, say, pass, asked, arrive } = room(t);
  const { client, group, row } = await arrive();
  asked();
  for (const _ of range(1, 10)) {
    const seq = say();
    await pass(0);
    group.markSeen();
    assert.deepEqual([group.readTo, group.unread, row()?.unread, row()?.last?.seq], [seq, 0, 0, seq]);
    await pass(LIST_PAUSE_MS);
  }
  assert.deepEqual([asked(), log.cursors.get(ANN)], ["markRead markRead markRead", 322]);

  const seq = say();
  await pass(0);
  group.markSeen();
  await group.markRead();
  assert.deepEqual([asked(), log.cursors.get(ANN)], ["markRead", seq]);
  await client.request({ case: "markRead", value: create(MarkReadSchema, { group: log.bytes, seq: 1n }) }, "ok");
});

for (const [end, requests] of Object.entries({
  flush: "markRead",
  closeGroup: "markRead deactivate",
  close: "markRead goodbye",
  background: "markRead setAway goodbye",
  pagehide: "markRead setAway",
  cut: "hello listGroups markRead",
})) {
  test(`a waiting mark leaves at once: ${end}`, async (t) => {
    const { network, edge, log, say, pass, asked, arrive } = room(t);
    const [phone, window] = [new Phone(), new EventTarget()];
    Object.assign(globalThis, { document: Object.assign(new EventTarget(), { defaultView: window }) });
    t.after(() => phone.remove());
    t.after(() => Reflect.deleteProperty(globalThis, "document"));
    const { client, group } = await arrive(end === "background" ? { platform: phone.platform } : {});
    group.markSeen();
    const seq = say();
    await pass(0);
    group.markSeen();
    asked();
    // A real socket sends what it has before it closes.
    for (const socket of network.sockets) socket.close = () => {};
    if (end === "flush") await group.flush();
    if (end === "closeGroup") client.closeGroup(GROUP);
    if (end === "close") client.close();
    if (end === "background") phone.state = "background";
    if (end === "pagehide") window.dispatchEvent(new Event("pagehide"));
    if (end === "cut") network.cut();
    await pass(end === "cut" ? LIST_PAUSE_MS : 0);
    assert.deepEqual([edge.requests.join(" "), log.cursors.get(ANN)], [requests, seq]);
  });
}

test("the list asks again when the period arrives after its answer", async (t) => {
  const { log, edge, network, pass, asked, arrive } = room(t);
  edge.stamp = log.head().hlc + (3_600_000n << 16n);
  const { row } = await arrive();
  assert.equal(row()?.last?.text, "hello");
  asked();
  log.hasExpired = true;
  const fields = { group: log.bytes, head: log.head(), resumed: true, visibleFrom: 1n, keepMs: 60_000n };
  for (const _ of range(1, 2)) {
    network.push({ case: "activated", value: create(ActivatedSchema, fields) });
    await pass(2 * LIST_PAUSE_MS);
  }
  assert.deepEqual([asked().match(/listGroups/g)?.length, row()?.last], [1, undefined]);
});

test("a row with other thread counts makes the group read its threads again", async (t) => {
  const { log, say, pass, arrive } = room(t);
  const { row } = await arrive();
  log.followed.push({ root: 300n, unread: 1, last: 312n });
  say("", { kind: Kind.RECALL, target: 253 }); // the list has to ask
  await pass(2 * LIST_PAUSE_MS);
  assert.equal(row()?.threads, 1);
});

test("a Gap without new entries makes the client read the settings again", async (t) => {
  const { log, network, pass, arrive } = room(t);
  const { group } = await arrive();
  log.name = "Renamed";
  network.push({ case: "gap", value: create(GapSchema, { group: log.bytes, head: log.head() }) });
  await pass(0);
  assert.equal(group.knownSettings?.name, "Renamed");
});

for (const end of ["offline", "lost on the way", "refused"]) {
  test(`the next session sends the mark of a closed group: ${end}`, async (t) => {
    const { log, edge, network, pass, arrive } = room(t);
    const { client, group, row } = await arrive();
    edge.refuse = { hello: [Code.Busy], markRead: end === "refused" ? [Code.NotFound] : [] };
    network.cut();
    if (end !== "lost on the way") await until(() => client.state !== "online", "the end of the session");
    group.markSeen();
    client.closeGroup(GROUP);
    assert.deepEqual([row()?.unread, log.cursors.get(ANN)], [0, undefined]);
    await pass(5 * LIST_PAUSE_MS);
    assert.deepEqual([row()?.unread, log.cursors.get(ANN)], end === "refused" ? [60, undefined] : [0, 312]);
  });
}

for (const isOpened of [true, false]) {
  test(`the next visit sends a mark that has waited, ${isOpened ? "with" : "without"} its group`, async (t) => {
    const { log, edge, network, connect, pass, arrive } = room(t);
    const phone = new Phone();
    t.after(() => phone.remove());
    const store = new SqliteStore(() => phone.expoSqlite("marks.db"));
    const { client, group } = await arrive({ store });
    await until(() => group.tip?.seq === 312, "the page");
    edge.refuse = { hello: [Code.Busy] };
    network.cut();
    await until(() => client.state !== "online", "the end of the session");
    group.markSeen();
    await store.written;
    client.close();
    assert.deepEqual([log.cursors.get(ANN), (await store.unsent()).length], [undefined, 1]);

    edge.refuse = {};
    const next = connect({ store });
    const opened = isOpened ? next.group(GROUP) : undefined;
    const shown = new Set<number | undefined>();
    opened?.on("cursors", () => shown.add(opened.readTo));
    await until(() => log.cursors.get(ANN) === 312, "the mark");
    await pass(0);
    await store.written;
    assert.deepEqual([await store.unsent(), shown.has(0)], [[], false]);
  });
}

test("a viewer of a small group asks for its row once for each message, however late the read mark follows", async (t) => {
  const { log, cluster, say, pass, asked, arrive } = room(t, 10);
  cluster.countsUnread = true;
  const { client, group, row } = await arrive();
  await pass(PAUSE_MS);
  asked();
  for (const unread of [61, 2]) {
    const seq = say();
    await pass(2 * LIST_PAUSE_MS);
    // This request also tells the server that the message has arrived.
    assert.deepEqual([asked(), row()?.unread], ["listGroups", unread]);
    group.markSeen(seq - 1);
    await pass(2 * PAUSE_MS);
    assert.deepEqual([asked(), row()?.unread], ["markRead", 1]);
    assert.equal(client.conversations.countRead(GROUP), Number(log.head().count) - 1);
  }

  // Only the server knows which of the unread messages it has left out, such as recalled ones.
  cluster.lists = () => create(GroupsSchema, { groups: [{ group: log.bytes, head: log.head(), unread: 1n }] });
  say();
  await pass(2 * LIST_PAUSE_MS);
  group.markSeen();
  await pass(2 * PAUSE_MS);
  assert.equal(asked(), "listGroups listGroups markRead");
});

test("a group that has become small gets its members and their cursors", async (t) => {
  const { log, pass, asked, arrive } = room(t);
  const { group } = await arrive();
  asked();
  for (const number of range(1, 53)) {
    log.append({ kind: Kind.LEAVE, sender: userOf(number), nick: `${number}` });
    await pass(0);
  }
  assert.deepEqual([asked(), group.memberCount, group.hasAllMembers], ["getCursors getMembers", 199, true]);
});

test("a user who is away waits neither for a repetition nor for the pause", async (t) => {
  const { log, edge, say, pass, arrive } = room(t);
  const window = new EventTarget();
  Object.assign(globalThis, { document: Object.assign(new EventTarget(), { defaultView: window }) });
  t.after(() => Reflect.deleteProperty(globalThis, "document"));
  const { group } = await arrive();
  edge.refuse = { markRead: [Code.Busy] };
  group.markSeen();
  await pass(0);
  assert.equal(log.cursors.get(ANN), undefined);
  window.dispatchEvent(new Event("pagehide"));
  await pass(0);
  assert.equal(log.cursors.get(ANN), 312);
  const seq = say();
  await pass(0);
  group.markSeen();
  await pass(0);
  assert.equal(log.cursors.get(ANN), seq);
});

test("the client reports the faces that are new or changed, and forgets the oldest", async (t) => {
  const { network, connect, pass } = room(t);
  const client = connect();
  await client.ready;
  const told: string[] = [];
  client.on("faces", (faces) => told.push([...faces.values()].map(({ name, erased }) => erased ?? name).join()));
  const push = (people: { user: string; name?: string; erased?: boolean }[]) => {
    const value = create(PeopleSchema, { people: people.map((one) => ({ ...one, user: userIdBytes(one.user) })) });
    network.push({ case: "faces", value });
    return pass(0);
  };
  const ann = { user: ANN, name: "Ann" };
  for (const name of ["Bob", "Bob", "Robert"]) await push([ann, { user: BOB, name }]);
  await push([{ user: BOB, erased: true }]);
  assert.deepEqual(told, ["Ann,Bob", "Robert", "true"]);
  assert.deepEqual([client.people.hasFaces, client.people.face(ANN)], [true, { name: "Ann", picture: undefined }]);
  await push(range(1, FACES_MAX - 1).map((number) => ({ user: userOf(number) })));
  assert.deepEqual([client.people.face(ANN), client.people.face(BOB)?.erased], [undefined, true]);
  network.cut();
  await pass(LIST_PAUSE_MS);
  assert.deepEqual([client.people.hasFaces, client.people.face(BOB)], [true, undefined]);
});

test("a following tab asks for the user's lists itself, gets faces, and its marks wait", async (t) => {
  const { log, cluster, network, edge, connect, say, pass, asked } = room(t);
  // One tab gets the lock, and the other one waits for it.
  let isHeld = false;
  const request = async (name: string, options: LockOptions, run: (lock: object | null) => unknown) => {
    if (name !== "room") throw new Error("the store works without its locks");
    if (isHeld) return options.ifAvailable ? run(null) : new Promise(() => {});
    isHeld = true;
    return run({});
  };
  const phone = new Phone();
  const before = Object.getOwnPropertyDescriptor(globalThis, "navigator");
  Object.defineProperty(globalThis, "navigator", {
    value: { locks: { request, query: async () => ({}) } },
    configurable: true,
  });
  t.after(() => {
    if (before === undefined) Reflect.deleteProperty(globalThis, "navigator");
    else Object.defineProperty(globalThis, "navigator", before);
    phone.remove();
  });
  const tab = async () => {
    const store = Object.defineProperty(new SqliteStore(() => phone.expoSqlite("tabs.db")), "channel", {
      value: "room",
    });
    const client = connect({ store });
    client.people.contacts.get(BOB);
    await client.ready;
    return client;
  };
  const leader = await tab();
  cluster.drafts.set(GROUP, "later");
  cluster.friends.push(BOB);
  log.name = "Renamed";
  const follower = await tab();
  const group = follower.group(GROUP);
  await until(() => group.tip !== undefined && group.draft === "later", "the page and the draft");
  await until(() => follower.people.contacts.list.length === 1, "the friend");
  assert.deepEqual([leader.people.own?.name, follower.people.own, edge.hellos.length], ["ann", undefined, 1]);
  assert.equal((await group.settings()).name, "Renamed");

  network.push({ case: "faces", value: create(PeopleSchema, { people: [{ user: userIdBytes(BOB), name: "Bob" }] }) });
  await until(() => follower.people.hasFaces && follower.people.face(BOB)?.name === "Bob", "the face");
  await group.markRead();
  const seq = say();
  await until(() => group.tip?.seq === seq, "the message");
  asked();
  group.markSeen();
  await pass(0);
  assert.equal(asked(), "");
  follower.close();
  await until(() => log.cursors.get(ANN) === seq, "the mark");
});
