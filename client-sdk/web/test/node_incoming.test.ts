/** The stream of new messages, against a real node. */
import "fake-indexeddb/auto";
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test, { after, before, describe } from "node:test";
import { create, fromBinary, type MessageInitShape, toBinary } from "@bufbuild/protobuf";
import { Code } from "../src/errors.ts";
import {
  type ClientFrame,
  ClientFrameSchema,
  HistorySchema,
  ServerFrameSchema,
} from "../src/gen/folkmoot/v1/client_pb.ts";
import { Streaming } from "../src/gen/folkmoot/v1/live_pb.ts";
import {
  BrowserStore,
  type ConnectOptions,
  groupIdBytes,
  groupIdText,
  hex,
  type IncomingGap,
  type IncomingMessage,
  type Position,
  Role,
} from "../src/index.ts";
import { INCOMING_CALL_MS, INCOMING_GROUPS_MAX, INCOMING_LIST_MS } from "../src/limits.ts";
import { eventually, range } from "./support/harness.ts";
import { idOf, RealNode } from "./support/real_node.ts";
import { answersIn, HIGH_LIMITS, say } from "./support/tickets.ts";

type Stream = AsyncGenerator<IncomingMessage, void>;
type Body = MessageInitShape<typeof ServerFrameSchema>["body"];

const folder = mkdtempSync(join(tmpdir(), "folkmoot-positions-"));
let node: RealNode;
let shops = 0;
before(async () => {
  node = await RealNode.start({ flags: HIGH_LIMITS });
});
after(() => node.stop().then(() => rmSync(folder, { recursive: true })));

/** A customer and a bot that no other test has. */
async function shop(at = node) {
  const name = `bot${++shops}`;
  const [ann, first, token] = await Promise.all([at.connect(`ann of ${name}`), at.connect(name), at.token(name)]);
  const botId = idOf(first);
  return {
    ann,
    name,
    botId,
    bot: (options: Partial<ConnectOptions> = {}) => at.client({ token, positions: folder, ...options }),
    async ticket(...questions: string[]) {
      const group = await ann.createGroup({ name: "ticket", nick: "ann" });
      await group.send("before the bot").done;
      await group.moderation.add(botId, "bot");
      for (const text of questions) await group.send(text).done;
      await eventually(async () => (await first.groups()).some((one) => one.group === group.id), "the bot's list");
      return group;
    },
  };
}

const next = async (stream: Stream) => (await stream.next()).value ?? assert.fail("the stream has ended");
const textsOf = ({ messages }: { messages: readonly { text: string }[] }) => messages.map(({ text }) => text);

async function texts(stream: Stream, count: number): Promise<string[]> {
  const read: string[] = [];
  while (read.length < count) read.push((await next(stream)).text);
  return read;
}

function inMemory() {
  const saved = new Map<string, Position>();
  return { saved, load: () => saved, save: (group: string, position: Position) => saved.set(group, position) };
}

/** A WebSocket to the node that loses some requests, or answers them itself. */
function intercepting(answer: (request: ClientFrame["request"]) => Body | "lose") {
  return class extends node.WebSocket {
    override send(bytes: Uint8Array): void {
      const { id, request } = fromBinary(ClientFrameSchema, bytes);
      const body = answer(request);
      if (body === undefined) super.send(bytes);
      if (body === undefined || body === "lose") return;
      const data = toBinary(ServerFrameSchema, create(ServerFrameSchema, { id, body })).slice().buffer;
      setImmediate(() => this.onmessage?.({ data } as never));
    }
  };
}

