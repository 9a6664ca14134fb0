import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { pathToFileURL } from "node:url";
import { create, toBinary } from "@bufbuild/protobuf";
import { follows, genesis, readEntry } from "../src/entry.ts";
import {
  Cipher, ContentSchema, EntryHeaderSchema, Kind, SealedEntrySchema,
} from "../src/gen/folkmoot/v1/entry_pb.ts";
import {
  base32Decode, base32Encode, clientMsgIdText, groupIdBytes, groupIdText, hex, hlcMillis, messageIdBytes,
  messageIdText, newClientMsgId, userIdBytes, userIdText,
} from "../src/ids.ts";

// From the wire crate: ids, and a log of three entries, of which the second is erased.
interface Vectors {
  ids: { kind: string; text: string; bytes: string }[];
  log: {
    cluster: string; group: string; genesis: string;
    entries: { header: string; salt: string; body: string; bodyHash: string; chain: string }[];
  };
}
const vectors = JSON.parse(readFileSync("test/vectors.json", "utf8")) as Vectors;
const unhex = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, "hex"));

test("ids have the same text as in the wire crate", () => {
  assert.ok(vectors.ids.length >= 15);
  for (const { kind, text, bytes } of vectors.ids) {
    const id = unhex(bytes);
    if (kind === "user") {
      assert.equal(userIdText(id), text);
      assert.equal(hex(userIdBytes(text)), bytes);
      assert.throws(() => groupIdBytes(text), /not a group id/);
    } else if (kind === "group") {
      assert.equal(groupIdText(id), text);
      assert.equal(hex(groupIdBytes(text)), bytes);
      assert.throws(() => userIdBytes(text), /not a user id/);
    } else if (kind === "message") {
      assert.equal(messageIdText(id), text);
      assert.equal(hex(messageIdBytes(text)), bytes);
    } else {
      assert.equal(clientMsgIdText(id), text);
    }
  }
});

test("each id has only one text", () => {
  assert.equal(base32Decode("zz", 1), undefined, "extra bits");
  assert.deepEqual(base32Decode(base32Encode(Uint8Array.of(255)), 1), Uint8Array.of(255));
  const good = vectors.ids[0]?.text as string;
  for (const bad of ["", "u", good.toUpperCase(), `${good}0`, good.slice(0, -1), `x${good.slice(1)}`, `${good.slice(0, -1)}u`]) {
    assert.throws(() => userIdBytes(bad), TypeError, bad);
  }
  assert.throws(() => userIdText(new Uint8Array(15)), TypeError);
  assert.throws(() => messageIdBytes("m0"), TypeError);
});

test("a client message id is the server's stamp, big endian, and 8 random bytes", () => {
  const id = newClientMsgId(0x0102030405060708n);
  assert.equal(hex(id.subarray(0, 8)), "0102030405060708");
  assert.equal(id.length, 16);
  assert.notEqual(hex(id), hex(newClientMsgId(0x0102030405060708n)));
  assert.equal(hlcMillis((1_700_000_000_123n << 16n) | 9n), 1_700_000_000_123);
});

test("the chain values are the same as in the wire crate, also for an erased entry", () => {
  const { cluster, group, genesis: start, entries } = vectors.log;
  let chain = genesis(unhex(cluster), groupIdBytes(group));
  assert.equal(hex(chain), start);
  for (const entry of entries) {
    const sealed = create(SealedEntrySchema, {
      header: unhex(entry.header), salt: unhex(entry.salt), body: unhex(entry.body),
      bodyHash: unhex(entry.bodyHash), chain: unhex(entry.chain),
    });
    assert.ok(follows(sealed, chain));
    assert.ok(!follows(sealed, unhex("00".repeat(32))));
    assert.ok(!follows({ ...sealed, header: sealed.header.subarray(1) }, chain));
    chain = sealed.chain;
  }
});

test("an encrypted entry has no text", () => {
  const said = { seq: 1n, kind: Kind.MESSAGE, cipher: Cipher.MLS };
  const header = toBinary(EntryHeaderSchema, create(EntryHeaderSchema, said));
  const body = toBinary(ContentSchema, create(ContentSchema, { text: "hidden" }));
  assert.equal(readEntry(create(SealedEntrySchema, { header, body })).text, "");
});

test("React Native gets device ids before its first client", async (t) => {
  // No other test has given this copy a generator.
  const { newDevice } = (await import(pathToFileURL("dist/react-native.js").href)) as { newDevice(): bigint };
  t.mock.getter(globalThis, "crypto", () => undefined);
  assert.notEqual(newDevice(), newDevice());
});
