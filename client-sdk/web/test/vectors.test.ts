import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test, { type TestContext } from "node:test";
import { notifies } from "../src/notify.ts";
import { noMore, type Fields } from "./vectors/fields.ts";
import { runDrafts, runUnread, runWords } from "./vectors/rules.ts";
import { runConversations, runPages, runSession } from "./vectors/session.ts";
import { runView } from "./vectors/view.ts";

const RUNNERS: Record<string, (fields: Fields, test: TestContext) => void | Promise<void>> = {
  messages: runView, reactions: runView, polls: runView, packets: runView, threads: runView, hidden: runView,
  outbox: runSession, gaps: runSession, pages: runPages, conversations: runConversations, unread: runUnread, drafts: runDrafts, words: runWords,
};

function read(file: string): Fields {
  const { about: _, ...fields } = JSON.parse(readFileSync(`test/${file}`, "utf8"));
  return fields;
}

const sections = read("view_vectors.json");

test("each section of the vectors has a runner and cases", () => {
  assert.deepEqual(Object.keys(sections).sort(), Object.keys(RUNNERS).sort());
  for (const { about: _, cases, ...rest } of Object.values(sections)) {
    noMore(rest);
    assert.ok(cases.length > 0);
  }
});

for (const [section, run] of Object.entries(RUNNERS)) {
  for (const { name, ...fields } of sections[section]?.cases ?? []) test(`${section}: ${name}`, (context) => run(fields, context));
}

test("the SDK notifies about the same messages as the push service", () => {
  const { usual, cases, ...rest } = read("notify_vectors.json");
  noMore(rest);
  assert.ok(cases.length > 0);
  for (const { name, notifies: expected, ...facts } of cases) {
    const { members, notify, muted, sender, mentions, thread, ...unknown } = { ...usual, ...facts } as Fields;
    noMore(unknown);
    assert.equal(notifies({ members, notify, muted, sender, mentions, thread }), expected, name);
  }
});
