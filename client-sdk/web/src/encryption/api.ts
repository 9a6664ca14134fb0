/** The calls of `client.encryption()`. `types.ts` describes them. */
import { create, fromBinary } from "@bufbuild/protobuf";
import { base64Decode } from "@bufbuild/protobuf/wire";
import { Emitter } from "../emitter.ts";
import { readEntry } from "../entry.ts";
import { Code, encryptionError, type FolkmootError, refusalError } from "../errors.ts";
import { SealedEntrySchema } from "../gen/folkmoot/v1/entry_pb.ts";
import { EncryptionMode, OwnKeyCopySchema } from "../gen/folkmoot/v1/keys_pb.ts";
import { groupIdBytes, isEncrypted, sameBytes, userIdBytes } from "../ids.ts";
import { type Message, messageOf } from "../view.ts";
import { CallKeys } from "./call_keys.ts";
import type { Chosen } from "./chosen.ts";
import { type Device, noKeys } from "./device.ts";
import { isFromReader } from "./entries.ts";
import { linkTag, sealHandover } from "./handover.ts";
import { type Context, needSession } from "./host.ts";
import type { Keyring } from "./keyring.ts";
import type { Opener } from "./opener.ts";
import { seenReaders } from "./readers.ts";
import type { Sweep } from "./sweep.ts";
import { checkAccess, type Trees } from "./trees.ts";
import type {
  Addition,
  ConversationKeys,
  Encryption,
  EncryptionEvents,
  EncryptionState,
  KeyDevice,
  KeyEvent,
  Newcomer,
  PushedMessage,
  Safety,
} from "./types.ts";

function requireEncrypted(group: string): string {
  if (!isEncrypted(groupIdBytes(group))) throw refusalError(Code.Invalid, "this conversation is not encrypted");
  return group;
}

export class Api extends Emitter<EncryptionEvents> implements Encryption {
  keyEvents: readonly KeyEvent[] = [];
  readonly calls: CallKeys;
  readonly #context: Context;
  readonly #device: Device;
  readonly #trees: Trees;
  readonly #sweep: Sweep;
  readonly #opener: Opener;
  readonly #keyring: Keyring;
  readonly #chosen: Chosen;

  constructor(
    context: Context,
    device: Device,
    trees: Trees,
    sweep: Sweep,
    opener: Opener,
    keyring: Keyring,
    chosen: Chosen,
  ) {
    super();
    this.#context = context;
    this.#device = device;
    this.#trees = trees;
    this.#sweep = sweep;
    this.#opener = opener;
    this.#keyring = keyring;
    this.#chosen = chosen;
    this.calls = new CallKeys(context, trees);
  }

  override emit<K extends keyof EncryptionEvents>(name: K, event: EncryptionEvents[K]): void {
    super.emit(name, event);
  }

  get state(): EncryptionState {
    return this.#device.state;
  }
  get problem(): FolkmootError | undefined {
    return this.#device.problem;
  }
  get mode(): Encryption["mode"] {
    const mode = this.#context.host.session()?.welcome.encryption;
    if (mode === undefined) return undefined;
    return mode === EncryptionMode.OFFER ? "offer" : mode === EncryptionMode.DIRECT ? "direct" : "off";
  }
  get devices(): readonly KeyDevice[] {
    return this.#device.devices;
  }
  get isFull(): boolean {
    return this.#device.isFull;
  }
  get isRecoveryKeyUnsaved(): boolean {
    return this.state === "ready" && this.#device.notes.isRecoveryKeyUnsaved === true;
  }
  get unfinished(): readonly string[] {
    return this.#sweep.unfinished;
  }

  async refresh(): Promise<EncryptionState> {
    await this.#device.refresh();
    return this.state;
  }

