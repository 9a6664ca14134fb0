/**
 * The carriers beside the WebSocket, each with the interface of a WebSocket. Their messages travel in a stream of bytes:
 * each has its length (4 bytes) before it. An empty one is a ping. The highest bit of the length marks the last one,
 * which has the code (2 bytes) and the reason of a close frame.
 */
import { concatBytes } from "@noble/hashes/utils.js";
import { FolkmootError, LocalCode, asError } from "./errors.ts";
import { FRAME_MAX, HTTP_STREAM_MS } from "./limits.ts";
import type { Socket, SocketConstructor } from "./session.ts";

/** How a client can reach a node: `http` is for networks that block all others, and slower. */
export type Carrier = "websocket" | "webtransport" | "http";

const CLOSE = 0x8000_0000;
/** Close code of a connection that broke. */
const BROKEN = 1006;

/** A connection over two streams of bytes. */
abstract class ByteSocket implements Socket {
  binaryType = "arraybuffer";
  onopen: ((event: never) => void) | null = null;
  onmessage: ((event: never) => void) | null = null;
  onclose: ((event: never) => void) | null = null;
  onerror: ((event: never) => void) | null = null;
  #rest: Uint8Array = new Uint8Array();
  #ended = false;

  constructor() {
    // The caller sets the handlers after the constructor.
    queueMicrotask(() => void this.run().then(
      () => this.end(BROKEN, "the server ended the connection"),
      (error: unknown) => this.end(BROKEN, asError(error).message),
    ));
  }

  /** Connects, and passes on what arrives until the end. */
  protected abstract run(): Promise<void>;
  protected abstract write(bytes: Uint8Array): void;
  protected abstract disconnect(): void;

  protected get ended(): boolean {
    return this.#ended;
  }

  protected opened(): void {
    this.onopen?.(undefined as never);
  }

  protected receive(chunk: Uint8Array): void {
    let bytes = this.#rest.length === 0 ? chunk : concatBytes(this.#rest, chunk);
    while (!this.#ended && bytes.length >= 4) {
      const view = new DataView(bytes.buffer, bytes.byteOffset);
      const size = view.getUint32(0);
      const length = size % CLOSE;
      if (length > 2 * FRAME_MAX) throw new TypeError(`the server announced a message of ${length} bytes`);
      if (bytes.length < 4 + length) break;
      const message = bytes.slice(4, 4 + length);
      bytes = bytes.subarray(4 + length);
      if (size >= CLOSE) this.end(view.getUint16(4), new TextDecoder().decode(message.subarray(2)));
      else if (length > 0) this.message(message);
    }
    this.#rest = bytes;
  }

  protected message(message: Uint8Array): void {
    this.onmessage?.({ data: message.buffer } as never);
  }

