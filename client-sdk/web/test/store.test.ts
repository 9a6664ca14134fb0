/** One suite for all stores, and what only SQLite can do wrong. `web/test/offline.mjs` has real browsers. */
import assert from "node:assert/strict";
import { copyFileSync, readFileSync, statSync, writeFileSync } from "node:fs";
import test, { describe, type TestContext } from "node:test";
import { create, toBinary } from "@bufbuild/protobuf";
import { IDBFactory, IDBKeyRange } from "fake-indexeddb";
import { NO_EXTRAS } from "../src/attachments.ts";
import { blanked, follows, readEntry } from "../src/entry.ts";
import { seal } from "./support/seal.ts";
import { EntryHeaderSchema, Kind } from "../src/gen/folkmoot/v1/entry_pb.ts";
import { SearchResultsSchema } from "../src/gen/folkmoot/v1/search_pb.ts";
import { groupIdBytes } from "../src/ids.ts";
import { STORE_CHECK_EVERY, STORE_SCAN } from "../src/limits.ts";
import { inOrder, type Waiting } from "../src/outbox_records.ts";
import { livingTabs } from "../src/platform/browser.ts";
import { search } from "../src/search_pages.ts";
import { BrowserStore } from "../src/store/browser.ts";
import { SqliteStore } from "../src/store/sqlite.ts";
import type { Store, StoreLimits } from "../src/store/store.ts";
import { View } from "../src/view.ts";
import { FakeLog } from "./support/fake_cluster.ts";
import { ANN, BOB, GROUP, eventually, groupOf, range } from "./support/harness.ts";
import { Phone } from "./support/phone.ts";

/** Each call opens the same database, as a new start of an app does. */
type Open = (limits?: StoreLimits) => Store;

function phoneOf(t: TestContext): Phone {
  const phone = new Phone();
  t.after(() => phone.remove());
  return phone;
}

function browser(t: TestContext, key?: Uint8Array): Open {
  Object.assign(globalThis, { indexedDB: new IDBFactory(), IDBKeyRange });
  t.after(() => Reflect.deleteProperty(globalThis, "indexedDB"));
  return (limits) => new BrowserStore({ ...limits, ...(key && { key }) });
}

const KINDS: Record<string, (t: TestContext) => Open> = {
  "IndexedDB": (t) => browser(t),
  "sealed IndexedDB": (t) => browser(t, new Uint8Array(32).fill(7)),
  "expo-sqlite": (t) => ((phone) => (limits) => new SqliteStore(() => phone.expoSqlite("ann.db"), limits))(phoneOf(t)),
  "op-sqlite": (t) => ((phone) => (limits) => new SqliteStore(() => phone.opSqlite("ann.db"), limits))(phoneOf(t)),
};

function logOf(texts: readonly string[], group = GROUP): FakeLog {
  const log = new FakeLog(group);
  for (const text of texts) log.append({ sender: BOB, nick: "bob", text });
  return log;
}
const change = (log: FakeLog, kind: Kind, target: number, text = ""): number => log.append({ kind, sender: BOB, nick: "bob", target, text });
const numbered = (count: number): string[] => range(1, count).map((n) => `line ${n}`);
const page = async (store: Store, before?: number, limit = 5_000) => (await store.page(GROUP, before, limit)).map(readEntry);
const seqs = async (store: Store, before?: number, limit?: number) => (await page(store, before, limit)).map(({ seq }) => seq);
const texts = async (store: Store) => (await page(store)).map(({ text }) => text);
let order = 0;
const unsent = (id: string, more: object = {}): Waiting => ({
  ...NO_EXTRAS, kind: "message", id, group: GROUP, text: id, action: false, mentions: [], replyTo: undefined, thread: undefined,
  data: "", order: ++order, version: 0, ...more,
});

/** Newer versions of Node have the locks of browsers, and release them a moment later. */
async function end(store: Store): Promise<void> {
  await store.close();
  await eventually(async () => !(await livingTabs()).some((lock) => lock.endsWith(store.tab)), "the end of the tab");
}

