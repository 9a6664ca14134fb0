/** Which nodes a client tries, and how it finds the nearest one if the application names only the cluster. */
import { create } from "@bufbuild/protobuf";
import { RoundTripSchema, type EdgeInfo, type Edges, type RoundTrip } from "./gen/folkmoot/v1/client_pb.ts";
import { CONNECT_DEADLINE_MS, DEFAULT_PORT, LOOK_SPREAD_MS, STAY_MS } from "./limits.ts";
import type { Platform } from "./platform/platform.ts";
import type { Session, SocketConstructor } from "./session.ts";

/** The name of a cluster, or a function that returns the address of a node, or of any node if there is no argument. */
export type ClusterName = string | ((edge?: EdgeInfo) => string);

/** Round trips until a WebSocket is open: for TCP, for TLS and for the upgrade. */
const OPEN_ROUND_TRIPS = 3;
/** Measurements of each node. The shortest one counts, because a busy device makes the others longer. */
const MEASUREMENTS = 3;

/** The addresses that a client tries, in their order. */
export class EdgeList {
  /** Whether nodes recommend others to this client. */
  readonly follows: boolean;
  /** When the client has last left a node because it was silent. */
  leftSilentAt: number = -Infinity;
  readonly #configured: readonly string[];
  /** Returns the address of a node, or of any node without an argument. */
  readonly url: (edge?: EdgeInfo) => string;
  readonly #key: string | undefined;
  readonly #platform: Platform;
  #order: string[];

