// Decisions of the app that need no browser: accounts, what is unread, and the texts of errors.
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import test from "node:test";
import { NODE_FILES, plainDescriptors } from "../plain_descriptors.mjs";
import { appModule, require, sdkModule } from "./bundle.mjs";

test("an address changes the account only after a question", async () => {
  const { chooseAccount } = await appModule("account.ts");
  const account = (sub, iss, exp = 1) => ({ subject: sub, token: `e30.${Buffer.from(JSON.stringify({ sub, iss, exp })).toString("base64url")}.x` });
  const [ann, eve] = [{ ...account("ann", "shop"), generation: 2 }, account("eve", "shop")];
  for (const state of ["right", "missing", "wrong"]) {
    for (const other of [eve, { subject: "eve" }, account("ann", "elsewhere")]) {
      assert.deepEqual(chooseAccount(ann, { account: other, state }), { account: ann, question: other });
    }
  }
  const renewed = account("ann", "shop", 2);
  assert.deepEqual(chooseAccount(ann, { account: renewed, state: "missing" }), { account: { ...renewed, generation: 2 } });
  assert.deepEqual(chooseAccount(ann, { account: { subject: "ann" }, state: "missing" }), { account: ann });
  for (const state of ["right", "awaited"]) assert.deepEqual(chooseAccount(undefined, { account: eve, state }), { account: eve });
  const unasked = { account: eve, state: "missing" };
  for (const signIn of [undefined, null, { by: "url" }, { by: "account" }]) assert.deepEqual(chooseAccount(undefined, unasked, signIn), { question: eve });
  assert.deepEqual(chooseAccount(undefined, unasked, { by: "name" }), { account: eve });
  assert.deepEqual(chooseAccount(undefined, { account: { subject: "ann" }, state: "missing" }), { account: { subject: "ann" } });
  assert.deepEqual(chooseAccount(undefined, { account: eve, state: "wrong" }), { question: eve });
});

test("nothing before a join is unread, and threads are unread as the server counts them, or until they were open", async () => {
  const { readOrJoined, unreadThreads } = await appModule("timeline/unread.ts");
  const entries = [{ seq: 7, kind: "message" }, { seq: 8, kind: "join", sender: "bob", subject: "ann" }, { seq: 9, kind: "join", sender: "ann", subject: "cat" }];
  assert.deepEqual([readOrJoined(0, 0, entries, "ann"), readOrJoined(9, 0, entries, "ann"), readOrJoined(0, 3, entries, "dot"), readOrJoined(0, 0, entries, "bob")], [8, 9, 3, 0]);
  const messages = [{ seq: 3, thread: 1 }, { seq: 4, thread: 1 }, { seq: 5, thread: 2 }, { seq: 6 }, { seq: 7, thread: 2, recalled: true }, { seq: 8, thread: 1, sender: "ann" }];
  const all = [...messages, { seq: 9, thread: 6, inThread: true }].map((message) => ({ mentions: [], entry: { header: message }, ...message }));
  const unread = (seen, followed = []) => [...unreadThreads(followed, all, 3, new Map(seen), "ann", () => false).values()].map(({ last }) => last);
  assert.deepEqual([unread([]), unread([[1, 8]]), unread([[1, 3], [2, 5]])], [[4, 5], [5], [4]]);
  assert.deepEqual(unread([[1, 8], [2, 8]], [{ root: 6, unread: 1, lastReply: 9 }, { root: 1, unread: 0, lastReply: 8 }]), [9]);
});

