/** What keeps a sealed call sealed: the answer, the transform, and the watch over its key. */
import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { setImmediate as turn } from "node:timers/promises";
import { create } from "@bufbuild/protobuf";
import { safeAnswer } from "../src/calls/answer.ts";
import { Link } from "../src/calls/link.ts";
import { Sealer } from "../src/calls/sealer.ts";
import { CallKeys } from "../src/encryption/call_keys.ts";
import { Chosen } from "../src/encryption/chosen.ts";
import { Timers } from "../src/encryption/timers.ts";
import { Trees } from "../src/encryption/trees.ts";
import { nameOf, Vault } from "../src/encryption/vault.ts";
import { encryptionError } from "../src/errors.ts";
import { GroupKeysValueSchema } from "../src/gen/folkmoot/v1/keys_pb.ts";
import { BOB, GROUP } from "./support/harness.ts";

const sdp = (...lines: string[]): string => `v=0\r\n${lines.join("\r\n")}\r\n`;
const OFFER = sdp("m=audio 9", "a=sendonly", "m=audio 9", "a=recvonly", "m=video 9", "a=recvonly");
const answerWith = (...voice: string[]): string =>
  sdp("m=audio 9", "a=recvonly", "m=audio 9", ...voice, "m=video 9", "a=sendonly", "a=ssrc:3 cname:a");

test("the answer of a sealed call names no stream of a voice", () => {
  const named = answerWith("a=ssrc-group:FID 1 2", "a=sendonly", "a=ssrc:1 cname:a");
  for (const answer of [named, named.replaceAll("\r", "")])
    assert.equal(safeAnswer(OFFER, answer), answerWith("a=sendonly"));
});

test("an answer is refused if it leaves a place for a voice unused, or has other tracks", () => {
  for (const voice of [
    [],
    ["a=inactive"],
    ["a=sendrecv"],
    ["a=sendonly", "a=inactive:x"],
    ["a=sendonly", "a=x\ra=inactive"],
    ["a=x\u2028a=sendonly"],
    ["a=sendonly", "m=audio 9", "a=sendonly"],
  ])
    assert.throws(() => safeAnswer(OFFER, answerWith(...voice)), /its answer/, voice.join());
});

test("a WebRTC library whose tracks have no transform makes no connection", () => {
  let isClosed = false;
  class RTCPeerConnection {
    addTransceiver = () => ({ sender: {}, receiver: {} });
    close(): void {
      isClosed = true;
    }
  }
  const link = () => new Link({ RTCPeerConnection }, { opened() {}, received() {} }, Sealer.prototype);
  assert.throws(link, { name: "cannot_seal" });
  assert.ok(isClosed);
});

test("Safari before 17.2 sends its camera in one layer if the call is sealed", (t) => {
  const before = Object.getOwnPropertyDescriptor(globalThis, "navigator");
  t.after(() => {
    if (before === undefined) Reflect.deleteProperty(globalThis, "navigator");
    else Object.defineProperty(globalThis, "navigator", before);
  });
  const layersOf = (userAgent: string, sealer?: Sealer): number | undefined => {
    Object.defineProperty(globalThis, "navigator", { value: { userAgent }, configurable: true });
    const layers: (number | undefined)[] = [];
    class RTCPeerConnection extends EventTarget {
      addTransceiver(_: string, { sendEncodings }: RTCRtpTransceiverInit): object {
        layers.push(sendEncodings?.length);
        return { sender: {}, receiver: {} };
      }
      createDataChannel = () => new EventTarget();
      close(): void {}
    }
    new Link({ RTCPeerConnection }, { opened() {}, received() {} }, sealer).close();
    return layers[1];
  };
  const sealer = { attach() {} } as unknown as Sealer;
  for (const [userAgent, layers] of [
    ["(Macintosh; Intel Mac OS X 10_15_7) Version/16.4 Safari/605.1.15", 1],
    ["(iPhone; CPU iPhone OS 17_1_2 like Mac OS X) CriOS/120.0 Safari/604.1", 1],
    ["(iPad; CPU OS 17_2 like Mac OS X) Version/17.2 Safari/604.1", 3],
    ["(Linux; Android 14; wv) Version/4.0 Chrome/120.0 Safari/537.36", 3],
  ] as const) {
    assert.equal(layersOf(userAgent, sealer), layers, userAgent);
    assert.equal(layersOf(userAgent), 3);
  }
});

const CALL_SEQ = 10;

/** A call whose fetches of the key last until the test ends them with `bring`. */
function slowCall(t: TestContext) {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const home = create(GroupKeysValueSchema, { number: 2n, oldest: 2n, check: 2n });
  const forward = async () => ({ case: "groupKeys", value: { value: home } });
  const context = { host: { options: {}, session: () => ({ forward }) }, timers: new Timers(() => {}) } as never;
  const fetches: ((key: object) => void)[] = [];
  const trees = {
    update: async () => ({ access: "ready" }),
    checkedKey: () => new Promise((resolve) => fetches.push(resolve)),
  };
  const scene = { sends: false };
  const hooks = { key: ({ sends }: { sends: boolean }) => Object.assign(scene, { sends }), failed: assert.fail };
  new CallKeys(context, trees as never).watch(GROUP, CALL_SEQ, hooks);
  const wait = async (ms: number): Promise<void> => {
    for (let round = 0; round < 5; round++) {
      t.mock.timers.tick(ms);
      await turn();
    }
  };
  const bring = async (number: number): Promise<[sends: boolean, fetches: number]> => {
    fetches.at(-1)?.({ number, key: new Uint8Array(32), check: BigInt(number) });
    await wait(1);
    return [scene.sends, fetches.length];
  };
  return { home, wait, bring };
}

