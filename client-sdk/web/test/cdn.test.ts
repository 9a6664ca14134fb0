/** Whatever a CDN answers, the user gets the right file. */
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import test, { type TestContext } from "node:test";
import { CDN_PART_MS } from "../src/cdn_part.ts";
import { CDN_PAUSE_MS } from "../src/limits.ts";
import { Media, MediaKeys } from "../src/media.ts";

const FILE = "one two three!";
const PART = 4;
const ADDRESS = "https://files.example.org/video";
const OFFER_TYPE = "application/vnd.folkmoot.cdn+json";

const partAt = (from: number): string => FILE.slice(from, from + PART);
const right = (from: number): Response => new Response(partAt(from), { status: 206 });

/** A client of a node with this CDN, or without one. */
function start(t: TestContext, cdn?: (from: number) => Response) {
  t.mock.timers.enable({ apis: ["setTimeout", "Date"] });
  const atCdn: RequestInit[] = [];
  const atNode: string[] = [];
  t.mock.method(globalThis, "fetch", async (url: string, request: RequestInit) => {
    const headers = new Headers(request.headers);
    const from = Number(headers.get("range")?.match(/\d+/)?.[0] ?? 0);
    if (url === ADDRESS && cdn !== undefined) {
      atCdn.push(request);
      const { body, status } = cdn(from);
      const signal = request.signal as AbortSignal;
      return new Response(body?.pipeThrough(new TransformStream(), { signal }), { status });
    }
    atNode.push(url);
    if (url === "/key") return new Response("key", { headers: cdn === undefined ? [] : [["folkmoot-cdn", "1"]] });
    if (cdn === undefined || !headers.has("accept")) {
      return new Response(FILE.slice(from), { status: from > 0 ? 206 : 200, headers: { "content-type": "video/mp4" } });
    }
    const hashes = [from, from + PART].map((at) => createHash("sha256").update(partAt(at)).digest("base64url"));
    const offer = { url: ADDRESS, type: "video/mp4", size: FILE.length, part: PART, hashes };
    return new Response(JSON.stringify(offer), { headers: { "content-type": OFFER_TYPE } });
  });
  const media = new Media("tea", new MediaKeys({ base: () => "", token: async () => "secret", random: () => 0.5 }));
  const read = async (): Promise<void> => {
    const file = await media.read("video");
    assert.deepEqual([await file.text(), file.type], [FILE, "video/mp4"]);
  };
  return { media, read, atCdn, atNode };
}

test("without a CDN, a client makes no further request", async (t) => {
  const { media, read, atNode } = start(t);
  await read();
  assert.equal(await media.cdnUrl("video"), undefined);
  assert.equal(await media.url("video"), "/tea/video?key=key");
  assert.deepEqual(atNode, ["/tea/video", "/key"]);
});

test("all parts come from a CDN that works, and it gets no credentials", async (t) => {
  const { media, read, atCdn } = start(t, right);
  await read();
  assert.equal(atCdn.length, 4);
  assert.equal(await media.cdnUrl("video"), ADDRESS);
  for (const { headers, credentials } of atCdn) {
    assert.deepEqual([Object.keys(headers ?? {}), credentials], [["range"], "omit"]);
  }
});

const WRONG: Record<string, (t: TestContext) => Response> = {
  "sends another file": () => new Response("four", { status: 206 }),
  "sends too little": () => new Response("on", { status: 206 }),
  "ignores the range": () => new Response(FILE),
  "sends an error page with status 200": () => new Response("<h1>Try again later</h1>"),
  "sends an error": () => new Response("", { status: 503 }),
  "drops the headers for CORS": () => {
    throw new TypeError("Failed to fetch");
  },
  hangs: (t) => {
    setImmediate(() => t.mock.timers.tick(CDN_PART_MS));
    return new Response(new ReadableStream());
  },
};

for (const [what, wrong] of Object.entries(WRONG)) {
  test(`the node takes over for a while if the CDN ${what}`, async (t) => {
    const { read, atCdn } = start(t, (from) => (from === PART ? wrong(t) : right(from)));
    await read();
    await read();
    assert.equal(atCdn.length, 2);
    t.mock.timers.tick(CDN_PAUSE_MS);
    await read();
    assert.equal(atCdn.length, 4);
  });

  test(`a player gets no address at a CDN that ${what}`, async (t) => {
    const { media } = start(t, () => wrong(t));
    assert.equal(await media.cdnUrl("video"), undefined);
  });
}

test("a download that the user stops does not count against the CDN", async (t) => {
  const stop = new AbortController();
  const { media, read, atCdn } = start(t, (from) => {
    stop.abort();
    return right(from);
  });
  await assert.rejects(media.read("video", stop.signal), /aborted/);
  await read();
  assert.equal(atCdn.length, 1 + 4);
});
