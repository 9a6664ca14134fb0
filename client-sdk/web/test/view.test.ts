import assert from "node:assert/strict";
import test from "node:test";
import { create } from "@bufbuild/protobuf";
import { ResponsesSchema } from "../src/gen/folkmoot/v1/responses_pb.ts";
import { Kind } from "../src/gen/folkmoot/v1/entry_pb.ts";
import { View } from "../src/view.ts";
import { ANN, BOB, GROUP, range, until, world } from "./support/harness.ts";
import { entryOf } from "./vectors/view.ts";

test("a recalled message keeps no text, and unchanged messages stay the same objects", () => {
  const view = new View();
  view.append([entryOf({ kind: "message", text: "secret" }, 1), entryOf({ kind: "message", text: "hi" }, 2)], 1);
  const [before, other] = view.messages;
  view.append([entryOf({ kind: "recall", target: 1 }, 3)], 1);
  assert.equal(view.get(1)?.entry.text, "");
  assert.equal(view.get(1)?.recalled, true);
  assert.equal(before?.text, "secret", "messages do not change");
  assert.equal(view.get(2), other);
});

test("a view forgets what the timeline forgets", () => {
  const view = new View();
  const log = Array.from({ length: 9 }, (_, at) => entryOf({ kind: "message", text: `${at + 1}` }, at + 1));
  view.append(log, 1);
  view.append([entryOf({ kind: "edit", target: 2, text: "two" }, 10)], 5);
  assert.deepEqual(view.messages.map((message) => message.seq), [5, 6, 7, 8, 9]);
  view.prepend(log.slice(0, 4));
  assert.equal(view.get(2)?.text, "two");
});

/** What a server says about one message. */
function told(seq: number, change: number, counts: Record<string, number>, own?: string[]) {
  return {
    seq: BigInt(seq),
    reactions: { change: BigInt(change), counts: Object.entries(counts).map(([emoji, count]) => ({ emoji, count: BigInt(count) })) },
    ...(own === undefined ? {} : { own: { change: BigInt(change), emoji: own } }),
  };
}

test("the latest reactions win, whatever the order of answers and pushes", () => {
  const view = new View();
  view.append(["one", "two", "three"].map((text, at) => entryOf({ kind: "message", text }, at + 1)), 1);
  const push = (...messages: ReturnType<typeof told>[]): void => view.respond(create(ResponsesSchema, { messages }));
  const counts = (): string[] => view.messages.map(({ reactions }) => reactions.map((one) => `${one.emoji}${one.count}${one.own ? "*" : ""}`).join());
  push(told(1, 1, { a: 1 }), told(2, 4, { b: 2 }, ["b"]));
  assert.deepEqual(counts(), ["a1", "b2*", ""]);
  push(told(2, 5, { b: 3 }));
  assert.deepEqual(counts(), ["a1", "b3*", ""], "a push without own reactions leaves them as they are");

  const asked = { from: 1, to: 3, since: view.moment };
  push(told(3, 1, { c: 1 }));
  const unchanged = view.get(3);
  view.respond(create(ResponsesSchema, { messages: [told(2, 4, { b: 2 }, ["b"])] }), asked);
  assert.deepEqual(counts(), ["", "b3*", "c1"], "the answer leaves out 1, and is older than the push for 3");
  assert.equal(view.get(3), unchanged);

  push(told(4, 1, { d: 1 }));
  view.append([entryOf({ kind: "message", text: "four" }, 4), entryOf({ kind: "recall", target: 2 }, 5)], 1);
  assert.deepEqual(counts(), ["", "", "c1", "d1"], "a reaction can arrive before its message");
});

test("a reaction shows before a server has it, counts once when it has, and can be taken back", () => {
  const view = new View();
  view.append([entryOf({ kind: "message", text: "one" }, 1)], 1);
  const push = (...messages: ReturnType<typeof told>[]): void => view.respond(create(ResponsesSchema, { messages }));
  const shown = (): string | undefined => view.get(1)?.reactions.map((one) => `${one.emoji}${one.count}${one.own ? "*" : ""}`).join();
  push(told(1, 1, { a: 1 }));
  view.expectReaction(1, "a", true);
  const fail = view.expectReaction(1, "b", true);
  assert.equal(shown(), "a2*,b1*");
  assert.deepEqual(view.confirmedReactions(view.get(1)!), [{ emoji: "a", count: 1, own: false }]);
  fail();
  push(told(1, 2, { a: 2 }, ["a"]));
  assert.equal(shown(), "a2*");
  push(told(1, 3, { a: 1 }, []));
  assert.equal(shown(), "a1", "another device has removed it");
});

test("a group's view follows its timeline", async () => {
  const w = world(3);
  const group = w.connect().group(GROUP);
  const texts = (): string[] => group.view.messages.filter((m) => m.entry.kind === "message").map((m) => m.text);
  assert.deepEqual(texts(), []);
  const said = w.log.append({ sender: BOB, nick: "bob", text: "helo" });
  await until(() => texts().at(-1) === "helo", "the message");
  w.log.append({ kind: Kind.EDIT, sender: BOB, nick: "bob", text: "hello", target: said });
  await until(() => texts().at(-1) === "hello", "the edit");
  assert.equal(group.view.get(said)?.edited, said + 1);
  w.log.append({ kind: Kind.RECALL, sender: BOB, nick: "bob", target: said });
  await until(() => group.view.get(said)?.recalled === true, "the recall");
  w.close();
});

const textsOf = (view: View): string[] => view.messages.filter(({ kind }) => kind === "message").map(({ text }) => text);

test("edits push neither a question nor its answer out of a view, also for those who come later", async (t) => {
  const w = world();
  t.after(w.close);
  const group = w.connect({ maxEntries: 20 }).group(GROUP);
  w.log.append({ sender: ANN, nick: "ann", text: "why?" });
  const target = w.log.append({ sender: BOB, nick: "bob", text: "…" });
  await until(() => group.view.get(target) !== undefined, "the answer");
  for (const n of range(1, 100)) w.log.append({ kind: Kind.EDIT, sender: BOB, nick: "bob", text: `because ${n}`, target });
  for (const { view } of [group, w.connect({ maxEntries: 20 }).group(GROUP)]) {
    await until(() => textsOf(view).join() === "why?,because 100", "both messages");
  }
});

for (const [leaves, pages, messages] of [[5, 1, 45], [150, 2, 100]] as const) {
  test(`after ${leaves} leaves, a group opens with ${messages} messages`, async (t) => {
    const w = world(300);
    t.after(w.close);
    for (const _ of range(1, leaves)) w.log.append({ kind: Kind.LEAVE, sender: BOB, nick: "bob" });
    const client = w.connect();
    const { view } = client.group(GROUP);
    await until(() => textsOf(view).length > 0, "the messages");
    await client.unread(); // the server has handled all earlier requests then
    assert.deepEqual([w.edge.requests.filter((name) => name === "history").length, textsOf(view).length], [pages, messages]);
  });
}
