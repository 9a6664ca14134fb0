// Marks, emoji codes, the zoom of the viewer, and what waits for an upload.
import assert from "node:assert/strict";
import test from "node:test";
import { setImmediate as turn } from "node:timers/promises";
import { appModule, require, sdkModule } from "./bundle.mjs";

const { toggleMark } = await appModule("composer/marks.ts");
const { isInCodeBlock } = await appModule("composer/code_block.ts");
const { replaceEmojiCodes, emojiWordAt } = await appModule("composer/emoji_codes.ts");
const { starsToBold, parse } = await appModule("markup_parser.ts");
const { Frame } = await appModule("media/zoom.ts");
const { Uploads } = await appModule("media/uploads.ts");
const { KeptMessages } = await appModule("media/kept.ts");
const { BrowserStore } = await sdkModule("store/browser.ts");

/** ‹ and › stand around the selection. */
function toggled(marked, mark) {
  const text = marked.replace(/[‹›]/g, "");
  const { from, to, insert, selected } = toggleMark(text, marked.indexOf("‹"), marked.indexOf("›") - 1, mark);
  const after = text.slice(0, from) + insert + text.slice(to);
  return `${after.slice(0, selected[0])}‹${after.slice(...selected)}›${after.slice(selected[1])}`;
}

test("a mark goes where it works, and goes away again", () => {
  for (const [before, mark, after] of [
    ["a ‹word ›b", "bold", "a **‹word›** b"],
    ["a **‹word›** b", "bold", "a ‹word› b"],
    ["a ‹**word**› b", "bold", "a ‹word› b"],
    ["a wo‹›rd b", "italic", "a _‹word›_ b"],
    ["a w‹or›d b", "strike", "a ~~‹word›~~ b"],
    ["a ‹›", "bold", "a **‹›**"],
    ["a **‹›**", "bold", "a ‹›"],
    ["a **word‹›**", "bold", "a **word**‹›"],
    ["‹one\n\ntwo›", "bold", "**‹one**\n\n**two›**"],
    ["**‹one**\n\n**two›**", "bold", "‹one\n\ntwo›"],
    ["这是‹重点›内容", "bold", "这是**‹重点›**内容"],
    ["这是‹重点›内容", "italic", "这是 _‹重点›_ 内容"],
    ["run ‹a\nb›", "code", "run \n```\n‹a\nb›\n```"],
    ["```\n‹a›\n```", "codeBlock", "‹a›"],
    ["a\nt‹ea\nmi›lk\nb", "list", "a\n‹- tea\n- milk›\nb"],
    ["> te‹›a", "quote", "tea‹›"],
    ["‹here›", "link", "[here](‹https://›)"],
    ["‹https://example.org›", "link", "[‹›](https://example.org)"],
  ])
    assert.equal(toggled(before, mark), after);
  assert.ok(parse("这是 _重点_ 内容")[1].children.some(({ tag }) => tag === "em"));
});

test("a code block is open from its first line to its last", () => {
  for (const text of ["```", "see\n```js", "```\na", "```\na\n```\n```\nb"])
    assert.ok(isInCodeBlock(text, text.length), text);
  for (const text of ["", "```a```", "type ``` for code", "```\na\n```", "```\na```"])
    assert.ok(!isInCodeBlock(text, text.length), text);
});

test("one star makes bold, but only where it would have slanted", () => {
  assert.equal(
    starsToBold("*one* and *two words*, _three_ **four**", ""),
    "**one** and **two words**, _three_ **four**",
  );
  assert.equal(starsToBold("*old* *new*", "*old*"), "*old* **new**");
  for (const text of [
    "2*3*4",
    "*.txt and *.md",
    "`*a*`",
    "```\n*a*\n```",
    "\\*a\\*",
    "***a***",
    "* tea\n* milk",
    "https://example.org/*a*/b",
    "长*宽*高",
  ]) {
    assert.equal(starsToBold(text, ""), text);
  }
});

