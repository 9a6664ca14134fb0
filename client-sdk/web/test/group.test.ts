import assert from "node:assert/strict";
import test from "node:test";
import { create } from "@bufbuild/protobuf";
import { Code } from "../src/errors.ts";
import { ActivatedSchema } from "../src/gen/folkmoot/v1/client_pb.ts";
import { Kind } from "../src/gen/folkmoot/v1/entry_pb.ts";
import { SqliteStore } from "../src/store/sqlite.ts";
import { ANN, BOB, GROUP, range, until, watch, world } from "./support/harness.ts";
import { Phone } from "./support/phone.ts";

test("the timeline of an empty log receives the first entry", async () => {
  const w = world();
  w.log.entries.length = 0;
  const group = w.connect().group(GROUP);
  const seen = watch(group);
  await until(() => w.edge.requests.includes("getCursors"), "attached");
  w.log.append({ sender: BOB, nick: "bob", text: "first" });
  await until(() => seen.shown.length === 1, "the first entry");
  assert.deepEqual(seen.shown, [1]);
  w.close();
});

for (const gapPushes of [false, true]) {
  test(`the timeline fetches lost entries (${gapPushes ? "after a Gap message" : "after a later entry"})`, async () => {
    const w = world(5);
    const group = w.connect().group(GROUP);
    const seen = watch(group);
    await until(() => group.tip?.seq === 7, "the head");
    w.edge.dropPushes = 450;
    w.edge.gapPushes = gapPushes;
    for (let i = 0; i < 450; i++) w.log.append({ sender: BOB, nick: "bob", text: `lost ${i}` });
    if (!gapPushes) w.log.append({ sender: BOB, nick: "bob", text: "after" });
    await until(() => group.tip?.seq === w.log.entries.length, "the fetched entries");
    assert.deepEqual(seen.shown, range(1, w.log.entries.length));
    w.close();
  });
}

test("a new entry that arrives before the page in front of it is not fetched again", async () => {
  const w = world(5);
  w.edge.pageDelay = 5;
  const group = w.connect().group(GROUP);
  const seen = watch(group);
  const pages = () => w.edge.requests.filter((request) => request === "history").length;
  await until(() => pages() === 1, "the page is asked for");
  w.log.append({ sender: BOB, nick: "bob", text: "live" });
  await until(() => group.tip?.seq === 8, "the page and the new entry");
  assert.deepEqual(seen.shown, range(1, 8));
  assert.equal(pages(), 1);
  w.close();
});

test("the timeline continues when the server loses its position during a fetch", async () => {
  const w = world(5);
  const group = w.connect().group(GROUP);
  const seen = watch(group);
  const errors: string[] = [];
  group.on("error", (error) => errors.push(error.message));
  await until(() => group.tip?.seq === 7, "the head");
  w.edge.pageDelay = 5;
  w.edge.requests.length = 0;
  w.edge.dropPushes = 20;
  w.edge.gapPushes = true;
  for (let i = 0; i < 20; i++) w.log.append({ sender: BOB, nick: "bob", text: `lost ${i}` });
  await until(() => w.edge.requests.includes("history"), "the page is asked for");
  w.network.push({ case: "activated", value: create(ActivatedSchema, {
    group: w.log.bytes, head: w.log.head(), resumed: false, liveFrom: 27n, visibleFrom: 1n,
  }) });
  await until(() => group.tip?.seq === 27, "all entries");
  assert.deepEqual([seen.shown, seen.resets, errors], [range(1, 27), 1, []]);
  w.close();
});

test("the client requests a page again until the server is no longer busy", async () => {
  const w = world(5);
  w.edge.refuse = { history: Array<number>(8).fill(Code.Busy) };
  const group = w.connect().group(GROUP);
  const seen = watch(group);
  await until(() => seen.shown.length === 7, "the page");
  assert.deepEqual(seen.shown, range(1, 7));
  w.close();
});

test("a member who left during a long absence is removed from the list", async () => {
  const w = world(3);
  const group = w.connect().group(GROUP);
  await until(() => group.members.size === 2, "the members");
  w.network.cut();
  w.log.append({ kind: Kind.LEAVE, sender: BOB, nick: "bob" });
  for (let i = 0; i < 1_100; i++) w.log.append({ sender: ANN, nick: "ann", text: `${i}` });
  await until(() => group.members.size === 1, "bob's removal");
  assert.deepEqual([...group.members.keys()], [ANN]);
  w.close();
});

test("after a long absence the timeline starts with the newest page, and loads the others", async () => {
  const w = world(10);
  const group = w.connect().group(GROUP);
  const seen = watch(group);
  await until(() => group.tip?.seq === 12, "the head");
  w.edge.dropPushes = 3_000;
  w.edge.gapPushes = true;
  for (let i = 0; i < 3_000; i++) w.log.append({ sender: BOB, nick: "bob", text: `unread ${i}` });
  await until(() => group.tip?.seq === 3_012, "the newest page");
  assert.equal(seen.resets, 1);
  assert.ok((seen.shown[0] ?? 0) > 2_000, `begins with ${seen.shown[0]}`);
  while (await group.loadOlder());
  assert.deepEqual(seen.shown, range(1, 3_012));
  w.close();
});

