// Measures the client's store in Chromium and Firefox: how long a user waits for conversations and timelines, and how
// many requests the list needs after a day offline. FOLKMOOT is the path of the program. Usage: npm run bench
import { createServer } from "node:http";
import { WholeBrowser } from "./browser.mjs";
import { pageScript, realNode } from "./bundle.mjs";
import { Firefox } from "./firefox.mjs";

const RUNS = 10;
const TIMELINES = 5;
const GROUPS = 100;
const NEW_MESSAGES = 100;

const { RealNode } = await realNode();
const script = await pageScript("stores_page.ts");
const server = createServer((request, response) => {
  const isScript = request.url === "/page.js";
  response.writeHead(200, { "content-type": isScript ? "text/javascript" : "text/html" });
  response.end(isScript ? script : '<!doctype html><script type="module" src="page.js"></script>');
});
const port = await new Promise((resolve) => server.listen(0, "127.0.0.1", () => resolve(server.address().port)));

const figures = (times) => {
  const sorted = times.toSorted((a, b) => a - b);
  return { "median ms": sorted[sorted.length >> 1].toFixed(1), "most ms": sorted.at(-1).toFixed(1) };
};

async function openPage(browser) {
  await browser.go(`http://127.0.0.1:${port}/`);
  await browser.until("window.bench", "the page");
}

/** Opens the store in a new page each time, because a user does so too. */
async function openings(browser) {
  await openPage(browser);
  await browser.value("bench.fill()");
  const runs = [];
  for (let run = 0; run < RUNS; run++) {
    await openPage(browser);
    const groups = Array.from({ length: TIMELINES }, (_, n) => run * TIMELINES + n);
    runs.push(await browser.value(`bench.open(${JSON.stringify(groups)})`));
  }
  return { conversations: figures(runs.map((run) => run.list)), timeline: figures(runs.flatMap((run) => run.timelines)) };
}

/** The requests of a client that comes back after others have written to all of its groups. */
async function dayOffline(browser, node, user) {
  const writer = await node.connect(`writer to ${user}`);
  const groups = [];
  for (let n = 0; n < GROUPS; n++) groups.push(await writer.joinGroup(await node.createGroup(`group ${n}`, user), "writer"));
  const say = (text) => Promise.all(groups.map((group) => group.send(text).done));
  await say("good night");
  await openPage(browser);
  const connect = async (text, unread) => {
    const known = [node.url, await node.token(user), GROUPS, text, unread].map((one) => JSON.stringify(one));
    return browser.value(`bench.connect(${known.join()})`);
  };
  await connect("good night", 1);
  for (let n = 1; n <= NEW_MESSAGES; n++) await say(`message ${n}`);
  return connect(`message ${NEW_MESSAGES}`, NEW_MESSAGES + 1);
}

// With the usual limit for a user, writing the messages takes minutes.
const node = await RealNode.start({ flags: ["--sends-per-second", "100000"] });
const table = {};
for (const Kind of [WholeBrowser, Firefox]) {
  const browser = await Kind.start();
  try {
    const { conversations, timeline } = await openings(browser);
    table[`${Kind.title}: 1,000 conversations`] = conversations;
    table[`${Kind.title}: a timeline`] = timeline;
    table[`${Kind.title}: the list after a day offline`] = { requests: (await dayOffline(browser, node, Kind.title)).join(", ") };
  } finally {
    await browser.close();
  }
}
console.table(table);
await node.stop();
server.close();