  constructor(urls: readonly string[], cluster: ClusterName | undefined, platform: Platform) {
    this.#platform = platform;
    this.follows = cluster !== undefined;
    this.url = typeof cluster === "function" ? cluster : (edge) => `wss://${edge?.address ?? withPort(cluster ?? "")}/v1/ws`;
    this.#key = typeof cluster === "string" ? `folkmoot edges of ${cluster}` : undefined;
    this.#configured = this.follows ? [this.url(), ...urls] : urls;
    if (this.#configured.length === 0) throw new TypeError("name the `cluster`, or at least one address in `urls`");
    this.#order = this.#with(this.#key === undefined ? [] : recall(platform, this.#key));
  }

  /** The address to try next. */
  get first(): string {
    return this.#order[0] as string;
  }

  /** All addresses, in their order. */
  get all(): readonly string[] {
    return this.#order;
  }

  /** Tries another address next. */
  firstFailed(): void {
    this.#order.push(this.#order.shift() as string);
  }

  /** Tries these nodes first from now on, and after a restart of the application. */
  recommend(edges: readonly EdgeInfo[]): void {
    if (!this.follows || edges.length === 0) return;
    const urls = edges.map((edge) => this.url(edge));
    this.#order = this.#with(urls);
    if (this.#key !== undefined) remember(this.#platform, this.#key, urls);
  }

  #with(first: string[]): string[] {
    return [...new Set([...first, ...this.#configured])];
  }
}

/** Keeps a list for later visits, if the platform can. */
function remember(platform: Platform, key: string, list: readonly string[]): void {
  try {
    platform.values?.setItem(key, JSON.stringify(list));
  } catch {
    // The user or the system forbids it, or there is no space.
  }
}

/** Returns the list that `remember` kept, or an empty one. */
function recall(platform: Platform, key: string): string[] {
  try {
    const list: unknown = JSON.parse(platform.values?.getItem(key) ?? "[]");
    return Array.isArray(list) ? list.filter((item) => typeof item === "string") : [];
  } catch {
    return [];
  }
}

function withPort(name: string): string {
  return /:\d+$/.test(name) ? name : `${name}:${DEFAULT_PORT}`;
}

/** Looks for nearer nodes. */
export class EdgeFinder {
  readonly #list: EdgeList;
  readonly #random: () => number;
  readonly #found: (edges: readonly EdgeInfo[]) => void;
  /** What this client measured last, for the next node that asks. */
  #roundTrips: { taken: number; values: RoundTrip[] } = { taken: 0, values: [] };
  /** Until this time, the client follows no recommendation. Nodes that contradict each other do not send it to and fro. */
  #staysUntil = 0;
  #look: () => void = () => {};

  /** `found` receives the recommended nodes, the best one first. */
  constructor(list: EdgeList, random: () => number, found: (edges: readonly EdgeInfo[]) => void) {
    this.#list = list;
    this.#random = random;
    this.#found = found;
  }

  /** Looks again now, because the device may be in another network. There, another node may be nearer. */
  look(): void {
    this.#roundTrips.taken = 0;
    this.#staysUntil = 0;
    this.#look();
  }

  /** Resolves with the address of a nearer node if there is one. Otherwise it stays pending. */
  async nearer(session: Session, Socket: SocketConstructor): Promise<string> {
    const { node } = session.welcome;
    let edges = session.welcome.edges;
    let measured = false;
    while (edges !== undefined && session.alive) {
      this.#list.recommend(edges.edges);
      this.#found(edges.edges);
      if (edges.measure && !measured && Date.now() < this.#roundTrips.taken + STAY_MS) {
        measured = true;
        edges = await find(session, this.#roundTrips.values);
        continue;
      }
      // The clients of a node that has failed arrive at others together. They do not look at the same moment.
      await session.pause(this.#random() * LOOK_SPREAD_MS);
      const first = edges.edges[0];
      if (edges.measure && !measured) {
        measured = true;
        edges = await this.#report(session, edges, Socket);
      } else if (first !== undefined && first.node !== node && Date.now() >= this.#staysUntil) {
        this.#staysUntil = Date.now() + STAY_MS;
        return this.#list.url(first);
      } else {
        await session.pause(STAY_MS, new Promise((resolve) => (this.#look = resolve)));
        measured = false;
        edges = await find(session, []);
      }
    }
    return new Promise(() => {});
  }

  async #report(session: Session, edges: Edges, Socket: SocketConstructor): Promise<Edges | undefined> {
    const { node } = session.welcome;
    const values: RoundTrip[] = [];
    const measure = (edge: number, time: () => Promise<number>) => shortest(session, edge, time).then((value) => values.push(value), () => {});
    await measure(node, async () => {
      const start = performance.now();
      await session.request({ case: "ping", value: {} }, "pong");
      return performance.now() - start;
    });
    // One after the other: a browser opens one WebSocket to an address at a time. Behind one proxy, a near node
    // would otherwise wait for a distant one, and seem even further away.
    for (const edge of edges.edges) {
      if (edge.node !== node) await measure(edge.node, () => timeToOpen(Socket, this.#list.url(edge)));
    }
    if (session.alive) this.#roundTrips = { taken: Date.now(), values }; // otherwise some are missing
    return find(session, values);
  }
}

/** Rejects when the session ends: the app may be asleep now. */
async function shortest(session: Session, node: number, measure: () => Promise<number>): Promise<RoundTrip> {
  let ms = Infinity;
  for (let turn = 0; turn < MEASUREMENTS; turn++) {
    if (!session.alive) throw await session.ended;
    ms = Math.min(ms, await measure());
  }
  return create(RoundTripSchema, { node, ms: Math.max(1, Math.round(ms)) });
}

/** Asks for the best nodes. */
async function find(session: Session, roundTrips: RoundTrip[]): Promise<Edges | undefined> {
  return session.request({ case: "findEdges", value: { roundTrips } }, "edges").catch(() => undefined);
}

/** Opens a connection and closes it again. Returns the milliseconds of one round trip. */
async function timeToOpen(Socket: SocketConstructor, url: string): Promise<number> {
  const start = performance.now();
  const socket = new Socket(url);
  let timer: ReturnType<typeof setTimeout> | undefined;
  try {
    return await new Promise((resolve, reject) => {
      timer = setTimeout(reject, CONNECT_DEADLINE_MS);
      socket.onopen = () => resolve((performance.now() - start) / OPEN_ROUND_TRIPS);
      socket.onclose = socket.onerror = reject;
    });
  } finally {
    clearTimeout(timer);
    socket.close();
  }
}
