// The data on which the operations run, and the three ways to reach the node.
import { execFile } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import WebSocket from "ws";
import { Folkmoot } from "../../client-sdk/web/dist/folkmoot.js";
import { many, range, textFor, WORDS } from "../shared/load.mjs";
import { ADMIN, LOCAL_HTTP, PROGRAM, token } from "../shared/node.mjs";
import { folder } from "../shared/processes.mjs";

/** The usual sizes. One of them grows at a time, while the others are small. */
export const USUAL = {
  messages: 10_000, // of Ann in the group, after the only one of Bob
  members: 1_000,
  bans: 200,
  edits: 1_000, // of the newest message, as are the next two
  replies: 1_000,
  reactions: 200,
  pins: 20, // earlier pins and unpins
  announcement: 1_600, // bytes
  file: 1_000_000, // bytes
  groups: 200, // of Ann
  users: 1_000,
};
/** @typedef {keyof typeof USUAL} Size */
/** @typedef {Awaited<ReturnType<typeof build>>} World */

/** @param {string[]} args */
export const command = async (...args) =>
  (await promisify(execFile)(PROGRAM, [...args, "--at-admin", ADMIN], { cwd: folder, maxBuffer: 1e9 })).stdout;

/** A key may send only 200 requests in a second, so several take turns. @type {string[]} */
const keys = [];
let requests = 0;

/** Calls the HTTP API. @param {string} method @param {string} path @param {object | string} [body] */
export async function api(method, path, body) {
  const isRaw = typeof body === "string" || body instanceof Uint8Array;
  const type = typeof body === "string" ? "text/plain" : isRaw ? "application/octet-stream" : "application/json";
  for (let tries = 0; ; tries++, await sleep(300)) {
    const headers = { authorization: `Bearer ${keys[requests++ % keys.length]}`, "content-type": type };
    const content = isRaw ? Buffer.from(body) : JSON.stringify(body);
    const answer = await fetch(`http://${LOCAL_HTTP}${path}`, { method, headers, body: content });
    const text = await answer.text();
    if (answer.ok) return answer.headers.get("content-type")?.includes("json") ? JSON.parse(text) : {};
    if (![429, 503].includes(answer.status) || tries > 30)
      throw new Error(`${method} ${path}: ${answer.status} ${text}`);
  }
}

/** Connects the SDK as Ann. */
export async function connect() {
  const client = Folkmoot.connect({
    urls: [`ws://${LOCAL_HTTP}/v1/ws`],
    WebSocket,
    token: token("ann"),
  });
  await client.ready;
  return client;
}

/** An import is the quickest way to a large group. @param {string[]} members @param {object[]} messages */
async function importGroup(members, messages) {
  const [pack, start] = [`${folder}/pack`, Date.now() - 86_400_000];
  const files = {
    "pack.json": [{ format: "folkmoot-pack", version: 1, source: "growth" }],
    "people.jsonl": members.map((sub) => ({ id: sub, sub, name: sub })),
    "groups.jsonl": [{ id: "main", name: "Main", created_ms: start }],
    "groups/1/members.jsonl": members.map((person) => ({ person, role: person === "ann" ? "owner" : "member" })),
    "groups/1/messages.jsonl": messages.map((message, n) => ({
      id: `m${n}`,
      time_ms: start + n,
      author: "ann",
      text: textFor(n),
      ...message,
    })),
  };
  mkdirSync(`${pack}/groups/1`, { recursive: true });
  for (const [name, records] of Object.entries(files))
    writeFileSync(`${pack}/${name}`, records.map((record) => `${JSON.stringify(record)}\n`).join(""));
  await command("group", "import", pack);
  return (await api("GET", "/v1/groups")).groups[0].id;
}

/** Reads the newest 50 messages as the app shows them. @param {string} group */
export async function firstPage(group) {
  /** @type {{ seq: number }[]} */
  const page = [];
  for (let before = ""; ;) {
    const { entries, next } = await api("GET", `/v1/groups/${group}/messages?replies=false&events=false${before}`);
    if (page.unshift(...entries) >= 50 || !next) return page;
    before = `&before=${next}`;
  }
}

/** Fills a new node. @param {Size} growing @param {number} count */
export async function build(growing, count) {
  /** @param {Size} name */
  const size = (name) => (name === growing ? count : 2);
  const scopes = "users,groups,messages,migrate,moderation";
  for (let n = 0; n < 8; n++)
    keys[n] = (await command("key", "create", "--name", `key${n}`, "--scope", scopes)).match(/fmk_\S+/)?.[0] ?? "";
  const group = await importGroup(
    ["ann", "bob", ...range(Math.max(size("members"), size("reactions")), (n) => `member${n}`)],
    [
      { author: "bob", text: "needle" },
      ...range(1_000 + size("messages"), () => ({})),
      { id: "newest" },
      ...range(size("edits"), () => ({ edits: "newest" })),
      ...range(size("replies"), () => ({ thread: "newest" })),
    ],
  );
  const [path, [{ seq }]] = [`/v1/groups/${group}`, (await firstPage(group)).slice(-1)];
  await api("PATCH", path, {
    member_cap: 1_000_000,
    announcement: WORDS.join(" ").repeat(2).slice(0, size("announcement")),
  });
  for (let n = 0; n < size("pins"); n++) await api("PATCH", path, n % 2 ? { unpin: seq } : { pin: seq });
  await many(size("reactions"), (n) => api("PUT", `${path}/messages/${seq}/reactions/👍?as=sub:member${n}`));
  await many(Math.max(size("users"), size("bans")), (n) =>
    api("POST", "/v1/users", { sub: `user${n}`, name: `User ${n}` }),
  );
  await many(size("bans"), (n) => api("PUT", `${path}/bans/sub:user${n}`));
  await many(size("groups"), (n) => api("POST", "/v1/groups", { name: `Ticket ${n}`, owner: "sub:ann" }));
  return {
    /** What stands for the names in braces. @type {Record<string, string | number>} */
    values: { group, seq, ann: "sub:ann", bob: "sub:bob", word: WORDS[0], bot: "dice", key: "stream", emoji: "🎉" },
    file: range(size("file") / 100, textFor).join("\n") || "text",
    /** @type {Folkmoot[]} */
    clients: [],
    /** @type {import("./rust.mjs").RustClient[]} */
    rustClients: [],
  };
}