test("a slow device sends with the first key that it fetches, however often it has asked the home meanwhile", async (t) => {
  const { wait, bring } = slowCall(t);
  await wait(5_000);
  assert.deepEqual(await bring(2), [true, 1]);
});

test("a key that was retired during its fetch is not used, and the next one is fetched at once", async (t) => {
  const { home, wait, bring } = slowCall(t);
  await wait(1);
  Object.assign(home, { number: 3n, oldest: 3n, check: 3n });
  await wait(5_000);
  assert.deepEqual(await bring(2), [false, 2]);
  assert.deepEqual(await bring(3), [true, 2]);
});

/** A call that sends. Its home fails the requests in `failing`, never answers a rekey, and the core takes `step`. */
async function sendingCall(t: TestContext, lastLeave = 0) {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const scene = { sends: false, failing: [] as string[], step: { kind: "ready" } as object };
  const key = { number: 1, key: new Uint8Array(32), check: 1n };
  const forward = async ({ case: name }: { case: string }) => {
    if (scene.failing.includes(name)) throw encryptionError("unavailable", "the home is away", true);
    if (name === "rekey") return new Promise(() => {});
    if (name === "getMembers") return { case: "members", value: { members: [], next: new Uint8Array() } };
    return { case: "groupKeys", value: { value: create(GroupKeysValueSchema) } };
  };
  const [conversation, user] = [new Uint8Array(), new Uint8Array(16)];
  const call = async (name: string) => {
    if (name === "newConversation") return conversation;
    return { conversation, key, check: 1n, readers: [], value: { step: scene.step, changes: [], withoutKeys: [] } };
  };
  const values = new Map<string, Uint8Array>();
  const vault = new Vault({ keys: values } as never);
  const host = { options: {}, session: () => ({ forward, welcome: { user }, stamp: 0n }) };
  const context = { host, vault, core: { call }, timers: new Timers(() => {}), log() {} } as never;
  const nothing = async (): Promise<void> => {};
  const device = { state: "ready", user, own: nothing, refreshOnce: nothing, change: (work: () => unknown) => work() };
  const chosen = new Chosen(context);
  const trees: Trees = new Trees(context, device as never, chosen, {
    learned: nothing,
    checked() {},
    changed: (group, isUnfit) => calls.changed(group, isUnfit),
    left: (group, seq) => calls.left(group, seq),
  });
  const calls = new CallKeys(context, trees);
  calls.watch(GROUP, CALL_SEQ, { key: ({ sends }) => Object.assign(scene, { sends }), failed: assert.fail });
  const sendsAfter = async (ms: number): Promise<boolean> => {
    for (let round = 0; round < 5; round++) {
      await turn();
      t.mock.timers.tick(ms);
    }
    await turn();
    return scene.sends;
  };
  assert.ok(await sendsAfter(1));
  await vault.setJson(nameOf(GROUP, "notes"), { access: "ready", lastLeave });
  return { scene, trees, chosen, sendsAfter };
}

test("a call stops sending when its device begins a rekey that ends another one", async (t) => {
  const { scene, trees, sendsAfter } = await sendingCall(t);
  scene.step = { kind: "send", value: { number: 2, copies: [], added: [], removed: [{}] } };
  void trees.update(GROUP);
  assert.equal(await sendsAfter(1), false);
});

test("a call sends nothing while that rekey fails, and goes on afterwards", async (t) => {
  const { scene, trees, sendsAfter } = await sendingCall(t);
  scene.step = { kind: "send", value: { number: 2, copies: [], added: [], removed: [{}] } };
  scene.failing = ["rekey"];
  await assert.rejects(trees.update(GROUP), { name: "unavailable" });
  assert.equal(await sendsAfter(5_000), false);
  scene.step = { kind: "ready" };
  assert.ok(await sendsAfter(5_000));
});

test("a call gets its key while a chosen person cannot be added", async (t) => {
  const { scene, trees, chosen, sendsAfter } = await sendingCall(t);
  scene.failing = ["send"];
  await chosen.note(GROUP, [{ user: BOB, nick: "Eve" }]);
  trees.refused(GROUP);
  assert.equal(scene.sends, false);
  assert.ok(await sendsAfter(5_000));
});

for (const [what, lastLeave, seq, sends] of [
  ["stops at a ban", 0, CALL_SEQ + 1, false],
  ["ignores a ban from before it began", 0, CALL_SEQ - 1, true],
  ["ignores a ban that a rekey has followed", CALL_SEQ + 1, CALL_SEQ + 1, true],
] as const) {
  test(`a call that cannot reach the home ${what}`, async (t) => {
    const { scene, trees, sendsAfter } = await sendingCall(t, lastLeave);
    scene.failing = ["getGroupKeys"];
    trees.sawLeave(GROUP, seq);
    assert.equal(await sendsAfter(5_000), sends);
    scene.failing = [];
    assert.ok(await sendsAfter(5_000));
  });
}
