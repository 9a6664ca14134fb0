/** The writer and the readers of a streamed message, with a simulated server. */
import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { create } from "@bufbuild/protobuf";
import { readEntry } from "../src/entry.ts";
import { Code } from "../src/errors.ts";
import { BumpSchema } from "../src/gen/folkmoot/v1/client_pb.ts";
import { Kind } from "../src/gen/folkmoot/v1/entry_pb.ts";
import { Streaming } from "../src/gen/folkmoot/v1/live_pb.ts";
import { userIdBytes, userIdText } from "../src/ids.ts";
import type { IncomingMessage, Position } from "../src/incoming/types.ts";
import { DELIVERY_GROUP, STREAM_IDLE_ASKS, STREAM_TEXT_MAX } from "../src/limits.ts";
import { fullPart } from "../src/live/text.ts";
import type { Said } from "./support/fake_cluster.ts";
import { EdgeSettings } from "./support/fake_edge.ts";
import { pushSignals } from "./support/fake_live.ts";
import { ANN, BOB, GROUP, range, until, world } from "./support/harness.ts";
import { mockTime } from "./support/time.ts";

const { WRITING, FINISHED, STOPPED, INTERRUPTED } = Streaming;

/** Bob writes, and Ann reads. */
function scene(t: TestContext) {
  const pass = mockTime(t);
  const made = world();
  t.after(made.close);
  const { log, edge, network, connect } = made;
  const say = (said: Partial<Said>): number => {
    const seq = log.append({ sender: BOB, nick: "bob", ...said });
    network.push({ case: "bump", value: create(BumpSchema, { group: log.bytes, head: log.head() }) });
    return seq;
  };
  return {
    ...made,
    pass,
    say,
    edit: (target: number, text: string, streaming: Streaming) => say({ kind: Kind.EDIT, target, text, streaming }),
    piece: (seq: number, offset: number, text: string, revision = 1n, sender = BOB) =>
      pushSignals(log, { pieces: [{ seq: BigInt(seq), offset, text, revision, sender: userIdBytes(sender) }] }),
    asks: () => edge.requests.filter((name) => name === "getStreamText").length,
    /** The text and state of each entry after the joins. */
    written: () =>
      log.entries
        .slice(2)
        .map(readEntry)
        .map(({ text, header }) => [text, header.streaming]),
    async open(token = "ann", urls = ["ws://a"]) {
      const group = connect({ token, urls }).group(GROUP);
      await until(() => group.view.messages.length > 0, "the group");
      await pass(10);
      return group;
    },
    /** Starts a run of the bot Bob, which has finished no message. */
    run(positions = new Map<string, Position>()) {
      const client = connect({
        token: "bob",
        positions: { load: () => positions, save: (...saved) => positions.set(...saved) },
      });
      const loop = client.incoming({ start: "history" });
      return { client, loop, positions, next: async () => (await loop.next()).value as IncomingMessage };
    },
  };
}

test("2,000 pieces in two seconds make two entries and some twenty requests, and a reader sees them grow", async (t) => {
  const { open, pass, edge, written, asks } = scene(t);
  const [ann, bob] = [await open(), await open("bob")];
  const writer = await bob.stream({ thread: 2, kind: "answer", data: { model: 7 } });
  const shown: string[] = [];
  ann.view.on("change", ([change]) => change?.kind === "streamed" && shown.push(ann.view.get(writer.seq)?.text ?? ""));
  for (const number of range(1, 2_000)) {
    writer.append(`${number} `);
    if (number % 50 === 0) await pass(50);
  }
  await pass(200);
  assert.ok(edge.live.pieces.length >= 10 && edge.live.pieces.length <= 22, `${edge.live.pieces.length} requests`);
  assert.equal(edge.live.pieces.map(({ text }) => text).join(""), writer.text);
  assert.ok(shown.length >= 10 && shown.every((text) => writer.text.startsWith(text)));
  const [inThread] = (await ann.thread(2)).messages;
  assert.deepEqual([inThread?.text, inThread?.streaming], [writer.text, "writing"]);

  await writer.end();
  await pass(10);
  const { text, streaming, edited, contentKind, data } = ann.view.get(writer.seq) ?? assert.fail();
  assert.deepEqual(
    [text, streaming, edited, contentKind, data],
    [writer.text, "finished", undefined, "answer", { model: 7 }],
  );
  assert.deepEqual(
    [written(), asks(), writer.signal.aborted],
    [
      [
        ["…", WRITING],
        [writer.text, FINISHED],
      ],
      0,
      false,
    ],
  );
  assert.throws(() => writer.append("more"), TypeError);
});

