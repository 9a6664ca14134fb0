import assert from "node:assert/strict";
import { createHash, randomInt } from "node:crypto";
import { readFileSync } from "node:fs";
import test from "node:test";
import { ed25519, x25519 } from "@noble/curves/ed25519.js";
import * as mls from "ts-mls";
import { createGroupInfo } from "ts-mls/createCommit.js";
import { decodeRatchetTree, encodeRatchetTree } from "ts-mls/ratchetTree.js";
import { about, codec, group, headerOf, id, loadKeys, none, World } from "./world.mjs";

const wasm = readFileSync(new URL("../keys.wasm", import.meta.url));
const { bytes, concat, u8, u32, u64 } = codec;
const keys = await loadKeys(wasm);
const utf8 = (text) => new TextEncoder().encode(text);
const sha256 = (...parts) => createHash("sha256").update(concat(parts)).digest();
const hello = utf8("hello");

test("the WebAssembly reads the shared vectors", async () => {
  const vectors = JSON.parse(readFileSync(new URL("../../../keys/vectors.json", import.meta.url)));
  const hex = (name) => new Uint8Array(Buffer.from(vectors[name], "hex"));
  const own = hex("device");
  const key = keys.openCopy({ own, group, number: 1, copy: hex("copy") });
  const sealed = { number: 1, check: 0n, salt: hex("salt"), sealed: hex("sealed") };
  const [wrong, right] = keys.open({
    own,
    messages: [3, 2].map((user) => ({ key, header: headerOf(id(user)), sealed })),
  });
  assert.deepEqual(wrong, { kind: "failed", value: "wrong_key" });
  const { content, signer, proof } = right.value;
  assert.deepEqual([content, signer], [hello, "current"]);
  assert.ok(ed25519.verify(proof.slice(32, 96), proof.slice(96), proof.slice(0, 32)));
  assert.deepEqual(keys.openDraft({ own, group, bytes: hex("draft") }), hello);
  assert.equal(keys.sealReaction({ key, message: id(0), text: "👍" }), vectors.reaction);
  assert.equal(keys.openReaction({ key, message: id(0), text: vectors.reaction }), "👍");
  assert.equal(keys.contact({ own, user: id(2) }).safetyNumber, vectors.safetyNumber);
});

test("the other calls pass their arguments, results and errors", () => {
  const world = new World(keys);
  const [ann, bob] = [1, 2].map((user) => world.join(user));
  const device = 2n ** 64n - 1n;
  const laptop = world.app(ann.user, device);
  const link = world.change(laptop, "linkRequest");
  assert.deepEqual(keys.readLink({ link }), { user: ann.user, device, name: about.name });
  world.refresh(ann, keys.approveLink({ ...ann, link, about }));
  assert.equal(world.refresh(laptop), "ready");
  assert.deepEqual(keys.status(ann).devices[1], {
    device,
    name: about.name,
    session: about.session,
    renewedMs: about.nowMs,
  });
  world.refresh(ann, keys.endDevice({ ...ann, device, about }));
  assert.deepEqual([world.refresh(laptop), keys.status(ann).history], ["ended", 2]);
  const { write, recoveryKey } = world.change(ann, "newRecoveryKey", { recoveryKey: keys.drawRecoveryKey(ann) });
  world.refresh(ann, write);
  ann.own = keys.finishKeyChange(ann);
  assert.throws(() => world.change(ann, "newRecoveryKey", { recoveryKey }), { code: "used_recovery_key" });
  assert.throws(() => world.change(laptop, "recover", { typed: ann.recoveryKey }), { code: "wrong_recovery_key" });
  assert.equal(world.refresh(laptop, world.change(laptop, "recover", { typed: recoveryKey })), "ready");
  assert.deepEqual(keys.openDraft({ ...laptop, group, bytes: keys.sealDraft({ ...ann, group, bytes: hello }) }), hello);

  const { user } = ann;
  assert.deepEqual(world.change(bob, "seeDevices", { user, ...world.rows.get(1) }), { hasKeys: true, newKeys: false });
  bob.own = keys.confirm({ ...bob, user, ...keys.contact({ ...bob, user }), compared: true });
  assert.equal(keys.contact({ ...bob, user }).compared, true);
  assert.deepEqual(
    [world.settle(ann), world.settle(bob), world.settle(ann, [bob.user])],
    ["ready", "waiting", "ready"],
  );
  assert.deepEqual(keys.describe(ann), { number: 2, key: ann.key, readers: world.leaves, knownReaders: world.members });
  const [header, content] = [{ ...headerOf(user), mentions: [bob.user], files: [hello] }, new Uint8Array(20_000)];
  const sealed = keys.seal({ ...ann, header, content, keepMs: 5000 });
  const [{ value }] = keys.open({ ...bob, messages: [{ key: ann.key.key, header, sealed }] });
  assert.deepEqual([value.content, value.keepMs], [content, 5000]);
  assert.throws(() => keys.status({ own: hello }), { name: "KeysError", code: "damaged" });
});

