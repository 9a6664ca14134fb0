/**
 * Stores the positions of a stream of new messages: in a folder, in the store, or through the application's callbacks.
 */
import type { ConnectOptions } from "../client_types.ts";
import { nodeFiles } from "../platform/node_files.ts";
import type { Store } from "../store/store.ts";
import type { Tables } from "../store/tables.ts";
import type { Position, Positions } from "./types.ts";

const FILE_ENDING = ".json";
const STORE_PREFIX = "position ";

function parse(text: string, place: string): Position {
  try {
    return JSON.parse(text) as Position;
  } catch {
    throw new TypeError(`${place} is damaged: delete it to read its group from the start`);
  }
}

function inFolder(folder: string): Positions {
  const files = nodeFiles();
  if (files === undefined) throw new TypeError("a folder as `positions` needs Node: pass { load, save } or a `store`");
  return {
    async load() {
      await files.mkdir(folder, { recursive: true, mode: 0o700 });
      await files.access(folder, files.constants.W_OK);
      const positions = new Map<string, Position>();
      for (const name of await files.readdir(folder)) {
        if (!name.endsWith(FILE_ENDING) || name.startsWith(".")) continue;
        const path = `${folder}/${name}`;
        positions.set(name.slice(0, -FILE_ENDING.length), parse(await files.readFile(path, "utf8"), path));
      }
      return positions;
    },
    async save(group, position) {
      // A crash leaves the old file or the new one.
      await files.writeFile(`${folder}/${group}.new`, JSON.stringify(position), { flush: true });
      await files.rename(`${folder}/${group}.new`, `${folder}/${group}${FILE_ENDING}`);
    },
  };
}

function inStore(store: Store): Positions {
  /**
   * Runs `work` in the store, and throws if that fails. The store hides its failures, but an unreadable store must not
   * count as empty.
   */
  async function run<T>(work: (db: Tables) => Promise<T>): Promise<T> {
    let done: { result: T } | undefined;
    await store.change(async (db) => {
      done = { result: await work(db) };
    });
    if (done === undefined) throw new Error(`the store cannot keep positions: ${store.problem}`);
    return done.result;
  }
  return {
    async load() {
      const rows = await run((db) => db.values(STORE_PREFIX));
      const text = new TextDecoder();
      return rows.map(([key, bytes]) => [key.slice(STORE_PREFIX.length), parse(text.decode(bytes), key)] as const);
    },
    save: (group, position) =>
      run((db) => db.setValue(STORE_PREFIX + group, new TextEncoder().encode(JSON.stringify(position)))),
  };
}

const isPosition = (value: Position | undefined): boolean =>
  Number.isSafeInteger(value?.seq) &&
  /^\d+ ([0-9a-f]{64})? ([0-9a-f]{16})?$/.test(`${value?.seq} ${value?.chain} ${value?.hlc}`);

/** The positions of a running stream. */
export class SavedPositions {
  readonly #storage: Positions | undefined;
  readonly #known = new Map<string, Position>();

  private constructor(place: Positions | undefined) {
    this.#storage = place;
  }

  /**
   * Loads the saved positions. If the options have neither `positions` nor `store`, positions are kept only in memory.
   */
  static async load({ positions, store }: ConnectOptions, user: string): Promise<SavedPositions> {
    const place =
      typeof positions === "string" ? inFolder(`${positions}/${user}`) : (positions ?? (store && inStore(store)));
    const saved = new SavedPositions(place);
    const loaded = place === undefined ? [] : await place.load();
    if (loaded?.[Symbol.iterator] === undefined) {
      throw new TypeError("`positions.load` must return a Map, or pairs of a group's id and its position");
    }
    for (const [group, position] of loaded) {
      if (!isPosition(position))
        throw new TypeError(`the saved position of ${group} is not the { seq, chain, hlc } that was saved`);
      saved.#known.set(group, position);
    }
    return saved;
  }

  get(group: string): Position | undefined {
    return this.#known.get(group);
  }

  async save(group: string, position: Position): Promise<void> {
    const known = this.#known.get(group);
    if (known?.seq === position.seq && known.chain === position.chain) return;
    await this.#storage?.save(group, position);
    this.#known.set(group, position);
  }
}
