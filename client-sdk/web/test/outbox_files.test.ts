/** Messages that wait in the outbox for their files or their final text, and requests whose answers are lost. */
import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { readEntry } from "../src/entry.ts";
import { Code } from "../src/errors.ts";
import { encode } from "../src/outbox_records.ts";
import { liveAs } from "../src/platform/browser.ts";
import { BrowserStore } from "../src/store/browser.ts";
import { keepFiles, transact } from "../src/store/files.ts";
import { result } from "../src/store/indexed_db.ts";
import type { Store } from "../src/store/store.ts";
import { fakeBrowser } from "./support/fake_browser.ts";
import { FakeMedia } from "./support/fake_media.ts";
import { ANN, BOB, eventually, GROUP, world } from "./support/harness.ts";

const file = (name: string): File => new File([`content of ${name}`], name);
const storedFiles = async (store: Store) => (await transact(store, (files) => result(files.count()))) ?? 0;

function browser(t: TestContext) {
  const [w, media] = [world(), new FakeMedia(t)];
  const { name, openTab } = fakeBrowser(t, w);
  const open = async () => {
    const tab = openTab();
    await tab.client.ready;
    return { ...tab, group: tab.client.group(GROUP) };
  };
  const added = () =>
    w.log.entries.slice(2).map((sealed) => {
      const { text, attachments } = readEntry(sealed);
      return [text, ...attachments.map(({ object }) => media.files.get(object)?.content)].join(", ");
    });
  return { w, media, name, openTab, open, added };
}

test("another tab continues the upload of a closed one, and only a thread or the user's wish passes it", async (t) => {
  const { media, open, added } = browser(t);
  const [one, two] = [await open(), await open()];
  media.stalled.add("large");
  const large = two.group.send("first", { files: [file("large"), file("small")] });
  await eventually(() => large.isKept === true && one.group.outgoing[0]?.files?.[0]?.begun !== undefined, "the upload");
  const [after, urgent] = [one.group.send("after"), one.group.send("urgent")];
  await one.group.send("in a thread", { thread: 1 }).done;
  assert.deepEqual([after.isHeldUp, large.attachments], [true, []]);
  one.group.sendNow(urgent);
  await urgent.done;
  media.stalled.clear();
  await two.close();
  await after.done;
  assert.deepEqual(added(), ["in a thread", "urgent", "first, content of large, content of small", "after"]);
  assert.equal(media.files.size, 2);
  await eventually(async () => (await storedFiles(one.store)) === 0, "the deletion of the files");
});

test("a refused file holds up later messages until the user tries again or cancels it", async (t) => {
  const { media, open, added } = browser(t);
  const { group, store } = await open();
  media.refused.add("wrong").add("late");
  const wrong = group.send("wrong", { files: [file("wrong")] });
  const between = group.send("between");
  const late = group.send("late", { files: [file("late")] });
  const last = group.send("last");
  for (const { done } of [wrong, late]) await assert.rejects(done, { name: "too_large" });
  await group.flush();
  assert.deepEqual([added(), between.isHeldUp], [[], true]);
  group.cancel(wrong);
  await between.done;
  media.refused.clear();
  group.retry(late);
  await last.done;
  assert.deepEqual(added(), ["between", "late, content of late", "last"]);
  await eventually(async () => (await storedFiles(store)) === 0, "the deletion of the files");
});

test("a refused file does not keep the user from leaving", async (t) => {
  const { media, open } = browser(t);
  const { client, group } = await open();
  media.refused.add("wrong");
  const wrong = group.send("wrong", { files: [file("wrong")] });
  const after = group.send("after");
  await assert.rejects(wrong.done, { name: "too_large" });
  assert.equal(after.isHeldUp, true);
  await client.leaveGroup(GROUP);
});

test("a file that is still being read at a sign-out is not stored", async (t) => {
  const store = new BrowserStore({ name: browser(t).name });
  let endReading!: (files: Blob[]) => void;
  const kept = keepFiles(store, "late", new Promise((resolve) => (endReading = resolve)));
  await eventually(async () => (await transact(store, () => true)) === true, "the database");
  await store.delete();
  endReading([file("late")]);
  assert.deepEqual([await kept, await transact(store, () => true)], [false, undefined]);
});