test("the quote of a draft returns after an edit, and only then", async () => {
  const { turnTo } = await appModule("composer/drafts.ts");
  const [reply, edit] = [(seq) => ({ kind: "reply", seq }), (seq) => ({ kind: "edit", seq })];
  const after = (...steps) => [...steps, undefined].reduce((draft, about) => ({ ...draft, ...turnTo(draft, about) }), {}).about;
  assert.deepEqual([after(reply(1), edit(2)), after(reply(1), edit(2), edit(3))], [reply(1), reply(1)]);
  for (const steps of [[reply(1)], [edit(2)], [reply(1), edit(2), reply(3)], [reply(1), edit(2), undefined]]) assert.equal(after(...steps), undefined);
  assert.deepEqual(turnTo({ scheduled: "7", quote: 1 }, undefined).about, reply(1));
});

test("each error code has a text in both languages", async () => {
  const { CODES } = await sdkModule("gen/codes.ts");
  const [{ errorsEn }, { errorsZh }] = [await appModule("texts/errors.ts"), await appModule("texts/errors_zh.ts")];
  assert.deepEqual(Object.values(CODES).map(({ name }) => name).filter((name) => !errorsEn[name] || !errorsZh[name]), []);
});

test("deleted messages in a row share one line, but the first message of a thread stays", async () => {
  const { Rows } = await appModule("timeline/rows.ts");
  /** A letter for each message: written, deleted, or deleted with a thread. A block of rows ends after the second one. */
  const lines = (letters) => {
    const messages = [...letters].map((letter, at) => ({ seq: 510 + at, recalled: letter !== "w", replies: Number(letter === "t"), entry: { kind: "message", seq: 510 + at } }));
    return new Rows().of(messages, [], undefined, []).map(({ count }) => count ?? 1);
  };
  assert.deepEqual(lines("wddw"), [1, 1, 1, 1]);
  assert.deepEqual(lines("dddtddddw"), [3, 1, 4, 1]);
  assert.deepEqual(lines(`w${"d".repeat(5_000)}w`), [1, 5_000, 1]);
});

test("removed spam does not count as rows, so the loading of older messages pauses in it", async () => {
  const { fillsTimeline } = await appModule("timeline/rows.ts");
  const fills = (recalled, replies) => fillsTimeline({ recalled, replies, entry: { kind: "message" } });
  assert.deepEqual([fills(false, 0), fills(true, 1), fills(true, 0)], [true, true, false]);
});

test("a refusal has the operator's words, but not the general English ones of its code", async () => {
  const { forbiddenInWords } = await appModule("texts/refusals.ts");
  const texts = { errors: { forbidden: "Nein." } };
  assert.equal(forbiddenInWords("keine Werbung", texts), "Nein. Keine Werbung");
  assert.equal(forbiddenInWords("your role in the group does not allow this", texts), "Nein.");
});

test("a message that is archived is not called gone", async () => {
  const { knownRefusal } = await appModule("texts/refusals.ts");
  const texts = { refusals: { archived: "Im Archiv." } };
  assert.equal(knownRefusal({ name: "archived", value: "" }, texts), "Im Archiv.");
  assert.equal(knownRefusal(undefined, texts), undefined);
});

test("the app's schema skips the rows of nodes, and the SDK's has them", async () => {
  const { create, fromBinary, toBinary } = require("@bufbuild/protobuf");
  const name = "gen/folkmoot/v1/entry_pb.ts";
  const [sdk, app] = [await sdkModule(name), await sdkModule(name, [plainDescriptors])];
  const read = (kind) => fromBinary(app.RowSchema, toBinary(sdk.RowSchema, create(sdk.RowSchema, { value: { case: kind, value: {} } }))).value.case;
  assert.deepEqual(["part", "sessions", "sweep", "member", "keyTree"].map(read), [undefined, undefined, undefined, "member", "keyTree"]);
  assert.ok(sdk.RowSchema.field.part);
});

