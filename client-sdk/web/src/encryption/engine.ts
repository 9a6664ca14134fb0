/** Wires together the parts of the encryption for one client. `gate.ts` calls it. */
import { Code, noEncryption, refusalError } from "../errors.ts";
import type { SealedEntry } from "../gen/folkmoot/v1/entry_pb.ts";
import { groupIdText, hlcMillis, isEncrypted, sameBytes, userIdBytes } from "../ids.ts";
import { FIRST_PAGE } from "../limits.ts";
import { isSelfGroup } from "../moderator_notice.ts";
import { isForEncrypted, type PushBody, type Request, type Session } from "../session.ts";
import { Api } from "./api.ts";
import { Chosen } from "./chosen.ts";
import { Core } from "./core.ts";
import { Device } from "./device.ts";
import { changesKeys } from "./entries.ts";
import type { Context, EncryptionHost } from "./host.ts";
import { Inbound } from "./inbound.ts";
import { Keyring } from "./keyring.ts";
import { Opener } from "./opener.ts";
import { Outbound } from "./outbound.ts";
import { Readers } from "./readers.ts";
import { Sweep } from "./sweep.ts";
import { pollInterval, Timers } from "./timers.ts";
import { Trees } from "./trees.ts";
import type { EncryptionState } from "./types.ts";
import { Vault } from "./vault.ts";

const KEY_EVENTS_MAX = 200;
/** The delay before the newest stored page is verified again, so that a burst of messages causes only one check. */
const CHECK_PAGE_MS = 5_000;

function encryptedGroupOf({ value }: Request | PushBody): string | undefined {
  const { group } = value as { group?: Uint8Array };
  return group !== undefined && isEncrypted(group) ? groupIdText(group) : undefined;
}

export class Engine {
  readonly encryption: Api;
  readonly device: Device;
  readonly trees: Trees;
  readonly #context: Context;
  readonly #keyring: Keyring;
  readonly #readers: Readers;
  readonly #opener: Opener;
  readonly #sweep: Sweep;
  readonly #inbound: Inbound;
  readonly #outbound: Outbound;
  /** The device's state and key generation for which the open conversations were last checked. */
  #checkedFor = "";

