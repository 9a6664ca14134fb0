// Times a seller's inbox in the node's processor time: the SDK's whole list, and two requests of the HTTP API.
// docs/benchmarks.md describes the method and the settings.
import { resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { many, median, printTable, round, textFor, until } from "../shared/load.mjs";
import { ADMIN, LOCAL_HTTP, PROGRAM, startNode, token } from "../shared/node.mjs";
import { cleanUp, emptyFolder, output, serverClock, stopAll, untilQuiet } from "../shared/processes.mjs";

const { SDK = "client-sdk/web/dist/folkmoot.js", OLD_FOLKMOOT, OLD_SDK } = process.env;
const [COUNT, RUNS] = [Number(process.env.CONVERSATIONS ?? 1_500), Number(process.env.RUNS ?? 5)];
/** One request is too short to time, so a round has this many. */
const REQUESTS = 10;
const SELLER = "/v1/users/sub:seller";
let key = "";

/** Calls the HTTP API. @param {string} path @param {object} [body] */
async function api(path, body) {
  const headers = { authorization: `Bearer ${key}`, "content-type": "application/json" };
  const request = { method: body ? "POST" : "GET", headers, body: JSON.stringify(body) };
  for (let tries = 0; ; tries++, await sleep(300)) {
    const answer = await fetch(`http://${LOCAL_HTTP}${path}`, request);
    const text = await answer.text();
    if (answer.ok) return JSON.parse(text);
    if (answer.status !== 429 || tries > 100) throw new Error(`${path}: ${answer.status} ${text}`);
  }
}

/** Starts a new node. Each conversation has its own buyer and an unread message. @param {string} program */
async function fill(program) {
  await stopAll();
  emptyFolder();
  await startNode(LOCAL_HTTP, [], program);
  const flags = ["--name=shop", "--scope=users,groups,messages", `--at-admin=${ADMIN}`];
  key = output(program, "key", "create", ...flags).match(/fmk_\S+/)?.[0] ?? "";
  const seller = await api("/v1/users", { sub: "seller", name: "seller" });
  await many(COUNT, async (n) => {
    const buyer = await api("/v1/users", { sub: `buyer${n}`, name: `Buyer ${n}` });
    const data = { state: n % 2 === 0 ? "open" : "closed" };
    const group = await api("/v1/groups", { name: `Order ${n}`, members: [seller.id, buyer.id], data });
    await api(`/v1/groups/${group.id}/messages?as=${buyer.id}`, { text: textFor(n) });
  });
}

/** The median microseconds of the whole list on a new device, without its connecting. @param {string} sdk */
async function wholeList(sdk) {
  const { Folkmoot } = await import(resolve(sdk));
  const costs = [];
  for (let run = 0; run < RUNS; run++) {
    const client = Folkmoot.connect({ urls: [`ws://${LOCAL_HTTP}/v1/ws`], token: token("seller") });
    await client.ready;
    await untilQuiet();
    const micros = serverClock();
    const { conversations } = client;
    const isWhole = () => conversations.loaded && conversations.list.length === COUNT;
    if (!(await until(isWhole, 120_000))) throw new Error(`the list has ${conversations.list.length} conversations`);
    costs.push(micros());
    await client.close();
  }
  return median(costs);
}

/** The median microseconds of a request. @param {string} path @param {(answer: any) => boolean} isRight */
async function request(path, isRight) {
  await untilQuiet();
  const costs = [];
  for (let run = 0; run < RUNS; run++) {
    const micros = serverClock();
    for (let n = 0; n < REQUESTS; n++) if (!isRight(await api(path))) throw new Error(`${path}: a wrong answer`);
    costs.push(micros() / REQUESTS);
  }
  return median(costs);
}

/** @type {[string, number][]} */
const costs = [];
let hasFailed = true;
try {
  if (OLD_FOLKMOOT) {
    await fill(resolve(OLD_FOLKMOOT));
    costs.push(["the SDK's whole list, with the older program", await wholeList(OLD_SDK ?? SDK)]);
  }
  await fill(PROGRAM);
  costs.push(["the SDK's whole list", await wholeList(SDK)]);
  const newest = `${SELLER}/conversations?limit=20&data=${encodeURIComponent('{"state":"open"}')}`;
  costs.push(["the 20 newest open conversations", await request(newest, (page) => page.conversations.length === 20)]);
  costs.push(["the unread total", await request(`${SELLER}/unread/total`, ({ unread }) => unread === COUNT)]);
  hasFailed = false;
} finally {
  printTable(
    [`${round(COUNT)} conversations`, "processor time in ms", "ratio to the first row"],
    costs.map(([name, micros]) => [name, round(micros / 1e3), round(micros / costs[0][1])]),
  );
  await stopAll();
  cleanUp(hasFailed);
}
