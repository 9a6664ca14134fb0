// Marks, emoji codes and the zoom of the viewer.
import assert from "node:assert/strict";
import test from "node:test";
import { appModule } from "./bundle.mjs";

const { toggleMark } = await appModule("composer/marks.ts");
const { isInCodeBlock } = await appModule("composer/code_block.ts");
const { replaceEmojiCodes, emojiWordAt } = await appModule("composer/emoji_codes.ts");
const { starsToBold, parse } = await appModule("markup_parser.ts");
const { Frame } = await appModule("media/zoom.ts");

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
