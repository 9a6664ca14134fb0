/** The life of an app on a phone, with a simulated server and simulated timers. */
import assert from "node:assert/strict";
import { copyFileSync, rmSync } from "node:fs";
import test, { type TestContext } from "node:test";
import type { ConnectOptions } from "../src/client_types.ts";
import { BACKGROUND_MS } from "../src/limits.ts";
import type { SmallValues } from "../src/platform/platform.ts";
import { SqliteStore, type OpenSqlite } from "../src/store/sqlite.ts";
import { BOB, GROUP, groupOf, until, world } from "./support/harness.ts";
import { Phone } from "./support/phone.ts";

const HOUR = 3_600_000;

/** No timer runs unless the test moves the time, as in the background of Android. */
function app(t: TestContext) {
  t.mock.timers.enable({ apis: ["setTimeout", "setInterval"] });
  const [phone, server] = [new Phone(), world(2)];
  t.after(() => (server.close(), phone.remove()));
  const start = (options: Partial<ConnectOptions> = {}) => {
    const file = () => phone.expoSqlite("ann.db");
    const store = new SqliteStore(file);
    const client = server.connect({ platform: phone.platform, store, random: () => 0.5, ...options });
    return { client, store, file, group: client.group(GROUP) };
  };
  return { ...server, phone, start };
}

/** The texts of the messages and the drafts that the next run would send. */
async function unsentIn(file: OpenSqlite): Promise<unknown> {
  const store = new SqliteStore(file);
  const unsent = [(await store.unsent()).map((record) => "text" in record && record.text), [...(await store.drafts())]];
  await store.close();
  return unsent;
}

/** Lets everything happen that needs no timer. */
async function turns(): Promise<void> {
  for (let turn = 0; turn < 20; turn++) await new Promise((resolve) => setImmediate(resolve));
}

test("in the background the client sends what waits, then nothing, and in front it reconnects without a pause", async (t) => {
  const { phone, network, log, start } = app(t);
  const { client, group } = start();
  await until(() => group.entries.length === 4, "the timeline");
  const errors: unknown[] = [];
  client.on("error", (error) => errors.push(error));
  phone.state = "inactive";
  await turns();
  assert.equal(client.state, "online");

  const sent = ["one", "two"].map((text) => group.send(text));
  phone.state = "background";
  await until(() => network.sockets.size === 0 && phone.connections === 0, "the end of the session and of the database");
  assert.deepEqual([client.state, ...sent.map(({ state }) => state)], ["waiting", "committed", "committed"]);

  log.append({ sender: BOB, nick: "bob", text: "while asleep" });
  const late = group.send("late");
  phone.network = "cellular";
  client.reconnectNow();
  t.mock.timers.tick(HOUR);
  await turns();
  assert.equal(network.dialled.length, 1);

  phone.state = "active";
  await until(() => late.state === "committed" && group.entries.length === 8, "both messages");
  assert.deepEqual([network.dialled.length, errors], [2, []]);
  client.close();
  await until(() => phone.listeners === 0, "the end of the subscriptions");
});

test("a read position leaves before the client sleeps", async (t) => {
  const { phone, network, start } = app(t);
  const { group } = start();
  await until(() => group.readTo !== undefined && group.entries.length === 4, "the timeline");
  const read = Promise.all([group.markRead(3), group.markRead(4)]).then(() => "accepted");
  phone.state = "background";
  await until(() => network.sockets.size === 0, "the end of the session");
  assert.equal(await Promise.race([read, turns()]), "accepted");
});

for (const hasTimers of [true, false]) {
  test(`the client gives up in the background after its time, ${hasTimers ? "with" : "without"} timers`, async (t) => {
    const { phone, network, start } = app(t);
    network.down.add("ws://a");
    const { client, group } = start();
    const waits = group.send("waits");
    await until(() => client.state === "waiting", "the failure");
    phone.state = "background";
    await turns();
    const before = network.dialled.length;
    phone.network = "wifi";
    await until(() => network.dialled.length > before && client.state === "waiting", "another attempt within the time");

    const now = Date.now();
    if (hasTimers) t.mock.timers.tick(BACKGROUND_MS);
    else t.mock.method(Date, "now", () => now + BACKGROUND_MS);
    await turns();
    const dialled = network.dialled.length;
    network.down.clear();
    phone.network = "cellular";
    await turns();
    assert.deepEqual([network.dialled.length, waits.state], [dialled, "sending"]);
    phone.state = "active";
    await until(() => waits.state === "committed", "the message");
  });
}

test("a short visit to the background keeps the session, and a handshake ends with the sleep", async (t) => {
  const { phone, network, start } = app(t);
  const { client } = start();
  await client.ready;
  phone.state = "background";
  phone.state = "active";
  await turns();
  assert.deepEqual([client.state, network.dialled.length], ["online", 1]);
  client.close();

  let open = 0;
  class Silent {
    binaryType = "";
    onopen = null;
    onmessage = null;
    onclose = null;
    onerror = null;
    readonly number = ++open;
    send(): void {}
    close(): void {
      open = 0;
    }
  }
  start({ WebSocket: Silent });
  await until(() => open === 1, "the attempt");
  phone.state = "background";
  await until(() => open === 0, "its end");
  phone.state = "active";
  await until(() => open === 1, "the next attempt");
});

test("an app that starts in the background sends the messages of its last run, and then sleeps", async (t) => {
  const { phone, network, log, start } = app(t);
  network.down.add("ws://a");
  const first = start();
  first.group.send("from before");
  await turns();
  first.client.close();
  await first.store.close();
  network.down.clear();
  phone.state = "background";
  const { client } = start();
  await until(() => log.entries.length === 5 && client.state === "waiting", "the message and the sleep");
  assert.equal(network.sockets.size, 0);
});

