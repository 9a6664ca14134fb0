// The notes of the TypeScript SDK with a real node, without a browser. FOLKMOOT is the path of the program.
import assert from "node:assert/strict";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import * as automerge from "@automerge/automerge";
import { realNode, sdkModule } from "../bundle.mjs";

const { moved, spliceBetween } = await sdkModule("notes/splice.ts");
const { NoteDraft } = await sdkModule("notes/draft.ts");
const { Note } = await sdkModule("notes/note.ts");

test("an edit never splits a character, and lies where the user typed", () => {
  assert.deepEqual(spliceBetween("a😀b", "a😁b"), { at: 1, deleted: 2, inserted: "😁" });
  assert.deepEqual(spliceBetween("🌀", "😀"), { at: 0, deleted: 2, inserted: "😀" });
  assert.deepEqual(spliceBetween("a\n\nb", "a\n\n\nb", 2), { at: 1, deleted: 0, inserted: "\n" });
  assert.deepEqual([0, 2, 3, 9].map((position) => moved(position, [{ at: 2, deleted: 3, inserted: "x" }])), [0, 2, 3, 7]);
});

const valueOf = (generation, text) => ({ generation, changedMs: generation, changes: automerge.getAllChanges(automerge.from({ text })) });

test("a draft keeps its edits through a restart, a lost answer and a new generation, each once", () => {
  let draft = new NoteDraft(automerge);
  draft.read(0, valueOf(1n, "milk\nsalt\n"));
  draft.edit({ at: 0, deleted: 0, inserted: "oat " });
  const write = draft.nextWrite();
  draft.edit({ at: 9, deleted: 4, inserted: "茶" });
  draft = new NoteDraft(automerge, draft.save());
  assert.equal(draft.text, "oat milk\n茶\n");
  const renewed = valueOf(5n, "List\noat milk\nsalt\nrice\n");
  assert.equal(draft.read(0, renewed), undefined, "only the answer tells whether the new text has the write");
  assert.deepEqual(draft.nextWrite(), write);
  draft.accepted();
  assert.equal(moved(4, draft.read(0, renewed)), 9);
  assert.equal(draft.text, "List\noat milk\n茶\nrice\n");
  const [atHome] = automerge.applyChanges(automerge.init(), [...renewed.changes, ...draft.nextWrite().changes]);
  assert.equal(atHome.text, draft.text);
});

test("the unsent text of a draft has nothing that others wrote", () => {
  const draft = new NoteDraft(automerge);
  const theirs = automerge.from({ text: "milk 😀\nsalt\n" });
  draft.read(0, { generation: 1n, changedMs: 1n, changes: automerge.getAllChanges(theirs) });
  draft.edit({ at: 0, deleted: 0, inserted: "oat " });
  draft.nextWrite();
  draft.edit({ at: 17, deleted: 0, inserted: "tee" });
  const later = automerge.change(theirs, (doc) => automerge.splice(doc, ["text"], 8, 0, "rice\n"));
  draft.read(1, { generation: 1n, changedMs: 2n, changes: [automerge.getLastLocalChange(later)] });
  draft.edit({ at: 24, deleted: 1, inserted: "a\n\n茶" });
  assert.equal(draft.text, "oat milk 😀\nrice\nsalt\ntea\n\n茶");
  assert.equal(draft.unsentText, "oat \ntea\n\n茶", "sent, unsent and typed");
  assert.equal(new NoteDraft(automerge, draft.save()).unsentText, draft.unsentText);
  draft.accepted();
  draft.read(0, valueOf(2n, "List\noat milk 😀\nrice\nsalt\n"));
  assert.equal(draft.unsentText, "tea\n\n茶", "in a new generation");
  draft.edit(spliceBetween(draft.text, "salt\nList\nnuts"));
  assert.equal(draft.unsentText, "nuts", "moved lines");

  const fresh = new NoteDraft(automerge);
  fresh.edit({ at: 0, deleted: 0, inserted: "Plan\n" });
  fresh.nextWrite();
  fresh.edit({ at: 5, deleted: 0, inserted: "sail" });
  assert.equal(fresh.unsentText, "Plan\nsail", "a note that the home lacks");
});

