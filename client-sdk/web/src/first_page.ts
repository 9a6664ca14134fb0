/** The first page of one of the user's lists, for which Hello asks. */
export class FirstPage<Page> {
  #asked: bigint | undefined;
  #answer: { readonly since: bigint | undefined; readonly page: Page | undefined } | undefined;

  /** Returns the request for Hello. */
  ask(since: bigint): { since: bigint } {
    this.#asked = since;
    return { since };
  }

  /** Keeps the page of Welcome. Undefined: there is none, or changes after it may have been missed. */
  keep(page: Page | undefined): void {
    this.#answer = { since: this.#asked, page };
  }

  /** Returns the page once, if it has the changes since this time. */
  take(since: bigint): Page | undefined {
    const answer = this.#answer;
    this.#answer = undefined;
    return answer?.since === since ? answer.page : undefined;
  }
}
