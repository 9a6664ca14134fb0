import assert from "node:assert/strict";
import test from "node:test";
import { Code, FolkmootError, closedError } from "../src/errors.ts";
import { OUTBOX_MAX } from "../src/limits.ts";
import { bareOutbox } from "./support/bare_outbox.ts";
import { GROUP, range, until, watch, world } from "./support/harness.ts";

test("a message is sent again with the same id if the answer is lost, and makes one entry", async () => {
  const w = world();
  const group = w.connect().group(GROUP);
  const seen = watch(group);
  await until(() => group.tip?.seq === 2, "the head");
  w.edge.loseAnswers = 3;
  const sent = ["one", "two", "three", "four"].map((text) => group.send(text));
  await Promise.all(sent.map((s) => s.done));
  await until(() => group.tip?.seq === 6, "all messages");
  assert.deepEqual(group.entries.slice(2).map((e) => e.text), ["one", "two", "three", "four"]);
  assert.deepEqual(seen.shown, range(1, 6));
  assert.equal(new Set(w.edge.sends).size, 4, "four ids for all attempts");
  assert.equal(w.log.entries.length, 6);
  w.close();
});

test("a message that waits for a connection can be cancelled, and one that a server has cannot", async () => {
  const w = world();
  const group = w.connect().group(GROUP);
  const [wrong, right] = [group.send("wrong"), group.send("right")];
  group.discard(right); // only for failed ones
  assert.equal(group.cancel(wrong), true);
  await assert.rejects(wrong.done, { name: "closed" });
  await right.done;
  assert.equal(group.cancel(right), false);
  await until(() => group.tip?.seq === 3, "the message");
  assert.deepEqual([group.entries.at(-1)?.text, w.edge.sends.length], ["right", 1]);
  w.close();
});

test("if the server is busy, a message is sent again with the same id before the next message", async () => {
  const w = world();
  const group = w.connect().group(GROUP);
  await until(() => group.tip?.seq === 2, "the head");
  w.edge.refuseSends = [Code.Busy, Code.Unavailable, Code.TooManyRequests];
  const first = group.send("first");
  const second = group.send("second");
  assert.deepEqual([await first.done, await second.done], [3, 4]);
  assert.equal(new Set(w.edge.sends.slice(0, 4)).size, 1);
  assert.equal(w.edge.sends.length, 5);
  assert.deepEqual([first.delayedBy?.code, second.delayedBy], [Code.TooManyRequests, undefined]);
  w.close();
});

test("retry sends a message with a new id if the server no longer knows the old one", async () => {
  const w = world();
  const group = w.connect().group(GROUP);
  await until(() => group.tip?.seq === 2, "the head");
  w.edge.refuseSends = [Code.Expired];
  const old = group.send("old");
  await assert.rejects(old.done, { code: Code.Expired });
  const spent = w.edge.sends.at(-1);
  group.retry(old);
  assert.equal(await old.done, 3);
  assert.notEqual(w.edge.sends.at(-1), spent);
  w.close();
});

test("the outbox is limited, and closing fails the remaining messages", async () => {
  const w = world();
  w.network.down.add("ws://a");
  const client = w.connect();
  const group = client.group(GROUP);
  const first = group.send("0");
  for (let i = 1; i < OUTBOX_MAX; i++) group.send(`${i}`);
  const tooMany = group.send("one too many");
  assert.ok(tooMany.error instanceof FolkmootError);
  assert.deepEqual([tooMany.state, tooMany.error.name, group.outgoing.length], ["failed", "queue_full", OUTBOX_MAX]);
  client.close();
  await assert.rejects(first.done, /closed/);
});

test("messages follow an accepted one, which is sent again first in the next session", async () => {
  let cut = true;
  const sends: string[] = [];
  const { outbox, send, connect } = bareOutbox(async (_, record) => {
    if ("text" in record) sends.push(record.text);
    return { seq: cut ? 0 : sends.length, accepted: cut };
  });
  connect();
  const [one, two, three] = [send("one"), send("two"), send("three")];
  await until(() => outbox.messages(GROUP).every((item) => item.state === "accepted"), "all accepted");
  outbox.settled(GROUP, two.clientMsgId!, 7);
  assert.equal(await two.done, 7);
  outbox.settled(GROUP, three.clientMsgId!, FolkmootError.of(Code.Banned));
  await assert.rejects(three.done);
  cut = false;
  send("four");
  await until(() => sends.includes("four"), "the next message");
  connect();
  assert.equal(await one.done, 5);
  assert.deepEqual(sends, ["one", "two", "three", "four", "one"]);
  outbox.close(closedError());
});

test("the result of a message can arrive before the answer that it was accepted", async () => {
  const { outbox, send, connect } = bareOutbox(async (_, { clientMsgId }) => {
    outbox.settled(GROUP, clientMsgId!, 7);
    return { accepted: true };
  });
  connect();
  assert.equal(await send("soon").done, 7);
  outbox.close(closedError());
});

