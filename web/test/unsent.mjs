// What a browser keeps of unsent messages after a new password.
import assert from "node:assert/strict";
import test from "node:test";
import { appModule, require } from "./bundle.mjs";

const { IDBFactory } = require("fake-indexeddb");
const unsent = await appModule("accounts/unsent.ts");
const [STORE, KEY, OTHER_KEY] = ["folkmoot of ann", "ab".repeat(32), "cd".repeat(32)];
const bytes = (text) => new TextEncoder().encode(text);
const result = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));

/** By database and table: the key of each record, unless the record has an `id`, and the record. */
const RECORDS = {
  [STORE]: {
    outbox: [[undefined, { id: "1", order: 7, bytes: bytes("private message") }]],
    state: [
      ["device", 5n],
      ["draft g", bytes("private draft")],
    ],
  },
  [`${STORE} files`]: {
    messages: [[undefined, { id: "2", post: { text: "private caption" } }]],
    files: [[["2", 0], new Blob(["private file"], { type: "text/plain" })]],
  },
};

/** A browser in which Ann is signed in, and has not sent these records and a draft. */
async function browser() {
  const methods = {
    getItem: (name) => storage[name] ?? null,
    setItem: (name, value) => (storage[name] = value),
    removeItem: (name) => delete storage[name],
  };
  const storage = Object.create(methods);
  let last = Promise.resolve();
  const locks = { request: (_, work) => (last = last.then(work, work)) };
  for (const [name, value] of Object.entries({
    localStorage: storage,
    indexedDB: new IDBFactory(),
    navigator: { locks },
  })) {
    Object.defineProperty(globalThis, name, { value, configurable: true });
  }
  for (const [name, tables] of Object.entries(RECORDS)) {
    const request = indexedDB.open(name);
    request.onupgradeneeded = () => {
      for (const [table, rows] of Object.entries(tables)) {
        const made = request.result.createObjectStore(table, { keyPath: rows[0][0] ? null : "id" });
        for (const [key, record] of rows) made.put(record, key);
      }
    };
    (await result(request)).close();
  }
  storage[`drafts in ${STORE}`] = JSON.stringify([["g 4", { text: "private reply" }]]);
  unsent.keepUnsentKey(STORE, KEY);
}

async function readable(value) {
  if (value instanceof Blob) return `${value.type} ${await value.text()}`;
  if (value instanceof Uint8Array) return `bytes ${new TextDecoder().decode(value)}`;
  if (typeof value !== "object") return String(value);
  const fields = await Promise.all(
    Object.entries(value).map(async ([name, field]) => `${name}=${await readable(field)}`),
  );
  return `{${fields.join()}}`;
}

/** Everything in the browser, as text. */
async function contents() {
  const all = Object.entries(localStorage).sort();
  for (const name of Object.keys(RECORDS)) {
    const db = await result(indexedDB.open(name));
    for (const table of db.objectStoreNames) all.push(await result(db.transaction(table).objectStore(table).getAll()));
    db.close();
  }
  return readable(all);
}

async function endSession() {
  unsent.forgetUnsentKey(STORE, KEY);
  await unsent.encryptUnsent(STORE, KEY);
}

const SECRETS = new RegExp(`private|${KEY}`, "g");

test("neither a text nor the key stays, and the next sign-in brings everything back", async () => {
  await browser();
  const before = await contents();
  assert.equal(before.match(SECRETS).length, 6);
  await endSession();
  await unsent.encryptUnsent(STORE, KEY); // a second tab
  assert.equal((await contents()).match(SECRETS), null);
  assert.equal(await unsent.decryptUnsent(STORE, KEY), true);
  await unsent.encryptUnsent(STORE, KEY); // a tab that is too late
  assert.equal(await contents(), before);
});

test("the next start finishes for a page that was closed too early", async () => {
  await browser();
  unsent.forgetUnsentKey(STORE, KEY);
  await unsent.resumeEncryption();
  assert.equal((await contents()).match(SECRETS), null);
  assert.equal(unsent.hasEncryptedUnsent(STORE), true);
});

test("the records wait for a key, and another key deletes only them", async () => {
  await browser();
  await endSession();
  const encrypted = await contents();
  await assert.rejects(unsent.decryptUnsent(STORE, undefined), /has not sent the key/);
  assert.equal(await contents(), encrypted);
  assert.equal(await unsent.decryptUnsent(STORE, OTHER_KEY), false);
  assert.doesNotMatch(await contents(), /encrypted/);
  assert.match(await contents(), /\{0=5\}/);
});

test("a failure rejects, and the next attempt brings everything back", async (t) => {
  await browser();
  const before = await contents();
  await endSession();
  const failing = t.mock.method(indexedDB, "open", () => {
    throw new Error("no space");
  });
  await assert.rejects(unsent.decryptUnsent(STORE, KEY), /no space/);
  failing.mock.restore();
  assert.equal(unsent.hasEncryptedUnsent(STORE), true);
  assert.equal(await unsent.decryptUnsent(STORE, KEY), true);
  assert.equal(await contents(), before);
});

test("a user who gives the records up gets a store without them", async () => {
  await browser();
  await endSession();
  await unsent.discardEncrypted(STORE);
  assert.equal(await unsent.decryptUnsent(STORE, undefined), true);
  assert.doesNotMatch(await contents(), /encrypted/);
  assert.match(await contents(), /\{0=5\}/);
});
