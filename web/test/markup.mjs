// Which signs of a message are marks, and which stay as they were written.
import assert from "node:assert/strict";
import test from "node:test";
import { appModule } from "./bundle.mjs";

const { parse, plain } = await appModule("markup_parser.ts");
const flat = (tokens) => tokens.flatMap((token) => (token.type === "inline" ? flat(token.children) : [token]));
/** The elements of a text, without its paragraphs. */
const tags = (text) => flat(parse(text)).filter(({ tag, nesting }) => nesting >= 0 && !["", "p", "br"].includes(tag)).map(({ tag }) => tag).join(" ");
const links = (text) => flat(parse(text)).filter(({ type }) => type === "link_open").map((token) => token.attrGet("href"));

test("signs that nobody meant as marks stay", () => {
  for (const text of [
    String.raw`\\server\share\_docs\2026`, String.raw`C:\Users\*\.config\[old]\#1`, String.raw`¯\_(ツ)_/¯ ¯\_(ツ)_/¯`, String.raw`C:\_a_\_b_`,
    String.raw`grep '\.\*\(a\|b\)'`, String.raw`a \* b`, String.raw`\_docs`, "C:\\temp\\\nnext",
    "2*3*4=24", "2 * 3 * 4", "2**3**4", "a*b + c*d", "(a+b)*(c+d)*(e+f)", "长*宽*高", "好的~~谢谢~~", "f**k and s**t", "*.txt and *.md", "*.*", "*_*", "-_- ^_^ ^_^",
    "/tmp/_a_/_b_", "__init__.py", "call __init__ or __init_subclass__", "call __init__()", "obj.__class__", "snake_case_name", "src/**/a/**/b.ts", "it`s Bob`s",
    "Title\n---", "Title\n===", "***", "- - -", "* * *", "-", "- 5", "+ 49 170 123", "#", "# 1 fan", "# C #", ">_<", ">5 people", "> 100 euros", ">= 3", ">",
    "1500.\n2700.", "1500. 2700.", "5.", "24. 12. 2026 party", "2024. A good year", "007. Bond", "3) third\n9) ninth", "Floors:\n3. Kitchen\n9. Archive",
    "[1]: notes", "list[0](x)", "[link](javascript:alert(1))", "~~~ party ~~~", "```never closed\ntext", "a|b\n-|-\n1|2|3",
  ]) {
    assert.equal(tags(text), "", text);
    assert.equal(plain(text), text.replace(/\s+/g, " "));
  }
});

test("marks around whole words work", () => {
  for (const [text, elements, line] of [
    ["**bold**, *slanted*. (_this_) ~~gone~~!", "strong em em s", "bold, slanted. (this) ~~gone~~!"],
    ["***both*** **_too_**", "em strong strong em", "both too"],
    ["**Note:** it is **Ann**'s", "strong strong", "Note: it is Ann's"],
    ["这是**重点**内容，*斜体*。", "strong em", "这是重点内容，斜体。"],
    ["_yes_/_no_ _a_,_b_,_c_ ~~a~~,~~b~~", "em em em em em s s", "yes/no a,b,c ~~a~~,~~b~~"],
    ["*2*3*4*", "em", "2*3*4"],
    ["`a\\*b\\*`s", "code", "a\\*b\\*s"],
    ["[*here*](https://example.org)", "a em", "here"],
    ["# Title", "h1", "Title"],
    ["> one\n>\n> two", "blockquote", "one two"],
    ["- tea\n- 2 eggs", "ul li li", "- tea - 2 eggs"],
    ["```sh\n# 1\n+ 2\n\\- x\n```\n+ 3", "code", "# 1 + 2 \\- x + 3"],
    ["a\n\n    + 2", "code", "a + 2"],
    ["a|b\n-|-\n1|2", "table thead tr th th tbody tr td td", "a b 1 2"],
  ]) assert.deepEqual([tags(text), plain(text)], [elements, line], text);
});

test("a backslash disappears only where it switches off a mark", () => {
  for (const text of ["\\*not slanted\\*", "a \\*\\*b\\*\\*.", "\\_a_", "\\`code\\`", "\\# Title", "\\- tea", "\\> quote", "1\\. tea", "\\&copy;"]) {
    assert.deepEqual([tags(text), plain(text)], ["", text.replaceAll("\\", "")], text);
  }
});

test("the items of a list keep their numbers", () => {
  const text = "3. Kitchen\n9. Archive\n12.";
  assert.deepEqual(parse(text).filter(({ type }) => type === "list_item_open").map(({ info }) => info), ["3", "9"]);
  assert.equal(plain(text), "3. Kitchen 9. Archive 12.");
});

test("addresses are links as they were written, and names of files are not", () => {
  const text = "www.example.org, example.org/a_b_c www.example.ru/x. https://example.org/a%20b ann@example.org notes.md main.rs www.a ftp://example.test";
  assert.deepEqual(links(text), ["http://www.example.org", "http://example.org/a_b_c", "http://www.example.ru/x", "https://example.org/a%20b", "mailto:ann@example.org"]);
  assert.equal(plain(text), text);
});

