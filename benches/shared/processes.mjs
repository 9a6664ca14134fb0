// The processes of a server under test: they run on core 0, in a temporary folder, and Linux reports their cost.
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, closeSync, mkdirSync, mkdtempSync, openSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

// Child processes inherit the folder. /tmp may be in memory, where a sync costs nothing.
process.env.BENCH_FOLDER ??= mkdtempSync(`${process.env.TMPDIR ?? "/var/tmp"}/folkmoot-bench-`);
export const scratch = process.env.BENCH_FOLDER;
chmodSync(scratch, 0o755); // PostgreSQL does not run as root.
/** The data and the log of the server that runs now. */
export const folder = `${scratch}/run`;
export const HOST = "127.0.0.1";
/** @param {number} offset */
export const port = (offset) => Number(process.env.PORT ?? 32000) + offset;
/** @param {string} program @param {string[]} args */
export const output = (program, ...args) =>
  execFileSync(program, args, { encoding: "utf8", stdio: "pipe", cwd: scratch }).trim();

export function emptyFolder() {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder);
  chmodSync(folder, 0o755);
}

/** Removes the temporary folder, unless its logs may explain a failure. @param {boolean} hasFailed */
export function cleanUp(hasFailed) {
  if (hasFailed) console.error(`The logs are in ${scratch}.`);
  else rmSync(scratch, { recursive: true });
}

/** @typedef {import("node:child_process").ChildProcess} Child */
/** @type {{ child: Child, signal: NodeJS.Signals }[]} */
const running = [];
/** @param {Child} child */
const hasEnded = (child) => child.exitCode !== null || child.signalCode !== null;

/**
 * Starts a part of the server on core 0. It dies with this process.
 * @param {string[]} command
 * @param {{ env?: Record<string, string>, user?: string[], signal?: NodeJS.Signals }} options
 */
export function launch(command, { env, user = [], signal = "SIGTERM" } = {}) {
  const log = openSync(`${folder}/server.log`, "a");
  const args = ["-c", "0", "setpriv", ...user, "--pdeathsig=KILL", ...command];
  running.push({
    signal,
    child: spawn("taskset", args, { stdio: ["ignore", log, log], cwd: folder, env: { ...process.env, ...env } }),
  });
  closeSync(log);
}

/** Stops all parts: cleanly, or else after `patienceMs` by force. */
export async function stopAll(patienceMs = 20_000) {
  for (const { child, signal } of running.splice(0).reverse()) {
    if (hasEnded(child)) continue;
    const timer = setTimeout(() => child.kill(signal === "SIGINT" ? "SIGQUIT" : "SIGKILL"), patienceMs);
    child.kill(signal);
    await once(child, "exit");
    clearTimeout(timer);
  }
}

/** @param {() => Promise<unknown>} isUp */
export async function untilUp(isUp) {
  let why = "see its log";
  for (const last = Date.now() + 40_000; ; await sleep(20)) {
    try {
      if (await isUp()) return;
    } catch (error) {
      why = String(error);
    }
    if (Date.now() > last || running.some(({ child }) => hasEnded(child)))
      throw new Error(`the server did not start: ${why}`);
  }
}

/** A process or a thread may just have ended. @template T @param {() => T} read @param {T} otherwise */
function unlessEnded(read, otherwise) {
  try {
    return read();
  } catch {
    return otherwise;
  }
}
/** @param {string} path */
const read = (path) => unlessEnded(() => readFileSync(path, "latin1"), "");
/** The fields after the name of the process. @param {string} pid */
const statOf = (pid) =>
  read(`/proc/${pid}/stat`)
    .replace(/^.*\) /s, "")
    .split(" ");
/** @param {string} pid */
const tasksOf = (pid) =>
  unlessEnded(() => readdirSync(`/proc/${pid}/task`), []).map((task) => `/proc/${pid}/task/${task}`);

function processes() {
  const parents = readdirSync("/proc")
    .filter((name) => /^\d/.test(name))
    .map((pid) => [pid, statOf(pid)[1]]);
  const all = new Set(running.map(({ child }) => String(child.pid)));
  for (const parent of all) for (const [pid, of] of parents) if (of === parent) all.add(pid);
  return [...all];
}

/** The nanoseconds of each thread, also of those that have ended. @type {Map<string, number>} */
const threads = new Map();
/** @type {string[]} */
let known = [];
function sample() {
  for (const task of known.flatMap(tasksOf))
    threads.set(task, parseInt(read(`${task}/schedstat`), 10) || threads.get(task) || 0);
  return [...threads.values()].reduce((sum, ns) => sum + ns / 1e3, 0);
}
setInterval(sample, 1_000).unref();

/** Starts to count the processor time of all parts. The result gives the microseconds since then. */
export function serverClock() {
  known = processes();
  const first = known;
  // Ticks include the threads that end between two samples, but are up to 20 ms off for each process.
  const ticks = () => first.map(statOf).reduce((sum, stat) => sum + (Number(stat[11]) + Number(stat[12]) || 0), 0);
  const [ticksBefore, before] = [ticks(), sample()];
  return () => {
    const coarse = (ticks() - ticksBefore - 2 * first.length) * 10_000;
    known = processes();
    return Math.max(sample() - before, coarse);
  };
}

/** Waits until the server has done the work that it put off, such as indexing, but at most a minute. */
export async function untilQuiet() {
  for (let calm = 0, tries = 0; calm < 3 && tries < 120; tries++) {
    const micros = serverClock();
    await sleep(500);
    calm = micros() < 25_000 ? calm + 1 : 0;
  }
}

/** The resident memory of all parts. Shared pages count once (PSS). */
export const serverMb = () =>
  processes().reduce(
    (sum, pid) => sum + Number(read(`/proc/${pid}/smaps_rollup`).match(/^Pss:\s*(\d+)/m)?.[1] ?? 0),
    0,
  ) / 1024;

/** The bytes of a folder, without the files that match these patterns. @param {string} path @param {string[]} without */
export const bytesIn = (path, ...without) =>
  parseInt(output("du", "-sb", ...without.map((name) => `--exclude=${name}`), path), 10);
