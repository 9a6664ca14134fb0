/** Fetches the changes of one of the user's lists since a time, page by page. Welcome can bring the first page. */
import { sleep } from "./backoff.ts";
import { asError, LocalCode } from "./errors.ts";
import { LIST_PAGES, LIST_RETRY_MS } from "./limits.ts";
import type { Session } from "./session.ts";

export interface FeedHooks {
  session(): Session | undefined;
  /** Resolves when the list has been loaded from the store. */
  restored(): Promise<void> | undefined;
  /** Brings the list up to date with `readPages`. */
  update(session: Session): Promise<void>;
}

export class ChangeFeed<Page extends { readonly since: bigint; readonly next: Uint8Array }> {
  /** Whether the server may have lost changes, so that the whole list must be read again. */
  isDoubted = false;
  readonly #hooks: FeedHooks;
  #helloSince: bigint | undefined;
  #fromWelcome: { readonly since: bigint | undefined; readonly page: Page } | undefined;
  /** Whether changes may have been missed since the running update began. */
  #isStale = false;
  #running: Promise<void> | undefined;

  constructor(hooks: FeedHooks) {
    this.#hooks = hooks;
  }

  /** Returns the request for the first page that Hello carries. */
  helloRequest(since: bigint): { since: bigint } | undefined {
    if (this.isDoubted) return undefined;
    this.#helloSince = since;
    return { since };
  }

  /** Keeps the page that came with Welcome. Pass undefined if there is none, or if later changes may have been missed. */
  setFirstPage(page: Page | undefined): void {
    // Once the list is doubted, a page from before a push would undo that push.
    this.#fromWelcome = page && !this.isDoubted ? { since: this.#helloSince, page } : undefined;
  }

  /** Updates the list, and tries again after temporary errors. Resolves when no update is left to do in this session. */
  refresh(): Promise<void> {
    this.#isStale = true;
    this.#running ??= this.#run();
    return this.#running;
  }

  /** Passes each page of changes to `take`. Returns the `since` for the next call. */
  async readPages(
    since: bigint,
    request: (page: Uint8Array) => Promise<Page>,
    take: (page: Page, isFromWelcome: boolean) => void | Promise<void>,
  ): Promise<bigint> {
    const first = this.#fromWelcome?.since === since ? this.#fromWelcome.page : undefined;
    this.#fromWelcome = undefined;
    let [next, latest]: [Uint8Array, bigint] = [new Uint8Array(), since];
    for (let pages = 0; pages < LIST_PAGES && (pages === 0 || next.length > 0); pages++) {
      const page = (pages === 0 && first) || (await request(next));
      await take(page, page === first);
      if (page.since > latest) latest = page.since;
      next = page.next;
    }
    return latest;
  }

  async #run(): Promise<void> {
    await this.#hooks.restored();
    for (let session = this.#hooks.session(); session && this.#isStale; session = this.#hooks.session()) {
      this.#isStale = false;
      const error = await this.#hooks.update(session).catch(asError);
      if (!error) continue;
      // After a lost connection, the next session asks.
      if (!error.temporary || error.code === LocalCode.Disconnected) break;
      this.#isStale = true;
      await sleep(Math.max(error.retryAfterMs, LIST_RETRY_MS));
    }
    this.#running = undefined;
  }
}
