/** The messages of others that a region has accepted while the home of their group is unreachable. */
import { type Entry, readEntry } from "./entry.ts";
import type { Tentative } from "./gen/folkmoot/v1/client_pb.ts";
import { clientMsgIdText, sameBytes, userIdText } from "./ids.ts";
import { TENTATIVE_MAX } from "./limits.ts";
import type { Outgoing } from "./outbox_records.ts";

/** Identifies a message before and after it is committed. */
const messageKey = (of: Pick<Entry, "sender" | "device" | "clientMsgId">): string =>
  of.clientMsgId.length === 0 ? "" : `${of.sender} ${of.device} ${clientMsgIdText(of.clientMsgId)}`;

export class TentativeMessages {
  readonly #entries = new Map<string, Entry>();

  /** The tentative messages, ordered by time. */
  get list(): readonly Entry[] {
    return [...this.#entries.values()].sort((a, b) => (a.hlc < b.hlc ? -1 : 1));
  }

  /** Adds the tentative messages of a push, and removes those that it reports as settled. */
  take(push: Tentative, outgoing: readonly Outgoing[]): void {
    for (const sealed of push.entries) {
      const entry = readEntry(sealed);
      // The outbox already shows the messages of this device.
      const isOwn = outgoing.some(({ clientMsgId }) => clientMsgId && sameBytes(clientMsgId, entry.clientMsgId));
      if (!isOwn && this.#entries.size < TENTATIVE_MAX) this.#entries.set(messageKey(entry), entry);
    }
    for (const { sender, device, clientMsgId } of push.settled) {
      this.#entries.delete(messageKey({ sender: userIdText(sender), device, clientMsgId }));
    }
  }

  /** Removes the tentative message that this entry of the log commits. Returns whether there was one. */
  committed(entry: Entry): boolean {
    return this.#entries.size > 0 && this.#entries.delete(messageKey(entry));
  }

  clear(): void {
    this.#entries.clear();
  }
}
