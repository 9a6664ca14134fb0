import assert from "node:assert/strict";
import test from "node:test";
import { create, fromBinary, toBinary, type MessageInitShape } from "@bufbuild/protobuf";
import { bodyHash, link } from "../src/entry.ts";
import { EntryHeaderSchema, Kind, SealedEntrySchema } from "../src/gen/folkmoot/v1/entry_pb.ts";
import { userIdBytes } from "../src/ids.ts";
import { SCANNED_ENTRIES } from "../src/limits.ts";
import { Timeline, type Batch } from "../src/timeline.ts";
import { FakeCluster, type FakeLog } from "./support/fake_cluster.ts";
import { ANN, GROUP } from "./support/harness.ts";

function filled(count: number): FakeLog {
  const log = new FakeCluster().log(GROUP);
  for (let i = 1; i <= count; i++) log.append({ sender: ANN, nick: "ann", text: `m${i}` });
  return log;
}
const slice = (log: FakeLog, from: number, to: number): Batch => ({
  from, to, entries: log.entries.slice(from - 1, to), chainBefore: log.chain(from - 1),
});
const seqs = (timeline: Timeline): number[] => timeline.entries.map((e) => e.seq);

test("a timeline adds the next entries, ignores known ones and refuses a gap", () => {
  const log = filled(12);
  const timeline = new Timeline();
  timeline.start(slice(log, 4, 6));
  assert.deepEqual(timeline.append(slice(log, 8, 9)), { gap: true });
  const overlap = timeline.append(slice(log, 5, 8));
  assert.deepEqual(overlap.gap === false && overlap.entries.map((e) => e.seq), [7, 8]);
  assert.deepEqual(timeline.append(slice(log, 5, 8)), { gap: false, entries: [] });
  assert.deepEqual(timeline.prepend(slice(log, 1, 3)).map((e) => e.text), ["m1", "m2", "m3"]);
  assert.deepEqual(timeline.prepend(slice(log, 1, 3)), []);
  assert.deepEqual(seqs(timeline), [1, 2, 3, 4, 5, 6, 7, 8]);
  assert.equal(timeline.first, 1);
  assert.deepEqual(timeline.resume, { seq: 8, chain: log.chain(8) });
});

test("a timeline refuses entries with a wrong chain value at both ends", () => {
  const log = filled(9);
  const other = filled(3);
  other.append({ sender: ANN, nick: "ann", text: "another history" });
  other.append({ sender: ANN, nick: "ann", text: "goes on" });
  const timeline = new Timeline();
  timeline.start(slice(log, 4, 5));
  assert.throws(() => timeline.append({ from: 6, to: 6, entries: [other.entries[4]!] }), /entry 5 outside/);
  const forged = { ...log.entries[5]!, body: Uint8Array.of(1) };
  assert.throws(() => timeline.append({ from: 6, to: 6, entries: [forged] }), /failed verification/);
  assert.throws(() => timeline.append({ from: 6, to: 7, entries: [log.entries[6]!, log.entries[5]!] }), /failed verification/);
  assert.throws(() => timeline.append({ ...slice(log, 6, 6), chainBefore: new Uint8Array(32) }), /failed verification/);
  const bent = filled(2);
  bent.append({ sender: ANN, nick: "eve", text: "m3" });
  assert.throws(() => timeline.prepend(slice(bent, 1, 3)), /failed verification/);
  assert.deepEqual(seqs(timeline), [4, 5], "nothing was added");
});

test("entries that the server left out on purpose are not a gap", () => {
  const log = filled(8);
  const timeline = new Timeline();
  timeline.start(slice(log, 1, 2));
  timeline.append({ from: 3, to: 6, entries: [log.entries[2]!, log.entries[4]!] });
  assert.deepEqual(seqs(timeline), [1, 2, 3, 5]);
  assert.equal(timeline.tip, 6);
  assert.equal(timeline.resume?.seq, 5, "it resumes from an entry with a known chain value");
  timeline.append(slice(log, 7, 8));
  assert.deepEqual(seqs(timeline), [1, 2, 3, 5, 7, 8]);
});

test("a full timeline drops its oldest entries, which can be loaded again", () => {
  const log = filled(120);
  const timeline = new Timeline(40);
  timeline.start(slice(log, 1, 10));
  for (let seq = 11; seq <= 120; seq++) {
    timeline.append(slice(log, seq, seq));
    assert.ok(timeline.entries.length <= 40);
  }
  assert.equal(seqs(timeline).at(-1), 120);
  const first = timeline.first;
  assert.equal(first, seqs(timeline)[0]);
  timeline.prepend(slice(log, first - 5, first - 1));
  assert.equal(timeline.first, first - 5);
});

/** Entries from seq 1 on. They have no chain, which would take seconds. */
function unchained(...runs: [count: number, header: MessageInitShape<typeof EntryHeaderSchema>][]): Batch {
  const headers = runs.flatMap(([count, header]) => Array<typeof header>(count).fill(header));
  const entries = headers.map((header, at) =>
    create(SealedEntrySchema, { header: toBinary(EntryHeaderSchema, { ...create(EntryHeaderSchema, header), seq: BigInt(at + 1) }) }));
  return { from: 1, to: entries.length, entries, proven: true };
}

test("events displace messages only beyond a limit of their own", () => {
  const timeline = new Timeline(40);
  const full = 40 + SCANNED_ENTRIES;
  const log = unchained([40, { kind: Kind.MESSAGE }], [SCANNED_ENTRIES + 1, { kind: Kind.LEAVE }]);
  timeline.start({ ...log, to: full, entries: log.entries.slice(0, full) });
  assert.equal(timeline.first, 1);
  timeline.append({ ...log, from: full + 1, entries: log.entries.slice(full) });
  assert.deepEqual([timeline.entries.length, timeline.first], [(full * 3) / 4, seqs(timeline)[0]]);
});

test("of too many edits, a timeline keeps those that still show", () => {
  const timeline = new Timeline(4);
  const edit = { kind: Kind.EDIT, target: 2n };
  const log = unchained([2, { kind: Kind.MESSAGE }], [1, { ...edit, target: 1n }], [1, { ...edit, mentions: [userIdBytes(ANN)] }], [SCANNED_ENTRIES + 1, edit]);
  timeline.start(log);
  assert.deepEqual([timeline.first, seqs(timeline)], [1, [1, 2, 3, 4, log.to]]);
});

test("replies do not displace the newest message outside of threads", () => {
  const timeline = new Timeline();
  timeline.start(unchained([2, { kind: Kind.MESSAGE }], [6_000, { kind: Kind.MESSAGE, thread: 1n }]));
  assert.equal(timeline.first, 2);
});

test("a timeline accepts a message that an erasure has kept without its nick, unless it is damaged", () => {
  const log = filled(3);
  const whole = log.entries[1]!;
  const header = toBinary(EntryHeaderSchema, { ...fromBinary(EntryHeaderSchema, whole.header), nick: "", anonymous: true });
  const kept = { ...whole, header, salt: link(whole.chain, header, bodyHash(new Uint8Array(), whole.body)) };
  const timeline = new Timeline();
  timeline.start(slice(log, 1, 1));
  assert.throws(() => timeline.append({ from: 2, to: 2, entries: [{ ...kept, body: Uint8Array.of(1) }] }), /failed verification/);
  timeline.append({ from: 2, to: 3, entries: [kept, log.entries[2]!] });
  assert.deepEqual(timeline.entries.map(({ nick, text }) => [nick, text]), [["ann", "m1"], ["", "m2"], ["ann", "m3"]]);
});