test("offsets are bytes, the halves of a character are joined, and a text can be replaced", async (t) => {
  const { open, pass, edge } = scene(t);
  const [ann, bob] = [await open(), await open("bob")];
  const writer = await bob.stream("Thinking");
  const shown = [];
  for (const step of ["é\ud83d", "\ude00", "好", ["é😀好!"], ["é"], [""], "new"]) {
    if (typeof step === "string") writer.append(step);
    else writer.replace(step[0] ?? "");
    await pass(200);
    shown.push(ann.view.get(writer.seq)?.text);
  }
  assert.deepEqual(shown, ["é", "é😀", "é😀好", "é😀好!", "é", "Thinking", "new"]);
  assert.deepEqual(
    edge.live.pieces.map(({ offset }) => offset),
    [0, 2, 6, 9, 0, 0, 0],
  );
  assert.throws(() => writer.append(undefined as unknown as string), /must be a string/);
});

const lines = (count: number): string[] => range(1, count).map((line) => `строка ${line}\n`);
const finishedIn = (written: unknown[][]) =>
  written.filter(([, state]) => state === FINISHED).map(([text]) => `${text}`);

test("too long a piece is refused, and a text that just fits stays in one message", async (t) => {
  const { open, written } = scene(t);
  const writer = await (await open("bob")).stream();
  const most = "é".repeat(STREAM_TEXT_MAX / 2);
  assert.throws(() => writer.append(`${most}!`), { code: Code.TooLarge });
  writer.append(most);
  await writer.end();
  assert.deepEqual(written().slice(1), [[most, FINISHED]]);
});

test("a full message ends after a line, a word or a character", () => {
  const start = "x".repeat(STREAM_TEXT_MAX - 8);
  const ends = ["a\nb c defg", "a b c defg", "好好好好", "🍵🍵🍵", "a b    \n\n"];
  assert.deepEqual(
    ends.map((end) => fullPart(start + end, STREAM_TEXT_MAX).slice(start.length)),
    ["a\n", "a b c ", "好", "🍵", "a "],
  );
});

test("white space at the end of a full message begins no next one, and no message is blank", async (t) => {
  const { open, pass, written } = scene(t);
  const [bob, start, gap] = [await open("bob"), "x".repeat(STREAM_TEXT_MAX - 2_000), "\n".repeat(3_000)];
  for (const end of ["", "end"]) {
    const writer = await bob.stream();
    for (const piece of [start, gap, end]) {
      writer.append(piece);
      await pass(500);
    }
    await writer.end();
  }
  const [alone, ...divided] = finishedIn(written());
  assert.ok(alone === (start + gap).slice(0, STREAM_TEXT_MAX));
  assert.ok(divided.length === 2 && divided.join("") === `${start}${gap}end`);

  await (await bob.stream()).end(`${" ".repeat(STREAM_TEXT_MAX)}end`);
  const texts = finishedIn(written()).slice(3);
  assert.deepEqual(
    texts.map((text) => String(text).trim()),
    ["…", "end"],
  );
});

for (const way of ["append", "replace", "end"]) {
  test(`a long text continues in further messages, with ${way}`, async (t) => {
    const { open, pass, log, written } = scene(t);
    const writer = await (await open("bob")).stream({ replyTo: 2, kind: "answer", mentions: [ANN] });
    let whole = "";
    for (const [number, line] of lines(9_000).entries()) {
      whole += line;
      if (way === "append") writer.append(line);
      if (way === "replace" && number % 100 === 99) writer.replace(whole);
      if (number % 500 === 0) await pass(100);
    }
    await writer.end(way === "end" ? whole : undefined);
    const texts = finishedIn(written());
    assert.ok(texts.join("") === whole && writer.text === whole && texts.every((text) => text.endsWith("\n")));
    const placeholders = log.entries.map(readEntry).filter(({ header }) => header.streaming === WRITING);
    assert.deepEqual(
      placeholders.map(({ header }) => [header.replyTo, header.mentions.length]),
      [1, 0, 0].map((mentions) => [2n, mentions]),
    );
    assert.deepEqual([writer.seq, writer.signal.aborted], [placeholders[2]?.seq, false]);
  });
}

