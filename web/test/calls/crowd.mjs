// Many people in one Chromium, because a browser for each would need too many cores.
import assert from "node:assert/strict";
import { pageScript } from "../bundle.mjs";
import { until } from "./chat_node.mjs";

export const names = (count) => Array.from({ length: count }, (_, at) => `guest${at}`);

export class Crowd {
  /** `user` has an empty browser. The people have their sessions at this node. */
  static async open({ browser }, node) {
    await browser.call("Page.setBypassCSP", { enabled: true });
    await browser.go(`${node.url}readyz`);
    await browser.until(`location.pathname === "/readyz"`, "a page of the node");
    const script = JSON.stringify(await pageScript("calls/crowd_page.mjs"));
    await browser.value(
      `import(URL.createObjectURL(new Blob([${script}], { type: "text/javascript" }))).then(() => {})`,
    );
    return Object.assign(new Crowd(), { browser, node });
  }

  #ask(name, ...values) {
    return this.browser.value(`crowd.${name}(...${JSON.stringify(values)})`);
  }

  /** These users join the call of the group, one after the other. With a `height`, they watch its first camera. */
  async join(subjects, group, height) {
    for (const subject of subjects) {
      await this.#ask("join", await this.node.tokenOf(subject), group, height);
      await until(`the connection of ${subject}`, async () => {
        const state = (await this.#ask("states")).at(-1);
        assert.match(state, /connect/, subject);
        return state === "connected";
      });
    }
  }

  /** Waits until a counter of `getStats` has grown by so much for each person. */
  async receives(kind, counter, more) {
    const before = await this.#ask("counters", kind, counter);
    await until(`${more} more of ${counter} for everybody`, async () =>
      (await this.#ask("counters", kind, counter)).every((count, at) => count >= before[at] + more),
    );
  }

  leave() {
    return this.#ask("leave");
  }
}
