/** Apps on phones against a real node. */
import assert from "node:assert/strict";
import test, { after, before, type TestContext } from "node:test";
import type { ConnectOptions } from "../src/client_types.ts";
import type { Group } from "../src/group.ts";
import { SqliteStore } from "../src/store/sqlite.ts";
import { eventually } from "./support/harness.ts";
import { Phone } from "./support/phone.ts";
import { RealNode } from "./support/real_node.ts";

const DAY = 86_400_000;
let node: RealNode;
before(async () => {
  node = await RealNode.start();
  const group = (await node.connect("operator")).group(await node.createGroup("first", "operator"));
  await eventually(() => group.setOwn({ mutedFor: 0 }).then(() => true, () => false), "a node that keeps drafts and mutes");
});
after(() => node.stop());

const texts = (group: Group): string => group.view.messages.filter(({ kind }) => kind === "message").map(({ text }) => text).join();

function phoneOf(t: TestContext) {
  const phone = new Phone();
  const ends: (() => Promise<void>)[] = [];
  t.after(() => Promise.all(ends.map((end) => end())).then(() => phone.remove()));
  const start = (file: string, options: Partial<ConnectOptions>) => {
    const store = new SqliteStore(() => phone.expoSqlite(file));
    const client = node.client({ platform: phone.platform, store, ...options });
    const end = (): Promise<void> => (client.close(), store.close());
    ends.push(end);
    return { client, store, end };
  };
  return { phone, start };
}

test("a draft leaves before the sleep, and a token that has expired meanwhile is replaced", async (t) => {
  const { phone, start } = phoneOf(t);
  const id = await node.createGroup("sleep", "ann");
  // The app has a token of its own, which it gives the client once more after the sleep.
  const tokens = [await node.token("ann"), await node.shortToken("ann", -60), await node.token("ann")];
  const { client } = start("ann.db", { token: () => tokens.shift() ?? "" });
  const errors: string[] = [];
  client.on("error", ({ name }) => errors.push(name));
  const [group, elsewhere] = [client.group(id), (await node.connect("ann")).group(id)];
  await group.send("good night").done;
  group.setDraft("perhaps");
  phone.state = "background";
  await eventually(() => client.state === "waiting" && elsewhere.draft === "perhaps", "the draft on the other device");
  const written = group.send("good morning");
  phone.state = "active";
  await written.done;
  assert.deepEqual([errors, tokens], [["token_expired"], []]);
});

test("a message is sent once if the app ends before the store learns of its commit", async (t) => {
  const { phone, start } = phoneOf(t);
  const [id, token] = [await node.createGroup("killed", "cy"), await node.token("cy")];
  const first = start("cy.db", { token });
  phone.beforeStatement = (sql) => assert.ok(!/^DELETE FROM outbox|INTO entries/.test(sql), "the app has ended");
  const seq = await first.client.group(id).send("once").done;
  await first.end();
  phone.beforeStatement = () => {};

  const { client } = start("cy.db", { token });
  const group = client.group(id);
  const restored = await new Promise<readonly { done: Promise<number> }[]>((resolve) => group.on("outbox", (items) => resolve([...items])));
  assert.equal(await restored[0]?.done, seq);
  await group.send("next").done;
  await eventually(() => texts(group) === "once,next", "both messages");
});

test("two users of one phone have a file each, and neither sends what the other wrote", async (t) => {
  const { start } = phoneOf(t);
  const [id, di, ed] = [await node.createGroup("two", "di"), await node.token("di"), await node.token("ed")];
  const online = start("di.db", { token: di });
  await online.client.group(id).send("private").done;
  await eventually(async () => (await online.store.search("private")).length === 1, "the stored message");
  await online.end();
  const offline = start("di.db", { token: () => Promise.reject(new Error("no network")) });
  offline.client.group(id).send("of di");
  await offline.end();

  const own = start("ed.db", { token: ed });
  await own.client.ready;
  assert.deepEqual(await own.store.search("private"), []);
  const wrong = start("di.db", { token: ed });
  await assert.rejects(wrong.client.ready, { name: "wrong_store" });
  await wrong.end();

  const group = start("di.db", { token: di }).client.group(id);
  await eventually(() => texts(group) === "private,of di", "the message of the first user");
  assert.equal(group.view.messages.at(-1)?.sender, group.me);
});

test("what the user has read stays read at the next start without a network", async (t) => {
  const { phone, start } = phoneOf(t);
  const id = await node.createGroup("read", "gus");
  await (await (await node.connect("hal")).joinGroup(id, "hal")).send("news").done;
  const first = start("gus.db", { token: await node.token("gus") });
  const group = first.client.group(id);
  await eventually(() => first.client.conversations.list[0]?.unread === 1 && texts(group) === "news", "the unread message");
  void group.markRead();
  phone.state = "background";
  await eventually(() => first.client.state === "waiting" && phone.connections === 0, "the sleep");
  await first.end();
  const { conversations } = start("gus.db", { token: () => Promise.reject(new Error("no network")) }).client;
  await eventually(() => conversations.loaded, "the stored list");
  assert.equal(conversations.list[0]?.unread, 0);
});

for (const days of [1, -1]) {
  test(`a phone whose clock is a day ${days > 0 ? "ahead" : "behind"} sends, and ends a mute on time`, async (t) => {
    const { start } = phoneOf(t);
    const user = `clock${days}`;
    const [id, token] = [await node.createGroup("clock", user), await node.token(user)];
    const { now } = Date;
    t.mock.method(Date, "now", () => now() + days * DAY);
    const { client } = start("fay.db", { token });
    const group = client.group(id);
    await group.send("hello").done;
    await eventually(() => client.conversations.list[0]?.last?.text === "hello", "the conversation");
    await group.setOwn({ mutedFor: 3_600_000 });
    assert.equal(client.conversations.list[0]?.muted, true);
    await group.setOwn({ mutedFor: 1 });
    await eventually(() => (group.setDraft(`${now()}`), client.conversations.list[0]?.muted === false), "the end of the mute");
  });
}
