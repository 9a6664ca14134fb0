/** The outbox in tabs that share a store, after a reload, and before the first connection. */
import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { NO_EXTRAS } from "../src/attachments.ts";
import { readEntry } from "../src/entry.ts";
import { Code } from "../src/errors.ts";
import { FIRST_SESSION_MS } from "../src/limits.ts";
import { liveAs } from "../src/platform/browser.ts";
import { fakeBrowser } from "./support/fake_browser.ts";
import { ANN, BOB, eventually, GROUP, until, world } from "./support/harness.ts";

/** The entries 3 to 5 are messages of Bob, 6 is one of Ann, and 7 and 8 are unread. */
function browser(t: TestContext) {
  const w = world(3);
  w.cluster.countsUnread = true;
  w.log.append({ sender: ANN, nick: "ann", text: "mine" });
  for (const text of ["new", "newer"]) w.log.append({ sender: BOB, nick: "bob", text });
  const { name, openTab } = fakeBrowser(t, w);
  const withGroup = async () => {
    const tab = openTab();
    const group = tab.client.group(GROUP);
    const row = () => tab.client.conversations.list[0];
    await eventually(() => group.view.get(8) !== undefined && row() !== undefined, "the messages and the list");
    return { ...tab, group, row };
  };
  const goOffline = async (...tabs: { client: { state: string } }[]) => {
    w.network.down.add("ws://a");
    w.network.cut();
    await eventually(() => tabs.every(({ client }) => client.state !== "online"), "the end of the session");
  };
  const added = (after = 8) =>
    w.log.entries
      .slice(after)
      .map(readEntry)
      .map(({ kind, text }) => `${kind} ${text}`.trim());
  return { w, name, openTab, withGroup, goOffline, added };
}

/** The clock orders what tabs do. */
const moment = () => new Promise((resolve) => setTimeout(resolve, 2));

test("tabs show each other's messages, which leave once and in order, also those of a closed tab", async (t) => {
  const { w, withGroup, goOffline, added } = browser(t);
  const [one, two, three] = [await withGroup(), await withGroup(), await withGroup()];
  await goOffline(one, two, three);
  const sent = [];
  for (const [at, { group }] of [one, two, three, one, two, three].entries()) {
    sent.push(group.send(`${at + 1}`));
    await moment();
  }
  await one.close();
  const shows = (texts: string) =>
    [two, three].every(({ group }) => group.outgoing.map(({ text }) => text).join("") === texts);
  await eventually(() => shows("123456"), "all messages in both tabs");
  assert.equal(three.group.cancel(three.group.outgoing[4] ?? assert.fail()), true);
  await eventually(() => shows("12346"), "the cancellation in both tabs");
  assert.deepEqual([sent[4]?.error?.name, two.row()?.unsent], ["closed", "waiting"]);
  w.network.down.clear();
  assert.deepEqual([await sent[1]?.done, await sent[5]?.done], [10, 13]);
  assert.deepEqual([added().join().replaceAll("message ", ""), w.edge.sends.length], ["1,2,3,4,6", 5]);
});

test("a message fails in all tabs, and any of them can send it again", async (t) => {
  const { w, withGroup, added } = browser(t);
  const [leader, follower] = [await withGroup(), await withGroup()];
  w.edge.refuseSends = [Code.Forbidden];
  const outgoing = follower.group.send("again");
  await assert.rejects(outgoing.done, { name: "forbidden" });
  leader.group.retry(leader.group.outgoing[0] ?? assert.fail());
  await eventually(() => outgoing.state === "committed", "the message");
  assert.deepEqual([await outgoing.done, added()], [9, ["message again"]]);
});

test("a message that the store cannot keep reaches a leading tab that has missed it", async (t) => {
  const { w, withGroup, goOffline, added } = browser(t);
  const [leader, follower] = [await withGroup(), await withGroup()];
  await goOffline(leader, follower);
  t.mock.method(follower.store, "keepUnsent", async () => {});
  Object.defineProperty(follower.store, "problem", { value: "the disk is full" });
  const notes = t.mock.method(BroadcastChannel.prototype, "postMessage", () => {});
  const outgoing = follower.group.send("only in memory");
  await moment();
  notes.mock.restore();
  assert.equal(leader.group.outgoing.length, 0);
  w.network.down.clear();
  await eventually(() => outgoing.state === "committed", "the message");
  assert.deepEqual(added(), ["message only in memory"]);
});

test("two clients with one store and a session each send a message once", async (t) => {
  const { w, openTab, withGroup, added } = browser(t);
  const [page, worker] = [await withGroup(), openTab({ visit: true })];
  await worker.client.ready;
  w.edge.delay = 5;
  await Promise.all(["1", "2", "3"].map((text) => page.group.send(text).done));
  assert.deepEqual([added(), new Set(w.edge.sends).size], [["message 1", "message 2", "message 3"], 3]);
});

