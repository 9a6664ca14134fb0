/** The nodes, servers and folders of one scene. Scenes share none of them, and so run at the same time. */
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import type { Folkmoot } from "../../src/client.ts";
import { idOf, RealNode } from "../support/real_node.ts";
import { Api, type Scene } from "./api.ts";
import { Placeholders } from "./placeholders.ts";
import type { Recording } from "./recording.ts";

/** With one shard, random ids decide nothing. Without a reserve, a full disk does not. */
const FLAGS = ["--shards=1", "--reserve-mb=0", "--acme=off", "--admin-login=off", "--outgoing-networks=127.0.0.1"];

export class Stage implements Scene {
  readonly name: string;
  readonly recording: Recording;
  readonly placeholders = new Placeholders();
  patienceMs = 30_000;
  readonly #endings: (() => unknown)[] = [];

  constructor(name: string, recording: Recording) {
    this.name = name;
    this.recording = recording;
  }

  /** Starts a node. Returns it with the API of its admin port. */
  async start(options: Parameters<typeof RealNode.start>[0] = {}): Promise<[RealNode, Api]> {
    const node = await RealNode.start({ ...options, flags: [...FLAGS, ...(options.flags ?? [])] });
    const api = this.adopt(node);
    const { paths } = await api.wait("/openapi.json");
    for (const [route, methods] of Object.entries<object>(paths)) {
      for (const method of Object.keys(methods)) this.recording.routes.add(`${method.toUpperCase()} ${route}`);
    }
    // A new cluster refuses newer features until it knows that all nodes have them.
    if (options.join === undefined) await api.prepare("/new-people", { hours: 0 });
    return [node, api];
  }

  /** Stops this node at the end. Returns the API of its admin port. */
  adopt(node: RealNode): Api {
    this.#endings.push(() => node.stop());
    return new Api(this, `http://${node.admin}/v1`);
  }

  /** A caller on the clients' port, which keeps its cookie. */
  caller(node: RealNode, base: "/v1" | "/admin/v1", key?: string): Api {
    return new Api(this, `http://${node.local}${base}`, key === undefined ? {} : { authorization: `Bearer ${key}` });
  }

  /** Connects a user, without TLS so that uploads work. Answers show the id as `<name>`. */
  async connect(node: RealNode, name: string, token?: string): Promise<Folkmoot> {
    const client = node.client({ urls: [`ws://${node.local}/v1/ws`], token: token ?? (await node.token(name)) });
    await client.ready;
    this.placeholders.name(idOf(client), name);
    return client;
  }

  /** Starts a server on loopback, and returns its origin. */
  async serve(listener: RequestListener): Promise<string> {
    const server = createServer(listener).listen(0, "127.0.0.1");
    // Closing an idle connection can cross a node's next request, and the node would report that as the error.
    server.keepAliveTimeout = 0;
    await once(server, "listening");
    this.#endings.push(() => server.close().closeAllConnections());
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  folder(): string {
    const folder = mkdtempSync(path.join(tmpdir(), "folkmoot-answers-"));
    this.#endings.push(() => rmSync(folder, { recursive: true, force: true }));
    this.placeholders.name(folder, "folder");
    return folder;
  }

  async close(): Promise<void> {
    for (const end of this.#endings.reverse()) await end();
  }
}
