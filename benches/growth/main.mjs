// Times each operation at each usual size and at ten times that, and fails if a cost grows faster than its job.
// docs/benchmarks.md describes the method and the settings.
import { median, printTable, round } from "../shared/load.mjs";
import { LOCAL_HTTP, startNode } from "../shared/node.mjs";
import { cleanUp, emptyFolder, HOST, serverClock, stopAll, untilQuiet } from "../shared/processes.mjs";
import { FINAL, missingRoutes, REPEATED } from "./operations.mjs";
import { build, USUAL } from "./world.mjs";

/** @import { Operation } from "./operations.mjs" */
/** @import { Size } from "./world.mjs" */

const { SIZES = Object.keys(USUAL).join(" "), SCALE = 1, RUNS = 5 } = process.env;
/** How many times as much an operation may cost at ten times the size. */
const ALLOWED = { flat: 3, scan: 10, job: 20 };
/** A smaller difference can come from the node's timers. */
const NOISE_MICROS = 1_000;

/** @type {Set<string>} */
const failures = new Set();

/** Returns the median microseconds of each operation, on a new node. @param {Size} size @param {number} count */
async function costsAt(size, count) {
  console.error(`${size}: ${count}`);
  emptyFolder();
  // The server of the bot is on this machine.
  await startNode(LOCAL_HTTP, ["--outgoing-networks", `${HOST}/32`]);
  const world = await build(size, count);
  /** @type {Map<Operation, number[]>} */
  const costs = new Map();
  /** @param {Operation} operation */
  async function time(operation) {
    const micros = serverClock();
    try {
      await operation.run(world);
    } catch (error) {
      failures.add(`${operation.name} failed: ${error}`);
      return;
    }
    costs.set(operation, [...(costs.get(operation) ?? []), micros()]);
  }
  await untilQuiet();
  for (let run = 0; run < Number(RUNS); run++) for (const operation of REPEATED) await time(operation);
  for (const operation of FINAL) await untilQuiet().then(() => time(operation));
  await stopAll();
  return new Map([...costs].map(([operation, all]) => [operation, median(all)]));
}

async function compare() {
  const missing = missingRoutes();
  if (missing.length > 0) throw new Error(`Add these routes to benches/growth/operations.mjs: ${missing.join(", ")}`);
  const rows = [];
  for (const size of /** @type {Size[]} */ (SIZES.split(" "))) {
    if (!(size in USUAL)) throw new Error(`SIZES has "${size}". Choose from: ${Object.keys(USUAL).join(" ")}`);
    // The larger announcement is already at its limit.
    const count = Math.ceil(USUAL[size] * Math.min(Number(SCALE), size === "announcement" ? 1 : Infinity));
    const [usual, tenfold] = [await costsAt(size, count), await costsAt(size, 10 * count)];
    for (const [operation, small] of usual) {
      const large = tenfold.get(operation);
      if (large === undefined) continue;
      const allowed =
        ALLOWED[operation.job?.includes(size) ? "job" : operation.scans?.includes(size) ? "scan" : "flat"];
      const cells = [
        operation.name,
        `${size}: ${round(count)}`,
        ...[small, large, large / Math.max(1, small), allowed].map(round),
      ];
      rows.push({ cells, excess: large / (allowed * small + NOISE_MICROS) });
    }
  }
  return rows.sort((a, b) => b.excess - a.excess);
}

try {
  const rows = await compare();
  const head = ["operation", "usual size", "µs", "µs at ten times the size", "ratio", "allowed", ""];
  printTable(
    head,
    rows.map(({ cells, excess }) => [...cells, excess > 1 ? "✗" : ""]),
  );
  const growing = rows.filter(({ excess }) => excess > 1).length;
  console.log(`${growing} of ${rows.length} costs grow faster than their job.`);
  process.exitCode = growing > 0 ? 1 : 0;
} catch (error) {
  failures.add(String(error));
}
for (const failure of failures) console.error(failure);
if (failures.size > 0) process.exitCode = 2;
await stopAll();
cleanUp(process.exitCode === 2);
// After a failure, an SDK may still try to reconnect.
process.stdout.write("", () => process.exit());
