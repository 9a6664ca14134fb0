/** Calls the admin API as one caller, and records the answers. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import type { Json } from "./json.ts";
import type { Placeholders } from "./placeholders.ts";
import type { Recording } from "./recording.ts";

/** Longest wait for a condition, in milliseconds. */
const WAIT_MS = 60_000;
const POLL_MS = 50;

export interface Scene {
  readonly name: string;
  readonly recording: Recording;
  readonly placeholders: Placeholders;
  /** How much longer the reads of this scene may be repeated because they contradict the recording. */
  patienceMs: number;
}

export interface Options {
  /** Tells several calls of a route in one scene apart. */
  readonly label?: string;
  /** The expected status. Default: 200. */
  readonly status?: number;
  /** Repeats the request until this holds for the answer. */
  readonly until?: (body: Json) => unknown;
  /** Further fields whose values differ between runs. */
  readonly volatile?: readonly string[];
  /** The part of the answer that is recorded. It gets the answer with its placeholders. */
  readonly part?: (body: Json) => Json;
}

interface Answer {
  readonly status: number;
  readonly type: string | null;
  /** The bytes, unless it is JSON. */
  readonly body: Json;
}

export class Api {
  readonly #scene: Scene;
  readonly #base: string;
  readonly #headers: Record<string, string>;

  constructor(scene: Scene, base: string, headers: Record<string, string> = {}) {
    this.#scene = scene;
    this.#base = base;
    this.#headers = headers;
  }

  get(path: string, options: Options = {}): Promise<Json> {
    return this.#record("GET", path, undefined, options);
  }

  post(path: string, body: object = {}, options: Options = {}): Promise<Json> {
    return this.#record("POST", path, body, options);
  }

  /** Reads until the condition holds, and records nothing. */
  async wait(path: string, until: (body: Json) => unknown = () => true): Promise<Json> {
    return (await this.#ask("GET", path, undefined, { until })).body;
  }

  /** Makes a request that only prepares others, and records nothing. */
  async prepare(path: string, body: object = {}): Promise<Json> {
    return (await this.#ask("POST", path, body, {})).body;
  }

  async #record(method: string, path: string, body: object | undefined, options: Options): Promise<Json> {
    const scene = this.#scene;
    const route = scene.recording.routeOf(method, path);
    const name = `${route} (${[scene.name, options.label].filter(Boolean).join(", ")})`;
    for (;;) {
      const began = Date.now();
      const answer = await this.#ask(method, path, body, options);
      const shown = this.#shown(answer, options);
      // Lists, indexes and copies follow a change a moment later.
      if (method !== "GET" || scene.patienceMs <= 0 || !scene.recording.contradicts(name, shown)) {
        scene.recording.add(route, name, shown);
        return answer.body;
      }
      await sleep(POLL_MS);
      scene.patienceMs -= Date.now() - began;
    }
  }

  #shown({ status, type, body }: Answer, { part = (all) => all, volatile = [] }: Options): Json {
    if (!Buffer.isBuffer(body)) return { status, body: part(this.#scene.placeholders.apply(body, volatile)) };
    return type === "application/zip" ? { status, type } : { status, type, text: body.toString() };
  }

  async #ask(method: string, path: string, body: object | undefined, options: Options): Promise<Answer> {
    const { status = 200, until } = options;
    for (const end = Date.now() + WAIT_MS; ; await sleep(POLL_MS)) {
      const answer = await this.#send(method, path, body);
      if (answer.status === status && (until === undefined || until(answer.body))) return answer;
      const mayChange = until !== undefined || answer.body.error?.temporary === true;
      const text = Buffer.isBuffer(answer.body) ? answer.body : JSON.stringify(answer.body);
      assert.ok(mayChange && Date.now() < end, `${method} ${path} answers ${answer.status} ${text}`);
    }
  }

  async #send(method: string, path: string, body: object | undefined): Promise<Answer> {
    const isFile = Buffer.isBuffer(body);
    const response = await fetch(`${this.#base}${path}`, {
      method,
      headers: { "content-type": isFile ? "application/zip" : "application/json", ...this.#headers },
      body: isFile ? new Uint8Array(body) : JSON.stringify(body),
    });
    const [cookie] = response.headers.get("set-cookie")?.split(";") ?? [];
    if (cookie !== undefined) this.#headers.cookie = cookie;
    const [type, bytes] = [response.headers.get("content-type"), Buffer.from(await response.arrayBuffer())];
    return { status: response.status, type, body: type === "application/json" ? JSON.parse(bytes.toString()) : bytes };
  }
}