test("a message for a closed client fails, and keeps its text", async () => {
  const w = world();
  const client = w.connect();
  const group = client.group(GROUP);
  client.close();
  const late = [group.send("late"), group.post({ text: "later" })];
  assert.deepEqual(late.map(({ state, text, error }) => [state, text, error?.name]), [["failed", "late", "closed"], ["failed", "later", "closed"]]);
  assert.deepEqual(group.outgoing, late);
  await assert.rejects(late[0]!.done, /closed/);
});

test("each change of a view shows a message once: unsent, or in the log", async () => {
  const w = world();
  w.edge.delay = 5;
  const group = w.connect().group(GROUP);
  await until(() => group.tip?.seq === 2, "the head");
  const { view } = group;
  const shown = new Set<string>();
  view.on("change", () => shown.add(`${view.unsent.length} unsent, ${view.messages.filter(({ kind }) => kind === "message").length} in the log`));
  await group.send("hello").done;
  await until(() => view.get(3) !== undefined, "the message");
  assert.deepEqual([...shown], ["1 unsent, 0 in the log", "0 unsent, 1 in the log"]);
  w.close();
});

test("a burst of 255 messages takes 9 round trips, and 255 with a node that cannot keep their order", async () => {
  for (const [features, expected] of [[["follows"], 9], [[], 255]] as const) {
    let [rounds, seq] = [0, 0];
    const { send, connect } = bareOutbox(async (_, __, follows) => {
      if (follows === undefined) rounds++;
      return { seq: ++seq };
    });
    const sent = range(1, 255).map((number) => send(`${number}`).done);
    connect([...features]);
    assert.deepEqual([await Promise.all(sent), rounds], [range(1, 255), expected]);
  }
});

test("a burst keeps its order and makes each entry once, whichever message is put off or loses its answer", async () => {
  for (let at = 0; at < 16; at++) {
    const w = world();
    const group = w.connect().group(GROUP);
    await until(() => group.tip?.seq === 2, "the head");
    w.edge.refuseSends = new Array(at).concat(Code.TooManyRequests);
    const sent = range(3, 22).map((number) => group.send(`${number}`).done);
    void sent[15 - at]?.then(() => (w.edge.loseAnswers = 1));
    assert.deepEqual(await Promise.all(sent), range(3, 22));
    assert.equal(w.log.entries.length, 22);
    w.close();
  }
});

test("a command for a bot and a repeated message leave alone", async () => {
  const rounds: string[][] = [];
  let seq = 0;
  const { send, connect } = bareOutbox(async (_, record, follows) => {
    if (follows === undefined) rounds.push([]);
    rounds.at(-1)?.push(record.kind === "message" ? record.text : "");
    if (rounds.length === 2) throw FolkmootError.of(Code.ClockDrift);
    return { seq: ++seq };
  });
  const sent = ["a", "b", "c", "d", "/sum", "e", "f"].map((text) => send(text).done);
  connect(["follows"]);
  assert.deepEqual(await Promise.all(sent), range(1, 7));
  assert.deepEqual(rounds, [["a"], ["b", "c"], ["b"], ["c"], ["d"], ["/sum"], ["e", "f"]]);
});

test("messages settle in the order of writing, although echoes and answers overtake a refusal", async () => {
  for (const ending of ["refusal", "cancel", "close"]) {
    const w = world();
    const client = w.connect();
    const group = client.group(GROUP);
    await until(() => group.tip?.seq === 2, "the head");
    let refuse!: (code: number) => void;
    const late = new Promise<number>((resolve) => (refuse = resolve));
    // The third round has the last four messages.
    w.edge.refuseLater = [undefined, undefined, undefined, late, undefined, Promise.resolve(Code.Forbidden)];
    const sent = range(0, 6).map((number) => group.send(`${number}`));
    const settled: string[] = [];
    for (const one of sent) void one.done.catch(() => {}).then(() => settled.push(`${one.text} ${one.state}`));
    await until(() => group.tip?.seq === 7 && sent[5]?.state === "failed", "the rest of the round");
    assert.deepEqual(settled, ["0 committed", "1 committed", "2 committed"]);
    assert.deepEqual(group.outgoing.map(({ text }) => text), ["3", "5"], "no message of the log is shown twice");
    if (ending === "refusal") refuse(Code.Forbidden);
    else if (ending === "cancel") group.cancel(sent[3]!);
    else client.close();
    await until(() => settled.length === 7, "all results");
    assert.deepEqual(settled.slice(3), ["3 failed", "4 committed", "5 failed", "6 committed"]);
    w.close();
  }
});

test("the refusal of a message waits until the one before it is accepted, and not for its result", async () => {
  let accept!: () => void;
  const { outbox, send, connect } = bareOutbox(async (_, record, follows) => {
    if (follows !== undefined) throw FolkmootError.of(Code.Forbidden);
    if ("text" in record && record.text === "slow") await new Promise<void>((resolve) => (accept = resolve));
    return { accepted: true };
  });
  const [, slow, refused] = [send("first"), send("slow"), send("refused")];
  const seen = refused.done.catch(() => slow.state);
  connect(["follows"]);
  await until(() => refused.state === "failed", "the refusal");
  accept();
  assert.equal(await seen, "accepted");
  outbox.close(closedError());
});
