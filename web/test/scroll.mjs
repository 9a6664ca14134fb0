// Measures how long the app's page works at a time while a user scrolls quickly through a large group: back through many
// messages, and through all members. The cluster is simulated, the browser a headless Chromium.
// Usage: npm run bench:scroll [MESSAGES] [MEMBERS]
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { WholeBrowser } from "./browser.mjs";
import { dist, fakeDemo } from "./bundle.mjs";
import { Work } from "./work.mjs";

const { appToken, FakeDemo } = await fakeDemo();
const messages = Number(process.argv[2] ?? 100_000);
const members = Number(process.argv[3] ?? 10_000);
/** Messages that the user scrolls past. */
const PASSED = Math.min(messages - 1, 10_000);
const STEP_PX = 900;
const FRAMES = 60;

/** Scrolls by `px` in each frame until `isDone`. Returns the longest task of each part of the way. */
async function scroll(browser, selector, px, isDone) {
  const longest = [];
  for (let isEnd = false; !isEnd;) {
    const work = await Work.begin(browser);
    isEnd = await browser.value(`new Promise((resolve) => {
      const box = document.querySelector(${JSON.stringify(selector)});
      let left = ${FRAMES};
      const step = () => {
        box.scrollTop += ${px};
        if (--left > 0) requestAnimationFrame(step);
        else resolve(${isDone});
      };
      requestAnimationFrame(step);
    })`);
    longest.push((await work.end())[0]);
  }
  return longest.sort((a, b) => b.ms - a.ms);
}

function tell(what, tasks) {
  console.log(`${what}: the longest task takes ${tasks[0].ms.toFixed(1)} ms of processor time; the median of ${tasks.length} parts of the way is ${tasks[tasks.length >> 1].ms.toFixed(1)} ms`);
  for (const { ms, parts } of tasks.slice(0, 3)) console.log(`  ${ms.toFixed(1)}: ${parts.join(", ")}`);
}

const log = readFileSync(new URL("../../demo/irc/2010-03-08.txt", import.meta.url), "utf8").trim();
const lines = log.split("\n").filter((line) => line.startsWith("["));
const demo = new FakeDemo(Array.from({ length: messages }, (_, at) => lines[at % lines.length]).join("\n"));
demo.people(0, members, (n) => `member ${n}`);
demo.step(messages);
const browser = await WholeBrowser.withView(1280, 800, false);
try {
  await browser.go(`${await demo.listen(join(dist, "app"))}#token=${appToken("guest-eu")}`);
  await browser.until("document.querySelector('dialog button')", "the question about the account");
  await browser.value(`[...document.querySelectorAll("dialog button")].find((button) => button.innerText === "Use this account").click()`);
  await browser.until("document.querySelector('.entry')", "the list");
  await browser.value(`void (location.hash = "#/${demo.replays[0].log.id}")`);
  await browser.until("document.querySelectorAll('.message').length > 5", "the messages");
  tell(`${messages} messages`, await scroll(browser, ".timeline", -STEP_PX, `Number(document.querySelector("[data-seq]").dataset.seq) <= ${messages - PASSED}`));
  await browser.click(".conversation-title");
  await browser.until("document.querySelectorAll('.member-list .person').length > 5", "the members");
  tell(`${members} members`, await scroll(browser, ".member-list", STEP_PX, `document.querySelector(".member-list ul").clientHeight > ${members * 50} && box.scrollTop + box.clientHeight + 100 > box.scrollHeight`));
} finally {
  await browser.close();
  demo.close();
}