const suite = await mls.getCiphersuiteImpl(
  mls.getCiphersuiteFromName("MLS_128_DHKEMX25519_AES128GCM_SHA256_Ed25519"),
  mls.nobleCryptoProvider,
);
const labelled = (label, ...parts) => concat([utf8(`folkmoot v1 ${label}\0`), ...parts]);
const encoded = (message) => mls.encodeMlsMessage({ version: "mls10", ...message });
const decoded = (message) => mls.decodeMlsMessage(message, 0)[0];

/** A member who shares no code with the core. */
class Counterpart {
  user = id(200);
  number = 1;

  constructor(world) {
    this.world = world;
  }

  async publish() {
    const [identity, signer] = [ed25519.keygen(), await suite.signature.keygen()];
    const sign = (...parts) => ed25519.sign(labelled(...parts), identity.secretKey);
    const [device, empty, unused] = [u64.write(1), u8.write(0), new Uint8Array(32)];
    const history = concat([u32.write(1), x25519.keygen().publicKey]);
    const claims = concat([this.user, device, identity.publicKey, history]);
    const credential = {
      credentialType: "basic",
      identity: concat([claims, sign("credential", claims, signer.publicKey)]),
    };
    const capabilities = {
      versions: ["mls10"],
      ciphersuites: [suite.name],
      extensions: [],
      proposals: [],
      credentials: ["basic"],
    };
    this.package = await mls.generateKeyPackageWithKey(
      credential,
      capabilities,
      mls.defaultLifetime,
      [],
      signer,
      suite,
    );
    const keyPackage = encoded({ wireformat: "mls_key_package", keyPackage: this.package.publicPackage });
    const entry = concat([device, signer.publicKey, unused, unused, u64.write(about.nowMs), bytes.write(keyPackage)]);
    const list = concat([
      this.user,
      identity.publicKey,
      empty,
      empty,
      history,
      u32.write(0),
      bytes.write(entry),
      empty,
      unused,
      empty,
      empty,
    ]);
    const signed = concat([u8.write(1), list, sign("devices", list)]);
    this.world.rows.set(this.user[0], { signed: concat([signed, sha256(signed).subarray(0, 4)]) });
    this.world.members.push(this.user);
  }

  /** Only at the first rekey: ts-mls refuses some valid trees with unmerged leaves. */
  async join() {
    const [{ welcome, tree }] = this.world.log;
    const { publicPackage, privatePackage } = this.package;
    this.state = await mls.joinGroup(
      decoded(welcome).welcome,
      publicPackage,
      privatePackage,
      mls.emptyPskIndex,
      suite,
      decodeRatchetTree(tree, 0)[0],
    );
  }

