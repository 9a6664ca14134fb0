import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { create, toBinary } from "@bufbuild/protobuf";
import { readEntry, type Entry } from "../src/entry.ts";
import { ContentSchema, Kind } from "../src/gen/folkmoot/v1/entry_pb.ts";
import { contains, searchForm } from "../src/search.ts";
import { BrowserStore } from "../src/store/browser.ts";
import type { Said } from "./support/fake_cluster.ts";
import { BOB, world } from "./support/harness.ts";

function entryOf(said: Partial<Said>): Entry {
  const { log } = world();
  log.append({ sender: BOB, nick: "bob", ...said });
  return readEntry(log.entries.at(-1)!);
}

test("a search ignores case, accents and normal forms, as in the Rust SDK", () => {
  const vectors = JSON.parse(readFileSync("test/search_vectors.json", "utf8")) as { text: string; query: string; found: boolean }[];
  for (const { text, query, found } of vectors) assert.equal(contains(entryOf({ text }), searchForm(query)), found, `${query} in ${text}`);
});

test("a search finds file names, and neither joins nor new nicks", () => {
  const content = create(ContentSchema, { text: "a file", fallback: true, attachments: [{ object: new Uint8Array(20), name: "Menü.pdf" }] });
  assert.ok(contains(entryOf({ body: toBinary(ContentSchema, content) }), "menu.pdf"));
  assert.ok(!contains(entryOf({ kind: Kind.JOIN }), "bob"));
  assert.ok(!contains(entryOf({ kind: Kind.RENAME, text: "robert" }), "robert"));
});

test("outside of browsers, a store says what works there, and the client works without it", async () => {
  const w = world();
  const store = new BrowserStore();
  await w.connect({ store }).ready;
  assert.match(store.problem ?? "", /in Node\.js, leave out `store`/);
  w.close();
});
