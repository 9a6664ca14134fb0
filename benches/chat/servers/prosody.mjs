// Prosody with its archives in PostgreSQL: its default files are not synced. It commits before the delivery.
// For large rooms: only moderators' presence is broadcast. No rate limits and no federation.
import { mkdirSync, writeFileSync } from "node:fs";
import { folder, HOST, launch, port, untilUp } from "../../shared/processes.mjs";
import * as postgres from "../postgres.mjs";
import { CERTIFICATE, KEY } from "../tls.mjs";
import { answers, connect, debianVersion, PASSWORD, pair } from "./xmpp.mjs";

const configuration = `
run_as_root = true
data_path = "${folder}/prosody"
certificates = "${folder}/prosody"
log = { warn = "*console" }
interfaces = { "${HOST}" }
c2s_ports = { }
http_ports = { }
https_ports = { ${port(0)} }
https_interfaces = { "${HOST}" }
https_ssl = { certificate = "${CERTIFICATE}", key = "${KEY}" }
http_default_host = "localhost"
http_paths = { websocket = "/ws" }
network_settings = { tcp_backlog = 1024, nagle = false }
modules_enabled = { "saslauth", "websocket", "mam" }
modules_disabled = { "s2s", "offline" }
authentication = "internal_plain"
storage = { archive = "sql", muc_log = "sql" }
sql = { driver = "PostgreSQL", host = "${HOST}", port = ${postgres.database.port}, database = "${postgres.database.database}", username = "${postgres.database.user}" }
archive_expires_after = "never"
VirtualHost "localhost"
Component "rooms.localhost" "muc"
  modules_enabled = { "muc_mam" }
  muc_log_all_rooms = true
  muc_log_expires_after = "never"
`;

/** @type {import("../types.js").Server<import("./xmpp.mjs").Person>} */
const server = {
  title: () => `Prosody ${debianVersion("prosody")}`,
  async prepare() {
    mkdirSync(`${folder}/prosody/localhost/accounts`, { recursive: true });
    writeFileSync(`${folder}/prosody.cfg.lua`, configuration);
    await postgres.prepare("empty", () => {});
  },
  async start() {
    await postgres.start();
    launch(["prosody", "--config", `${folder}/prosody.cfg.lua`, "-F"]);
    await untilUp(answers);
  },
  addUsers(names) {
    for (const name of names)
      writeFileSync(`${folder}/prosody/localhost/accounts/${name}.dat`, `return { password = "${PASSWORD}" };\n`);
  },
  settle: postgres.analyze,
  bytes: postgres.bytes,
  connect,
  pair,
};
export default server;
