/** Reads files from the CDN that a node offers. The CDN gets no credentials, and nothing that it sends is trusted. */
import type { Offer } from "./cdn_part.ts";
import { FolkmootError, LocalCode } from "./errors.ts";
import { CDN_PAUSE_MS } from "./limits.ts";
import { type MediaAccess, type MediaResponse, mediaRequest } from "./media_http.ts";
import type { FileData, Signal } from "./platform/platform.ts";
import { transferRequest } from "./transfers.ts";

const OFFER_TYPE = "application/vnd.folkmoot.cdn+json";
const ACCEPT = `${OFFER_TYPE}, */*`;

async function offerIn(answer: MediaResponse): Promise<Offer | undefined> {
  if (answer.header("content-type") !== OFFER_TYPE) return undefined;
  return JSON.parse(await (answer.file as Blob).text()) as Offer;
}

/** Downloads files, from the CDN where possible. All groups of a client share one instance. */
export class Downloads {
  readonly #access: MediaAccess;
  #pausedUntil = 0;

  constructor(access: MediaAccess) {
    this.#access = access;
  }

  /**
   * Whether the CDN can be used now. It cannot for a while after a failure, on pages without TLS, which cannot hash, or
   * in React Native, which cannot make a `Blob` of bytes.
   */
  #takesOffers(): boolean {
    const canCheck = globalThis.crypto?.subtle !== undefined && globalThis.navigator?.product !== "ReactNative";
    return canCheck && Date.now() >= this.#pausedUntil;
  }

  /** Reads a whole file. Any part that the CDN fails to deliver comes from the node. */
  async read(path: string, signal: Signal | undefined): Promise<FileData> {
    const parts: Blob[] = [];
    let done = 0;
    for (;;) {
      const takesOffer = this.#takesOffers();
      const headers: Record<string, string> = takesOffer ? { accept: ACCEPT } : {};
      if (done > 0) headers.range = `bytes=${done}-`;
      const answer = await transferRequest(this.#access, path, { method: "GET", headers, signal });
      const offer = await offerIn(answer);
      if (offer === undefined) {
        const file = answer.file as Blob;
        return answer.status === 206 ? new Blob([...parts, file], { type: file.type }) : file;
      }
      if (!takesOffer || offer.hashes.length === 0) {
        throw new FolkmootError(LocalCode.Protocol, "http", "the node sent an unusable offer for a file", false);
      }
      for (const hash of offer.hashes) {
        const part = await this.#part(offer, done, hash, signal);
        if (part === undefined) break;
        parts.push(part);
        done += part.size;
      }
      if (done >= offer.size) return new Blob(parts, { type: offer.type });
    }
  }

  /** Returns the URL of a file at the CDN, if the first part there has the expected hash. */
  async address(path: string): Promise<string | undefined> {
    if (!this.#takesOffers()) return undefined;
    // A node that makes no offer sends only one byte.
    const headers = { accept: ACCEPT, range: "bytes=0-0" };
    const offer = await offerIn(await mediaRequest(this.#access, path, { method: "GET", headers }));
    if (offer === undefined) return undefined;
    return (await this.#part(offer, 0, offer.hashes[0] ?? "")) === undefined ? undefined : offer.url;
  }

  async #part(offer: Offer, from: number, hash: string, signal?: Signal): Promise<Blob | undefined> {
    try {
      const { fetchPart } = await import("./cdn_part.ts");
      return await fetchPart(offer, from, hash, signal);
    } catch {
      if (signal?.aborted !== true) this.#pausedUntil = Date.now() + CDN_PAUSE_MS;
      return undefined;
    }
  }
}
