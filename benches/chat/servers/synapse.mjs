// Matrix Synapse: one process with PostgreSQL, which commits before the delivery. Matrix has no WebSocket, so clients poll
// /sync over HTTPS. As its manual advises: no presence, larger caches, jemalloc, members loaded lazily. No federation.
// In its favour, clients poll only when all have arrived: otherwise each join would wake every member.
import { writeFileSync } from "node:fs";
import { Agent, request } from "node:https";
import { SECRET } from "../../shared/node.mjs";
import { folder, HOST, launch, output, port, untilUp } from "../../shared/processes.mjs";
import * as postgres from "../postgres.mjs";
import { CERTIFICATE, KEY, trust } from "../tls.mjs";

const { secureContext } = trust();
/** @param {string} name */
const program = (name) => `${process.env.SYNAPSE_BIN}/${name}`;
/** @param {string} name */
const idOf = (name) => `@${name}:localhost`;
class Connections extends Agent {
  isClosed = false;
}
/** @typedef {{ type: string, content: { body: string } }} MatrixEvent */
/**
 * The fields of all answers that the client reads.
 * @typedef {object} Answer
 * @property {string} room_id
 * @property {string} next_batch
 * @property {MatrixEvent[]} chunk
 * @property {{ join?: Record<string, { timeline: { events: MatrixEvent[] } }> }} [rooms]
 */
const free = { per_second: 1e6, burst_count: 1e6 };
const configuration = {
  server_name: "localhost",
  report_stats: false,
  trusted_key_servers: [],
  federation_domain_whitelist: [],
  send_federation: false,
  signing_key: `ed25519 a_chat ${SECRET.slice(0, 43)}`,
  macaroon_secret_key: SECRET,
  enable_media_repo: false,
  log_config: `${folder}/log.yaml`,
  tls_certificate_path: CERTIFICATE,
  tls_private_key_path: KEY,
  listeners: [
    {
      port: port(0),
      bind_addresses: [HOST],
      type: "http",
      tls: true,
      resources: [{ names: ["client"], compress: false }],
    },
  ],
  database: { name: "psycopg2", args: { ...postgres.database, cp_min: 5, cp_max: 10 } },
  presence: { enabled: false },
  caches: { global_factor: 5 },
  rc_message: free,
  rc_joins: { local: free },
  rc_joins_per_room: free,
  rc_room_creation: free,
  rc_invites: { per_room: free, per_user: free, per_issuer: free },
};
/** @param {number} limit */
const filterFor = (limit) =>
  encodeURIComponent(
    JSON.stringify({ presence: { types: [] }, room: { state: { lazy_load_members: true }, timeline: { limit } } }),
  );
/** @param {MatrixEvent[]} events */
const textsOf = (events) => events.filter(({ type }) => type === "m.room.message").map(({ content }) => content.body);

/** @type {(agent: Connections, name: string, method: string, path: string, body?: object) => Promise<Answer>} */
const call = (agent, name, method, path, body) =>
  new Promise((done, failed) => {
    const headers = name ? { authorization: `Bearer token_${name}` } : {};
    const sent = request(
      { host: HOST, port: port(0), agent, method, path: `/_matrix/client${path}`, headers },
      (answer) => {
        let text = "";
        answer
          .setEncoding("utf8")
          .on("data", (part) => {
            text += part;
          })
          .on("error", failed);
        answer.on("end", () =>
          answer.statusCode === 200
            ? done(JSON.parse(text))
            : failed(new Error(`${answer.statusCode} ${text.slice(0, 200)}`)),
        );
      },
    );
    // The server may just have closed an idle connection.
    sent.on("error", (error) =>
      sent.reusedSocket && !agent.isClosed && "code" in error && error.code === "ECONNRESET"
        ? done(call(agent, name, method, path, body))
        : failed(error),
    );
    sent.end(body && JSON.stringify(body));
  });