for (const [kind, prepare] of Object.entries(KINDS)) describe(`a store in ${kind}`, () => {
  test("has its values after a restart", async (t) => {
    const open = prepare(t);
    const first = open();
    assert.deepEqual([await first.device(), await first.owner(), await first.list("conversations")], [undefined, undefined, undefined]);
    await first.rememberDevice(2n ** 64n - 1n);
    await first.rememberOwner({ cluster: "c", user: ANN });
    await first.keepList("conversations", "[\"茶\"]");
    await first.keepResponses(GROUP, new Uint8Array([0, 255]));
    for (const [n, text] of [[1, "a\0b 🍵"], [2, ""], [3, "sent"], [3, undefined]] as const) await first.keepDraft(groupOf(n), text);
    assert.equal(first.problem, undefined);
    await first.close();
    const store = open();
    assert.deepEqual([await store.device(), await store.owner(), await store.list("conversations")], [2n ** 64n - 1n, { cluster: "c", user: ANN }, "[\"茶\"]"]);
    assert.deepEqual(await store.responses(GROUP), new Uint8Array([0, 255]));
    assert.deepEqual(await store.drafts(), new Map([[groupOf(1), "a\0b 🍵"], [groupOf(2), ""]]));
  });

  test("returns pages without gaps, and forgets one group", async (t) => {
    const store = prepare(t)();
    const { entries } = logOf(numbered(12));
    await store.keep(GROUP, entries.slice(6));
    await store.keep(GROUP, entries.slice(0, 4));
    await store.keep(groupOf(2), logOf(["other"], groupOf(2)).entries);
    assert.deepEqual([await seqs(store), await seqs(store, undefined, 2), await seqs(store, 5, 3), await seqs(store, 7)], [range(7, 12), [11, 12], [2, 3, 4], []]);
    await store.keep(GROUP, entries.slice(4, 6));
    assert.deepEqual(await texts(store), numbered(12));
    await store.keepResponses(GROUP, new Uint8Array([1]));
    await store.forget(GROUP);
    assert.deepEqual([await seqs(store), await store.responses(GROUP), (await store.page(groupOf(2), undefined, 9)).length], [[], undefined, 1]);
  });

  test("replaces another history", async (t) => {
    const store = prepare(t)();
    for (const from of [3, 4]) { // the new entries overlap the old ones, or follow them
      await store.forget(GROUP);
      await store.keep(GROUP, logOf(["a", "b", "c", "d"]).entries);
      await store.keep(GROUP, logOf(["a", "x", "y", "z", "new"]).entries.slice(from));
      assert.deepEqual(await seqs(store), range(from + 1, 5));
    }
  });

  test("erases a recalled message and its edits, in whichever order they arrive", async (t) => {
    const store = prepare(t)();
    const log = logOf(["secret", "stays"]);
    change(log, Kind.EDIT, 1, "still secret");
    change(log, Kind.RECALL, 1);
    for (const batches of [[[0, 4]], [[0, 3], [3, 4]], [[0, 2], [2, 4]], [[3, 4], [0, 3]], [[2, 4], [0, 2]], [[0, 4], [0, 1]]]) {
      await store.forget(GROUP);
      for (const [from, to] of batches) await store.keep(GROUP, log.entries.slice(from, to));
      assert.deepEqual(await texts(store), ["", "stays", "", ""], JSON.stringify(batches));
    }
  });

  test("keeps no text from before skipped entries, which may have recalled it", async (t) => {
    const store = prepare(t)();
    const log = logOf(["secret", "second"]);
    change(log, Kind.RECALL, 1);
    log.append({ sender: BOB, nick: "bob", text: "newest" });
    await store.keep(groupOf(2), logOf(["another secret"], groupOf(2)).entries);
    await store.keep(GROUP, log.entries.slice(0, 2));
    await store.keep(GROUP, log.entries.slice(3));
    assert.deepEqual([(await store.search("secret")).map(({ group }) => group), await texts(store)], [[groupOf(2)], ["newest"]]);
  });

  test("deletes the texts before a gap that an earlier version left, when the group is opened", async (t) => {
    const store = prepare(t)();
    const log = logOf(["secret", "skipped", ...numbered(STORE_SCAN + 2)]);
    await store.keep(GROUP, log.entries.slice(2));
    await store.keep(GROUP, log.entries.slice(0, 1));
    await store.change((db) => db.setValue(`gapless ${GROUP}`, undefined));
    assert.equal((await store.search("secret")).length, 1);
    await store.page(GROUP, undefined, 1);
    await store.written;
    assert.deepEqual([await store.search("secret"), await seqs(store, 5, 2)], [[], [3, 4]]);
  });

  test("keeps the texts without their nicks after an erasure that keeps the messages", async (t) => {
    const store = prepare(t)();
    const log = logOf(["paid", "other"]);
    change(log, Kind.EDIT, 1, "paid twice");
    const none = new Uint8Array();
    const header = create(EntryHeaderSchema, { seq: 4n, kind: Kind.RECALL, anonymizes: [1n] });
    log.entries.push(seal(log.chain(3), toBinary(EntryHeaderSchema, header), none, none));
    for (const batches of [[[0, 4]], [[0, 3], [3, 4]]]) {
      await store.forget(GROUP);
      for (const [from, to] of batches) await store.keep(GROUP, log.entries.slice(from, to));
      assert.deepEqual((await page(store)).map(({ nick, text }) => `${nick}: ${text}`), [": paid", "bob: other", ": paid twice", ": "]);
    }
  });

  test("removes the nicks of an erased person, also from what was recalled before", async (t) => {
    const store = prepare(t)();
    const log = logOf(["secret", "stays"]);
    change(log, Kind.EDIT, 1, "still secret");
    const none = new Uint8Array();
    for (const target of [1, change(log, Kind.RECALL, 1)]) {
      const last = log.entries.length;
      const header = create(EntryHeaderSchema, { seq: BigInt(last + 1), kind: Kind.RECALL, target: BigInt(target), forgets: true });
      log.entries.push(seal(log.chain(last), toBinary(EntryHeaderSchema, header), none, none));
    }
    for (const batches of [[[0, 6]], [[0, 4], [4, 6]], [[4, 6], [0, 4]], [[0, 6], [1, 2]]]) {
      await store.forget(GROUP);
      for (const [from, to] of batches) await store.keep(GROUP, log.entries.slice(from, to));
      assert.deepEqual((await page(store)).map(({ nick }) => nick), ["", "bob", "", "", "", ""], JSON.stringify(batches));
    }
    const view = new View();
    view.append(log.entries.map(readEntry), 0);
    assert.deepEqual(view.messages.map(({ nick, entry }) => nick + entry.header.nick), ["", "bobbob"]);
    for (const blank of log.entries.map(blanked)) {
      assert.ok(follows(blank, log.genesis) && !follows({ ...blank, chain: log.genesis }, log.genesis));
    }
  });

  test("finds the current texts, newest first, except those that the user has deleted", async (t) => {
    const store = prepare(t)();
    const log = logOf(["Café at nine", "cafe was here", "hidden cafe", "tea", ...numbered(STORE_SCAN)]);
    change(log, Kind.EDIT, 2, "gone");
    change(log, Kind.EDIT, 4, "CAFE, not tea");
    await store.keep(GROUP, log.entries);
    await store.keep(groupOf(2), logOf(["", "other cafe"], groupOf(2)).entries);
    await store.keepList("own", JSON.stringify({ groups: [[GROUP, { hidden: [{ from: 3, to: 3 }] }]] }));
    const found = async (options = {}) => (await store.search("cafe", options)).map(({ text }) => text);
    assert.deepEqual(await found(), ["CAFE, not tea", "other cafe", "Café at nine"]);
    assert.deepEqual([await found({ group: groupOf(2) }), await found({ limit: 1 })], [["other cafe"], ["CAFE, not tea"]]);
  });

  test("finds an old exact hit before newer forms of the word, also among the hits of a server", async (t) => {
    const store = prepare(t)();
    const log = logOf(["plan", ...numbered(STORE_SCAN), "plans", "planet", "the plan"]);
    await store.keep(GROUP, log.entries);
    const found = async (limit: number) => (await store.search("plan", { limit })).map(({ text }) => text);
    assert.deepEqual([await found(9), await found(2)], [["the plan", "plan", "plans", "planet"], ["the plan", "plan"]]);
    const hits = [{ group: groupIdBytes(groupOf(2)), entry: logOf(["planned"], groupOf(2)).entries[0]!, rank: 3 }];
    const request = async () => create(SearchResultsSchema, { hits, next: Uint8Array.of(1), incompleteRegions: ["eu"] });
    assert.deepEqual((await search({ store, request }, "plan", {})).hits.map(({ text }) => text), ["the plan", "plan", "plans", "planned"]);
  });

  // The rules are the same in all kinds of stores.
  if (kind === "IndexedDB") test("finds the message of each model-labelled everyday search first", async (t) => {
    const store = prepare(t)();
    const cases = JSON.parse(readFileSync("test/everyday_searches.json", "utf8")) as Record<"language" | "query" | "message" | "decoy", string>[];
    const wrong: string[] = [];
    for (const [at, language] of [...new Set(cases.map((one) => one.language))].entries()) {
      const [group, some] = [groupOf(at + 1), cases.filter((one) => one.language === language)];
      // The decoys are newer, so they come first if they match equally well.
      await store.keep(group, logOf([...some.map(({ message }) => message), ...some.map(({ decoy }) => decoy)], group).entries);
      for (const { query, message } of some) {
        const place = (await store.search(query, { group })).findIndex(({ text }) => text === message);
        if (place !== 0) wrong.push(`${query}: ${place === 1 ? "second" : "missed"}`);
      }
    }
    assert.deepEqual([cases.length, wrong], [110, []]);
  });

  test("is read to its end only while a search needs that", async (t) => {
    const store = prepare(t)();
    await store.keep(GROUP, logOf(["old cafe", ...numbered(STORE_SCAN), "new cafe"]).entries);
    const found = async (incompleteRegions: string[] | undefined, options = {}) => {
      const request = async () => {
        if (incompleteRegions === undefined) throw new Error("not connected");
        return create(SearchResultsSchema, { incompleteRegions });
      };
      return (await search({ store, request }, "cafe", options)).hits.map(({ text }) => text);
    };
    assert.deepEqual(await found([]), ["new cafe"]);
    assert.deepEqual(await found(["eu"]), ["new cafe", "old cafe"]);
    assert.deepEqual(await found(undefined), ["new cafe", "old cafe"]);
    assert.deepEqual(await found(undefined, { signal: AbortSignal.abort() }), ["new cafe"]);
  });

  test("does not hide that a search leaves out the archive", async (t) => {
    const request = async () => create(SearchResultsSchema, { archived: true });
    assert.equal((await search({ store: prepare(t)(), request }, "cafe", {})).archived, true);
  });

  test("has the messages and changes of the outbox in the next run", async (t) => {
    const open = prepare(t);
    const first = open();
    const [message, clientMsgId] = [unsent("c"), new Uint8Array([1, 2])];
    const leave = (id: string): Waiting => ({ kind: "leave", id, group: GROUP, order: ++order, version: 0 });
    for (const record of [message, unsent("sent"), leave("change 1"), leave("change 2"), unsent("a")]) await first.keepUnsent(record);
    await first.keepUnsent({ ...message, clientMsgId });
    for (const id of ["sent", "change 2"]) await first.deleteUnsent(id);
    await end(first);
    const found = async (only?: string) => (await open().unsent(only)).sort(inOrder).map(({ id, clientMsgId }) => [id, clientMsgId]);
    assert.deepEqual(await found(), [["c", clientMsgId], ["change 1", undefined], ["a", undefined]]);
    assert.deepEqual([await found("c"), await found("change 1"), await found("sent")], [[["c", clientMsgId]], [["change 1", undefined]], []]);
  });

  test("does not take another owner", async (t) => {
    const open = prepare(t);
    await open().rememberOwner({ cluster: "c", user: ANN });
    const store = open();
    await store.rememberOwner({ cluster: "c", user: BOB });
    await store.keepDraft(GROUP, "of Bob");
    assert.match(store.problem ?? "", /belongs to another user/);
    assert.deepEqual([(await open().owner())?.user, (await open().drafts()).size], [ANN, 0]);
  });
});

