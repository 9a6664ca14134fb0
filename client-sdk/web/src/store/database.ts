/**
 * The connection of a store to its database. Systems close it, delete the data, and run out of space, and all of this can
 * be over a second later: the connection opens again, makes room, and writes what the database lacks.
 */
import { asError } from "../errors.ts";
import { STORE_FULL_PAUSE_MS, STORE_RETRY_MS, STORE_SHARES } from "../limits.ts";
import { Unusable, type Driver, type Tables } from "./tables.ts";

/** A change of the database. It may run several times. */
export interface Write {
  run(db: Tables): Promise<void>;
  /** Names what it changes. The latest write of each name is repeated until it succeeds. Without a name, it is given up. */
  readonly name?: string;
  /** No server has what it writes, so all stored entries make room for it if necessary. */
  readonly isOnlyCopy?: boolean;
  /** It only deletes, so an empty database does not need it. */
  readonly deletes?: boolean;
}

export class Database {
  readonly #driver: Driver;
  readonly #check: (db: Tables) => Promise<void>;
  #connection: Promise<Tables> | undefined;
  #instance: string | undefined;
  #isClosing = false;
  #isEnded = false;
  #problem: string | undefined;
  /** Writes happen one after the other. */
  #queue: Promise<void> = Promise.resolve();
  /** What an empty database needs, by name. */
  readonly #latest = new Map<string, Write>();
  /** What the database lacks, by name. */
  readonly #missing = new Map<string, Write>();
  #retry: ReturnType<typeof setTimeout> | undefined;
  /** When deleting entries last made no room. */
  #fullAt = -Infinity;
  /** While it is set, reads and writes wait for it. They happen only if it resolves with true. */
  #lock: Promise<boolean> | undefined;
  #onEnd!: (mayGoOn: true) => void;
  readonly #end = new Promise<true>((resolve) => (this.#onEnd = resolve));

  /** `check` runs for each new connection, and may throw `Unusable`. */
  constructor(driver: Driver, check: (db: Tables) => Promise<void>) {
    this.#driver = driver;
    this.#check = check;
  }

  /** Why the last operation failed, until the database has everything again. */
  get problem(): string | undefined {
    return this.#problem;
  }

  /** Resolves when the writes until now have ended. */
  get written(): Promise<void> {
    return this.#queue;
  }

  get isLocked(): boolean {
    return this.#lock !== undefined;
  }

