import assert from "node:assert/strict";
import { test } from "node:test";
import { MentionMarks } from "../src/mention_marks.ts";
import type { EntryChange } from "../src/outbox_records.ts";

const MENTIONS = [
  { seq: 2, entry: 9, isForAll: false },
  { seq: 3, entry: 3, isForAll: false },
  { seq: 4, entry: 4, isForAll: true },
  { seq: 5, entry: 5, thread: 1, isForAll: false },
];

/** The messages whose mentions are unread after this change. */
function unreadAfter(change: EntryChange): number[] {
  const marks = new MentionMarks();
  marks.take({ ...change, id: "1", group: "tea", order: 1, version: 1 });
  assert.deepEqual(marks.unread("coffee", MENTIONS), MENTIONS);
  return marks.unread("tea", MENTIONS).map(({ seq }) => seq);
}

test("a read mark ends the mentions that were made up to it, outside threads", () => {
  assert.deepEqual(unreadAfter({ kind: "mark", seq: 8 }), [2, 5]);
  assert.deepEqual(unreadAfter({ kind: "mark", seq: 9 }), [5]);
  assert.deepEqual(unreadAfter({ kind: "mark", seq: 9, mentionsTo: 3 }), [2, 4, 5]);
});

test("a mark of a thread ends its mentions, unless it keeps them", () => {
  for (const root of [0, 1]) assert.deepEqual(unreadAfter({ kind: "threadMark", root, seq: 9 }), [2, 3, 4]);
  assert.deepEqual(unreadAfter({ kind: "threadMark", root: 1, seq: 9, keepsMentions: true }), [2, 3, 4, 5]);
});

test("a seen message ends its mention, but not one that a later edit adds", () => {
  assert.deepEqual(unreadAfter({ kind: "mentionMark", seqs: [2, 4, 5], seq: 5 }), [2, 3]);
});
