// ejabberd with accounts, rooms and archives in PostgreSQL, as its manual advises for MAM. It commits before the delivery.
// For large rooms: only moderators' presence is broadcast. No shapers, federation, ACME or Erlang distribution; no busy waiting.
import { readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { folder, HOST, launch, output, port, untilUp } from "../../shared/processes.mjs";
import * as postgres from "../postgres.mjs";
import { CERTIFICATE, KEY } from "../tls.mjs";
import { answers, connect, debianVersion, PASSWORD, pair } from "./xmpp.mjs";

/** @param {string} ending */
const fileOf = (ending) =>
  output("dpkg", "-L", "ejabberd")
    .split("\n")
    .find((path) => path.endsWith(ending)) ?? ending;
const configuration = `
hosts: [localhost]
loglevel: warning
certfiles: ["${CERTIFICATE}", "${KEY}"]
acme: { auto: false }
s2s_access: none
listen:
  - { port: ${port(0)}, ip: "${HOST}", module: ejabberd_http, tls: true, backlog: 1024, request_handlers: { /ws: ejabberd_http_ws } }
websocket_ping_interval: 600
websocket_timeout: 3600
auth_method: sql
default_db: sql
sql_type: pgsql
sql_server: "${HOST}"
sql_port: ${postgres.database.port}
sql_database: ${postgres.database.database}
sql_username: ${postgres.database.user}
modules:
  mod_mam: { default: always }
  mod_muc:
    hosts: [rooms.localhost]
    ram_db_type: mnesia
    history_size: 0
    max_users: 100000
    default_room_options: { mam: true, persistent: true, max_users: 100000, presence_broadcast: [moderator] }
`;
const libraries = dirname(dirname(fileOf("/ebin")));

/** @type {import("../types.js").Server<import("./xmpp.mjs").Person>} */
const server = {
  title: () => `ejabberd ${debianVersion("ejabberd")}`,
  async prepare() {
    writeFileSync(`${folder}/ejabberd.yml`, configuration);
    await postgres.prepare("ejabberd", () => postgres.query(readFileSync(fileOf("/pg.sql"), "utf8")));
  },
  async start() {
    await postgres.start();
    const env = {
      EJABBERD_CONFIG_PATH: `${folder}/ejabberd.yml`,
      EJABBERD_LOG_PATH: `${folder}/ejabberd.log`,
      ERL_LIBS: libraries,
      HOME: folder,
    };
    launch(
      [
        "erl",
        ..."-noinput +P 250000 +Q 65536 +sbwt none +sbwtdcpu none +sbwtdio none".split(" "),
        "-mnesia",
        "dir",
        `"${folder}/mnesia"`,
        "-s",
        "ejabberd",
      ],
      { env },
    );
    await untilUp(answers);
  },
  addUsers: (names) =>
    postgres.query("INSERT INTO users (username, password) SELECT unnest($1::text[]), $2", [names, PASSWORD]),
  settle: postgres.analyze,
  bytes: postgres.bytes,
  connect,
  pair,
};
export default server;
