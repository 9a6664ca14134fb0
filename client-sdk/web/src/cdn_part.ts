/** Fetches and checks one part of a file. Only clients of a node with a CDN load this. */
import type { Signal } from "./platform/platform.ts";

/** How long a CDN may take for one part of a file. Then the node sends the rest. */
export const CDN_PART_MS = 10_000;

export interface Offer {
  readonly url: string;
  readonly type: string;
  readonly size: number;
  /** The size of a part in bytes. Each hash covers one part. */
  readonly part: number;
  /** The SHA-256 hashes of the next parts of the file, in order. */
  readonly hashes: readonly string[];
}

/**
 * Fetches the part that begins at the offset `from`. Rejects if it does not arrive in time, or does not match `hash`.
 */
export async function fetchPart(offer: Offer, from: number, hash: string, signal?: Signal): Promise<Blob> {
  const request = new AbortController();
  const abort = (): void => request.abort();
  const timer = setTimeout(abort, CDN_PART_MS);
  signal?.addEventListener("abort", abort);
  if (signal?.aborted === true) abort();
  try {
    return await checkedPart(offer, from, hash, request.signal);
  } finally {
    abort();
    clearTimeout(timer);
    signal?.removeEventListener("abort", abort);
  }
}

async function checkedPart(offer: Offer, from: number, hash: string, signal: AbortSignal): Promise<Blob> {
  const bytes = new Uint8Array(Math.min(offer.part, offer.size - from));
  const response = await fetch(offer.url, {
    headers: { range: `bytes=${from}-${from + bytes.length - 1}` },
    credentials: "omit",
    referrerPolicy: "no-referrer",
    redirect: "error",
    cache: "no-store",
    signal,
  });
  if (!response.ok || response.body === null) throw new Error(`the CDN answered with status ${response.status}`);
  const reader = response.body.getReader();
  let length = 0;
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    // Throws if the CDN sends too much.
    bytes.set(chunk.value, length);
    length += chunk.value.length;
  }
  const found = btoa(String.fromCharCode(...new Uint8Array(await crypto.subtle.digest("SHA-256", bytes))));
  if (found !== `${hash.replace(/-/g, "+").replace(/_/g, "/")}=`) throw new Error("the CDN sent other bytes");
  return new Blob([bytes]);
}
