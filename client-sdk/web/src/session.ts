/** One connection to a server: handshake, requests with deadlines, and heartbeats. */
import { create, fromBinary, toBinary, type MessageInitShape } from "@bufbuild/protobuf";
import { atMost } from "./backoff.ts";
import { chunks } from "./collections.ts";
import { Code, FolkmootError, asError, deadlineError, disconnected, noEncryption, protocolError } from "./errors.ts";
import {
  ClientFrameSchema, ServerFrameSchema, type ClientFrame, type EdgeInfo, type Hello, type ServerFrame, type Welcome,
} from "./gen/folkmoot/v1/client_pb.ts";
import { hlcMillis, isEncrypted } from "./ids.ts";
import { inflate } from "./inflate.ts";
import {
  ACTIVE_GROUPS_MAX, AWAY_RETRY_MS, CHECK_DEADLINE_MS, CLOCK_ERROR_MS, CONNECT_DEADLINE_MS, FRAME_MAX, HANDOVER_CHECK_MS, HANDOVER_MS,
  HEARTBEAT_MS, OPEN_REQUESTS, PATIENT_MS, PONG_DEADLINE_MS, REQUEST_DEADLINE_MS, UNANSWERED_MS, UNSENT_REQUESTS, REACH_DEADLINE_MS,
} from "./limits.ts";
import { refusalForVisitor } from "./visitor.ts";

/** The part of a WebSocket that this client uses. Those of browsers, of Node and of the package `ws` have it. */
export interface Socket {
  binaryType: string;
  onopen: ((event: never) => void) | null;
  /** The event has `data`. */
  onmessage: ((event: never) => void) | null;
  /** The event has `code` and `reason`. */
  onclose: ((event: never) => void) | null;
  onerror: ((event: never) => void) | null;
  send(data: Uint8Array): void;
  close(code?: number, reason?: string): void;
}
/** A WebSocket class, such as the browser's. */
export type SocketConstructor = new (url: string) => Socket;

/** Whether a node accepts a connection in time, over any of these carriers and at any of these addresses. Sends nothing. */
export async function reachesNode(Sockets: readonly SocketConstructor[], urls: readonly string[]): Promise<boolean> {
  const attempts = Sockets.flatMap((Socket) => urls.map((url) => opens(Socket, url).catch(() => false)));
  return (await Promise.all(attempts)).includes(true);
}

async function opens(WebSocket: SocketConstructor, url: string): Promise<boolean> {
  let isOpen = false;
  let socket: Socket | undefined;
  const attempt = new Promise<void>((resolve) => {
    const opening = (socket = new WebSocket(url));
    opening.onclose = opening.onerror = () => resolve();
    opening.onopen = () => {
      isOpen = true;
      resolve();
      opening.close(1000); // React Native on Android ignores `close` until the socket is open
    };
  });
  await atMost(REACH_DEADLINE_MS, attempt);
  if (!isOpen) socket?.close(1000);
  return isOpen;
}

/** One request of the protocol. */
export type Request = Exclude<ClientFrame["request"], { case: undefined }>;
/** The same, in which the fields that have their default may be missing. */
export type RequestShape = Exclude<MessageInitShape<typeof ClientFrameSchema>["request"], undefined | { case: undefined }>;
/** A message that the server sends without a request. */
export type PushBody = Exclude<ServerFrame["body"], { case: undefined }>;
/** The name of a reply. */
export type ReplyCase = PushBody["case"];
/** The reply of that name. */
export type Reply<K extends ReplyCase> = Extract<PushBody, { case: K }>["value"];

interface Open {
  /** Undefined: any reply, with its name. */
  readonly expect: ReplyCase | undefined;
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: FolkmootError) => void;
  readonly timer: ReturnType<typeof setTimeout>;
}

/** Returns the error of a close frame. Servers close with 4000 plus an error code, and the text `<code> <reason>`. */
export function closeError(close: number, text: string): FolkmootError {
  if (close < 4000 || close > 4999) return disconnected(text || `close code ${close}`);
  const [, number, reason = ""] = /^(\d+) ?(.*)$/s.exec(text) ?? [];
  const known = FolkmootError.of(number === undefined ? close - 4000 : Number(number));
  return new FolkmootError(known.code, known.name, reason || known.message, known.temporary);
}

