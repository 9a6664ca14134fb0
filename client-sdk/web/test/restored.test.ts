/** An operator has restored a backup: logs, cursors and lists are older than what the client has. */
import assert from "node:assert/strict";
import test from "node:test";
import { create } from "@bufbuild/protobuf";
import { Contacts } from "../src/contacts.ts";
import { ContactState, ContactsSchema } from "../src/gen/folkmoot/v1/contacts_pb.ts";
import { Kind } from "../src/gen/folkmoot/v1/entry_pb.ts";
import { OwnStatesSchema } from "../src/gen/folkmoot/v1/own_pb.ts";
import { groupIdBytes, userIdBytes } from "../src/ids.ts";
import { Own } from "../src/own.ts";
import type { Session } from "../src/session.ts";
import { ANN, BOB, GROUP, groupOf, until, world } from "./support/harness.ts";

test("a group begins anew with the shorter log, its members and its read positions", async () => {
  const w = world(8);
  const group = w.connect().group(GROUP);
  w.log.append({ kind: Kind.LEAVE, sender: BOB, nick: "bob" });
  await until(() => group.tip?.seq === 11 && group.memberCount === 1, "the head");
  await group.markRead(9);
  w.network.cut();
  const waiting = group.markRead(11);
  w.log.entries.length = w.log.counts.length = 4;
  w.log.cursors.clear();
  w.log.members.set(BOB, { nick: "bob", seq: 2 });
  w.log.append({ sender: BOB, nick: "bob", text: "new" });
  await waiting;
  await until(() => group.tip?.seq === 5 && group.members.has(BOB), "the restored log and members");
  assert.deepEqual(group.view.messages.filter(({ kind }) => kind === "message").map(({ text }) => text), ["old 0", "old 1", "new"]);
  assert.deepEqual([group.head.seq, group.readTo, group.unread, group.memberCount], [5, 0, 3, 2]);
  assert.equal(w.edge.requests.filter((request) => request === "getOwn").length, 1, "Welcome has only the latest changes");
  await group.markRead();
  assert.deepEqual([w.log.cursors.get(ANN), group.unread], [5, 0]);
  w.close();
});

test("deleted seqs that the server has lost hide no new messages", async () => {
  const state = (group: string, changed: bigint, from: bigint) => ({ group: groupIdBytes(group), value: { changed, hidden: [{ from }] } });
  let groups = [state(GROUP, 9n, 7n), state(groupOf(2), 9n, 7n)];
  const request = async ({ value }: { value: { since: bigint } }) =>
    create(OwnStatesSchema, { since: 9n, groups: groups.filter((known) => known.value.changed > value.since) });
  const own = new Own(undefined, () => {});
  const hidden = () => [GROUP, groupOf(2)].map((group) => own.get(group).hidden.map(({ from }) => from).join()).join(";");
  own.attach({ request, welcome: {} } as unknown as Session);
  await until(() => hidden() === "7;7", "the deleted messages");
  groups = [state(GROUP, 5n, 3n)];
  own.readAgain();
  await until(() => hidden() === "3;", "the restored state");
  own.detach();
});

test("contacts that the server has lost disappear", async () => {
  const contact = (user: string, changed: bigint, remark: string) => ({ user: userIdBytes(user), state: ContactState.FRIEND, changed, remark });
  let known = [contact(ANN, 9n, "lost"), contact(BOB, 9n, "lost")];
  const request = async ({ value }: { value: { since: bigint } }) =>
    create(ContactsSchema, { since: 9n, contacts: known.filter(({ changed }) => changed > value.since) });
  const contacts = new Contacts(undefined, () => 0);
  contacts.attach({ request, now: Date.now, welcome: { user: new Uint8Array() } } as unknown as Session);
  await until(() => contacts.list.length === 2, "the friends");
  known = [contact(BOB, 5n, "older")];
  contacts.readAgain();
  await until(() => contacts.list.map(({ remark }) => remark).join() === "older", "the restored friends");
});