test("without space, a file is sent from memory, and after a reload it fails in its place", async (t) => {
  const { media, open, added } = browser(t);
  const first = await open();
  t.mock.method(first.store, "withFiles", async () => undefined);
  await first.group.send("sent", { files: [file("sent")] }).done;
  media.stalled.add("lost");
  const lost = first.group.send("lost", { files: [file("lost")] });
  first.group.send("after");
  await eventually(() => lost.isKept === false, "the warning");
  await first.close();
  const { group } = await open();
  await eventually(() => group.outgoing[0]?.error?.name === "file_lost", "the failure");
  assert.deepEqual([added(), group.outgoing[1]?.isHeldUp], [["sent, content of sent"], true]);
});

test("an unfinished message and edit keep their places until a later visit completes them", async (t) => {
  const { w, open, added } = browser(t);
  const first = await open();
  const seq = await first.group.send("typo").done;
  first.group.send("@bob :tea:", { unfinished: { text: "@bob 🍵" } });
  first.group.send("after");
  first.group.editText(seq, ":cake:", { unfinished: { text: "🍰" } }).catch(() => {});
  await first.close();
  const { client, group } = await open();
  client.finishWith(async (_, unfinished) => ({ ...unfinished, mentions: [BOB] }));
  await group.flush();
  assert.deepEqual(added(), ["typo", "@bob 🍵", "after", "🍰"]);
  assert.deepEqual(readEntry(w.log.entries[3] ?? assert.fail()).mentions, [BOB]);
});

for (const key of [undefined, new Uint8Array(32).fill(7)]) {
  test(`what the app's former queue has stored leaves once and in order, ${key ? "with" : "without"} a key`, async (t) => {
    const { w, name, openTab, added } = browser(t);
    const openStore = () => new BrowserStore({ name, ...(key && { key }) });
    const old = openStore();
    await keepFiles(old, "without a message", Promise.resolve([file("orphan")]));
    await old.withFiles(async (cipher) => {
      const sealJson = (value: object) => cipher?.seal(new TextEncoder().encode(encode(value)));
      for (const time of [1, 2, 3, 4]) {
        const [id, files] = [`${time} x`, time === 2 ? [{}] : []];
        const row = { id, group: GROUP, post: { text: `${time}` }, time, files, ...(time === 1 && { unchosen: {} }) };
        const sealed = await sealJson(row);
        const content = cipher && new Blob([(await cipher.seal(await file("old").bytes())) as BlobPart]);
        const stored = content ? { header: await sealJson({ name: "old", type: "" }), content } : file("old");
        await transact(old, (contents, messages) => {
          messages.put(sealed ? { id, sealed } : row);
          if (time === 2) contents.put(stored, [id, 0]);
        });
      }
    });
    await old.deleteUnsent("handed over 3 x"); // the outbox has sent it
    await old.close();
    const closeOldTab = liveAs(`${name} files 4 x`);
    const store = openStore();
    t.after(() => store.close());
    openTab({ store }).client.finishWith(async () => ({ mentions: [BOB] }));
    await eventually(() => added().length === 2, "the messages");
    closeOldTab();
    await eventually(async () => added().length === 3 && (await storedFiles(store)) === 0, "the rest");
    assert.deepEqual(added(), ["1", "2, content of old", "4"]);
    assert.deepEqual(readEntry(w.log.entries[2] ?? assert.fail()).mentions, [BOB]);
  });
}

test("a red packet whose answer is lost waits through a reload and is sent once", async (t) => {
  const { w, open, added } = browser(t);
  const first = await open();
  assert.throws(() => first.group.send("lost", { packet: { cents: 100, shares: 1 } }), TypeError);
  await assert.rejects(first.group.sendPacket({ cents: 0.5, shares: 1 }), TypeError);
  w.edge.refuseSends = [Code.TooLarge];
  await assert.rejects(first.group.sendPacket({ cents: 900, shares: 1 }), { name: "too_large" });
  assert.deepEqual(first.group.outgoing, []);
  w.edge.loseAnswers = 1;
  w.network.down.add("ws://a");
  const packet = first.group.post({ packet: { cents: 100, shares: 2, greeting: "luck" } });
  await eventually(() => added().length === 1 && first.client.state !== "online", "the lost answer");
  assert.equal(packet.state, "sending");
  await first.close();
  w.network.down.clear();
  await (await open()).client.flush();
  assert.deepEqual(added(), ["luck"]);
});

