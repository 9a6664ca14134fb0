import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { create, toBinary } from "@bufbuild/protobuf";
import { readEntry, type Entry } from "../src/entry.ts";
import { ContentSchema, Kind } from "../src/gen/folkmoot/v1/entry_pb.ts";
import { findIn, parseQuery, searchForm, tokens } from "../src/search.ts";
import { BrowserStore } from "../src/store/browser.ts";
import type { Said } from "./support/fake_cluster.ts";
import { BOB, world } from "./support/harness.ts";

function entryOf(said: Partial<Said>): Entry {
  const { log } = world();
  log.append({ sender: BOB, nick: "bob", ...said });
  return readEntry(log.entries.at(-1)!);
}

const find = (said: Partial<Said>, query: string) => findIn(entryOf(said), parseQuery(searchForm(query)));

test("a search finds the same as a node and the Rust SDK", () => {
  const vectors = JSON.parse(readFileSync("test/search_vectors.json", "utf8")) as { text: string; query: string; found: boolean; rank?: number; words?: string[] }[];
  for (const { text, query, found, rank, words } of vectors) assert.deepEqual(find({ text }, query), found ? { rank, words } : undefined, `${query} in ${text}`);
});

test("punctuation is no word, and a long query has only exact hits", () => {
  for (const query of ["?!", '""', ".".repeat(1_000)]) assert.ok(parseQuery(query).isEmpty, query);
  const long = "meeting ".repeat(125);
  assert.deepEqual([find({ text: "meeting" }, long)?.rank, find({ text: "meetings" }, long)], [0, undefined]);
});

test("an engine without a dictionary finds the same, but cannot rank by it", (t) => {
  const rank = () => find({ text: "今年假期" }, "年假")?.rank;
  assert.equal(rank(), 4);
  t.mock.property(Intl as { Segmenter: unknown }, "Segmenter", undefined);
  assert.equal(rank(), 0);
});

test("spaces between quotes divide no tokens", () => {
  assert.deepEqual(tokens('a  from:“b c” 27" screen'), ["a", "from:“b c”", '27"', "screen"]);
});

test("a search finds file names, and neither joins nor new nicks", () => {
  const content = create(ContentSchema, { text: "a file", fallback: true, attachments: [{ object: new Uint8Array(20), name: "Menü.pdf" }] });
  assert.ok(find({ body: toBinary(ContentSchema, content) }, "menu.pdf"));
  assert.ok(!find({ kind: Kind.JOIN }, "bob"));
  assert.ok(!find({ kind: Kind.RENAME, text: "robert" }, "robert"));
});

test("outside of browsers, a store says what works there, and the client works without it", async () => {
  const w = world();
  const store = new BrowserStore();
  await w.connect({ store }).ready;
  assert.match(store.problem ?? "", /in Node\.js, leave out `store`/);
  w.close();
});
