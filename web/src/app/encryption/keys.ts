/** What the page knows about the user's keys and those of the open conversations. The SDK does the actual work. */
import { LocalValues } from "../local_values.ts";
import { type ConversationKeys, Emitter, type Encryption, type Folkmoot } from "../sdk.ts";

const RETRY_MS = 5_000;

export class Keys extends Emitter<{ change: undefined; status: undefined; waiting: undefined }> {
  /** Undefined until it has loaded. */
  encryption: Encryption | undefined;
  /** The client has no encryption, as on a page without TLS or WebAssembly. */
  isMissing = false;
  /** The key status of each conversation, by group id. */
  readonly statuses = new Map<string, ConversationKeys>();
  /** The groups for which a notice currently says that people wait to be let in. */
  readonly waiting = new Set<string>();
  readonly #kept: LocalValues<{ isHeld?: true | undefined }>;

  constructor(client: Folkmoot, keptAs: string | undefined) {
    super();
    this.#kept = new LocalValues(keptAs && `keys in ${keptAs}`);
    void this.#load(client);
  }

  /**
   * Whether this device has the user's keys. The answer is stored, so it is known even while the keys cannot be loaded.
   */
  get isHeld(): boolean {
    return this.#kept.get("own")?.isHeld === true;
  }

  show(status: ConversationKeys): void {
    this.statuses.set(status.group, status);
    this.emit("status", undefined);
  }

  countWaiting(group: string, counts: boolean): void {
    if (counts === this.waiting.has(group)) return;
    if (!this.waiting.delete(group)) this.waiting.add(group);
    this.emit("waiting", undefined);
  }

  forget(): void {
    this.#kept.forget();
  }

  async #load(client: Folkmoot): Promise<void> {
    try {
      this.encryption = await client.encryption();
      this.encryption.on("change", () => this.#changed());
      this.encryption.on("status", (status) => this.show(status));
    } catch (error) {
      this.isMissing = (error as Error).name === "no_encryption";
      if (!this.isMissing) setTimeout(() => client.state !== "closed" && void this.#load(client), RETRY_MS);
    }
    this.#changed();
  }

  #changed(): void {
    const state = this.encryption?.state ?? "loading";
    if (state !== "loading") this.#kept.update("own", { isHeld: state === "ready" || undefined });
    this.emit("change", undefined);
  }
}