test("the app's schema writes and reads each field as the SDK's does", async () => {
  const { create, fromBinary, toBinary, ScalarType } = require("@bufbuild/protobuf");
  const scalars = { STRING: ["", "ä"], BYTES: [new Uint8Array(), Uint8Array.of(1)], BOOL: [false, true] };
  const valuesOf = ({ message, scalar }) => (message ? [create(message)] : scalars[ScalarType[scalar]] ?? (/64/.test(ScalarType[scalar]) ? [0n, 300n] : [0, 300]));
  const compared = new Set();
  const compare = (theirs, ours) => {
    if (compared.has(theirs.name)) return;
    compared.add(theirs.name);
    assert.deepEqual({ ...create(ours) }, { ...create(theirs) });
    for (const field of theirs.fields) {
      const own = ours.fields.find(({ number }) => number === field.number);
      if (own === undefined && (theirs.name === "Row" || field.message?.name === "Creator")) continue;
      for (const value of field.fieldKind === "list" ? [valuesOf(field)] : valuesOf(field)) {
        const made = create(theirs, field.oneof ? { [field.oneof.localName]: { case: field.localName, value } } : { [field.localName]: value });
        const bytes = toBinary(theirs, made);
        assert.deepEqual([toBinary(ours, made), fromBinary(ours, bytes)], [bytes, fromBinary(theirs, bytes)], String(field));
      }
      if (field.message) compare(field.message, own.message);
    }
  };
  // Frames hold the bodies of entries as bytes, so no one file leads to all messages.
  for (const file of readdirSync(new URL("../../client-sdk/web/src/gen/folkmoot/v1", import.meta.url))) {
    if (NODE_FILES.includes(file.replace("_pb.ts", ""))) continue;
    const name = `gen/folkmoot/v1/${file}`;
    const [sdk, app] = await Promise.all([sdkModule(name), sdkModule(name, [plainDescriptors])]);
    for (const [key, schema] of Object.entries(sdk)) if (schema.kind === "message") compare(schema, app[key]);
  }
  assert.ok(compared.size > 200);
});

test("only the cluster that has begun a session ends it, and a node that waits ends nothing", async (t) => {
  const { renewed } = await appModule("account.ts");
  globalThis.localStorage = { getItem: () => null, setItem() {} };
  t.after(() => delete globalThis.localStorage);
  const endingAt = (cluster, status, name) => {
    const answer = (url) => (url === "v1/app" ? Response.json({ cluster }, { status: cluster ? 200 : 502 }) : Response.json({ error: { name } }, { status }));
    const { mock } = t.mock.method(globalThis, "fetch", async (url) => answer(url));
    const account = { subject: "u1", profile: {}, cluster: "ours" };
    return renewed(account, { by: "account" }).catch(({ ending }) => ending).finally(() => mock.restore());
  };
  assert.equal(await endingAt("ours", 401, "signed_out"), "signed out");
  assert.equal(await endingAt("another", 401, "signed_out"), "new server");
  assert.equal(await endingAt("another", 503, "unavailable"), undefined);
  assert.equal(await endingAt(undefined, 401, "signed_out"), undefined, "the node does not say who it is");
});

test("the key in the link of a development node leaves the address, and goes with the request for a token", async (t) => {
  const { renewed, takeFromAddress } = await appModule("account.ts");
  const values = new Map();
  const storage = { getItem: (key) => values.get(key) ?? null, setItem: (key, value) => values.set(key, value), removeItem() {} };
  const location = { pathname: "/", search: "", hash: "#key=0a1b&name=Ann%20Lee&co" };
  const page = { localStorage: storage, sessionStorage: storage, location, history: { replaceState: t.mock.fn() } };
  Object.assign(globalThis, page);
  t.after(() => Object.keys(page).forEach((name) => delete globalThis[name]));
  const { account } = takeFromAddress();
  assert.deepEqual(account, { subject: "Ann Lee&co" });
  assert.equal(page.history.replaceState.mock.calls[0].arguments[2], "/");
  const { mock } = t.mock.method(globalThis, "fetch", async () => Response.json({ token: "t" }));
  await renewed(account, { by: "name" });
  assert.equal(mock.calls[0].arguments[1].headers.authorization, "Bearer 0a1b");
});
