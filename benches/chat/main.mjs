// Measures the chat servers in turns, each time with a new generator on core 1, and prints medians and ratios.
// docs/benchmarks.md describes the method and the settings.
import { spawnSync } from "node:child_process";
import { copyFileSync, existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { median, printTable, range, round } from "../shared/load.mjs";
import { cleanUp, folder, scratch } from "../shared/processes.mjs";

/** @import { Figure } from "./types.js" */

/** The time limit of one run. @type {Record<string, number>} */
const SECONDS = { folkmoot: 180, socketio: 180, ejabberd: 240, prosody: 240, synapse: 300 };
const { SERVERS = Object.keys(SECONDS).join(" "), RUNS = 5, PATIENCE = 1 } = process.env;
const names = SERVERS.split(" ");
const unknown = names.find((name) => !(name in SECONDS));
if (unknown !== undefined) throw new Error(`SERVERS has "${unknown}". Choose from: ${Object.keys(SECONDS).join(" ")}`);
/** @type {Map<string, string>} */
const titles = new Map();
/** @type {(Figure & { server: string, run: number })[]} */
const figures = [];

/** @param {string} server @param {number} run */
function measure(server, run) {
  const seconds = SECONDS[server] * Number(PATIENCE);
  const script = fileURLToPath(new URL("measure.mjs", import.meta.url));
  const generator = [
    process.execPath,
    "--max-old-space-size=8000",
    "--max-semi-space-size=64",
    script,
    server,
    String(seconds),
  ];
  console.error(`Run ${run + 1} of ${RUNS}: ${server}`);
  const { stdout, status } = spawnSync("taskset", ["-c", "1", ...generator], {
    encoding: "utf8",
    stdio: ["ignore", "pipe", "inherit"],
    timeout: Math.ceil(seconds + 10) * 1e3,
    killSignal: "SIGKILL",
  });
  if (existsSync(`${folder}/server.log`)) copyFileSync(`${folder}/server.log`, `${scratch}/${server}-${run + 1}.log`);
  const [title = server, ...lines] = stdout.split("\n").filter(Boolean);
  titles.set(server, title);
  // The figures of a run with a fault do not count. JSON writes an infinite delay as null.
  if (status !== 0) process.exitCode = 1;
  else figures.push(...lines.map((line) => ({ ...JSON.parse(line, (_, value) => value ?? Infinity), server, run })));
}

/** @param {string} name @param {string} server */
const runsOf = (name, server) => figures.filter((one) => one.name === name && one.server === server);

/** @param {string} name @param {string} server */
function medianCell(name, server) {
  const runs = runsOf(name, server);
  const middle = median(runs.map(({ value }) => value));
  const note = runs.find(({ value }) => value === middle)?.note;
  return runs.length === 0
    ? "–"
    : `${round(middle)}${note}${runs.length < Number(RUNS) ? ` (runs: ${runs.length})` : ""}`;
}

/** Compares Folkmoot with the cheapest of these servers, within each turn. @param {string} name @param {string[]} servers */
function ratioCell(name, servers) {
  const others = servers.flatMap((server) => runsOf(name, server)).filter(({ isPartial }) => !isPartial);
  const ratios = runsOf(name, "folkmoot").flatMap(({ value, run, isPartial }) => {
    const costs = others.filter((other) => other.run === run).map((other) => other.value);
    return isPartial || costs.length === 0 ? [] : [value / Math.min(...costs)];
  });
  return ratios.length === 0
    ? "–"
    : `${round(median(ratios))} (${round(Math.min(...ratios))} to ${round(Math.max(...ratios))})`;
}

// Each turn begins with another server, so that none always finds the machine in the same state.
for (const run of range(Number(RUNS), Number))
  for (const place of names.keys()) measure(names[(run + place) % names.length], run);

const rows = [...new Set(figures.map(({ name }) => name))];
const peers = names.filter((name) => name !== "folkmoot");
/** @param {string} server */
const titleOf = (server) => titles.get(server) ?? server;
printTable(
  ["Folkmoot's processor time over that of", "the best", ...peers.map(titleOf)],
  rows
    .filter((name) => name.includes(": CPU"))
    .map((name) => [name, ratioCell(name, peers), ...peers.map((peer) => ratioCell(name, [peer]))]),
);
printTable(
  ["medians", ...names.map(titleOf)],
  rows.map((name) => [name, ...names.map((server) => medianCell(name, server))]),
);
console.log(
  "S: the server's core was full. G: the generator's was full or busier, so the server may be faster than shown.",
);
console.log("A dash or a smaller number in parentheses: the time did not suffice, or the run failed.");
cleanUp(process.exitCode === 1);
