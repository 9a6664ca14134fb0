/** A store shows nothing to another user, and a sign-out deletes it. */
import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import type { Folkmoot } from "../src/client.ts";
import type { ConnectOptions } from "../src/client_types.ts";
import { userIdText } from "../src/ids.ts";
import { BrowserStore } from "../src/store/browser.ts";
import { SqliteStore } from "../src/store/sqlite.ts";
import type { Store } from "../src/store/store.ts";
import { fakeBrowser } from "./support/fake_browser.ts";
import { ANN, BOB, eventually, GROUP, world } from "./support/harness.ts";
import { Phone } from "./support/phone.ts";

const jwt = (sub: string, exp = 4e9): string => `header.${btoa(JSON.stringify({ iss: "app", sub, exp }))}.signature`;
const texts = (client: Folkmoot): string[] =>
  client.group(GROUP).view.messages.flatMap(({ entry, text }) => (entry.kind === "message" ? [text] : []));

/** Ann has read a message. Without a connection, she has then left a message and a draft. */
async function afterAnn(t: TestContext, newStore: () => Store) {
  const w = world(1);
  fakeBrowser(t, w);
  w.edge.users.set(jwt("ann"), ANN).set(jwt("bob"), BOB);
  const end = async (client: Folkmoot): Promise<void> => {
    client.close();
    await client.store?.close();
  };
  const start = (token: ConnectOptions["token"]): Folkmoot => {
    const client = w.connect({ token, store: newStore(), random: () => 0.01 });
    t.after(() => end(client));
    return client;
  };
  const online = start(jwt("ann"));
  await eventually(() => texts(online).length === 1, "the message");
  await end(online);
  w.network.down.add("ws://a");
  const offline = start(jwt("ann", 5e9));
  await eventually(() => texts(offline).length === 1, "the stored message");
  offline.group(GROUP).send("of ann");
  offline.group(GROUP).setDraft("draft of ann");
  await end(offline);
  const hasOnlyAnnsWork = async (): Promise<void> => {
    const store = newStore();
    const unsent = (await store.unsent()).map((record) => "text" in record && record.text);
    assert.deepEqual([unsent, [...(await store.drafts()).values()]], [["of ann"], ["draft of ann"]]);
    await store.close();
  };
  return { ...w, start, end, hasOnlyAnnsWork };
}

function assertEmpty(client: Folkmoot): void {
  const { draft, outgoing } = client.group(GROUP);
  const ofAnn = outgoing.filter(({ text }) => text !== "of bob");
  assert.deepEqual([texts(client), draft, ofAnn, client.conversations.list], [[], "", [], []]);
}

const failing = () => Promise.reject(new Error("offline"));
const hanging = () => new Promise<string>(() => {});

/** The stores that an application can give to all its users. */
const STORES: Readonly<Record<string, (t: TestContext) => () => Store>> = {
  "a store without a name": () => () => new BrowserStore(),
  "a store with a name": () => () => new BrowserStore({ name: "chat" }),
  "a SQLite file": (t) => {
    const phone = new Phone();
    t.after(() => phone.remove());
    return () => new SqliteStore(() => phone.expoSqlite("chat.db"));
  },
};
const named = () => new BrowserStore({ name: "chat" });

/** Checks that the store stays locked for two attempts to connect. */
async function assertLocked(client: Folkmoot): Promise<void> {
  let failures = 0;
  client.on("error", () => failures++);
  client.group(GROUP).send("of bob");
  await eventually(() => failures >= 2, "two attempts");
  assertEmpty(client);
  assert.ok(client.store?.isLocked);
  client.close();
  await client.store?.close();
}

for (const [kind, storesOf] of Object.entries(STORES)) {
  test(`offline, ${kind} shows and takes nothing with another user's token, nor afterwards without one`, async (t) => {
    const { start, hasOnlyAnnsWork } = await afterAnn(t, storesOf(t));
    await assertLocked(start(jwt("bob")));
    await assertLocked(start(failing));
    await hasOnlyAnnsWork();
  });
}

test("offline, a store without a name shows and takes nothing without a token", async (t) => {
  const { start, hasOnlyAnnsWork } = await afterAnn(t, () => new BrowserStore());
  await assertLocked(start(failing));
  await hasOnlyAnnsWork();
});

