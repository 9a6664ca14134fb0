// The built `@folkmoot/react/web` inside the page of another application. FOLKMOOT is the path of the program.
import assert from "node:assert/strict";
import test from "node:test";
import { Browser } from "./browser.mjs";
import { serve } from "./package.mjs";
import { office, step, User } from "./user.mjs";

const PAGE = `<!doctype html><html lang="fr"><title>Shop</title><link rel="icon" href="data:,">
  <style>body { text-align: center } .button { background: rgb(255, 0, 0) } textarea { display: none } .wide::part(chat) { --accent: rgb(1, 2, 3) }</style>
  <body><div id="shop"></div><script type="module" src="page.js"></script></body></html>`;

test("a conversation works inside another page, and leaves that page alone", { timeout: 300_000 }, async (t) => {
  const { server, group, newGroup, post } = await office(t);
  const other = await newGroup("Orders", ["ann"]);
  await post("Welcome to the shop");
  const query = new URLSearchParams({ url: `ws://${server.node.local}/v1/ws`, token: await server.node.token("ann"), wide: group, narrow: other });
  const address = `${await serve(t, "components_page.tsx", PAGE)}?${query}#own`;
  const ann = await User.start(t, Browser, address, 1000, 900);
  const { browser } = ann;
  const entries = await browser.value("history.length");
  const inside = (box, selector) => `document.querySelector(".${box}")?.shadowRoot?.querySelector(${JSON.stringify(selector)})`;
  const reads = (box, selector, text) => ann.sees(`${inside(box, selector)}?.innerText.includes(${JSON.stringify(text)})`, `${text} in ${selector}`);
  const act = async (box, selector, call) => {
    await ann.sees(inside(box, selector), selector);
    await browser.value(`void ${inside(box, selector)}.${call}`);
  };
  const say = async (text) => {
    await browser.insert(text);
    await browser.press("Enter");
  };

  await step("it shows the messages without taking the focus, and each side keeps its styles", async () => {
    await reads("wide", ".timeline", "Welcome to the shop");
    await reads("narrow", "h1", "Orders");
    await browser.press("x");
    await ann.hasFocus("#buy");
    const style = (element, name) => browser.value(`getComputedStyle(${element}).${name}`);
    assert.equal(await style("document.querySelector('#buy')", "backgroundColor"), "rgb(255, 0, 0)");
    assert.equal(await style("document.body", "margin"), "8px");
    assert.equal(await style(inside("wide", ".timeline"), "textAlign"), "start");
    assert.equal(await style(inside("wide", ".timeline"), "getPropertyValue('--accent')"), "rgb(1, 2, 3)");
    assert.notEqual(await style(inside("wide", ".stage"), "backgroundColor"), await style(inside("narrow", ".stage"), "backgroundColor"));
  });

  await step("a message reaches the hooks of the page too", async () => {
    await act("wide", ".composer textarea", "focus()");
    await say("One teapot, please");
    await ann.reads("One teapot, please", "output");
  });

  await step("the keyboard leads through a menu into a thread", async () => {
    await act("wide", ".message", `dispatchEvent(new MouseEvent("contextmenu", { bubbles: true, cancelable: true, composed: true, clientX: 200, clientY: 200 }))`);
    await ann.sees(inside("wide", ".popover :focus"), "the focus in the menu");
    await browser.press("ArrowDown");
    await browser.press("ArrowDown");
    await reads("wide", ".menu-item:focus", "thread");
    await browser.press("Enter");
    await ann.sees(inside("wide", ".panel textarea:focus"), "the focus in the thread");
    await say("In blue");
    await reads("wide", ".panel", "In blue");
    assert.equal(await browser.value(inside("narrow", ".panel")), null);
  });

  await step("a note has its editor, with undo", async () => {
    await act("wide", ".conversation-head [aria-label=Notes]", "click()");
    await act("wide", ".pages > .button", "click()");
    await ann.sees(inside("wide", ".cm-content:focus"), "the focus in the note");
    await say("Wishes");
    await reads("wide", ".page-message", "Wishes");
    await act("wide", ".page-bar [aria-label=Checklist]", "click()");
    await ann.sees(inside("wide", ".cm-content input"), "a box");
    await browser.press("z", "Control");
    await ann.sees(`!${inside("wide", ".cm-content input")}`, "the end of the box");
  });

  await step("a narrow one has emoji and members, and opens a direct chat", async () => {
    await act("narrow", ".composer textarea", "focus()");
    await browser.insert(":teapot");
    await reads("narrow", ".suggestions", "🫖");
    await act("narrow", ".conversation-title", "click()");
    await reads("narrow", ".member-list", "Bob");
    await ann.shot("components");
    await act("narrow", ".member-list li:not(:has(.quiet)) button", "click()");
    await act("narrow", ".profile .button", "click()");
    await reads("narrow", "h1", "Bob");
    await act("narrow", ".conversation-head [aria-label=Back]", "click()");
    await reads("narrow", "h1", "Orders");
  });

  const page = await browser.value(`({
    address: location.href, entries: history.length, state: history.state, title: document.title, kept: localStorage.length,
    html: document.documentElement.cloneNode().outerHTML, body: document.body.cloneNode().outerHTML,
    children: [document.head.children.length, document.body.children.length],
  })`);
  assert.deepEqual(page, { address, entries, state: null, title: "Shop", kept: 0, html: '<html lang="fr"></html>', body: "<body></body>", children: [3, 2] });
  assert.deepEqual(ann.faults, []);
});
