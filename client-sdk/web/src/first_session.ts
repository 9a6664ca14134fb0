/** Lets the requests of a new client wait for its first session, so that an application need not wait for `ready`. */
import { disconnected, type FolkmootError } from "./errors.ts";
import { FIRST_SESSION_MS } from "./limits.ts";
import type { ReplyCase, RequestShape, Session } from "./session.ts";

const standIns = new WeakMap<Session, () => Promise<Session>>();

/**
 * Waits for the real session if `session` is a stand-in. Use it to read more than `request`, such as the session's
 * `stamp`.
 */
export const whenOpen = (session: Session): Session | Promise<Session> => standIns.get(session)?.() ?? session;

export class FirstSession {
  readonly #deadline = Date.now() + FIRST_SESSION_MS;
  readonly #opened: Promise<Session>;
  #settle!: (result: Session | Promise<never>) => void;
  #isOver = false;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor() {
    this.#opened = new Promise((resolve) => (this.#settle = resolve));
    this.#opened.catch(() => {});
  }

  /**
   * Returns a stand-in for the session, whose requests wait for the real one. Throws once the wait for the first
   * session is over.
   */
  standIn(): Session {
    const fail = (): never => {
      throw disconnected("not connected now");
    };
    const left = Math.min(this.#deadline - Date.now(), FIRST_SESSION_MS);
    if (this.#isOver || left <= 0) fail();
    const opened = (): Promise<Session> => {
      this.#timer ??= setTimeout(() => this.fail(disconnected("not connected now")), left);
      return this.#opened;
    };
    const session = {
      request: async (request: RequestShape, expect: ReplyCase, deadlineMs?: number) =>
        (await opened()).request(request, expect, deadlineMs),
      get stamp() {
        return fail();
      },
      get welcome() {
        return fail();
      },
    } as unknown as Session;
    standIns.set(session, opened);
    return session;
  }

  begin(session: Session): void {
    this.#finish(() => session);
  }

  fail(why: FolkmootError): void {
    this.#finish(() => Promise.reject(why));
  }

  #finish(result: () => Session | Promise<never>): void {
    clearTimeout(this.#timer);
    if (!this.#isOver) this.#settle(result());
    this.#isOver = true;
  }
}
