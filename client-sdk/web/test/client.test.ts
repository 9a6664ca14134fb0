import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "node:test";
import { inspect } from "node:util";
import { runInNewContext } from "node:vm";
import { create, toBinary } from "@bufbuild/protobuf";
import { build } from "esbuild";
import { badge } from "../src/badge.ts";
import { fullJitter } from "../src/backoff.ts";
import { Folkmoot } from "../src/client.ts";
import { Code } from "../src/errors.ts";
import { ClosingSchema, EdgesSchema, ServerFrameSchema, type EdgeInfo } from "../src/gen/folkmoot/v1/client_pb.ts";
import { BACKOFF_CAP_MS } from "../src/limits.ts";
import { groupIdText } from "../src/ids.ts";
import { closeError } from "../src/session.ts";
import { SqliteStore } from "../src/store/sqlite.ts";
import { EdgeSettings } from "./support/fake_edge.ts";
import { ANN, BOB, GROUP, groupOf, range, until, watch, world } from "./support/harness.ts";
import { Phone } from "./support/phone.ts";

test("the reconnect delay is random, below a limit that doubles up to the cap", () => {
  assert.equal(fullJitter(0, () => 0), 0);
  assert.equal(fullJitter(0, () => 0.5), 125);
  assert.equal(fullJitter(3, () => 0.5), 1000);
  assert.equal(fullJitter(1_000, () => 0.999999), BACKOFF_CAP_MS - 1);
});

test("a close frame carries an error code", () => {
  const of = (close: number, text: string) => {
    const { code, name, message, temporary } = closeError(close, text);
    return [code, name, message, temporary];
  };
  assert.deepEqual(of(4109, "109 reads too slowly"), [109, "slow_consumer", "reads too slowly", true]);
  assert.equal(of(4203, "")[1], "token_audience");
  assert.equal(of(4203, "")[3], false);
  assert.deepEqual(of(1006, ""), [1, "disconnected", "the connection ended: close code 1006", true]);
});

test("the client calls a failing token function again", async () => {
  const w = world();
  let asked = 0;
  const client = w.connect({
    token: async () => {
      if (asked++ === 0) throw new TypeError("Failed to fetch");
      return "ann";
    },
  });
  assert.equal((await client.ready).region, "eu");
  assert.equal(asked, 2);
  assert.equal(w.network.dialled.length, 1, "the client connects only with a token");
  w.close();
});

test("the client reads the binary messages of a WebSocket from another realm", async () => {
  const w = world();
  const Foreign = runInNewContext("ArrayBuffer") as ArrayBufferConstructor;
  const Socket = class extends w.network.WebSocket {
    override deliver(data: unknown): void {
      const copy = new Foreign((data as ArrayBuffer).byteLength);
      new Uint8Array(copy).set(new Uint8Array(data as ArrayBuffer));
      super.deliver(copy);
    }
  };
  assert.equal((await w.connect({ WebSocket: Socket }).ready).region, "eu");
  w.close();
});

test("the client checks its connection when the user returns to the page or the network is back", async () => {
  const page = Object.assign(new EventTarget(), { visibilityState: "hidden" });
  const window = new EventTarget();
  const browser = { document: page, addEventListener: window.addEventListener.bind(window) };
  Object.assign(globalThis, browser);
  const w = world();
  const client = w.connect();
  for (const name of Object.keys(browser)) Reflect.deleteProperty(globalThis, name);
  await client.ready;
  page.dispatchEvent(new Event("visibilitychange"));
  assert.ok(!w.edge.requests.includes("ping"));
  page.visibilityState = "visible";
  page.dispatchEvent(new Event("visibilitychange"));
  await until(() => w.edge.requests.includes("ping"), "the check");
  w.network.push({ case: "closing", value: create(ClosingSchema, { code: Code.Draining, retryAfterMs: 60_000n }) });
  await new Promise((resolve) => setImmediate(resolve));
  w.network.cut();
  await until(() => client.state === "waiting", "the end of the connection");
  window.dispatchEvent(new Event("online"));
  await until(() => client.state === "online", "the next connection, without waiting for a minute");
  w.close();
});

