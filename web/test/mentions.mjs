// Mentions, and how names are compared.
import assert from "node:assert/strict";
import test from "node:test";
import { appModule } from "./bundle.mjs";

const { afterEdit, firstWords, mentionAt, mentionedIn, mentionsEverybody, removedByEdit } = await appModule("composer/mentions.ts");
const { findMentions, possibleNames } = await appModule("composer/typed_names.ts");
const { findMembers, knownMembers, mayBeMember, shownEntries, shownWindows } = await appModule("group/members.ts");
const { contains, findIn } = await appModule("matching.ts");
const { rankOf } = await appModule("people/order.ts");
const { membersFor, search } = await appModule("people/member_search.ts");
const members = Object.entries({ d1: "Daniel", d2: "Daniel", ann: "Ann", lee: "Ann Lee", li: "李明" }).map(([user, nick]) => ({ user, nick }));
const daniel = (user, at) => ({ user, nick: "Daniel", at });

test("a mention begins after a space or Chinese text, but not inside a mail address", () => {
  const prefix = (text) => mentionAt(text, text.length)?.prefix;
  assert.deepEqual(["@", "hi @b", "你好@b", "你好＠李", "(@ann l"].map(prefix), ["", "b", "b", "李", "ann l"]);
  for (const text of ["ann@b", "meet @ noon", "@a\nb"]) assert.equal(prefix(text), undefined, text);
  assert.equal(mentionAt("@ann", 0), undefined);
});

test("a typed name means the members who have all of it", () => {
  for (const [text, users] of [
    ["@ann!", ["ann"]], ["@Ann Lee hi", ["lee"]], ["@annabel @ann_b bob@ann.org", []], ["你好＠李明在吗@ann在吗", ["li", "ann"]], ["@Daniel", ["d1", "d2"]],
  ]) assert.deepEqual(mentionedIn(text, members, []), users, text);
});

test("a name in code is no mention", () => {
  for (const text of ["`ssh @ann`", "``a ` @ann``", "```\n@ann\n```", "see\n```sh\nssh @ann", "~~~\n@ann\n~~~", "```ssh @ann```"])
    assert.deepEqual(mentionedIn(text, members, []), [], text);
  for (const text of ["`a` @ann `b`", "it`s @ann", "```\na\n```\n@ann", "好~~~ @ann\n好", "a`\n\n@ann `", "- a\n    - @ann"])
    assert.deepEqual(mentionedIn(text, members, []), ["ann"], text);
});

test("a typed name waits for a connection and for an answer, but not after a refusal", async () => {
  const listeners = new Set();
  const client = { state: "waiting", on: (_, listener) => (listeners.add(listener), () => listeners.delete(listener)) };
  const failures = [{ temporary: true }];
  const group = {
    id: "g", head: { seq: 1 }, entries: [], members: new Map(),
    findMembers: async () => (failures.length > 0 ? Promise.reject(failures.pop()) : { members: [{ user: "yann", nick: "Yann Silent" }] }),
  };
  const find = async (text) => (await findMentions({ client, names: { known() {} } }, () => group, { text, picked: [] })).mentions;
  const found = find("Ask @Yann Silent");
  assert.equal(failures.length, 1);
  client.state = "online";
  for (const listener of listeners) listener();
  assert.deepEqual([await found, listeners.size], [["yann"], 0]);
  failures.push({ temporary: false });
  assert.deepEqual(await find("@Zelda"), []);
});

test("of a search and an entry about leaving, the later one counts", async () => {
  const group = { head: { seq: 4 }, entries: [], members: new Map(), findMembers: async () => ({ members }) };
  const isMember = () => [knownMembers(group).has("ann"), mayBeMember(group, "ann")];
  await findMembers(group, {});
  Object.assign(group, { head: { seq: 5 }, entries: [{ seq: 5, kind: "leave", sender: "ann" }] });
  assert.deepEqual(isMember(), [false, false]);
  await findMembers(group, {});
  assert.deepEqual(isMember(), [true, true]);
});

test("a whole name comes first, then writers, admins and contacts, also those who are not loaded", async () => {
  const nicks = { a: "Pha", b: "Phb", c: "Phc", ph: "Ph", old: "Phil", late: "Phil", admin: "Ann Phelps", friend: "Phoebe", inside: "Alpha" };
  const all = Object.entries(nicks).map(([user, nick]) => ({ user, nick, role: user === "admin" ? 3 : 2 }));
  const entries = ["old", "late", "inside"].map((sender, at) => ({ seq: at + 1, time: 0, sender, nick: nicks[sender], header: { countable: true } }));
  const asked = [];
  const group = {
    id: "g", head: { seq: 3 }, entries, memberCount: 10_213, members: new Map([["admin", all[6]]]),
    async findMembers({ users, page }) {
      asked.push(users ?? page.length);
      if (users !== undefined) return { members: all.filter(({ user }) => users.includes(user)) };
      // The first page of a search can be empty.
      return page.length === 0 ? { members: [], next: Uint8Array.of(1) } : { members: all.slice(0, 4), next: Uint8Array.of(2) };
    },
  };
  const list = Object.entries({ friend: "Phoebe", outside: "Philippa", other: "Bob" }).map(([user, name]) => ({ user, name, relation: "friend" }));
  const chat = { client: { people: { contacts: { list, get: () => ({}) } }, conversations: { list: [] } }, names: { known() {}, shown() {} } };
  const found = () => membersFor(chat, group, "ph", entries);
  assert.deepEqual(found().map(({ user }) => user), ["late", "old", "admin", "inside"]);
  await new Promise((resolve) => search(chat, group, "ph", entries, 4, () => {}, resolve));
  assert.deepEqual(found().map(({ user }) => user), ["ph", "late", "old", "admin", "friend", "a", "b", "c", "inside"]);
  assert.deepEqual(asked, [["outside", "friend"], 0, 1]);
  const hinted = found().filter(({ hint }) => hint);
  assert.deepEqual(hinted.map(({ user, hint }) => [user, hint.split(" ").at(-1)]), [["late", "#late"], ["old", "#old"]]);
});