test("a client shows nothing while it waits for a slow token and any node answers", async (t) => {
  const { connect, network, end } = await afterAnn(t, named);
  network.down.clear();
  network.down.add("ws://b");
  const dialled = network.dialled.length;
  let answer!: (token: string) => void;
  const token = new Promise<string>((resolve) => (answer = resolve));
  const bob = connect({ urls: ["ws://b", "ws://a"], token: () => token, store: named(), random: () => 0.01 });
  t.after(() => end(bob));
  let changes = 0;
  bob.group(GROUP).on("entries", () => changes++);
  await eventually(() => network.dialled.length > dialled && network.sockets.size === 0, "the check for a node");
  assert.ok(bob.store?.isLocked);
  answer(jwt("bob"));
  await assert.rejects(bob.ready, { name: "wrong_store" });
  assert.equal(changes, 0);
});

test("a client whose store stays locked has nothing to flush", async (t) => {
  const { start } = await afterAnn(t, named);
  const client = start(jwt("bob"));
  await client.flush();
  assert.ok(client.store?.isLocked);
});

for (const [why, token] of Object.entries({ expired: jwt("ann", 1), opaque: "opaque", failing, hanging })) {
  test(`offline, the owner's store opens although the token is ${why}`, async (t) => {
    const { start } = await afterAnn(t, named);
    const ann = start(token);
    await eventually(() => texts(ann).length === 1, "the stored message");
  });
}

test("once the owner has been back, the store opens offline without a token again", async (t) => {
  const { start, end } = await afterAnn(t, named);
  await assertLocked(start(jwt("bob")));
  for (const token of [jwt("ann"), failing]) {
    const ann = start(token);
    await eventually(() => texts(ann).length === 1, "the stored message");
    await end(ann);
  }
});

test("a late token of another user ends a client that has opened the store offline", async (t) => {
  const { start, hasOnlyAnnsWork } = await afterAnn(t, named);
  let token: string | undefined;
  const bob = start(() => token ?? failing());
  await eventually(() => texts(bob).length === 1, "the stored message");
  bob.group(GROUP).send("of bob");
  token = jwt("bob");
  await assert.rejects(bob.ready, { name: "wrong_store" });
  assertEmpty(bob);
  await hasOnlyAnnsWork();
});

test("a store of an earlier release opens offline, asks a node when online, and then knows its subject", async (t) => {
  const { network, start, end } = await afterAnn(t, named);
  const store = named();
  await store.rememberClaim({});
  await store.close();
  const offline = start(jwt("ann"));
  await eventually(() => texts(offline).length === 1, "the stored message");
  await end(offline);
  network.down.clear();
  const bob = start(jwt("bob"));
  let changes = 0;
  bob.group(GROUP).on("entries", () => changes++);
  await assert.rejects(bob.ready, { name: "wrong_store" });
  assert.equal(changes, 0);
  const online = start(jwt("ann"));
  await online.ready;
  await end(online);
  network.down.add("ws://a");
  await assertLocked(start(jwt("bob")));
});

test("the option `user` opens the store of that user only, without a token", async (t) => {
  const { connect, network, end } = await afterAnn(t, named);
  await assertLocked(connect({ user: "bob", token: failing, store: named(), random: () => 0.01 }));
  network.down.clear();
  for (const user of ["ann", ANN]) {
    const ann = connect({ user, token: hanging, store: named() });
    await eventually(() => texts(ann).length === 1, "the stored message");
    await end(ann);
  }
});

test("what a user writes before their first session is kept, and does not show to the next user", async (t) => {
  const w = world(1);
  fakeBrowser(t, w);
  w.edge.users.set(jwt("bob"), BOB);
  w.network.down.add("ws://a");
  for (const text of ["first", "second"]) {
    const ann = w.connect({ token: jwt("ann"), store: named() });
    const failed = new Promise((resolve) => ann.on("error", resolve));
    ann.group(GROUP).send(text);
    if (text === "first") await failed; // the second client closes before it has unlocked the store
    ann.close();
    await ann.store?.close();
  }
  w.network.down.clear();
  const bob = w.connect({ token: jwt("bob"), store: named() });
  await assert.rejects(bob.ready, { name: "wrong_store" });
  assertEmpty(bob);
  const store = named();
  assert.equal((await store.unsent()).length, 2);
  await store.close();
});

for (const options of [{}, { name: "for everybody" }]) {
  test(`a refused client shows nothing of a store ${options.name ? "with" : "without"} a name, and cannot delete it`, async (t) => {
    const { network, start, hasOnlyAnnsWork } = await afterAnn(t, () => new BrowserStore(options));
    network.down.clear();
    const bob = start(jwt("bob"));
    bob.group(GROUP).send("of bob");
    await assert.rejects(bob.ready, { name: "wrong_store" });
    assertEmpty(bob);
    await bob.signOut();
    await hasOnlyAnnsWork();
  });
}

