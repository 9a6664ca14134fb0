/**
 * The tabs of one browser share one session. The tab that leads has it; the others reach the server through this tab,
 * over a channel with the interface of a WebSocket. When the leading tab is closed or frozen, another one connects.
 */
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { asError, disconnected } from "./errors.ts";
import {
  ClientFrameSchema, ErrorSchema, ServerFrameSchema, WelcomeSchema, type ClientFrame, type ServerFrame,
} from "./gen/folkmoot/v1/client_pb.ts";
import { groupIdBytes, groupIdText } from "./ids.ts";
import { Lead } from "./lead.ts";
import { TAB_ANSWER_MS, TAB_SILENCE_MS } from "./limits.ts";
import type { PushBody, Session, Socket, SocketConstructor } from "./session.ts";

/** A message between tabs. `frame` and `close` concern the connection of one tab. */
type Note =
  | { readonly kind: "open" | "close"; readonly tab: string }
  /** Without `sendsOutbox`, a tab of release 58b039a would send the outbox itself. */
  | { readonly kind: "opened"; readonly tab: string; readonly sendsOutbox: true; readonly visitorToken?: string | undefined }
  /** The answer to `open` of a leading tab that has no session. */
  | { readonly kind: "wait"; readonly tab: string }
  | { readonly kind: "frame"; readonly tab: string; readonly to: "leader" | "tab"; readonly data: Uint8Array }
  /** The leading tab has a session. `continues`: it replaces one without a pause, so the other tabs stay connected. */
  | { readonly kind: "online"; readonly continues?: boolean; readonly visitorToken?: string | undefined }
  /** The leading tab has no session any more. */
  | { readonly kind: "offline" }
  | { readonly kind: "signedOut" };

const OK: PushBody = { case: "ok", value: { $typeName: "folkmoot.v1.Ok" } };

export interface TabsHooks {
  /** The session of this tab's client. */
  session(): Session | undefined;
  /** Whether this tab uses the group. */
  uses(group: string): boolean;
  /** This tab leads now, or the leading tab has a session: connect. */
  connect(): void;
  /** `isInUse` may have changed. */
  useChanged(): void;
  /** The user has signed out in another tab. */
  signedOut(): void;
}

export class Tabs {
  /** Connects to the server through the leading tab. */
  readonly Socket: SocketConstructor;
  readonly #channel: BroadcastChannel;
  readonly #hooks: TabsHooks;
  /** The other tabs, with their groups. */
  readonly #others = new Map<string, { readonly groups: Set<string> }>();
  /** The other tabs that are in use, each with the timer that ends this if the tab falls silent. */
  readonly #inUse = new Map<string, ReturnType<typeof setTimeout>>();
  readonly #sockets = new Map<string, TabSocket>();
  readonly #lead: Lead;
  #leaderToken: string | undefined;
  #isClosed = false;
  #replaced: (() => void) | undefined;