test("nothing is lost in a text that is nested very deeply", () => {
  for (const mark of ["> ", "- ", "1. a\n"]) assert.ok(flat(parse(`${mark.repeat(4_000)}end`)).some(({ content }) => content.endsWith("end")), mark);
});

test("a message has the direction of its first word, whatever mentions, code and addresses precede it", async () => {
  const { directionOf } = await appModule("direction.ts");
  const direction = (text) => directionOf(text, /(@(?:Ann Lee|שרה לוי))/giu);
  const rightToLeft = ["שלום", "@Ann Lee שלום", "@bob مرحبا", "1. `make` שלום", "> https://example.org שלום\n- ok"];
  for (const text of rightToLeft) assert.equal(direction(text), "rtl", text);
  for (const text of ["", "12:30", "你好", "hello שלום", "@שרה לוי hello"]) assert.equal(direction(text), "ltr", text);
});

test("an unfinished text has no link to half an address, and its code is a block from the start", () => {
  const shown = (text) => flat(parse(text, true)).filter(({ content }) => content !== "").map(({ type, content }) => [type, content]);
  const linked = (text) => flat(parse(text, true)).filter(({ type }) => type === "link_open").map((token) => token.attrGet("href"));
  const whole = "See [the page](https://example.com/a) or https://example.org/b and <b>this</b>";
  for (let end = 1; end <= whole.length; end++) {
    const text = whole.slice(0, end);
    assert.deepEqual(linked(text), [text.includes(")") && "https://example.com/a", text.includes("/b ") && "https://example.org/b"].filter(Boolean), text);
    assert.ok(shown(text).every(([type]) => type === "text"), text);
  }
  assert.equal(shown("See [the page](https://example.co").map(([, content]) => content).join(""), "See the page");
  for (const end of ["", "\n", "\n`", "\n``", "\n```"]) {
    assert.deepEqual(shown(`\`\`\`py\n# A **note**${end}`).map(([type, content]) => [type, content.trimEnd()]), [["fence", "# A **note**"]]);
  }
});

/** The elements and words of an unfinished text. */
const shape = (text) => flat(parse(text, true)).map(({ tag, nesting, content }) => {
  if (["", "p", "thead", "tbody", "tr"].includes(tag)) return content;
  return nesting === 0 ? `<${tag}>${content}` : nesting === 1 ? `<${tag}>` : "</>";
}).join("");

test("the marks at the end of an unfinished text are closed or hidden", () => {
  for (const [text, shown] of [
    ["Here **", "Here"], ["Here **bo", "Here <strong>bo</>"], ["**bold*", "<strong>bold</>"], ["**a _b ", "<strong>a <em>b</></>"], ["~~go", "<s>go</>"],
    ["a `", "a"], ["a\n\n``", "a"], ["a `b *c [d", "a <code>b *c [d"], ["**a\n`", "<strong>a</>"], ["> a\n> **b", "<blockquote>a<br><strong>b</></>"],
    ["a [li", "a li"], ["[link](https://exa", "link"], ["![a](https://example.org/b_(c)", "a"], ["_https://example.co", "<em>https://example.co</>"],
    ["| a | b |\n", "<table><th>a</><th>b</></>"], ["| a | b |\n|--", "<table><th>a</><th>b</></>"], ["a\n\n##", "a"], ["a\n- **", "a"],
    ["**a\n\n", "**a"], ["2*3 a_b it`s list[0 *.txt [1]", "2*3 a_b it`s list[0 *.txt [1]"], ["42.", "42."], ["**<b>a", "<strong><b>a</>"],
  ]) assert.equal(shape(text), shown, text);
});

test("no sign of a mark shows while a text grows, and no word goes away", () => {
  const whole = "## Head\nHere **bold _and_ more**, `code`, ~~gone~~ and [a **link**](https://example.org/a).\n\n- one\n- *two*\n\n| a | **b** |\n|:--|--:|\n| `c` | d |\n\n```js\nlet a\n```\nEnd";
  let before = "";
  for (let end = 1; end <= whole.length; end++) {
    const text = whole.slice(0, end);
    const words = flat(parse(text, true)).map(({ content }) => content).join("").replace(/\s/g, "");
    assert.match(words, /^[a-z,.]*$/i, text);
    assert.ok(words.startsWith(before), text);
    before = words;
  }
});

test("a complete line has the end of a long text and the addresses of links, but no markup", () => {
  const text = "A **very** good [page](https://example.org/tea) and https://example.org/milk";
  assert.equal(plain(text), "A very good page and https://example.org/milk");
  assert.equal(plain(text, true), "A very good page (https://example.org/tea) and https://example.org/milk");
  const long = "word ".repeat(200);
  assert.equal(plain(`${long}**end**`, true), `${long}end`);
});