test("what the owner writes before another cluster answers stays in the store", async (t) => {
  const { edge, network, start, end } = await afterAnn(t, () => new BrowserStore({ name: "ann" }));
  const ann = start(jwt("ann"));
  await eventually(() => texts(ann).length === 1, "the stored message");
  ann.group(GROUP).send("later");
  ann.group(GROUP).setDraft("later draft");
  edge.cluster = "another";
  network.down.clear();
  await assert.rejects(ann.ready, { name: "wrong_store", clusters: { ofStore: "test", ofNode: "another" } });
  await end(ann);
  const store = new BrowserStore({ name: "ann" });
  const unsent = (await store.unsent()).map((record) => "text" in record && record.text);
  assert.deepEqual([unsent.sort(), [...(await store.drafts()).values()]], [["later", "of ann"], ["later draft"]]);
  await store.close();
});

test("another user's tab does not get the session of the owner's tab", async (t) => {
  const { network, start } = await afterAnn(t, () => new BrowserStore());
  network.down.clear();
  await start(jwt("ann")).ready;
  await assert.rejects(start(jwt("bob")).ready, { name: "wrong_store" });
});

test("a sign-out closes the user's other tab, so the next user gets a session of their own", async (t) => {
  const { network, start } = await afterAnn(t, () => new BrowserStore());
  network.down.clear();
  const leading = start(jwt("ann"));
  await leading.ready;
  await start(jwt("ann")).signOut();
  await eventually(() => leading.state === "closed", "the end of the other tab");
  assert.equal(userIdText((await start(jwt("bob")).ready).user), BOB);
});

test("a node confirms an owner whose token the store does not know", async (t) => {
  const { network, start } = await afterAnn(t, () => new BrowserStore());
  network.down.clear();
  const ann = start("ann");
  await eventually(() => texts(ann).join() === "old 0,of ann", "her waiting message");
});

for (const kind of ["browser", "phone"]) {
  test(`a sign-out on a ${kind} sends what waits, ends push, and leaves an empty store to the next user`, async (t) => {
    const phone = new Phone();
    const newStore = () => (kind === "phone" ? new SqliteStore(() => phone.expoSqlite("chat.db")) : new BrowserStore());
    const { network, log, start } = await afterAnn(t, newStore);
    network.down.clear();
    const before = log.entries.length;
    const ann = start(jwt("ann"));
    const remove = t.mock.method(ann.push, "remove");
    await ann.signOut();
    assert.deepEqual([ann.state, log.entries.length - before, remove.mock.callCount()], ["closed", 1, 1]);
    const store = newStore();
    const left = [await store.owner(), await store.page(GROUP, undefined, 9), await store.unsent()];
    assert.deepEqual(left, [undefined, [], []]);
    await store.close();
    const bob = start(jwt("bob"));
    t.after(() => phone.remove());
    await bob.ready;
  });
}

test("a client that is closed at once, as in React's strict mode, leaves its store to the next one", async (t) => {
  const { connect, end, hasOnlyAnnsWork } = await afterAnn(t, () => new BrowserStore());
  const store = new BrowserStore();
  connect({ token: jwt("ann"), store }).close();
  const ann = connect({ token: jwt("ann"), store });
  t.after(() => end(ann));
  await eventually(() => texts(ann).length === 1, "the stored message");
  assert.equal(store.problem, undefined);
  await end(ann);
  await hasOnlyAnnsWork();
});

test("a closed client does not unlock its store for another user's client", async (t) => {
  const { connect, end } = await afterAnn(t, () => new BrowserStore());
  const store = new BrowserStore();
  connect({ token: jwt("ann"), store }).close();
  const bob = connect({ token: jwt("bob"), store, random: () => 0.01 });
  t.after(() => end(bob));
  let failures = 0;
  bob.on("error", () => failures++);
  assertEmpty(bob);
  await eventually(() => failures >= 2, "two attempts");
  assertEmpty(bob);
  assert.ok(store.isLocked);
});

test("another user's client on the same store object does not drop the owner's last writes", async (t) => {
  const { connect, network, end } = await afterAnn(t, () => new BrowserStore());
  const store = new BrowserStore();
  const ann = connect({ token: jwt("ann"), store });
  await eventually(() => texts(ann).length === 1, "the stored message");
  ann.group(GROUP).send("last of ann");
  ann.close();
  network.down.clear();
  const bob = connect({ token: jwt("bob"), store });
  await assert.rejects(bob.ready, { name: "wrong_store" });
  await end(bob);
  const again = new BrowserStore();
  t.after(() => again.close());
  assert.deepEqual((await again.unsent()).map((record) => "text" in record && record.text).sort(), [
    "last of ann",
    "of ann",
  ]);
});
