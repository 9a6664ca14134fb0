/** Pictures as addresses that the page can show. The device keeps previews for times without a connection. */
import { thumbHashToDataURL } from "thumbhash";
import type { Attachment, Media } from "../sdk.ts";

/** Previews in memory: more than fit on any screen. */
const OPEN_MOST = 300;
/** Previews on the device. Each has some 10 kB. */
const KEPT_MOST = 2_000;
/** So many new previews are kept before the oldest are deleted. */
const CLEAN_EVERY = 50;
/** A ThumbHash has at most 25 bytes. */
const HASH_MOST = 25;

/** Pictures that browsers can show. Those without a size are files. */
export const isPicture = ({ type, width, height }: Attachment): boolean =>
  type.startsWith("image/") && width !== undefined && height !== undefined;

/** A group, or whatever else reads pictures. */
type Source = { readonly media: Pick<Media, "read"> };

/** Caches ignore what follows a `#`, as the key of an encrypted file does. */
const keyOf = (object: string): string => new URL(`preview/${encodeURIComponent(object)}`, document.baseURI).href;

export class Previews {
  readonly #name: string | undefined;
  /** The one that was used last is the last one. */
  readonly #open = new Map<string, { address: string | undefined; loading: Promise<string> }>();
  #added = 0;

  /** `name` says whose previews they are. Without one, the device keeps none. */
  constructor(name: string | undefined) {
    this.#name = name && `previews of ${name}`;
  }

  /** The address of a preview that is in memory. */
  known(object: string): string | undefined {
    return this.#open.get(object)?.address;
  }

  /** Returns the address of a preview: from memory, from the device, or from the server. */
  load(group: Source, object: string): Promise<string> {
    const open = this.#open.get(object);
    if (open !== undefined) {
      this.#open.delete(object);
      this.#open.set(object, open);
      return open.loading;
    }
    const made: { address: string | undefined; loading: Promise<string> } = {
      address: undefined,
      loading: this.#read(group, object).then((picture) => (made.address = URL.createObjectURL(picture))),
    };
    this.#open.set(object, made);
    made.loading.catch(() => this.#open.delete(object)); // the next attempt may succeed
    const [oldest] = this.#open;
    if (this.#open.size > OPEN_MOST && oldest !== undefined) {
      this.#open.delete(oldest[0]);
      oldest[1].loading.then((address) => URL.revokeObjectURL(address), () => {});
    }
    return made.loading;
  }

  /** Browsers have no cache for pages without TLS, and refuse it in some private windows. */
  async #cache(): Promise<Cache | undefined> {
    return this.#name === undefined ? undefined : globalThis.caches?.open(this.#name).catch(() => undefined);
  }

  async #read(group: Source, object: string): Promise<Blob> {
    const cache = await this.#cache();
    const key = keyOf(object);
    const kept = await cache?.match(key);
    if (kept !== undefined) return kept.blob();
    const picture = await group.media.read(object);
    cache?.put(key, new Response(picture)).then(() => this.#clean(cache)).catch(() => {}); // the disk is full
    return picture;
  }

  async #clean(cache: Cache): Promise<void> {
    if (this.#added++ % CLEAN_EVERY !== 0) return;
    const keys = await cache.keys();
    await Promise.all(keys.slice(0, Math.max(0, keys.length - KEPT_MOST)).map((key) => cache.delete(key)));
  }

  /** Deletes the previews of a message that was deleted. */
  async drop(files: readonly Attachment[]): Promise<void> {
    if (files.length === 0) return;
    const cache = await this.#cache();
    for (const object of files.flatMap((file) => [file.object, file.thumbnail ?? file.object, beginningKey(file)])) {
      this.#open.get(object)?.loading.then((address) => URL.revokeObjectURL(address), () => {});
      this.#open.delete(object);
      await cache?.delete(keyOf(object)).catch(() => false);
    }
  }

  /** Deletes all previews on this device. */
  async forget(): Promise<void> {
    if (this.#name !== undefined) await globalThis.caches?.delete(this.#name).catch(() => false);
  }
}

/** The blurred picture that shows while the preview loads. */
export function placeholder({ thumbhash }: Attachment): string | undefined {
  if (thumbhash === undefined || thumbhash.length < 5 || thumbhash.length > HASH_MOST) return undefined;
  return `url(${thumbHashToDataURL(thumbhash)})`;
}

const WIDTH_MOST = 380;
const HEIGHT_MOST = 320;
const LONG_WIDTH = 240;
/** One side of a long picture is more than so many times the other. */
const LONG_RATIO = 4;
/** The page loads the whole file to show the beginning of a long picture, so both are limited. */
const LONG_BYTES_MOST = 8_000_000;
const LONG_PIXELS_MOST = 40_000_000;

/** Whether the timeline shows only the beginning of a picture, such as a screenshot of a whole page. */
export function showsBeginning(file: Attachment): boolean {
  const { width = 1, height = 1, size, type, thumbnail } = file;
  const isLong = Math.max(width / height, height / width) > LONG_RATIO;
  return isLong && isPicture(file) && type !== "image/gif" && thumbnail !== undefined && size <= LONG_BYTES_MOST && width * height <= LONG_PIXELS_MOST;
}

/** Under this key, `Previews` keeps that beginning. */
export const beginningKey = ({ object }: Attachment): string => `${object}-beginning`;

/** The size of a single picture in the timeline. Very long ones are cut. */
export function sizeInTimeline(file: Attachment): { width: number; height: number } {
  const { width = 16, height = 9 } = file;
  if (height > width && showsBeginning(file)) return { width: Math.max(100, Math.min(width, LONG_WIDTH)), height: HEIGHT_MOST };
  const scale = Math.min(1, WIDTH_MOST / width, HEIGHT_MOST / height);
  return { width: Math.max(100, Math.round(width * scale)), height: Math.max(60, Math.round(height * scale)) };
}