test("the store writes device, unsent messages and drafts again if the system deletes its file during a sleep", async (t) => {
  const { phone, network, start } = app(t);
  network.down.add("ws://a");
  const first = start();
  first.group.send("unsent");
  first.group.setDraft("perhaps");
  await turns();
  phone.state = "background";
  t.mock.timers.tick(BACKGROUND_MS);
  await until(() => phone.connections === 0, "the closed database");
  rmSync(phone.file("ann.db"));
  phone.state = "active";
  await turns();
  first.client.close();
  await first.store.close();

  const { client, group } = start();
  await until(() => group.outgoing.length === 1, "the message");
  assert.deepEqual([client.device, group.outgoing[0]?.text, group.draft], [first.client.device, "unsent", "perhaps"]);
});

test("what a user writes into the store of another user is not sent in the other's name", async (t) => {
  const { network, start } = app(t);
  const ann = start();
  await ann.client.ready;
  network.down.add("ws://a");
  ann.client.close();
  await ann.store.close();
  const offline = start();
  offline.group.send("of ann");
  offline.group.setDraft("draft of ann");
  offline.client.close();
  await offline.store.close();
  network.down.clear();

  const bob = start({ token: "bob" });
  bob.group.send("of bob");
  for (const id of [GROUP, groupOf(2)]) bob.client.group(id).setDraft("draft of bob");
  bob.client.group(groupOf(2)).send("in a closed group");
  bob.client.closeGroup(groupOf(2));
  await assert.rejects(bob.client.ready, { name: "wrong_store" });
  bob.group.send("later");
  bob.group.setDraft("later");
  await bob.store.close();
  assert.deepEqual(await unsentIn(ann.file), [["of ann"], [[GROUP, "draft of ann"]]]);
});

test("the owner's messages stay if a later token is that of another user", async (t) => {
  const { phone, start } = app(t);
  const tokens = ["ann", "bob"];
  const { client, group, store, file } = start({ token: () => tokens.shift() ?? "" });
  await client.ready;
  phone.state = "background";
  await until(() => client.state === "waiting", "the sleep");
  group.send("of ann");
  phone.state = "active";
  await until(() => client.error?.name === "wrong_store", "the refusal");
  await store.close();
  assert.deepEqual(await unsentIn(file), [["of ann"], []]);
});

test("closing a store finishes its writes, and resolves when the file is closed", async (t) => {
  const { phone, network, start } = app(t);
  network.down.add("ws://a");
  const { client, group, store, file } = start();
  group.send("last words");
  for (const text of ["per", "perhaps"]) group.setDraft(text);
  client.close();
  await store.close();
  assert.equal(phone.connections, 0);
  assert.deepEqual(await unsentIn(file), [["last words"], [[GROUP, "perhaps"]]]);

  const opening = new SqliteStore(file);
  void opening.open();
  await opening.close();
  assert.equal(phone.connections, 0);
});

test("the platform keeps the nearest nodes for the next start", async (t) => {
  const { phone, network, start } = app(t);
  phone.values.set("folkmoot edges of chat.example", JSON.stringify(["ws://a"]));
  await start({ cluster: "chat.example", urls: [] }).client.ready;
  assert.deepEqual(network.dialled, ["ws://a"]);
});

function newKeychain(): SmallValues {
  const values = new Map<string, string>();
  return { getItem: (key) => values.get(key) ?? null, setItem: (key, value) => values.set(key, value) };
}

/** Runs the app until it has the timeline, and ends it with an unsent message if there is a text. Returns the id of the device. */
async function runOnce({ phone, start }: ReturnType<typeof app>, file: string, keychain?: SmallValues, unsent?: string): Promise<bigint> {
  const store = new SqliteStore(() => phone.expoSqlite(file), keychain && { keychain });
  const { client, group } = start({ store });
  await until(() => client.state === "online" && group.entries.length >= 4, "the timeline");
  await turns();
  phone.state = "background";
  await until(() => client.state === "waiting", "the sleep");
  if (unsent !== undefined) group.send(unsent);
  await turns();
  client.close();
  await store.close();
  phone.state = "active";
  return client.device;
}

test("a phone that is restored from a backup is a new device, and does not repeat what the old one has sent since", async (t) => {
  const run = app(t);
  const [old, restored] = [newKeychain(), newKeychain()];
  const device = await runOnce(run, "old.db", undefined, "before the app had a keychain");
  assert.equal(await runOnce(run, "old.db", old, "in the backup"), device);
  copyFileSync(run.phone.file("old.db"), run.phone.file("restored.db"));
  assert.equal(await runOnce(run, "old.db", old), device);

  const other = await runOnce(run, "restored.db", restored);
  assert.notEqual(other, device);
  assert.equal(await runOnce(run, "restored.db", restored), other);
  const { group } = run.start();
  await group.send("last").done;
  await until(() => group.entries.at(-1)?.text === "last", "the last message");
  assert.deepEqual(group.entries.slice(4).map(({ text }) => text), ["before the app had a keychain", "in the backup", "last"]);
});

test("a keychain that is locked or keeps nothing does not empty the file", async (t) => {
  const run = app(t);
  await runOnce(run, "ann.db", newKeychain(), "unsent");
  const file = () => run.phone.expoSqlite("ann.db");
  const locked = { ...newKeychain(), getItem: () => assert.fail("the phone is locked") };
  const forgetful = { ...newKeychain(), setItem: () => {} };
  for (const [keychain, problem] of [[locked, /is locked/], [forgetful, /does not return/]] as const) {
    const store = new SqliteStore(file, { keychain });
    assert.equal(await store.device(), undefined);
    assert.match(store.problem ?? "", problem);
    await store.close();
  }
  assert.deepEqual(await unsentIn(file), [["unsent"], []]);
});
