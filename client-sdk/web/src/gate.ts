/**
 * The gate between the client and its session, through which all traffic of encrypted conversations passes. The rest of
 * the client sees plain texts, and the node sees none. The cryptography is in `encryption/`, which is loaded only with
 * the option `encryption`.
 */
import type { Engine } from "./encryption/engine.ts";
import type { EncryptionHost } from "./encryption/host.ts";
import { asError, disconnected, encryptionError } from "./errors.ts";
import { groupIdText, isEncrypted } from "./ids.ts";
import { isForEncrypted, type PushBody, type Request, type Session, type SessionGate } from "./session.ts";

/** The requests whose responses can contain texts of any conversation. */
const LISTS: ReadonlySet<Request["case"]> = new Set(["listGroups", "getOwn", "search"]);
/**
 * Maximum number of pushes that wait for decryption. Beyond it, the session ends, and the next one fetches what is
 * missing.
 */
const WAITING_PUSHES = 2_000;

export class Gate implements SessionGate {
  readonly #host: EncryptionHost;
  #engine: Promise<Engine> | undefined;
  #loaded: Engine | undefined;
  /** For each group, the promise of its last queued push, after which the next one is decrypted. */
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

  /**
   * Returns the id of the device that the stored keys belong to. Undefined if they cannot be read; their first use then
   * reports why.
   */
  storedDevice(): Promise<bigint | undefined> {
    return this.engine()
      .then((engine) => engine.device.storedId())
      .catch(() => undefined);
  }

  /**
   * Whether the Hello that is about to be sent asks for the user's keys. It does only if the engine is loaded, because
   * the keys could otherwise be outdated by the time it is.
   */
  asksForKeys(): boolean {
    this.#loaded?.device.asking();
    return this.#loaded !== undefined;
  }

  /** Calls `news` with the engine once that is loaded. The callbacks run in the order of the calls. */
  tell(news: (engine: Engine) => void): void {
    this.engine().then(news, this.#host.report);
  }

  /** Encrypts and sends a request, and decrypts its reply. Returns undefined if it needs neither. */
  request(session: Session, request: Request): Promise<PushBody> | undefined {
    // A read mark has no text, and must be sent before a Goodbye that follows at once.
    if (request.case === "markRead") return session.forward(request);
    if (!LISTS.has(request.case) && !isForEncrypted(request)) return undefined;
    return this.engine().then((engine) => engine.request(session, request));
  }

  /** Decrypts, in place, a response that arrived without a request of its own. */
  async open(body: PushBody): Promise<void> {
    await (await this.engine()).openBody(body);
  }

  /** Decrypts a push if necessary, and then calls `deliver`. The pushes of one group keep their order. */
  push(body: PushBody, deliver: () => void): void {
    const { group } = body.value as { group?: Uint8Array };
    const isOwn = body.case === "ownChanged" && body.value.groups.some((state) => isEncrypted(state.group));
    const isSealed = isOwn || (group !== undefined && isEncrypted(group));
    if (isSealed || ["keysChanged", "gap", "bump"].includes(body.case)) this.tell((engine) => engine.onPush(body));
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
