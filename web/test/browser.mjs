// Controls headless browsers: here Chromium over its DevTools protocol, in firefox.mjs Firefox.
import { spawn } from "node:child_process";
import { existsSync, mkdtempSync, rmSync, statfsSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { isFullSize } from "./size.mjs";

const KEY_CODES = { Tab: 9, Enter: 13, Escape: 27, ArrowUp: 38, ArrowDown: 40 };
const MODIFIERS = { Alt: 1, Control: 2 };
/** Chromium without its own interface, as Debian installs it. It starts and opens a page with a third of the work. */
const HEADLESS_SHELL = "/usr/lib/chromium/chromium-headless-shell";
/** Time between two looks at a page, in milliseconds. */
const LOOK_MS = 50;

/** Runs in the page. Of a promise, the result counts. */
async function becomesTrue(look, looks, pause) {
  for (let turn = 0; turn < looks; turn++) {
    if (await look()) return true;
    await new Promise((resolve) => setTimeout(resolve, pause));
  }
  return false;
}

/** Runs in the page. The app's service worker stores 200 files, which costs more than most tests: it waits for `allowWorker`. */
function delayWorker() {
  if (navigator.serviceWorker === undefined) return;
  const { register } = ServiceWorkerContainer.prototype;
  const allowed = new Promise((resolve) => (window.allowWorker = resolve));
  ServiceWorkerContainer.prototype.register = function (...all) {
    return allowed.then(() => register.apply(this, all));
  };
}

/** Runs in the page. Without a graphics card, each frame of an animation takes the processor. */
function shortenAnimations() {
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(":root { --slide: 1ms !important; --quick: 1ms !important }");
  document.adoptedStyleSheets.push(sheet);
}

/** The browser has refused a command. */
class CommandError extends Error {}

/** A new profile is many small databases, and each waits for the disk. So it lies in memory if that has space. */
function folderOfProfiles() {
  if (!existsSync("/dev/shm")) return tmpdir();
  const { bavail, bsize } = statfsSync("/dev/shm");
  return bavail * bsize > 4 * 2 ** 30 ? "/dev/shm" : tmpdir();
}

/** What the browsers share: a process with a profile of its own, and a socket for commands. */
export class Driver {
  profile = mkdtempSync(join(folderOfProfiles(), "folkmoot-browser-"));
  /** Errors of the page. */
  faults = [];
  /** How often the page looks before it answers. A command costs more than a look. */
  looksPerCommand = 1;
  #open = new Map();
  #next = 1;

  /** Starts the program. Returns the address that it prints. */
  async launch(program, flags, printed) {
    // Some browsers write to the home folder too.
    this.process = spawn(program, flags, { stdio: ["ignore", "ignore", "pipe"], env: { ...process.env, HOME: this.profile } });
    return new Promise((resolve, reject) => {
      let text = "";
      this.process.on("error", (error) => reject(new Error(`${program} did not start (${error.message}): install it, or name its path in CHROMIUM or FIREFOX`)));
      this.process.on("exit", (code) => reject(new Error(`${program} ended with exit code ${code}:\n${text}`)));
      this.process.stderr.on("data", (data) => {
        text += data;
        const found = printed.exec(text);
        if (found) resolve(found[1]);
      });
    });
  }

  async connect(address) {
    this.socket = new WebSocket(address);
    this.socket.onmessage = ({ data }) => this.receive(JSON.parse(data));
    await new Promise((resolve, reject) => {
      this.socket.onopen = resolve;
      this.socket.onerror = () => reject(new Error(`the browser does not answer at ${address}`));
    });
  }

  receive(message) {
    this.#open.get(message.id)?.(message);
    this.#open.delete(message.id);
  }

  async call(method, params = {}) {
    const id = this.#next++;
    const answer = new Promise((resolve) => this.#open.set(id, resolve));
    this.socket.send(JSON.stringify({ id, method, params }));
    const { error, message, result } = await answer;
    if (error) throw new CommandError(`${method}: ${error.message ?? message}`);
    return result;
  }

  /** Waits until the expression is true on the page. Of a promise, the result counts. */
  async until(expression, what, seconds = 60) {
    let cause;
    for (let waited = 0; waited < 1_000 * seconds; waited += this.looksPerCommand * LOOK_MS) {
      try {
        if (await this.value(`(${becomesTrue})(() => (${expression}), ${this.looksPerCommand}, ${LOOK_MS})`)) return;
      } catch (error) {
        // A command fails if its document ends. The next one goes to the new document.
        if (!(error instanceof CommandError)) throw error;
        cause = error;
        await sleep(LOOK_MS);
      }
    }
    throw new Error(`did not happen on the page within ${seconds} seconds: ${what}`, cause && { cause });
  }

  /** Waits until the service worker has the app, which then opens without a connection. */
  keepsApp() {
    return this.until("(window.allowWorker?.(), navigator.serviceWorker.controller)", "the service worker");
  }

  async click(selector) {
    await this.value(`document.querySelector(${JSON.stringify(selector)}).click()`);
  }

  async close() {
    // Its child processes keep the pipe open, and write to the profile until they end.
    const ended = new Promise((resolve) => this.process.once("close", resolve));
    this.process.stderr.resume();
    this.process.kill();
    await ended;
    rmSync(this.profile, { recursive: true, force: true, maxRetries: 5 });
  }
}

/**
 * Unless FULL_SIZE is set, this is the headless shell where it is installed, the app's animations take one frame, and its
 * service worker waits for `keepsApp`.
 */
export class Browser extends Driver {
  static title = "Chromium";
  static isWhole = isFullSize;
  looksPerCommand = 20;
  #heard = new Map();

  static async start(...flags) {
    const browser = new this();
    const isShell = !this.isWhole && process.env.CHROMIUM === undefined && existsSync(HEADLESS_SHELL);
    const address = await browser.launch(isShell ? HEADLESS_SHELL : (process.env.CHROMIUM ?? "chromium"), [
      ...(isShell ? ["--no-zygote", "--in-process-gpu", "--enable-features=NetworkServiceInProcess2"] : []),
      "--headless=new", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage", "--ignore-certificate-errors",
      "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync",
      // Pages of the browser's own interface, and spare processes: two thirds of what a start costs.
      "--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup,PreloadTopChromeWebUI,SpareRendererForSitePerProcess",
      "--disable-extensions", "--disable-component-extensions-with-background-pages", "--disable-software-rasterizer",
      "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost", "--remote-debugging-port=0",
      `--user-data-dir=${browser.profile}`, ...flags, "about:blank",
    ], /DevTools listening on (ws:\S+)/);
    const pages = await (await fetch(`http://127.0.0.1:${new URL(address).port}/json/list`)).json();
    await browser.attach(pages.find((page) => page.type === "page").webSocketDebuggerUrl);
    return browser;
  }

  /** Takes control of the page with this address. */
  async attach(address) {
    await this.connect(address);
    for (const domain of ["Page", "Runtime", "Log"]) await this.call(`${domain}.enable`);
    if (!this.constructor.isWhole) await this.call("Page.addScriptToEvaluateOnNewDocument", { source: `(${delayWorker})(); (${shortenAnimations})()` });
  }

  /** Starts a browser with this view, and with a microphone that beeps. */
  static async withView(width, height, dark) {
    const browser = await this.start("--use-fake-device-for-media-stream", "--use-fake-ui-for-media-stream", "--autoplay-policy=no-user-gesture-required");
    await browser.view(width, height, dark);
    return browser;
  }

  receive(message) {
    if (message.method === "Runtime.exceptionThrown") {
      this.faults.push(message.params.exceptionDetails.exception?.description ?? message.params.exceptionDetails.text);
    }
    if (message.method === "Log.entryAdded" && message.params.entry.source === "security") this.faults.push(message.params.entry.text);
    this.#heard.get(message.method)?.(message.params);
    super.receive(message);
  }

  /** Sets the listener for events with this name. */
  on(method, heard) {
    this.#heard.set(method, heard);
  }

  async view(width, height, dark, deviceScaleFactor = 1) {
    await this.call("Emulation.setDeviceMetricsOverride", { width, height, deviceScaleFactor, mobile: width < 600 });
    await this.call("Emulation.setEmulatedMedia", { features: [{ name: "prefers-color-scheme", value: dark ? "dark" : "light" }] });
  }

  /** Tells pages that the device is here, with an inaccuracy in metres. Without a place, the user forbids to ask. */
  async stand(place) {
    const setting = place === undefined ? "denied" : "granted";
    await this.call("Browser.setPermission", { permission: { name: "geolocation" }, setting });
    await this.call("Emulation.setGeolocationOverride", place);
  }

  async go(url) {
    await this.call("Page.navigate", { url });
    // The browser answers before it has read the document.
    await this.until("document.body", `a document from ${url}`);
  }

  async reload() {
    // A command that meets the end of the old document fails.
    const loaded = new Promise((resolve) => this.on("Page.domContentEventFired", resolve));
    await this.call("Page.reload");
    await loaded;
  }

  async value(expression) {
    const { result, exceptionDetails } = await this.call("Runtime.evaluate", { expression, awaitPromise: true, returnByValue: true });
    if (exceptionDetails) throw new Error(exceptionDetails.exception?.description ?? exceptionDetails.text);
    return result.value;
  }

  /** Inserts a text where the focus is. */
  async insert(text) {
    await this.call("Input.insertText", { text });
  }

  /** Presses a key, such as `Enter` or `k`, with `Alt` or `Control`. */
  async press(key, modifier) {
    const about = { key, windowsVirtualKeyCode: KEY_CODES[key] ?? key.toUpperCase().charCodeAt(0), modifiers: MODIFIERS[modifier] ?? 0 };
    await this.call("Input.dispatchKeyEvent", { type: "keyDown", ...about, ...(key === "Enter" ? { text: "\r" } : {}) });
    await this.call("Input.dispatchKeyEvent", { type: "keyUp", ...about });
  }

  /** Puts a finger on the first of these points, moves it over the others, and lifts it. */
  async touch(points, times = 1) {
    const events = points.map((point, at) => ({ type: at === 0 ? "touchStart" : "touchMove", touchPoints: [point] }));
    const all = Array.from({ length: times }, () => [...events, { type: "touchEnd", touchPoints: [] }]).flat();
    // Without waiting for each, so that two taps are a double tap on a busy machine too.
    await Promise.all(all.map((event) => this.call("Input.dispatchTouchEvent", event)));
  }

  async type(selector, text) {
    await this.value(`document.querySelector(${JSON.stringify(selector)}).focus()`);
    await this.insert(text);
    await this.press("Enter");
  }

  /** Chooses a file in an input element. */
  async choose(selector, path) {
    const { result } = await this.call("Runtime.evaluate", { expression: `document.querySelector(${JSON.stringify(selector)})` });
    await this.call("DOM.setFileInputFiles", { files: [path], objectId: result.objectId });
  }

  async screenshot(path, full = false) {
    const { data } = await this.call("Page.captureScreenshot", { captureBeyondViewport: full, ...(path.endsWith(".webp") && { format: "webp", quality: 75 }) });
    writeFileSync(path, Buffer.from(data, "base64"));
  }
}

/** Chromium as people have it, in each size: for notifications and installation, and for measurements. */
export class WholeBrowser extends Browser {
  static isWhole = true;
}
