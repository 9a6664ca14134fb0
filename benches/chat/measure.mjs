// One run of the workloads on one server: node measure.mjs NAME SECONDS. Prints its title, then each figure as JSON.
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { many, now, range, textFor, until } from "../shared/load.mjs";
import { emptyFolder, serverClock, serverMb, stopAll, untilQuiet } from "../shared/processes.mjs";

/** @import { Client, Server } from "./types.js" */
/** @typedef {{ next: number, client?: Client }} Member */
/** @typedef {{ count: number, text?: string, ends: Client[] }} Chat */

const { ROOMS = "300 1000 3000", LONGER = 1, PATIENCE = 1 } = process.env;
const CHATS = Number(process.env.CHATS ?? 200);
const [SIZES, SENDERS, PAGE] = [ROOMS.split(" ").map(Number), 10, 50];
/** @param {number} count */
const seconds = (count) => count * Number(LONGER) * 1e3;
/** Messages a second, and for how long. */
const RATES = [
  [1, 6],
  [10, 4],
];
const [LOOP_MS, DRAIN_MS] = [seconds(6), 15_000];
const limitMs = Number(process.argv[3]) * 1e3;
const left = () => limitMs - now();
/** @type {Server} */
const server = (await import(`./servers/${process.argv[2]}.mjs`)).default;

/** Prints a figure. `reached` is the size of the load, if that is smaller than wanted. @param {string} name @param {number} value */
function row(name, value, { marks = "", reached = 0 } = {}) {
  console.log(JSON.stringify({ name, value, note: reached ? `${marks} (${reached})` : marks, isPartial: reached > 0 }));
}
/** @type {{ text: string, at: number }[]} */
const said = [];
/** What the first reader of each place in the room saw. All others must see the same. @type {number[]} */
const order = [];
/** @type {Member[]} */
const members = [];
/** The newest message of each sender. @type {Map<number, number>} */
const newestOf = new Map();
/** @type {Set<string>} */
const faults = new Set();
/** @param {string} why */
const fail = (why) => void faults.add(why);
let [checked, late, isEnding] = [0, 0, false];

async function end() {
  if (isEnding) return;
  isEnding = true;
  row("deliveries that were checked", checked);
  row("deliveries that did not come in time", late);
  const found = [...faults].slice(0, 3);
  for (const fault of found) console.error(`${process.argv[2]}: ${fault}`);
  for (const member of members) member.client?.close();
  await stopAll(1_000 * Number(PATIENCE));
  process.exit(found.length > 0 ? 1 : 0);
}
for (const event of ["uncaughtException", "SIGINT", "SIGTERM"])
  process.on(event, (error) => {
    fail(`stopped: ${error.stack ?? error}`);
    end();
  });
setTimeout(() => {
  fail("out of time: raise PATIENCE");
  end();
}, limitMs);

const busyTicks = () =>
  readFileSync("/proc/stat", "latin1")
    .split(/\s+/)
    .slice(1, 9)
    .reduce((sum, ticks, n) => sum + (n === 3 || n === 4 ? 0 : Number(ticks)), 0);
const total = { ms: 0, foreign: 0 };
/** Starts a measurement. The result ends it, and gives the server's CPU time and the load of both sides, from 0 to 1. */
function meter() {
  const [micros, own, ticks, began] = [serverClock(), process.cpuUsage(), busyTicks(), now()];
  return () => {
    const [ms, { user, system }, used] = [now() - began, process.cpuUsage(own), micros()];
    total.ms += ms;
    total.foreign += (busyTicks() - ticks) * 10 - (used + user + system) / 1e3;
    return { micros: used, ms, load: used / 1e3 / ms, ownLoad: (user + system) / 1e3 / ms };
  };
}
/** @param {{ load: number, ownLoad: number }} cost */
const marks = ({ load, ownLoad }) => `${load > 0.9 ? " S" : ""}${ownLoad > Math.min(load, 0.9) ? " G" : ""}`;

