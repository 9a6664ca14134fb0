/**
 * The store of phones: one SQLite file for each user. Each change is one statement, so no transaction stays open while
 * JavaScript waits. With SQLite's default journal, the store then holds no lock between statements: iOS may end an app
 * that sleeps with one.
 */
import { chunks } from "../collections.ts";
import { asError } from "../errors.ts";
import { hex, randomBytes } from "../ids.ts";
import { SQLITE_ROWS } from "../limits.ts";
import type { SmallValues } from "../platform/platform.ts";
import { Store, type StoreLimits } from "./store.ts";
import { Unusable, type Driver, type EntryRow, type MessageRow, type Tables } from "./tables.ts";

export type SqliteValue = string | number | Uint8Array | null;

/** The part of a database of `expo-sqlite` that the store uses. */
export interface ExpoSqliteDatabase {
  getAllAsync(sql: string, values: SqliteValue[]): Promise<unknown[]>;
  closeAsync(): Promise<void>;
}

/** The same for `@op-engineering/op-sqlite`. To use another library, write these two functions. */
export interface SqliteDatabase {
  /** Runs one statement. Each row is an object with the names of the columns, and a blob a `Uint8Array` or an `ArrayBuffer`. */
  execute(sql: string, values: SqliteValue[]): Promise<{ rows: unknown[] }>;
  close(): unknown;
}

/** Opens the file of one user, and creates it if necessary. The store calls it again after it has closed the database. */
export type OpenSqlite = () => ExpoSqliteDatabase | SqliteDatabase | Promise<ExpoSqliteDatabase | SqliteDatabase>;

export interface SqliteStoreOptions extends StoreLimits {
  /**
   * Values that no backup brings to another phone, such as those of `expo-secure-store`. With them, the store recognizes a
   * file from another phone, and empties it. Without them, a restored phone is the same device as the old one.
   * `getItem` must throw if it cannot read: `null` means that this is another phone.
   */
  keychain?: SmallValues;
}

export class SqliteStore extends Store {
  readonly #driver: SqliteDriver;

  /** Only one store may use a file at a time. */
  constructor(open: OpenSqlite, { keychain, ...limits }: SqliteStoreOptions = {}) {
    const driver = new SqliteDriver(open, keychain);
    super(driver, limits);
    this.#driver = driver;
  }

  /** Finishes the writes and closes the file. Close the client first. When it resolves, you can delete or open the file. */
  override async close(): Promise<void> {
    await super.close();
    await this.#driver.closed;
  }
}

/** The key of the phone's random id, in the keychain and in the file. */
const PHONE = "folkmoot.phone";
const VERSION = 1;
/** An app can end between two of these statements, so each of them can run again. */
const SCHEMA = [
  "PRAGMA auto_vacuum = FULL",
  "CREATE TABLE IF NOT EXISTS state (key TEXT PRIMARY KEY, value BLOB NOT NULL)",
  "CREATE TABLE IF NOT EXISTS outbox (id TEXT PRIMARY KEY, place INTEGER NOT NULL, tab TEXT NOT NULL, group_id TEXT NOT NULL, bytes BLOB NOT NULL)",
  `CREATE TABLE IF NOT EXISTS entries (
    group_id TEXT NOT NULL, seq INTEGER NOT NULL, time INTEGER NOT NULL, target INTEGER, recalls INTEGER NOT NULL, bytes BLOB NOT NULL,
    PRIMARY KEY (group_id, seq))`,
  "CREATE INDEX IF NOT EXISTS entries_by_time ON entries (time)",
  "CREATE INDEX IF NOT EXISTS entries_by_target ON entries (group_id, target, seq) WHERE target IS NOT NULL",
  "INSERT OR IGNORE INTO state VALUES ('instance', json_quote(hex(randomblob(8))))",
  `PRAGMA user_version = ${VERSION}`,
];

/** An error of the library. The libraries agree only on SQLite's own message. */
class SqliteError extends Error {}

class SqliteDriver implements Driver {
  readonly title = "the SQLite store";
  /** Resolves when all connections until now are closed. */
  closed: Promise<void> = Promise.resolve();
  readonly #open: OpenSqlite;
  readonly #keychain: SmallValues | undefined;
  #phone: string | undefined;
  #last: Promise<unknown> = Promise.resolve();

  constructor(open: OpenSqlite, keychain: SmallValues | undefined) {
    this.#open = open;
    this.#keychain = keychain;
  }