test("new lines that begin alike stay whole in a new generation", () => {
  const [first, renewed] = [valueOf(1n, "Names\nAnn\n"), valueOf(2n, "Names\nAnn\n")];
  const changes = ["Anna\n", "Andy\n", "Annie\n"].flatMap((inserted) => {
    const draft = new NoteDraft(automerge);
    draft.read(0, first);
    draft.edit({ at: 6, deleted: 0, inserted });
    draft.read(0, renewed);
    return draft.nextWrite().changes;
  });
  const [{ text }] = automerge.applyChanges(automerge.init(), [...renewed.changes, ...changes]);
  assert.deepEqual([text.split("\n").slice(1, 4).sort(), text.slice(-5)], [["Andy", "Anna", "Annie"], "\nAnn\n"]);
});

test("a note holds the edits of others until the last one who has opened it closes it", async (t) => {
  const listeners = new Map();
  const request = t.mock.fn(async () => ({ notes: [] }));
  const client = { request, on: (name, listener) => (listeners.set(name, listener), () => {}) };
  const draft = new NoteDraft(automerge);
  draft.read(0, valueOf(1n, "milk"));
  const note = new Note({ client, keep: async () => {}, ended: () => {} }, `g${"0".repeat(24)}`, "1", draft, true).opened().opened();
  t.after(() => note.discard());
  await new Promise(setImmediate);
  request.mock.resetCalls();
  note.hold(true);
  listeners.get("welcome")();
  await new Promise(setImmediate);
  note.close();
  assert.equal(request.mock.callCount(), 0, "the note reads nothing while it is still open and held");
  note.close();
  assert.equal(request.mock.callCount(), 1);
});

// WRITERS=1000 tries a crowd.
test("many people write into one note while it begins new generations, and a text that is too long stays", { timeout: 3_000_000 }, async (t) => {
  const [{ RealNode }, { Folkmoot, Notebook }] = await Promise.all([realNode(), sdkModule("index.ts")]);
  const node = await RealNode.start();
  t.after(() => node.stop());
  const until = async (isDone) => {
    while (!isDone()) await sleep(50);
  };
  const enter = async (name) => {
    const client = Folkmoot.connect({ urls: [`ws://${node.local}/v1/ws`], token: await node.token(name), carriers: ["websocket"] });
    t.after(() => client.close());
    await client.ready;
    return [client, new Notebook(client, async () => automerge)];
  };
  const [ann, notebook] = await enter("ann");
  const group = await ann.createGroup({ name: "Crowd", nick: "ann", open: true, memberCap: 2_000 });
  const note = await notebook.create(group.id);
  note.setText("Names\n");
  await until(() => note.isSaved);
  const names = Array.from({ length: Number(process.env.WRITERS ?? 12) }, (_, number) => `w${number}`);
  const copies = [];
  for (const name of names) {
    const [client, own] = await enter(name);
    await client.joinGroup(group.id, name);
    copies.push(await own.open(group.id, note.id));
  }
  await until(() => copies.every(({ status }) => status === "saved"));

  // The writers miss a generation: each long line that comes and goes takes a third of the history.
  for (const copy of copies) copy.hold(true);
  for (let round = 0; round < 4; round++) {
    for (const text of [`Names\n${"🍵".repeat(3_200)}`, "Names\n"]) {
      note.setText(text);
      await until(() => note.isSaved);
    }
  }
  copies.forEach((copy, number) => copy.edit({ at: 6, deleted: 0, inserted: `${names[number]}\n` }));
  for (const copy of copies) copy.hold(false);
  await until(() => copies.every(({ isSaved }) => isSaved) && note.text.split("\n").length >= names.length + 2);
  assert.deepEqual(note.text.split("\n").slice(1, -1).sort(), names.toSorted());
  await until(() => copies.every(({ text }) => text === note.text));
  const versions = await copies[0].versions();
  assert.deepEqual(versions.map(({ text }) => text), [`Names\n${"🍵".repeat(3_200)}`], "also on a device that never saw it");

  const before = note.text;
  note.setText(before + "茶".repeat(20_000));
  await until(() => note.status === "refused");
  assert.deepEqual([note.error.name, note.text.length], ["too_large", before.length + 20_000]);
  note.setText(`${before}end`);
  await until(() => copies[0].text === `${before}end`);
});
