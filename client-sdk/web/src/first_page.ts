/** Holds the first page of one of the user's lists, which Hello requests and Welcome delivers. */
export class FirstPage<Page> {
  #asked: bigint | undefined;
  #answer: { readonly since: bigint | undefined; readonly page: Page | undefined } | undefined;

  /** Returns the request for Hello. */
  ask(since: bigint): { since: bigint } {
    this.#asked = since;
    return { since };
  }

  /**
   * Keeps the page that came with Welcome. Pass undefined if there is none, or if later changes may have been missed.
   */
  keep(page: Page | undefined): void {
    this.#answer = { since: this.#asked, page };
  }

  /** Returns the kept page if it was requested with the same `since`. Either way, the page is then forgotten. */
  take(since: bigint): Page | undefined {
    const answer = this.#answer;
    this.#answer = undefined;
    return answer?.since === since ? answer.page : undefined;
  }
}