describe("incoming", { concurrency: 6 }, () => {
  test("after a restored backup, it reports the gap and gives only new messages", async (t) => {
    const old = await RealNode.start();
    t.after(() => old.stop());
    const { bot, ticket, name } = await shop(old);
    const [shorter, longer] = [await ticket("kept"), await ticket("kept")];
    await old.key("groups"); // by then, the node knows that it may make backups
    const restore = await old.backUp(folder);
    for (const group of [shorter, shorter, shorter, longer]) await group.send("undone").done;
    const earlier = bot().incoming();
    await texts(earlier, 6);
    await Promise.all([earlier.next(), old.stop()]);

    const restored = await restore();
    t.after(() => restored.stop());
    const ann = await restored.connect(`ann of ${name}`);
    for (const [at, { id }] of [shorter, longer, longer].entries()) await say(ann, id, `new ${at}`);
    const gaps: string[] = [];
    const client = restored.client({ token: await restored.token(name), positions: folder });
    const stream = client.incoming({ onGap: ({ group, reason }) => gaps.push(`${group} ${reason}`) });
    assert.deepEqual((await texts(stream, 3)).sort(), ["new 0", "new 1", "new 2"]);
    assert.deepEqual(gaps.sort(), [`${shorter.id} restored`, `${longer.id} restored`].sort());
  });

  test("it reports messages that have expired while the bot was stopped", async () => {
    const { bot, ticket, ann } = await shop();
    const group = await ticket("missed");
    const seq = await group.send("missed too").done;
    await group.set({ keepFor: 2_000 });
    const value = create(HistorySchema, { group: groupIdBytes(group.id), after: BigInt(seq - 1) });
    await eventually(async () => (await ann.request({ case: "history", value }, "log")).gone, "the end of the period");
    const gaps: IncomingGap[] = [];
    const onGap = async (gap: IncomingGap) => {
      gaps.push(gap);
      await group.set({ keepFor: 3_600_000 });
      group.send("new");
    };
    assert.deepEqual(await texts(bot().incoming({ onGap }), 1), ["new"]);
    assert.deepEqual(gaps[0], { group: group.id, reason: "expired" });
  });

  test("a token that expires pauses the stream and its answers", async () => {
    const { bot, ticket, name, ann } = await shop();
    const group = await ticket("one");
    let isServerDown = false;
    let token = () => node.shortToken(name, 3);
    const client = bot({ token: () => (isServerDown ? Promise.reject(new Error("down")) : token()) });
    const stream = client.incoming();
    const question = await next(stream);
    isServerDown = true;
    await eventually(() => client.state !== "online", "the end of the token");
    const answered = question.answer("late");
    await group.send("two").done;
    [isServerDown, token] = [false, () => node.token(name)];
    assert.deepEqual(await texts(stream, 1), ["two"]);
    assert.ok((await answered).seq);
    assert.deepEqual(await answersIn(ann, group.id), ["late"]);
  });

  test("a refused answer does not count as sent when it comes again in other words", async () => {
    const { bot, ticket, ann } = await shop();
    const group = await ticket("one");
    await group.moderation.setSlowMode(3_600_000);
    const question = await next(bot().incoming());
    const { seq } = await question.answer("a moment", { key: "wait" });
    assert.deepEqual(await question.answer("one moment", { key: "wait" }), { seq, repeated: true });
    await assert.rejects(question.answer("it ships", { key: "news" }), { name: "slow_mode" });
    await group.moderation.setSlowMode(0);
    await assert.rejects(question.answer("it is on its way", { key: "news" }), { name: "slow_mode" });
    await question.answer("it has left", { key: "news again" });
    assert.deepEqual(await answersIn(ann, group.id), ["a moment", "it has left"]);
  });

  test("without a new token it throws, and a question whose answer has failed so comes again", async () => {
    const { bot, ticket, name } = await shop();
    await ticket("one", "two");
    let token = () => node.shortToken(name, 3);
    const client = bot({ token: () => token(), random: () => 0 });
    const stream = client.incoming();
    const question = await next(stream);
    token = () => node.shortToken(name, -5);
    await eventually(() => client.state === "refused", "the end of the token");
    await assert.rejects(question.answer("late"), { name: "token_expired" });
    await assert.rejects(stream.next(), { name: "token_expired" });
    assert.deepEqual(await texts(bot().incoming(), 1), ["one"]);
  });

  test("it begins at the join, and wakes for open, closed, new and direct groups", async () => {
    const { bot, ticket, botId, ann } = await shop();
    const group = await ticket("first");
    const client = bot();
    await client.group(group.id).send("welcome").done;
    await group.moderation.setRole(botId, Role.ADMIN);
    const stream = client.incoming();
    group.send("open");
    assert.deepEqual(await texts(stream, 2), ["first", "open"]);
    group.send("closed");
    client.closeGroup(group.id);
    assert.deepEqual(await texts(stream, 1), ["closed"]);
    await ticket("new");
    (await ann.openDirect(botId)).send("direct");
    const own = await client.createGroup({ name: "own", nick: "bot", open: true });
    (await ann.joinGroup(own.id, "ann")).send("own");
    assert.deepEqual((await texts(stream, 3)).sort(), ["direct", "new", "own"]);
  });

  test("`history` gives everything; `now` skips only what came before the first run", async () => {
    const { bot, ticket } = await shop();
    const group = await ticket("old");
    assert.deepEqual(await texts(bot().incoming({ start: "history" }), 2), ["before the bot", "old"]);
    const [positions, stop] = [inMemory(), new AbortController()];
    const waiting = bot({ positions }).incoming({ start: "now", signal: stop.signal }).next();
    await eventually(() => positions.saved.size === 2, "the head and the marker");
    stop.abort();
    assert.equal((await waiting).done, true);
    await Promise.all([group.send("later").done, ticket("while stopped")]);
    assert.deepEqual((await texts(bot({ positions }).incoming({ start: "now" }), 2)).sort(), [
      "later",
      "while stopped",
    ]);
  });

  test("an unfinished message comes again, and its answers are sent once", async () => {
    const { bot, ticket, ann } = await shop();
    const group = await ticket("question");
    const read = (options = {}) => next(bot(options).incoming());
    const [first, twin] = [await read(), await read()];
    const receipts = await Promise.all([first.answer("a"), first.answer("b"), first.answer("c", { key: "c" })]);
    assert.deepEqual(
      receipts,
      range(1, 3).map((after) => ({ seq: first.seq + after, repeated: false })),
    );
    for (const again of [twin, await read({ device: 7n })]) {
      const repeated = [again.answer("c", { key: "c" }), again.answer("a"), again.answer("other words")];
      assert.deepEqual(
        await Promise.all(repeated),
        [3, 1, 2].map((after) => ({ seq: first.seq + after, repeated: true })),
      );
    }
    assert.deepEqual(await first.answer("d"), { seq: first.seq + 4, repeated: false });
    await group.moderation.dissolve();
    await assert.rejects(first.answer("bye"), { name: "dissolved" });
    assert.deepEqual(await answersIn(ann, group.id), ["a", "b", "c", "d"]);
  });

  test("`concurrency` groups are unfinished at once, each in its order, also across sessions", async () => {
    const { bot, ticket } = await shop();
    await Promise.all(range(1, 3).map(() => ticket("one", "two")));
    const sockets: { close(): void }[] = [];
    class WebSocket extends node.WebSocket {
      constructor(url: string) {
        super(url);
        sockets.push(this);
      }
    }
    const client = bot({ WebSocket, random: () => 0 });
    const started: { group: string; text: string; finish(): void; fail(error: Error): void }[] = [];
    const loop = (async () => {
      for await (const { group, text, waitUntil } of client.incoming({ concurrency: 2 })) {
        waitUntil(new Promise<void>((finish, fail) => started.push({ group, text, finish, fail })));
      }
    })();
    await eventually(() => started.length === 2, "two groups");
    sockets[0]?.close();
    await new Promise((resolve) => client.on("welcome", resolve));
    for (const [step, finished] of [0, 1, 2, 4].entries()) {
      await client.groups(); // time for a message too many
      assert.equal(started.length, step + 2);
      started[finished]?.finish();
      await eventually(() => started.length === step + 3, "the next message");
    }
    const byGroup = (id: string) => started.filter(({ group }) => group === id).map(({ text }) => text);
    for (const { group } of started) assert.deepEqual(byGroup(group), ["one", "two"]);

    started[5]?.fail(new Error("the model is down"));
    started[3]?.finish();
    await assert.rejects(loop, /the model is down/);
    const again = await next(client.incoming());
    assert.deepEqual([again.group, again.text], [started[5]?.group, "two"]);
  });

  test("the signal ends an answer that waits, and only then the question comes again", async () => {
    const { bot, ticket } = await shop();
    await ticket("one", "two", "three");
    const [early, late] = [new AbortController(), new AbortController()];
    for await (const message of bot().incoming({ signal: early.signal })) {
      early.abort();
      assert.ok((await message.answer("still sent")).seq);
    }
    const WebSocket = intercepting((request) => {
      if (request.case !== "send") return undefined;
      setTimeout(() => late.abort(), 50);
      return { case: "error", value: { code: Code.Unavailable, temporary: true, retryAfterMs: 600_000n } };
    });
    for await (const message of bot({ WebSocket }).incoming({ signal: late.signal })) {
      await assert.rejects(message.answer("never sent"), { name: "closed" });
    }
    assert.deepEqual(await texts(bot().incoming(), 1), ["two"]);
  });

  test("an answer in slow mode is refused, and does not hold the loop up", async () => {
    const { bot, ticket } = await shop();
    await (await ticket("question")).moderation.setSlowMode(600_000);
    const question = await next(bot().incoming());
    await question.answer("first");
    await assert.rejects(question.answer("second"), { name: "slow_mode" });
  });

  test("an answer to a user who blocks the bot is refused, and the next user gets one", async () => {
    const { ann, bot, botId } = await shop();
    await (await ann.openDirect(botId)).send("ping").done;
    const stream = bot().incoming();
    const question = await next(stream);
    await ann.people.block(botId, true);
    const isRefused = () =>
      question.answer("pong").then(
        () => false,
        ({ name }) => name === "muted",
      );
    await eventually(isRefused, "the block");
    const other = await node.connect("emil");
    await (await other.openDirect(botId)).send("next").done;
    const following = await next(stream);
    assert.equal(following.text, "next");
    assert.ok(await following.answer("pong"));
  });

  test("an answer to a very old question takes a new id, and keeps that", async () => {
    const { bot, ticket } = await shop();
    await ticket("question");
    const refusals = [{ code: Code.Expired }, { code: Code.Busy, temporary: true }];
    const ids: string[] = [];
    const WebSocket = intercepting((request) => {
      const value = request.case === "send" ? refusals[ids.push(hex(request.value.clientMsgId)) - 1] : undefined;
      return value && { case: "error", value };
    });
    assert.ok(await (await next(bot({ WebSocket }).incoming())).answer("late"));
    assert.deepEqual(
      ids.map((id) => ids.indexOf(id)),
      [0, 1, 1],
    );
  });

  test("a message has its history and its thread, and no group opens", async () => {
    const { bot, ticket } = await shop();
    const group = await ticket();
    const root = await group.send("root", { kind: "shop.order", data: { order: 7 } }).done;
    await group.moderation.recall(await group.send("recalled").done);
    await group.send("reply", { thread: root }).done;
    await group.editText(root, "edited");
    const client = bot();
    client.on("opened", () => assert.fail("a group has opened"));
    const stream = client.incoming();
    const [first, reply] = [await next(stream), await next(stream)];
    assert.deepEqual([first.text, first.data, first.group, reply.text], ["root", { order: 7 }, group.id, "reply"]);
    await reply.answer("answer");
    assert.deepEqual(textsOf(await reply.readThread()), ["edited", "reply", "answer"]);
    const page = await reply.history({ limit: 1 });
    const rest = await reply.history({ before: page.next });
    assert.deepEqual([textsOf(page), textsOf(rest), rest.next], [["edited"], ["before the bot"], undefined]);
    for (const _ of range(1, 6)) await group.send("x".repeat(60_000)).done;
    await texts(stream, 5);
    assert.equal((await (await next(stream)).history()).messages.length, 7);
  });

  test("groups take turns, and those that hang or fail hold no other up", async () => {
    const { bot, ticket } = await shop();
    const hanging = await Promise.all(range(1, 4).map(() => ticket("hangs")));
    const [failing] = await Promise.all([
      ticket("failed"),
      ticket(...range(1, 70).map(String)),
      ticket(...range(1, 70).map(String)),
    ]);
    let fails = true;
    const WebSocket = intercepting((request) => {
      const group = request.case === "history" && groupIdText(request.value.group);
      if (fails && group === failing.id) return { case: "error", value: { code: Code.Unavailable, temporary: true } };
      return hanging.some(({ id }) => id === group) ? "lose" : undefined;
    });
    const client = bot({ WebSocket });
    const errors: string[] = [];
    client.on("error", ({ message }) => errors.push(message));
    const stream = client.incoming();
    const read = await texts(stream, 140);
    assert.ok(read.lastIndexOf("1") < read.lastIndexOf("51"));
    await eventually(() => errors.some((text) => text.includes(failing.id)), "the report");
    fails = false;
    assert.deepEqual(await texts(stream, 1), ["failed"]);
  });

  test("a removal ends the stream of that group, and the other one continues at the next join", async () => {
    const { bot, ticket, botId } = await shop();
    const group = await ticket("one");
    const all = bot().incoming();
    assert.deepEqual(await texts(all, 1), ["one"]);
    await ticket("elsewhere");
    const opened = bot({ positions: inMemory() }).group(group.id);
    const single = opened.incoming();
    assert.deepEqual([await texts(single, 1), await texts(all, 1)], [["one"], ["elsewhere"]]);
    await group.moderation.remove(botId);
    await assert.rejects(single.next(), { name: "not_found" });
    await assert.rejects(opened.incoming().next(), { name: "not_found" });
    await group.send("without the bot").done;
    await group.moderation.add(botId, "bot");
    group.send("back");
    assert.deepEqual(await texts(all, 1), ["back"]);
  });

  test("at an older node, it begins after what the bot has read, and saves that", async () => {
    const { bot, ticket } = await shop();
    const group = await ticket("unread");
    const groups = [{ group: groupIdBytes(group.id), listed: true }];
    const WebSocket = intercepting((request) =>
      request.case === "listGroups" ? { case: "groups", value: { groups } } : undefined,
    );
    await (await next(bot({ WebSocket }).incoming())).answer("this moves the read cursor");
    await group.send("next").done;
    assert.deepEqual(await texts(bot({ WebSocket }).incoming(), 1), ["unread"]);
  });

  test("a store keeps positions too, and one that fails ends the stream", async () => {
    const { bot, ticket } = await shop();
    await ticket("one", "two");
    const store = new BrowserStore({ name: "bot" });
    const client = bot({ positions: undefined, store });
    for await (const { text } of client.incoming()) if (text === "two") break;
    const stream = client.incoming();
    assert.deepEqual(await texts(stream, 1), ["two"]);
    store.close();
    await assert.rejects(stream.next(), /cannot keep positions/);
    await assert.rejects(client.incoming().next(), /cannot keep positions/);
  });

  test("what would repeat or miss messages is an error", async () => {
    const { bot, ticket, botId } = await shop();
    const { id } = await ticket("one", "two");
    const fails = (options: object, error: RegExp) => assert.rejects(texts(bot(options).incoming(), 2), error);
    await fails({ positions: undefined }, /pass a folder as `positions`/);
    await fails({ positions: "" }, /path of a folder/);
    await fails({ visit: true }, /`visit`/);
    await fails({ positions: { ...inMemory(), load: () => undefined } }, /must return a Map/);
    await fails({ positions: { ...inMemory(), load: () => [[id, { seq: 3 }]] } }, /saved position of g/);
    await fails({ positions: { ...inMemory(), save: () => Promise.reject(new Error("disk full")) } }, /disk full/);
    const groups = range(0, 10_000).map((at) => ({
      group: groupIdBytes(`g${`${at}`.padStart(24, "0")}`),
      listed: true,
    }));
    const WebSocket = intercepting((request) =>
      request.case === "listGroups" ? { case: "groups", value: { groups } } : undefined,
    );
    await fails({ WebSocket }, /with hooks/);
    const client = bot();
    await assert.rejects(client.incoming({ concurrency: 0 }).next(), /`concurrency`/);
    await next(client.incoming());
    await assert.rejects(client.group(id).incoming().next(), /another loop/);
    writeFileSync(join(folder, botId, `${id}.json`), "");
    await fails({}, /\.json is damaged/);
  });
});

