// When the page asks for names, and when it stores them.
import assert from "node:assert/strict";
import test from "node:test";
import { appModule, sdkModule } from "./bundle.mjs";

const stored = [];
Object.assign(globalThis, { localStorage: { getItem: () => null, setItem: (_, value) => stored.push(value) } });
const { NameCache } = await appModule("name_cache.ts");
const { userIdText } = await sdkModule("ids.ts");
const idOf = (n) => Uint8Array.of(0, 1, 0, 0, 4, ...new Uint8Array(10), n);
const [me, ann, bob, cem] = [1, 2, 3, 4].map((n) => userIdText(idOf(n)));

/** A cache whose client records its requests. */
function connected(t) {
  t.mock.timers.enable({ apis: ["setTimeout", "Date"], now: 1e12 });
  const [listeners, faces, asked] = [{}, new Map(), []];
  const people = {
    hasFaces: true,
    own: { name: "Me" },
    contacts: { on() {}, get: () => ({ remark: "" }) },
    face: (user) => faces.get(user),
    async details(users) {
      asked.push(users);
      return new Map(users.map((user) => [user, { name: "Asked", status: "" }]));
    },
  };
  const welcome = { user: idOf(1) };
  const on = (event, listener) => Object.assign(listeners, { [event]: listener });
  const names = new NameCache({ state: "online", welcome, people, on }, "test");
  stored.length = 0;
  return {
    names,
    asked,
    reconnect: () => listeners.welcome(welcome),
    push(user, face) {
      faces.set(user, face);
      listeners.faces(new Map([[user, face]]));
    },
    /** Shows these people in a large group, ten times a second. */
    async show(users, ms) {
      for (let passed = 0; passed < ms; passed += 100) {
        for (const user of users) names.get(user, true);
        t.mock.timers.tick(100);
        await new Promise(setImmediate);
      }
    },
  };
}

test("only the faces that do not come are asked for, together", async (t) => {
  const { names, asked, push, show } = connected(t);
  names.expect([ann, bob, cem]);
  await show([me, ann, bob, cem], 1_500);
  push(ann, { name: "Ann" });
  assert.deepEqual(asked, []);
  await show([me, ann, bob, cem], 5_000);
  assert.deepEqual(asked, [[bob, cem]]);
  assert.deepEqual([names.get(me), names.get(ann), names.get(bob)], ["Me", "Ann", "Asked"]);
});

test("a face that comes just before the request leaves is not asked for, but details are", async (t) => {
  const { names, asked, push, show } = connected(t);
  for (const user of [ann, bob]) names.get(user, true);
  names.extras(bob);
  for (const user of [ann, bob]) push(user, { name: "Pushed" });
  await show([ann, bob], 1_000);
  assert.deepEqual(asked, [[bob]]);
});

test("neither ten minutes nor a new connection asks for a pushed face, but its details need a request", async (t) => {
  const { names, asked, push, show, reconnect } = connected(t);
  push(ann, { name: "Ann" });
  t.mock.timers.tick(600_000);
  assert.ok(names.hasReceipts);
  await show([me, ann], 200);
  reconnect();
  await show([me, ann], 200);
  assert.deepEqual(asked, []);
  names.extras(ann);
  await show([], 200);
  assert.deepEqual(asked, [[ann]]);
});

test("faces that the server may no longer push are read again, together", async (t) => {
  const { asked, push, show } = connected(t);
  push(ann, { name: "Ann" });
  push(bob, { name: "Bob" });
  t.mock.timers.tick(3_300_000);
  await show([me, ann, bob], 1_000);
  assert.deepEqual(asked, [[ann, bob]]);
});

test("a new connection reads the names of a small group again, once", async (t) => {
  const { names, asked, show, reconnect } = connected(t);
  for (const connects of [false, false, true, false]) {
    if (connects) reconnect();
    for (const user of [me, ann, bob]) names.get(user);
    await show([], 200);
  }
  assert.deepEqual(asked.map(String), [`${ann},${bob}`, `${ann},${bob}`]);
});

test("pushed faces are stored together, but an erasure at once", (t) => {
  const { push } = connected(t);
  push(ann, { name: "Ann" });
  push(bob, { name: "Bob" });
  assert.equal(stored.length, 0);
  t.mock.timers.tick(60_000);
  assert.match(stored.join(), /Ann.*Bob/);
  push(ann, { name: "", erased: true });
  assert.equal(stored.length, 2);
  assert.doesNotMatch(stored[1], /Ann/);
});
