// What the benchmark times. A round runs the operations in this order, so a later one can use or undo an earlier one.
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { until, WORDS } from "../shared/load.mjs";
import { HOST, port } from "../shared/processes.mjs";
import { connectRust } from "./rust.mjs";
import { api, command, connect, firstPage } from "./world.mjs";

/** @import { Size, World } from "./world.mjs" */
/** @import { Folkmoot, Group } from "../../client-sdk/web/dist/folkmoot.js" */
/**
 * @typedef {object} Options
 * @property {Size[]} [job] The sizes with which the job itself grows.
 * @property {Size[]} [scans] The sizes that it may scan. docs/benchmarks.md gives the reasons.
 * @property {string} [keep] The name under which later operations find the id or the number in the answer.
 */
/** @typedef {Options & { name: string, run: (world: World) => Promise<unknown> }} Operation */

/** @param {string} text @param {World} world */
const fill = (text, { values }) => text.replace(/\{(\w+)\}/g, (_, name) => String(values[name] ?? name));

/**
 * @param {string} name The method and the path.
 * @param {object | string | ((world: World) => object | string)} [body]
 * @param {Options} [options]
 * @returns {Operation}
 */
function http(name, body, options = {}) {
  return {
    ...options,
    name,
    async run(world) {
      const [method, path] = fill(name, world).split(" ");
      const answer = await api(method, path, typeof body === "function" ? body(world) : body);
      if (options.keep) world.values[options.keep] = answer.id ?? answer.seq;
    },
  };
}
/** @param {string} line @param {Options} [options] @returns {Operation} */
const cli = (line, options) => ({
  ...options,
  name: `folkmoot ${line}`,
  run: (world) => command(...fill(line, world).split(" ")),
});
/**
 * @param {string} name
 * @param {(on: { client: Folkmoot, readonly group: Group, seq: number }) => Promise<unknown>} work
 * @param {Options} [options]
 * @returns {Operation}
 */
const sdk = (name, work, options) => ({
  ...options,
  name: `SDK: ${name}`,
  run: ({ clients: [client], values }) =>
    work({
      client,
      seq: Number(values.seq),
      get group() {
        return client.group(String(values.group));
      },
    }),
});
/** The same operation with the Rust SDK. @param {Operation} operation @returns {Operation} */
function inRust(operation) {
  const name = operation.name.replace("SDK: ", "");
  return { ...operation, name: `Rust SDK: ${name}`, run: ({ rustClients: [client] }) => client.run(name) };
}
/** @param {() => unknown} isDone */
async function wait(isDone) {
  if (!(await until(isDone, 120_000))) throw new Error("the operation did not end within two minutes");
}

const GROUP = "/v1/groups/{group}";
const MESSAGE = `${GROUP}/messages/{seq}`;
const PICTURE = Buffer.from(
  "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==",
  "base64",
);
/** @type {Size[]} */
const LOG = ["messages", "edits", "replies"];
/** The sizes that add members to the group. @type {Size[]} */
const MEMBERS = ["members", "reactions"];
/** The sizes that add users. @type {Size[]} */
const USERS = [...MEMBERS, "users", "bans"];
let serial = 0;
// The server of the bot.
createServer((_, answer) => answer.end(JSON.stringify({ text: "6" })))
  .listen(port(4), HOST)
  .unref();

const SDK_CALLS = [
  sdk("load the conversations", ({ client }) => wait(() => client.conversations.loaded), { job: ["groups"] }),
  sdk("count unread messages", ({ client }) => client.unreadCounts(), { job: ["groups"] }),
  sdk("open the group", ({ group }) =>
    wait(() => group.view.messages.filter(({ kind }) => kind === "message").length >= 25),
  ),
  sdk("load older messages", ({ group }) => group.loadOlder(), { scans: ["replies"] }),
  sdk("jump to a message", ({ group, seq }) => group.around(seq)),
  sdk("open a thread", ({ group, seq }) => group.thread(seq)),
  sdk("list who reacted", ({ group, seq }) => group.reactors(seq)),
  sdk("count who has read", ({ group, seq }) => group.receipts([seq])),
  sdk("list the pins", ({ group }) => group.pinned()),
  sdk("find a member", ({ group }) => group.findMembers({ prefix: "bob" }), { scans: MEMBERS }),
  sdk("send", ({ group }) => group.send("Hello").done),
  sdk("edit", ({ group, seq }) => group.editText(seq, `Edit ${serial++}`)),
  sdk("react and undo it", ({ group, seq }) => group.react(seq, "🎉").then(() => group.react(seq, "🎉", false))),
  sdk("mark as read", ({ group }) => group.markRead()),
  sdk("search", ({ client }) => client.search(WORDS[0]), { job: ["groups"] }),
];