test("an entry that arrives three times appears once", async () => {
  const w = world(3);
  w.edge.copies = 3;
  const group = w.connect().group(GROUP);
  const seen = watch(group);
  await until(() => group.tip?.seq === 5, "the head");
  for (let i = 0; i < 50; i++) w.log.append({ sender: BOB, nick: "bob", text: `${i}` });
  await until(() => group.tip?.seq === 55, "the pushes");
  assert.deepEqual(seen.shown, range(1, 55));
  w.close();
});

test("after a disconnect no entry is lost or doubled", async () => {
  for (const answersHello of [true, false]) {
    const w = world(10);
    w.edge.answersHello = answersHello;
    const client = w.connect();
    const group = client.group(GROUP);
    const seen = watch(group);
    await until(() => group.tip?.seq === 12, "the head");
    let cuts = 0;
    client.on("error", () => cuts++);
    for (let round = 0; round < 5; round++) {
      w.network.cut();
      await until(() => cuts === round + 1, "the disconnect");
      for (let i = 0; i < 7; i++) w.log.append({ sender: BOB, nick: "bob", text: `r${round} ${i}` });
      await until(() => group.tip?.seq === w.log.entries.length, "the missing entries");
      w.log.append({ sender: BOB, nick: "bob", text: "live again" });
      await until(() => group.tip?.seq === w.log.entries.length, "the new entry");
    }
    assert.deepEqual(seen.shown, range(1, w.log.entries.length));
    assert.equal(seen.resets, 0);
    w.close();
  }
});

test("the timeline starts again when the server has another history", async () => {
  const w = world(10);
  const client = w.connect();
  const group = client.group(GROUP);
  const seen = watch(group);
  await until(() => group.tip?.seq === 12, "the head");
  w.log.entries.length = 8;
  w.log.append({ sender: BOB, nick: "bob", text: "another history" });
  w.network.cut();
  await until(() => seen.resets === 1 && group.tip?.seq === 9, "the other history");
  assert.deepEqual(seen.shown, range(1, 9));
  assert.equal(group.entries.at(-1)?.text, "another history");
  w.close();
});

test("the client fetches a damaged entry again, and reads a log again that fails verification", async () => {
  const w = world(4);
  const group = w.connect().group(GROUP);
  const seen = watch(group);
  const errors: string[] = [];
  group.on("error", (e) => errors.push(e.name));
  await until(() => group.tip?.seq === 6, "the head");
  w.edge.damage = 7;
  w.log.append({ sender: BOB, nick: "bob", text: "true words" });
  await until(() => group.tip?.seq === 7, "the fetched entry");
  assert.equal(group.entries.at(-1)?.text, "true words");
  assert.equal(seen.resets, 0);
  w.edge.damage = 8;
  w.edge.damageHistory = 1;
  w.log.append({ sender: BOB, nick: "bob", text: "more" });
  await until(() => group.tip?.seq === 8, "the log, read again");
  assert.equal(seen.resets, 1);
  assert.ok(errors.includes("chain"));
  assert.deepEqual(seen.shown, range(1, 8));
  w.close();
});

test("a timeline is complete when the server has deleted the older entries", async () => {
  const w = world(300);
  w.log.floor = 270;
  const group = w.connect().group(GROUP);
  await until(() => group.tip?.seq === 302, "the head");
  assert.equal(group.entries[0]?.seq, 271);
  assert.equal(group.complete, true);
  w.close();
});

test("behind 400 or 6,700 edits, a group opens with the same few entries, and again from its store", async (t) => {
  for (const size of [400, 6_700]) {
    const w = world(150);
    for (let skippable = 0; skippable < size; skippable++) {
      const what = { kind: Kind.EDIT, target: skippable < 50 ? 3 : 152 };
      w.log.append({ sender: BOB, nick: "bob", text: `new ${skippable}`, skippable, ...what });
    }
    const phone = new Phone();
    t.after(() => phone.remove());
    for (const isOnline of [true, false]) {
      if (!isOnline) w.network.down.add("ws://a");
      const store = new SqliteStore(() => phone.expoSqlite("ann.db"));
      const client = w.connect({ store });
      const group = client.group(GROUP);
      await until(() => group.view.get(3) !== undefined, "the messages");
      assert.deepEqual([3, 4, 152].map((seq) => group.view.get(seq)?.text), ["new 49", "old 1", `new ${size - 1}`]);
      assert.equal(group.entries.length, 152 + 1 + 50);
      client.close();
      await store.written;
      await store.close();
    }
    w.close();
  }
});

test("a long run of replies is not skipped, so that its unread ones can be counted", async () => {
  const w = world(10);
  for (let skippable = 0; skippable < 600; skippable++) {
    w.log.append({ sender: BOB, nick: "bob", text: "answer", thread: 5, skippable });
  }
  const group = w.connect().group(GROUP);
  await until(() => group.entries.length > 0, "the first page");
  while (await group.loadOlder());
  assert.equal(group.view.messages.filter(({ thread }) => thread === 5).length, 600);
  w.close();
});
