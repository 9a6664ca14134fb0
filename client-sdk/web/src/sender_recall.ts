/** Recalls what one user has recently written in a group, such as the spam of somebody who was banned. For admins. */
import { fullJitter, sleep } from "./backoff.ts";
import type { Folkmoot } from "./client.ts";
import { readEntry } from "./entry.ts";
import { asError, Code } from "./errors.ts";
import { groupIdBytes } from "./ids.ts";
import { LARGE_PAGE } from "./limits.ts";
import type { Signal } from "./platform/platform.ts";

/** Maximum number of pages that one run reads, and of recalls that it sends. */
const [PAGES_MOST, RECALLS_MOST] = [100, 1_000];
/** A run fails after this many attempts of one request, or if the server asks for a longer pause. */
const [ATTEMPTS_MOST, PAUSE_MOST_MS] = [5, 10_000];

/**
 * Finds a sender's messages by reading the log backwards, and recalls them. It does not use the search, which lags
 * behind, and covers neither encrypted messages nor the archive.
 */
export class SenderRecall {
  /** Number of messages that were recalled, in all runs together. */
  recalled = 0;
  /** Number of messages whose recall the server has refused, such as red packets that still contain money. */
  refused = 0;
  readonly #client: Folkmoot;
  readonly #group: string;
  readonly #sender: string;
  readonly #since: number;
  /** The next page ends before this seq. 0 means the newest page, and 1 that no page is left. */
  #before = 0;
  /** The messages of the last page that are still to be recalled. */
  #toRecall: number[] = [];
  /** The seqs of messages that are already recalled, each kept until the reading reaches that message. */
  readonly #alreadyRecalled = new Set<number>();

  /**
   * Only messages from the time `since` on, in milliseconds since 1970, are recalled. Messages that this user cannot
   * read stay.
   */
  constructor(client: Folkmoot, group: string, sender: string, since: number) {
    this.#client = client;
    this.#group = group;
    this.#sender = sender;
    this.#since = since;
  }

  /**
   * Recalls one message after the other, the newest first. Resolves to true when done, and to false if it has stopped
   * at its limits or because of `signal`. Rejects with a FolkmootError. After false or an error, the next run continues
   * where this one stopped.
   */
  async run(signal?: Signal): Promise<boolean> {
    let [pages, recalls, failures] = [0, 0, 0];
    while (this.#toRecall.length > 0 || this.#before !== 1) {
      const seq = this.#toRecall.at(-1);
      if (signal?.aborted || (seq === undefined ? pages++ >= PAGES_MOST : recalls++ >= RECALLS_MOST)) return false;
      try {
        await (seq === undefined ? this.#readPage() : this.#recall(seq));
        failures = 0;
      } catch (thrown) {
        const error = asError(thrown);
        if (!error.temporary || ++failures >= ATTEMPTS_MOST || error.retryAfterMs > PAUSE_MOST_MS) throw error;
        await sleep(Math.max(error.retryAfterMs, fullJitter(failures)));
      }
    }
    return true;
  }

  async #readPage(): Promise<void> {
    const group = groupIdBytes(this.#group);
    const value = { group, before: BigInt(this.#before), limit: LARGE_PAGE, backward: true };
    const page = await this.#client.request({ case: "history", value }, "log");
    const entries = page.entries.map((sealed) => readEntry(sealed));
    for (const { kind, header } of entries) if (kind === "recall") this.#alreadyRecalled.add(Number(header.target));
    // Times can be out of order after an outage or an import, so only a whole page of older entries ends the reading.
    const recent = entries.filter(({ time }) => time >= this.#since);
    this.#before = recent.length === 0 ? 1 : (entries[0]?.seq ?? 1);
    this.#toRecall = recent
      .filter(({ seq }) => !this.#alreadyRecalled.delete(seq))
      .filter(({ kind, sender }) => sender === this.#sender && (kind === "message" || kind === "action"))
      .map(({ seq }) => seq);
  }

  async #recall(seq: number): Promise<void> {
    try {
      await this.#client.group(this.#group).moderation.recallOnce(seq);
      this.recalled++;
    } catch (error) {
      const { code } = asError(error);
      if (code !== Code.Forbidden && code !== Code.TargetNotFound) throw error;
      this.refused++;
    }
    this.#toRecall.pop();
  }
}
