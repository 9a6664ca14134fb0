/** When a client replaces its session: at a silent node, and before its token expires. */
import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { IDBFactory, IDBKeyRange } from "fake-indexeddb";
import type { Folkmoot } from "../src/client.ts";
import { CHECK_DEADLINE_MS, REQUEST_DEADLINE_MS, TOKEN_LEAD_MS, UNANSWERED_MS } from "../src/limits.ts";
import { BrowserStore } from "../src/store/browser.ts";
import { EdgeSettings } from "./support/fake_edge.ts";
import { ANN, BOB, GROUP, range, until, watch, world } from "./support/harness.ts";

const STEP_MS = 500;
const LIFE_MS = 100_000;

/** A world whose time passes only in `pass`. The nodes in `suspended` read nothing. */
function timed(t: TestContext) {
  t.mock.timers.enable({ apis: ["setTimeout", "setInterval", "Date"], now: 1e12 });
  const w = world();
  t.after(w.close);
  w.network.edges.set("ws://b", Object.assign(new EdgeSettings(), { users: w.edge.users, node: 2 }));
  const suspended = new Set<string>();
  class WebSocket extends w.network.WebSocket {
    readonly #url: string;
    constructor(url: string) {
      super(url);
      this.#url = url;
    }
    override send(data: Uint8Array): void {
      if (!suspended.has(this.#url)) super.send(data);
    }
  }
  async function pass(ms: number): Promise<void> {
    for (let passed = 0; passed < ms; passed += STEP_MS) {
      w.edge.stamp = BigInt(Date.now()) << 16n;
      for (const _ of range(1, 5)) await new Promise(setImmediate);
      t.mock.timers.tick(STEP_MS);
    }
    for (const _ of range(1, 5)) await new Promise(setImmediate);
  }
  /** A token of Ann. */
  function sign(): string {
    const claims = Buffer.from(JSON.stringify({ name: "Änn ~?>", exp: (Date.now() + LIFE_MS) / 1000 }));
    const token = `header.${claims.toString("base64url")}.signature`;
    w.edge.users.set(token, ANN);
    return token;
  }
  w.edge.stamp = BigInt(Date.now()) << 16n;
  return { w, suspended, pass, sign, twoNodes: { urls: ["ws://a", "ws://b"], WebSocket } };
}

/** The errors and states from now on. */
function troubleOf(client: Folkmoot): string[] {
  const seen: string[] = [];
  client.on("error", ({ name }) => seen.push(name));
  client.on("state", (state) => seen.push(state));
  return seen;
}

test("an unanswered message leaves a silent node, and the next node gets more time", async (t) => {
  const { w, suspended, pass, twoNodes } = timed(t);
  const client = w.connect(twoNodes);
  const group = client.group(GROUP);
  await pass(2 * UNANSWERED_MS);
  suspended.add("ws://a");
  const first = group.send("first");
  await pass(UNANSWERED_MS + CHECK_DEADLINE_MS + 2 * STEP_MS);
  assert.deepEqual([client.welcome?.node, first.state], [2, "committed"]);

  await pass(2 * UNANSWERED_MS);
  suspended.clear();
  suspended.add("ws://b");
  const second = group.send("second");
  await pass(REQUEST_DEADLINE_MS);
  assert.equal(client.welcome?.node, 2);
  await pass(UNANSWERED_MS + 2 * STEP_MS);
  assert.deepEqual([client.welcome?.node, second.state], [1, "committed"]);
});

test("requests that wait for a home cause one Ping, and no new session", async (t) => {
  const { w, pass, twoNodes } = timed(t);
  const group = w.connect(twoNodes).group(GROUP);
  await pass(2 * UNANSWERED_MS);
  w.edge.delay = REQUEST_DEADLINE_MS - 2 * STEP_MS;
  const sent = group.send("slow");
  await pass(REQUEST_DEADLINE_MS);
  const pings = w.edge.requests.filter((name) => name === "ping");
  assert.deepEqual([sent.state, pings.length, w.network.dialled], ["committed", 1, ["ws://a"]]);
});

test("a client stays at a slow node from which something arrives", async (t) => {
  const { w, suspended, pass, twoNodes } = timed(t);
  const group = w.connect(twoNodes).group(GROUP);
  await pass(2 * UNANSWERED_MS);
  suspended.add("ws://a");
  group.send("slow");
  for (const _ of range(1, 3)) {
    await pass(CHECK_DEADLINE_MS);
    w.log.append({ sender: BOB, nick: "bob", text: "news" });
  }
  assert.deepEqual(w.network.dialled, ["ws://a"]);
});

test("the error of a token function is the cause, and null stops the client", async (t) => {
  const w = world();
  t.after(w.close);
  const down = new Error("502");
  let asked = 0;
  const client = w.connect({ token: () => (asked++ < 9 ? Promise.reject(down) : null) });
  const causes: unknown[] = [];
  client.on("error", ({ cause, temporary }) => temporary && causes.push(cause));
  await assert.rejects(client.ready, { name: "no_token", temporary: false });
  assert.deepEqual([client.state, asked, causes], ["refused", 10, Array(9).fill(down)]);
});

test("the next token comes before the expiry, and nobody notices the new session", async (t) => {
  const { w, pass, sign } = timed(t);
  const [first, start] = [sign(), Date.now()];
  // It is down at first, and then has the old token in a cache.
  const answers = [() => first, () => Promise.reject(new Error("502")), () => first];
  const client = w.connect({ token: () => (answers.shift() ?? sign)() });
  const group = client.group(GROUP);
  const seen = watch(group);
  await client.ready;
  const trouble = troubleOf(client);
  // Each is sent only once, and some are always open.
  w.edge.pageDelay = 3 * STEP_MS;
  const requests: Promise<unknown>[] = [];
  const value = { $typeName: "folkmoot.v1.History", group: w.log.bytes, after: 1n, before: 0n, limit: 1 };
  while (Date.now() < start + LIFE_MS - STEP_MS) {
    requests.push(client.request({ case: "history", value } as never, "log"));
    group.send("tick");
    await pass(2 * STEP_MS);
  }
  await pass(w.edge.pageDelay);
  await Promise.all(requests);
  assert.deepEqual([trouble, w.edge.hellos.length, w.network.sockets.size], [[], 2, 1]);
  assert.notEqual(w.edge.hellos[1]?.token, first);
  assert.deepEqual([seen.shown, group.outgoing], [range(1, 2 + requests.length), []]);
});

test("a session outlasts the refusal of its next token, which is not asked for again", async (t) => {
  const { w, pass, sign } = timed(t);
  let asked = 0;
  const client = w.connect({ token: () => (asked++ === 0 ? sign() : null) });
  await pass(LIFE_MS);
  assert.deepEqual([client.state, asked], ["online", 2]);
});

test("a tab that follows does not notice the new session either, and still gets its entries", async (t) => {
  const { w, pass, sign } = timed(t);
  let leaders = 0;
  const request = async (name: string, options: LockOptions, granted: (lock: object | null) => Promise<void>) => {
    if (name !== "folkmoot renewal") throw new Error("the store works without its locks");
    if (!options.ifAvailable) return new Promise(() => {});
    return granted(leaders++ === 0 ? {} : null);
  };
  const navigator = Object.getOwnPropertyDescriptor(globalThis, "navigator");
  const locks = { request, query: async () => ({}) };
  Object.defineProperty(globalThis, "navigator", { configurable: true, value: { locks } });
  Object.assign(globalThis, { indexedDB: new IDBFactory(), IDBKeyRange });
  t.after(() => {
    for (const name of ["navigator", "indexedDB"]) Reflect.deleteProperty(globalThis, name);
    if (navigator !== undefined) Object.defineProperty(globalThis, "navigator", navigator);
  });
  const tab = () => w.connect({ token: sign, store: new BrowserStore({ name: "renewal" }) });
  await tab().ready;
  const follower = tab();
  const group = follower.group(GROUP);
  await until(() => group.tip?.seq === 2, "the group");
  const trouble = troubleOf(follower);
  await pass(LIFE_MS - TOKEN_LEAD_MS / 2);
  assert.deepEqual([w.edge.hellos.length, w.network.sockets.size], [2, 1]);
  w.log.append({ sender: BOB, nick: "bob", text: "afterwards" });
  await until(() => group.tip?.seq === 3, "the entry");
  assert.deepEqual(trouble, []);
});