  async open(): Promise<SqliteTables> {
    let ended!: () => void;
    const end = new Promise<void>((resolve) => (ended = resolve));
    this.closed = this.closed.then(() => end);
    const opening = this.#inTurn(async () => adapted(await this.#open()));
    opening.catch(ended);
    const db = await opening;
    let isClosed = false;
    const tables = new SqliteTables(
      (sql, values) => this.#inTurn(async () => {
        if (isClosed) throw new Error("the database is closed");
        return (await db.execute(sql, values)).rows;
      }),
      () => void this.#inTurn(async () => {
        if (isClosed) return;
        isClosed = true;
        await db.close();
      }).then(ended, ended), // it fails if the connection was already broken
    );
    try {
      await tables.prepare();
      const keychain = this.#keychain;
      if (keychain !== undefined) await tables.claim((this.#phone ??= await this.#inTurn(async () => phoneId(keychain))));
    } catch (error) {
      tables.close();
      throw error;
    }
    return tables;
  }

  /** The libraries have no common way to delete the file, so it stays, empty. */
  async erase(): Promise<void> {
    await this.closed;
    const tables = await this.open();
    await tables.clear().finally(() => tables.close());
    await this.closed;
  }

  faultOf(error: unknown): ReturnType<Driver["faultOf"]> {
    if (!(error instanceof SqliteError)) return undefined;
    if (/disk is full/.test(error.message)) return "full";
    return /not a database|malformed/.test(error.message) ? "final" : "broken";
  }

  /** Calls the library one call at a time: it must not close a database during a statement, or open one that it still closes. */
  #inTurn<T>(call: () => Promise<T>): Promise<T> {
    const outcome = this.#last.then(call).catch((error: unknown) => {
      throw new SqliteError(asError(error).message);
    });
    this.#last = outcome.catch(() => {});
    return outcome;
  }
}

/** Reads the id of this phone, or makes it. */
function phoneId(keychain: SmallValues): string {
  if (keychain.getItem(PHONE) === null) keychain.setItem(PHONE, hex(randomBytes(16)));
  const id = keychain.getItem(PHONE);
  // With another id at each start, the store would empty its file each time.
  if (typeof id !== "string") throw new Error("the keychain does not return what the store has written");
  return id;
}

function adapted(db: ExpoSqliteDatabase | SqliteDatabase): SqliteDatabase {
  if (!("getAllAsync" in db)) return db;
  return { execute: async (sql, values) => ({ rows: await db.getAllAsync(sql, values) }), close: () => db.closeAsync() };
}

type Bytes = Uint8Array | ArrayBuffer;
const bytesOf = (blob: Bytes): Uint8Array => new Uint8Array(blob);

/** Bytes are a blob, a `bigint` is its digits and `n`, and everything else is JSON. */
function encode(value: unknown): SqliteValue {
  if (value instanceof Uint8Array) return value;
  return typeof value === "bigint" ? `${value}n` : JSON.stringify(value);
}

function decode(value: string | Bytes): unknown {
  if (typeof value !== "string") return bytesOf(value);
  return value.endsWith("n") ? BigInt(value.slice(0, -1)) : JSON.parse(value);
}

type Execute = (sql: string, values: SqliteValue[]) => Promise<unknown[]>;

class SqliteTables implements Tables {
  readonly close: () => void;
  readonly #execute: Execute;

  constructor(execute: Execute, close: () => void) {
    this.#execute = execute;
    this.close = close;
  }

  /** Creates the tables in a new file. */
  async prepare(): Promise<void> {
    await this.#run("PRAGMA secure_delete = ON"); // otherwise the text of a recalled message stays in the file
    const version = await this.#number("PRAGMA user_version");
    if (version > VERSION) throw new Unusable("a newer version of the app has written it");
    if (version < VERSION) for (const statement of SCHEMA) await this.#run(statement);
  }

  /**
   * Notes whose file this is. A copy from another phone is emptied: it has the id of that device, and unsent messages
   * that it has probably sent since. The note changes last, so that the next start finishes an interrupted run.
   */
  async claim(phone: string): Promise<void> {
    const known = await this.value<string>(PHONE);
    if (known === phone) return;
    if (known !== undefined) await this.clear();
    await this.setValue(PHONE, phone);
  }

  /** Deletes the data of the user. The owner goes last, so that an interrupted run leaves nothing to another user. */
  async clear(): Promise<void> {
    await this.#run("DELETE FROM outbox");
    await this.#run("DELETE FROM entries");
    await this.#run("DELETE FROM state WHERE key NOT IN ('instance', ?)", PHONE);
  }

  async instance(): Promise<string> {
    return (await this.value<string>("instance")) ?? "";
  }

  async value<T>(key: string): Promise<T | undefined> {
    const [row] = await this.#rows<{ value: string | Bytes }>("SELECT value FROM state WHERE key = ?", key);
    return row && (decode(row.value) as T);
  }

  setValue(key: string, value: unknown): Promise<void> {
    // Some libraries pass an empty blob as NULL.
    if (value !== undefined) return this.#run("INSERT OR REPLACE INTO state VALUES (?, coalesce(?, x''))", key, encode(value));
    return this.#run("DELETE FROM state WHERE key = ?", key);
  }