  async key() {
    for (const { number, commit } of this.world.log.slice(this.number)) {
      const { newState } = await mls.processPublicMessage(
        this.state,
        decoded(commit).publicMessage,
        mls.emptyPskIndex,
        suite,
      );
      [this.state, this.number] = [newState, number];
    }
    return mls.mlsExporter(
      this.state.keySchedule.exporterSecret,
      "folkmoot v1 group key",
      u64.write(this.number),
      32,
      suite,
    );
  }

  /** Renews its path, and removes the user if there is one. */
  async rekey(gone) {
    const claims = () =>
      this.state.ratchetTree.filter((_, at) => at % 2 === 0).map((node) => node?.leaf.credential.identity);
    const extraProposals = claims().flatMap((leaf, removed) =>
      gone && leaf?.[0] === gone[0] ? [{ proposalType: "remove", remove: { removed } }] : [],
    );
    const { newState, commit } = await mls.createCommit(
      { state: this.state, cipherSuite: suite },
      { extraProposals, wireAsPublicMessage: true },
    );
    this.state = newState;
    const [number, key, copies] = [++this.number, await this.key(), []];
    for (const leaf of claims().filter(Boolean)) {
      const historyKey = await suite.hpke.importPublicKey(leaf.slice(60, 92));
      const { enc, ct } = await suite.hpke.seal(historyKey, key, labelled("copy", group, u64.write(number)));
      copies.push({ user: leaf.slice(0, 16), copy: concat([enc, ct]) });
    }
    // ts-mls omits the length of `external_pub`.
    const { publicKey } = await suite.hpke.deriveKeyPair(newState.keySchedule.externalSecret);
    const extension = {
      extensionType: "external_pub",
      extensionData: bytes.write(await suite.hpke.exportPublicKey(publicKey)),
    };
    const groupInfo = await createGroupInfo(
      newState.groupContext,
      newState.confirmationTag,
      newState,
      [extension],
      suite,
    );
    this.world.accept({
      number,
      check: sha256(utf8("folkmoot v1 key check"), key).readBigUInt64BE(),
      commit: encoded(commit),
      welcome: none,
      restart: false,
      added: [],
      removed: this.world.leaves.filter(({ user }) => user[0] === gone?.[0]),
      info: encoded({ wireformat: "mls_group_info", groupInfo }),
      tree: encodeRatchetTree(newState.ratchetTree),
      copies,
    });
  }
}

test("ts-mls has the same keys after random additions, removals and external commits", async () => {
  const world = new World(keys);
  let apps = [1, 2, 3].map((user) => world.join(user));
  const other = new Counterpart(world);
  await other.publish();
  world.settle(apps[0], world.members);
  await other.join();
  for (const app of apps) world.settle(app);

  const dismiss = (app) => {
    // The first leaf stays. If the left half of the tree is blank, ts-mls derives a secret for the root, which
    // RFC 9420 leaves out of the path.
    const gone = apps.slice(1).find(({ user }) => user !== app.user)?.user;
    apps = apps.filter(({ user }) => user !== gone);
    world.members = world.members.filter((user) => user !== gone);
    return gone;
  };
  const add = (app, step) => {
    apps.push(world.join(10 + step));
    world.settle(app, world.members);
  };
  const enterAgain = (app) => Object.assign(app, { conversation: keys.newConversation({ group }) });
  const actions = [add, add, add, dismiss, (app) => other.rekey(dismiss(app)), () => other.rekey(), enterAgain];
  const taken = [];
  for (let step = 0; step < 35; step++) {
    const [action, actor] = [step < actions.length ? step : randomInt(actions.length), randomInt(apps.length)];
    taken.push(`${action} by ${actor}`);
    const [app, before] = [apps[actor], world.log.length];
    await actions[action](app, step);
    for (const each of [app, ...apps]) {
      assert.equal(world.settle(each), "ready", taken.join());
      assert.deepEqual(each.key.key, await other.key(), taken.join());
    }
    assert.ok(world.log.length <= before + 1, `a device could not follow, and has entered again: ${taken}`);
  }
});
