/** What a phone gives an app: its state, its network, and real SQLite files behind the calls of the two libraries. */
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import sqlite from "node-sqlite3-wasm";
import { nativePlatform } from "../../src/platform/native.ts";
import type { Platform } from "../../src/platform/platform.ts";
import type { ExpoSqliteDatabase, SqliteDatabase, SqliteValue } from "../../src/store/sqlite.ts";

type Network = { isConnected: boolean; type: string };

export class Phone {
  readonly folder = mkdtempSync(join(tmpdir(), "folkmoot-phone-"));
  readonly values = new Map<string, string>();
  /** Number of open databases. */
  connections = 0;
  /** Runs before each statement, and may throw. */
  beforeStatement: (sql: string) => void = () => {};
  /** Limits the size of files that are opened from now on. */
  maxPages: number | undefined;
  #state = "active";
  readonly #stateListeners = new Set<(state: string) => void>();
  readonly #networkListeners = new Set<(network: Network) => void>();

  get platform(): Platform {
    return nativePlatform({
      appState: {
        currentState: this.#state,
        addEventListener: (_, listener) => (this.#stateListeners.add(listener), { remove: () => this.#stateListeners.delete(listener) }),
      },
      onNetworkChange: (listener) => (this.#networkListeners.add(listener), () => this.#networkListeners.delete(listener)),
      getRandomValues: (bytes) => crypto.getRandomValues(bytes as Uint8Array<ArrayBuffer>),
      values: { getItem: (key) => this.values.get(key) ?? null, setItem: (key, value) => this.values.set(key, value) },
    });
  }

  get listeners(): number {
    return this.#stateListeners.size + this.#networkListeners.size;
  }

  set state(state: "active" | "inactive" | "background") {
    this.#state = state;
    for (const listener of this.#stateListeners) listener(state);
  }

  set network(type: "wifi" | "cellular" | "none") {
    for (const listener of this.#networkListeners) listener({ isConnected: type !== "none", type });
  }

  file(name: string): string {
    return join(this.folder, name);
  }

  /** Opens a file as `expo-sqlite` does. */
  expoSqlite(name: string): ExpoSqliteDatabase {
    const { run, close } = this.#open(name);
    return { getAllAsync: async (sql, values) => run(sql, values), closeAsync: async () => close() };
  }

  /** Opens a file as `op-sqlite` does, which returns blobs as `ArrayBuffer`. */
  opSqlite(name: string): SqliteDatabase {
    const { run, close } = this.#open(name);
    const converted = (row: object): object => Object.fromEntries(
      Object.entries(row).map(([column, value]) => [column, value instanceof Uint8Array ? value.slice().buffer : value]),
    );
    return { execute: async (sql, values) => ({ rows: run(sql, values).map(converted) }), close };
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }

  #open(name: string): { run(sql: string, values: SqliteValue[]): object[]; close(): void } {
    const db = new sqlite.Database(this.file(name));
    db.exec("PRAGMA synchronous = OFF"); // no test cuts the power
    if (this.maxPages !== undefined) db.exec(`PRAGMA max_page_count = ${this.maxPages}`);
    this.connections++;
    return {
      run: (sql, values) => {
        this.beforeStatement(sql);
        const rows = db.all(sql, values);
        // This build of SQLite locks with a folder.
        if (existsSync(`${this.file(name)}.lock`)) throw new Error(`the file stays locked after ${sql}`);
        return rows;
      },
      close: () => {
        db.close();
        this.connections--;
      },
    };
  }
}