test("a bot that awaits neither typing nor reading survives the end of its client", async () => {
  const { bot, ticket } = await shop();
  const client = bot();
  const group = client.group((await ticket("question")).id);
  await eventually(() => group.unread > 0 && group.readTo !== undefined && group.tip !== undefined, "the group");
  const calls = [group.presence.typing(), group.presence.stopped(), group.markRead()];
  client.close();
  await new Promise(setImmediate); // by now, an unhandled rejection has failed this test
  for (const call of calls) await assert.rejects(call);
});

test("groups that have left the list do not count against the limit", async (t) => {
  const { bot, ticket } = await shop();
  await ticket("question");
  const groups = range(1, INCOMING_GROUPS_MAX).map((at) => ({
    group: groupIdBytes(`g${`${at}`.padStart(24, "0")}`),
    listed: true,
    joined: 0n,
    head: {},
  }));
  let lists = 0;
  const WebSocket = intercepting((request) => {
    if (request.case !== "listGroups") return undefined;
    if (request.value.groups.length > 0) return { case: "groups", value: {} };
    return lists++ === 0 ? { case: "groups", value: { groups } } : undefined;
  });
  const usual = setTimeout;
  t.mock.method(globalThis, "setTimeout", (run: () => void, ms: number) =>
    usual(run, ms === INCOMING_LIST_MS ? 100 : ms),
  );
  for await (const { text } of bot({ WebSocket }).incoming()) if (text === "question") break;
  assert.ok(lists > 1);
});

