/** The user to whom a store belongs. */
import { FolkmootError, LocalCode } from "../errors.ts";
import { userIdText } from "../ids.ts";
import type { Session } from "../session.ts";
import type { Owner, Store } from "./store.ts";

export class StoreOwner {
  /** Whether a server has confirmed that the client's user owns the store. */
  isConfirmed = false;
  readonly #store: Store | undefined;
  #known: Owner | undefined;

  constructor(store: Store | undefined) {
    this.#store = store;
  }

  /** Id of the user, from the store or the first session. */
  get user(): string | undefined {
    return this.#known?.user;
  }

  async restore(): Promise<void> {
    this.#known = await this.#store?.owner();
  }

  /** Ends the session and throws if the store belongs to another user. */
  check(session: Session): void {
    const { cluster, user, visitor } = session.welcome;
    // A visitor has another id in each session.
    const owner = { cluster, user: user.length === 0 || visitor ? "" : userIdText(user) };
    const known = this.#known;
    if (known === undefined) {
      this.#known = owner;
      void this.#store?.rememberOwner(owner);
    } else if (this.#store !== undefined && (known.user !== owner.user || known.cluster !== owner.cluster)) {
      session.goodbye();
      const help = "this store belongs to another user: use another name or file for each user";
      throw new FolkmootError(LocalCode.Closed, "wrong_store", help, false);
    }
    this.isConfirmed = true;
  }
}