/** @type {Operation[]} */
export const REPEATED = [
  http("POST /v1/users", () => ({ sub: `guest${serial++}`, name: "Guest" }), { keep: "guest" }),
  http("PATCH /v1/users", () => ({ users: [{ sub: "synced", name: `Synced ${serial++}` }] })),
  http("GET /v1/users"),
  http("GET /v1/users?search=bob", undefined, { scans: USERS }),
  http("GET /v1/users/{ann}"),
  http("PATCH /v1/users/{ann}", () => ({ name: `Ann ${serial++}` })),
  http("PUT /v1/users/{ann}/picture", PICTURE),
  http("GET /v1/users/{ann}/picture"),
  http("DELETE /v1/users/{ann}/picture"),
  http("PUT /v1/users/{ann}/blocks/{guest}"),
  http("GET /v1/users/{ann}/blocks"),
  http("DELETE /v1/users/{ann}/blocks/{guest}"),
  http("GET /v1/users/{ann}/groups"),
  http("GET /v1/users/{ann}/conversations", undefined, { scans: ["groups"] }),
  http("GET /v1/users/{bob}/conversations"),
  http("GET /v1/users/{ann}/unread/total", undefined, { scans: ["groups"] }),
  http("GET /v1/users/{bob}/unread/total"),
  http("GET /v1/users/{ann}/unread"),
  http("GET /v1/users/{bob}/unread"),
  http("GET /v1/users/{bob}/export", undefined, { scans: LOG }),
  http("POST /v1/direct-chats", ({ values }) => ({ members: [values.ann, values.guest] }), { keep: "direct" }),
  http("POST /v1/groups", { name: "New", owner: "sub:ann" }, { keep: "new" }),
  http("PUT /v1/groups/{new}/picture", PICTURE),
  http("GET /v1/groups/{new}/picture"),
  http("DELETE /v1/groups/{new}/picture"),
  http("DELETE /v1/groups/{new}"),
  http("POST /v1/groups/{new}/delete"),
  http("PUT /v1/group-keys/{key}", { name: "Stream" }),
  http("GET /v1/group-keys/{key}"),
  http("GET /v1/groups"),
  http("GET /v1/groups?search=Main", undefined, { scans: ["groups"] }),
  http(`GET ${GROUP}`, undefined, { job: ["announcement"] }),
  http(`PATCH ${GROUP} (pin)`, ({ values }) => ({ pin: values.seq })),
  http(`PATCH ${GROUP} (unpin)`, ({ values }) => ({ unpin: values.seq })),
  http(`PATCH ${GROUP} (topic)`, () => ({ topic: `Topic ${serial++}` })),
  http("POST /v1/bots", { name: "dice", url: `http://${HOST}:${port(4)}/dice`, commands: [{ name: "dice" }] }),
  http("GET /v1/bots"),
  http(`PUT ${GROUP}/bots/{bot}`),
  http(`GET ${GROUP}/bots`),
  http(`DELETE ${GROUP}/bots/{bot}`),
  http("DELETE /v1/bots/{bot}"),
  http(`POST ${GROUP}/webhooks`, { name: "Builds" }, { keep: "webhook" }),
  http(`GET ${GROUP}/webhooks`),
  http(`DELETE ${GROUP}/webhooks/{webhook}`),
  http(`POST ${GROUP}/members`, ({ values }) => ({ members: [values.guest] })),
  http(`GET ${GROUP}/members`),
  http(`GET ${GROUP}/members?search=bob`, undefined, { scans: MEMBERS }),
  http(`GET ${GROUP}/members?role=owner`),
  http(`GET ${GROUP}/members/{guest}`),
  http(`PUT ${GROUP}/members/{guest}/mute`, { seconds: 60 }),
  http(`DELETE ${GROUP}/members/{guest}/mute`),
  http(`PUT ${GROUP}/members/{guest}/read`),
  http(`PATCH ${GROUP}/members/{guest}`, { role: "admin" }),
  http(`DELETE ${GROUP}/members/{guest}`),
  http(`PUT ${GROUP}/bans/{guest}`),
  http(`GET ${GROUP}/bans`),
  http(`DELETE ${GROUP}/bans/{guest}`),
  http("DELETE /v1/users/{guest}/sessions"),
  http(`GET ${GROUP}/messages`),
  http(`GET ${GROUP}/messages?after=0`),
  {
    name: `GET ${GROUP}/messages?replies=false (until 50 messages)`,
    run: ({ values }) => firstPage(String(values.group)),
  },
  http(`GET ${MESSAGE}`),
  http(`GET ${MESSAGE}/replies`),
  http(`PUT ${MESSAGE}/reactions/{emoji}?as={ann}`),
  http(`GET ${MESSAGE}/reactions`),
  http(`DELETE ${MESSAGE}/reactions/{emoji}?as={ann}`),
  http(`PATCH ${MESSAGE}?as={ann}`, () => ({ text: `Edit ${serial++}` })),
  http(`PUT ${MESSAGE}/text?as={ann}`, () => ({ text: `Edit ${serial++}` })),
  http(`POST ${GROUP}/messages (reply)`, ({ values }) => ({ text: "Yes", thread: values.seq })),
  http(`POST ${GROUP}/messages (to all)`, { text: "Listen", mention_all: true }),
  http(`POST ${GROUP}/messages`, { text: "Hello" }, { keep: "posted" }),
  http(`DELETE ${GROUP}/messages/{posted}`),
  http(`POST ${GROUP}/migrated-messages`, () => ({
    messages: [{ id: `old ${serial++}`, time_ms: Date.now(), text: "Long ago" }],
  })),
  http(`POST ${GROUP}/streamed-messages`, "An answer", { keep: "streamed" }),
  http(`POST ${GROUP}/messages/{streamed}/stop`),
  http(`POST ${GROUP}/files?name=notes.txt`, ({ file }) => Buffer.from(`${serial++}${file}`), {
    keep: "file",
    job: ["file"],
  }),
  http(`POST ${GROUP}/messages (file)`, ({ values }) => ({ files: [values.file] })),
  http(`GET ${GROUP}/files/{file}`, undefined, { job: ["file"] }),
  http(`POST ${GROUP}/signals`, { name: "heart", count: 1 }),
  http("PUT /v1/groups/{direct}/typing?as={ann}"),
  http(`GET ${GROUP}/viewers`),
  http("GET /v1/search?q={word}&group={group}"),
  http("GET /v1/search?q={word}&as={ann}", undefined, { job: ["groups"] }),
  http("GET /v1/search?q=needle&as={ann}", undefined, { job: ["groups"] }),

  ...["status", "node ls", "shard ls", "key ls", "audit", "user show {ann}"].map((line) => cli(line)),
  ...["group show Main", "group show {group}", "group create Other"].map((line) => cli(line)),
  ...["user disable {guest} --reason test", "user enable {guest}"].map((line) => cli(line)),
  cli("user ls", { job: USERS }),
  cli("user ls bob", { scans: USERS }),
  cli("group ls", { job: ["groups"] }),

  { name: "SDK: connect", run: async ({ clients }) => clients.push(await connect()), job: ["groups"] },
  ...SDK_CALLS,
  { name: "SDK: close", run: async ({ clients }) => clients.pop()?.close() },

  {
    name: "Rust SDK: connect",
    run: async ({ rustClients, values }) =>
      rustClients.push(await connectRust(String(values.group), Number(values.seq))),
    job: ["groups"],
  },
  ...SDK_CALLS.map(inRust),
  { name: "Rust SDK: close", run: async ({ rustClients }) => rustClients.pop()?.close() },
];

