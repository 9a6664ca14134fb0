// A user in front of the app, in Chromium or Firefox. If SCREENSHOTS is set, screenshots are written to that folder.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { promisify } from "node:util";
import { AppServer } from "./app_server.mjs";
import { Browser } from "./browser.mjs";
import { size } from "./size.mjs";

const axe = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");
const shots = process.env.SCREENSHOTS;
const json = JSON.stringify;
const COMPOSER = ".conversation .composer";
export const WRITE = `${COMPOSER} textarea`;

export class User {
  /** Opens the app in a browser of this kind. */
  static async start(t, Kind, url, width, height, dark = false) {
    const user = new User();
    user.browser = await Kind.withView(width, height, dark);
    t.after(() => user.browser.close());
    await user.browser.go(url);
    return user;
  }

  sees(expression, what) {
    return this.browser.until(expression, what, 30);
  }

  /** Waits until the page, or a part of it, contains this text. */
  reads(text, part = "body") {
    return this.sees(`[...document.querySelectorAll(${json(part)})].some((one) => one.innerText.includes(${json(text)}))`, `${text} in ${part}`);
  }

  /** Waits for an element, and acts on it in the same task: in between, the page could replace it. */
  #act(element, action, what) {
    return this.sees(`((one) => one && (${action}, true))(${element})`, what);
  }

  click(selector) {
    return this.#act(`document.querySelector(${json(selector)})`, "one.click()", selector);
  }

  /** Presses the button with this text or label. */
  async press(text, part = "body") {
    const button = `[...document.querySelectorAll(${json(part)})].flatMap((one) => [...one.querySelectorAll("button, a")]).find((one) => one.offsetParent !== null && !one.disabled && (one.getAttribute("aria-label") === ${json(text)} || one.innerText.trim() === ${json(text)}))`;
    // On phones, the menu of a message has its other commands behind "More".
    const more = /popover|menu/.test(part) ? `[...document.querySelectorAll(".quick-reactions + * + [role=menu] > :last-child")].forEach((one) => one.click())` : "false";
    await this.#act(`${button} ?? ${more}`, "one.click()", `the button ${text}`);
  }

  /** Chooses the entry of a list that has this text. */
  async choose(selector, text) {
    const found = `[...document.querySelectorAll(${json(selector)})].find((one) => one.innerText.includes(${json(text)}))`;
    await this.#act(found, "one.click()", `${selector} with ${text}`);
  }

  /** Replaces the text of a field. */
  async write(text, place = WRITE) {
    // A dialog is in the page a moment before it opens, and its fields cannot take the focus until then.
    const field = `((one) => (one?.closest("dialog:not([open])") ? undefined : one))(document.querySelector(${json(place)}))`;
    await this.#act(field, "one.focus(), one.select()", place);
    if (text === "") await this.browser.value(`void document.execCommand("delete")`);
    else await this.browser.insert(text);
  }

  async say(text, place) {
    await this.write(text, place);
    await this.press("Send", place === undefined ? COMPOSER : ".panel .composer");
  }

  /** Chooses a file for the next message. */
  attach(path) {
    return this.browser.choose(`${COMPOSER} input[type=file]`, path);
  }

  /** Pastes a picture into the message, or drops it there: `event` is `paste` or `drop`. */
  async give(event, name) {
    await this.browser.value(`(async () => {
      const data = new DataTransfer();
      data.items.add(new File([await (await fetch("icon-192.png")).blob()], ${json(name)}, { type: "image/png" }));
      const place = document.querySelector(${json(WRITE)});
      // Firefox ignores the files that a page gives to a new ClipboardEvent.
      for (const type of ${json(event === "drop" ? ["dragover", "drop"] : [event])}) {
        const made = new Event(type, { bubbles: true, cancelable: true });
        place.dispatchEvent(Object.defineProperties(made, { clipboardData: { value: data }, dataTransfer: { value: data } }));
      }
    })()`);
  }

  /** Opens the menu of something with this text, as the right mouse button does. */
  async menu(selector, text) {
    const found = `[...document.querySelectorAll(${json(selector)})].findLast((one) => one.innerText.includes(${json(text)}))`;
    const event = `new MouseEvent("contextmenu", { bubbles: true, cancelable: true, clientX: 200, clientY: 200 })`;
    await this.#act(found, `one.dispatchEvent(${event})`, `${selector} with ${text}`);
  }

  /** Waits until screens and sheets have arrived at their places. */
  async settled() {
    await this.browser.value(`Promise.allSettled(document.getAnimations().filter(({ effect }) => effect.getComputedTiming().endTime < 500).map(({ finished }) => finished)).then(() => {})`);
  }

  /** The middle of the last element with this text. */
  async #pointOf(selector, text) {
    const found = `[...document.querySelectorAll(${json(selector)})].findLast((one) => one.innerText.includes(${json(text)}))`;
    await this.sees(found, `${selector} with ${text}`);
    await this.settled();
    // New rows get their places some frames after they appear.
    return this.browser.value(`(async () => {
      const middle = ({ x, y, width, height }) => ({ x: Math.round(x + width / 2), y: Math.round(y + height / 2) });
      for (let last; ; ) {
        const point = middle(${found}.getBoundingClientRect());
        if (point.x === last?.x && point.y === last.y) return point;
        last = point;
        await new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)));
      }
    })()`);
  }

  async tap(selector, text = "", times = 1) {
    await this.browser.touch([await this.#pointOf(selector, text)], times);
  }

  /** Moves a finger by `across` pixels to the right. */
  async swipe(selector, text, across) {
    const { x, y } = await this.#pointOf(selector, text);
    await this.browser.touch([0, 0.25, 0.5, 0.75, 1].map((part) => ({ x: Math.round(x + part * across), y })));
  }

  /** Looks for what people with a screen reader, a keyboard or weak eyes cannot use. */
  async audit(what) {
    if (await this.browser.value("window.axe === undefined")) await this.browser.value(`${axe}; void 0`);
    // The rule for contrast is slow. Firefox and the whole Chromium check it.
    const rules = this.browser.constructor.isWhole === false ? { "color-contrast": { enabled: false } } : {};
    // Text that fades in is too pale for a moment. The sheet stays, because its removal would begin the animations again.
    await this.browser.value(`if (window.stillSheet === undefined) {
      window.stillSheet = new CSSStyleSheet();
      stillSheet.replaceSync("*, ::before, ::after, ::backdrop { animation-duration: 0s !important; transition-duration: 0s !important }");
      document.adoptedStyleSheets = [...document.adoptedStyleSheets, stillSheet];
    }; void 0`);
    await this.settled();
    const found = await this.browser.value(`axe.run(${json({ resultTypes: ["violations"], rules })}).then(({ violations }) => violations.map(({ id, nodes }) => id + ": " + nodes.slice(0, 3).map((one) => one.html.slice(0, 150) + " " + (one.any[0]?.message ?? "")).join(" | ")))`);
    assert.deepEqual(found, [], what);
  }

  /** Waits until `jump` marks the message with this text. The page watches, because the mark can end between two commands. */
  async jumpsTo(text, jump) {
    await this.browser.value(`void (window.wasMarked = false, new MutationObserver((_, observer) => {
      window.wasMarked = [...document.querySelectorAll(".message.is-marked")].some((one) => one.textContent.includes(${json(text)}));
      if (window.wasMarked) observer.disconnect();
    }).observe(document.body, { attributeFilter: ["class"], childList: true, subtree: true }))`);
    await jump();
    await this.sees("window.wasMarked", `the mark on ${text}`);
  }

  /** Waits until a field has this text. */
  holds(text, place = WRITE) {
    return this.sees(`document.querySelector(${json(place)})?.value === ${json(text)}`, `${text} in ${place}`);
  }

  hasFocus(selector) {
    return this.sees(`document.activeElement.matches(${json(selector)})`, `the focus on ${selector}`);
  }

  lacks(selector) {
    return this.sees(`document.querySelector(${json(selector)}) === null`, `the end of ${selector}`);
  }

  async shot(name) {
    // Also without a picture, so that a test goes the same way.
    await this.settled();
    if (shots === undefined) return;
    mkdirSync(shots, { recursive: true });
    await this.browser.screenshot(join(shots, `app-${name}.png`));
  }

  /** Waits until a table in the store of this subject has the text. A reload would end a write that is still under way. */
  hasStored(subject, table, text) {
    return this.sees(`new Promise((resolve) => (indexedDB.open("folkmoot of ${subject}").onsuccess = ({ target: { result: db } }) => {
      const hasText = (bytes) => bytes instanceof Uint8Array && new TextDecoder().decode(bytes).includes(${json(text)});
      db.transaction("${table}").objectStore("${table}").getAll().onsuccess = ({ target }) => resolve(target.result.some((row) => hasText(row.bytes ?? row)));
      db.close();
    }))`, `${text} in the table ${table}`);
  }

  async reload() {
    await this.browser.value("void (window.isOld = true)");
    await this.browser.reload();
    await this.sees("!window.isOld && document.querySelector('.app')", "the page after a reload");
  }

  /** Errors of the page. Firefox also reports the connections that failed while there was none. */
  get faults() {
    return this.browser.faults.filter((fault) => !fault.includes("/v1/ws"));
  }
}

/** Starts the nodes of two regions, with a user at each: ann sits at a desk, and bob has a phone with dark colours. */
export async function annAndBob(t) {
  const flags = ["--sign-in-by-name", "loopback"];
  const server = await AppServer.start({ region: "eu", flags });
  t.after(() => server.stop());
  const far = await AppServer.start({ region: "us", join: server.node, flags });
  t.after(() => far.stop());
  const ann = await User.start(t, Browser, `${server.url}#name=ann`, 1280, 800);
  const bob = await User.start(t, Browser, `${far.url}#name=bob`, 390, 780, true);
  return { server, far, ann, bob };
}

/** Returns a function that calls the HTTP API of a node. */
export async function apiOf(server) {
  const headers = { authorization: `Bearer ${await server.node.key("users", "groups", "messages", "moderation")}`, "content-type": "application/json" };
  const api = async (method, path, body) => {
    const answer = await fetch(`http://${server.node.local}/v1/${path}`, { method, headers, body: body && json(body) });
    const text = await answer.text();
    if (answer.status === 429 || answer.status === 503) return new Promise((resolve) => setTimeout(resolve, 200)).then(() => api(method, path, body));
    assert.ok(answer.ok, text);
    return text === "" ? undefined : JSON.parse(text);
  };
  return api;
}

/** Runs an operator's command at a node. */
export const command = (node, ...words) => promisify(execFile)(process.env.FOLKMOOT, ["--at-admin", node.admin, ...words]);

/** Starts a node with a group of Ann, Bob and these people, by their ids. `api` calls the HTTP API. */
export async function office(t, others = {}, flags = []) {
  const server = await AppServer.start({ flags: ["--sign-in-by-name", "loopback", ...flags] });
  t.after(() => server.stop());
  const api = await apiOf(server);
  const ids = {};
  for (const [sub, name] of Object.entries({ ann: "Ann", bob: "Bob", ...others })) ids[sub] = (await api("POST", "users", { sub, name })).id;
  const newGroup = async (name, members) => (await api("POST", "groups", { name, owner: "sub:bob", members: members.map((sub) => `sub:${sub}`) })).id;
  const group = await newGroup("Office", ["ann", ...Object.keys(others)]);
  /** Bob writes. Returns the seq. */
  const post = async (text, more = {}, into = group) => (await api("POST", `groups/${into}/messages?as=sub:bob`, { text, ...more })).seq;
  return { server, api, ids, group, newGroup, post };
}

/** Ann creates an open group, and bob joins it with its id. */
export async function makeGroup(ann, bob, name) {
  await ann.press("New conversation", ".sidebar .empty");
  await ann.press("New group", "dialog");
  await ann.write(name, "dialog .field");
  await ann.click("dialog .check input");
  await ann.press("Create", "dialog");
  await ann.reads(name, ".conversation-head");
  const id = (await ann.browser.value("location.hash")).replace("#/", "");
  await bob.press("New conversation", ".sidebar .empty");
  await bob.press("Join group", "dialog");
  await bob.write(id, "dialog .field");
  await bob.press("Join", "dialog");
  await ann.reads("bob joined", ".timeline");
}

/** Names the part of a test in its error. The later parts need the earlier ones, so the first error ends the test. */
export async function step(name, work) {
  try {
    await work();
  } catch (error) {
    error.message = `${name}: ${error.message}`;
    throw error;
  }
}

/** A step that runs only with FULL_SIZE=1. No later step may need it. */
export const fullSizeStep = size(async () => {}, step);

/** The casts in which two browsers play a scene: as given, and with BROWSERS=both also swapped. */
export const casts = (first, second) => [[first, second], ...(process.env.BROWSERS === "both" ? [[second, first]] : [])];