/** Whether a connection broke and its socket did not tell why. */
export const isUnexplained = (error: unknown): boolean => asError(error).message === closeError(1006, "").message;

const PING: RequestShape = { case: "ping", value: {} };

/** Programs that send MarkRead themselves expect `ok`, also in a session with the feature "mark_pauses". */
const isReply = (name: ReplyCase | undefined, expect: ReplyCase): boolean => name === expect || (name === "marked" && expect === "ok");

/** Throws if the server has answered with something else. */
export function replyOf<K extends ReplyCase>(body: PushBody, expect: K): Reply<K> {
  if (!isReply(body.case, expect)) throw protocolError(`it answered with ${body.case} instead of ${expect}`);
  return body.value as Reply<K>;
}

/** Also recognizes buffers of another realm, such as those of the WebSocket of jsdom in Vitest. */
const isArrayBuffer = (data: unknown): data is ArrayBuffer =>
  Object.prototype.toString.call(data) === "[object ArrayBuffer]";

/** Whether a request names an encrypted conversation, or makes one. A service worker asks about a call without keys. */
export function isForEncrypted({ value, case: name }: Request): boolean {
  const { group, encrypted } = value as { group?: Uint8Array; encrypted?: boolean };
  return Boolean(encrypted) || (group !== undefined && isEncrypted(group) && name !== "getCall");
}

export interface SessionGate {
  /** Encrypts a request, sends it with `forward`, and opens its reply. Undefined: it needs none of this. */
  request(session: Session, request: Request): Promise<PushBody> | undefined;
}

export interface SessionHooks {
  /** Without it, no request for an encrypted conversation leaves. */
  readonly gate?: SessionGate | undefined;
  /** What the sessions of one client share. */
  readonly edges?: { leftSilentAt: number };
  /** Called for each message that the server sends without a request. */
  push(body: PushBody): void;
  /** Called before the handshake, so that the caller can end it. */
  opening?(session: Session): void;
}

export class Session {
  /** Resolves with the reason when the connection has ended. */
  readonly ended: Promise<FolkmootError>;
  readonly #socket: Socket;
  readonly #hooks: SessionHooks;
  readonly #open = new Map<bigint, Open>();
  /** The frames of those that wait until the server has answered others. */
  readonly #unsent = new Map<bigint, Uint8Array>();
  #nextId = 1n;
  #dead: FolkmootError | undefined;
  #finish!: (why: FolkmootError) => void;
  #welcome: Welcome | undefined;
  #stamp = 0n;
  /** Milliseconds that the clock of this device is behind. */
  #clockError = 0;
  #heartbeat: ReturnType<typeof setInterval> | undefined;
  #closing: FolkmootError | undefined;
  /** What has arrived behind an answer that is being inflated. */
  #waiting: (() => void)[] | undefined;
  /** What the server was told last. */
  #isAway = false;
  #awayRetry: ReturnType<typeof setTimeout> | undefined;
  #token = "";
  /** Number of frames that have arrived. */
  #received = 0;
  /** Set while the session watches whether its requests are answered. */
  #watching: ReturnType<typeof setTimeout> | undefined;
  /** The session that sends the further requests. */
  #successor: Session | undefined;
  /** The nodes to which the server sent this client when it ended the session. */
  others: readonly EdgeInfo[] = [];