/** These are slow or use up the data, so they run once, at the end. @type {Operation[]} */
export const FINAL = [
  cli("group export {group} group.zip --reason test", {
    job: [...LOG, "members", "bans", "reactions", "pins", "announcement", "file"],
  }),
  cli("log {group}", { job: [...LOG, "pins", "reactions"] }),
  cli("user export {ann} ann.zip --reason test", { job: [...LOG, "groups"] }),
  cli("user sweep {bob} --all --wait --reason test", { scans: LOG }),
  http(`DELETE ${MESSAGE} (with its edits)`, undefined, { job: ["edits", "reactions"] }),
  {
    name: "DELETE /v1/users/{bob} (until done)",
    scans: [...LOG, ...USERS],
    async run({ values }) {
      values.erased = (await api("DELETE", `/v1/users/${values.bob}`)).user;
      // Each request costs processor time too, so they are rare.
      await wait(async () => (await api("GET", `/v1/users/${values.erased}/erasure`)).state === "done" || sleep(1_000));
    },
  },
  http("GET /v1/users/{erased}/erasure"),
  http("POST /v1/users/{guest}/anonymize", undefined, { scans: [...LOG, ...USERS] }),
  http(`DELETE ${GROUP}`),
];

/** The routes in the reference that no operation calls. */
export function missingRoutes() {
  /** @param {string} name */
  const routeOf = (name) => name.replace(/\?.*| \(.*/, "").replace(/\{\w+\}/g, "{}");
  const timed = new Set([...REPEATED, ...FINAL].map(({ name }) => routeOf(name)));
  const reference = readFileSync(new URL("../../docs/reference/http-api.md", import.meta.url), "utf8");
  return [...reference.matchAll(/^`([A-Z]+ \/v1\/\S+)`$/gm)]
    .map(([, route]) => route)
    .filter((route) => !timed.has(routeOf(route)));
}