// The limits need many entries, and neither sealing nor the library changes them.
const MANY = logOf(numbered(STORE_CHECK_EVERY)).entries;
for (const kind of ["IndexedDB", "expo-sqlite"]) {
  test(`a store in ${kind} deletes by the age of the newest entry, not by the clock, and by size`, async (t) => {
    const open = (KINDS[kind] as (t: TestContext) => Open)(t);
    const young = open({ maxAge: 949_000 }); // the entries are a second apart, and many years old
    await young.keep(GROUP, MANY);
    assert.deepEqual(await seqs(young), range(51, 1_000));
    await young.close();
    const small = open({ maxBytes: 10_000 });
    await small.keep(GROUP, MANY);
    assert.deepEqual(await seqs(small), range(101, 1_000));
  });
}

test("an app that ends before any statement leaves a file that works, with no recalled text behind its recall", async (t) => {
  const phone = phoneOf(t);
  const log = logOf(["a secret", ...numbered(200)]);
  const recall = change(log, Kind.RECALL, 1);
  let copies = 0;
  phone.beforeStatement = () => copyFileSync(phone.file("ann.db"), phone.file(`${copies++}.db`));
  const store = new SqliteStore(() => phone.expoSqlite("ann.db"));
  await store.keepUnsent(unsent("waits"));
  const copiesWithoutMessage = copies;
  await store.keep(GROUP, log.entries.slice(0, 9));
  await store.keep(GROUP, log.entries.slice(9));
  await store.open();
  assert.equal((await seqs(store)).length, recall);
  phone.beforeStatement = () => {};
  assert.ok(!readFileSync(phone.file("ann.db")).includes("a secret"));
  for (let copy = 0; copy < copies; copy++) {
    const hasSecret = readFileSync(phone.file(`${copy}.db`)).includes("a secret");
    const next = new SqliteStore(() => phone.expoSqlite(`${copy}.db`));
    const kept = await seqs(next);
    assert.deepEqual(kept, range(1, kept.length));
    assert.ok(!(hasSecret && kept.includes(recall)), `copy ${copy}`);
    assert.equal((await next.unsent()).length, copy < copiesWithoutMessage ? 0 : 1);
    await next.keep(GROUP, log.entries);
    assert.deepEqual([next.problem, (await seqs(next)).length], [undefined, recall]);
    await next.close();
  }
});