test("the client deactivates a group that was closed during the handshake", async () => {
  const w = world();
  const client = w.connect();
  client.group(GROUP);
  const users = w.edge.users;
  const get = users.get.bind(users);
  users.get = (token) => {
    client.closeGroup(GROUP);
    return get(token);
  };
  await client.ready;
  await until(() => w.edge.requests.includes("deactivate"), "the request to deactivate the group");
  assert.equal(w.log.listeners.size, 0);
  w.close();
});

test("a group that is closed while it reads the store is not activated", async (t) => {
  const [w, phone] = [world(), new Phone()];
  const store = new SqliteStore(() => phone.expoSqlite("ann.db"));
  t.after(async () => {
    w.close();
    await store.written;
    await store.close();
    phone.remove();
  });
  const client = w.connect({ store });
  await client.ready;
  const group = client.group(GROUP);
  client.closeGroup(GROUP);
  await group.restored;
  await client.unread(); // the server has handled all earlier requests then
  assert.equal(w.log.listeners.size, 0);
});

test("unread() reads all pages of groups", async () => {
  const w = world(3);
  const others = [2, 3].map((last) => {
    const log = w.cluster.log(groupOf(last));
    for (let i = 0; i < last * 50; i++) log.append({ sender: BOB, nick: "bob", text: `${i}` });
    return log;
  });
  w.cluster.log(groupOf(4));
  const client = w.connect();
  await client.ready;
  const unread = async () => (await client.unread()).groups.map((g) => [groupIdText(g.group), badge(g.unread)]);
  assert.deepEqual(await unread(), [[GROUP, "3"], [others[0]?.id, "99+"], [others[1]?.id, "99+"]]);
  others[0]?.read(ANN, 60);
  assert.deepEqual((await unread())[1], [others[0]?.id, "40"]);
  assert.deepEqual((await client.unreadCounts()).groups[1], { group: others[0]?.id, unread: 40, mentions: 0, atAll: 0 });
  assert.deepEqual(await client.groups(), [{ group: GROUP, name: GROUP, unread: 3, mentions: 0, atAll: 0 }]);
  w.close();
});

test("an empty list of conversations says whether it is loaded", async () => {
  const w = world();
  w.log.members.clear();
  const { conversations } = w.connect();
  assert.equal(conversations.loaded, false);
  await new Promise((resolve) => conversations.on("change", () => conversations.loaded && resolve(undefined)));
  assert.deepEqual(conversations.list, []);
  w.close();
});

test("the error of a connection is that of the first carrier that tells a reason", async (t) => {
  const fetched = t.mock.method(globalThis, "fetch", () => Promise.reject(new TypeError("fetch failed")));
  const w = world();
  const WebSocket = class extends w.network.WebSocket {
    constructor(url: string) {
      if (url !== "") throw new Error("self-signed certificate");
      super(url);
    }
  };
  const client = w.connect({ WebSocket, carriers: ["websocket", "http"], random: () => 0.01 });
  await new Promise((resolve) => client.on("error", () => fetched.mock.callCount() > 0 && resolve(undefined)));
  assert.match(client.error?.message ?? "", /self-signed certificate/);
  w.close();
});

test("with Node's WebSocket, the error of a connection tells the reason", async (t) => {
  const server = createServer((_, response) => response.writeHead(503).end()).listen(0, "127.0.0.1");
  await once(server, "listening");
  t.after(() => server.close());
  const url = `ws://127.0.0.1:${(server.address() as AddressInfo).port}/v1/ws`;
  const client = Folkmoot.connect({ urls: [url], token: "", random: () => 0.01 });
  t.after(() => client.close());
  const errors: string[] = [];
  await new Promise((resolve) => client.on("error", ({ message }) => errors.push(message) === 2 && resolve(undefined)));
  // The first attempt uses only the WebSocket.
  assert.deepEqual(errors, ["the connection ended: close code 1006", "the connection ended: 503 Service Unavailable"]);
});

