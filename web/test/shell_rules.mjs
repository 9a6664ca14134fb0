// Decisions around the conversations that need no browser: the history, what is counted, and what is news.
import assert from "node:assert/strict";
import test from "node:test";
import { appModule } from "./bundle.mjs";

test("the history has one entry for each level, however the user has moved", async () => {
  const { trailTo, nextStep } = await appModule("trail.ts");
  let [trail, entries] = [["#/"], ["#/"]];
  const go = (route) => {
    trail = trailTo(route, trail);
    for (let step = nextStep(entries, trail); step !== undefined; step = nextStep(entries, trail)) {
      if (step.back !== undefined) entries = entries.slice(0, -step.back);
      else entries = [...(step.push ? entries : entries.slice(0, -1)), (step.push ?? step.replace).at(-1)];
      assert.equal(entries[0], "#/", "the history never leaves the app");
    }
    return entries.join(" ");
  };
  assert.equal(go({ group: "a", panel: "thread", thread: 1 }), "#/ #/a #/a/thread/1");
  assert.equal(go({ group: "a", panel: "thread", thread: 2 }), "#/ #/a #/a/thread/2");
  assert.equal(go({ group: "b", panel: "members" }), "#/ #/b #/b/members");
  go({ group: "b", panel: "notes" });
  go({ group: "b", panel: "note-new" });
  assert.equal(go({ group: "b", panel: "note-1" }), "#/ #/b #/b/members #/b/notes #/b/note-1");
  assert.equal(go({ group: "c", message: 5 }), "#/ #/c/message/5");
  assert.equal(go({ page: "people" }), "#/ #/people");
  assert.equal(go({}), "#/");
});

test("a voice message from before the view ends with its recall, also with one that the client has skipped", async () => {
  const { onGone } = await appModule("media/gone.ts");
  const listeners = new Map();
  const on = (name, listener) => {
    listeners.set(name, listener);
    return () => listeners.delete(name);
  };
  let [stops, recalled] = [0, false];
  const end = onGone({ on, view: { on, get: () => undefined }, message: async () => ({ recalled }) }, 7, () => stops++);
  const stopsAfter = async (name, ...news) => {
    listeners.get(name)(news);
    await new Promise(setImmediate);
    return stops;
  };
  assert.equal(
    await stopsAfter("entries", { kind: "recall", header: { target: 8n } }, { kind: "edit", header: { target: 7n } }),
    0,
  );
  assert.equal(await stopsAfter("change", { kind: "restarted" }), 0);
  assert.equal(await stopsAfter("entries", { kind: "recall", header: { target: 7n } }), 1);
  recalled = true;
  assert.equal(await stopsAfter("change", { kind: "restarted" }), 2);
  const late = stopsAfter("change", { kind: "restarted" });
  end();
  assert.equal(await late, 2, "a late answer does not stop the next message");
  assert.equal(listeners.size, 0);
});

const conversation = (more) => ({ unread: 0, mentions: 0, threads: 0, threadMentions: 0, muted: false, ...more });

test("a muted conversation counts with its mentions and followed threads", async () => {
  const { attentionInAll, isCounted, isUnread } = await appModule("counts.ts");
  const list = [
    conversation({ unread: 3, mentions: 1 }),
    conversation({ unread: 40, muted: true }),
    conversation({ unread: 40, mentions: 2, muted: true }),
    conversation({ threads: 1, muted: true }),
    conversation({ markedUnread: true }),
    conversation({}),
  ];
  assert.equal(attentionInAll(list), 7);
  const asked = (more) => attentionInAll([conversation({ applicants: 2, ...more })]);
  assert.deepEqual([asked({}), asked({ unread: 1 }), asked({ muted: true })], [2, 3, 0], "requests to join");
  const marked = (more) => attentionInAll([conversation({ markedUnread: true, markedCount: 5, ...more })]);
  assert.deepEqual([marked({}), marked({ unread: 2 }), marked({ unread: 8 }), marked({ muted: true })], [5, 5, 8, 1]);
  assert.deepEqual(list.map(isCounted), [true, false, true, true, true, false]);
  assert.deepEqual(list.map(isUnread), [true, true, true, true, true, false]);
});

test("a conversation counts with what notifies", async () => {
  const { attentionInAll } = await appModule("counts.ts");
  const count = (more) => attentionInAll([conversation({ unread: 900, notify: "default", ...more })]);
  const sizes = [200, 201, 2_001];
  const counts = (more) => sizes.map((memberCount) => count({ memberCount, ...more }));
  assert.deepEqual(counts({}), [900, 0, 0]);
  assert.deepEqual(counts({ notify: "all", mentions: 2 }), [900, 900, 2]);
  assert.deepEqual(counts({ notify: "mentions", mentionsAll: 1 }), [1, 1, 1]);
  assert.deepEqual(counts({ notify: "nothing", mentionsAll: 1 }), [0, 0, 0]);
});