/** @type {import("../types.js").Server<{ name: string, join(id: string): Promise<unknown>, createRoom(options?: object): Promise<string> }>} */
const server = {
  atOnce: 8, // joins of one room wait for each other
  mostOnline: 300, // for more, the joins alone take many minutes
  title: () =>
    `Synapse ${output(program("python"), "-c", "from importlib.metadata import version; print(version('matrix-synapse'))")}`,
  async prepare() {
    writeFileSync(`${folder}/synapse.yaml`, JSON.stringify(configuration));
    writeFileSync(
      `${folder}/log.yaml`,
      JSON.stringify({
        version: 1,
        disable_existing_loggers: false,
        handlers: { out: { class: "logging.StreamHandler" } },
        root: { level: "WARNING", handlers: ["out"] },
      }),
    );
    await postgres.prepare("synapse", () =>
      output(
        program("update_synapse_database"),
        "--database-config",
        `${folder}/synapse.yaml`,
        "--run-background-updates",
      ),
    );
  },
  async start() {
    await postgres.start();
    launch([program("python"), "-m", "synapse.app.homeserver", "-c", `${folder}/synapse.yaml`], {
      env: { LD_PRELOAD: "libjemalloc.so.2" },
    });
    await untilUp(() => call(new Connections({ secureContext }), "", "GET", "/versions"));
  },
  // Accounts that are signed in, as the other servers' users have a token or a password.
  addUsers: (names) =>
    postgres.query(
      `
    WITH list AS (SELECT name, '@' || name || ':localhost' AS id, n FROM unnest($1::text[]) WITH ORDINALITY AS given (name, n)),
      users AS (INSERT INTO users (name, creation_ts, approved) SELECT id, 1, true FROM list),
      profiles AS (INSERT INTO profiles (user_id, full_user_id, displayname) SELECT name, id, name FROM list),
      devices AS (INSERT INTO devices (user_id, device_id) SELECT id, 'D' FROM list)
    INSERT INTO access_tokens (id, user_id, device_id, token) SELECT 100 + n, id, 'D', 'token_' || name FROM list`,
      [names],
    ),
  settle: postgres.analyze,
  bytes: postgres.bytes,
  pair: async (a, b) =>
    b.join(await a.createRoom({ preset: "trusted_private_chat", is_direct: true, invite: [idOf(b.name)] })),
  async connect(name, onText, fail) {
    const agent = new Connections({ keepAlive: true, secureContext });
    /** @param {string} method @param {string} path @param {object} [body] */
    const ask = (method, path, body) => call(agent, name, method, path, body);
    let [room, since, count] = ["", "", 0];
    /** @type {Promise<unknown>} */
    let sending = Promise.resolve();
    /** @param {Error} error */
    const failed = (error) => agent.isClosed || fail(error.message);
    async function skipToNow() {
      since = (await ask("GET", `/v3/sync?filter=${filterFor(1)}${since ? `&since=${since}` : ""}`)).next_batch;
    }
    /** @param {string} id */
    function join(id) {
      room = id;
      return ask("POST", `/v3/join/${encodeURIComponent(id)}`, {});
    }
    async function poll() {
      while (!agent.isClosed) {
        const answer = await ask("GET", `/v3/sync?filter=${filterFor(100)}&timeout=120000&since=${since}`);
        since = answer.next_batch;
        for (const text of textsOf(answer.rooms?.join?.[room]?.timeline.events ?? [])) onText(text);
      }
    }
    return {
      name,
      join,
      /** @param {object} options */
      async createRoom(options = { preset: "public_chat" }) {
        room = (await ask("POST", "/v3/createRoom", options)).room_id;
        return room;
      },
      async enter(id) {
        await join(id);
        await skipToNow();
        const filter = encodeURIComponent(JSON.stringify({ types: ["m.room.message"], lazy_load_members: true }));
        return textsOf(
          (await ask("GET", `/v3/rooms/${encodeURIComponent(room)}/messages?dir=b&limit=50&filter=${filter}`)).chunk,
        ).reverse();
      },
      async listen() {
        await skipToNow();
        poll().catch(failed);
      },
      send(body) {
        const path = `/v3/rooms/${encodeURIComponent(room)}/send/m.room.message/${++count}`;
        sending = sending.then(() => ask("PUT", path, { msgtype: "m.text", body })).catch(failed);
      },
      close() {
        agent.isClosed = true;
        agent.destroy();
      },
    };
  },
};
export default server;