test("without a store, a red packet counts as cancelled if it cannot be paid, and later messages pass it", async (t) => {
  const { w, added } = browser(t);
  const client = w.connect();
  await client.ready;
  const group = client.group(GROUP);
  const post = (greeting: string) => group.post({ packet: { cents: 100, shares: 1, greeting } });
  w.edge.refuseSends = [Code.TooLarge, Code.Expired];
  const [refused, forgotten] = [post("refused"), post("forgotten")];
  await assert.rejects(forgotten.done, { name: "outcome_unknown" });
  assert.deepEqual([group.cancel(refused), group.cancel(forgotten)], [true, false]);

  w.edge.loseAnswers = 1;
  w.network.down.add("ws://a");
  const paid = post("paid");
  await eventually(() => added().length === 1 && client.state !== "online", "the lost answer");
  const [unsent, later] = [post("unsent"), group.send("later")];
  assert.deepEqual([group.cancel(paid), group.cancel(unsent)], [false, true]);
  await assert.rejects(paid.done, { name: "outcome_unknown" });
  assert.deepEqual(group.outgoing, [later]);
  w.network.down.clear();
  await client.flush();
  assert.deepEqual(added(), ["paid", "later"]);
});

test("a tab that does not lead cannot know that a red packet is unsent", async (t) => {
  const { open } = browser(t);
  await open();
  const { group } = await open();
  const packet = group.post({ packet: { cents: 100, shares: 1 } });
  assert.deepEqual([group.cancel(packet), packet.error?.name], [false, "outcome_unknown"]);
});

test("a group whose answer is lost is created once, also if the client returns in another region", async (t) => {
  const { w, open } = browser(t);
  const { client } = await open();
  w.edge.loseAnswers = 1;
  w.edge.region = "us";
  const { id } = await client.createGroup({ name: "new", nick: "ann" });
  assert.deepEqual([w.cluster.logs.map((log) => log.id), w.edge.loseAnswers], [[GROUP, id], 0]);
});

test("`expired` is a refusal only if no earlier attempt may have succeeded", async (t) => {
  const { w, open } = browser(t);
  const { client } = await open();
  w.edge.refuse = { createGroup: [Code.Expired, Code.Deadline, Code.Expired] };
  await assert.rejects(client.createGroup({ name: "new", nick: "ann" }), { name: "expired" });
  await assert.rejects(client.createGroup({ name: "new", nick: "ann" }), { name: "outcome_unknown", temporary: false });
});

test("a vote shows while it waits, also after a reload, and so does an edit without an answer", async (t) => {
  const { w, open, openTab } = browser(t);
  const first = await open();
  const seq = await first.group.post({ text: "typo", poll: { question: "Tea?", options: ["yes", "no"] } }).done;
  await eventually(() => first.group.view.get(seq) !== undefined, "the poll");
  w.edge.refuseLater.push(new Promise(() => {}));
  first.group.editText(seq, "right").catch(() => {});
  await eventually(() => first.group.view.get(seq)?.text === "right", "the edit");
  first.group.vote(seq, [1]).catch(() => {});
  w.network.down.add("ws://a");
  await first.close();
  const { client } = openTab();
  const poll = () => client.group(GROUP).view.get(seq)?.poll;
  await eventually(() => poll()?.voters === 1, "the vote");
  assert.deepEqual(poll()?.options[1], { text: "no", votes: 1, own: true });
  w.edge.refuse = { voteIn: [Code.Forbidden] };
  w.network.down.clear();
  await eventually(() => poll()?.voters === 0, "the refusal");
  assert.equal(w.log.votes.get(`${ANN} ${seq}`), undefined);
});
