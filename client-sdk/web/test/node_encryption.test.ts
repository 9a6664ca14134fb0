/** Encrypted conversations against a real node: what members do, and what the node gets. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { after, before, describe, test } from "node:test";
import "fake-indexeddb/auto";
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { base64Encode } from "@bufbuild/protobuf/wire";
import { strFromU8, unzipSync } from "fflate";
import { ErrorSchema, GetMessagesSchema } from "../src/gen/folkmoot/v1/client_pb.ts";
import { Cipher, ContentSchema, EntryHeaderSchema, Role } from "../src/gen/folkmoot/v1/entry_pb.ts";
import { GetKeyCopiesSchema, OwnKeyCopySchema } from "../src/gen/folkmoot/v1/keys_pb.ts";
import { groupIdBytes, userIdBytes } from "../src/ids.ts";
import { Scheduled } from "../src/scheduled.ts";
import { BrowserStore } from "../src/store/browser.ts";
import {
  type Device,
  device,
  encryption,
  groupOf,
  MemoryKeys,
  person,
  say,
  shows,
  startNode,
  written,
} from "./support/devices.ts";
import { eventually } from "./support/harness.ts";
import type { RealNode } from "./support/real_node.ts";

let node: RealNode;
before(async () => {
  node = await startNode();
});
after(() => node.stop());

const two = () => Promise.all([person(node), person(node)]);

describe("encrypted conversations", { concurrency: 4 }, () => {
  test("texts, edits, files, reactions, polls, drafts and searches work, and the node gets none of their words", async () => {
    const [ann, bob] = await two();
    const chat = await ann.client.openDirect(bob.user, { encrypted: true });
    const theirs = bob.client.group(chat.id);
    const seq = await chat.post({ text: "quokka one", data: { quokka: 1 }, mentions: [bob.user] }).done;
    await chat.editText(seq, "quokka two");
    const bytes = Buffer.concat([Buffer.from("quokka"), randomBytes(200_000)]);
    const file = await chat.media.upload(new Blob([bytes]), { name: "quokka.html", type: "text/html" }).done;
    const withFile = await chat.post({ text: "a file", attach: [file], thread: seq, keepFor: 3_600_000 }).done;
    const poll = await chat.post({ poll: { question: "quokka?", options: ["a", "b", "c", "d", "e"] } }).done;
    await shows(bob, chat.id, "quokka two", "a file", "");
    assert.deepEqual([theirs.view.get(seq)?.data, theirs.view.get(seq)?.signer], [{ quokka: 1 }, "current"]);

    const [got] = (await theirs.thread(seq)).messages[0]?.attachments ?? [];
    assert.deepEqual(got, file);
    const read = await (await fetch(await theirs.media.url(file.object))).blob();
    assert.deepEqual([read.type, Buffer.from(await read.arrayBuffer())], ["application/octet-stream", bytes]);

    await Promise.all([chat.react(seq, "🦘"), theirs.react(seq, "🦘"), theirs.vote(poll, [3])]);
    await eventually(
      () => theirs.view.get(seq)?.reactions[0]?.count === 2 && chat.view.get(poll)?.poll?.voters === 1,
      "the responses",
    );
    assert.deepEqual(theirs.view.get(seq)?.reactions, [{ emoji: "🦘", count: 2, own: true }]);
    assert.equal(
      chat.view
        .get(poll)
        ?.poll?.options.map(({ votes }) => votes)
        .join(),
      "0,0,0,1,0",
    );
    assert.equal((await chat.reactors(seq, { emoji: "🦘" })).reactors.length, 2);
    await assert.rejects(chat.react(seq, "words"), { name: "invalid" });
    await assert.rejects(chat.vote(poll, [5]), { name: "invalid" });
    await eventually(() => bob.client.conversations.list[0]?.last?.text.includes("quokka?") === true, "the last line");

    const found = async (query: string, page?: string, limit?: number) => {
      const { hits, next } = await bob.client.search(query, { group: chat.id, page, limit });
      return { seqs: hits.map((hit) => hit.seq), next };
    };
    const first = await found("QUOKKA", undefined, 2);
    assert.deepEqual([first.seqs, (await found("QUOKKA", first.next)).seqs], [[poll, withFile], [seq]]);
    assert.deepEqual([(await found("quokka one")).seqs, (await found("has:file")).seqs], [[], [withFile]]);

    chat.setDraft("quokka draft");
    const laptop = await device(node, ann.name);
    await laptop.keys.recover(ann.recoveryKey);
    await eventually(() => laptop.client.group(chat.id).draft === "quokka draft", "the draft");

    for (const refused of [
      () => chat.set({ topic: "quokka" }),
      () => chat.tell(bob.user, "quokka"),
      () => chat.sendPacket({ cents: 1, shares: 1, greeting: "quokka" }),
      () => new Scheduled(ann.client, chat.id).add({ text: "quokka" }, Date.now() + 60_000),
    ]) {
      await assert.rejects(refused, /not available in an encrypted conversation/);
    }
    const normal = await ann.client.openDirect(bob.user);
    await assert.rejects(normal.post({ attach: [file] }).done, { name: "invalid" });
    await normal.send("wombat").done;
    const sent = Buffer.concat([ann, bob, laptop].flatMap(({ wire }) => wire.sent));
    assert.deepEqual(
      ["wombat", "quokka", "QUOKKA", "🦘"].filter((word) => sent.includes(word)),
      ["wombat"],
    );
    assert.deepEqual([node.hasOnDisk("wombat"), node.hasOnDisk("quokka")], [true, false]);
  });

  test("files are forwarded into and out of an encrypted conversation", async () => {
    const ann = await person(node);
    const [secret, normal] = [await groupOf(ann), await ann.client.createGroup({ name: "Open", nick: "ann" })];
    const file = await normal.media.upload(new Blob(["a plan"]), { name: "plan.txt" }).done;
    await assert.rejects(secret.post({ attach: [file] }).done, { name: "forbidden" });
    let seq = await normal.post({ attach: [file] }).done;
    for (const [from, to] of [
      [normal, secret],
      [secret, normal],
    ] as const) {
      seq = (await (await from.forward((await from.message(seq)) ?? 0, to))[0]?.done) ?? 0;
      const [copy] = (await to.message(seq))?.attachments ?? [];
      assert.deepEqual([copy?.name, await (await to.media.read(copy?.object ?? "")).text()], ["plan.txt", "a plan"]);
    }
  });

  test("a forward and a report have what the user saw, whatever the node has under its seq by then", async () => {
    const ann = await person(node);
    const [group, normal] = [await groupOf(ann), await ann.client.createGroup({ name: "Open", nick: "ann" })];
    const seq = await group.post({ text: "look", data: { is: "harmless" } }).done;
    await shows(ann, group.id, "look");
    const [hit] = (await ann.client.search("look", { group: group.id })).hits;
    // The node could have held this edit back until now.
    await group.moderation.edit(seq, "look", { data: { is: "quokka" } });
    await eventually(() => group.view.get(seq)?.edited !== undefined, "the edit");
    assert.ok(hit);
    await assert.rejects(group.forward(seq, normal), TypeError);
    const [copy] = await group.forward({ ...hit, author: "Ann" }, normal);
    assert.deepEqual([copy?.data, copy?.forwardedFrom], [{ is: "harmless" }, "Ann"]);
    await copy?.done;

    const proofs: Buffer[] = [];
    ann.wire.onRequest = (request) => request.case === "sendReport" && proofs.push(Buffer.from(request.value.proof));
    for (const target of [{ message: hit }, { seq, quote: "look" }])
      await ann.client.reports.send({ group: group.id, ...target }, "spam").catch(() => {});
    assert.deepEqual([proofs[0]?.includes("harmless"), proofs[1]?.length], [true, 0]);
    assert.ok(!Buffer.concat(ann.wire.sent).includes("quokka"));

    await group.moderation.recall(seq);
    await eventually(() => group.view.get(seq)?.recalled === true, "the recall");
    assert.deepEqual([group.view.get(seq)?.proof, group.view.get(seq)?.entry.proof], [undefined, undefined]);
    await assert.rejects(group.forward(hit, normal), { name: "target_not_found" });
  });

  test("a client without encryption counts such conversations, and a user without keys is refused", async () => {
    const [ann, cem] = [await person(node), await device(node, "without keys")];
    const group = await groupOf(ann);
    assert.deepEqual([await cem.keys.refresh(), await ann.keys.hasKeys(cem.user)], ["none", false]);
    await assert.rejects(ann.client.openDirect(cem.user, { encrypted: true }), { name: "without_keys" });
    await assert.rejects(group.moderation.add(cem.user, "cem"), { name: "without_keys" });
    await assert.rejects(groupOf(cem), { name: "no_keys" });
    await eventually(() => ann.client.conversations.list.length === 1, "the list");
    const { conversations } = await node.connect(ann.name);
    await eventually(() => conversations.withheld === 1, "the count");
    assert.deepEqual(conversations.list, []);
  });

  test("who joins and has to wait gets the group in the list, with or without keys", async () => {
    const [[ann, bob], cem] = await Promise.all([two(), device(node, "joins without keys")]);
    const link = await (await groupOf(ann)).invites.link();
    for (const { client } of [bob, cem]) {
      await eventually(() => client.conversations.loaded, "the empty list");
      await client.joinBy(link);
      await eventually(() => client.conversations.list[0]?.waits === true, "the group in the list");
    }
  });

  test("two admins add two people at once, and somebody with a link waits to be let in", async () => {
    const [[ann, bob], [cem, dan], eve] = await Promise.all([two(), two(), person(node)]);
    const group = await groupOf(ann, bob);
    const { id } = group;
    await group.moderation.setRole(bob.user, Role.ADMIN);
    await say(bob, id, "before");
    await Promise.all([group.moderation.add(cem.user, "cem"), bob.client.group(id).moderation.add(dan.user, "dan")]);
    await eve.client.joinBy(await group.invites.link());
    await say(cem, id, "four");
    const early = eve.client.group(id).send("five");
    await eventually(() => early.delayedBy?.name === "waiting", "the reason");
    assert.deepEqual((await dan.keys.status(id)).waiting, [eve.user]);
    await dan.keys.letIn(id, [eve.user]);
    await group.moderation.add(eve.user, "eve"); // as after a lost answer
    await Promise.all([
      shows(ann, id, "before", "four", "five"),
      shows(dan, id, "four", "five"),
      shows(eve, id, "five"),
    ]);
    const { changes, readers } = await ann.keys.status(id);
    assert.equal(readers.length, 5);
    assert.ok(changes.some(({ kind, user }) => kind === "joined" && user === eve.user));
  });

  test("people who are added together share a rekey and the first message; one without keys reads later", async () => {
    const [[ann, bob], cem, dan] = await Promise.all([two(), person(node), device(node, "gets keys later")]);
    const { id } = await groupOf(ann);
    let rekeys = 0;
    ann.wire.onAnswer = (body) => {
      if (body.case === "groupKeys") rekeys = Number(body.value.value?.number);
    };
    const people = [bob, cem, dan].map(({ user, name }) => ({ user, nick: name }));
    const [added] = await Promise.all([ann.keys.add(id, people), say(ann, id, "first")]);
    assert.deepEqual([added.filter(({ error }) => error === undefined).length, rekeys], [3, 2]);
    await Promise.all([shows(bob, id, "first"), shows(cem, id, "first")]);
    assert.deepEqual((await ann.keys.status(id)).chosen, [dan.user]);
    await dan.keys.setUp();
    await eventually(async () => (await ann.keys.lastStatus(id)).chosen.length === 0, "the rekey for Dan");
    await say(ann, id, "second");
    await shows(dan, id, "second");
  });

  test("a device that is closed while it adds people adds the rest before its next message", async () => {
    const [[ann, bob], cem] = await Promise.all([two(), person(node)]);
    const { id } = await groupOf(ann);
    ann.wire.onRequest = (request) => request.case === "send" && "cut";
    const people = [bob, cem].map(({ user, name }) => ({ user, nick: name }));
    await assert.rejects(ann.keys.add(id, people));
    ann.client.close();
    await say(await device(node, ann.name, ann.storage), id, "first");
    await Promise.all([shows(bob, id, "first"), shows(cem, id, "first")]);
  });

  test("the inviter's device lets in whom it has invited, and only tells of the others who wait", async () => {
    const [[ann, bob], [cem, dan]] = await Promise.all([two(), two()]);
    const group = await groupOf(ann);
    const { id } = group;
    const link = await group.invites.link();
    for (const { user } of [bob, cem]) await group.invites.user(user);
    await group.invites.withdraw({ link: undefined, user: cem.user });
    ann.client.closeGroup(id);
    let waiting: readonly string[] = [];
    ann.keys.on("status", (status) => {
      waiting = status.waiting;
    });
    await Promise.all([bob.client.joinBy(id), cem.client.joinBy(link), dan.client.joinBy(link)]);
    const others = [cem.user, dan.user].sort().join();
    await eventually(() => [...waiting].sort().join() === others, "the news of a group that is not open");
    await say(ann, id, "welcome");
    await shows(bob, id, "welcome");
    const { readers, chosen } = await ann.keys.status(id);
    assert.deepEqual([[...readers].sort(), chosen], [[ann.user, bob.user].sort(), []]);
  });

  test("a choice ends with a refusal, and with a removal that its device has missed", async () => {
    const [[ann, bob], [cem, dan], eve] = await Promise.all([two(), two(), device(node, "is removed without keys")]);
    const group = await groupOf(ann, bob);
    const { id } = group;
    const link = await group.invites.link();
    await group.moderation.setRole(bob.user, Role.ADMIN);
    await group.moderation.add(dan.user, "dan");
    await group.moderation.ban(dan.user);
    await group.invites.user(cem.user);
    const people = [dan, eve].map(({ user }) => ({ user, nick: "" }));
    assert.equal((await ann.keys.add(id, people)).filter(({ error }) => error !== undefined).length, 1);
    assert.deepEqual((await ann.keys.status(id)).chosen, [cem.user, eve.user]);
    ann.client.close();

    await cem.client.joinBy(id);
    await bob.keys.letIn(id, [cem.user]);
    for (const { user } of [cem, eve]) await bob.client.group(id).moderation.remove(user);
    await bob.keys.status(id);
    await eve.keys.setUp();
    for (const { client } of [cem, eve]) await client.joinBy(link);
    const { waiting, chosen } = await (await device(node, ann.name, ann.storage)).keys.status(id);
    assert.deepEqual([[...waiting].sort(), chosen], [[cem.user, eve.user].sort(), []]);
  });

  test("a choice covers only the membership that it was made for", async () => {
    const [[ann, bob], [cem, dan], eve, fay] = await Promise.all([
      two(),
      two(),
      person(node),
      device(node, "is approved without keys"),
    ]);
    const group = await groupOf(ann, bob);
    const { id } = group;
    const link = await group.invites.link();
    await group.moderation.setRole(bob.user, Role.ADMIN);
    for (const { user } of [cem, dan, eve]) await group.invites.user(user);
    await fay.client.joinBy(link);
    await assert.rejects(ann.keys.letIn(id, [fay.user]), { name: "without_keys" });
    assert.equal((await ann.keys.status(id)).chosen.length, 4);
    ann.client.close();

    const { invites, moderation } = bob.client.group(id);
    await invites.withdraw({ link: undefined, user: cem.user });
    for (const { client } of [dan, eve]) await client.joinBy(id);
    for (const { user } of [dan, fay]) await moderation.remove(user);
    await fay.keys.setUp();
    for (const { client } of [cem, dan, fay]) await client.joinBy(link);
    const { readers, waiting, chosen } = await (await device(node, ann.name, ann.storage)).keys.status(id);
    assert.deepEqual([...readers].sort(), [ann.user, bob.user, eve.user].sort());
    assert.deepEqual([[...waiting].sort(), chosen], [[cem.user, dan.user, fay.user].sort(), []]);
  });

  test("lines about readers end with the log, as after a restore, unless they warn", async () => {
    const [ann, bob] = await two();
    const { id } = await groupOf(ann);
    await ann.keys.status(id);
    ann.client.close();
    const name = `group.${id}.notes`;
    const changes = ["joined", "intruder"].map((kind) => ({ kind, user: bob.user, behind: 99 }));
    const notes = { ...JSON.parse(new TextDecoder().decode(ann.storage.get(name))), changes };
    ann.storage.set(name, new TextEncoder().encode(JSON.stringify(notes)));
    const { keys } = await device(node, ann.name, ann.storage);
    assert.deepEqual((await keys.status(id)).changes, changes.slice(1));
  });

  test("a push opens with the copy of its key, on a device that has missed the rekey", async () => {
    const [[ann, bob], cem] = await Promise.all([two(), person(node)]);
    const group = await groupOf(ann, bob);
    const { id } = group;
    await bob.keys.status(id);
    const keys = new MemoryKeys(bob.storage);
    await group.moderation.add(cem.user, "cem");
    const value = create(GetMessagesSchema, { group: groupIdBytes(id), seqs: [BigInt(await say(ann, id, "pushed"))] });
    const [entry] = (await bob.client.request({ case: "getMessages", value }, "messages")).entries;
    assert.ok(entry);
    const { key } = fromBinary(EntryHeaderSchema, entry.header);
    const wanted = create(GetKeyCopiesSchema, { group: value.group, from: key, to: key });
    const [copy] = (await bob.client.request({ case: "getKeyCopies", value: wanted }, "keyCopies")).copies;
    assert.ok(copy);
    const worker = await node.client({ keys, encryption, token: () => Promise.reject() }).encryption();
    const pushed = { header: base64Encode(entry.header), body: base64Encode(entry.body) };
    assert.notEqual((await worker.openNotification(id, pushed))?.text, "pushed");
    const withCopy = { ...pushed, copy: base64Encode(toBinary(OwnKeyCopySchema, copy)) };
    assert.equal((await worker.openNotification(id, withCopy))?.text, "pushed");
  });

  test("after a ban by the API while nobody is online, no message leaves under the key of the banned member", async () => {
    const [[ann, bob], cem] = await Promise.all([two(), person(node)]);
    const { id } = await groupOf(ann, bob, cem);
    const oldKey = (await cem.client.group(id).message(await say(cem, id, "before")))?.entry.header.key ?? Infinity;
    for (const { client } of [ann, bob, cem]) client.close();
    const headers = { authorization: `Bearer ${await node.key("moderation")}`, "content-type": "application/json" };
    const ban = await fetch(`http://${node.local}/v1/groups/${id}/bans/${cem.user}`, {
      method: "PUT",
      headers,
      body: "{}",
    });
    assert.ok(ban.ok, await ban.text());
    const back = await device(node, bob.name, bob.storage);
    const used: bigint[] = [];
    back.wire.onRequest = (request) => request.case === "send" && used.push(request.value.key);
    await say(back, id, "after");
    assert.deepEqual(
      used.map((key) => key > oldKey),
      [true],
    );
    assert.ok(!(await back.keys.status(id)).readers.includes(cem.user));
    await shows(await device(node, ann.name, ann.storage), id, "before", "after");
  });

  test("lost answers and missed changes of the key leave each message once, in order", async () => {
    const [[ann, bob], cem] = await Promise.all([two(), person(node)]);
    const group = await groupOf(ann, bob);
    await say(bob, group.id, "one");
    bob.wire.onAnswer = (body) => body.case === "keysChanged" && Object.assign(body, { case: undefined });
    await group.moderation.add(cem.user, "cem");
    await say(bob, group.id, "two");
    ann.client.closeGroup(group.id);
    await cem.client.leaveGroup(group.id);
    let cuts = 2; // the answers to the rekey and to the message
    bob.wire.onAnswer = (body) => body.case === "sent" && cuts-- > 0 && "cut";
    await Promise.all([say(bob, group.id, "three"), say(bob, group.id, "four")]);
    await shows(ann, group.id, "one", "two", "three", "four");
  });

  test("a laptop that has missed many changes of the members reads and writes", async () => {
    const [[ann, bob], cem] = await Promise.all([two(), person(node)]);
    const group = await groupOf(ann, bob);
    await say(bob, group.id, "bye");
    bob.client.close();
    const texts = Array.from({ length: Number(process.env.MEMBER_CHANGES ?? 8) / 2 }, (_, round) => `round ${round}`);
    for (const text of texts) {
      await group.moderation.add(cem.user, "cem");
      await group.moderation.remove(cem.user);
      await group.send(text).done;
    }
    const laptop = await device(node, bob.name, bob.storage);
    await eventually(() => written(laptop, group.id).at(-1)?.text === texts.at(-1), "the newest message");
    await say(laptop, group.id, "back");
    while (await laptop.client.group(group.id).loadOlder());
    for (const one of [ann, laptop]) await shows(one, group.id, "bye", ...texts, "back");
  });

  test("altered entries say that they are damaged, plain ones are hidden, and a late key opens its messages", async () => {
    const [ann, bob] = await two();
    const { id } = await groupOf(ann, bob);
    const seq = await say(ann, id, "true");
    bob.wire.onAnswer = (body) =>
      body.case === "keyCopies" &&
      Object.assign(body, { case: "error", value: create(ErrorSchema, { code: 501, temporary: true }) });
    await shows(bob, id, "[key_pending]");
    assert.equal(written(bob, id)[0]?.unreadable?.next, "wait");
    bob.wire.onAnswer = () => {};
    await shows(bob, id, "true");
    const altered = async (fields: object, body?: Uint8Array) => {
      bob.wire.onAnswer = (answer) => {
        for (const entry of answer.case === "messages" ? answer.value.entries : []) {
          const header = fromBinary(EntryHeaderSchema, entry.header);
          if (header.seq === BigInt(seq))
            Object.assign(entry, {
              header: toBinary(EntryHeaderSchema, { ...header, ...fields }),
              body: body ?? entry.body,
            });
        }
      };
      return (await bob.client.group(id).around(seq, 0)).map(({ text, unreadable }) => unreadable?.next ?? text);
    };
    assert.deepEqual(await altered({}), ["true"]);
    assert.deepEqual(await altered({ seq: 999n }), [], "a message that was not asked for");
    assert.deepEqual(await altered({ clientMsgId: randomBytes(16) }), []);
    for (const fields of [
      { sender: bob.client.welcome?.user },
      { replyTo: 1n },
      { mentionsAll: true },
      { key: 2n ** 63n },
    ]) {
      assert.deepEqual(await altered(fields), ["ask_sender"]);
    }
    assert.deepEqual(await altered({}, randomBytes(99)), ["ask_sender"]);
    assert.deepEqual(
      await altered({ cipher: Cipher.NONE }, toBinary(ContentSchema, create(ContentSchema, { text: "false" }))),
      [],
    );
    ann.wire.onRequest = (request) =>
      request.case === "createGroup" && Object.assign(request.value, { encrypted: false });
    await assert.rejects(groupOf(ann), { name: "protocol" });
  });

  test("a message of somebody whom this device has never seen as a reader is marked, and gets no reaction", async () => {
    const [[ann, bob], cem] = await Promise.all([two(), person(node)]);
    const group = await groupOf(ann, bob, cem);
    const { id } = group;
    const poll = await cem.client.group(id).post({ poll: { question: "when?", options: ["a", "b"] } }).done;
    const seq = await say(cem, id, "from cem");
    await shows(bob, id, "", "from cem");
    await group.moderation.remove(cem.user);
    await ann.keys.status(id);
    await bob.client.group(id).react(seq, "🦘");
    assert.equal(written(bob, id)[1]?.signer, "current");

    // For a device that comes now, Cem is like an account of the node.
    const laptop = await device(node, bob.name);
    await laptop.keys.recover(bob.recoveryKey);
    await eventually(() => laptop.client.conversations.list[0]?.last?.seq === seq, "the last line");
    await shows(laptop, id, "", "from cem");
    assert.equal(laptop.client.conversations.list[0]?.last?.text, "");
    await say(ann, id, "from ann");
    await shows(laptop, id, "", "from cem", "from ann");
    assert.deepEqual(
      written(laptop, id).map(({ signer }) => signer),
      ["non_reader", "non_reader", "current"],
    );
    const theirs = laptop.client.group(id);
    for (const refused of [
      () => theirs.react(seq, "🦘"),
      () => theirs.vote(poll, [0]),
      () => theirs.reactors(seq, { emoji: "🦘" }),
    ])
      await assert.rejects(refused, { name: "forbidden" });

    // A link passes on the readers. What the node has changed on the way counts for nothing.
    for (const signer of ["current", "non_reader"]) {
      const phone = await device(node, bob.name);
      bob.wire.onRequest = (request) => {
        if (request.case !== "setDevices" || signer === "current") return;
        for (const { keyPackage } of request.value.devices?.devices ?? []) keyPackage.reverse();
      };
      await bob.keys.approveLink(await phone.keys.requestLink());
      await shows(phone, id, "", "from cem", "from ann");
      assert.equal(written(phone, id)[1]?.signer, signer);
      if (signer === "current") await phone.client.group(id).react(seq, "👍");
    }
  });

  test("the list names as the other person only the one from whom the id of the chat derives", async () => {
    const [[ann, bob], cem] = await Promise.all([two(), person(node)]);
    await Promise.all([
      groupOf(ann),
      ...[bob, cem].map(({ user }) => ann.client.openDirect(user, { encrypted: true })),
    ]);
    ann.wire.onAnswer = (body) => {
      for (const summary of body.case === "groups" ? body.value.groups : []) summary.peer = userIdBytes(bob.user);
    };
    const { conversations } = ann.client;
    await eventually(() => conversations.list.length === 3, "the list");
    assert.deepEqual(
      conversations.list.flatMap(({ peer }) => peer ?? []),
      [bob.user],
    );
  });

  test("no reaction is sealed for a seq under which the node has given two messages", async () => {
    const ann = await person(node);
    const group = await groupOf(ann);
    const [one, other] = [await group.send("one").done, await group.send("two").done];
    await shows(ann, group.id, "one", "two");
    ann.wire.onAnswer = (body) => {
      for (const entry of body.case === "log" ? body.value.entries : []) {
        const header = fromBinary(EntryHeaderSchema, entry.header);
        if (header.seq === BigInt(other)) entry.header = toBinary(EntryHeaderSchema, { ...header, seq: BigInt(one) });
      }
    };
    await ann.client.search("two", { group: group.id });
    await assert.rejects(group.react(one, "🦘"), { name: "forbidden" });
    await group.react(other, "🦘");
  });

  test("a stored page is checked once, and again when a contact's keys have changed", async () => {
    const opened: unknown[] = [];
    const port = await (await encryption()).startKeys();
    const call = (name: string, input: unknown) => {
      if (name === "open") opened.push(...(input as { messages: unknown[] }).messages);
      return port.call(name, input);
    };
    const storage = new MemoryKeys();
    const stored = () => ({ store: new BrowserStore({ name: "checked" }) });
    /** What a start without a connection shows, and how many signatures it has checked. */
    const start = async () => {
      opened.length = 0;
      const [counted, token] = [async () => ({ startKeys: async () => ({ ...port, call }) }), () => Promise.reject()];
      const client = node.client({ ...stored(), keys: storage, encryption: counted, token });
      const before = storage.get(page);
      await client.group(id).restored;
      if (opened.length > 0) await eventually(() => storage.get(page) !== before, "the record");
      const shown = written({ ...bob, client }, id).map(({ text, signer, proof }) => `${text} ${signer} ${!!proof}`);
      client.close();
      return [opened.length, ...shown];
    };
    const [ann, bob] = [await device(node, "checks once", storage, stored()), await person(node)];
    await ann.keys.setUp();
    const { id } = await groupOf(bob, ann);
    const page = `group.${id}.page`;
    await say(bob, id, "bilby");
    await say(ann, id, "dingo");
    await shows(ann, id, "bilby", "dingo");
    await eventually(() => storage.get(page) !== undefined, "the record");
    ann.client.close();
    await start(); // in case the record is from before the second message
    assert.deepEqual(await start(), [0, "bilby current true", "dingo current true"]);
    assert.ok(!Buffer.from(storage.get(page) ?? []).includes("bilby"));

    await bob.keys.newKeys(await bob.keys.drawRecoveryKey());
    const again = await device(node, ann.name, storage, stored());
    await again.keys.hasKeys(bob.user);
    again.client.close();
    assert.deepEqual(await start(), [2, "bilby former true", "dingo current true"]);
  });

  test("a tree of noise stops a newcomer until an admin restarts it", async () => {
    const [ann, bob] = await two();
    const group = await groupOf(ann);
    ann.wire.onRequest = (request) =>
      request.case === "rekey" && Object.assign(request.value, { tree: randomBytes(300) });
    await group.moderation.add(bob.user, "bob");
    ann.wire.onRequest = () => {};
    await group.send("one").done;
    await shows(bob, group.id, "one");
    assert.equal((await bob.keys.status(group.id)).access, "stuck");
    await assert.rejects(bob.keys.restart(group.id), { name: "forbidden" });
    await ann.keys.restart(group.id);
    await say(bob, group.id, "two");
    await shows(ann, group.id, "one", "two");
  });

  test("an export has the user's encrypted messages and files, and names what a device without keys lacks", async () => {
    const [ann, bob] = [await person(node), await person(node)];
    const group = await groupOf(ann, bob);
    await say(bob, group.id, "of bob");
    const file = await group.media.upload(new File(["tea"], "a/b.txt")).done;
    await group.post({ text: "of ann", attach: [file] }).done;
    const exported = async ({ client }: Device) => {
      const skipped: string[] = [];
      const archive = (await client.exportData((id) => skipped.push(id))) as Blob;
      const files = unzipSync(new Uint8Array(await archive.arrayBuffer()));
      assert.ok("data.json" in files);
      const [{ messages }] = JSON.parse(strFromU8(files["encrypted/messages.json"] as Uint8Array)).groups;
      type Exported = { text: string; files: [{ file: string }] };
      const read = ({ text, files: [{ file }] }: Exported) => [text, strFromU8(files[file] as Uint8Array)];
      return [messages.map(read), skipped];
    };
    assert.deepEqual(await exported(ann), [[["of ann", "tea"]], []]);
    assert.deepEqual(await exported(await device(node, ann.name)), [[], [group.id]]);
  });

  test("after new keys, the list has the last line as a doubtful one", async () => {
    const [ann, bob] = [await person(node), await person(node)];
    const { id } = await groupOf(ann, bob);
    await say(ann, id, "before");
    await ann.keys.newKeys(await ann.keys.drawRecoveryKey());
    const { conversations } = ann.client;
    await eventually(() => conversations.list[0]?.last?.doubtfulText === "before", "the line");
    assert.equal(conversations.list[0]?.last?.text, "");
  });

  test("a sign-out deletes the keys only once the recovery key is saved", async () => {
    const { client, keys, storage } = await device(node, "signs out");
    await keys.setUp();
    await assert.rejects(client.signOut(), { name: "forbidden" });
    assert.equal(client.state, "online");
    await keys.markRecoveryKeySaved();
    await client.signOut();
    assert.deepEqual([client.state, [...(await storage.names())]], ["closed", []]);
  });

  test("with a store, a device reads, searches and writes without a connection", async () => {
    const stored = () => ({ store: new BrowserStore({ name: "offline" }), keys: undefined });
    const [ann, bob] = [await device(node, "with a store", undefined, stored()), await person(node)];
    await ann.keys.setUp();
    const { id } = await groupOf(bob, ann);
    await say(bob, id, "numbat");
    await shows(ann, id, "numbat");
    const found = await ann.client.search("numbat");
    assert.deepEqual([found.hits.length, found.isLocal], [1, true], "the words stay on the device");
    assert.equal((await ann.client.search("numbat", { onDevice: false })).isLocal, false);
    await ann.client.store?.written;
    ann.client.close();
    const client = node.client({ ...stored(), encryption, token: () => Promise.reject(new Error("offline")) });
    await shows({ ...ann, client }, id, "numbat");
    assert.equal((await client.search("numbat", { onDevice: true })).hits[0]?.group, id);
    client.group(id).send("later");
    await client.store?.written;
    client.close();
    await device(node, ann.name, undefined, stored());
    await shows(bob, id, "numbat", "later");
  });
});