  constructor(host: EncryptionHost) {
    if (host.options.encryption === undefined) throw noEncryption();
    const context: Context = {
      host,
      core: new Core(host.options.encryption),
      vault: new Vault(host.options),
      timers: new Timers((name, error) => context.log(`cannot ${name}: ${error.message}`)),
      log: (what, group) => {
        this.encryption.keyEvents = [...this.encryption.keyEvents, { time: Date.now(), group, what }].slice(
          -KEY_EVENTS_MAX,
        );
      },
    };
    const device = new Device(context, (before) => this.#deviceChanged(before));
    const chosen = new Chosen(context);
    this.#context = context;
    this.device = device;
    this.#keyring = new Keyring(context, device, (group) => this.trees.updateSoon(group));
    this.#readers = new Readers(context, (group) => this.trees.update(group));
    this.#opener = new Opener(context, device, this.#keyring, this.#readers, async (group, leaves) => {
      for (const { seq } of leaves) this.trees.sawLeave(group, Number(seq));
      await chosen
        .outdate(group, ({ user, at }) =>
          leaves.some(({ subject, hlc }) => hlcMillis(hlc) > at && sameBytes(subject, userIdBytes(user))),
        )
        .catch(() => context.log("cannot end the choices of those who have left", group));
    });
    this.trees = new Trees(context, device, chosen, {
      learned: async (group, keys) => {
        if (await this.#keyring.keep(group, keys)) this.#opener.retry(group);
      },
      checked: (status) => {
        if (["ready", "unconfirmed", "stuck"].includes(status.access)) host.gotKeys(status.group, false);
        this.#opener.retry(status.group); // it may have further readers
        this.encryption.emit("status", status);
      },
      changed: (group, isUnfit) => this.encryption.calls.changed(group, isUnfit),
      left: (group, seq) => this.encryption.calls.left(group, seq),
    });
    this.#sweep = new Sweep(context, device, this.trees, chosen, () => this.encryption.emit("change", undefined));
    this.#inbound = new Inbound(context, device, this.#opener);
    this.#outbound = new Outbound(context, device, this.trees, this.#opener, chosen);
    this.encryption = new Api(context, device, this.trees, this.#sweep, this.#opener, this.#keyring, chosen);
    context.timers.run("load the keys", 0, () => device.load());
  }

  /**
   * Call this when a session has begun. It checks the device's keys, and retries the entries that are still unreadable.
   */
  attach(): void {
    this.device.attach();
    this.#refreshAfter(0);
    this.#opener.retryAll();
  }

  activated(group: string, isResumed: boolean): void {
    if (!isEncrypted(group)) return;
    if (!isResumed) this.#opener.forget(group);
    this.trees.activated(group, isResumed);
  }

  /** Handles what a push says about keys, without waiting for earlier pushes to be decrypted. */
  onPush(body: PushBody): void {
    if (body.case === "tentative") this.#outbound.settled(groupIdText(body.value.group), body.value.settled);
    if (body.case === "bump") this.#sweep.bumped(groupIdText(body.value.group));
    if (body.case === "bump" && body.value.head !== undefined && isEncrypted(body.value.group))
      this.trees.bumped(groupIdText(body.value.group), body.value.head);
    if (body.case !== "keysChanged" && body.case !== "gap" && body.case !== "accessLost") return;
    const group = groupIdText(body.value.group);
    this.trees.changed(group);
    if (!isSelfGroup(group)) return;
    this.device.invalidate();
    this.trees.allChanged();
    this.#refreshAfter(0);
  }

  openStored(group: string, entries: readonly SealedEntry[], isNewestPage: boolean): Promise<void> {
    return isNewestPage ? this.#opener.openPage(group, entries) : this.#opener.open(group, entries);
  }

  openBody(body: PushBody): Promise<void> {
    return this.#open(body, encryptedGroupOf(body));
  }

  async request(session: Session, request: Request): Promise<PushBody> {
    const group = encryptedGroupOf(request);
    if (group === undefined && isForEncrypted(request)) return this.#outbound.create(session, request);
    if (group !== undefined && request.case === "search") {
      const { searchLog } = await import("./search.ts");
      return { case: "searchResults", value: await searchLog(this.#context, this.#opener, request.value) };
    }
    const reply = await (group === undefined ? session.forward(request) : this.#outbound.send(session, group, request));
    await this.#open(reply, group);
    return reply;
  }

  /**
   * Rejects if the recovery key is not marked as saved, because the user may then still need the keys on this device.
   */
  async checkRecoveryKey(): Promise<void> {
    await this.device.load();
    if (!this.encryption.isRecoveryKeyUnsaved) return;
    const why = "the recovery key is not marked as saved, so nothing was deleted: let the user save one first";
    throw refusalError(Code.Forbidden, why);
  }

  /** Deletes this device's keys if the option `keys` stores them. Does nothing if they are in the client's store. */
  async eraseKeys(): Promise<void> {
    if (this.#context.host.options.keys !== undefined) await this.#context.vault.erase();
  }

  close(): void {
    const { timers, core, vault } = this.#context;
    for (const part of [timers, core, vault]) part.close();
  }

  async #open(body: PushBody, group: string | undefined): Promise<void> {
    await this.#inbound.open(body, group);
    // Also watch the entries: a `keysChanged` push can be dropped silently, but an entry cannot.
    if (group !== undefined && body.case === "deliver" && body.value.entries.some(changesKeys))
      this.trees.changed(group);
    const { store } = this.#context.host.options;
    if (store === undefined || group === undefined || (body.case !== "deliver" && body.case !== "log")) return;
    // The newest stored page has changed. Reading it now caches its verification, so that the conversation opens fast
    // next time.
    this.#context.timers.run(`check the page of ${group}`, CHECK_PAGE_MS, async () => {
      await store.written;
      await store.page(group, undefined, FIRST_PAGE);
    });
  }

  /**
   * Schedules a check of the user's devices after `ms`. Each check schedules the next, which also renews the key
   * package in a long session.
   */
  #refreshAfter(ms: number): void {
    this.#context.timers.run("check the devices", ms, async () => {
      if (this.#context.host.session() === undefined) return; // the next session begins again
      if (ms > 0) this.device.invalidate();
      try {
        await this.device.refreshOnce();
        this.#sweep.runInBackground();
      } finally {
        this.#refreshAfter(pollInterval(this.device.linkAskedAt));
      }
    });
  }

  #deviceChanged(before: EncryptionState): void {
    const { state, generation, problem } = this.device;
    if (state === "ended") for (const part of [this.#keyring, this.#readers, this.#opener]) part.forget();
    const isUnlocked = before !== "ready" && before !== "loading";
    if (state === "ready" && problem === undefined && (isUnlocked || this.#inbound.lacksDrafts)) {
      this.#inbound.lacksDrafts = false;
      this.#context.host.readLists();
    }
    if (this.#checkedFor !== `${state} ${generation}`) {
      this.#checkedFor = `${state} ${generation}`;
      this.#opener.retryAll();
      this.trees.allChanged();
      this.#sweep.runInBackground();
    }
    if (this.device.linkAskedAt !== undefined) this.#refreshAfter(pollInterval(this.device.linkAskedAt));
    this.encryption.emit("change", undefined);
  }
}
