/** Reactions and recalls that wait for a connection. */
import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { readEntry } from "../src/entry.ts";
import { Code } from "../src/errors.ts";
import { QUEUED_REQUEST_MS } from "../src/limits.ts";
import { SqliteStore } from "../src/store/sqlite.ts";
import { ANN, eventually, GROUP, until, world } from "./support/harness.ts";
import { Phone } from "./support/phone.ts";

/** A group whose third entry is a message, and a device that can start the app again. */
function device(t: TestContext) {
  const [w, phone] = [world(1), new Phone()];
  t.after(() => {
    w.close();
    phone.remove();
  });
  const start = (token = "ann") => {
    const store = new SqliteStore(() => phone.expoSqlite("ann.db"));
    const client = w.connect({ store, token, random: () => 0.01 });
    const end = async () => {
      client.close();
      await store.written;
      await store.close();
    };
    return { client, store, end };
  };
  const goOffline = () => {
    w.network.down.add("ws://a");
    w.network.cut();
  };
  const recalled = () =>
    w.log.entries.map(readEntry).flatMap(({ kind, header }) => (kind === "recall" ? [Number(header.target)] : []));
  return { w, start, goOffline, recalled };
}

test("a queued reaction outlasts a long time without a connection, and its closed group", async (t) => {
  const { w, goOffline } = device(t);
  const client = w.connect({ random: () => 0.5 });
  const group = client.group(GROUP);
  await until(() => group.view.get(3) !== undefined, "the message");
  t.mock.timers.enable({ apis: ["setTimeout", "Date"], now: Date.now() });
  goOffline();
  await until(() => client.state === "waiting", "the end of the session");
  const done = [group.queueReaction(3, "👍"), group.queueReaction(3, "🎉"), group.queueReaction(3, "🎉", false)];
  await new Promise(setImmediate);
  t.mock.timers.tick(10 * QUEUED_REQUEST_MS);
  await new Promise(setImmediate);
  assert.deepEqual(group.view.get(3)?.reactions, [{ emoji: "👍", count: 1, own: true }]);
  client.closeGroup(GROUP);
  await until(() => client.state === "waiting", "the failed attempt");
  t.mock.timers.reset();
  w.network.down.clear();
  client.reconnectNow();
  await Promise.all(done);
  assert.deepEqual(w.log.reactions.users(3).get(ANN), ["👍"]);
  await assert.rejects(client.group(GROUP).queueReaction(99, "👍"), { name: "target_not_found" });
  await assert.rejects(client.group(GROUP).queueReaction(0.5, "👍"), TypeError);
});

test("a queued reaction shows after a reload, and leaves then", async (t) => {
  const { w, start, goOffline } = device(t);
  const first = start();
  await eventually(() => first.client.group(GROUP).tip?.seq === 3, "the message");
  goOffline();
  const closed = assert.rejects(first.client.group(GROUP).queueReaction(3, "👍"), { name: "closed" });
  await first.end();
  await closed;

  const { client, store } = start();
  await eventually(() => client.group(GROUP).view.get(3)?.reactions[0]?.own === true, "the reaction");
  w.network.down.clear();
  await eventually(() => w.log.reactions.users(3).has(ANN), "the reaction at the server");
  await eventually(async () => (await store.unsent()).length === 0, "an empty store");
});

for (const laterTab of ["sends first", "sends last", "is closed"]) {
  test(`of two offline tabs, the later decision on a reaction holds if its tab ${laterTab}`, async (t) => {
    const { w, start, goOffline } = device(t);
    // No tab connects again before the test says so.
    t.mock.timers.enable({ apis: ["setTimeout"] });
    goOffline();
    const [earlier, later] = [start(), start()];
    await until(() => [earlier, later].every(({ client }) => client.state === "waiting"), "the failed attempts");
    const added = earlier.client.group(GROUP).queueReaction(3, "👍");
    await earlier.store.written;
    const removed = later.client
      .group(GROUP)
      .queueReaction(3, "👍", false)
      .catch(() => {});
    await later.store.written;
    w.network.down.clear();
    if (laterTab === "is closed") await later.end();
    if (laterTab === "sends first") {
      later.client.reconnectNow();
      await removed;
      await later.store.written;
    }
    earlier.client.reconnectNow();
    await added;
    if (laterTab === "sends last") later.client.reconnectNow();
    await removed;
    t.mock.timers.reset();
    await eventually(async () => (await earlier.store.unsent()).length === 0, "an empty store");
    assert.deepEqual(w.log.reactions.users(3).get(ANN) ?? [], []);
  });
}

test("a store knows a message that was handed over, while it waits and after it has left", async (t) => {
  const { w, start, goOffline } = device(t);
  goOffline();
  const first = start();
  first.client.group(GROUP).post({ text: "once", handoverId: "7" });
  await first.end();
  const { client, store } = start();
  const taken = () => Promise.all([store.hasTaken("7"), store.hasTaken("8")]);
  assert.deepEqual(await taken(), [true, false]);
  w.network.down.clear();
  await eventually(() => w.log.entries.length === 4 && client.group(GROUP).outgoing.length === 0, "the commit");
  assert.deepEqual(await taken(), [true, false]);
});

test("a reaction of another user does not stay in the store", async (t) => {
  const { start } = device(t);
  const owner = start();
  await owner.client.ready;
  await owner.end();
  const other = start("bob");
  await assert.rejects(other.client.group(GROUP).queueReaction(3, "👍"), { name: "wrong_store" });
  await other.end();
  assert.deepEqual(await start().store.unsent(), []);
});

for (const reloads of [false, true]) {
  test(`a cancelled message that had arrived is recalled once${reloads ? ", after a reload" : ""}`, async (t) => {
    const { w, start, recalled } = device(t);
    let app = start();
    const group = app.client.group(GROUP);
    await eventually(() => group.tip?.seq === 3, "the head");
    w.edge.loseAnswers = 1;
    w.network.down.add("ws://a");
    const wrong = group.send("wrong");
    await eventually(() => w.log.entries.length === 4 && app.client.state !== "online", "the attempt");
    assert.equal(group.cancel(wrong), true);
    if (reloads) {
      await app.end();
      app = start();
    }
    w.network.down.clear();
    await eventually(async () => recalled().length > 0 && (await app.store.unsent()).length === 0, "the recall");
    assert.deepEqual([recalled(), w.log.entries.length], [[4], 5]);
  });
}

for (const isRefused of [false, true]) {
  test(`the recall of a cancelled message ${isRefused ? "reports its refusal" : "leaves"} after its group has closed`, async (t) => {
    const { w, start, recalled } = device(t);
    const { client } = start();
    const group = client.group(GROUP);
    const failures: string[] = [];
    client.on("notRecalled", ({ group, error }) => failures.push(`${group} ${error.code}`));
    await eventually(() => group.tip?.seq === 3, "the head");
    const wrong = group.send("wrong");
    // The server has the message, and has not answered yet.
    w.edge.sends.push = () => {
      if (group.cancel(wrong)) client.closeGroup(GROUP);
      else if (isRefused) w.edge.refuseSends.push(Code.Forbidden);
      return 0;
    };
    await eventually(() => recalled().length + failures.length > 0, "the result of the recall");
    assert.deepEqual([recalled(), failures], isRefused ? [[], [`${GROUP} ${Code.Forbidden}`]] : [[4], []]);
  });
}