test("the list of a tab follows a group that only another tab has opened", async (t) => {
  const { w, openTab } = browser(t);
  const leader = openTab().client;
  await leader.ready;
  const [reader, follower] = [openTab().client, openTab().client];
  const group = reader.group(GROUP);
  const unread = () => [leader, follower].map(({ conversations }) => conversations.list[0]?.unread).join();
  await eventually(() => group.tip?.seq === 8 && unread() === "2,2", "the lists");
  const bumps: unknown[] = [];
  for (const client of [leader, follower]) client.on("bump", (bump) => bumps.push(bump));
  w.log.append({ sender: BOB, nick: "bob", text: "for you", mentions: [ANN] });
  await eventually(() => unread() === "3,3", "the new message");
  const bump = { group: GROUP, unread: 3, mentioned: true };
  assert.deepEqual(bumps, [bump, bump]);
  w.log.read(ANN, 8);
  await until(() => unread() === "1,1", "the cursor of another device");
});

test("a read mark moves the cursor and the badge of all tabs at once, and outlasts a reload", async (t) => {
  const { w, withGroup, goOffline } = browser(t);
  const [one, two] = [await withGroup(), await withGroup()];
  await goOffline(one, two);
  const shown = ({ group, row }: typeof one) => `${group.readTo} ${group.unread} ${row()?.unread}`;
  void two.group.markRead(7);
  assert.equal(shown(two), "7 1 1");
  await eventually(() => shown(one) === "7 1 1", "the other tab");
  await Promise.all([one.close(), two.close()]);
  const reloaded = await withGroup();
  await eventually(() => shown(reloaded) === "7 1 1", "the next visit");
  w.network.down.clear();
  await eventually(() => w.log.cursors.get(ANN) === 7, "the mark");
});

test("a refused read mark moves the cursor back", async (t) => {
  const { w, withGroup } = browser(t);
  const { group, row } = await withGroup();
  w.edge.refuse = { markRead: [Code.Forbidden] };
  await assert.rejects(group.markRead(), { name: "forbidden" });
  await eventually(() => group.readTo === 6 && row()?.unread === 2, "the earlier cursor");
});

test("only the latest edit waits, and changes show and leave in order after a reload", async (t) => {
  const { w, withGroup, goOffline, added } = browser(t);
  const first = await withGroup();
  await goOffline(first);
  const { client, group } = first;
  const calls = [
    ...["a", "ab", "abc"].map((text) => group.editText(6, text)),
    ...[group.moderation.recall(3), group.vote(4, [0]), group.vote(4, [1]), group.react(5, "👍")],
    ...[client.leaveGroup(GROUP), client.joinGroup(GROUP, "Ann"), group.send("back").done],
  ];
  const results = Promise.allSettled(calls);
  await first.close();
  assert.ok((await results).every(({ status }) => status === "rejected"));
  const { group: again, store } = await withGroup();
  const { view } = again;
  await eventually(() => view.get(6)?.text === "abc" && view.get(3)?.recalled === true, "the changes");
  assert.deepEqual([view.get(5)?.reactions.length, (await store.unsent()).length], [1, 7]);
  w.edge.loseAnswers = 2;
  w.network.down.clear();
  await again.flush();
  assert.deepEqual(added(), ["edit abc", "recall", "leave", "join Ann", "message back"]);
  assert.deepEqual([[...w.log.votes.values()], w.log.reactions.has(5), await store.unsent()], [[[1]], true, []]);
});

test("a message follows those of the last visit although the clock was set back", async (t) => {
  const { w, openTab, withGroup, goOffline, added } = browser(t);
  const first = await withGroup();
  await goOffline(first);
  const later = Date.now() + 3_600_000;
  const clock = t.mock.method(Date, "now", () => later);
  first.group.send("first");
  clock.mock.restore();
  await first.close();
  w.network.down.clear();
  await openTab().client.group(GROUP).send("second").done;
  assert.deepEqual(added(), ["message first", "message second"]);
});

test("an edit that a later one replaces gets its result", async (t) => {
  const { w, withGroup, goOffline } = browser(t);
  const tab = await withGroup();
  await goOffline(tab);
  const edits = ["a", "ab"].map((text) => tab.group.editText(6, text));
  w.network.down.clear();
  assert.deepEqual(await Promise.all(edits), [9, 9]);
});

test("a message that the server puts off holds up a leave, and no reaction", async (t) => {
  const { w, withGroup, added } = browser(t);
  const { client, group } = await withGroup();
  t.mock.timers.enable({ apis: ["setTimeout"] });
  w.edge.refuseSends = [Code.Busy];
  group.send("slow");
  const [reacted, left] = [group.react(5, "👍"), client.leaveGroup(GROUP)];
  await reacted;
  assert.deepEqual(added(), []);
  t.mock.timers.tick(1_000);
  t.mock.timers.reset();
  await left;
  assert.deepEqual(added(), ["message slow", "leave"]);
});