/** Counts deliveries that have not come. If the server is idle and no more come, they are lost. @param {number} count */
async function miss(count) {
  if (count === 0) return;
  late += count;
  const [stop, before] = [meter(), checked];
  await sleep(1_000);
  if (stop().load < 0.05 && checked === before) fail("a message is lost");
}

async function timedStart() {
  const began = now();
  await server.start();
  return now() - began;
}

/** In each chat, the two answer each other at once, so one message is on its way. */
async function chats() {
  /** @type {Chat[]} */
  const all = [];
  let [isOpen, received] = [true, 0];
  /** @param {Chat} chat */
  const say = (chat) => {
    chat.text = textFor(chat.count);
    chat.ends[chat.count % 2].send(chat.text);
  };
  await many(
    CHATS,
    async (n) => {
      /** @type {Chat} */
      const chat = { count: 0, ends: [] };
      /** @param {number} side @returns {(text: string) => void} */
      const hear = (side) => (text) => {
        if (parseInt(text, 10) % 2 === side) return; // its own message
        if (text !== chat.text) return fail("a chat got a doubled or wrong message");
        [chat.text, chat.count] = [undefined, chat.count + 1];
        received++;
        checked++;
        if (isOpen) say(chat);
      };
      chat.ends = [await server.connect(`a${n}`, hear(0), fail), await server.connect(`b${n}`, hear(1), fail)];
      await server.pair(chat.ends[0], chat.ends[1]);
      all.push(chat);
    },
    { ms: limitMs * 0.25, atOnce: server.atOnce },
  );
  await Promise.all(all.flatMap(({ ends }) => ends.map((one) => one.listen?.())));
  await server.settle?.();
  await sleep(500);
  const bytes = server.bytes();
  all.forEach(say);
  // Warm-up, then the measurement. A slow server gets time for one and two rounds of all chats.
  await Promise.all([sleep(LOOP_MS / 4), until(() => received >= all.length, DRAIN_MS)]);
  const [stop, before] = [meter(), received];
  await Promise.all([sleep(LOOP_MS), until(() => received >= before + 2 * all.length, 2 * DRAIN_MS)]);
  isOpen = false;
  const [cost, count] = [stop(), received - before];
  await until(() => all.every(({ text }) => text === undefined), 2 * DRAIN_MS);
  await miss(all.filter(({ text }) => text !== undefined).length);
  const reached = all.length < CHATS ? all.length : 0;
  row(`${CHATS} chats of two: messages/s`, (count / cost.ms) * 1e3, { marks: marks(cost), reached });
  row(`${CHATS} chats of two: CPU µs a message`, cost.micros / count, { reached });
  for (const { ends } of all) for (const one of ends) one.close();
  return { received, bytes };
}

let room = "";
/** @type {number[]} */
let delays = [];
/** @param {Member} member @param {string} text */
function hears(member, text, at = now()) {
  const id = parseInt(text, 10);
  if (said[id]?.text !== text) return fail("a wrong text");
  if (member.next === order.length) {
    if (id <= (newestOf.get(id % SENDERS) ?? -1)) fail("a sender's messages are doubled or out of order");
    order.push(id);
    newestOf.set(id % SENDERS, id);
  }
  if (order[member.next++] !== id) return fail("members see different orders, or one misses a message");
  delays.push(at - said[id].at);
  checked++;
}
/** @param {Client | undefined} client */
function say(client, at = now()) {
  const text = textFor(said.length);
  said.push({ text, at });
  client?.send(text);
}

const allHaveAll = () => members.every(({ next }) => next === said.length);

async function writeHistory() {
  const member = { next: 0 };
  const host = await server.connect("host", (text) => hears(member, text), fail);
  room = await host.createRoom();
  await host.listen?.();
  for (let n = 0; n < PAGE; n++) say(host);
  if (!(await until(() => member.next === PAGE, 2 * DRAIN_MS))) throw new Error("the first messages did not arrive");
  host.close();
}

