// Measures in Chromium and Firefox how long an encrypted timeline takes to open, beside a normal one, and how long it
// takes to add a person to a full group. FOLKMOOT is the path of the program. Usage: npm run bench
import { WholeBrowser } from "./browser.mjs";
import { person, servePage, startNode } from "./encryption_page.mjs";
import { Firefox } from "./firefox.mjs";

const MEMBERS = Number(process.env.MEMBERS ?? 200);
const RUNS = Number(process.env.RUNS ?? 15);
/** The last additions that count. */
const ADDITIONS = 7;
const MESSAGES = 60;

const node = await startNode();
const users = [];
while (users.length < MEMBERS - 1) {
  const { client, user } = await person(node, `member ${users.length}`);
  client.close();
  users.push(user);
}

const median = (times) => times.toSorted((a, b) => a - b)[times.length >> 1];
const table = {};
for (const Kind of [WholeBrowser, Firefox]) {
  const [page, browser] = [await servePage(node, Kind.title), await Kind.start()];
  const timed = (work) =>
    browser.value(`(async () => { const start = performance.now(); ${work}; return performance.now() - start; })()`);
  const create = (encrypted) =>
    browser.value(`client.createGroup({ name: "a", nick: "ann", encrypted: ${encrypted} }).then(({ id }) => id)`);
  const report = (what, times, normal) => {
    table[`${Kind.title}: ${what}`] = {
      "median ms": median(times).toFixed(1),
      "most ms": Math.max(...times).toFixed(1),
      ...(normal && { "times the normal one": (median(times) / median(normal)).toFixed(2) }),
    };
  };
  const timeOpening = async (id, before = "0") => {
    await browser.value("void (window.encryption = undefined)");
    await browser.reload();
    await browser.until("window.encryption?.state === 'ready' && client.conversations.loaded", "the list");
    await browser.value(before);
    await new Promise((resolve) => setTimeout(resolve, 500)); // the user looks at it
    return timed(
      `await client.group("${id}").restored; if (!texts("${id}").endsWith(" ${MESSAGES}")) throw new Error("no texts")`,
    );
  };
  try {
    await browser.go(page.origin);
    await browser.until("window.encryption", "the page");
    await browser.value("encryption.setUp()");
    const [plain, secret] = [await create(false), await create(true)];
    for (const id of [plain, secret]) {
      await timed(
        `for (let n = 1; n <= ${MESSAGES}; n++) await client.group("${id}").send("the ferry leaves at noon " + n).done`,
      );
      await browser.until(`texts("${id}").endsWith(" ${MESSAGES}")`, "the stored messages");
      await browser.value("client.store.written");
    }
    // In turns, so that other work on the machine slows all kinds alike.
    const [normal, encrypted, unchecked] = [[], [], []];
    while (normal.length < RUNS) {
      unchecked.push(await timeOpening(secret, `client.store.keepSecret("group.${secret}.page", undefined)`));
      normal.push(await timeOpening(plain));
      encrypted.push(await timeOpening(secret));
    }
    report("a normal timeline", normal);
    report("an encrypted timeline", encrypted, normal);
    report("the same if its signatures must be checked again", unchecked, normal);
    const [id, times] = [await create(true), []];
    for (const user of users)
      times.push(
        await timed(
          `await client.group("${id}").restored; await client.group("${id}").moderation.add("${user}", "member")`,
        ),
      );
    report(`adding the last of ${MEMBERS} members`, times.slice(-ADDITIONS));
  } finally {
    await browser.close();
    page.close();
  }
}
console.table(table);
await node.stop();
