/** The keys of a user against a real node: new, lost and restored devices, and a restored cluster. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import type { ConversationKeys } from "../src/encryption/types.ts";
import { Role } from "../src/gen/folkmoot/v1/entry_pb.ts";
import { device, groupOf, MemoryKeys, person, say, shows, startNode, thiefOf } from "./support/devices.ts";
import { eventually } from "./support/harness.ts";
import type { RealNode } from "./support/real_node.ts";

const folder = mkdtempSync(join(tmpdir(), "folkmoot-keys-"));
let node: RealNode;
before(async () => {
  node = await startNode();
});
after(async () => {
  await node.stop();
  rmSync(folder, { recursive: true });
});

/** A group in which both have written. */
async function pair() {
  const [ann, bob] = await Promise.all([person(node), person(node)]);
  const { id } = await groupOf(ann, bob);
  await say(ann, id, "one");
  await say(bob, id, "two");
  return { ann, bob, id };
}

describe("devices", { concurrency: 4 }, () => {
  test("with all devices off, a carelessly typed recovery key opens everything", async () => {
    const { ann, bob, id } = await pair();
    assert.equal(ann.keys.isRecoveryKeyUnsaved, true);
    await assert.rejects(ann.keys.endDevice(ann.client.device), { name: "last_device" });
    let key = "";
    while (!key.includes("0")) key = await ann.keys.drawRecoveryKey();
    await assert.rejects(ann.keys.newRecoveryKey("chosen"), { name: "mistyped_recovery_key" });
    await ann.keys.newRecoveryKey(key);
    assert.equal(ann.keys.isRecoveryKeyUnsaved, false);
    for (const { client } of [ann, bob]) client.close();
    const fresh = await device(node, ann.name);
    await shows(fresh, id, "[no_keys]", "[no_keys]");
    const waiting = fresh.client.group(id).send("three");
    await eventually(() => waiting.delayedBy?.name === "no_keys", "the reason");
    await assert.rejects(fresh.keys.setUp(), { name: "has_keys" });
    await assert.rejects(fresh.keys.recover("hello"), { name: "mistyped_recovery_key" });
    await assert.rejects(fresh.keys.recover(ann.recoveryKey), { name: "wrong_recovery_key" });
    await fresh.keys.recover(` ${key.toLowerCase().replaceAll("-", "  ").replaceAll("0", "O")}\n`);
    await shows(fresh, id, "one", "two", "three");
  });

  test("a linked device reads at once, and an ended one loses its keys in every conversation, also after a restart", async () => {
    const { ann, bob, id } = await pair();
    const laptop = await device(node, ann.name, undefined, { deviceName: "Firefox on Windows" });
    const link = `https://chat.example/#${await laptop.keys.requestLink()}`;
    await assert.rejects(bob.keys.readLink(link), { name: "other_user" });
    await assert.rejects(ann.keys.readLink("nonsense"), { name: "bad_link" });
    assert.equal(await ann.keys.readLink(link), "Firefox on Windows");
    await ann.keys.approveLink(link);
    await say(laptop, id, "three");
    await shows(laptop, id, "one", "two", "three");
    assert.ok((await bob.keys.status(id)).changes.some(({ kind, user }) => kind === "newDevice" && user === ann.user));

    const stolen = new MemoryKeys(laptop.storage);
    ann.wire.onRequest = (request) => request.case === "rekey" && "cut";
    await assert.rejects(ann.keys.endDevice(laptop.client.device), { temporary: true });
    ann.client.close();
    await eventually(
      () => laptop.keys.state === "ended" && ![...laptop.storage.names()].join().includes(id),
      "the end",
    );
    const again = await device(node, ann.name, ann.storage);
    await eventually(() => again.keys.keyEvents.some(({ what }) => what.includes("1 removed")), "the rekey");
    await say(bob, id, "four");
    await shows(again, id, "one", "two", "three", "four");

    const thief = await thiefOf(node, ann.name, stolen);
    await shows(thief, id, "one", "two", "three", "[key_pending]");
  });

  test("a device that gets no push still finds its approval, and that it was let in", async () => {
    const [ann, bob] = await Promise.all([person(node), person(node)]);
    const group = await groupOf(ann);
    bob.client.close();
    const laptop = await device(node, bob.name);
    laptop.wire.dropPushes();
    const link = await laptop.keys.requestLink();
    await (await device(node, bob.name, bob.storage)).keys.approveLink(link);
    await eventually(() => laptop.keys.state === "ready", "the approval");

    ann.wire.dropPushes("deliver");
    const [hers, his] = [ann, laptop].map(({ keys }) => {
      const all: ConversationKeys[] = [];
      keys.on("status", (status) => all.push(status));
      return all;
    });
    await laptop.client.joinBy(await group.invites.link());
    await eventually(() => hers?.at(-1)?.waiting[0] === bob.user && his?.at(-1)?.access === "waiting", "the waiting");
    await sleep(1_000); // the checks that follow a join would find the key by chance
    await ann.keys.letIn(group.id, [bob.user]);
    await say(ann, group.id, "welcome");
    await eventually(() => his?.at(-1)?.access === "ready", "the key");
    await shows(laptop, group.id, "welcome");
  });

  test("other devices hear of one that used the recovery key", async () => {
    const ann = await person(node);
    const other = await device(node, ann.name);
    await other.keys.recover(ann.recoveryKey);
    await eventually(() => ann.keys.devices.find(({ isNew }) => isNew)?.id === other.client.device, "the news");
    await ann.keys.markDevicesSeen([other.client.device]);
    assert.ok(ann.keys.devices.every(({ isNew }) => !isNew));
    await other.keys.endDevice(other.client.device);
    await eventually(() => ann.keys.devices.length === 1, "the end");
    await other.keys.recover(ann.recoveryKey);
    assert.equal(other.keys.state, "ready");
  });

  test("new keys wait to be let in, stop a contact who had compared, and restart a group without other members", async () => {
    const { ann, bob, id } = await pair();
    const [chat, alone] = [await ann.client.openDirect(bob.user, { encrypted: true }), await groupOf(bob)];
    await alone.send("lost").done;
    const digits = (await ann.keys.safetyNumber(bob.user))?.digits ?? "";
    assert.equal((await bob.keys.safetyNumber(ann.user))?.digits, digits);
    await ann.keys.setCompared(bob.user, digits, true);
    bob.client.close();
    const phone = await device(node, bob.name);
    await phone.keys.newKeys(await phone.keys.drawRecoveryKey());
    await say(phone, alone.id, "anew");
    await shows(phone, alone.id, "[before_keys]", "anew");
    await eventually(async () => (await ann.keys.status(chat.id)).unconfirmed.includes(bob.user), "the warning");
    const held = chat.send("is it you?");
    await eventually(() => held.delayedBy?.name === "unconfirmed", "the reason");
    const safety = await ann.keys.safetyNumber(bob.user);
    assert.equal(safety?.changed, true);
    await assert.rejects(ann.keys.setCompared(bob.user, digits, true), { name: "other_number" });
    await ann.keys.setCompared(bob.user, safety.digits, false);
    await shows(phone, chat.id, "is it you?");
    await eventually(async () => (await ann.keys.status(id)).waiting.includes(bob.user), "the waiting");
    await ann.keys.letIn(id, [bob.user]);
    await say(ann, id, "three");
    await shows(phone, id, "[before_keys]", "[before_keys]", "three");
  });

  test("an old copy of the storage, a damaged one, and a disk that fills at any write lose nothing", async () => {
    const { ann, bob, id } = await pair();
    const old = new MemoryKeys(ann.storage);
    await ann.keys.restart(id);
    ann.client.close();
    const texts = ["one", "two"];
    for (let writes = 0; writes < 4; writes++) {
      const storage = new MemoryKeys(old);
      if (writes === 1)
        for (const name of storage.names()) if (name.includes(id)) storage.values.set(name, Uint8Array.of(1, 2, 3));
      const failing = await device(node, ann.name, storage);
      storage.writesLeft = writes;
      await failing.keys.status(id).catch((error) => assert.equal(error.name, "key_storage"));
      failing.client.close();
      const next = await device(node, ann.name, new MemoryKeys(storage));
      texts.push(`after ${writes}`);
      await say(next, id, `after ${writes}`);
      for (const one of [next, bob]) await shows(one, id, ...texts);
      next.client.close();
    }
    await assert.rejects((await device(node, bob.name, new MemoryKeys(old))).keys.refresh(), { name: "wrong_store" });
    old.values.set("device", Uint8Array.of(1, 2, 3));
    assert.equal(await (await device(node, ann.name, old)).keys.refresh(), "forgotten");
  });

  test("an old copy of the storage brings back neither an ended device nor a replaced recovery key", async () => {
    const { ann, bob, id } = await pair();
    const lost = await device(node, ann.name);
    await lost.keys.recover(ann.recoveryKey);
    await lost.keys.finishRekeys();
    lost.client.close();
    await ann.keys.refresh();
    await ann.keys.status(id);
    const old = new MemoryKeys(ann.storage);
    await ann.keys.newRecoveryKey(await ann.keys.drawRecoveryKey());
    await ann.keys.endDevice(lost.client.device);
    await say(bob, id, "three");
    ann.client.close();
    const restored = await device(node, ann.name, old);
    await say(restored, id, "four");
    for (const one of [restored, bob]) await shows(one, id, "one", "two", "three", "four");
    assert.equal(restored.keys.devices.length, 1);
    const back = await device(node, ann.name, lost.storage);
    assert.equal(await back.keys.refresh(), "ended");
    await assert.rejects(back.keys.recover(ann.recoveryKey), { name: "wrong_recovery_key" });
  });

  test("a group goes on after its only member with keys has lost the phone", async () => {
    const [ann, bob] = await Promise.all([person(node), person(node)]);
    const [kept, left] = [await groupOf(ann), await groupOf(ann)];
    for (const group of [kept, left]) {
      await group.send("lost").done;
      await bob.client.joinBy(await group.invites.link());
    }
    await left.moderation.setRole(bob.user, Role.ADMIN);
    ann.client.close();
    const [first, second] = [kept, left].map(({ id }) => bob.client.group(id).send("anybody?"));
    await eventually(() => [first, second].every((one) => one?.delayedBy?.name === "waiting"), "the reason");

    // An admin need not wait for her.
    await bob.keys.restart(left.id);
    await shows(bob, left.id, "anybody?");
    const phone = await device(node, ann.name);
    await phone.keys.newKeys(await phone.keys.drawRecoveryKey());
    await phone.keys.letIn(kept.id, [bob.user]);
    await shows(phone, kept.id, "[before_keys]", "anybody?");
  });

  test("a device knows beforehand that the recovery key would end another one", async () => {
    const phone = await device(node, (await person(node)).name);
    const isFullWith = async (others: number, ...own: bigint[]): Promise<boolean> => {
      const ids = [...Array.from({ length: others }, (_, at) => BigInt(at + 1)), ...own];
      phone.wire.onAnswer = (body) => {
        const listed = body.case === "ownKeys" ? body.value.devices : undefined;
        const [first] = listed?.devices ?? [];
        if (listed && first) listed.devices = ids.map((device) => ({ ...first, device }));
      };
      await phone.keys.refresh();
      return phone.keys.isFull;
    };
    assert.deepEqual(
      [await isFullWith(9), await isFullWith(10), await isFullWith(9, phone.client.device)],
      [false, true, false],
    );
  });

  test("new keys on a ready device keep the history, and a device with the replaced ones is ended", async () => {
    const { ann, bob, id } = await pair();
    const stolen = await device(node, ann.name);
    await stolen.keys.recover(ann.recoveryKey);
    await stolen.keys.finishRekeys();
    await ann.keys.newKeys(await ann.keys.drawRecoveryKey());
    await ann.keys.finishRekeys();
    await say(bob, id, "three");
    await shows(ann, id, "one", "two", "three");
    assert.equal(await stolen.keys.refresh(), "ended");
    await stolen.keys.requestLink();
    assert.equal(await stolen.keys.refresh(), "ended");
    stolen.wire.onAnswer = (body) => body.case === "ownKeys" && body.value.devices?.signed.fill(7, 1);
    assert.notEqual(await stolen.keys.refresh(), "ready");
  });

  for (const call of ["newRecoveryKey", "newKeys"] as const) {
    test(`the drawn key opens everything if the answer to ${call} is lost, and then the device`, async () => {
      const ann = await person(node);
      const { id } = await groupOf(ann);
      await say(ann, id, "one");
      await ann.keys.refresh();
      const key = await ann.keys.drawRecoveryKey();
      ann.wire.onRequest = (request) => {
        if (request.case === "setDevices") ann.wire.onAnswer = (body) => body.case === "ownKeys" && "cut";
      };
      await assert.rejects(ann.keys[call](key), { name: "disconnected" });
      ann.client.close();
      const fresh = await device(node, ann.name);
      await fresh.keys.recover(key);
      await shows(fresh, id, "one");
      fresh.client.close();

      // The device is found again. It may repeat its call, but only until that has succeeded.
      const found = await device(node, ann.name, ann.storage);
      await found.keys[call](key);
      for (const used of [key, ann.recoveryKey])
        await assert.rejects(found.keys[call](used), { name: "used_recovery_key" });
    });
  }

  test("an ended device that an old list brings into a new conversation goes, although nobody opens it", async () => {
    const [ann, bob] = await Promise.all([person(node), person(node)]);
    const lost = await device(node, bob.name);
    await lost.keys.recover(bob.recoveryKey);
    lost.client.close();
    let oldList: object | undefined;
    ann.wire.onAnswer = (body) => {
      if (body.case !== "devices") return;
      oldList ??= body.value;
      Object.assign(body.value, oldList);
    };
    await ann.keys.hasKeys(bob.user);
    await bob.keys.endDevice(lost.client.device);
    const group = await groupOf(ann);
    await bob.client.joinBy(await group.invites.link());
    bob.client.closeGroup(group.id);
    await eventually(() => bob.client.conversations.list.length === 1, "the list");
    await bob.keys.finishRekeys();
    await ann.keys.letIn(group.id, [bob.user]);
    await eventually(
      () => bob.keys.keyEvents.some(({ what }) => what.includes("0 devices added, 1 removed")),
      "the rekey",
    );
  });

  test("whoever adds a user just while a device of theirs is ended takes that device out before writing", async () => {
    const [ann, bob] = await Promise.all([person(node), person(node)]);
    const lost = await device(node, bob.name);
    await lost.keys.recover(bob.recoveryKey);
    lost.client.close();
    let oldList: object | undefined;
    ann.wire.onAnswer = (body) => {
      if (body.case !== "devices") return;
      oldList ??= body.value;
      Object.assign(body.value, oldList);
    };
    await ann.keys.hasKeys(bob.user);
    await bob.keys.endDevice(lost.client.device);
    bob.client.close();
    const group = await groupOf(ann);
    ann.wire.onRequest = (request) => {
      if (request.case === "rekey") ann.wire.onAnswer = () => {};
    };
    await group.moderation.add(bob.user, "bob");
    await say(ann, group.id, "secret");
    await shows(await device(node, bob.name, bob.storage), group.id, "secret");
    const thief = await thiefOf(node, bob.name, lost.storage);
    await shows(thief, group.id, "[key_pending]");
  });

  test("a bot with a folder answers what came while it was off", async () => {
    const options = { keys: join(folder, "keys"), positions: join(folder, "positions") };
    const [ann, bot] = [await person(node), await device(node, "bot", undefined, options)];
    await bot.keys.setUp();
    bot.client.close();
    const { id } = await groupOf(ann, bot);
    await say(ann, id, "ping");
    for await (const message of (await device(node, "bot", undefined, options)).client.incoming()) {
      await message.answer(`${message.text} pong`);
      break;
    }
    await shows(ann, id, "ping", "ping pong");
  });
});

