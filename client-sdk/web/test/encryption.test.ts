/** The parts of the encryption that need no node. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import test from "node:test";
import { create } from "@bufbuild/protobuf";
import { CheckedPage } from "../src/encryption/checked_page.ts";
import { openFile, sealFile, transform } from "../src/encryption/files.ts";
import { keyCheck } from "../src/encryption/keyring.ts";
import { withoutLocation } from "../src/encryption/places.ts";
import { Vault } from "../src/encryption/vault.ts";
import { Code, FolkmootError } from "../src/errors.ts";
import { ClientFrameSchema } from "../src/gen/folkmoot/v1/client_pb.ts";
import { SealedEntrySchema } from "../src/gen/folkmoot/v1/entry_pb.ts";
import { KeysChangedSchema } from "../src/gen/folkmoot/v1/keys_pb.ts";
import { groupIdBytes, selfGroupBytes, userIdBytes } from "../src/ids.ts";
import type { Request } from "../src/session.ts";
import { bareOutbox } from "./support/bare_outbox.ts";
import { encryption, MemoryKeys } from "./support/devices.ts";
import { ANN, eventually, GROUP, until, world } from "./support/harness.ts";

const bytesOf = async (file: Blob): Promise<Buffer> => Buffer.from(await file.arrayBuffer());
const latin = (text: string): Blob => new Blob([Buffer.from(text, "latin1")]);
const cleaned = async (text: string): Promise<string> =>
  (await bytesOf(await withoutLocation(latin(text)))).toString("latin1");

test("files and key checks are those of the Rust core", async () => {
  const vectors = JSON.parse(readFileSync("../keys/vectors.json", "utf8"));
  const key = Buffer.from(vectors.key, "hex");
  assert.equal(keyCheck(key), BigInt(`0x${vectors.check}`));
  const [file] = await transform("encrypt", key, latin("hello"));
  assert.equal((await bytesOf(file)).toString("hex"), vectors.file);
  // The tag differs, because this piece is longer.
  const [long] = await transform(
    "encrypt",
    key,
    new Blob([new Uint8Array(258 * 65_536), "hello", new Uint8Array(65_536)]),
  );
  assert.equal((await bytesOf(long.slice(258 * 65_552))).toString("hex", 0, 5), vectors.piece258.slice(0, 10));
});

test("a file opens at each size, and not if it is cut, reordered or replaced by a member", async () => {
  for (const size of [0, 1, 65_536, 65_537, 3 * 65_536]) {
    const plain = Buffer.alloc(size, "abc");
    const { file, attachment } = await sealFile(new Blob([plain]), "a.svg", "image/svg+xml");
    const { object } = attachment("f");
    assert.throws(() => attachment(object), { name: "protocol" }, "an id with a key of the node's choice");
    const opened = await openFile(file, object);
    assert.deepEqual([opened.type, await bytesOf(opened)], ["application/octet-stream", plain]);
    const [replaced] = await transform("encrypt", Buffer.from(object.split("#")[1] ?? "", "hex"), latin("other"));
    const [first, rest] = [file.slice(0, 65_552), file.slice(65_552)];
    for (const wrong of [replaced, new Blob([]), ...(rest.size > 0 ? [first, new Blob([rest, first])] : [])]) {
      await assert.rejects(openFile(wrong, object), { name: "damaged" });
    }
  }
});

test("the record of a checked page opens only for the same device, conversation and entries", async () => {
  const values = new Map<string, Uint8Array | undefined>();
  // All conversations get the same record.
  const keys = {
    get: () => values.get(""),
    set: (_: string, value?: Uint8Array) => values.set("", value),
    names: () => [],
  };
  const vault = new Vault({ keys, token: "" });
  const [own, proof] = [randomBytes(99), Uint8Array.of(1, 2, 3)];
  const entries = [1, 2].map((byte) =>
    create(SealedEntrySchema, { header: Uint8Array.of(byte), body: randomBytes(9) }),
  );
  const results = [undefined, { key: new Uint8Array(32), proof, content: proof.slice(1), keepMs: 7 }];
  await new CheckedPage(vault, own, "a", entries).write(results);
  assert.deepEqual(await new CheckedPage(vault, own, "a", entries).read(), results);
  const others = ["header", "body", "bodyHash"].map((part) => entries.map((entry) => ({ ...entry, [part]: proof })));
  for (const page of [
    new CheckedPage(vault, randomBytes(99), "a", entries),
    new CheckedPage(vault, own, "b", entries),
    ...[entries.slice(1), ...others].map((other) => new CheckedPage(vault, own, "a", other)),
  ]) {
    assert.deepEqual(await page.read(), []);
  }
});

test("photos and videos lose their place, and keep their orientation and content", async () => {
  const orientation = "\x01\x12\0\x03\0\0\0\x01\0\x06\0\0";
  const gps = `\0\x01\0\x02\0\x05\0\0\0\x03\0\0\0\x38\0\0\0\0${"PLACE...".repeat(3)}`;
  const exif = `Exif\0\0MM\0*\0\0\0\b\0\x02${orientation}\x88\x25\0\x04\0\0\0\x01\0\0\0\x26\0\0\0\0${gps}`;
  const box = (name: string, content: string) => `\0\0\0${String.fromCharCode(8 + content.length)}${name}${content}`;
  const video =
    box("ftyp", "isom") + box("mdat", "PIXELS") + box("moov", box("mvhd", orientation) + box("udta", "PLACE"));
  const pictures = ["\xff\xd8\xff\xe1..", "RIFF....WEBP", "....ftypheic"].map(
    (start) => `${start}${exif}<rdf:RDF>PLACE</rdf:RDF>${video}`,
  );
  for (const file of [video, ...pictures]) {
    const clean = await cleaned(file);
    assert.deepEqual(
      [clean.length, ...["PLACE", "PIXELS", orientation].map((part) => clean.includes(part))],
      [file.length, false, true, true],
    );
    for (let end = 0; end < file.length; end += 7) assert.equal((await cleaned(file.slice(0, end))).length, end);
  }
  const [png, pixels] = ["\x89PNG\r\n\x1a\n", "\0\0\0\x06IDATPIXELS...."];
  assert.equal(await cleaned(`${png}\0\0\0\x05eXIfPLACE....${pixels}`), png + pixels);
  assert.equal(await cleaned(`%PDF${exif}`), `%PDF${exif}`);
});

test("without the option, no request for an encrypted conversation leaves", async () => {
  const w = world();
  const client = w.connect();
  await client.ready;
  const id = `e${GROUP.slice(1)}`;
  const requests = ClientFrameSchema.fields.flatMap(({ localName, message }) =>
    message?.field.group ? [{ case: localName, value: create(message, { group: groupIdBytes(id) }) } as Request] : [],
  );
  assert.ok(requests.length > 40);
  // A service worker asks about a call without keys.
  for (const request of requests.filter((one) => one.case !== "getCall"))
    await assert.rejects(client.request(request, "ok"), { name: "no_encryption" });
  await assert.rejects(client.createGroup({ name: "a", nick: "a", encrypted: true }), { name: "no_encryption" });
  assert.throws(() => w.connect({ encryption: () => Promise.reject() }), /needs a `store` or `keys`/);
  w.close();
});

test("the keys in Welcome save a request, unless they have changed or the node is older", async (t) => {
  const { edge, network, connect, close } = world();
  t.after(close);
  const keys = await connect({ encryption, keys: new MemoryKeys() }).encryption();
  /** The requests for the keys until the device has compared them again. */
  const askedAfter = async (act: () => void): Promise<number> => {
    let isCompared = false;
    const stop = keys.on("change", () => {
      isCompared = true;
    });
    act();
    await eventually(() => isCompared, "the comparison");
    stop();
    return edge.requests.splice(0).filter((request) => request === "getOwnKeys").length;
  };
  await eventually(() => keys.state === "none", "the first comparison");
  assert.equal(await askedAfter(() => network.cut()), 0);
  const value = create(KeysChangedSchema, { group: selfGroupBytes(userIdBytes(ANN)) });
  assert.equal(await askedAfter(() => network.push({ case: "keysChanged", value })), 1);
  edge.isOlder = true;
  assert.equal(await askedAfter(() => network.cut()), 1);
});

test("messages that a cut-off region had accepted are sent again, in order, if their key is refused", async () => {
  const sent: string[] = [];
  const { outbox, send, connect } = bareOutbox(async (_, record) => ({
    accepted: "text" in record && sent.push(record.text) <= 2,
    seq: sent.length,
  }));
  connect();
  const items = ["one", "two"].map(send);
  await until(() => items.every(({ state }) => state === "accepted"), "both are accepted");
  for (const { clientMsgId = new Uint8Array() } of items)
    outbox.settled(GROUP, clientMsgId, FolkmootError.of(Code.OldKey));
  assert.deepEqual(await Promise.all(items.map(({ done }) => done)), [3, 4]);
  assert.deepEqual(sent, ["one", "two", "one", "two"]);
});
