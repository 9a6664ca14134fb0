import assert from "node:assert/strict";
import test from "node:test";
import { Code } from "../src/errors.ts";
import { ANN, BOB, GROUP, until, world } from "./support/harness.ts";

test("the client watches the same users after a reconnect, and shows no user as online before it", async () => {
  const w = world();
  w.log.is(BOB, true);
  const group = w.connect().group(GROUP);
  const seen: number[] = [];
  group.on("presence", (people) => seen.push(people.size));
  group.presence.watch([BOB]);
  await until(() => seen.length === 1, "bob");
  w.network.cut();
  // Count the events instead of polling: the client may reconnect at once.
  await until(() => seen.length === 3, "no user, and then bob again");
  assert.deepEqual(seen, [1, 0, 1]);
  assert.equal(w.edge.requests.filter((request) => request === "watchPresence").length, 2);
  w.close();
});

test("watching the same users again sends no request", async () => {
  const w = world();
  const group = w.connect().group(GROUP);
  await until(() => group.tip !== undefined, "the head");
  for (let again = 0; again < 3; again++) group.presence.watch([BOB, ANN, BOB]);
  await group.presence.typing();
  await group.presence.stopped();
  assert.equal(w.edge.requests.filter((request) => request === "watchPresence").length, 1);
  assert.equal(w.edge.requests.filter((request) => request === "typing").length, 2);
  w.close();
});

test("a session in which nobody was watched gets no request to watch nobody", async () => {
  const w = world();
  const client = w.connect();
  const group = client.group(GROUP);
  for (const users of [[BOB], []]) group.presence.watch(users);
  await until(() => group.tip !== undefined, "the head");
  client.people.watch([]);
  await group.presence.typing();
  assert.ok(!w.edge.requests.includes("watchPresence"));
  w.close();
});

test("the client repeats the request if the server is busy", async () => {
  const w = world();
  w.log.is(BOB, true);
  w.edge.refuse = { watchPresence: [Code.Busy, Code.Unavailable] };
  const group = w.connect().group(GROUP);
  group.presence.watch([BOB]);
  await until(() => group.presence.people.size === 1, "bob");
  w.close();
});