test("a clock that is years off changes nothing", async (t) => {
  const { ann, bob, id } = await pair();
  const now = Date.now;
  const texts = ["one", "two"];
  for (const { client } of [ann, bob]) client.close(); // they would have the wrong clock too
  for (const years of [5, -30]) {
    const clock = t.mock.method(Date, "now", () => now() + years * 365 * 86_400_000);
    const wrong = await device(node, ann.name);
    await wrong.keys.recover(ann.recoveryKey);
    await wrong.client.group(id).post({ text: `${years}`, keepFor: 3_600_000 }).done;
    texts.push(`${years}`);
    await shows(wrong, id, ...texts);
    assert.ok(wrong.keys.devices.every(({ renewedAt }) => Math.abs(renewedAt - now()) < 86_400_000));
    wrong.client.close();
    clock.mock.restore();
  }
  await shows(await device(node, bob.name, bob.storage), id, ...texts);
});

test("after a restored backup, all write on, and a device that was ended since stays ended", async () => {
  const { ann, bob, id } = await pair();
  const lost = await device(node, ann.name);
  await lost.keys.recover(ann.recoveryKey);
  await lost.keys.status(id);
  lost.client.close();
  const restore = await node.backUp(folder);
  await ann.keys.endDevice(lost.client.device);
  await say(bob, id, "gone");
  await node.stop();
  node = await restore();
  const [ann2, bob2] = [await device(node, ann.name, ann.storage), await device(node, bob.name, bob.storage)];
  await say(ann2, id, "three");
  await say(bob2, id, "four");
  for (const one of [ann2, bob2]) await shows(one, id, "one", "two", "three", "four");
  assert.equal(await (await device(node, ann.name, lost.storage)).keys.refresh(), "ended");
});