test("only what arrives unread while the app is open is news", async () => {
  const { newsIn } = await appModule("alerts/news.ts");
  const at = (seq, time, more) => conversation({ unread: 1, last: { seq, time }, ...more });
  const before = at(4, 900);
  const news = (now, known = before) =>
    newsIn(now, known, 1_000).map(({ message, isMention, isInThread }) => [message?.seq, isMention, isInThread]);
  assert.deepEqual(news(at(5, 1_100)), [[5, false, false]]);
  assert.deepEqual(news(at(5, 1_100, { unread: 2, mentions: 1, muted: true })), [[5, true, false]]);
  assert.deepEqual(
    news(at(6, 1_100, { unread: 3, mentions: 1, muted: true })),
    [[undefined, true, false]],
    "a mention among muted messages",
  );
  assert.equal(newsIn(at(1, 1_100), undefined, 1_000).length, 1, "a new direct chat");
  for (const now of [at(5, 950), at(4, 1_100), at(3, 1_100), at(5, 1_100, { unread: 0 })])
    assert.deepEqual(news(now), []);
  assert.deepEqual(
    news(at(5, 1_100, { threads: 1 })),
    [
      [undefined, false, true],
      [5, false, false],
    ],
    "a reply and a message",
  );
  assert.deepEqual(newsIn(at(4, 900, { threads: 1 }), undefined, 1_000), [], "the first list");
  const further = (now) =>
    newsIn(at(4, 900, now), at(4, 900, { threads: 1, headSeq: 7 }), 1_000).map(({ unsureAfter }) => unsureAfter);
  assert.deepEqual(further({ threads: 1, headSeq: 8 }), [7], "perhaps a further reply in an unread thread");
  for (const now of [{ threads: 1, headSeq: 7 }, { threads: 0, headSeq: 8 }, { threads: 1 }])
    assert.deepEqual(further(now), []);
});

test("quiet hours can go past midnight, and a pause ends", async () => {
  const { isQuiet } = await appModule("alerts/quiet_time.ts");
  const times = ["21:59", "22:00", "00:00", "06:59", "07:00"].map((time) => new Date(`2026-03-29T${time}`));
  const quietAt = (quiet) => times.map((time) => isQuiet({ from: 0, to: 0, until: 0, ...quiet }, time));
  assert.deepEqual(quietAt({ from: 22 * 60, to: 7 * 60 }), [false, true, true, true, false]);
  assert.deepEqual(quietAt({ from: 7 * 60, to: 22 * 60 }), [true, false, false, false, true]);
  assert.deepEqual(quietAt({ until: times[4].getTime() }), [false, false, true, true, false]);
});

test("a crowded call shows screens, the latest speakers and raised hands, each in its place", async () => {
  const { tilesOf, columnsFor } = await appModule("calls/layout.ts");
  const people = [{}, { camera: true }, { hand: true }, {}, { screen: true }, {}].map((one, at) => ({
    seat: BigInt(at),
    ...one,
  }));
  const shown = (most) =>
    tilesOf(people, [5n], most)
      .map(({ person, screen }) => `${person.seat}${screen ? "s" : ""}`)
      .join(" ");
  assert.deepEqual([shown(16), shown(4), shown(2)], ["4s 0 1 2 3 4 5", "4s 1 2 5", "4s 5"]);
  assert.deepEqual([columnsFor(2, 390, 640), columnsFor(3, 920, 300), columnsFor(9, 1200, 900)], [1, 3, 3]);
});

test("a tab that removes its last value after a sign-out leaves no name in the browser", async (t) => {
  const { LocalValues } = await appModule("local_values.ts");
  const stored = new Map();
  globalThis.localStorage = {
    getItem: (name) => stored.get(name) ?? null,
    setItem: (name, value) => stored.set(name, value),
    removeItem: (name) => stored.delete(name),
  };
  t.after(() => delete globalThis.localStorage);
  const tab = new LocalValues("keys of ann");
  tab.update("own", { isHeld: true });
  assert.deepEqual([...stored.keys()], ["keys of ann"]);
  new LocalValues("keys of ann").forget();
  tab.update("own", { isHeld: undefined });
  assert.deepEqual([...stored.keys()], []);
});
