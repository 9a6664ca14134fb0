// The nodes of a scene. They share a name and a certificate; the first has the port 443. None has a way out of the
// small internet.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { sdkModule } from "../bundle.mjs";
import { NODE_NAME, run } from "./network.mjs";

/** Waits until `look` returns something, and returns that. */
export async function until(what, look, seconds = 120) {
  for (const end = Date.now() + 1_000 * seconds; Date.now() < end; await sleep(200)) {
    const found = await look();
    if (found) return found;
  }
  assert.fail(`did not happen within ${seconds} seconds: ${what}`);
}

const portOf = (index, first) => first + 10 * index;
const adminOf = (index) => `127.0.0.1:${portOf(index, 7445)}`;
/** The data folder of the node with each index. */
const folders = [];

/** Calls the admin API of the node with this index. */
export async function admin(index, path, body) {
  const key = readFileSync(join(folders[index], "admin.key"), "utf8");
  const headers = { "content-type": "application/json", authorization: `Bearer ${key}` };
  const request = { method: body ? "POST" : "GET", headers, body: body && JSON.stringify(body) };
  const answer = await fetch(`http://${adminOf(index)}/v1/${path}`, request);
  assert.ok(answer.ok, `${path}: ${answer.ok || (await answer.text())}`);
  return answer.json();
}

export class ChatNode {
  #index;
  #flags;
  #process;
  #ended;

  constructor(t, index, folder, { certificate, key }, flags) {
    this.t = t;
    this.#index = index;
    // Below 1024, Chromium sends to no other port.
    this.port = index === 0 ? 443 : portOf(index, 7443);
    this.url = `https://${NODE_NAME}:${this.port}/`;
    this.local = `127.0.0.1:${portOf(index, 7080)}`;
    folders[index] = join(folder, `data${index}`);
    const common = Object.entries({
      data: folders[index],
      listen: `0.0.0.0:${this.port}`,
      advertise: `${NODE_NAME}:${this.port}`,
      gossip: `0.0.0.0:${portOf(index, 7444)}`,
      admin: adminOf(index),
      "local-http": this.local,
      certificate,
      "certificate-key": key,
      acme: "off",
      "link-previews": "off",
      "sign-in-by-name": "anywhere",
    });
    this.#flags = [...common.map(([name, value]) => `--${name}=${value}`), ...flags];
    t.after(() => this.kill());
  }

  /** The first node creates the cluster, and the others join it. */
  async begin() {
    if (this.#index === 0) {
      run("env", process.env.FOLKMOOT, "init", ...this.#flags);
      return this.start();
    }
    const { token } = await until("a token to join", () => this.#joinToken());
    return this.start(`--join=${NODE_NAME}:443`, `--token=${token}`);
  }

  #joinToken() {
    const region = this.#flags.find((flag) => flag.startsWith("--region="))?.split("=")[1];
    return admin(0, "tokens", { region }).catch(() => {});
  }

  async start(...flags) {
    const words = ["start", ...this.#flags, ...flags];
    this.#process = spawn(process.env.FOLKMOOT, words, { stdio: ["ignore", "ignore", "pipe"] });
    this.#ended = once(this.#process, "exit");
    let log = "";
    this.#process.stderr.on("data", (data) => {
      log += data;
    });
    await until("a node that is ready", async () => {
      assert.equal(this.#process.exitCode, null, `the node has stopped:\n${log}`);
      return (await fetch(`http://${adminOf(this.#index)}/readyz`).catch(() => {}))?.ok;
    });
  }

  /** As `kill -9`. */
  async kill() {
    this.#process?.kill("SIGKILL");
    await this.#ended;
  }

  admin(path, body) {
    return admin(this.#index, path, body);
  }

  async tokenOf(subject) {
    return (await this.admin("client-token", { subject })).token;
  }

  /** The value of a series, such as `folkmoot_call_packets_total{what="sent"}`. */
  async metric(series) {
    const [name, label = ""] = series.split(/[{}]/);
    const lines = (await (await fetch(`http://${adminOf(this.#index)}/metrics`)).text()).split("\n");
    const line = lines.find((one) => one.split(/[{ ]/)[0] === name && one.includes(label));
    assert.ok(line, `the node has no metric ${series}`);
    return Number(line.split(" ").at(-1));
  }

  /** A client of the TypeScript SDK in the process of the test, which has no WebRTC. */
  async connect(subject) {
    const { Folkmoot } = await sdk();
    const client = Folkmoot.connect({
      urls: [`ws://${this.local}/v1/ws`],
      token: await this.tokenOf(subject),
    });
    this.t.after(() => client.close());
    await client.ready;
    return client;
  }
}

let modules;

/** What such clients need. */
export function sdk() {
  modules ??= Promise.all(["client.ts", "ids.ts", "calls/read.ts"].map(sdkModule)).then((all) =>
    Object.assign({}, ...all),
  );
  return modules;
}

/** Asks for a seat in a call. */
export async function joinWith(client, { group, seq }, offer, seat = 0n) {
  const { groupIdBytes } = await sdk();
  const named = { group: groupIdBytes(group), seq: BigInt(seq) };
  const value = { $typeName: "folkmoot.v1.JoinCall", ...named, offer, seat, seals: false };
  return client.request({ case: "joinCall", value }, "callSeat");
}

/** Waits until a call runs in the group. */
export async function runningCall(client, group) {
  const { readCall } = await sdk();
  return until("a running call", () => readCall(client, group));
}
