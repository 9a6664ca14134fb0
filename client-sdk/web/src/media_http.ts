/** Requests to the media service of a node. */
import { FolkmootError, LocalCode, asError, disconnected } from "./errors.ts";
import type { Error as WireError } from "./gen/folkmoot/v1/client_pb.ts";
import type { FileData, Signal } from "./platform/platform.ts";

/** What the requests need of the client. */
export interface MediaAccess {
  /** Address of the media service at the current node; undefined while disconnected. */
  base(): string | undefined;
  /** Returns the user's token; a new one if `renew` is true. */
  token(renew: boolean): Promise<string>;
  random(): number;
}

export interface MediaRequest {
  readonly method: string;
  readonly headers?: Record<string, string>;
  readonly body?: FileData | string;
  readonly signal?: Signal | undefined;
  /** Resolves with the answer that there is no such thing, instead of rejecting. */
  readonly mayMiss?: boolean;
  /** Resolves with the answer that the body is too large, instead of rejecting. */
  readonly mayBeTooLarge?: boolean;
  /** Called with the number of bytes that were sent. Without `XMLHttpRequest`, only at the end. */
  readonly progress?: (sent: number) => void;
}

export interface MediaResponse {
  readonly status: number;
  header(name: string): string | null;
  /** The answer to a successful GET. */
  readonly file?: FileData;
  /** All other answers. They are not files, because a `Blob` of React Native has no `text`. */
  readonly text: string;
}

/** Returns the address of the media service at the node with this WebSocket. */
export function mediaBase(url: string): string {
  const http = url.replace(/^ws/, "http");
  // The `URL` of React Native cannot resolve a path against another address.
  return /\/v1\/ws$/.test(http) ? http.replace(/\/v1\/ws$/, "/v1/media") : `${new URL(http).origin}/v1/media`;
}

/** Sends a request with the user's token. Rejects with a FolkmootError if the answer is an error. */
export async function mediaRequest(access: MediaAccess, path: string, request: MediaRequest): Promise<MediaResponse> {
  for (let renew = false; ; renew = true) {
    const base = access.base();
    if (base === undefined) throw disconnected("not connected now");
    const headers = { authorization: `Bearer ${await access.token(renew)}`, ...request.headers };
    const send = request.progress !== undefined && "XMLHttpRequest" in globalThis ? sendWithProgress : fetchAll;
    const response = await send(base + path, { ...request, headers });
    if (response.status < 400 || (response.status === 404 && request.mayMiss === true)) return response;
    if (response.status === 413 && request.mayBeTooLarge === true) return response;
    if (response.status === 401 && !renew) continue;
    throw errorOf(response);
  }
}

async function fetchAll(url: string, { method, headers, body, signal, progress }: MediaRequest): Promise<MediaResponse> {
  try {
    const response = await fetch(url, { method, headers: headers ?? {}, body: body ?? null, signal: signal ?? null, cache: "no-store" });
    const content = response.ok && method === "GET" ? { file: await response.blob(), text: "" } : { text: await response.text() };
    if (response.ok && body instanceof Blob) progress?.(body.size);
    return { status: response.status, header: (name) => response.headers.get(name), ...content };
  } catch (error) {
    throw disconnected(asError(error).message);
  }
}

/** Only `XMLHttpRequest` tells how much was sent. */
function sendWithProgress(url: string, { method, headers, body, signal, progress }: MediaRequest): Promise<MediaResponse> {
  return new Promise((resolve, reject) => {
    const request = new XMLHttpRequest();
    const abort = () => request.abort();
    request.open(method, url);
    for (const [name, value] of Object.entries(headers ?? {})) request.setRequestHeader(name, value);
    request.upload.onprogress = ({ loaded }) => progress?.(loaded);
    request.onload = () => {
      resolve({ status: request.status, header: (name) => request.getResponseHeader(name), text: request.responseText });
    };
    request.onerror = request.onabort = () => reject(disconnected("the connection broke"));
    request.onloadend = () => signal?.removeEventListener("abort", abort);
    signal?.addEventListener("abort", abort);
    if (signal?.aborted === true) return reject(disconnected("aborted"));
    request.send(body ?? null);
  });
}

function errorOf({ status, text }: MediaResponse): FolkmootError {
  try {
    const error = JSON.parse(text) as Omit<WireError, "retryAfterMs"> & { retry_after_ms?: number };
    if (typeof error.code === "number") {
      // After a conflict, the client asks where to continue.
      const temporary = error.temporary || status === 409;
      return new FolkmootError(error.code, error.name, error.message, temporary, error.retry_after_ms ?? 0);
    }
  } catch {
    // A proxy answered, not the node.
  }
  return new FolkmootError(LocalCode.Protocol, "http", `the server answered with status ${status}`, status >= 500);
}
