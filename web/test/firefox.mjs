// Controls a headless Firefox over WebDriver BiDi, which it speaks without a driver.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Driver } from "./browser.mjs";

/** Everything but loopback goes to a proxy that does not exist, so Firefox reaches nobody outside this machine. */
const PREFERENCES = {
  "network.proxy.type": 1,
  "network.proxy.http": "127.0.0.1",
  "network.proxy.http_port": 9,
  "network.proxy.ssl": "127.0.0.1",
  "network.proxy.ssl_port": 9,
  "network.proxy.failover_direct": false,
  "network.trr.mode": 5,
  "network.captive-portal-service.enabled": false,
  "network.connectivity-service.enabled": false,
  "dom.push.connection.enabled": false,
  "datareporting.policy.dataSubmissionEnabled": false,
  "toolkit.telemetry.enabled": false,
  "app.update.enabled": false,
  "app.normandy.enabled": false,
  "extensions.update.enabled": false,
  "browser.safebrowsing.malware.enabled": false,
  "browser.safebrowsing.phishing.enabled": false,
  "browser.region.update.enabled": false,
  "browser.shell.checkDefaultBrowser": false,
  "services.settings.server": "data:,",
  // The page of a new tab, and spare processes, make each start slower.
  "browser.newtabpage.enabled": false,
  "browser.newtab.preload": false,
  "browser.urlbar.quicksuggest.enabled": false,
  "dom.ipc.processPrelaunch.enabled": false,
  "privacy.reduceTimerPrecision": false, // for benchmarks
};

/** The keys that have no sign, as WebDriver names them. */
const KEYS = { Tab: "\ue004", Enter: "\ue007", Control: "\ue009", Alt: "\ue00a", Escape: "\ue00c", ArrowUp: "\ue013", ArrowDown: "\ue015" };

/** The value that WebDriver describes. */
function plain({ type, value }) {
  if (type === "null") return null;
  if (type === "array") return value.map(plain);
  return type === "object" ? Object.fromEntries(value.map(([key, one]) => [key, plain(one)])) : value;
}

export class Firefox extends Driver {
  static title = "Firefox";
  #context;

  static async start(preferences = {}) {
    const browser = new this();
    const lines = Object.entries({ ...PREFERENCES, ...preferences }).map((one) => `user_pref(${one.map((part) => JSON.stringify(part)).join(", ")});\n`);
    writeFileSync(join(browser.profile, "user.js"), lines.join(""));
    const flags = ["--headless", "--no-remote", "--profile", browser.profile, "--remote-debugging-port", "0", "--remote-allow-system-access", "about:blank"];
    const address = await browser.launch(process.env.FIREFOX ?? "firefox-esr", flags, /WebDriver BiDi listening on (ws:\S+)/);
    await browser.connect(`${address}/session`);
    await browser.call("session.new", { capabilities: { alwaysMatch: { acceptInsecureCerts: true } } });
    await browser.call("session.subscribe", { events: ["log.entryAdded"] });
    browser.#context = (await browser.call("browsingContext.getTree")).contexts[0].context;
    return browser;
  }

  /** Starts a browser with this view, and with a microphone that beeps. */
  static async withView(width, height, dark, preferences = {}) {
    const browser = await this.start({
      "layout.css.prefers-color-scheme.content-override": dark ? 0 : 1,
      "media.navigator.streams.fake": true, "media.navigator.permission.disabled": true, "media.autoplay.default": 0,
      ...preferences,
    });
    await browser.call("browsingContext.setViewport", { context: browser.#context, viewport: { width, height } });
    return browser;
  }

  receive(message) {
    if (message.method === "log.entryAdded" && message.params.type === "javascript" && message.params.level === "error") {
      this.faults.push(message.params.text);
    }
    super.receive(message);
  }

  async go(url) {
    await this.call("browsingContext.navigate", { context: this.#context, url, wait: "interactive" });
  }

  async reload() {
    await this.call("browsingContext.reload", { context: this.#context, wait: "interactive" });
  }

  async value(expression) {
    const { result, exceptionDetails } = await this.call("script.evaluate", {
      expression, target: { context: this.#context }, awaitPromise: true,
    });
    if (exceptionDetails) throw new Error(exceptionDetails.text);
    return plain(result);
  }

  /** The same in the window of the browser, outside of the page. */
  async valueInside(expression) {
    const { contexts } = await this.call("browsingContext.getTree", { "moz:scope": "chrome" });
    const { result, exceptionDetails } = await this.call("script.evaluate", {
      expression, target: { context: contexts[0].context }, awaitPromise: true,
    });
    if (exceptionDetails) throw new Error(exceptionDetails.text);
    return plain(result);
  }

  /** Waits until an expression has a value there. */
  async untilInside(expression) {
    for (let turn = 0; turn < 600; turn++) {
      const found = await this.valueInside(expression);
      if (found) return found;
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
    throw new Error(`not in time: ${expression}`);
  }

  /** Continues in the tab whose address ends like this, as soon as there is one. */
  async useNewTab(end) {
    for (let turn = 0; turn < 300; turn++) {
      const { contexts } = await this.call("browsingContext.getTree");
      const found = contexts.find(({ url }) => url.endsWith(end));
      if (found !== undefined) return void (this.#context = found.context);
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
    throw new Error(`no tab shows ${end}`);
  }

  async insert(text) {
    await this.value(`void document.execCommand("insertText", false, ${JSON.stringify(text)})`);
  }

  async press(key, modifier) {
    const held = modifier === undefined ? [] : [KEYS[modifier]];
    const pressed = [...held, KEYS[key] ?? key];
    const actions = [...pressed.map((value) => ({ type: "keyDown", value })), ...pressed.reverse().map((value) => ({ type: "keyUp", value }))];
    await this.call("input.performActions", { context: this.#context, actions: [{ type: "key", id: "keyboard", actions }] });
  }

  async touch([first, ...others], times = 1) {
    const move = (point) => ({ type: "pointerMove", ...point });
    const once = [move(first), { type: "pointerDown", button: 0 }, ...others.map(move), { type: "pointerUp", button: 0 }];
    const actions = Array.from({ length: times }, () => once).flat();
    await this.call("input.performActions", { context: this.#context, actions: [{ type: "pointer", id: "finger", parameters: { pointerType: "touch" }, actions }] });
  }

  async choose(selector, path) {
    const { nodes } = await this.call("browsingContext.locateNodes", { context: this.#context, locator: { type: "css", value: selector } });
    await this.call("input.setFiles", { context: this.#context, element: { sharedId: nodes[0].sharedId }, files: [path] });
  }

  async screenshot(path) {
    const { data } = await this.call("browsingContext.captureScreenshot", { context: this.#context });
    writeFileSync(path, Buffer.from(data, "base64"));
  }
}
