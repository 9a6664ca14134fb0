/** Uploads and downloads leave connections for the session. */
import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { TRANSFERS_AT_ONCE, UPLOAD_TRIES } from "../src/limits.ts";
import { Media, MediaKeys } from "../src/media.ts";
import { range, until } from "./support/harness.ts";

/** The files of two groups of a client, at a node that answers only when the test says so. */
function slowNode(t: TestContext) {
  const requests: { path: string; answer(response: Response): void }[] = [];
  t.mock.method(
    globalThis,
    "fetch",
    (path: string, { signal }: RequestInit) =>
      new Promise((answer, reject) => {
        requests.push({ path, answer });
        signal?.addEventListener("abort", () => reject(new Error("aborted")));
      }),
  );
  const keys = new MediaKeys({ base: () => "", token: async () => "token", random: () => 0.5 });
  const paths = async (): Promise<string[]> => {
    await new Promise((resolve) => setImmediate(resolve));
    return requests.map(({ path }) => path);
  };
  return { requests, paths, tea: new Media("tea", keys), cake: new Media("cake", keys) };
}

test("the transfers of all groups share a limit, and each end lets the next one begin", async (t) => {
  const { requests, paths, tea, cake } = slowNode(t);
  const reads = range(1, TRANSFERS_AT_ONCE).map((number) => tea.read(`${number}`));
  const upload = cake.upload(new Blob(["photo"]));
  t.after(() => upload.cancel());
  void cake.read("last");
  assert.equal((await paths()).length, TRANSFERS_AT_ONCE);

  requests[0]?.answer(new Response("file"));
  await reads[0];
  assert.deepEqual((await paths()).slice(TRANSFERS_AT_ONCE), ["/cake"]);
  requests[1]?.answer(new Response("", { status: 500 }));
  await assert.rejects(async () => reads[1], /status 500/);
  assert.deepEqual((await paths()).slice(TRANSFERS_AT_ONCE), ["/cake", "/cake/last"]);

  void tea.url("picture");
  await until(() => requests.at(-1)?.path === "/key", "the key, which does not wait");
});

test("a transfer that is stopped gives up its turn, or its place in the queue", async (t) => {
  const { paths, tea } = slowNode(t);
  const uploads = range(1, TRANSFERS_AT_ONCE).map(() => tea.upload(new Blob(["video"])));
  t.after(() => {
    for (const upload of uploads) upload.cancel();
  });
  const stop = new AbortController();
  const stopped = tea.read("stopped", stop.signal);
  void tea.read("next");
  stop.abort();
  await assert.rejects(stopped, /aborted/);
  await assert.rejects(tea.read("late", stop.signal), /aborted/);
  assert.equal((await paths()).length, TRANSFERS_AT_ONCE);

  uploads[0]?.pause();
  assert.deepEqual((await paths()).slice(TRANSFERS_AT_ONCE), ["/tea/next"]);
});

test("a new token changes the addresses of a visitor, and not those of a user", async (t) => {
  let [holder, token] = ["", ""];
  t.mock.method(globalThis, "fetch", async () => new Response(`${holder}.${token}`));
  for (const [who, key] of [
    ["visitor", "visitor.new"],
    ["user", "user.old"],
  ] as const) {
    [holder, token] = [who, "old"];
    const tea = new Media("tea", new MediaKeys({ base: () => "", token: async () => token, random: () => 0.5 }));
    assert.equal(await tea.url("picture"), `/tea/picture?key=${who}.old`);
    token = "new";
    assert.equal(await tea.url("picture"), `/tea/picture?key=${key}`);
  }
});

test("an outage uses up no tries of an upload", async (t) => {
  const outage = 2 * UPLOAD_TRIES;
  let requests = 0;
  t.mock.method(globalThis, "fetch", async () => {
    if (++requests <= outage) throw new TypeError("fetch failed");
    return new Response("", { status: 503 });
  });
  const tea = new Media("tea", new MediaKeys({ base: () => "", token: async () => "token", random: () => 0 }));
  await assert.rejects(tea.upload(new Blob(["photo"])).done, /status 503/);
  assert.equal(requests, outage + UPLOAD_TRIES + 1);
});
