/** The messages of others that a region has accepted while the home of their group is unreachable. */
import { type Entry, readEntry } from "./entry.ts";
import { FolkmootError } from "./errors.ts";
import type { Tentative } from "./gen/folkmoot/v1/client_pb.ts";
import { clientMsgIdText, sameBytes, userIdText } from "./ids.ts";
import { TENTATIVE_MAX } from "./limits.ts";
import type { Outbox } from "./outbox.ts";

/** Identifies a message before and after it is committed. */
const attempt = (of: Pick<Entry, "sender" | "device" | "clientMsgId">): string =>
  of.clientMsgId.length === 0 ? "" : `${of.sender} ${of.device} ${clientMsgIdText(of.clientMsgId)}`;

export class TentativeMessages {
  readonly #entries = new Map<string, Entry>();

  /** Ordered by time. */
  get list(): readonly Entry[] {
    return [...this.#entries.values()].sort((a, b) => (a.hlc < b.hlc ? -1 : 1));
  }

  /** Takes a push, and tells the outbox what has become of the messages of the user `me`. */
  take(push: Tentative, me: string | undefined, outbox: Outbox): void {
    for (const sealed of push.entries) {
      const entry = readEntry(sealed);
      // The outbox already shows the messages of this device.
      const isOwn = outbox.items.some(({ clientMsgId }) => clientMsgId && sameBytes(clientMsgId, entry.clientMsgId));
      if (!isOwn && this.#entries.size < TENTATIVE_MAX) this.#entries.set(attempt(entry), entry);
    }
    for (const { sender, device, clientMsgId, seq, error } of push.settled) {
      const user = userIdText(sender);
      this.#entries.delete(attempt({ sender: user, device, clientMsgId }));
      if (user === me) outbox.settled(clientMsgId, error === undefined ? Number(seq) : FolkmootError.fromWire(error));
    }
  }

  /** Returns whether this entry of the log was among them. */
  committed(entry: Entry): boolean {
    return this.#entries.size > 0 && this.#entries.delete(attempt(entry));
  }

  clear(): void {
    this.#entries.clear();
  }
}