/** People connect, sign in, join and load the last page, until the room has this size. @param {number} size @param {number} ms */
async function arrive(size, ms) {
  const [first, page] = [
    members.length,
    order
      .slice(-PAGE)
      .map((id) => said[id].text)
      .join(),
  ];
  async function come() {
    /** @type {Member} */
    const member = { next: order.length };
    const client = await server.connect(`m${members.push(member) - 1}`, (text, at) => hears(member, text, at), fail);
    member.client = client;
    if ((await client.enter(room)).join() === page) checked += PAGE;
    else fail("a wrong history");
  }
  if (first === 0) await come(); // warm-up: some servers load their code at its first use
  const stop = meter();
  const count = await many(size - members.length, come, { ms, atOnce: server.atOnce });
  await sleep(500); // work that the server has put off
  row(`${size} arrive: CPU ms an arrival`, stop().micros / 1e3 / count, {
    reached: members.length < size ? members.length : 0,
  });
  await Promise.all(members.slice(first).map(({ client }) => client?.listen?.()));
  say(members[said.length % SENDERS].client); // warm-up
  await until(allHaveAll, DRAIN_MS);
  await sleep(500);
}

/**
 * Ten members take turns to speak, on a fixed schedule. A delay counts from the time when the message was due.
 * @param {number} size
 * @param {number} rate
 * @param {number} ms
 */
async function talk(size, rate, ms) {
  delays = [];
  const [count, stop, began] = [Math.max(1, Math.round((rate * ms) / 1e3)), meter(), now()];
  for (let n = 0; n <= count; n++) {
    const due = began + (n * 1e3) / rate;
    while (now() < due) await sleep(due - now());
    if (n < count) say(members[said.length % SENDERS].client, due);
  }
  await server.catchUp?.();
  const isWhole = await until(allHaveAll, Math.min(DRAIN_MS, left() - 3_000));
  const [cost, sorted] = [stop(), Float64Array.from(delays).sort()];
  const missing = members.reduce((sum, { next }) => sum + said.length - next, 0);
  const reached = members.length < size ? members.length : 0;
  row(`${size} online, ${rate}/s: CPU µs a delivery`, cost.micros / sorted.length, { reached });
  for (const percent of [50, 99]) {
    const delay = sorted[Math.floor(((sorted.length + missing) * percent) / 100)] ?? Infinity;
    row(`${size} online, ${rate}/s: p${percent} ms`, delay, { marks: marks(cost), reached });
  }
  await miss(missing);
  return isWhole;
}

if (SIZES.some((size) => !(size >= SENDERS))) throw new Error(`each size in ROOMS must be at least ${SENDERS}`);
console.log(server.title());
emptyFolder();
await server.prepare?.();
await server.start();
/** @param {string} letter @param {number} count */
const names = (letter, count) => range(count, (n) => letter + n);
await server.addUsers?.(["host", ...names("a", CHATS), ...names("b", CHATS), ...names("m", Math.max(...SIZES))]);
await writeHistory();
const { received, bytes } = await chats();
await server.settle?.();
await sleep(1_000);

// The room's history has to survive this restart.
await stopAll();
row("start with these messages: s", (await timedStart()) / 1e3);
await untilQuiet();
const idle = meter();
await sleep(seconds(2));
row("idle: MB", serverMb());
row("idle: % of the core", idle().load * 100);
row("disk: MB for 10,000 messages", (((server.bytes() - bytes) / received) * 1e4) / 2 ** 20, {
  reached: received < 10_000 ? received : 0,
});

const talkMs = RATES.reduce((sum, [, count]) => sum + seconds(count), 0) + DRAIN_MS + 5_000;
for (const size of SIZES) {
  if (size > (server.mostOnline ?? Infinity) || left() < talkMs + 3_000) break;
  await arrive(size, (left() - talkMs) * 0.75);
  let isWhole = true;
  for (const [rate, count] of RATES) isWhole &&= await talk(size, rate, seconds(count));
  row(`${size} online: MB`, serverMb());
  if (!isWhole || members.length < size) break;
}
row("other CPU on the machine: % of a core", Math.max(0, (total.foreign / total.ms) * 100));
await end();