test("a stop ends a long text, and another text replaces only its current message", async (t) => {
  const { open, pass, written } = scene(t);
  const [ann, bob, long] = [await open(), await open("bob"), lines(4_500).join("")];
  const unaware = await bob.stream();
  await ann.stopStream(unaware.seq);
  await unaware.end(long);
  assert.deepEqual([unaware.signal.reason.name, written().length], ["stopped", 2]);

  const [stopped, failed] = [await bob.stream(), await bob.stream()];
  for (const writer of [stopped, failed]) writer.replace(long);
  await pass(500);
  await ann.stopStream(stopped.seq);
  await pass(1_100);
  assert.equal(stopped.signal.reason.name, "stopped");
  await failed.end("Sorry.");
  const full = fullPart(long, STREAM_TEXT_MAX);
  assert.deepEqual(finishedIn(written()), [full, full, "Sorry."]);
});

test("after a restart, a long answer continues in its last message, and the loop waits for its end", async (t) => {
  const { run, pass, say, edge, written } = scene(t);
  const [asked, long] = [say({ sender: ANN, text: "why?" }), lines(4_500).join("")];
  const first = run();
  const killed = await (await first.next()).stream();
  killed.replace(long);
  await pass(500);
  first.client.close();

  const { next, positions } = run();
  const writer = await (await next()).stream();
  assert.ok(writer.seq === killed.seq && writer.repeated && writer.text === long);
  edge.delay = 500;
  void writer.end(long + long);
  void next();
  await pass(1_200);
  assert.ok((positions.get(GROUP)?.seq ?? 0) < asked);
  await pass(2_000);
  assert.ok(finishedIn(written()).join("") === long + long && (positions.get(GROUP)?.seq ?? 0) >= asked);
});

test("a thinking writer learns of a stop after minutes, also after an interruption", async (t) => {
  const { open, pass, edit } = scene(t);
  const writer = await (await open("bob")).stream();
  edit(writer.seq, "…", INTERRUPTED);
  await pass(200_000);
  edit(writer.seq, "…", STOPPED);
  await pass(1_100);
  assert.equal(writer.signal.reason.name, "stopped");
});

test("a writer gives all of its text to another edge, or to one that has lost it, and its end is stored once", async (t) => {
  const { open, pass, edge, network, written } = scene(t);
  const other = Object.assign(new EdgeSettings(), { users: edge.users });
  network.edges.set("ws://b", other);
  const writer = await (await open("bob", ["ws://a", "ws://b"])).stream();
  writer.append("one");
  await pass(200);
  edge.live.texts.clear();
  edge.refuse.appendPiece = [Code.Busy];
  writer.append(" two");
  await pass(200);
  edge.live.texts.clear();
  writer.append(" 2");
  await pass(300);
  assert.equal(edge.live.textOf(writer.seq), "one two 2");

  other.live.texts.set(writer.seq, { revision: 1n, bytes: Buffer.from("a longer, older text") });
  network.down.add("ws://a");
  network.cut();
  writer.append(" three");
  await pass(500);
  assert.equal(other.live.textOf(writer.seq), "one two 2 three");

  other.loseAnswers = 1;
  network.cut();
  await Promise.all([writer.end(), pass(1_000)]);
  assert.deepEqual(
    [written(), other.sends.length],
    [
      [
        ["…", WRITING],
        ["one two 2 three", FINISHED],
      ],
      2,
    ],
  );
});

test("a stop or a recall aborts the signal, also of an idle writer, and the end then changes nothing", async (t) => {
  const { open, pass, say, log } = scene(t);
  const [ann, bob] = [await open(), await open("bob")];
  const [stopped, recalled, unaware] = [await bob.stream(), await bob.stream(), await bob.stream()];
  stopped.append("so far");
  await pass(200);
  await ann.stopStream(unaware.seq);
  await unaware.end("too late");
  await ann.stopStream(stopped.seq);
  say({ kind: Kind.RECALL, target: recalled.seq });
  await pass(1_100);
  const { length } = log.entries;
  for (const writer of [stopped, recalled, unaware]) {
    assert.equal(writer.signal.reason.name, "stopped");
    writer.append("ignored");
    await writer.end();
  }
  const shown = ann.view.messages.slice(2).map(({ text, streaming }) => [text, streaming]);
  assert.deepEqual(
    [shown, log.entries.length],
    [
      [
        ["so far", "stopped"],
        ["", undefined],
        ["…", "stopped"],
      ],
      length,
    ],
  );
});

test("a refused piece aborts the signal with its error, and another text can still end the message", async (t) => {
  const { open, pass, edge, written } = scene(t);
  const bob = await open("bob");
  const writer = await bob.stream();
  edge.refuse.appendPiece = [Code.Forbidden];
  writer.append("a bad word");
  await pass(200);
  assert.equal(writer.signal.reason.code, Code.Forbidden);
  await assert.rejects(writer.end(), { code: Code.Forbidden });
  await writer.end("Sorry.");
  assert.deepEqual(written().at(-1), ["Sorry.", FINISHED]);
});

