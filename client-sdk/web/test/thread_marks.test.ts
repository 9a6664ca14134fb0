/** Marks of threads in two offline tabs that share a store. */
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import test, { type TestContext } from "node:test";
import type { MarkThread } from "../src/gen/folkmoot/v1/threads_pb.ts";
import type { Session } from "../src/session.ts";
import { SqliteStore } from "../src/store/sqlite.ts";
import { ThreadMarks } from "../src/thread_marks.ts";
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
    const marks = new ThreadMarks(store, Math.random, () => {});
    await marks.restore();
    const calls: Promise<void>[] = [];
    const mark = (read: number, follow?: boolean) => {
      calls.push(marks.add({ group: GROUP, root: 3, read, follow }));
      return store.written;
    };
    const send = async (beforeAnswer?: () => Promise<void>) => {
      const request = async ({ value }: { value: MarkThread }) => {
        sent.push([Number(value.read), value.follow]);
        await beforeAnswer?.();
      };
      marks.attach({ alive: true, request } as unknown as Session);
      await Promise.all([marks.flush(), ...calls]);
      await store.written;
    };
    return { store, marks, mark, send };
  };
  return { phone, sent, openTab, earlier: await openTab(), later: await openTab() };
}

for (const first of ["earlier", "later", "reloaded"] as const) {
  for (const follow of [true, false]) {
    test(`a later ${follow ? "follow" : "unfollow"} and the highest position hold if the ${first} tab sends first`, async (t) => {
      const { sent, openTab, earlier, later } = await device(t);
      await earlier.mark(9, !follow);
      await later.mark(5, follow);
      for (const tab of [{ earlier, later, reloaded: await openTab() }[first], earlier, later]) {
        await tab.send();
        assert.deepEqual(sent, [[9, follow]]);
      }
      assert.deepEqual(await earlier.store.waiting("threadMark"), []);
    });
  }
}

for (const isSent of [false, true]) {
  test(`reading a thread does not undo the decision that another tab has ${isSent ? "sent" : "stored"}`, async (t) => {
    const { sent, earlier, later } = await device(t);
    await earlier.mark(5, true);
    await later.mark(0, false);
    if (isSent) await later.send();
    await earlier.mark(9);
    await earlier.send();
    assert.deepEqual(sent.at(-1), [9, isSent ? undefined : false]);
  });
}

test("the answer to a mark does not delete what another tab has marked meanwhile", async (t) => {
  const { sent, openTab, earlier, later } = await device(t);
  await earlier.mark(5, true);
  await earlier.send(() => later.mark(0, false));
  await (await openTab()).send();
  assert.deepEqual(sent.at(-1), [5, false]);
});

test("a discarded mark leaves the store with what another tab has added", async (t) => {
  const { earlier, later } = await device(t);
  await earlier.mark(9);
  await later.mark(5);
  later.marks.discard(GROUP);
  await later.store.written;
  assert.deepEqual(await later.store.waiting("threadMark"), []);
});

test("a decision to follow outlasts failed writes", async (t) => {
  const { phone, sent, earlier: tab } = await device(t);
  await tab.mark(0, false);
  phone.beforeStatement = () => assert.fail("disk I/O error");
  await tab.mark(5, true);
  await tab.mark(9);
  phone.beforeStatement = () => {};
  await tab.send();
  assert.deepEqual([sent, tab.store.problem], [[[9, true]], undefined]);
});

test("a decision to follow outlasts a deleted database", async (t) => {
  const { phone, sent, earlier: tab } = await device(t);
  await tab.mark(5, true);
  tab.store.pause();
  await tab.store.written;
  rmSync(phone.file("ann.db"));
  await tab.mark(9);
  await tab.send();
  assert.deepEqual(sent, [[9, true]]);
});
