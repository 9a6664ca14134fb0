// The service worker and its notifications, outside of a browser, with a real node. FOLKMOOT is the path of the program.
import assert from "node:assert/strict";
import { createECDH, randomBytes } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import test from "node:test";
import { dist } from "./bundle.mjs";
import { office } from "./user.mjs";

/** Runs the worker with these parts of a browser. Returns a function that gives it an event, and waits for its work. */
function startWorker(parts) {
  const listeners = new Map();
  Object.assign(globalThis, { addEventListener: (name, listener) => listeners.set(name, listener), ...parts });
  new Function(readFileSync(join(dist, "app/worker.js"), "utf8"))();
  return (name, event = {}) => new Promise((resolve) => listeners.get(name)({ ...event, waitUntil: resolve }));
}

test("each push shows a notification with a sound, also while the app is visible", async () => {
  const shown = [];
  const give = startWorker({
    clients: { matchAll: async () => [{ visibilityState: "visible" }] },
    registration: { showNotification: async (title, { renotify }) => void shown.push([title, renotify]) },
  });
  for (const title of ["Tea", "Garden"]) await give("push", { data: { json: () => ({ title, body: "Hello", group: null }) } });
  assert.deepEqual(shown, [["Tea", true], ["Garden", true]]);
});

test("a push shows a message without its markup, and names as they are", async () => {
  const shown = [];
  const give = startWorker({ registration: { showNotification: async (_, { body }) => void shown.push(body) } });
  for (const push of [{ body: "**Lunch** at `12`, 2*3*4 [menu](https://example.org)", seq: 5 }, { body: "*Stars*, Tea" }]) await give("push", { data: { json: () => push } });
  assert.deepEqual(shown, ["Lunch at 12, 2*3*4 menu", "*Stars*, Tea"]);
});

test("the push after a recall replaces the text without a sound", async () => {
  const shown = new Map();
  const give = startWorker({ registration: { showNotification: async (_, { tag, body, renotify, silent }) => void shown.set(tag, [body, renotify, silent]) } });
  for (const push of [{ title: "Tea", body: "hunter2" }, { title: "Message deleted", body: "", recalled: true }]) await give("push", { data: { json: () => push } });
  assert.deepEqual([...shown.values()], [["", false, true]]);
});

test("the notification of a reply opens its thread", async () => {
  let [notification, opened] = [];
  const give = startWorker({
    clients: { matchAll: async () => [], openWindow: async (address) => void (opened = address) },
    registration: { scope: "/", showNotification: async (_, { data }) => void (notification = { data, close() {} }) },
  });
  await give("push", { data: { json: () => ({ title: "Tea", body: "Hello", group: "g1", thread: 7 }) } });
  await give("notificationclick", { notification });
  assert.equal(opened, "/#/g1/thread/7");
});

test("the node learns of a subscription that the browser renews while the app is closed", { timeout: 120_000 }, async (t) => {
  const service = createServer((_, response) => response.writeHead(201).end()).listen(0, "127.0.0.1");
  await once(service, "listening");
  t.after(() => service.close().closeAllConnections());
  const { server, post } = await office(t, {}, ["--push-networks", "127.0.0.0/8"]);
  const keys = { p256dh: createECDH("prime256v1").generateKeys(), auth: randomBytes(16) };
  const subscription = { endpoint: `http://127.0.0.1:${service.address().port}/new`, getKey: (name) => new Uint8Array(keys[name]).buffer };
  const renewal = { account: { subject: "ann", token: await server.node.token("ann") }, signIn: null, device: "7", language: "en" };
  const give = startWorker({
    caches: { open: async () => ({ match: async () => Response.json(renewal) }) },
    registration: { scope: server.url, pushManager: { getSubscription: async () => null, subscribe: async () => subscription } },
  });
  await give("pushsubscriptionchange");
  // The node may begin to look for new messages a moment after its first subscription.
  const writing = setInterval(() => post("Are you there?").catch(() => {}), 1_000);
  t.after(() => clearInterval(writing));
  const [{ url }] = await once(service, "request");
  assert.equal(url, "/new");
});