test("a forgotten writer falls silent, many write at once, and closing the client leaves no rejection", async (t) => {
  const { connect, pass, edge } = scene(t);
  const client = connect({ token: "bob" });
  const group = client.group(GROUP);
  const first = group.send("first");
  const forgotten = await group.stream();
  assert.equal(forgotten.seq, (await first.done) + 1);
  await pass((STREAM_IDLE_ASKS + 100) * 1_000);
  assert.equal(edge.live.pieces.length, STREAM_IDLE_ASKS);

  const writers = [forgotten, ...(await Promise.all(range(1, 50).map(() => group.stream())))];
  for (const writer of writers) writer.append(`text ${writer.seq}`);
  await pass(200);
  assert.ok(writers.every(({ seq }) => edge.live.textOf(seq) === `text ${seq}`));
  client.close();
  void forgotten.end();
  await pass(200);
  assert.ok(writers.slice(1).every(({ signal }) => signal.reason.name === "closed"));
});

test("a reader who is late or misses a piece asks once, and takes only the writer's newest pieces", async (t) => {
  const { open, pass, edge, say, edit, piece, asks, network } = scene(t);
  const seq = say({ text: "…", streaming: WRITING });
  const has = (text: string, revision = 1n) => edge.live.texts.set(seq, { revision, bytes: Buffer.from(text) });
  has("één");
  const { view } = await open();
  const after = async (step: unknown, ms = 10) => (await Promise.all([step, pass(ms)])) && view.get(seq)?.text;
  assert.deepEqual([await after(undefined, 1_000), asks()], ["één", 1]);
  assert.equal(await after(piece(seq, 2, "én 2")), "één 2");
  assert.equal(await after(piece(seq, 7, " forged", 1n, ANN)), "één 2");
  assert.equal(await after(edit(seq, "één", WRITING)), "één 2");
  assert.equal(await after(edit(seq, "één 2 3 4", WRITING)), "één 2 3 4");
  assert.equal(await after(piece(seq, 7, " 3")), "één 2 3 4");

  has("één 2 3 4 5 6");
  assert.deepEqual([await after([piece(seq, 11, " 5"), piece(seq, 13, " 6")], 2_000), asks()], ["één 2 3 4 5 6", 2]);
  assert.equal(await after(piece(seq, 0, "één", 2n)), "één");
  assert.equal(await after(piece(seq, 5, " old", 1n)), "één");
  assert.equal(await after(piece(seq, 0, "other", 3n)), "other");
  assert.equal(await after(edit(seq, "één 2 3 4 5 6", WRITING)), "other");

  has("other, while away", 3n);
  assert.equal(await after(network.cut(), 1_000), "other, while away");
  assert.equal(await after(edit(seq, "other", INTERRUPTED)), "other");
  assert.equal(await after(piece(seq, 17, " late", 3n)), "other");
  has("other goes on", 4n);
  assert.equal(await after(edit(seq, "other", WRITING)), "other goes on");
  assert.equal(await after(edit(seq, "done", FINISHED)), "done");
  assert.equal(await after(piece(seq, 0, "after the end", 5n)), "done");
  assert.equal(view.get(seq)?.edited, undefined);
  const ordinary = edit(seq, "corrected", Streaming.NONE);
  await pass(10);
  assert.deepEqual([view.get(seq)?.edited, view.get(seq)?.streaming], [ordinary, undefined]);
});

test("a view that is made in the middle of a message gets the text so far", async (t) => {
  const { connect, open, pass } = scene(t);
  const ann = connect().group(GROUP);
  const writer = await (await open("bob")).stream();
  writer.append("before the view");
  await pass(200);
  const { view } = ann;
  await pass(10);
  assert.equal(view.get(writer.seq)?.text, "before the view");
});

test("the last line of a conversation follows the stored text", async (t) => {
  const { connect, pass, log, say, edit } = scene(t);
  for (const last of range(10, 10 + DELIVERY_GROUP)) {
    log.append({
      kind: Kind.JOIN,
      sender: userIdText(Uint8Array.of(0, 1, 0, last, 4, ...new Uint8Array(11))),
      nick: "x",
    });
  }
  const client = connect();
  const { conversations } = client;
  client.group(GROUP);
  await pass(2_000);
  const lines = [];
  const seq = say({ text: "…", streaming: WRITING });
  for (const step of [() => {}, () => edit(seq, "half", WRITING), () => edit(seq, "whole", FINISHED)]) {
    step();
    await pass(1_100);
    lines.push(conversations.list[0]?.last?.text);
  }
  assert.deepEqual([lines, conversations.list[0]?.unread], [["…", "half", "whole"], 1]);
});

