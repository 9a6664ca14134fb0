import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { Code } from "../src/errors.ts";
import type { SetPush } from "../src/gen/folkmoot/v1/push_pb.ts";
import { Push } from "../src/push.ts";
import { newPushKey, openPush } from "../src/push_key.ts";
import type { Session } from "../src/session.ts";

interface Vector { name: string; sealed: string; content: Record<string, unknown> }
const vectors = JSON.parse(readFileSync("test/push_vectors.json", "utf8")) as { key: string; opens: Vector[]; refuses: Vector[] };
const key = new Uint8Array(Buffer.from(vectors.key, "base64"));
const withValues = (object: object = {}) => Object.fromEntries(Object.entries(object).filter(([, value]) => value != null));

test("a sealed push opens as the vectors say", () => {
  for (const { name, sealed, content: { at_ms: atMs, ...content } } of vectors.opens) {
    assert.deepEqual(withValues(openPush(key, sealed)), withValues({ ...content, atMs }), name);
  }
  for (const { name, sealed } of vectors.refuses) assert.equal(openPush(key, sealed), undefined, name);
  assert.equal(openPush(new Uint8Array(3), vectors.opens[0]!.sealed), undefined);
});

test("a phone registers with a key, or accepts that it has none", async () => {
  const sent: SetPush[] = [];
  const session = { request: async ({ value }: { value: SetPush }) => sent.push(value) } as unknown as Session;
  const push = new Push(() => session);
  const settings = { key: newPushKey(), app: "org.example.tea", sandbox: true };
  await assert.rejects(push.register({ apns: "beef" }, { key: new Uint8Array(0) }), { code: Code.Invalid });
  await assert.rejects(push.register({ fcm: "phone" }), { code: Code.Invalid, message: /reads names and texts/ });
  assert.equal(sent.length, 0);
  await push.register({ apns: "beef" }, settings);
  const { key, app, sandbox } = sent[0]!.target!;
  assert.deepEqual({ key, app, sandbox }, settings);
  assert.equal(key.length, 32);
  await push.register({ fcm: "phone" }, { unencrypted: true });
  assert.equal(sent.length, 2);
});

test("the token for calls goes with the ordinary one", async () => {
  const sent: SetPush[] = [];
  const session = { request: async ({ value }: { value: SetPush }) => sent.push(value) } as unknown as Session;
  await new Push(() => session).register({ apns: "beef" }, { call: "cafe", unencrypted: true });
  assert.deepEqual(sent.map(({ target }) => [target?.service.value, target?.call]), [["beef", "cafe"]]);
});
