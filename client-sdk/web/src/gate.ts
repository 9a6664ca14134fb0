/**
 * Everything of an encrypted conversation passes this gate between the client and its session. The rest of the client
 * sees plain texts, and the node sees none. The work is in `encryption/`, which only a client with that option loads.
 */
import type { Engine } from "./encryption/engine.ts";
import type { EncryptionHost } from "./encryption/host.ts";
import { asError, disconnected, encryptionError } from "./errors.ts";
import { groupIdText, isEncrypted } from "./ids.ts";
import { isForEncrypted, type PushBody, type Request, type Session, type SessionGate } from "./session.ts";

/** Their answers can contain texts of any conversation. */
const LISTS: ReadonlySet<Request["case"]> = new Set(["listGroups", "getOwn", "search"]);
/** Pushes that wait to be opened. Beyond it, the session ends, and the next one fetches what is missing. */
const WAITING_PUSHES = 2_000;

export class Gate implements SessionGate {
  readonly #host: EncryptionHost;
  #engine: Promise<Engine> | undefined;
  #loaded: Engine | undefined;
  /** The last waiting push of each group. */
  readonly #pushes = new Map<string, Promise<void>>();
  #waitingPushes = 0;

  constructor(host: EncryptionHost) {
    this.#host = host;
    const { store, keys } = host.options;
    if ((store ?? keys) === undefined) throw new TypeError("`encryption` needs a `store` or `keys` to keep its keys");
    if (store !== undefined) store.openEntries = async (...page) => (await this.engine()).openStored(...page);
  }

  engine(): Promise<Engine> {
    this.#engine ??= import("./encryption/engine.ts").then(
      ({ Engine }) => (this.#loaded = new Engine(this.#host)),
      (error) => {
        this.#engine = undefined;
        throw encryptionError("not_loaded", `cannot load the encryption: ${asError(error).message}`, true);
      },
    );
    return this.#engine;
  }

  /** The id of the device that the stored keys belong to. If they cannot be read, their first use says why. */
  storedDevice(): Promise<bigint | undefined> {
    return this.engine()
      .then((engine) => engine.storedDevice())
      .catch(() => undefined);
  }

  /** Whether the Hello that leaves now asks for the user's keys. They could be old by the time that the engine has loaded. */
  asksForKeys(): boolean {
    this.#loaded?.askingForKeys();
    return this.#loaded !== undefined;
  }

  /** Passes news on, in the order of the calls. */
  tell(news: (engine: Engine) => void): void {
    this.engine().then(news, this.#host.report);
  }

  request(session: Session, request: Request): Promise<PushBody> | undefined {
    // It has no text, and has to leave before a Goodbye that follows at once.
    if (request.case === "markRead") return session.forward(request);
    if (!LISTS.has(request.case) && !isForEncrypted(request)) return undefined;
    return this.engine().then((engine) => engine.request(session, request));
  }

  /** Opens an answer in place that has come without a request of its own. */
  async open(body: PushBody): Promise<void> {
    await (await this.engine()).openBody(body);
  }

  /** Calls `deliver` when the push is open. Those of one group keep their order. */
  push(body: PushBody, deliver: () => void): void {
    const { group } = body.value as { group?: Uint8Array };
    const isOwn = body.case === "ownChanged" && body.value.groups.some((state) => isEncrypted(state.group));
    const isSealed = isOwn || (group !== undefined && isEncrypted(group));
    if (isSealed || ["keysChanged", "gap", "bump"].includes(body.case)) this.tell((engine) => engine.heard(body));
    if (isSealed) this.#openInOrder(group === undefined ? "" : groupIdText(group), body, deliver);
    else deliver();
  }

  #openInOrder(group: string, body: PushBody, deliver: () => void): void {
    const session = this.#host.session();
    if (++this.#waitingPushes > WAITING_PUSHES) session?.end(disconnected("too many messages wait for their keys"));
    const isCurrent = (): boolean => session?.alive !== false;
    const open = async (): Promise<void> => {
      try {
        if (isCurrent()) await (await this.engine()).openBody(body);
        if (isCurrent()) deliver();
      } catch (error) {
        this.#host.report(asError(error));
      }
      this.#waitingPushes--;
      if (this.#pushes.get(group) === opened) this.#pushes.delete(group);
    };
    const opened = (this.#pushes.get(group) ?? Promise.resolve()).then(open);
    this.#pushes.set(group, opened);
  }
}