  async setUp(): Promise<string> {
    const recoveryKey = await this.drawRecoveryKey();
    await this.#device.write(async (input) => {
      const { own, value } = await this.#context.core.call("createKeys", { ...input, replace: false, recoveryKey });
      // Store this note before the request: the response may be lost, or the page closed.
      await this.#device.note(() => ({ isRecoveryKeyUnsaved: true }));
      return { own, ...value };
    });
    return recoveryKey;
  }

  async drawRecoveryKey(): Promise<string> {
    const { core } = this.#context;
    // A recovery key depends on no device, so a dummy device will do, and no connection is needed.
    return core.call("drawRecoveryKey", {
      own: await core.call("newDevice", { user: new Uint8Array(16), device: 0n }),
    });
  }

  async newKeys(recoveryKey: string): Promise<void> {
    await this.#device.write(async (input) => {
      const { own, value } = await this.#context.core.call("createKeys", { ...input, replace: true, recoveryKey });
      return { own, ...value };
    }, true);
    await this.#finishKeyChange();
  }

  async newRecoveryKey(recoveryKey: string): Promise<void> {
    await this.#device.write(async ({ own: before, about }) => {
      const { own, value } = await this.#context.core.call("newRecoveryKey", { own: before, about, recoveryKey });
      return { own, ...value };
    });
    await this.#finishKeyChange();
  }

  /**
   * Marks the recovery key as saved, and completes the change of keys. This is the last step, because until then the
   * change can be repeated with the same recovery key.
   */
  async #finishKeyChange(): Promise<void> {
    await this.markRecoveryKeySaved();
    await this.#device.change(async (own) => ({ own: await this.#context.core.call("finishKeyChange", { own }) }));
  }

  async markRecoveryKeySaved(): Promise<void> {
    await this.#device.note(() => ({ isRecoveryKeyUnsaved: false }));
    this.emit("change", undefined);
  }

  async recover(typed: string): Promise<void> {
    await this.#device.write(async (input) => {
      const { own, value } = await this.#context.core.call("recover", { ...input, typed });
      return { own, write: value };
    });
  }

  requestLink(): Promise<string> {
    return this.#device.requestLink();
  }

  async readLink(link: string): Promise<string> {
    const { user, name } = await this.#context.core.call("readLink", { link });
    if (!sameBytes(user, needSession(this.#context).welcome.user))
      throw encryptionError("other_user", "this link is from a device of another user");
    return name;
  }

  async approveLink(link: string): Promise<void> {
    const { core } = this.#context;
    const { device } = await core.call("readLink", { link });
    const readers = await seenReaders(this.#context);
    await this.#device.write(async ({ own, about }) => ({
      write: await core.call("approveLink", { own, link, about }),
      handover: { device, sealed: await sealHandover(this.#context, own, linkTag(link), readers) },
    }));
    await this.markDevicesSeen([device]);
  }

  async markDevicesSeen(ids: readonly bigint[]): Promise<void> {
    await this.#device.note(({ newDevices = [] }) => ({
      newDevices: newDevices.filter((id) => !ids.includes(BigInt(id))),
    }));
    this.emit("change", undefined);
  }

  async endDevice(device: bigint): Promise<void> {
    await this.#device.refresh();
    if (this.isRecoveryKeyUnsaved && this.devices.every(({ id }) => id === device)) {
      throw encryptionError(
        "last_device",
        "all messages would be lost with the last device: save a recovery key first",
      );
    }
    await this.#device.write(async ({ own, about }) => ({
      write: await this.#context.core.call("endDevice", { own, device, about }),
    }));
    if (device !== this.#context.host.device()) await this.finishRekeys();
  }

  finishRekeys(): Promise<void> {
    return this.#sweep.run();
  }

  async hasKeys(user: string): Promise<boolean> {
    await this.#device.refreshOnce();
    return this.#device.fetchKeysOf(userIdBytes(user));
  }

  async safetyNumber(user: string): Promise<Safety | undefined> {
    if (this.#context.host.session() !== undefined) await this.hasKeys(user);
    const contact = await this.#context.core.call("contact", {
      own: await this.#device.own(),
      user: userIdBytes(user),
    });
    return contact && { digits: contact.safetyNumber, compared: contact.compared, changed: contact.changed };
  }

  async setCompared(user: string, safetyNumber: string, compared: boolean): Promise<void> {
    const input = { user: userIdBytes(user), safetyNumber, compared };
    await this.#device.change(async (own) => ({ own: await this.#context.core.call("confirm", { ...input, own }) }));
    this.#trees.allChanged();
    this.#sweep.runInBackground();
  }

  async status(group: string): Promise<ConversationKeys> {
    return this.#context.host.session() === undefined
      ? this.lastStatus(group)
      : this.#trees.update(requireEncrypted(group));
  }

  async lastStatus(group: string): Promise<ConversationKeys> {
    return this.#trees.lastStatus(requireEncrypted(group));
  }

  async add(group: string, people: readonly Newcomer[]): Promise<Addition[]> {
    // Await nothing before `#chosen.add`, so that a message that is sent after this call waits for the additions.
    requireEncrypted(group);
    if (this.state !== "ready") throw noKeys();
    try {
      const results = await this.#chosen.add(group, people);
      await this.#trees.update(group);
      return results.filter((result) => people.some(({ user }) => user === result.user));
    } catch (error) {
      this.#trees.updateSoon(group);
      throw error;
    }
  }

  async letIn(group: string, users: readonly string[]): Promise<void> {
    const people = users.map((user) => ({ user }));
    await this.#chosen.note(group, await this.#chosen.withJoins(requireEncrypted(group), people));
    const { readers } = await this.#trees.update(group, { letIn: users });
    const outsiders = users.filter((user) => !readers.includes(user));
    if (outsiders.length === 0) return;
    await this.#chosen.forget(group, outsiders);
    throw refusalError(Code.NotFound, `${outsiders[0]} is no member`);
  }

  async restart(group: string): Promise<void> {
    checkAccess(await this.#trees.update(requireEncrypted(group), { restart: true }));
  }

  async openNotification(group: string, { header, body, copy }: PushedMessage): Promise<Message | undefined> {
    try {
      if (copy) await this.#keyring.take(requireEncrypted(group), fromBinary(OwnKeyCopySchema, base64Decode(copy)));
      const sealed = create(SealedEntrySchema, { header: base64Decode(header), body: base64Decode(body) });
      await this.#opener.open(requireEncrypted(group), [sealed]);
      const entry = readEntry(sealed);
      return isFromReader(entry) ? messageOf(entry) : undefined;
    } catch {
      return undefined;
    }
  }
}
