/** Signals, watchers and streamed messages on a real node. */
import assert from "node:assert/strict";
import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test, { after, before, type TestContext } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Code } from "../src/errors.ts";
import type { Group } from "../src/group.ts";
import type { SignalValue } from "../src/group_types.ts";
import type { IncomingMessage } from "../src/incoming/types.ts";
import { eventually, range } from "./support/harness.ts";
import { idOf, RealNode } from "./support/real_node.ts";

let node: RealNode;
before(async () => {
  node = await RealNode.start();
});
after(() => node.stop());

/** A watchable group of the user `owner`, with the message "hello". */
async function room(owner: string) {
  const client = await node.connect(owner);
  const group = await client.createGroup({ name: "live", nick: owner, open: true });
  const makeWatchable = () => group.set({ watchable: true }).then(() => true);
  // A new cluster takes a moment to agree on its version.
  await eventually(() => makeWatchable().catch(() => false), "the setting");
  await group.send("hello").done;
  return { client, group, id: group.id };
}

async function member(user: string, id: string): Promise<Group> {
  const group = await (await node.connect(user)).joinGroup(id, user);
  await eventually(() => group.view.messages.length > 0, "the first page");
  return group;
}

const shows = (group: Group, wanted: string): Promise<void> =>
  eventually(() => group.view.messages.some(({ text }) => text === wanted), `the text "${wanted.slice(0, 40)}"`);

function sumsOf(group: Group): Map<string, number> {
  const sums = new Map<string, number>();
  group.on("counts", (counts) => {
    for (const [name, count] of counts) sums.set(name, (sums.get(name) ?? 0) + count);
  });
  return sums;
}

function folderOf(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), "folkmoot-live-"));
  t.after(() => rmSync(folder, { recursive: true }));
  return folder;
}

test("counts, values and the number of viewers arrive, and the log does not grow", async () => {
  const { client, group, id } = await room("ann");
  const bob = await member("bob", id);
  await eventually(() => group.viewers === 2 && bob.viewers === 2, "the viewers");
  const { head } = await bob.info();
  const [sums, values] = [sumsOf(bob), [] as SignalValue[]];
  bob.on("value", (value) => values.push(value));
  for (const _ of range(1, 150)) group.sendCount("heart");
  bob.sendCount("heart", 5);
  await group.sendValue("score", "1:0");
  await eventually(() => sums.get("heart") === 155 && values.length > 0, "the signals");
  assert.deepEqual(values, [{ sender: idOf(client), name: "score", value: "1:0" }]);
  assert.equal((await bob.info()).head?.seq, head?.seq);

  await group.set({ membersSendValues: true });
  const { watchable, membersSendValues } = await bob.settings();
  assert.deepEqual([watchable, membersSendValues], [true, true]);
  client.close();
  await eventually(() => bob.viewers === 1, "one viewer less");
});

test("a watcher reads and taps until the right ends, and another one joins", async () => {
  const { group, id } = await room("cy");
  const [di, ed] = [await node.connect("di"), await node.connect("ed")];
  const [joining, watching] = [di.group(id, { watch: true }), ed.group(id, { watch: true, stayAtEnd: true })];
  const errors: unknown[] = [];
  ed.on("error", (error) => errors.push(error));
  watching.on("error", (error) => errors.push(error));
  await Promise.all([shows(joining, "hello"), shows(watching, "hello")]);
  const sums = sumsOf(group);
  watching.sendCount("heart");
  await group.send("live").done;
  await shows(watching, "live");
  await watching.markRead();
  await eventually(() => sums.get("heart") === 1, "the heart");
  assert.deepEqual(
    [watching.watching, (await watching.settings()).members, await ed.groups(), errors],
    [true, 1, [], []],
  );
  await assert.rejects(watching.send("let me in").done);

  assert.equal(await di.joinGroup(id, "di"), joining);
  await joining.send("I am in").done;
  await eventually(() => !joining.watching && joining.readTo !== undefined, "the membership");

  await group.set({ watchable: false });
  await eventually(() => watching.lost !== undefined, "the end of the right");
  await group.send("members only").done;
  await shows(joining, "members only");
  assert.deepEqual([joining.lost, watching.entries.some(({ text }) => text === "members only")], [undefined, false]);
});

test("a watcher who is added, or joins on another device, becomes a member at once", async (t) => {
  const { group, id } = await room("pam");
  const connect = async (user: string) => node.client({ token: await node.token(user), positions: folderOf(t) });
  const [added, joining] = [await connect("quin"), await connect("ray")];
  const firsts = [added, joining].map((client) => client.incoming().next());
  for (const client of [added, joining]) {
    await client.conversations.whenLoaded();
    await shows(client.group(id, { watch: true }), "hello");
  }
  await group.moderation.add(idOf(added), "quin");
  await (await node.connect("ray")).joinGroup(id, "ray");
  for (const client of [added, joining]) {
    await eventually(() => !client.group(id).watching, "the membership");
    await eventually(() => client.conversations.list.length === 1, "the row in the list");
  }
  await group.set({ watchable: false });
  await group.send("members only").done;
  for (const client of [added, joining]) await shows(client.group(id), "members only");
  for (const first of firsts) assert.equal((await first).value?.text, "members only");
});

