/** What a store needs of a database. IndexedDB and SQLite implement it; the rules of the store are in `store.ts`. */

/** Start of the keys of values that encrypted conversations need. */
export const SECRET = "secret ";

/**
 * As the tab of an unsent message: it belongs to all tabs. Each holds a lock for this name, so a tab that was opened before
 * an update, and has an outbox of its own, does not take the message for that of a closed tab.
 */
export const ALL_TABS = "all";

export interface EntryRow {
  group: string;
  seq: number;
  time: number;
  /** The message that this entry edits or recalls. */
  target?: number;
  recalls?: boolean;
  bytes: Uint8Array;
}

/** An unsent message. */
export interface MessageRow {
  id: string;
  order: number;
  /** `ALL_TABS`. Older clients name the tab, or the run of the app, that sends the message. */
  tab: string;
  group: string;
  bytes: Uint8Array;
}

/** One connection to a database. Ranges include both ends. */
export interface Tables {
  /** Returns a random text that stays the same until somebody deletes the database. */
  instance(): Promise<string>;
  /** Values are bytes, a `bigint`, or an object that JSON can hold. */
  value<T>(key: string): Promise<T | undefined>;
  /** Without a value, it deletes the key. */
  setValue(key: string, value: unknown): Promise<void>;
  /** Returns the keys that begin with `prefix`, and their bytes. */
  values(prefix: string): Promise<[string, Uint8Array][]>;

  /** Returns the entries with these seqs, in order. */
  entries(group: string, from: number, to: number): Promise<EntryRow[]>;
  /** Returns the edits and recalls of the messages with these seqs, ordered by message and then by seq. */
  changes(group: string, from: number, to: number): Promise<EntryRow[]>;
  /** Returns the lowest seq of a group, or 0. */
  firstSeq(group: string): Promise<number>;
  /** Returns the highest seq of a group, or 0. */
  lastSeq(group: string): Promise<number>;
  /** Returns the `count` newest entries of all groups from before this time, and all others of the last one's time. */
  newest(before: number | undefined, count: number): Promise<EntryRow[]>;
  /** Estimates the bytes of all entries. */
  size(): Promise<number>;
  /** If the program ends meanwhile, the database has no row without the rows before it. */
  putEntries(rows: readonly EntryRow[]): Promise<void>;
  /** Deletes the entries of a group, or those up to a seq. */
  deleteEntries(group: string, to?: number): Promise<void>;
  deleteBefore(time: number): Promise<void>;
  /** Deletes this share of the entries, the oldest ones. Returns false if there were none. */
  deleteShare(share: number): Promise<boolean>;

  /** Returns all unsent messages, or the one with this id. */
  messages(id?: string): Promise<MessageRow[]>;
  /** A message that the database already has keeps its `order`. */
  putMessage(row: MessageRow): Promise<void>;
  deleteMessage(id: string): Promise<void>;
  /** Gives `tab` the messages of the tabs that have ended. */
  adopt(tab: string): Promise<void>;

  close(): void;
}

/** What a database reports about an open connection. */
export interface ConnectionEvents {
  /** The system has closed the connection. */
  closed(): void;
  /** The store must not open the database again. */
  ended(problem: string): void;
}

/** A kind of database. */
export interface Driver {
  /** Names the store in `problem`. */
  readonly title: string;
  /** May throw `Unusable`. With `isClosing`, the application may be deleting the database. */
  open(events: ConnectionEvents, isClosing: boolean): Promise<Tables>;
  /** `full`: deleting entries may help. `broken`: a new connection may help. `final`: nothing helps. */
  faultOf(error: unknown): "full" | "broken" | "final" | undefined;
  /** Deletes all data. The store has ended its connections. */
  erase(): Promise<void>;
  /** The store opens no further connection. */
  release?(): void;
}

/** The store cannot be used, and another attempt would not change this. */
export class Unusable extends Error {}