  private constructor(name: string, hooks: TabsHooks) {
    this.#hooks = hooks;
    this.#channel = new BroadcastChannel(name);
    this.#channel.onmessage = (event: MessageEvent<Note>) => this.#hear(event.data);
    this.#lead = new Lead(name, (leads) => (leads ? this.#beginLeading() : this.#stopLeading()));
    const [channel, sockets, lead] = [this.#channel, this.#sockets, this.#lead];
    this.Socket = class extends TabSocket {
      constructor() {
        super(channel, sockets, () => lead.steal());
      }
    };
  }

  /** Joins the tabs with this name. */
  static async join(name: string, hooks: TabsHooks): Promise<Tabs> {
    const tabs = new Tabs(name, hooks);
    await tabs.#lead.join();
    return tabs;
  }

  get leads(): boolean {
    return this.#lead.leads;
  }

  /** The token of the session that the tabs share, if that is a visitor's. */
  get visitorToken(): string | undefined {
    if (!this.leads) return this.#leaderToken;
    const session = this.#hooks.session();
    return session?.welcome.visitor ? session.token : undefined;
  }

  /** Returns whether another tab uses the group through this one. */
  uses(group: string): boolean {
    return [...this.#others.values()].some(({ groups }) => groups.has(group));
  }

  /** Whether the user is using another tab that shares this tab's session. */
  get isInUse(): boolean {
    return this.#inUse.size > 0;
  }

  /** The session of this tab began. */
  online(): void {
    if (this.leads) this.#tell({ kind: "online", continues: this.#others.size > 0, visitorToken: this.visitorToken });
  }

  /** Resolves when the leading tab has replaced its session. The groups of this tab are not active in the new one. */
  replaced(): Promise<void> {
    return new Promise((resolve) => (this.#replaced = resolve));
  }

  /** The session of this tab ended. */
  offline(): void {
    if (!this.leads) return;
    this.#forgetOthers();
    this.#tell({ kind: "offline" });
  }

  /** Passes on what the server sent without a request. */
  push(body: PushBody): void {
    for (const tab of this.#others.keys()) this.#answer(tab, 0n, body);
  }

  /** Closes the clients of the other tabs. They would share the store and the session with the next user. */
  signOut(): void {
    this.#tell({ kind: "signedOut" });
  }

  close(): void {
    this.#end("this client was closed");
    this.offline();
    this.#lead.leave();
    this.#isClosed = true;
    this.#channel.close();
  }

  #beginLeading(): void {
    this.#end("this tab leads now");
    // The client first has to notice that its connection has ended.
    setTimeout(() => this.#hooks.connect());
  }

  #stopLeading(): void {
    for (const tab of this.#others.keys()) this.#tell({ kind: "close", tab });
    this.#forgetOthers();
    this.#hooks.session()?.goodbye();
  }

  #forgetOthers(): void {
    this.#others.clear();
    this.#inUse.forEach((timer) => clearTimeout(timer));
    this.#inUse.clear();
  }

  #setAway(tab: string, isAway: boolean): void {
    clearTimeout(this.#inUse.get(tab));
    if (isAway) this.#inUse.delete(tab);
    else this.#inUse.set(tab, setTimeout(() => this.#setAway(tab, true), TAB_SILENCE_MS));
    this.#hooks.useChanged();
  }

  #tell(note: Note): void {
    if (this.#isClosed) return; // a request of another tab has ended late
    this.#channel.postMessage(note);
  }

  #end(why: string): void {
    for (const socket of this.#sockets.values()) socket.ended(why);
  }

  #hear(note: Note): void {
    if (note.kind === "signedOut") return this.#hooks.signedOut();
    if (note.kind === "online" || note.kind === "opened") this.#leaderToken = note.visitorToken;
    if (note.kind === "online") {
      if (note.continues && this.#hooks.session() !== undefined) return this.#replaced?.();
      this.#end("the leading tab has another session");
      return this.#hooks.connect();
    }
    if (note.kind === "offline") return this.#end("the leading tab is not connected");
    if (!this.leads) return this.#sockets.get(note.tab)?.hear(note);
    switch (note.kind) {
      case "open":
        if (this.#hooks.session() === undefined) return this.#tell({ kind: "wait", tab: note.tab });
        this.#others.set(note.tab, { groups: new Set() });
        return this.#tell({ kind: "opened", tab: note.tab, sendsOutbox: true, visitorToken: this.visitorToken });
      case "close":
        return this.#gone(note.tab);
      case "frame":
        if (note.to === "leader") void this.#serve(note.tab, fromBinary(ClientFrameSchema, note.data));
    }
  }

  /** Deactivates the groups that only this tab used. */
  #gone(tab: string): void {
    const groups = [...(this.#others.get(tab)?.groups ?? [])];
    this.#others.delete(tab);
    this.#setAway(tab, true);
    this.#deactivate(groups);
  }

  #deactivate(groups: readonly string[]): void {
    const unused = groups.filter((group) => !this.uses(group) && !this.#hooks.uses(group));
    if (unused.length > 0) this.#hooks.session()?.deactivate(unused.map(groupIdBytes));
  }

  /** Answers a request of another tab. */
  async #serve(tab: string, { id, request }: ClientFrame): Promise<void> {
    const session = this.#hooks.session();
    const other = this.#others.get(tab);
    if (session === undefined || other === undefined) return this.#tell({ kind: "close", tab });
    if (id === 0n && request.case === "sendSignal") return session.sendUnanswered(request);
    const { groups } = other;
    try {
      switch (request.case) {
        case undefined:
          return;
        case "hello": {
          this.#setAway(tab, request.value.away);
          // The other tab sets its clock by the stamp, and this session's latest one may be from before a sleep.
          const { stamp } = await session.request({ case: "ping", value: {} }, "pong");
          // The other tab activates its groups itself, and stays with this session's node.
          const welcome = create(WelcomeSchema, { ...session.welcome, stamp, active: [] });
          // These are as old as this session, so the other tab asks for them.
          for (const field of ["changed", "edges", "own", "contacts", "me", "keys"] as const) delete welcome[field];
          return this.#answer(tab, id, { case: "welcome", value: welcome });
        }
        case "goodbye":
          return this.#gone(tab);
        case "deactivate": {
          const gone = request.value.groups.map(groupIdText);
          gone.forEach((group) => groups.delete(group));
          this.#deactivate(gone);
          return this.#answer(tab, id, OK);
        }
        case "setAway":
          this.#setAway(tab, request.value.away);
          return this.#answer(tab, id, OK);
        case "ping":
          if (this.#inUse.has(tab)) this.#setAway(tab, false);
          break;
        case "activate":
          for (const { group } of request.value.groups) groups.add(groupIdText(group));
      }
      this.#answer(tab, id, await session.forward(request));
    } catch (thrown) {
      const { code, name, message, temporary, retryAfterMs, reason } = asError(thrown);
      const value = create(ErrorSchema, { code, name, message, temporary, retryAfterMs: BigInt(retryAfterMs), ...(reason && { reason }) });
      this.#answer(tab, id, { case: "error", value });
    }
  }

  #answer(tab: string, id: bigint, body: ServerFrame["body"]): void {
    const data = toBinary(ServerFrameSchema, create(ServerFrameSchema, { id, body }));
    this.#tell({ kind: "frame", tab, to: "tab", data });
  }
}

/** A connection to the leading tab. */
class TabSocket implements Socket {
  binaryType = "arraybuffer";
  onopen: ((event: never) => void) | null = null;
  onmessage: ((event: never) => void) | null = null;
  onclose: ((event: never) => void) | null = null;
  onerror: ((event: never) => void) | null = null;
  readonly #id = crypto.randomUUID();
  readonly #channel: BroadcastChannel;
  readonly #sockets: Map<string, TabSocket>;
  readonly #silence: ReturnType<typeof setTimeout>;

  /** Calls `unanswered` if the leading tab is silent: some browsers freeze pages without an event. */
  constructor(channel: BroadcastChannel, sockets: Map<string, TabSocket>, unanswered: () => void) {
    this.#silence = setTimeout(unanswered, TAB_ANSWER_MS);
    this.#channel = channel;
    this.#sockets = sockets;
    sockets.set(this.#id, this);
    channel.postMessage({ kind: "open", tab: this.#id } satisfies Note);
  }

  hear(note: Note): void {
    clearTimeout(this.#silence);
    if (note.kind === "opened") this.onopen?.(undefined as never);
    if (note.kind === "close") this.ended("the leading tab ended the connection");
    if (note.kind !== "frame" || note.to !== "tab") return;
    this.onmessage?.({ data: note.data.slice().buffer } as never);
  }

  ended(why: string): void {
    clearTimeout(this.#silence);
    if (this.#sockets.delete(this.#id)) this.onclose?.({ code: 1006, reason: disconnected(why).message } as never);
  }

  send(data: Uint8Array): void {
    this.#channel.postMessage({ kind: "frame", tab: this.#id, to: "leader", data } satisfies Note);
  }

  close(): void {
    if (!this.#sockets.has(this.#id)) return;
    this.#channel.postMessage({ kind: "close", tab: this.#id } satisfies Note);
    this.ended("closed");
  }
}