test("emoji codes count outside of code, addresses, words and times", () => {
  const replaced = (text) => replaceEmojiCodes(text, (name) => ({ b: "B", 100: "C", "+1": "T" })[name]);
  assert.equal(replaced(":+1::b: 好:100: :unknown:"), "TB 好C :unknown:");
  for (const text of ["a:b:c", "12:100:5", "`:b:`", "```\n:b:", "https://example.org/:b:"])
    assert.equal(replaced(text), text);
  for (const text of ["std::b::new", "::b::<T>", "a[:100:]", "~~~\n:b:\n~~~", "``:b:``", "see\n\n    x = :b:"])
    assert.equal(replaced(text), text);
  for (const text of ["www.example.org/:b:", "ftp://example.org/:b:"]) assert.equal(replaced(text), text);
  assert.equal(replaced("```\na\n```\n好~~~ `c` :b:"), "```\na\n```\n好~~~ `c` B");
  assert.deepEqual(emojiWordAt("a :thu", 6), { start: 2, word: "thu" });
  for (const text of ["14 :30", "a :D", "`a :thu", "```\n :thu"])
    assert.equal(emojiWordAt(text, text.length), undefined, text);
});

test("a long screenshot opens at its top, wide enough to read", () => {
  for (const [place, width] of [
    [{ width: 1920, height: 1020 }, 900],
    [{ width: 390, height: 780 }, 390],
  ]) {
    const frame = new Frame({ width: 1080, height: 7000 }, place);
    const { scale, y } = frame.opening;
    assert.equal(Math.round(frame.fitted.width * scale), width);
    assert.equal(Math.round(y - (frame.fitted.height * scale) / 2), -place.height / 2);
  }
});

test("zooming keeps the point under the finger, and the picture on the screen", () => {
  const frame = new Frame({ width: 4000, height: 3000 }, { width: 800, height: 600 });
  const near = frame.enlarge(frame.opening, 2, { x: 100, y: -50 });
  assert.deepEqual(near, { scale: 2, x: -100, y: 50 });
  assert.deepEqual(frame.move(near, 9999, -9999), { scale: 2, x: 400, y: -300 });
  assert.deepEqual(frame.toggle(near, { x: 7, y: 7 }), { scale: 1, x: 0, y: 0 });
  assert.deepEqual(frame.enlarge(near, 0.01, { x: 7, y: 7 }), { scale: 1, x: 0, y: 0 });
});

/** A group whose uploads end when the test says so. */
function queue() {
  globalThis.addEventListener ??= () => {};
  const [posted, running] = [[], new Map()];
  const upload = ({ name }) => ({
    on() {},
    cancel: () => running.get(name).reject(new Error("cancelled")),
    done: new Promise((resolve, reject) => running.set(name, { resolve, reject })),
  });
  const post = ({ text }) => {
    posted.push(text);
    return {};
  };
  const group = { id: "g", media: { upload }, post };
  const uploads = new Uploads(() => group);
  const send = async (text, more = {}) => {
    if (text.endsWith(".bin")) uploads.add(group, undefined, [new File(["x"], text)]);
    uploads.send(group, { text, ...more }, uploads.chosen(group, more.thread));
    await turn();
  };
  const end = async (name, how = "resolve") => {
    running.get(name)[how]({ name });
    await turn();
  };
  return { uploads, group, posted, send, end };
}

test("nothing passes an upload in its conversation", async () => {
  const { posted, send, end } = queue();
  for (const text of ["before", "large.bin", "between", "small.bin", "after"]) await send(text);
  await send("in a thread", { thread: 5 });
  await end("small.bin");
  assert.deepEqual(posted, ["before", "in a thread"]);
  await end("large.bin");
  assert.deepEqual(posted.slice(2), ["large.bin", "between", "small.bin", "after"]);
});

test("a refused or cancelled upload holds up nothing, and the user can let a text pass", async () => {
  const { uploads, group, posted, send, end } = queue();
  for (const text of ["refused.bin", "one", "wrong.bin", "two", "urgent"]) await send(text);
  await end("refused.bin", "reject");
  uploads.sendNow(uploads.waiting(group).at(-1));
  uploads.discard(uploads.waiting(group)[1]);
  await turn();
  assert.deepEqual(posted, ["one", "urgent", "two"]);
  assert.deepEqual(
    uploads.waiting(group).map(({ post, isFailed }) => [post.text, isFailed]),
    [["refused.bin", true]],
  );
});