  private constructor(socket: Socket, hooks: SessionHooks) {
    this.#socket = socket;
    this.#hooks = hooks;
    this.ended = new Promise((resolve) => (this.#finish = resolve));
    socket.binaryType = "arraybuffer";
    socket.onmessage = (event: { data: unknown }) => this.#inOrder(() => this.#receive(event.data));
    // A close event follows each error event. Only the package `ws` tells the reason in it; browsers and Node hide it.
    let reason = "";
    socket.onerror = (event: { message?: string }) => (reason = event.message ?? "");
    socket.onclose = (event: { code: number; reason: string }) =>
      this.#inOrder(() => this.#end(this.#closing ?? closeError(event.code, event.reason || reason)));
  }

  /** Connects and does the handshake. Rejects with a FolkmootError. */
  static async open(
    WebSocket: SocketConstructor, url: string, hello: () => Hello, hooks: SessionHooks, deadlineMs: number = CONNECT_DEADLINE_MS,
  ): Promise<Session> {
    let session: Session;
    try {
      session = new Session(new WebSocket(url), hooks);
    } catch (error) {
      throw disconnected(asError(error).message); // the URL is invalid
    }
    hooks.opening?.(session);
    const late = setTimeout(() => session.end(deadlineError()), deadlineMs);
    try {
      await new Promise<void>((resolve, reject) => {
        // React Native on Android ignores `close` until the socket is open.
        session.#socket.onopen = () => (session.alive ? resolve() : session.#socket.close(1000));
        void session.ended.then(reject);
      });
      const value = hello();
      session.#isAway = value.away;
      session.#token = value.token;
      const welcome = await session.request({ case: "hello", value }, "welcome");
      session.#welcome = welcome;
      session.#takeStamp(welcome.stamp);
      session.#beat(welcome.heartbeatMs || HEARTBEAT_MS);
      return session;
    } catch (error) {
      session.end(asError(error));
      throw asError(error);
    } finally {
      clearTimeout(late);
    }
  }

  /** The server's greeting. */
  get welcome(): Welcome {
    if (this.#welcome === undefined) throw new TypeError("the session has no Welcome yet");
    return this.#welcome;
  }
  /** The token of Hello. */
  get token(): string {
    return this.#token;
  }
  /** The latest stamp of the server: new client message ids begin with it. */
  get stamp(): bigint {
    return this.#stamp;
  }
  /** The time in milliseconds since 1970, also on a device with a wrong clock. */
  now(): number {
    return Date.now() + this.#clockError;
  }
  /** Whether the connection is still open. */
  get alive(): boolean {
    return this.#dead === undefined;
  }

  /** Waits for a time, for the end of the session or for `until`. */
  async pause(ms: number, until?: Promise<void>): Promise<void> {
    await atMost(ms, Promise.race([this.ended, until ?? this.ended]));
  }

  /**
   * Resolves with a session from `open` that can replace this one without a failed request: it sends the new ones, and
   * this one has its answers. Stays pending if this one ends first.
   */
  async replacement(open: () => Promise<Session | undefined>): Promise<Session> {
    while (this.alive) {
      const next = await open().catch(() => undefined);
      if (next === undefined) continue;
      if (this.alive && this.#successor === undefined) {
        this.#successor = next;
        for (let ms = 0; this.#open.size > 0 && ms < HANDOVER_MS; ms += HANDOVER_CHECK_MS) await this.pause(HANDOVER_CHECK_MS);
        if (this.alive) return next;
      }
      next.goodbye();
    }
    return new Promise(() => {});
  }

  /** Sends a request and waits for its reply. Rejects with a FolkmootError. */
  request<K extends ReplyCase>(shape: RequestShape, expect: K, deadlineMs?: number): Promise<Reply<K>> {
    const request = create(ClientFrameSchema, { request: shape }).request as Request;
    const gated = this.#hooks.gate?.request(this, request);
    if (gated !== undefined) return gated.then((body): unknown => replyOf(body, expect)) as Promise<Reply<K>>;
    if (isForEncrypted(request)) return Promise.reject(noEncryption());
    return this.#request(request, expect, deadlineMs) as Promise<Reply<K>>;
  }

  /** Sends a request that has passed the gate of this tab or another one. Resolves with its reply, whatever it is. Rejects with a FolkmootError. */
  forward(request: RequestShape): Promise<PushBody> {
    return this.#request(request, undefined) as Promise<PushBody>;
  }

  /** Sends a signal that gets no answer, not even an error. Only for a server with the feature "signals". */
  sendUnanswered(request: Extract<Request, { case: "sendSignal" }>): void {
    if (this.alive) this.#send(toBinary(ClientFrameSchema, create(ClientFrameSchema, { request })));
  }

  /** Tells the server not to send the entries of these groups any more. */
  async deactivate(groups: Uint8Array[]): Promise<void> {
    // All at once: a later request could undo the activation of a group that was opened again meanwhile.
    const requests = chunks(groups, ACTIVE_GROUPS_MAX).map((some) => this.request({ case: "deactivate", value: { groups: some } }, "ok"));
    // They fail only if the session ends, and the next session does not activate these groups.
    await Promise.all(requests).catch(() => {});
  }

  /** Tells the server whether the user has turned away, unless it knows this. */
  setAway(isAway: boolean): void {
    if (isAway === this.#isAway) return;
    this.#isAway = isAway;
    this.#reportAway();
  }

  #reportAway(): void {
    this.request({ case: "setAway", value: { away: this.#isAway } }, "ok").catch((error) => {
      if (!this.alive || !asError(error).temporary) return;
      clearTimeout(this.#awayRetry);
      this.#awayRetry = setTimeout(() => this.#reportAway(), AWAY_RETRY_MS);
    });
  }

  #request(request: RequestShape, expect: ReplyCase | undefined, deadlineMs = REQUEST_DEADLINE_MS): Promise<unknown> {
    if (this.#successor !== undefined && request !== PING) return this.#successor.#request(request, expect, deadlineMs);
    return new Promise((resolve, reject) => {
      if (this.#dead !== undefined) return reject(this.#dead);
      const refusal = this.#welcome?.visitor && refusalForVisitor(request.case);
      if (refusal) return reject(refusal);
      // A Ping that waits or fails would end a session that is only busy.
      const isPing = request.case === "ping";
      if (!isPing && this.#unsent.size >= UNSENT_REQUESTS) return reject(FolkmootError.of(Code.TooManyRequests));
      const id = this.#nextId++;
      const bytes = toBinary(ClientFrameSchema, create(ClientFrameSchema, { id, request }));
      if (bytes.length > (this.#welcome?.maxFrame || FRAME_MAX)) {
        return reject(FolkmootError.of(Code.FrameTooLarge));
      }
      const timer = setTimeout(() => {
        this.#forget(id);
        reject(deadlineError());
      }, deadlineMs);
      this.#open.set(id, { expect, resolve, reject, timer });
      if (isPing) this.#send(bytes);
      else this.#unsent.set(id, bytes);
      this.#sendUnsent();
      if (!isPing && this.#welcome !== undefined) this.#watch();
    });
  }

  /** Ends the session if nothing arrives while a request is open, not even a Pong. Any frame shows that the node works. */
  #watch(): void {
    const received = this.#received;
    const isSilent = (): boolean => received === this.#received && this.alive;
    this.#watching ??= setTimeout(async () => {
      if (this.#open.size > 0 && isSilent()) {
        const { edges = { leftSilentAt: -Infinity } } = this.#hooks;
        await this.#request(PING, "pong", Date.now() < edges.leftSilentAt + PATIENT_MS ? REQUEST_DEADLINE_MS : CHECK_DEADLINE_MS).catch(() => {});
        this.#watching = undefined;
        if (!isSilent()) return; // a request that waits for another node causes only one Ping
        edges.leftSilentAt = Date.now();
        return this.end(disconnected("the node does not answer"));
      }
      this.#watching = undefined;
      if (this.#open.size > 0) this.#watch();
    }, UNANSWERED_MS);
  }

  #forget(id: bigint): void {
    this.#open.delete(id);
    this.#unsent.delete(id);
    this.#sendUnsent();
  }

  #sendUnsent(): void {
    for (const [id, bytes] of this.#unsent) {
      if (this.#open.size - this.#unsent.size >= OPEN_REQUESTS) return;
      this.#unsent.delete(id);
      this.#send(bytes);
    }
  }

  /** Tells the server that the client disconnects, and ends the connection. */
  goodbye(): void {
    if (this.#dead === undefined) {
      const request: RequestShape = { case: "goodbye", value: {} };
      this.#send(toBinary(ClientFrameSchema, create(ClientFrameSchema, { id: this.#nextId++, request })));
    }
    this.end(disconnected("goodbye"));
  }

  /** Ends the connection. Open requests fail with `why`. */
  end(why: FolkmootError): void {
    this.#end(why);
    try {
      this.#socket.close(1000);
    } catch {
      // it is already closed
    }
  }

  #send(bytes: Uint8Array): void {
    try {
      this.#socket.send(bytes);
    } catch (error) {
      this.end(disconnected(asError(error).message));
    }
  }

  #end(why: FolkmootError): void {
    if (this.#dead !== undefined) return;
    this.#dead = why;
    clearInterval(this.#heartbeat);
    clearTimeout(this.#awayRetry);
    clearTimeout(this.#watching);
    for (const open of this.#open.values()) {
      clearTimeout(open.timer);
      open.reject(why);
    }
    this.#open.clear();
    this.#unsent.clear();
    this.#finish(why);
  }

  /** Checks whether the connection still works, without waiting for the next heartbeat. */
  check(): void {
    this.#ping(CHECK_DEADLINE_MS);
  }

  #takeStamp(stamp: bigint): void {
    if (stamp <= this.#stamp) return;
    this.#stamp = stamp;
    const error = hlcMillis(stamp) - Date.now();
    this.#clockError = Math.abs(error) > CLOCK_ERROR_MS ? error : 0;
  }

  #beat(every: number): void {
    // The end of the connection may have waited behind the Welcome.
    if (this.alive) this.#heartbeat = setInterval(() => this.#ping(PONG_DEADLINE_MS), every);
  }

  #ping(deadlineMs: number): void {
    this.#request(PING, "pong", deadlineMs).then(
      (pong) => this.#takeStamp((pong as Reply<"pong">).stamp),
      (error) => this.end(disconnected(asError(error).message)),
    );
  }

  #inOrder(step: () => void): void {
    if (this.#waiting === undefined) step();
    else this.#waiting.push(step);
  }

  #receive(data: unknown): void {
    if (this.#dead !== undefined) return;
    this.#received++;
    let frame: ServerFrame;
    try {
      if (!isArrayBuffer(data)) throw new TypeError("it sent a message that is not binary");
      frame = fromBinary(ServerFrameSchema, new Uint8Array(data));
    } catch (error) {
      return this.end(protocolError(asError(error).message));
    }
    if (frame.body.case === "deflated") void this.#inflate(frame.body.value);
    else this.#handle(frame);
  }

  async #inflate(deflated: Uint8Array): Promise<void> {
    const waiting: (() => void)[] = (this.#waiting = []);
    try {
      const frame = fromBinary(ServerFrameSchema, await inflate(deflated));
      if (this.alive) this.#handle(frame);
    } catch (error) {
      this.end(protocolError(asError(error).message));
    }
    this.#waiting = undefined;
    for (const step of waiting) this.#inOrder(step);
  }

  #handle(frame: ServerFrame): void {
    const body = frame.body;
    if (frame.id === 0n) return this.#push(body);
    const open = this.#open.get(frame.id);
    if (open === undefined) return; // its deadline has passed
    this.#forget(frame.id);
    clearTimeout(open.timer);
    if (body.case === "error") open.reject(FolkmootError.fromWire(body.value));
    else if (open.expect === undefined) open.resolve(body);
    else if (isReply(body.case, open.expect)) open.resolve(body.value);
    else open.reject(protocolError(`it answered with ${body.case ?? "nothing"} instead of ${open.expect}`));
  }

  #push(body: ServerFrame["body"]): void {
    switch (body.case) {
      case undefined:
        return; // a newer server can send more kinds
      case "closing":
        this.others = body.value.edges?.edges ?? [];
        this.#closing = new FolkmootError(
          body.value.code, FolkmootError.of(body.value.code).name, body.value.reason || "the edge is closing",
          FolkmootError.of(body.value.code).temporary, Number(body.value.retryAfterMs),
        );
        return;
      case "error":
        return this.end(FolkmootError.fromWire(body.value));
      default:
        this.#hooks.push(body);
    }
  }
}
