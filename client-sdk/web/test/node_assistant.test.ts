/** Runs docs/examples/assistant against a real node and a mock of a model's server. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import test, { type TestContext } from "node:test";
import type { Group } from "../src/group.ts";
import { eventually } from "./support/harness.ts";
import { RealNode } from "./support/real_node.ts";

const SECRET = "a secret that only this test uses to sign tokens";
const event = (content: string): string => `data: ${JSON.stringify({ choices: [{ delta: { content } }] })}\r\n\r\n`;
const DONE = "data: [DONE]\n\n";

/** The test writes each response itself. */
async function mockModel(t: TestContext) {
  const requests: { head: unknown[]; turns: string[]; response: ServerResponse }[] = [];
  const server = createServer(async (request, response) => {
    type Body = { model: string; stream: boolean; messages: { role: string; content: string }[] };
    const { model, stream, messages } = (await json(request)) as Body;
    const turns = messages.slice(1).map(({ role, content }) => `${role}: ${content}`);
    requests.push({ head: [request.url, request.headers.authorization, model, stream], turns, response });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close().closeAllConnections());
  const next = async () => {
    await eventually(() => requests.length > 0, "a request to the model");
    return requests.shift() ?? assert.fail();
  };
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/v1`, requests, next };
}

function install(folder: string): void {
  mkdirSync(join(folder, "node_modules/@folkmoot"), { recursive: true });
  symlinkSync(process.cwd(), join(folder, "node_modules/@folkmoot/client"));
  for (const name of ["package.json", "bot.ts", "model.ts"])
    cpSync(join("../../docs/examples/assistant", name), join(folder, name));
}

const answersIn = ({ view }: Group): string[] =>
  view.messages.filter(({ streaming }) => streaming).map(({ streaming, text }) => `${streaming}: ${text}`);
const shows = (group: Group, answer: string) => eventually(() => answersIn(group).at(-1) === answer, answer);

test("the assistant streams in two chats at once, stops, and outlasts a failing model and a crash", async (t) => {
  process.env.FOLKMOOT_JWT_SECRET = SECRET;
  const [node, model] = [await RealNode.start(), await mockModel(t)];
  const folder = mkdtempSync(join(tmpdir(), "folkmoot-assistant-"));
  const chat = { CHAT_URL: `http://${node.local}`, CHAT_SECRET: SECRET };
  const env = { ...chat, MODEL_URL: model.url, MODEL: "small", MODEL_KEY: "key" };
  const start = () => spawn(process.execPath, ["bot.ts"], { cwd: folder, env, stdio: ["ignore", "pipe", "inherit"] });
  install(folder);
  let bot = start();
  t.after(async () => {
    bot.kill();
    await node.stop();
    rmSync(folder, { recursive: true });
  });
  const printed = String(await Promise.race([once(bot.stdout, "data"), once(bot, "exit")]));
  const id = /with (\w+),/.exec(printed)?.[1] ?? assert.fail("the bot has stopped");
  const open = async (user: string) => (await node.connect(user)).openDirect(id);
  const [ann, bob] = [await open("ann"), await open("bob")];
  const ask = (group: Group, text: string) => group.send(text).done.then(model.next);
  // A new cluster takes a moment to agree on its version.
  const trial = await (await node.connect("cy")).createGroup({ name: "trial", nick: "cy" });
  const canStream = () => trial.stream().then((writer) => writer.end().then(() => true));
  await eventually(() => canStream().catch(() => false), "streamed messages");

  // A chunk ends within a line, and within a character.
  const first = await ask(ann, "Which tea?");
  assert.deepEqual(first.head, ["/v1/chat/completions", "Bearer key", "small", true]);
  const bytes = Buffer.from(`: waiting\n\n${event("Green ")}${event("🍵")}${DONE}`);
  const cut = bytes.indexOf("🍵") + 2;
  first.response.write(bytes.subarray(0, cut));
  await shows(ann, "writing: Green ");
  (await ask(bob, "Hello?")).response.end(event("Hello!") + DONE);
  await shows(bob, "finished: Hello!");
  first.response.end(bytes.subarray(cut));
  await shows(ann, "finished: Green 🍵");

  const stopped = await ask(ann, "Why?");
  assert.deepEqual(stopped.turns, ["user: Which tea?", "assistant: Green 🍵", "user: Why?"]);
  stopped.response.write(event("Because "));
  await shows(ann, "writing: Because ");
  await ann.stopStream(ann.view.messages.at(-1)?.seq ?? 0);
  await eventually(() => stopped.response.destroyed, "the end of the request to the model");

  (await ask(bob, "And now?")).response.end(event("Half of"));
  await shows(bob, "finished: Half of\n\nSorry, I could not answer. Please ask again.");

  (await ask(ann, "How hot?")).response.write(event("Boiling "));
  await shows(ann, "writing: Boiling ");
  bot.kill("SIGKILL");
  await once(bot, "exit");
  bot = start();
  const again = await model.next();
  assert.equal(again.turns.at(-1), "user: How hot?");
  again.response.end(event("80 ") + event("degrees.") + DONE);
  await shows(ann, "finished: 80 degrees.");
  assert.deepEqual(answersIn(ann), ["finished: Green 🍵", "stopped: Because ", "finished: 80 degrees."]);
  assert.deepEqual([answersIn(bob).length, model.requests.length], [2, 0]);
});
