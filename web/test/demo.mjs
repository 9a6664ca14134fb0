// The page with three real nodes, in a headless Chromium. FOLKMOOT is the path of the program. If SCREENSHOTS is set,
// screenshots are written to that folder.
import assert from "node:assert/strict";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { Browser } from "./browser.mjs";
import { ALL_SAME, chain, inOrder, place, said, seqs } from "./panes.mjs";
import { Demo, SHORT_REPLAY_GROUP, shortReplay } from "./program.mjs";
import { size } from "./size.mjs";

const shots = process.env.SCREENSHOTS;
const panes = [0, 1, 2];
/** The messages that only the region which is cut off has stored. */
const accepted = `[...document.querySelectorAll("#pane-2 .is-pending:has([aria-label^=Stored])")]`;

test("users in three regions see one order of messages, also after a region was cut off", { timeout: 300_000 }, async (t) => {
  const demo = await Demo.start(...size(shortReplay(t, 200), []));
  const browser = await Browser.start();
  t.after(async () => {
    await demo.stop();
    await browser.close();
  });
  await browser.view(1280, 800, false);
  await browser.go(demo.address);
  for (const pane of panes) await browser.until(`${seqs(pane)}.length > 0`, `pane ${pane} shows messages`);

  // Send messages from two regions during the replay. They scroll out of view within seconds, so the page records them.
  await browser.value(`void (window.shown = {}, setInterval(() => {
    for (const pane of [0, 1, 2]) for (const text of ["hello from the other side", "I can hear you"]) {
      if (document.querySelector("#pane-" + pane + " .timeline")?.textContent.includes(text)) window.shown[pane + text] = true;
    }
  }, 50))`);
  const all = panes.map((pane) => `window.shown["${pane}hello from the other side"] && window.shown["${pane}I can hear you"]`).join(" && ");
  for (let turn = 0; !(await browser.value(`Boolean(${all})`)); turn++) {
    // On a slow machine, a pane may draw so seldom that a message never is on screen. Then people say it again.
    assert.ok(turn < 12, "all panes show both messages");
    await browser.type(place(1), "hello from the other side");
    await browser.type(place(2), "I can hear you");
    await browser.until(all, "both messages", 5).catch(() => {});
  }

  await demo.tells(/(all regions agree)/);
  // In one look, because the page may still be drawing the last messages.
  await browser.until(`${ALL_SAME} && new Set([${panes.map(chain).join(",")}]).size === 1`, "three equal chains");
  assert.match(await browser.value(chain(0)), /^[0-9a-f]{4,}/);
  for (const pane of panes) {
    const shown = await browser.value(seqs(pane));
    assert.ok(shown.length > 10 && inOrder(shown), `pane ${pane} has a gap: ${shown}`);
  }

  // Cut off a region. Its users can still talk to each other, and the other regions do not see their messages.
  await browser.click("#pane-2 .knife");
  await browser.until(`document.querySelector("#pane-2").dataset.cut === "true"`, "the pane shows that it is cut off");
  await browser.type(place(2), "is anybody out there");
  await browser.until(`${accepted}[0]?.textContent.includes("is anybody out there")`, "a tentative message");
  await browser.type(place(0), "they are gone");
  for (const pane of [0, 1]) await browser.until(`${said(pane)}.includes("they are gone")`, `pane ${pane} shows the message`);
  await browser.type(place(2), "then I talk to myself");
  await browser.until(`${accepted}.length === 2`, "two tentative messages");
  assert.equal(await browser.value(`${said(2)}.includes("they are gone")`), false);
  assert.equal(await browser.value(`${said(0)}.includes("is anybody out there")`), false);
  if (shots !== undefined) {
    mkdirSync(shots, { recursive: true });
    await browser.screenshot(join(shots, "demo-region-cut.png"));
  }
  // After the reconnect, all three regions show one order.
  await browser.click("#pane-2 .knife");
  const order = (pane) => `(() => { const text = ${said(pane)}; return ["they are gone", "is anybody out there", "then I talk to myself"].map((line) => text.indexOf(line)); })()`;
  for (const pane of panes) {
    await browser.until(`(${order(pane)}).every((at, i, all) => at >= 0 && (i === 0 || at > all[i - 1]))`, `pane ${pane} shows one order`);
  }
  await browser.until(`document.querySelector("#pane-2 .is-pending") === null`, "no tentative message is left");
  await browser.until(ALL_SAME, "three equal chains again");
  // The page's own client knows only the cluster's name. It finds the nearest node, and another one when that is cut off.
  const nearest = `document.querySelector("#nearest")`;
  // What it measured at the start of the replay can be wrong on a slow machine. It measures again in another network.
  await browser.value(`void (window.moving = setInterval(() => dispatchEvent(new Event("online")), 10_000))`);
  await browser.until(`${nearest}.dataset.region === "eu" && ${nearest}.textContent.includes("measured")`, "the nearest node", 120)
    .catch(async (error) => assert.fail(`${error.message}; ${await browser.value(`${nearest}.textContent`)}`));
  await browser.value("clearInterval(moving)");
  await browser.click("#pane-0 .knife");
  await browser.until(`${nearest}.dataset.region !== "eu"`, "another node");
  await browser.click("#pane-0 .knife");
  await browser.until(ALL_SAME, "three equal chains at the end");
  // The content security policy blocked no connection, and the page threw no error.
  assert.deepEqual(browser.faults, []);
  if (shots !== undefined) {
    mkdirSync(shots, { recursive: true });
    await browser.screenshot(join(shots, "demo-three-regions.png"));
  }
  // A link opens the app in this region, signed in as a user with several conversations.
  await browser.go(await browser.value(`document.querySelector("#pane-1 .edge a").href`));
  for (const name of size([SHORT_REPLAY_GROUP], ["#ubuntu", "Dr_Willis and friends", "CardinalFang"])) {
    await browser.until(`[...document.querySelectorAll(".entry")].some((one) => one.textContent.includes(${JSON.stringify(name)}))`, `the conversation ${name}`);
  }
  assert.deepEqual(browser.faults, []);
  assert.deepEqual(await demo.stop(), { code: 0, signal: null });
});