  /**
   * Lets all further reads and writes wait for `verdict`, and drops them if it is false. A later lock replaces this one
   * for what follows it. Resolves when the earlier writes have ended.
   */
  lock(verdict: Promise<boolean>): Promise<void> {
    if (this.#isEnded) return this.#queue;
    const lock = Promise.race([verdict, this.#end]);
    this.#lock = lock;
    void lock.then((mayGoOn) => mayGoOn && this.#lock === lock && (this.#lock = undefined));
    return this.#queue;
  }

  /** Returns the result of `work`, or `otherwise` if it fails. */
  async read<T>(work: (db: Tables) => Promise<T>, otherwise: T): Promise<T> {
    if (this.#lock !== undefined && !(await this.#lock)) return otherwise;
    return this.readDespiteLock(work, otherwise);
  }

  async readDespiteLock<T>(work: (db: Tables) => Promise<T>, otherwise: T): Promise<T> {
    try {
      return await this.#connected(work);
    } catch (error) {
      this.#failed(error);
      return otherwise;
    }
  }

  /** Resolves when the write has succeeded or failed. */
  write(write: Write): Promise<void> {
    const lock = this.#lock;
    return this.#enqueue(async () => {
      if (lock !== undefined && !(await lock)) return;
      if (write.name !== undefined) {
        this.#missing.set(write.name, write);
        if (write.deletes === true) this.#latest.delete(write.name);
        else this.#latest.set(write.name, write);
      }
      if (await this.#run(write)) await this.#catchUp();
    });
  }

  /** Notes a value that this store has read, to write it again if the system deletes the database. `isNewer`: than its own last write. */
  holds(write: Write, isNewer = false): void {
    const { name } = write;
    if (name !== undefined && (isNewer || (!this.#latest.has(name) && !this.#missing.has(name)))) this.#latest.set(name, write);
  }

  /** Closes the connection after the writes until now. The next operation opens another one. */
  pause(): void {
    void this.#enqueue(async () => this.#disconnect(this.#connection));
  }

  /** Notes that only the last writes follow. */
  beginClosing(): void {
    this.#isClosing = true;
  }

  /** Closes the database for good. */
  end(problem: string): void {
    this.#lock = undefined;
    this.#onEnd(true); // what has waited finds the database closed
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#problem = problem;
    clearTimeout(this.#retry);
    this.#latest.clear();
    this.#missing.clear();
    this.#disconnect(this.#connection);
    this.#driver.release?.();
  }

  /** Deletes all data. Call `end` first. */
  async erase(): Promise<void> {
    await this.written;
    await this.#driver.erase();
  }

  #enqueue(work: () => Promise<void>): Promise<void> {
    return (this.#queue = this.#queue.then(() => (this.#isEnded ? undefined : work())));
  }

  /** Writes what the database lacks, first what no server has. */
  async #catchUp(): Promise<void> {
    const writes = [...this.#missing.values()].sort((a, b) => Number(b.isOnlyCopy ?? false) - Number(a.isOnlyCopy ?? false));
    for (const write of writes) if (!(await this.#run(write))) return;
    if (!this.#isEnded && this.#missing.size === 0) this.#problem = undefined;
  }

  /** Connects and writes what the database lacks, without waiting for the next write: the app may end before it. */
  recover(): void {
    void this.#enqueue(async () => {
      if (await this.readDespiteLock(async () => true, false)) await this.#catchUp();
    });
  }

  /** Returns whether the write succeeded. */
  async #run(write: Write): Promise<boolean> {
    try {
      await this.#connected((db) => this.#withRoom(db, write));
    } catch (error) {
      this.#failed(error);
      return false;
    }
    if (write.name !== undefined) this.#missing.delete(write.name);
    return true;
  }

  /** Deletes more and more of the oldest entries until the write fits. */
  async #withRoom(db: Tables, write: Write): Promise<void> {
    // Browsers give some space back only later. Until then, each new entry would delete further old ones.
    const isPaused = performance.now() < this.#fullAt + STORE_FULL_PAUSE_MS;
    const shares = write.isOnlyCopy === true ? STORE_SHARES : STORE_SHARES.slice(0, isPaused ? 0 : 2);
    for (let round = 0; ; round++) {
      try {
        return await write.run(db);
      } catch (error) {
        if (this.#driver.faultOf(error) !== "full") throw error;
        const share = shares[round];
        if (share === undefined || !(await db.deleteShare(share))) {
          if (round > 0) this.#fullAt = performance.now();
          throw error;
        }
        await new Promise((resolve) => setTimeout(resolve, 100)); // the browser deletes its files in the background
      }
    }
  }

  /** Runs `work`, and once more with a new connection if this one is broken. */
  async #connected<T>(work: (db: Tables) => Promise<T>): Promise<T> {
    for (let isLast = false; ; isLast = true) {
      if (this.#isEnded) throw new Unusable("it is closed");
      const connection = (this.#connection ??= this.#connect());
      let db: Tables | undefined;
      try {
        db = await connection;
        return await work(db);
      } catch (error) {
        const isBroken = this.#driver.faultOf(error) === "broken";
        if (isBroken || db === undefined) this.#disconnect(connection);
        if (!isBroken || isLast) throw error;
      }
    }
  }

  async #connect(): Promise<Tables> {
    const db = await this.#driver.open({
      closed: () => {
        this.#disconnect(connection);
        this.recover();
      },
      ended: (problem) => this.end(problem),
    }, this.#isClosing);
    const connection = this.#connection;
    if (this.#isEnded) this.#driver.release?.(); // `open` may have taken something since
    try {
      await this.#check(db);
    } catch (error) {
      db.close();
      throw error;
    }
    // A full database can still be read.
    const instance = await db.instance().catch(() => undefined);
    if (instance === undefined || instance !== this.#instance) {
      for (const [name, write] of this.#latest) this.#missing.set(name, write);
    }
    this.#instance = instance;
    if (this.#missing.size > 0) this.#recoverLater();
    return db;
  }

  #disconnect(connection: Promise<Tables> | undefined): void {
    if (this.#connection === connection) this.#connection = undefined;
    connection?.then((db) => db.close(), () => {});
  }

  #failed(error: unknown): void {
    if (this.#isEnded) return;
    // Some errors of browsers have a name and no message.
    const problem = `${this.#driver.title} failed: ${asError(error).message || (error as Error).name}`;
    if (error instanceof Unusable || this.#driver.faultOf(error) === "final") return this.end(problem);
    this.#problem = problem;
    if (this.#missing.size > 0 || this.#connection === undefined) this.#recoverLater();
  }

  #recoverLater(): void {
    this.#retry ??= setTimeout(() => {
      this.#retry = undefined;
      this.recover();
    }, STORE_RETRY_MS);
  }
}
