// The list of members with a simulated demo, in a headless Chromium. If SCREENSHOTS is set, screenshots are written to
// that folder.
import assert from "node:assert/strict";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { open } from "./fake_page.mjs";
import { seqs } from "./panes.mjs";
import { size } from "./size.mjs";

const shots = process.env.SCREENSHOTS;
const PEOPLE = size(1_000, 3_000);
const name = (n) => `person-${String(n).padStart(4, "0")}`;
const panel = `document.querySelector("#pane-0 .panel")`;
const names = `[...${panel}.querySelectorAll(".person .grow")].map((one) => one.firstChild.textContent)`;
const list = `${panel}.querySelector(".member-list")`;
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

test("users can scroll through the members of a large group, and search them", { timeout: 120_000 }, async (t) => {
  const { demo, browser } = await open(t, (demo) => demo.people(0, PEOPLE, name));

  assert.match(await browser.value(`document.querySelector("#pane-0 button.members").textContent`), size(/^1,0\d\d$/, /^3,0\d\d$/));
  await browser.click("#pane-0 button.members");
  await browser.until(`${names}.length > 5`, "the first names");
  const sorted = (list) => list.every((nick, i) => i === 0 || nick.toLowerCase() >= list[i - 1].toLowerCase());
  assert.ok(sorted(await browser.value(names)));
  if (shots !== undefined) {
    mkdirSync(shots, { recursive: true });
    await browser.screenshot(join(shots, "members.png"));
  }

  // Scroll to the end. The list has only the visible rows, in order, and shows each member.
  const lists = await browser.value(`(async () => {
    const lists = [];
    const frame = () => new Promise((resolve) => requestAnimationFrame(resolve));
    for (let frames = 0; frames < 5_000; frames++) {
      await frame(); // the scroll event
      await frame(); // the rows
      lists.push(${names});
      if (lists.at(-1).includes(${JSON.stringify(name(PEOPLE - 1))})) break;
      ${list}.scrollTop += 400;
    }
    return lists;
  })()`);
  assert.deepEqual(lists.filter((list) => !sorted(list)), []);
  const most = Math.max(...lists.map((list) => list.length));
  assert.ok(most < 90, `${most} rows in the document`);
  const shown = new Set(lists.flat());
  for (let n = 0; n < PEOPLE; n++) assert.ok(shown.has(name(n)), `the list did not show ${name(n)}`);

  const search = async (text) => {
    await browser.value(`(() => { const input = ${panel}.querySelector("input"); input.focus(); input.select(); })()`);
    await browser.insert(text);
  };
  await search("PERSON-012");
  await browser.until(`${names}.length === 10`, "the members that match the search");
  assert.deepEqual(await browser.value(names), Array.from({ length: 10 }, (_, n) => name(120 + n)));
  if (shots !== undefined) await browser.screenshot(join(shots, "members-found.png"));
  await search("nobody at all");
  await browser.until(`${panel}.textContent.includes("Nobody with this name")`, "no result");

  // Messages behind the open list stay unread. They appear when the list is closed.
  const unread = `Number(document.querySelector("#pane-0 .unread").textContent)`;
  demo.step(40);
  await browser.until(`${unread} > 0`, "unread messages behind the list");
  await sleep(1_500); // the page reports what was read within a second
  assert.ok((await browser.value(unread)) > 0);
  await browser.value(`${panel}.querySelector("input").focus()`);
  await browser.press("Escape");
  const head = demo.replays[0].log.entries.length;
  await browser.until(`${seqs(0)}.at(-1) === ${head} && ${unread} === 0`, "all messages are visible and read");
  assert.deepEqual(browser.faults, []);
});