for (const stuck of ["send", "getMessages"]) {
  test(`a group whose home answers no ${stuck} is set aside, and a bot that catches nothing gets its message again`, async (t) => {
    const { bot, ticket, ann } = await shop();
    const [away, healthy] = [await ticket("one", "two"), await ticket()];
    let isAway = true;
    const WebSocket = intercepting(({ case: name, value }) =>
      isAway && name === stuck && groupIdText((value as { group: Uint8Array }).group) === away.id
        ? { case: "error", value: { code: Code.Unavailable, temporary: true, retryAfterMs: 50n } }
        : undefined,
    );
    const usual = setInterval;
    // Only the calls for that group look this often.
    let current = "";
    t.mock.method(globalThis, "setInterval", (run: () => void, ms: number) =>
      usual(run, ms === INCOMING_CALL_MS && isAway && current === away.id ? 500 : ms),
    );
    const handled: string[] = [];
    for await (const message of bot({ WebSocket, random: () => 0 }).incoming()) {
      current = message.group;
      if (handled.length === 0) healthy.send("elsewhere");
      await message.history();
      const receipts = [await message.answer(`${message.text} a`), await message.answer(`${message.text} b`)];
      handled.push(`${message.text} ${message.postponed ? "postponed" : receipts.every((one) => one.seq)}`);
      if (message.group === healthy.id) isAway = false;
      if (message.text === "two") break;
    }
    assert.deepEqual(handled, ["one postponed", "elsewhere true", "one true", "two true"]);
    assert.deepEqual(await answersIn(ann, away.id), ["one a", "one b", "two a", "two b"]);
  });
}