  protected async receiveAll(stream: ReadableStream<Uint8Array>, afterChunk?: () => void): Promise<void> {
    const reader = stream.getReader();
    for (;;) {
      const { value, done } = await reader.read();
      if (done || this.#ended) return;
      this.receive(value);
      afterChunk?.();
    }
  }

  protected end(code: number, reason: string): void {
    if (this.#ended) return;
    this.#ended = true;
    this.disconnect();
    this.onclose?.({ code, reason } as never);
  }

  send(data: Uint8Array): void {
    const bytes = new Uint8Array(4 + data.length);
    new DataView(bytes.buffer).setUint32(0, data.length);
    bytes.set(data, 4);
    this.write(bytes);
  }

  close(): void {
    this.end(1000, "");
  }
}

/** Derives the address of another carrier from that of the WebSocket. */
const httpUrl = (webSocketUrl: string, path: string): string => webSocketUrl.replace(/^ws/, "http").replace(/\/v1\/ws$/, path);

class WebTransportSocket extends ByteSocket {
  readonly #transport: WebTransport;
  #writer: WritableStreamDefaultWriter<Uint8Array> | undefined;

  constructor(url: string) {
    super();
    this.#transport = new WebTransport(httpUrl(url, "/v1/wt"));
  }

  protected async run(): Promise<void> {
    await this.#transport.ready;
    const { readable, writable } = await this.#transport.createBidirectionalStream();
    this.#writer = writable.getWriter();
    this.opened();
    await this.receiveAll(readable);
  }

  protected write(bytes: Uint8Array): void {
    // If it fails, the reader notices the end too.
    this.#writer?.write(bytes).catch(() => {});
  }

  protected disconnect(): void {
    const close = () => {
      try {
        this.#transport.close();
      } catch {
        // it is already closed
      }
    };
    // Closing the transport discards what is not sent yet.
    if (this.#writer === undefined) close();
    else this.#writer.close().then(close, close);
  }
}

/** Sends each message in a request. One long response brings the answers, or many short ones if a proxy holds it back. */
class HttpSocket extends ByteSocket {
  readonly #url: string;
  readonly #abort = new AbortController();
  /** Address of the session, which the server tells first. */
  #session: string | undefined;
  #queue: Uint8Array[] = [];
  #sending = false;

  constructor(url: string) {
    super();
    this.#url = httpUrl(url, "/v1/stream");
  }

  protected async run(): Promise<void> {
    const held = new AbortController();
    const stop = () => held.abort();
    this.#abort.signal.addEventListener("abort", stop);
    const timer = setTimeout(stop, HTTP_STREAM_MS);
    try {
      const response = await this.#fetch("", { method: "POST", signal: held.signal });
      return await this.receiveAll(response.body as ReadableStream<Uint8Array>, () => this.#session !== undefined && clearTimeout(timer));
    } catch (error) {
      if (this.#session !== undefined || !held.signal.aborted || this.ended) throw error;
    } finally {
      clearTimeout(timer);
    }
    await this.#poll();
  }

  async #poll(): Promise<void> {
    const { signal } = this.#abort;
    const bytes = async (response: Response) => new Uint8Array(await response.arrayBuffer());
    this.receive(await bytes(await this.#fetch("?poll", { method: "POST", signal })));
    while (!this.ended) this.receive(await bytes(await this.#fetch(`/${this.#session}`, { signal })));
  }

  async #fetch(path: string, options: RequestInit): Promise<Response> {
    const response = await fetch(this.#url + path, { ...options, cache: "no-store" }).catch((error: unknown) => {
      // Node says only "fetch failed", and has the reason in `cause`.
      const { cause } = error as Error;
      throw cause instanceof Error && cause.message !== "" ? cause : error;
    });
    if (!response.ok) throw new Error(`${response.status} ${response.statusText}`.trim());
    return response;
  }

  protected override message(message: Uint8Array): void {
    if (this.#session !== undefined) return super.message(message);
    this.#session = new TextDecoder().decode(message);
    this.opened();
  }

  protected write(bytes: Uint8Array): void {
    this.#queue.push(bytes);
    if (!this.#sending) void this.#send();
  }

  async #send(): Promise<void> {
    this.#sending = true;
    try {
      while (this.#queue.length > 0) {
        // The server refuses a body that is larger than the largest message.
        let [count, size] = [1, this.#queue[0]?.length ?? 0];
        while (count < this.#queue.length && (size += this.#queue[count]?.length ?? 0) <= FRAME_MAX) count++;
        const body = concatBytes(...this.#queue.splice(0, count));
        // `keepalive` delivers the last message of a page that is closed, but only if it is small.
        await this.#fetch(`/${this.#session}`, { method: "POST", body: body as BodyInit, keepalive: size < 10_000 });
      }
    } catch (error) {
      this.end(BROKEN, asError(error).message);
    } finally {
      this.#sending = false;
    }
  }

  protected disconnect(): void {
    this.#abort.abort();
  }
}

/** Returns the classes for connections, the preferred one first. */
export async function carrierSockets(carriers: readonly Carrier[], webSocket: () => Promise<SocketConstructor>): Promise<SocketConstructor[]> {
  const available: Record<Carrier, SocketConstructor | undefined> = {
    websocket: carriers.includes("websocket") ? await webSocket() : undefined,
    webtransport: "WebTransport" in globalThis ? WebTransportSocket : undefined,
    http: HttpSocket,
  };
  const sockets = carriers.flatMap((carrier) => available[carrier] ?? []);
  if (sockets.length > 0) return sockets;
  throw new FolkmootError(LocalCode.Closed, "no_carrier", `this platform has none of the carriers ${carriers.join(", ")}`, false);
}
