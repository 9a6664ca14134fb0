import assert from "node:assert/strict";
import test from "node:test";

import { create } from "@bufbuild/protobuf";

import type { Entry } from "../src/entry.ts";
import { GroupValueSchema, MemberStatus, MemberValueSchema } from "../src/gen/folkmoot/v1/entry_pb.ts";
import { Roster } from "../src/roster.ts";

function group(seq: number, quiet: number, memberCount: number) {
  return create(GroupValueSchema, { seq: BigInt(seq), quiet: BigInt(quiet), memberCount });
}

function member(seq: number, quiet: number, status: MemberStatus) {
  const authority = { seq: BigInt(seq), quiet: BigInt(quiet), status, role: 2 };
  return create(MemberValueSchema, { authority, self: { nick: "bob" } });
}

function entry(seq: number, kind: "join" | "leave" | "mute", sender: string, mutedUntil?: number): Entry {
  return { seq, kind, sender, subject: "", nick: sender, text: "", mutedUntil } as unknown as Entry;
}

test("the group's row counts joins without an entry, each once", () => {
  const roster = new Roster();
  roster.group(group(5, 2, 7));
  roster.group(group(5, 1, 6));
  assert.equal(roster.count, 7);
  // Later entries change the number, and the next row includes them.
  roster.entry(entry(5, "leave", "ann"));
  assert.equal(roster.count, 7);
  roster.entry(entry(6, "leave", "cid"));
  assert.equal(roster.count, 6);
  roster.group(group(6, 1, 7));
  assert.equal(roster.count, 7);
});

test("the later of two rows of a member wins, in any order of arrival", () => {
  const left = member(4, 0, MemberStatus.LEFT);
  const back = member(4, 3, MemberStatus.MEMBER);
  for (const rows of [[left, back], [back, left]]) {
    const roster = new Roster();
    for (const row of rows) roster.member("bob", row);
    assert.equal(roster.members.get("bob")?.nick, "bob");
  }
  const roster = new Roster();
  roster.member("bob", back);
  roster.entry(entry(5, "leave", "bob"));
  assert.equal(roster.members.size, 0);
});

test("members know until when they are muted, and what was there before them", () => {
  const roster = new Roster();
  const row = member(4, 0, MemberStatus.MEMBER);
  Object.assign(row.authority!, { mutedUntilMs: 2_000n, cursorBase: 3n });
  roster.member("bob", row);
  assert.deepEqual(roster.members.get("bob"), { user: "bob", nick: "bob", role: 2, mutedUntil: 2_000, joined: 3 });
  roster.entry(entry(5, "mute", "bob", 0));
  assert.equal(roster.members.get("bob")?.mutedUntil, 0);
});

test("a row without the member's own part keeps the nick, and that of an erased person removes it", () => {
  const roster = new Roster();
  const authority = { seq: 5n, status: MemberStatus.MEMBER };
  roster.member("bob", member(5, 0, MemberStatus.MEMBER));
  roster.member("bob", create(MemberValueSchema, { authority }));
  assert.equal(roster.members.get("bob")?.nick, "bob");
  roster.member("bob", create(MemberValueSchema, { authority, self: { hlc: 9n } }));
  assert.equal(roster.members.get("bob")?.nick, "");
});
