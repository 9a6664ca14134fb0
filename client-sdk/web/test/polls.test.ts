import assert from "node:assert/strict";
import test from "node:test";
import { create, toBinary } from "@bufbuild/protobuf";
import { NO_EXTRAS, contentOf } from "../src/attachments.ts";
import { readEntry, type Entry } from "../src/entry.ts";
import { seal } from "./support/seal.ts";
import { ResponsesSchema } from "../src/gen/folkmoot/v1/responses_pb.ts";
import { ContentSchema, EntryHeaderSchema, Kind } from "../src/gen/folkmoot/v1/entry_pb.ts";
import { keepResponses } from "../src/kept_responses.ts";
import { KEEP_RESPONSES_MS } from "../src/limits.ts";
import type { NewPoll } from "../src/polls.ts";
import type { Store } from "../src/store/store.ts";
import { View } from "../src/view.ts";
import { GROUP, until, world } from "./support/harness.ts";
import { mockTime } from "./support/time.ts";

const LUNCH: NewPoll = { question: "Lunch?", options: ["Soup", "Pizza"], closesAt: 1_900_000_000_000 };

/** The message that a node makes of this poll. `holds` is 8 if the node counts votes. */
function asked(poll: NewPoll, holds: number): Entry {
  const header = toBinary(EntryHeaderSchema, create(EntryHeaderSchema, { seq: 1n, kind: Kind.MESSAGE, holds }));
  const body = toBinary(ContentSchema, contentOf("", { ...NO_EXTRAS, poll }));
  return readEntry(seal(new Uint8Array(32), header, new Uint8Array(16), body));
}
const answer = (change: bigint, votes: bigint[], choices: number[], closed = false) => create(ResponsesSchema, {
  messages: [{ seq: 1n, reactions: { change, poll: { votes, voters: 2n, closed } }, own: { change, choices } }],
});

test("a message shows its poll with the latest votes", () => {
  const view = new View();
  view.append([asked(LUNCH, 8)], 1);
  const shown = () => view.get(1)?.poll?.options.map(({ text, votes, own }) => `${text} ${votes}${own ? "*" : ""}`).join(", ");
  assert.equal(shown(), "Soup 0, Pizza 0");
  assert.equal(view.get(1)?.text, "");
  assert.equal(view.get(1)?.poll?.closesAt, LUNCH.closesAt);
  view.respond(answer(3n, [1n, 1n], [1]));
  assert.equal(shown(), "Soup 1, Pizza 1*");
  view.respond(answer(2n, [2n, 0n], [0])); // it was overtaken
  assert.equal(shown(), "Soup 1, Pizza 1*");
  const before = view.get(1);
  view.respond(answer(4n, [1n, 1n], [1]));
  assert.equal(view.get(1), before, "the same votes");
  view.respond(answer(5n, [1n, 1n], [1], true));
  assert.equal(view.get(1)?.poll?.closed, true);
  view.append([{ ...asked(LUNCH, 0), seq: 2, kind: "recall", header: create(EntryHeaderSchema, { target: 1n }) }], 1);
  assert.equal(view.get(1)?.poll, undefined);
});

test("votes that arrive while the store is being read are kept for the next visit", async (t) => {
  const pass = mockTime(t);
  let kept: Uint8Array | undefined;
  const store = {
    responses: async () => kept,
    keepResponses: async (_: string, bytes: Uint8Array) => void (kept = bytes),
  } as unknown as Store;
  const [first, next] = [new View(), new View()];
  for (const view of [first, next]) view.append([asked(LUNCH, 8)], 1);
  const reading = keepResponses(store, GROUP, first);
  first.respond(answer(3n, [1n, 1n], [1]));
  await reading;
  await pass(KEEP_RESPONSES_MS);
  await keepResponses(store, GROUP, next);
  assert.equal(next.get(1)?.poll?.voters, 2);
});

test("a poll that no node counts is a text", () => {
  const view = new View();
  view.append([asked(LUNCH, 0)], 1);
  assert.equal(view.get(1)?.poll, undefined);
  assert.equal(view.get(1)?.text, "📊 Lunch?\n• Soup\n• Pizza");
});

test("a poll needs 2 to 12 options, and waits in the outbox like a text", async () => {
  const w = world(1);
  const group = w.connect().group(GROUP);
  for (const count of [0, 1, 13]) {
    assert.throws(() => group.post({ poll: { ...LUNCH, options: Array(count).fill("Soup") } }), TypeError);
  }
  assert.deepEqual(group.post({ poll: LUNCH }).poll, LUNCH);
  await until(() => group.entries.at(-1)?.text.startsWith("📊") === true, "the message");
  assert.equal(group.entries.at(-1)?.poll?.question, LUNCH.question);
  w.close();
});