  async values(prefix: string): Promise<[string, Uint8Array][]> {
    const rows = await this.#rows<{ key: string; value: Bytes }>("SELECT * FROM state WHERE key BETWEEN ? AND ?", prefix, `${prefix}~`);
    return rows.map(({ key, value }) => [key, bytesOf(value)]);
  }

  entries(group: string, from: number, to: number): Promise<EntryRow[]> {
    return this.#entries("group_id = ? AND seq BETWEEN ? AND ? ORDER BY seq", group, from, to);
  }

  changes(group: string, from: number, to: number): Promise<EntryRow[]> {
    return this.#entries("group_id = ? AND target BETWEEN ? AND ? ORDER BY target, seq", group, from, to);
  }

  firstSeq(group: string): Promise<number> {
    return this.#number("SELECT min(seq) FROM entries WHERE group_id = ?", group);
  }

  lastSeq(group: string): Promise<number> {
    return this.#number("SELECT max(seq) FROM entries WHERE group_id = ?", group);
  }

  newest(before: number | undefined, count: number): Promise<EntryRow[]> {
    const end = before ?? Number.MAX_SAFE_INTEGER;
    const start = "SELECT min(time) FROM (SELECT time FROM entries WHERE time < ? ORDER BY time DESC LIMIT ?)";
    return this.#entries(`time < ? AND time >= (${start}) ORDER BY time DESC, group_id DESC, seq DESC`, end, end, count);
  }

  /** The size of the file, which `auto_vacuum` keeps free of empty pages. */
  async size(): Promise<number> {
    return (await this.#number("PRAGMA page_count")) * (await this.#number("PRAGMA page_size"));
  }

  async putEntries(rows: readonly EntryRow[]): Promise<void> {
    for (const part of chunks(rows, SQLITE_ROWS)) {
      const values = part.flatMap(({ group, seq, time, target, recalls, bytes }) => [group, seq, time, target ?? null, recalls ? 1 : 0, bytes]);
      await this.#execute(`INSERT OR REPLACE INTO entries VALUES ${part.map(() => "(?, ?, ?, ?, ?, ?)").join()}`, values);
    }
  }

  deleteEntries(group: string, to = Number.MAX_SAFE_INTEGER): Promise<void> {
    return this.#run("DELETE FROM entries WHERE group_id = ? AND seq <= ?", group, to);
  }

  deleteBefore(time: number): Promise<void> {
    return this.#run("DELETE FROM entries WHERE time < ?", time);
  }

  async deleteShare(share: number): Promise<boolean> {
    const count = await this.#number("SELECT count(*) FROM entries");
    if (count === 0) return false;
    await this.#run("DELETE FROM entries WHERE rowid IN (SELECT rowid FROM entries ORDER BY time LIMIT ?)", Math.ceil(count * share));
    return true;
  }

  async messages(only?: string): Promise<MessageRow[]> {
    type Row = { id: string; place: number; tab: string; group_id: string; bytes: Bytes };
    const rows = await (only === undefined ? this.#rows<Row>("SELECT * FROM outbox") : this.#rows<Row>("SELECT * FROM outbox WHERE id = ?", only));
    return rows.map(({ id, place, tab, group_id, bytes }) => ({ id, order: place, tab, group: group_id, bytes: bytesOf(bytes) }));
  }

  putMessage({ id, order, tab, group, bytes }: MessageRow): Promise<void> {
    const update = "ON CONFLICT (id) DO UPDATE SET tab = excluded.tab, bytes = excluded.bytes";
    return this.#run(`INSERT INTO outbox VALUES (?, ?, ?, ?, ?) ${update}`, id, order, tab, group, bytes);
  }

  deleteMessage(id: string): Promise<void> {
    return this.#run("DELETE FROM outbox WHERE id = ?", id);
  }

  /** All other tabs are earlier runs of the app. */
  adopt(tab: string): Promise<void> {
    return this.#run("UPDATE outbox SET tab = ?", tab);
  }

  async #entries(condition: string, ...values: SqliteValue[]): Promise<EntryRow[]> {
    type Row = { group_id: string; seq: number; time: number; target: number | null; recalls: number; bytes: Bytes };
    const rows = await this.#rows<Row>(`SELECT * FROM entries WHERE ${condition}`, ...values);
    return rows.map(({ group_id, seq, time, target, recalls, bytes }) => ({
      group: group_id, seq, time: Number(time), bytes: bytesOf(bytes), ...(target !== null && { target, recalls: recalls === 1 }),
    }));
  }

  /** Returns the only column of the first row, and 0 for NULL. */
  async #number(sql: string, ...values: SqliteValue[]): Promise<number> {
    const [row = {}] = await this.#rows<object>(sql, ...values);
    return Number(Object.values(row)[0] ?? 0);
  }

  #rows<T>(sql: string, ...values: SqliteValue[]): Promise<T[]> {
    return this.#execute(sql, values) as Promise<T[]>;
  }

  async #run(sql: string, ...values: SqliteValue[]): Promise<void> {
    await this.#execute(sql, values);
  }
}