test("in Node, the client reads localStorage only if it exists", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "folkmoot-values-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const code = 'import { browserPlatform } from "./src/platform/browser.ts"; console.log(typeof browserPlatform.values);';
  const { outputFiles } = await build({ stdin: { contents: code, resolveDir: process.cwd() }, bundle: true, write: false });
  const run = (...flags: string[]) => spawnSync(process.execPath, flags, { input: outputFiles[0]?.text, encoding: "utf8" }).output.join("");
  assert.equal(run(), "undefined\n");
  assert.equal(run(`--localstorage-file=${join(folder, "values")}`), "object\n");
});

test("the client uses the next address when a node is down or draining", async () => {
  const w = world(3);
  const other = new EdgeSettings();
  other.users = w.edge.users;
  other.region = "us";
  w.network.edges.set("ws://b", other);
  w.network.down.add("ws://a");
  const client = w.connect({ urls: ["ws://a", "ws://b"] });
  const group = client.group(GROUP);
  const seen = watch(group);
  await until(() => group.tip?.seq === 5, "the head");
  assert.equal(client.welcome?.region, "us");
  w.network.down.delete("ws://a");
  const [socket] = w.network.sockets;
  const closing = create(ServerFrameSchema, {
    body: { case: "closing", value: create(ClosingSchema, { code: Code.Draining, reason: "draining", retryAfterMs: 1n }) },
  });
  const states: string[] = [];
  client.on("error", (e) => states.push(e.name));
  socket?.deliver(toBinary(ServerFrameSchema, closing).slice().buffer);
  setImmediate(() => socket?.drop("drained"));
  await until(() => client.welcome?.region === "eu", "moved");
  assert.deepEqual(states, ["draining"]);
  w.log.append({ sender: ANN, nick: "ann", text: "after the move" });
  await until(() => group.tip?.seq === 6, "live again");
  assert.deepEqual(seen.shown, range(1, 6));
  w.close();
});

const [a, b] = [{ node: 1, address: "a" }, { node: 2, address: "b" }];

/** Adds the node `b` in another region. The name of the cluster leads to the node `a`. */
function twoNodes() {
  const w = world(3);
  const other = new EdgeSettings();
  other.users = w.edge.users;
  [other.region, other.node] = ["us", 2];
  w.network.edges.set("ws://b", other);
  const cluster = (edge?: EdgeInfo) => `ws://${edge?.address ?? "a"}`;
  return { w, other, connect: () => w.connect({ urls: [], cluster }) };
}

test("a client that knows only the cluster's name measures the nodes, and goes where a closing node sends it", async () => {
  const { w, other, connect } = twoNodes();
  w.edge.edges = create(EdgesSchema, { edges: [a, b], measure: true });
  other.edges = create(EdgesSchema, { edges: [b] });
  const client = connect();
  const group = client.group(GROUP);
  const seen = watch(group);
  await until(() => w.edge.roundTrips.size === 2, "the report");
  assert.equal(client.welcome?.node, 1);
  assert.ok([...w.edge.roundTrips.values()].every((ms) => ms >= 1));
  const states: string[] = [];
  client.on("state", (state) => states.push(state));
  const closing = create(ClosingSchema, { code: Code.Draining, edges: { edges: [b] } });
  w.network.push({ case: "closing", value: closing });
  await new Promise((resolve) => setImmediate(resolve));
  w.network.cut();
  await until(() => client.welcome?.region === "us", "the move to the node that the first one named");
  w.log.append({ sender: ANN, nick: "ann", text: "after the move" });
  await until(() => group.tip?.seq === 6, "live again");
  assert.deepEqual(seen.shown, range(1, 6));
  assert.deepEqual(states, ["waiting", "connecting", "online"]);
  w.close();
});