for (const stuck of [Streaming.WRITING, Streaming.FINISHED]) {
  test(`a streamed answer whose ${Streaming[stuck]} entry gets no answer holds up no other group`, async (t) => {
    const { bot, ticket, ann } = await shop();
    const [away, healthy] = [await ticket("question"), await ticket()];
    const isSupported = async () => (await healthy.stream()).end().then(() => true);
    // A new cluster takes a moment to agree on its version.
    await eventually(() => isSupported().catch(() => false), "streamed messages");
    let isAway = true;
    const WebSocket = intercepting(({ case: name, value }) =>
      isAway && name === "send" && value.streaming === stuck
        ? { case: "error", value: { code: Code.Unavailable, temporary: true, retryAfterMs: 50n } }
        : undefined,
    );
    const usual = setInterval;
    t.mock.method(globalThis, "setInterval", (run: () => void, ms: number) =>
      usual(run, ms === INCOMING_CALL_MS && isAway ? 500 : ms),
    );
    const handled: string[] = [];
    for await (const message of bot({ WebSocket, random: () => 0 }).incoming()) {
      if (message.group === healthy.id) {
        if (message.text !== "elsewhere") continue;
        handled.push(message.text);
        isAway = false;
        continue;
      }
      if (isAway) healthy.send("elsewhere");
      const writer = await message.stream();
      writer.replace("answer");
      await writer.end();
      handled.push(message.postponed ? writer.signal.reason.name : `repeated: ${writer.repeated}`);
      if (!message.postponed) break;
    }
    assert.deepEqual(handled, ["postponed", "elsewhere", "repeated: true"]);
    const answers = () => ann.group(away.id).view.messages.filter(({ streaming }) => streaming !== undefined);
    await eventually(() => answers()[0]?.streaming === "finished", "the end");
    assert.deepEqual(
      answers().map(({ text }) => text),
      ["answer"],
    );
  });
}