test("a full disk costs the oldest entries, not an unsent message", async (t) => {
  const phone = phoneOf(t);
  const first = new SqliteStore(() => phone.expoSqlite("ann.db"));
  await first.keep(GROUP, MANY.slice(0, 500));
  await first.close();
  phone.maxPages = statSync(phone.file("ann.db")).size / 4_096;
  const store = new SqliteStore(() => phone.expoSqlite("ann.db"));
  await store.keepUnsent(unsent("long", { text: "x".repeat(9_000) }));
  assert.equal(store.problem, undefined);
  const kept = await seqs(store);
  assert.ok(kept.length < 500 && kept.at(-1) === 500, `${kept.length} entries`);
  assert.equal((await new SqliteStore(() => phone.expoSqlite("ann.db")).unsent()).length, 1);
});

test("a store opens a broken connection again, and repeats the writes that failed", async (t) => {
  const phone = phoneOf(t);
  const store = new SqliteStore(() => phone.opSqlite("ann.db"));
  await store.open();
  phone.beforeStatement = () => assert.fail("disk I/O error");
  await store.keepUnsent(unsent("first"));
  assert.equal(store.problem, "the SQLite store failed: disk I/O error");
  phone.beforeStatement = () => {};
  await store.keepUnsent(unsent("second"));
  assert.deepEqual([store.problem, phone.connections], [undefined, 1]);
  await store.close();
  assert.deepEqual((await new SqliteStore(() => phone.opSqlite("ann.db")).unsent()).sort(inOrder).map(({ id }) => id), ["first", "second"]);
});

test("a store leaves a damaged file and that of a newer version as they are", async (t) => {
  const phone = phoneOf(t);
  writeFileSync(phone.file("damaged.db"), "not what SQLite writes ".repeat(500));
  const newer = phone.expoSqlite("newer.db");
  await newer.getAllAsync("PRAGMA user_version = 2", []);
  await newer.closeAsync();
  for (const [name, problem] of [["damaged.db", /not a database/], ["newer.db", /newer version/]] as const) {
    const before = readFileSync(phone.file(name));
    const store = new SqliteStore(() => ({
      // Libraries open a file without reading it.
      getAllAsync: async (sql, values) => {
        const db = phone.expoSqlite(name);
        return db.getAllAsync(sql, values).finally(() => db.closeAsync());
      },
      closeAsync: async () => {},
    }));
    await store.keepDraft(GROUP, "text");
    assert.match(store.problem ?? "", problem);
    assert.deepEqual(readFileSync(phone.file(name)), before);
  }
});
