// The PostgreSQL in which the other servers keep their messages. Its processor time counts as theirs.
import { existsSync, mkdirSync, readdirSync, renameSync } from "node:fs";
import pg from "pg";
import { bytesIn, folder, HOST, launch, output, port, scratch, stopAll, untilUp } from "../shared/processes.mjs";

export const database = { host: HOST, port: port(10), user: "chat", database: "postgres" };
const data = `${folder}/pg`;
const user = process.getuid?.() === 0 ? ["--reuid=postgres", "--regid=postgres", "--clear-groups"] : [];
/** @param {string} name */
const program = (name) =>
  `/usr/lib/postgresql/${Math.max(...readdirSync("/usr/lib/postgresql").map(Number))}/bin/${name}`;

/** Copies a cluster that `fill` has given its schema. Only the first run makes it. @param {string} name @param {() => unknown} fill */
export async function prepare(name, fill) {
  const template = `${scratch}/template-${name}`;
  if (!existsSync(template)) {
    mkdirSync(data, { mode: 0o700 });
    if (user.length > 0) output("chown", "postgres:", data);
    output(
      "setpriv",
      ...user,
      program("initdb"),
      "-D",
      data,
      ..."-U chat -A trust -E UTF8 --locale=C --no-sync".split(" "),
    );
    await start();
    await fill();
    await stopAll();
    renameSync(data, template);
  }
  output("cp", "-a", template, data);
}

export async function start() {
  const settings = `listen_addresses=${HOST} port=${database.port} unix_socket_directories= fsync=on synchronous_commit=on jit=off`;
  launch([program("postgres"), "-D", data, ...settings.split(" ").flatMap((one) => ["-c", one])], {
    user,
    signal: "SIGINT",
  });
  await untilUp(() => query("SELECT 1"));
}

/** @param {string} text @param {unknown[]} [values] */
export async function query(text, values) {
  const client = new pg.Client(database);
  await client.connect();
  return client.query(text, values).finally(() => client.end());
}

/** Makes statistics for the planner, which a database that has run for a while would have. */
export const analyze = () => query("ANALYZE");
export const bytes = () => bytesIn(data, "pg_wal");