test("a visitor finds the group of a key and watches it, and no other", async () => {
  const other = await room("flo");
  const headers = { authorization: `Bearer ${await node.key("groups", "users")}`, "content-type": "application/json" };
  const create = async (): Promise<string> => {
    const body = JSON.stringify({ name: "stream", owner: idOf(other.client), open: true, watchable: true });
    const response = await fetch(`http://${node.local}/v1/group-keys/stream-7`, { method: "PUT", headers, body });
    const text = await response.text();
    assert.ok(response.ok, text);
    return JSON.parse(text).id;
  };
  const id = await create();
  assert.deepEqual([await create(), await other.client.findGroup("stream-7")], [id, id]);
  assert.equal(await other.client.findGroup("stream-8"), undefined);
  const group = other.client.group(id);

  const { token } = await node.post("/v1/client-token", { watch: ["key:stream-7"] });
  const visitor = node.client({ token });
  const refused = visitor.group(other.id, { watch: true });
  await visitor.ready;
  assert.deepEqual([visitor.isVisitor, await visitor.findGroup("stream-7")], [true, id]);
  const watched = visitor.group(id);
  await group.send("welcome").done;
  await shows(watched, "welcome");
  const sums = sumsOf(group);
  watched.sendCount("heart");
  await eventually(() => sums.get("heart") === 1 && refused.lost !== undefined, "the heart and the refusal");
  await assert.rejects(watched.send("hello").done, { code: Code.Forbidden });
  assert.deepEqual([watched.watching, refused.entries, visitor.error], [true, [], undefined]);
});

test("2,000 pieces make at most four entries, and a late viewer sees the text so far", async () => {
  const { group, id } = await room("gil");
  const early = await member("hal", id);
  const writer = await group.stream({ kind: "answer", data: { model: 7 } });
  const write = async (from: number, to: number): Promise<void> => {
    for (const number of range(from, to)) {
      writer.append(number % 2 === 1 ? `${number} \ud83d` : "\ude00 ");
      if (number % 20 === 0) await sleep(20);
    }
  };
  await write(1, 1_000);
  await shows(early, writer.text);
  const late = (await node.connect("ivy")).group(id, { watch: true });
  await shows(late, writer.text);
  assert.equal(late.view.get(writer.seq)?.streaming, "writing");
  await write(1_001, 2_000);
  await shows(late, writer.text);
  await writer.end();
  for (const { view } of [early, late]) {
    await eventually(() => view.get(writer.seq)?.streaming === "finished", "the end");
    const { text, edited, data } = view.get(writer.seq) ?? assert.fail();
    assert.deepEqual([text, edited, data], [writer.text, undefined, { model: 7 }]);
  }
  const entries = early.entries.filter(({ seq }) => seq >= writer.seq);
  assert.ok(entries.length <= 4, `${entries.length} entries`);
});

test("after a killed writer, the question gives the same message, which another bot gets once", async (t) => {
  const { client, group, id } = await room("jo");
  const [bot, listener] = [await node.connect("bot"), await node.connect("listener")];
  await Promise.all([bot.joinGroup(id, "bot"), listener.joinGroup(id, "listener")]);
  const [positions, token] = [folderOf(t), await node.token("bot")];
  await group.send("why?").done;
  const killed = fork("test/support/streaming_bot.mjs", [`ws://${node.local}/v1/ws`, token, positions], {
    execArgv: [],
  });
  t.after(() => killed.kill());
  await shows(group, "Because the sky ");
  killed.kill("SIGKILL");
  await once(killed, "exit");

  const question = (await node.client({ token, positions }).incoming().next()).value as IncomingMessage;
  const writer = await question.stream();
  assert.deepEqual([writer.repeated, writer.text], [true, "Because the sky "]);
  writer.append("is blue. ");
  await shows(group, "Because the sky is blue. ");
  await writer.end();
  await group.send("thanks").done;
  await shows(group, "thanks");
  const answers = group.view.messages.filter(({ kind, sender }) => kind === "message" && sender === idOf(bot));
  assert.deepEqual(
    answers.map(({ text, streaming, replyTo }) => [text, streaming, replyTo]),
    [[writer.text, "finished", question.seq]],
  );

  const heard: string[] = [];
  const reader = node.client({ token: await node.token("listener"), positions: folderOf(t) });
  for await (const { text } of reader.incoming()) if (heard.push(text) === 3) break;
  assert.deepEqual(heard, ["why?", writer.text, "thanks"]);
  client.close();
});

test("the asker stops an answer, another member cannot, and a recall stops one too", async () => {
  const { group, id } = await room("kim");
  const [asker, other, bot] = [await member("lu", id), await member("mo", id), await member("writer", id)];
  const replyTo = await asker.send("how?").done;
  const writer = await bot.stream({ replyTo });
  writer.append("Like so. ");
  await shows(asker, "Like so. ");
  await assert.rejects(other.stopStream(writer.seq), { code: Code.Forbidden });
  await asker.stopStream(writer.seq);
  await eventually(() => writer.signal.aborted, "the signal");
  await writer.end("Like so. And so on.");
  await eventually(() => other.view.get(writer.seq)?.streaming === "stopped", "the stop");
  assert.deepEqual([other.view.get(writer.seq)?.text, writer.signal.reason.name], ["Like so. ", "stopped"]);

  const recalled = await bot.stream();
  await group.moderation.recall(recalled.seq);
  await eventually(() => recalled.signal.aborted, "the signal after the recall");
  await recalled.end();
});

test("the list of a member who has not opened the group shows the finished text", async () => {
  const { group, id } = await room("nia");
  const oz = await node.connect("oz");
  await oz.joinGroup(id, "oz");
  oz.closeGroup(id);
  const writer = await group.stream();
  await eventually(() => oz.conversations.list[0]?.last?.seq === writer.seq, "the placeholder");
  await writer.end("All done.");
  await eventually(() => oz.conversations.list[0]?.last?.text === "All done.", "the last line");
});
