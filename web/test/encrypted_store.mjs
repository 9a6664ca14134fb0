// What a browser keeps of a user whose session has ended.
import assert from "node:assert/strict";
import test from "node:test";
import { appModule, require, sdkModule } from "./bundle.mjs";

const { IDBFactory } = require("fake-indexeddb");
const stores = await appModule("accounts/encrypted_store.ts");
const { BrowserStore } = await sdkModule("store/browser.ts");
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
      ["key", bytes("folkmoot")],
      ["secret device", bytes("private keys")],
      ["secret group.g.state", bytes("private state")],
    ],
    entries: [],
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
        const made = request.result.createObjectStore(table, { keyPath: rows[0]?.[0] ? null : "id" });
        for (const [key, record] of rows) made.put(record, key);
      }
    };
    (await result(request)).close();
  }
  storage[`drafts in ${STORE}`] = JSON.stringify([["g 4", { text: "private reply" }]]);
  stores.keepAccountKey(STORE, KEY);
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
  stores.forgetAccountKey(STORE, KEY);
  await stores.encryptStore(STORE, KEY);
}

async function put(table, record, key) {
  const db = await result(indexedDB.open(STORE));
  await result(db.transaction(table, "readwrite").objectStore(table).put(record, key));
  db.close();
}

/** Lets a method of WebCrypto fail from its call with this number on, as if the page were closed there. */
function failFrom(t, method, number) {
  const original = crypto.subtle[method].bind(crypto.subtle);
  let calls = 0;
  return t.mock.method(crypto.subtle, method, (...input) =>
    ++calls < number ? original(...input) : Promise.reject(new Error("closed")),
  );
}

const SECRETS = new RegExp(`private|${KEY}`, "g");

test("no text and no key stays readable, and the next sign-in brings everything back", async () => {
  await browser();
  const before = await contents();
  assert.equal(before.match(SECRETS).length, 8);
  await endSession();
  stores.keepAccountKey(STORE, KEY); // a second tab that still has a token
  await stores.encryptStore(STORE, KEY);
  assert.equal((await contents()).match(SECRETS), null);
  await stores.decryptStore(STORE, KEY);
  await stores.encryptStore(STORE, KEY); // a tab that is too late
  assert.equal(await contents(), before);
});

for (const method of ["encrypt", "decrypt"]) {
  test(`wherever a page stops to ${method}, the next start encrypts everything and loses nothing`, async (t) => {
    // The records have 14 parts.
    for (let number = 1; number <= 14; number++) {
      await browser();
      const before = await contents();
      if (method === "decrypt") await endSession();
      else await put("entries", { id: "3", bytes: bytes("private conversation") });
      const failing = failFrom(t, method, number);
      await assert.rejects(method === "decrypt" ? stores.decryptStore(STORE, KEY) : endSession());
      failing.mock.restore();
      await stores.resumeEncryption();
      assert.equal((await contents()).match(SECRETS), null);
      await stores.decryptStore(STORE, KEY);
      assert.equal(await contents(), before);
    }
  });
}

test("keys that another tab writes during the encryption are not overwritten", async (t) => {
  await browser();
  const encrypt = crypto.subtle.encrypt.bind(crypto.subtle);
  t.mock.method(crypto.subtle, "encrypt", async (algorithm, key, plain) => {
    const isOldState = new TextDecoder().decode(plain) === "private state";
    if (isOldState) await put("state", bytes("private later state"), "secret group.g.state");
    return encrypt(algorithm, key, plain);
  });
  await endSession();
  assert.equal((await contents()).match(SECRETS), null);
  await stores.decryptStore(STORE, KEY);
  assert.match(await contents(), /private later state/);
});

test("without their key or with another one, the records wait unchanged", async () => {
  await browser();
  const before = await contents();
  await endSession();
  const encrypted = await contents();
  await assert.rejects(stores.decryptStore(STORE, undefined), { otherKeyId: undefined });
  await assert.rejects(stores.decryptStore(STORE, OTHER_KEY), { otherKeyId: /^\w{16}$/ });
  assert.equal(await contents(), encrypted);
  await stores.decryptStore(STORE, KEY);
  assert.equal(await contents(), before);
});

test("after the loss of localStorage, no client opens the store, and a sign-in still decrypts it", async () => {
  await browser();
  await endSession();
  for (const name of Object.keys(localStorage)) localStorage.removeItem(name);
  const store = new BrowserStore({ name: STORE });
  await assert.rejects(store.keepSecret("device", bytes("new keys")), /sealed with another key/);
  await stores.decryptStore(STORE, KEY);
  assert.match(await contents(), /private keys/);
});
