// A node for the application's own tests, in a temporary folder and on free ports.
import { execFile, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";

const { FOLKMOOT = "folkmoot" } = process.env;

/** Waits for a result that is not `false`. Lists, blocks and events follow a change after a moment. */
export async function until<Result>(look: () => Result | false | Promise<Result | false>): Promise<Result> {
  for (const end = Date.now() + 60_000; Date.now() < end; await sleep(50)) {
    const result = await look();
    if (result !== false) return result;
  }
  throw new Error(`this did not happen within a minute: ${look}`);
}

/** The addresses of the node in this folder, once it is ready. */
async function addressesOf(data: string): Promise<{ admin: string; local_http: string } | false> {
  try {
    const addresses = JSON.parse(await readFile(join(data, "running.json"), "utf8"));
    return (await fetch(`http://${addresses.admin}/readyz`)).ok && addresses;
  } catch {
    return false;
  }
}

export async function startNode() {
  const [key, secret] = [`fmk_${randomBytes(24).toString("hex")}`, randomBytes(32).toString("hex")];
  const data = await mkdtemp(join(tmpdir(), "chat-"));
  const ports = ["listen", "gossip", "admin", "local-http"].map((name) => `--${name}=127.0.0.1:0`);
  const flags = ["--outgoing-networks=127.0.0.1", "--link-previews=off", "--log=warn"];
  const env = { PATH: process.env.PATH, FOLKMOOT_DEVELOPMENT_API_KEY: key, FOLKMOOT_JWT_SECRET: secret };
  const node = spawn(FOLKMOOT, ["start", "--data", data, ...ports, ...flags], {
    env,
    stdio: ["ignore", "ignore", "pipe"],
  });
  let log = "";
  node.stderr.on("data", (text) => {
    log += text;
  });
  const closed = once(node, "close").finally(() => rm(data, { recursive: true }));
  const stop = async () => {
    node.kill("SIGKILL");
    await closed;
  };
  try {
    await once(node, "spawn");
    const { admin, local_http } = await until(() => {
      if (node.exitCode !== null) throw new Error(`the node has stopped:\n${log}`);
      return addressesOf(data);
    });
    /** Runs a `folkmoot` command against this node, and returns its output. */
    const run = async (...args: string[]) =>
      (await promisify(execFile)(FOLKMOOT, ["--at-admin", admin, ...args], { env })).stdout.trim();
    return { url: `http://${local_http}`, key, secret, run, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}
