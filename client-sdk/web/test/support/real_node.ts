/** A real node for tests, in a temporary folder and on free ports. It creates a cluster, or joins the one of another node. */
import assert from "node:assert/strict";
import { execFile, spawn, type ChildProcess } from "node:child_process";
import { createHmac } from "node:crypto";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { WebSocket } from "ws";
import { Folkmoot } from "../../src/client.ts";
import type { ConnectOptions } from "../../src/client_types.ts";
import { userIdText } from "../../src/ids.ts";
import type { SocketConstructor } from "../../src/session.ts";

/** Longest time that a node may take to start, in milliseconds. */
const START_MS = 60_000;
/** A node accepts a token for this many seconds after its end, because clocks differ. */
const LEEWAY = 30;

interface Addresses {
  listen: string;
  admin: string;
  local_http: string;
}

export class RealNode {
  readonly #folder: string;
  readonly #process: ChildProcess;
  readonly #clients: Folkmoot[] = [];
  #log = "";
  #addresses: Addresses = { listen: "", admin: "", local_http: "" };

  private constructor(program: string, folder: string, flags: readonly string[]) {
    this.#folder = folder;
    const free = "127.0.0.1:0";
    this.#process = spawn(
      program, ["start", "--data", this.#folder, "--listen", free, "--gossip", free, "--admin", free, "--local-http", free, ...flags],
      // Tests write links. Only a test with a server of its own turns previews on, with a flag.
      { stdio: ["ignore", "pipe", "pipe"], env: { ...process.env, FOLKMOOT_LINK_PREVIEWS: "off" } },
    );
    for (const stream of [this.#process.stdout, this.#process.stderr]) stream?.on("data", (data) => (this.#log += data));
  }

  /**
   * Starts the program that the environment variable FOLKMOOT names. Without a region, it creates a cluster for
   * development. With one, it creates a cluster that other nodes can join, or joins the node `join`.
   */
  static async start({ region, join, flags = [] }: { region?: string; join?: RealNode; flags?: readonly string[] } = {}): Promise<RealNode> {
    const program = process.env["FOLKMOOT"];
    assert.ok(program, "these tests need a real node: set FOLKMOOT to the path of the folkmoot program, or run `make web-tests`");
    const folder = mkdtempSync(path.join(tmpdir(), "folkmoot-node-"));
    const all = region === undefined ? [...flags] : ["--region", region, ...flags];
    if (join !== undefined) {
      const { token = "" } = await join.post("/v1/tokens", { region });
      all.push("--join", join.#addresses.listen, "--token", token);
    } else if (region !== undefined) {
      await promisify(execFile)(program, ["init", "--data", folder, ...all]);
    }
    return RealNode.#run(program, folder, all);
  }

  /** Saves the cluster as it is now into the folder `place`. Returns a function that starts a node from this backup. */
  async backUp(place: string): Promise<() => Promise<RealNode>> {
    const [program, backup, key] = [this.#process.spawnfile, path.join(place, "backup"), path.join(place, "recovery.txt")];
    const run = (...args: string[]) => promisify(execFile)(program, args);
    await run("--at-admin", this.admin, "backup", backup, "--new-key", key);
    await run("--at-admin", this.admin, "backup", "off");
    return async () => {
      const folder = mkdtempSync(path.join(tmpdir(), "folkmoot-node-"));
      await run("restore", backup, "--key", key, "--data", folder);
      return RealNode.#run(program, folder, []);
    };
  }

  static async #run(program: string, folder: string, flags: readonly string[]): Promise<RealNode> {
    const node = new RealNode(program, folder, flags);
    const end = Date.now() + START_MS;
    while (!(await node.#ready())) {
      assert.equal(node.#process.exitCode, null, `the node stopped:\n${node.#log}`);
      assert.ok(Date.now() < end, `the node did not start in time:\n${node.#log}`);
      await sleep(50);
    }
    return node;
  }

  async #ready(): Promise<boolean> {
    const running = path.join(this.#folder, "running.json");
    if (!existsSync(running)) return false;
    try {
      this.#addresses = JSON.parse(readFileSync(running, "utf8")) as Addresses;
      return (await fetch(`http://${this.#addresses.admin}/readyz`)).ok;
    } catch {
      return false; // half of the file is written, or the admin API does not listen yet
    }
  }

  /** The address for clients. */
  get url(): string {
    return `wss://${this.#addresses.listen}/v1/ws`;
  }

  /** Waits until this many nodes have voters of shards, and no shard moves to another node. */
  async shardsSharedBy(nodes: number): Promise<void> {
    type Shard = { voters: number[]; next: number[]; joint: boolean };
    for (const end = Date.now() + START_MS; ; await sleep(50)) {
      const response = await fetch(`http://${this.#addresses.admin}/v1/shards`);
      const { shards } = (await response.json()) as { shards: Shard[] };
      const voters = new Set(shards.flatMap((shard) => shard.voters));
      if (voters.size === nodes && !shards.some(({ next, joint }) => joint || next.length > 0)) return;
      assert.ok(Date.now() < end, `the nodes do not share the shards: ${JSON.stringify(shards)}`);
    }
  }

  /** Host and port of the node for programs on this machine, without TLS. */
  get local(): string {
    return this.#addresses.local_http;
  }

  /** Host and port of the admin API. */
  get admin(): string {
    return this.#addresses.admin;
  }

  /** The file of the node's certificate, which the node signed itself. */
  get certificate(): string {
    return path.join(this.#folder, "edge.crt");
  }

  /** A WebSocket that trusts the node's certificate. */
  get WebSocket(): SocketConstructor {
    const ca = readFileSync(this.certificate);
    return class extends WebSocket {
      constructor(url: string) {
        super(url, { ca });
      }
    };
  }

  /** Waits until the node prints this. Returns the first group of the pattern. */
  async prints(pattern: RegExp): Promise<string> {
    for (const end = Date.now() + START_MS; !pattern.test(this.#log); await sleep(50)) {
      assert.ok(Date.now() < end, `the node did not print ${pattern}:\n${this.#log}`);
    }
    return pattern.exec(this.#log)?.[1] ?? "";
  }

  /** Whether a file of the node contains this text. */
  hasOnDisk(text: string): boolean {
    return readdirSync(this.#folder, { recursive: true, withFileTypes: true }).some((entry) => {
      try {
        return entry.isFile() && readFileSync(path.join(entry.parentPath, entry.name)).includes(text);
      } catch {
        return false; // the node has just deleted it
      }
    });
  }

  /** The key of the admin port, or the one for signing in by name. Empty if the node demands none. */
  keyOf(what: "admin" | "app"): string {
    const file = path.join(this.#folder, `${what}.key`);
    return existsSync(file) ? readFileSync(file, "utf8") : "";
  }

  /** Calls the admin API. */
  async post(route: string, body: object): Promise<Record<string, string>> {
    const key = this.keyOf("admin");
    const response = await fetch(`http://${this.#addresses.admin}${route}`, {
      method: "POST", headers: { "content-type": "application/json", authorization: `Bearer ${key}` }, body: JSON.stringify(body),
    });
    const text = await response.text();
    assert.ok(response.ok, `${route}: ${text}`);
    return JSON.parse(text) as Record<string, string>;
  }

  /** Returns a client's token for the user `subject`. */
  async token(subject: string): Promise<string> {
    return (await this.post("/v1/client-token", { subject })).token ?? "";
  }

  /** Returns a token that the node accepts for about this many seconds. */
  async shortToken(subject: string, seconds: number): Promise<string> {
    const [header, claims] = (await this.token(subject)).split(".") as [string, string];
    const changed = JSON.parse(Buffer.from(claims, "base64url").toString()) as { exp: number };
    changed.exp = Math.floor(Date.now() / 1000) - LEEWAY + seconds;
    const signed = `${header}.${Buffer.from(JSON.stringify(changed)).toString("base64url")}`;
    const identity = JSON.parse(readFileSync(path.join(this.#folder, "identity.json"), "utf8")) as { jwt_secret: string };
    return `${signed}.${createHmac("sha256", identity.jwt_secret).update(signed).digest("base64url")}`;
  }

  /** Creates a key for the HTTP API, as soon as the node knows that all nodes support it. */
  async key(...scopes: readonly string[]): Promise<string> {
    for (const end = Date.now() + START_MS; ; await sleep(100)) {
      try {
        return (await this.post("/v1/keys", { name: "shop", scopes })).key ?? "";
      } catch (error) {
        if (Date.now() > end) throw error;
      }
    }
  }

  /** Makes a client of this node, which `stop` closes. */
  client(options: Partial<ConnectOptions>): Folkmoot {
    const client = Folkmoot.connect({ urls: [this.url], token: "", WebSocket: this.WebSocket, ...options });
    this.#clients.push(client);
    return client;
  }

  /** Connects the user `subject`. */
  async connect(subject: string): Promise<Folkmoot> {
    const client = this.client({ token: await this.token(subject) });
    await client.ready;
    return client;
  }

  /** Creates an open group and returns its id. */
  async createGroup(name: string, owner: string): Promise<string> {
    return (await this.post("/v1/groups", { name, owner, nick: owner, open: true })).group ?? "";
  }

  async stop(): Promise<void> {
    for (const client of this.#clients) client.close();
    if (this.#process.exitCode === null) {
      const ended = new Promise((resolve) => this.#process.once("exit", resolve));
      this.#process.kill("SIGTERM");
      await ended;
    }
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

/** Returns the id of a connected user. */
export const idOf = (client: Folkmoot): string => userIdText(client.welcome!.user);
