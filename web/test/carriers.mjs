// Each carrier with the others blocked: the client's package in headless browsers, with a real node.
import assert from "node:assert/strict";
import { createHash, X509Certificate } from "node:crypto";
import { createSocket } from "node:dgram";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { request } from "node:https";
import { connect, createServer as createTcpServer } from "node:net";
import { dirname, join } from "node:path";
import test, { after, before } from "node:test";
import { Browser } from "./browser.mjs";
import { Firefox } from "./firefox.mjs";
import { realNode, require } from "./bundle.mjs";
import { size } from "./size.mjs";

const { RealNode } = await realNode();
const LOOPBACK = "127.0.0.1";
const MAIN = `
  import { Folkmoot } from "./folkmoot.js";
  const { url, token, group } = await (await fetch("/settings.json")).json();
  const room = Folkmoot.connect({ urls: [url], token }).group(group);
  room.on("entries", (entries) => document.body.append(...entries.map((entry) => entry.text)));
  room.send("hello from a browser");
`;

let node;
let token;
before(async () => {
  node = await RealNode.start();
  token = await node.token("ann");
});
after(() => node.stop());

const listening = (server) => new Promise((resolve) => server.listen(0, LOOPBACK, () => resolve(server.address().port)));

/** Forwards TCP connections to the node. */
async function tcpOnly(t) {
  const server = createTcpServer((socket) => {
    const far = connect(new URL(node.url).port, LOOPBACK);
    for (const [from, to] of [[socket, far], [far, socket]]) from.pipe(to).on("error", () => from.destroy());
  });
  t.after(() => server.close());
  return `wss://${LOOPBACK}:${await listening(server)}/v1/ws`;
}

/** Forwards datagrams to the node. */
async function udpOnly(t) {
  const near = createSocket("udp4");
  const far = new Map();
  near.on("message", (data, { port }) => {
    let socket = far.get(port);
    if (socket === undefined) {
      far.set(port, (socket = createSocket("udp4")));
      socket.on("message", (answer) => near.send(answer, port, LOOPBACK));
    }
    socket.send(data, Number(new URL(node.url).port), LOOPBACK);
  });
  await new Promise((resolve) => near.bind(0, LOOPBACK, resolve));
  t.after(() => [near, ...far.values()].forEach((socket) => socket.close()));
  return `wss://${LOOPBACK}:${near.address().port}/v1/ws`;
}

/** Forwards requests to the node, but no WebSockets. If it `holds`, it passes on only complete responses. */
async function httpOnly(t, holds, seen) {
  const server = createServer((near, response) => {
    seen.push(`${near.method} ${near.url.replace(/[0-9a-f]{32}/, "KEY")}`);
    const url = new URL(near.url, node.url.replace("wss:", "https:"));
    const far = request(url, { method: near.method, rejectUnauthorized: false }, (answer) => {
      const parts = [];
      const { "transfer-encoding": _, connection: __, ...headers } = answer.headers;
      if (!holds) response.writeHead(answer.statusCode, headers).flushHeaders();
      answer.on("data", (part) => (holds ? parts.push(part) : response.write(part)));
      answer.on("end", () => {
        if (holds) response.writeHead(answer.statusCode, headers);
        response.end(Buffer.concat(parts));
      });
    });
    far.on("error", () => response.destroy());
    response.on("close", () => far.destroy());
    near.pipe(far);
  });
  server.on("upgrade", (_, socket) => socket.destroy());
  t.after(() => {
    server.close();
    server.closeAllConnections();
  });
  return `ws://${LOOPBACK}:${await listening(server)}/v1/ws`;
}

/** Opens a page that sends a message through `url`, and waits until the page shows it. */
async function chat(t, Kind, url, ...flags) {
  const group = await node.createGroup("carriers", "ann");
  const files = {
    "/": ["text/html", '<!doctype html><body><script type="module" src="main.js"></script>'],
    "/main.js": ["text/javascript", MAIN],
    "/folkmoot.js": ["text/javascript", readFileSync(join(dirname(require.resolve("./package.json")), "dist/folkmoot.js"))],
    "/settings.json": ["application/json", JSON.stringify({ url, token, group })],
  };
  const server = createServer(({ url: path }, response) => {
    const [type, body] = files[path] ?? ["text/plain", ""];
    response.writeHead(200, { "content-type": type }).end(body);
  });
  const browser = await Kind.start(...flags);
  t.after(async () => {
    await browser.close();
    server.close();
  });
  await browser.go(`http://${LOOPBACK}:${await listening(server)}/`);
  await browser.until(`document.body?.textContent.includes("hello from a browser")`, "the message");
}

for (const Kind of size([Browser], [Browser, Firefox])) {
  test(`a browser chats over a WebSocket where UDP is blocked, in ${Kind.title}`, { timeout: 180_000 }, async (t) => {
    await chat(t, Kind, await tcpOnly(t));
  });
}

test("a browser chats over WebTransport where TCP is blocked", { timeout: 180_000 }, async (t) => {
  const url = await udpOnly(t);
  // The node signed its certificate itself. Chromium trusts such a certificate for QUIC only with these flags.
  const key = new X509Certificate(readFileSync(node.certificate)).publicKey.export({ type: "spki", format: "der" });
  const hash = createHash("sha256").update(key).digest("base64");
  const flags = [`--ignore-certificate-errors-spki-list=${hash}`, "--webtransport-developer-mode"];
  await chat(t, Browser, url, ...flags, `--origin-to-force-quic-on=${new URL(url).host}`);
});

test("a browser chats over plain HTTP where WebSockets and UDP are blocked", { timeout: 180_000 }, async (t) => {
  const seen = [];
  await chat(t, Browser, await httpOnly(t, false, seen));
  assert.deepEqual(seen.slice(0, 2), ["POST /v1/stream", "POST /v1/stream/KEY"]);
});

test("a browser polls where a proxy holds back responses", { timeout: 180_000 }, async (t) => {
  const seen = [];
  await chat(t, Browser, await httpOnly(t, true, seen));
  assert.ok(seen.includes("POST /v1/stream?poll") && seen.includes("GET /v1/stream/KEY"), seen.join());
});