test("after a restart, a question gives the same message with its text, and a finished one stays finished", async (t) => {
  const { run, pass, say, edit, edge, log, written } = scene(t);
  const asked = say({ sender: ANN, text: "why?" });
  const restart = async () => {
    const { client, next } = run();
    return { client, writer: await (await next()).stream() };
  };
  const first = await restart();
  const { seq } = first.writer;
  assert.deepEqual(
    [first.writer.repeated, log.entries.map(readEntry)[seq - 1]?.header.replyTo],
    [false, BigInt(asked)],
  );
  first.client.close();

  const second = await restart();
  assert.deepEqual([second.writer.seq, second.writer.repeated, second.writer.text], [seq, true, ""]);
  second.writer.append("Because");
  await pass(200);
  second.client.close();

  const third = await restart();
  assert.equal(third.writer.text, "Because");
  third.client.close();
  edge.live.texts.clear();
  edit(seq, "Becau", INTERRUPTED);

  const fourth = await restart();
  fourth.writer.append("se.");
  await pass(200);
  assert.equal(edge.live.textOf(seq), "Because.");
  await fourth.writer.end();

  const { writer } = await restart();
  assert.deepEqual([writer.seq, writer.text, writer.signal.reason.name], [seq, "Because.", "finished"]);
  writer.replace("Other words");
  await writer.end("Other words");
  assert.deepEqual(written().slice(1), [
    ["…", WRITING],
    ["Becau", INTERRUPTED],
    ["Because.", FINISHED],
  ]);
});

test("a loop waits for an end that was called, lets other writers go on, and replaces that of a failed loop", async (t) => {
  const { run, pass, say, edge, written } = scene(t);
  for (const text of ["one", "two", "three"]) say({ sender: ANN, text });
  const { client, loop, next, positions } = run();
  const beside = await (await next()).stream();
  const ended = await (await next()).stream();
  edge.delay = 500;
  void ended.end("2");
  const third = next();
  await pass(400);
  assert.equal(positions.get(GROUP)?.seq, 3);
  edge.delay = 0;
  await pass(200);
  assert.equal(positions.get(GROUP)?.seq, 4);
  await beside.end("1");

  const failed = await (await third).stream();
  failed.append("lost");
  await loop.return();
  const again = await ((await client.incoming({ start: "history" }).next()).value as IncomingMessage).stream();
  assert.deepEqual([again.seq, failed.signal.reason.name], [failed.seq, "superseded"]);
  await failed.end();
  await again.end("3");
  assert.deepEqual(
    written()
      .filter(([, state]) => state === FINISHED)
      .map(([text]) => text),
    ["2", "1", "3"],
  );
});

test("a loop gets the streamed message of somebody else when it has ended or is interrupted", async (t) => {
  const { run, pass, say, edit } = scene(t);
  const begin = (sender = ANN) => say({ sender, text: "…", streaming: WRITING });
  const end = (target: number, text: string, streaming: Streaming, sender = ANN) =>
    say({ sender, kind: Kind.EDIT, target, text, streaming });
  const [finished, stopped, empty, recalled, own] = [begin(), begin(), begin(), begin(), begin(BOB)];
  end(empty, "…", INTERRUPTED);
  end(finished, "half", WRITING);
  end(finished, "half", INTERRUPTED);
  say({ sender: ANN, text: "plain" });
  const first = run();
  const interrupted = await first.next();
  assert.deepEqual([interrupted.seq, interrupted.text, interrupted.streaming], [finished, "half", "interrupted"]);
  assert.equal((await first.next()).text, "plain");
  const waiting = first.next();
  await pass(10);
  first.client.close();
  assert.equal(await waiting, undefined);

  end(finished, "whole", FINISHED);
  end(finished, "corrected", Streaming.NONE);
  end(stopped, "so far", STOPPED);
  end(empty, "…", STOPPED);
  end(recalled, "regretted", FINISHED);
  say({ sender: ANN, kind: Kind.RECALL, target: recalled });
  edit(own, "mine", STOPPED);
  const last = say({ sender: ANN, text: "last" });
  const { next } = run(first.positions);
  const got = [await next(), await next(), await next()].map(({ seq, text, streaming, edited }) => [
    seq,
    text,
    streaming,
    edited,
  ]);
  assert.deepEqual(got, [
    [finished, "whole", "finished", undefined],
    [stopped, "so far", "stopped", undefined],
    [last, "last", undefined, undefined],
  ]);
});
