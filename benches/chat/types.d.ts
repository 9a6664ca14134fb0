/** Gets each text that arrives, and the time at which its socket read it, if that was earlier. */
export type OnText = (text: string, at?: number) => void;
/** Reports a fault of the server. */
export type Fail = (why: string) => void;

/** A user who is connected and signed in. */
export interface Client {
  /** Creates the room and enters it. Returns its id. */
  createRoom(): Promise<string>;
  /** Joins the room. Returns its last 50 texts. */
  enter(room: string): Promise<string[]>;
  /** Starts to receive, if the protocol needs a request for that. */
  listen?(): Promise<void>;
  send(text: string): void;
  close(): void;
}

/** What a file in `servers/` exports as its default. `Extra` is what `pair` needs of a client. */
export interface Server<Extra = unknown> {
  /** How many people arrive at once. */
  atOnce?: number;
  /** The largest room that it can fill in time. */
  mostOnline?: number;
  title(): string;
  prepare?(): Promise<unknown>;
  start(): Promise<unknown>;
  addUsers?(names: string[]): unknown;
  /** Does the upkeep that a server would have done after running for a while. */
  settle?(): Promise<unknown>;
  /** Waits until the clients have handled what their sockets have read. */
  catchUp?(): Promise<void>;
  /** The bytes on disk, without write-ahead logs, which do not grow with the messages. */
  bytes(): number;
  connect(name: string, onText: OnText, fail: Fail): Promise<Client & Extra>;
  /** Opens a chat of these two. */
  pair(a: Client & Extra, b: Client & Extra): Promise<unknown>;
}

/** One figure of one run. */
export interface Figure {
  name: string;
  value: number;
  /** Says what limits the figure. A figure with `isPartial` comes from a smaller load, and enters no ratio. */
  note: string;
  isPartial: boolean;
}
