/** Files against a real node, through a proxy that handles TLS and breaks a connection. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createServer, type IncomingMessage } from "node:http";
import { request } from "node:https";
import type { AddressInfo } from "node:net";
import test, { after, before } from "node:test";
import type { Folkmoot } from "../src/client.ts";
import { Code, FolkmootError } from "../src/errors.ts";
import type { UploadState } from "../src/upload.ts";
import { eventually } from "./support/harness.ts";
import { RealNode } from "./support/real_node.ts";

let node: RealNode;
let port: number;
/** Number of pieces whose connection breaks. */
let breaks = 0;
/** The proxy refuses longer requests, as nginx does. */
let longest = Number.POSITIVE_INFINITY;

const proxy = createServer((asked, answer) => {
  if (Number(asked.headers["content-length"]) > longest) {
    asked.resume().on("end", () => answer.writeHead(413).end("<html>Request Entity Too Large</html>"));
    return;
  }
  const passed = ask(asked);
  passed.on("response", (response) => {
    answer.writeHead(response.statusCode ?? 500, response.headers);
    response.pipe(answer);
  });
  passed.on("error", () => answer.destroy());
  if (asked.method === "PATCH" && breaks > 0) {
    breaks--;
    asked.once("data", () => {
      asked.destroy();
      passed.destroy();
    });
  }
  asked.pipe(passed);
});

function ask({ method, url, headers }: IncomingMessage): ReturnType<typeof request> {
  const target = new URL(url ?? "/", node.url.replace(/^wss/, "https"));
  return request(target, { method, headers, ca: readFileSync(node.certificate) });
}

before(async () => {
  node = await RealNode.start();
  proxy.on("upgrade", (asked, browser) => {
    const passed = ask(asked);
    passed.on("error", () => browser.destroy());
    browser.on("error", () => passed.destroy());
    passed.on("upgrade", (answer, socket) => {
      const lines = Object.entries(answer.headers).map(([name, value]) => `${name}: ${value}\r\n`);
      browser.write(`HTTP/1.1 101 Switching Protocols\r\n${lines.join("")}\r\n`);
      // The node may reset the connection when it stops.
      socket.on("error", () => browser.destroy());
      browser.on("error", () => socket.destroy());
      socket.pipe(browser).pipe(socket);
    });
    passed.end();
  });
  await new Promise<void>((resolve) => proxy.listen(0, "127.0.0.1", resolve));
  port = (proxy.address() as AddressInfo).port;
});
after(async () => {
  proxy.close();
  proxy.closeAllConnections();
  await node.stop();
});

async function connect(subject: string): Promise<Folkmoot> {
  const client = node.client({ urls: [`ws://127.0.0.1:${port}/v1/ws`], token: await node.token(subject) });
  await client.ready;
  return client;
}

test("a file arrives over a connection that breaks, and others read and forward it", async () => {
  const [ann, bob] = await Promise.all([connect("ann"), connect("bob")]);
  const anns = await ann.createGroup({ name: "lounge", nick: "ann", open: true });
  const bobs = await bob.joinGroup(anns.id, "bob");
  const notes = await bob.createGroup({ name: "notes", nick: "bob" });
  const bytes = new Uint8Array(3_000_000).map((_, at) => at % 251);
  breaks = 2;
  const upload = anns.media.upload(new File([bytes], "numbers.bin"));
  const states = new Set<UploadState>();
  upload.on("change", ({ state }) => states.add(state));
  const file = await upload.done;
  assert.deepEqual([...states], ["sending", "waiting", "done"]);
  assert.equal(upload.sent, bytes.length);
  assert.equal(file.name, "numbers.bin");
  const seq = await anns.post({ attach: [file] }).done;
  await eventually(() => bobs.view.get(seq) !== undefined, "the message");
  const message = bobs.view.get(seq);
  assert.equal(message?.text, "");
  assert.deepEqual(message?.attachments, [file]);
  assert.equal(message?.entry.text, "[file: numbers.bin]", "what older clients show");
  const read = async (blob: Promise<Blob>) => new Uint8Array(await (await blob).arrayBuffer());
  assert.deepEqual(await read(bobs.media.read(file.object)), bytes);
  const url = await bobs.media.url(file.object);
  assert.deepEqual(await read(fetch(url).then((answer) => answer.blob())), bytes);

  const [forwarded] = await bobs.forward(seq, notes);
  const copy = await notes.message(await (forwarded?.done ?? 0));
  assert.equal(copy?.forwarded, 1);
  const object = copy?.attachments[0]?.object ?? "";
  assert.notEqual(object, file.object);
  assert.deepEqual(await read(notes.media.read(object)), bytes);
  await assert.rejects(notes.media.read(file.object), (error: FolkmootError) => error.code === Code.NotFound);
});

test("an upload can be paused and cancelled, and a refused one fails", async () => {
  const [ann, eve] = await Promise.all([connect("ann"), connect("eve")]);
  const group = await ann.createGroup({ name: "lounge", nick: "ann" });
  const file = new File([new Uint8Array(20_000_000)], "zeros");
  const upload = group.media.upload(file);
  upload.pause();
  assert.equal(upload.state, "paused");
  upload.resume();
  const { size } = await upload.done;
  assert.equal(size, file.size);
  const cancelled = group.media.upload(file);
  cancelled.cancel();
  await assert.rejects(cancelled.done, /cancelled/);
  const refused = eve.group(group.id).media.upload(file);
  await assert.rejects(refused.done, (error: FolkmootError) => error.code === Code.NotFound);
  assert.equal(refused.state, "failed");
});

test("every user sees the status of a user, and loads the picture until the user removes it", async () => {
  const [gil, hal] = await Promise.all([connect("gil"), connect("hal")]);
  const { user } = await hal.people.find("gil") ?? assert.fail("no user");
  const pixel = Uint8Array.from(Buffer.from("R0lGODlhAQABAIAAAP///wAAACwAAAAAAQABAAACAkQBADs=", "base64"));
  await gil.people.setStatus("at lunch");
  await assert.rejects(gil.people.setPicture(new File(["a text"], "face.gif")), { code: Code.Invalid });
  await gil.people.setPicture(new File([pixel], "face.gif"));
  const details = (await hal.people.details([user])).get(user);
  assert.equal(details?.status, "at lunch");
  const url = await hal.people.pictureUrl(user, details.picture ?? "");
  assert.equal((await fetch(url)).headers.get("content-type"), "image/gif");
  await gil.people.setPicture(null);
  assert.equal((await fetch(url)).status, 404);
});

test("pieces get smaller until a proxy takes them", async () => {
  const group = await (await connect("cat")).createGroup({ name: "office", nick: "cat" });
  const file = new File([new Uint8Array(600_000)], "zeros");
  try {
    longest = 200_000;
    assert.equal((await group.media.upload(file).done).size, file.size);
    longest = 1_000;
    await assert.rejects(group.media.upload(file).done, /status 413/);
  } finally {
    longest = Number.POSITIVE_INFINITY;
  }
});
