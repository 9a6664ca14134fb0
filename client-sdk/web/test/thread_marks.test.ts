/** Marks of threads in two offline tabs that share a store. */
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import test, { type TestContext } from "node:test";
import { SqliteStore } from "../src/store/sqlite.ts";
import { bareOutbox } from "./support/bare_outbox.ts";
import { GROUP } from "./support/harness.ts";
import { Phone } from "./support/phone.ts";

async function device(t: TestContext) {
  const phone = new Phone();
  t.after(() => phone.remove());
  /** The position and the decision of each request. */
  const sent: [number, boolean | undefined][] = [];
  const openTab = async () => {
    const store = new SqliteStore(() => phone.expoSqlite("ann.db"));
    t.after(() => store.close());
    const { outbox, connect } = bareOutbox(async (_, record) => {
      if (record.kind === "threadMark") sent.push([record.seq, record.follow]);
      return {};
    }, store);
    await outbox.open();
    const mark = async (seq: number, follow?: boolean) => {
      await new Promise((resolve) => setTimeout(resolve, 2)); // the clock orders what tabs do
      outbox.add(GROUP, { kind: "threadMark", root: 3, seq, follow });
      await store.written;
    };
    const send = async () => {
      connect();
      await outbox.flush(GROUP);
      await store.written;
    };
    return { store, outbox, mark, send };
  };
  return { phone, sent, openTab, earlier: await openTab(), later: await openTab() };
}

for (const first of ["earlier", "later", "reloaded"] as const) {
  test(`decisions leave once and in order, with the highest position, if the ${first} tab sends first`, async (t) => {
    const { sent, openTab, earlier, later } = await device(t);
    await earlier.mark(4, true);
    await later.mark(0, false);
    await earlier.mark(9);
    await later.mark(5);
    for (const tab of [{ earlier, later, reloaded: await openTab() }[first], earlier, later]) {
      await tab.send();
      assert.equal(sent.join(" "), "4,true 0,false 9,");
    }
    assert.deepEqual(await earlier.store.unsent(), []);
  });
}

test("the marks of another history leave the store", async (t) => {
  const { earlier } = await device(t);
  await earlier.mark(9);
  await earlier.mark(5, true);
  earlier.outbox.replaced(GROUP);
  assert.deepEqual(await earlier.store.unsent(), []);
});

test("a decision to follow outlasts failed writes", async (t) => {
  const { phone, sent, earlier: tab } = await device(t);
  await tab.mark(0, false);
  phone.beforeStatement = () => assert.fail("disk I/O error");
  await tab.mark(5, true);
  await tab.mark(9);
  phone.beforeStatement = () => {};
  await tab.send();
  assert.deepEqual([sent.join(" "), tab.store.problem], ["0,false 5,true 9,", undefined]);
});

test("a decision to follow outlasts a deleted database", async (t) => {
  const { phone, sent, earlier: tab } = await device(t);
  await tab.mark(5, true);
  tab.store.pause();
  await tab.store.written;
  rmSync(phone.file("ann.db"));
  await tab.mark(9);
  await tab.send();
  assert.equal(sent.join(" "), "5,true 9,");
});