for (const isOpened of [true, false]) {
  for (const length of [7, 12]) {
    test(`changes do not reach another history of ${length} entries, ${isOpened ? "with" : "without"} the group`, async (t) => {
      const { w, openTab, withGroup, goOffline } = browser(t);
      const first = await withGroup();
      await goOffline(first);
      const { group } = first;
      const calls = [group.markRead(8), group.threads.markRead(3, 8), group.react(7, "👍"), group.moderation.recall(8)];
      void Promise.allSettled([...calls, group.editText(6, "from before the backup")]);
      await first.close();
      w.log.entries.length = w.log.counts.length = 6;
      while (w.log.entries.length < length) w.log.append({ sender: BOB, nick: "bob", text: "other" });
      w.network.down.clear();
      const { client, store } = openTab();
      const refused: string[] = [];
      client.on("notApplied", ({ kind }) => refused.push(kind));
      if (isOpened) client.group(GROUP);
      await eventually(
        async () => w.log.entries.length > length && (await store.unsent()).length === 0,
        "an empty outbox",
      );
      assert.deepEqual([w.log.cursors.get(ANN), w.log.threadMarks, w.log.reactions.has(7)], [6, [], false]);
      assert.deepEqual([refused, w.log.entries.length], [["reaction", "recall"], length + 1]);
      await eventually(() => client.conversations.list[0]?.unread === length - 6, "the badge");
    });
  }
}

test("what released clients have stored leaves, except the messages of one that is still open", async (t) => {
  const { w, name, openTab, withGroup, added } = browser(t);
  await (await withGroup()).close();
  const db = await new Promise<IDBDatabase>((resolve) => {
    indexedDB.open(name).onsuccess = ({ target }) => resolve((target as IDBOpenDBRequest).result);
  });
  const transaction = db.transaction(["outbox", "state"], "readwrite");
  const bytes = (value: object) => new TextEncoder().encode(JSON.stringify(value));
  for (const [id, order, tab] of [
    ["b", 1, "closed"],
    ["a", 2, "closed"],
    ["c", 3, "open"],
  ]) {
    const message = { ...NO_EXTRAS, text: id, action: false, mentions: [], data: "" };
    transaction.objectStore("outbox").put({ id, order, tab, group: GROUP, bytes: bytes(message) });
  }
  for (const [key, change] of Object.entries({
    [`deferred ${GROUP} 4 👍`]: { kind: "reaction", seq: 4, emoji: "👍", on: true },
    [`deferred ${GROUP} recall cx`]: { kind: "recall", clientMsgId: "cx", time: Date.now(), seq: 6 },
    [`read mark ${GROUP}`]: { kind: "mark", seq: 7 },
    [`thread mark ${GROUP} 3`]: { root: 3, read: 8 },
  })) {
    transaction.objectStore("state").put(bytes({ ...change, group: GROUP }), key);
  }
  await new Promise((resolve) => (transaction.oncomplete = resolve));
  db.close();
  const closeOldTab = liveAs(`folkmoot ${name} tab open`);
  const { store } = openTab();
  await eventually(async () => added().length === 3 && (await store.unsent()).length === 0, "an empty outbox");
  assert.deepEqual(
    [added(), w.log.threadMarks, w.log.reactions.has(4)],
    [["message b", "message a", "recall"], [[3, 8]], true],
  );
  closeOldTab();
  w.network.cut();
  await eventually(() => added().at(-1) === "message c", "the message of the old tab");
  assert.deepEqual([w.edge.requests.filter((one) => one === "markRead").length, w.log.threadMarks.length], [1, 1]);
});

test("requests wait for the first session, also behind a node that is down", async (t) => {
  const w = world();
  t.after(w.close);
  const client = w.connect({ urls: ["ws://down", "ws://a"] });
  const group = client.group(GROUP);
  const [made, joined, found] = await Promise.all([
    client.createGroup({ name: "new", nick: "ann" }),
    client.joinGroup(GROUP, "ann"),
    client.people.find("bob"),
    ...[client.groups(), group.settings(), group.findMembers(), group.moderation.setSlowMode(0)],
  ]);
  assert.deepEqual([made.id, joined, found?.user], [w.cluster.logs[1]?.id, group, BOB]);
});

test("a request stops waiting for the first session when the client is refused or closed, or its start is over", async (t) => {
  const w = world();
  t.after(w.close);
  await assert.rejects(w.connect({ token: "nobody" }).groups(), { code: Code.TokenSignature });
  t.mock.timers.enable({ apis: ["setTimeout"] });
  w.network.down.add("ws://a");
  const [closed, alone] = [w.connect(), w.connect()];
  const failed = [
    assert.rejects(closed.groups(), { name: "closed" }),
    assert.rejects(alone.groups(), { name: "disconnected" }),
  ];
  closed.close();
  t.mock.timers.tick(FIRST_SESSION_MS);
  await Promise.all(failed);
  await assert.rejects(alone.groups(), { name: "disconnected" });
});