test("a message whose emoji still load shows at once, keeps its place, and can be cancelled", async () => {
  const { uploads, group, posted, send } = queue();
  let finish;
  const finalText = new Promise((resolve) => {
    finish = resolve;
  });
  for (const text of [":tea:", ":wrong:"]) uploads.send(group, { text }, [], { finalText });
  await send("after");
  assert.deepEqual(
    uploads.waiting(group).map(({ post }) => post.text),
    [":tea:", ":wrong:", "after"],
  );
  uploads.discard(uploads.waiting(group)[1]);
  finish("🍵");
  await turn();
  assert.deepEqual(posted, ["🍵", "after"]);
});

test("signing out sends nothing that waited", async () => {
  const { uploads, posted, send } = queue();
  for (const text of ["large.bin", "behind"]) await send(text);
  uploads.close();
  await turn();
  assert.deepEqual(posted, []);
});

test("a message that another open page holds does not hide those of a closed page", async (context) => {
  require("fake-indexeddb/auto");
  const held = [];
  const request = async (name, ...more) => void (held.some((lock) => lock.name === name) || more.at(-1)());
  const locks = { request, query: async () => ({ held }) };
  Object.defineProperty(globalThis, "navigator", { value: { locks }, configurable: true });
  context.after(() => delete globalThis.navigator);
  const page = (store = new BrowserStore({ name: "ann" })) => new KeptMessages(store, store.filesName);
  const before = page();
  for (const id of ["1", "2", "3"]) await before.keep({ id, group: "g", post: {}, time: Number(id), files: [] });
  held.push({ name: "ann files 1", clientId: "open page" });

  const resumed = [];
  await new Promise((resolve) => page().adopt(({ id }) => resumed.push(id) === 2 && resolve()));
  assert.deepEqual(resumed, ["2", "3"]);
});

test("a page that closes while a message goes to the outbox neither loses nor repeats it", async (context) => {
  require("fake-indexeddb/auto");
  globalThis.addEventListener ??= () => {};
  const locks = { request: async (...all) => void all.at(-1)(), query: async () => ({}) };
  Object.defineProperty(globalThis, "navigator", { value: { locks }, configurable: true });
  context.after(() => delete globalThis.navigator);
  /** Opens a page whose outbox never confirms a write. */
  const page = (name, taken, findMentions) => {
    const posted = [];
    const group = { id: "g", post: (post) => posted.push(post) };
    const store = Object.defineProperties(new BrowserStore({ name }), {
      written: { value: new Promise(() => {}) },
      hasTaken: { value: async (id) => taken.includes(id) },
    });
    return { posted, group, uploads: new Uploads(() => group, store, findMentions) };
  };
  const first = page("bob", []);
  for (const text of ["in the outbox", "not yet"]) {
    first.uploads.send(first.group, { text }, [], { finalText: Promise.resolve(text) });
  }
  const waiting = first.uploads.waiting(first.group);
  while (!waiting.every(({ isKept }) => isKept)) await turn();

  const next = page("bob", [first.posted[0].handoverId]);
  await next.uploads.restore();
  for (let turns = 0; next.posted.length === 0 && turns < 1_000; turns++) await turn();
  assert.deepEqual(next.posted, [first.posted[1]]);

  // A name that the closed page could not look up.
  const offline = page("cem", [], () => new Promise(() => {}));
  offline.uploads.send(offline.group, { text: "@Yann" }, [], { unchosen: { text: "@Yann" } });
  while (!offline.uploads.waiting(offline.group)[0].isKept) await turn();
  const online = page("cem", [], async (_, { text }) => ({ mentions: [text] }));
  await online.uploads.restore();
  for (let turns = 0; online.posted.length === 0 && turns < 1_000; turns++) await turn();
  assert.deepEqual([offline.posted, online.posted[0].mentions], [[], ["@Yann"]]);
});