test("far back in the history, its writers come first if they are still members", async () => {
  const wrote = (seq, sender) => ({ seq, time: 0, sender, nick: sender, header: { countable: true } });
  const group = {
    id: "g", head: { seq: 9_000 }, entries: [wrote(9_000, "new")], memberCount: 10_213, members: new Map(),
    findMembers: async ({ users }) => ({ members: users.filter((user) => user !== "gone").map((user) => ({ user, nick: user, role: 2 })) }),
  };
  const chat = { client: { people: { contacts: { list: [] } }, conversations: { list: [] } }, names: { known() {}, shown() {} } };
  shownWindows.set(group, { messages: [{ entry: wrote(1, "old") }, { entry: wrote(2, "gone") }] });
  const entries = shownEntries(group);
  await new Promise((resolve) => search(chat, group, "", entries, 4, resolve));
  assert.deepEqual(membersFor(chat, group, "", entries).map(({ user }) => user), ["old", "new"]);
});

test("the name of an unknown member can end behind each word, and each Chinese character", () => {
  assert.deepEqual(possibleNames("hi @Ann Lee, ok @Bob", 3), ["Ann", "Ann Lee", "Ann Lee,", "Ann Lee, ok"]);
  assert.deepEqual(possibleNames("＠李明在\n吗", 0), ["李", "李明", "李明在"]);
  assert.deepEqual(possibleNames("@ noon", 0), []);
  assert.deepEqual(firstWords("@Ann Lee, @bob_7! me@mail.org @ noon"), ["Ann", "bob_7"]);
});

test("a chosen name means the chosen member", () => {
  assert.deepEqual(mentionedIn("@Daniel hi", members, [daniel("d2", 0)]), ["d2"]);
  assert.deepEqual(mentionedIn("@Daniel @Daniel", members, [daniel("d2", 0), daniel("d1", 8)]), ["d2", "d1"]);
  assert.deepEqual(mentionedIn("@Ann Lee called", members, [{ user: "ann", nick: "Ann", at: 0 }]), ["ann"]);
  assert.deepEqual(mentionedIn("hi", members, [daniel("d2", 0)]), []);
});

test("the choice follows its mention through changes of the text", () => {
  const both = "@Daniel @Daniel ";
  const after = (text, caret) => mentionedIn(text, members, afterEdit([daniel("d1", 0), daniel("d2", 8)], both, text, caret));
  assert.deepEqual(after(`Hi ${both}`, 3), ["d1", "d2"]);
  assert.deepEqual(after("@Daniel ", 0), ["d2"]);
  assert.deepEqual(after("@Daniel ", 8), ["d1"]);
  const cut = afterEdit([daniel("d2", 0)], "@Daniel hi", "hi", 0);
  assert.deepEqual(mentionedIn("hi @Daniel", members, afterEdit(cut, "hi", "hi @Daniel", 10)), ["d2"]);
});

test("names are found by any part, without regard to capitals and accents", () => {
  assert.deepEqual([["Anna Meyer", "mey"], ["Zoë", "ZOE"], ["王小明", "小明"], ["Anna-Lena", "lena"], ["Jacobo", "bo"]].map(([name, part]) => rankOf([name], part)), [1, 0, 1, 1, 2]);
  assert.deepEqual([["Søren Weiß", "soren weiss"], ["Łukasz", "LUK"], ["مُحَمَّد", "حمد"], ["Jacobo", "ob o"]].map(([name, part]) => rankOf([name], part)), [0, 0, 2, Infinity]);
  assert.ok(contains("Obermeyer", " Meyer "));
  assert.ok(!contains("か", "が"));
});

test("a search marks the characters that it has found", () => {
  const marked = (text, wanted) => text.slice(...findIn(text, wanted));
  assert.equal(marked("😀 Un Café noir", "cafe"), "Café");
  assert.equal(marked("un e\u0301te\u0301 chaud", "été"), "e\u0301te\u0301");
  assert.equal(findIn("tea", "coffee"), undefined);
});

test("an address ends before the signs of its sentence", async () => {
  const { linksIn } = await appModule("links/find.ts");
  const text = "(see https://a.example/Tea_(drink)). [b](http://b.example/?x=1), 看https://c.example。`https://code.example` https://a.example/Tea_(drink) http://...";
  assert.deepEqual(linksIn(text), ["https://a.example/Tea_(drink)", "http://b.example/?x=1", "https://c.example"]);
});

test("@all mentions everybody, but no longer name and no address does", () => {
  const people = [...members, { user: "stars", nick: "All Stars" }];
  for (const text of ["@all", "Hello @All, read this", "＠所有人请看"]) assert.ok(mentionsEverybody(text, people, []), text);
  for (const text of ["@allen", "@All Stars", "me@all.org", "all"]) assert.ok(!mentionsEverybody(text, people, []), text);
});

test("an edit removes only the mentions that it takes out of the text", () => {
  const named = ["Ann", "Bob", "Renamed"].map((nick) => ({ user: nick, nick }));
  const removed = removedByEdit("@Ann @Bob @Cat @all", { text: "@Bob @Cat", mentions: ["Bob"] }, named);
  assert.deepEqual(removed, { removedMentions: ["Ann"], removesMentionOfAll: true });
});
