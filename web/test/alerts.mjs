// How the notifications of the page follow their messages. It needs no browser.
import assert from "node:assert/strict";
import test from "node:test";
import { appModule } from "./bundle.mjs";

const { closeRead, reviseNotifications } = await appModule("alerts/revise.ts");
const { UnfinishedAlerts } = await appModule("alerts/unfinished.ts");

/** Shows one notification for each tag, as browsers do. */
function notifier() {
  const shown = new Map();
  return {
    shown,
    showNotification: async (title, options) =>
      void shown.set(options.tag, { title, ...options, close: () => shown.delete(options.tag) }),
    getNotifications: async ({ tag }) => [...shown.values()].filter((one) => tag === undefined || one.tag === tag),
  };
}
const show = (worker, group, seq, body) =>
  worker.showNotification("Ann", { body, tag: group, data: { group, seq, thread: 1 } });

test("a notification follows an edit without a sound, and ends with its message", async () => {
  const worker = notifier();
  for (const group of ["edited", "deleted", "same", "unreachable"]) await show(worker, group, 5, "hunter2");
  await worker.showNotification("A push", { body: "pushed", tag: "messages", data: { group: "deleted" } });
  const now = { edited: { text: "redacted", isEdited: true }, same: { text: "hunter2 and more", isEdited: false } };
  await reviseNotifications(worker, [], async (group) =>
    group === "unreachable" ? Promise.reject(group) : now[group],
  );
  assert.deepEqual(Object.fromEntries([...worker.shown].map(([tag, { body }]) => [tag, body])), {
    edited: "redacted",
    same: "hunter2",
    unreachable: "hunter2",
    messages: "pushed",
  });
  const { silent, data } = worker.shown.get("edited");
  assert.deepEqual([silent, data], [true, { group: "edited", seq: 5, thread: 1 }]);
});

test("a push closes when what it is about was read, and not while it is ahead of the list", async () => {
  const list = (a, b) =>
    [
      { group: "a", ...a },
      { group: "b", ...b },
    ].map((one) => ({ unread: 0, mentions: 0, ...one }));
  const [unread, both] = [{ unread: 1 }, { unread: 1, threads: 1 }];
  for (const [data, before, now, left] of [
    [{ group: "a" }, list(), list(), 1],
    [{ group: "a", messages: 1, seq: 11 }, list(unread), list({ headSeq: 10 }), 1],
    [{ group: "a" }, list(unread, unread), list({}, unread), 0],
    [{ group: null }, list(unread, unread), list({}, unread), 1],
    [{ group: null }, list(unread), list({}, { unread: 1, muted: true }), 0],
    [{ group: "a", messages: 1, thread: 3 }, list(both), list(unread), 0],
    [{ group: "a", messages: 1 }, list(both), list(unread), 1],
  ]) {
    const worker = notifier();
    await worker.showNotification("A push", { tag: "messages", data });
    await closeRead(worker, before, now);
    assert.equal(worker.shown.size, left, JSON.stringify([data, now]));
  }
});

test("a push without a message stays only while it is ahead of the page", async () => {
  const worker = notifier();
  await worker.showNotification("A push", { tag: "messages", data: { group: "new", seq: 3, messages: 1 } });
  for (const [listed, left] of [
    [{ group: "other", headSeq: 9 }, 1],
    [{ group: "new" }, 1],
    [{ group: "new", headSeq: 2 }, 1],
    [{ group: "new", headSeq: 3 }, 0],
  ]) {
    await reviseNotifications(worker, [listed], async () => undefined);
    assert.equal(worker.shown.size, left, JSON.stringify(listed));
  }
});

test("a late answer brings back no notification, and touches no newer one", async () => {
  for (const answer of [undefined, { text: "redacted", isEdited: true }]) {
    const worker = notifier();
    for (const group of ["closed", "replaced"]) await show(worker, group, 5, "old");
    await reviseNotifications(worker, [], async (group) => {
      if (group === "closed") worker.shown.get(group).close();
      else await show(worker, group, 6, "new");
      return answer;
    });
    assert.deepEqual(
      [...worker.shown.values()].map(({ body }) => body),
      ["new"],
    );
  }
});

test("a streamed message alerts once, with its whole text, and not after a recall", async () => {
  const lines = { 1: { text: "plain" }, 2: { text: "Half", streaming: "writing" }, 3: { streaming: "writing" } };
  let isOffline = false;
  const ended = [];
  const alerts = new UnfinishedAlerts(
    async (_, seq) => (isOffline ? Promise.reject(new Error("offline")) : lines[seq] && { seq, ...lines[seq] }),
    ({ message }) => ended.push(message.text),
  );
  const complete = (seq, text = "…") => alerts.complete({ conversation: { group: "a" }, message: { seq, text } });
  const check = (...groups) => {
    for (const group of groups) alerts.check(group);
    return new Promise(setImmediate);
  };
  assert.equal((await complete(1, "plain")).message.text, "plain");
  assert.deepEqual([await complete(2), await complete(3)], [undefined, undefined]);
  await check("a");
  isOffline = true;
  await check("a");
  isOffline = false;
  Object.assign(lines, { 2: { text: "Half and half", streaming: "finished" }, 3: undefined });
  await check("b");
  assert.deepEqual(ended, []);
  await check("a", "a", undefined);
  await check("a");
  assert.deepEqual(ended, ["Half and half"]);
  assert.equal((await complete(2)).message.text, "Half and half", "the list can be behind");

  alerts.hold({ conversation: { group: "a" }, message: { seq: 2, streaming: "writing" }, isAwaited: true });
  assert.equal((await complete(2)).isAwaited, true, "a later alert keeps that the user has seen the start");
  await check("a");
  assert.equal(ended.length, 1);
});