test("a client measures one node at a time, and reports those that answer", async () => {
  const { w, other, connect } = twoNodes();
  w.network.edges.set("ws://c", other);
  w.edge.edges = create(EdgesSchema, { edges: [a, b, { node: 3, address: "dead" }, { node: 4, address: "c" }], measure: true });
  connect();
  await until(() => w.edge.roundTrips.size > 0, "the report").finally(w.close);
  assert.deepEqual(w.network.dialled.map((url) => new URL(url).host), ["a", "b", "b", "b", "dead", "c", "c", "c"]);
  assert.deepEqual([...w.edge.roundTrips.keys()], [1, 2, 4]);
});

test("a client whose session ends during the measurement measures again", async () => {
  const { w, other } = twoNodes();
  w.edge.edges = create(EdgesSchema, { edges: [a, b], measure: true });
  other.edges = create(EdgesSchema, { edges: [b, a], measure: true });
  class Interrupting extends w.network.WebSocket {
    constructor(url: string) {
      super(url);
      if (w.network.dialled.length === 2) w.network.cut();
    }
  }
  w.connect({ urls: [], cluster: (edge) => `ws://${edge?.address ?? "a"}`, WebSocket: Interrupting });
  await until(() => other.roundTrips.size > 0, "the report").finally(w.close);
  assert.deepEqual([...other.roundTrips.keys()], [2, 1]);
});

test("a client that knows only a node without clients goes where its refusal points", async () => {
  const { w, connect } = twoNodes();
  w.edge.closing = create(ClosingSchema, { code: Code.Busy, edges: { edges: [{ node: 3, address: "dead" }, b] } });
  const client = connect();
  await until(() => client.welcome?.region === "us", "a session");
  assert.deepEqual(w.network.dialled, ["ws://a", "ws://dead", "ws://b"]);
  w.close();
});

test("the client goes to a recommended node without a pause, and not back at once", async () => {
  const { w, other, connect } = twoNodes();
  w.edge.edges = create(EdgesSchema, { edges: [b, a] });
  other.edges = create(EdgesSchema, { edges: [a, b] });
  const client = connect();
  const states: string[] = [];
  client.on("state", (state) => states.push(state));
  const group = client.group(GROUP);
  const seen = watch(group);
  await until(() => client.welcome?.region === "us", "the move");
  w.log.append({ sender: ANN, nick: "ann", text: "after the move" });
  await until(() => group.tip?.seq === 6, "live again");
  assert.deepEqual(seen.shown, range(1, 6));
  assert.deepEqual(states, ["online"]);
  await new Promise((resolve) => setTimeout(resolve, 50)); // time for a wrong move
  assert.equal(client.welcome?.node, 2);
  w.close();
});

test("the client reconnects after a text frame or a malformed frame", async () => {
  const w = world();
  const client = w.connect();
  const group = client.group(GROUP);
  await until(() => group.tip?.seq === 2, "the head");
  for (const bad of ["text", Uint8Array.of(0x1a, 5, 0x0a).buffer]) {
    const errors: string[] = [];
    const off = client.on("error", (e) => errors.push(e.name));
    const [socket] = w.network.sockets;
    socket?.deliver(bad);
    await until(() => errors.length === 1, "the error");
    assert.deepEqual(errors, ["protocol"]);
    await until(() => client.state === "online", "the next connection");
    off();
  }
  w.close();
});

test("a client connects again if a node with a failed disk answers its Hello", async () => {
  const w = world();
  w.edge.refuse.hello = [Code.StorageFailed];
  await w.connect().ready;
  assert.equal(w.network.dialled.length, 2);
  w.close();
});

test("a log of a group does not show the token", (t) => {
  const w = world();
  t.after(w.close);
  const group = w.connect().group(GROUP);
  assert.doesNotMatch(inspect(group, { depth: 10 }), /token: 'ann'/);
});
