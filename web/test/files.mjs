// Files in the app, with a real node: messages that wait for their files outlive a reload, and videos and voice messages
// play from other edges. FOLKMOOT is the path of the program.
import assert from "node:assert/strict";
import { connect, createServer } from "node:net";
import test from "node:test";
import { AppServer } from "./app_server.mjs";
import { Browser } from "./browser.mjs";
import { realNode } from "./bundle.mjs";
import { Firefox } from "./firefox.mjs";
import { size } from "./size.mjs";

const json = JSON.stringify;
const PENDING = ".timeline .message.is-pending";
const WRITE = ".conversation .composer textarea";

/** Chooses a file, made by an expression on the page, and sends it. */
async function send(browser, file) {
  await browser.until(`document.querySelector(${json(WRITE)})`, "the composer");
  await browser.value(`(async () => {
    const data = new DataTransfer();
    data.items.add(await ${file});
    const input = document.querySelector(".conversation .composer input[type=file]");
    input.files = data.files;
    input.dispatchEvent(new Event("change", { bubbles: true }));
  })()`);
  await browser.until("document.querySelector('.composer .chosen')", "the chosen file");
  await browser.click(".composer .send");
}

const zeros = (name, size) => `new File([new Uint8Array(${size})], ${json(name)})`;
const has = (part, text) => `[...document.querySelectorAll(${json(part)})].some((one) => one.innerText.includes(${json(text)}))`;
/** Whether the browser lets the user leave without a question. */
const MAY_LEAVE = "dispatchEvent(new Event('beforeunload', { cancelable: true }))";

for (const Kind of size([Browser], [Browser, Firefox])) {
  test(`a reload during an upload loses nothing in ${Kind.title}`, { timeout: 300_000 }, async (t) => {
    const server = await AppServer.start();
    t.after(() => server.stop());
    const browser = await Kind.start();
    t.after(() => browser.close());
    const group = await server.node.createGroup("Garden", "ann");
    const reload = async () => {
      await browser.until(MAY_LEAVE, "the browser has stored the file");
      await browser.value("void (window.isOld = true)");
      await browser.reload();
      // The browser answers nothing while it leaves the page.
      while (await browser.value("window.isOld === true").catch(() => true));
      await browser.until("document.querySelector('.app')", "the page after a reload");
    };
    await browser.go(`${server.url}#name=ann`);
    await browser.until(has(".entry", "Garden"), "the group");
    await browser.value(`void (location.hash = ${json(`#/${group}`)})`);

    // The first piece arrives only in part.
    const asked = [];
    let isHalf = false;
    server.http.prependListener("request", (request) => {
      const { method, url, headers } = request;
      if (!url.startsWith("/v1/media/")) return;
      asked.push(method === "PATCH" ? `PATCH ${headers["upload-offset"]}` : `${method} ${url}`);
      if (method !== "PATCH" || isHalf) return;
      request.pipe = (node) => {
        let sent = 0;
        request.on("data", (data) => {
          if (sent > 1_000_000) return;
          sent += data.length;
          const isLast = sent > 1_000_000;
          node.write(data, () => (isHalf ||= isLast));
        });
        // The request itself closes as soon as it is read, and the browser would then send the piece again.
        request.socket.on("close", () => node.destroy());
      };
    });
    await send(browser, zeros("large.bin", 20_000_000));
    await browser.until(has(PENDING, "large.bin"), "the message that waits");
    while (!isHalf) await new Promise((resolve) => setTimeout(resolve, 50));
    await reload();
    await browser.until(`!${has(PENDING, "large.bin")} && ${has(".timeline .message", "large.bin")}`, "the message with its file");
    assert.equal(asked.filter((one) => one === `POST /v1/media/${group}`).length, 1, "the upload continues");
    // The client sends pieces of 8 MiB. Only an upload that keeps a part of the first one goes on inside it.
    const offsets = asked.filter((one) => one.startsWith("PATCH")).map((one) => Number(one.slice("PATCH ".length)));
    assert.ok(offsets.some((offset) => offset > 0 && offset < 8 * 1_048_576), `it continues where it was: ${asked.join(", ")}`);

    await browser.keepsApp();
    server.cut = true;
    await browser.until("document.querySelector('.connection')", "the lost connection");
    await send(browser, zeros("offline.bin", 1_000));
    await reload();
    await browser.until(has(PENDING, "offline.bin"), "the message without the network");
    server.cut = false;
    await browser.until(`!${has(PENDING, "offline.bin")} && ${has(".timeline .message", "offline.bin")}`, "the message after the connection came back");
    const count = (name) => browser.value(`[...document.querySelectorAll(".timeline .message")].filter((one) => one.innerText.includes(${json(name)})).length`);
    assert.deepEqual([await count("large.bin"), await count("offline.bin")], [1, 1]);
  });
}

test("a video and a voice message play from an edge with another name", { timeout: 300_000 }, async (t) => {
  const { RealNode } = await realNode();
  const node = await RealNode.start();
  t.after(() => node.stop());
  const group = await node.createGroup("Garden", "ann");
  const edge = new URL(node.url);
  // The page comes from another address, which then disappears: the client goes on with the edge's own one.
  const sockets = new Set();
  const other = createServer((near) => {
    const far = connect(Number(edge.port), edge.hostname);
    for (const [one, two] of [[near, far], [far, near]]) one.on("error", () => two.destroy()).on("close", () => two.destroy()).pipe(two);
    sockets.add(near);
  });
  await new Promise((resolve) => other.listen(0, "127.0.0.1", resolve));
  t.after(() => other.close());
  const browser = await Browser.start("--use-fake-device-for-media-stream", "--use-fake-ui-for-media-stream", "--autoplay-policy=no-user-gesture-required");
  t.after(() => browser.close());
  await browser.go(`https://127.0.0.1:${other.address().port}/#token=${await node.token("ann")}`);
  // The user has not come from a page for signing in, so the app asks first.
  await browser.until(has("dialog", "Sign in as “ann”?"), "the question");
  await browser.value(`[...document.querySelectorAll("dialog button")].find((button) => button.innerText === "Use this account").click()`);
  await browser.until(has(".entry", "Garden"), "the group");
  await browser.value(`void (location.hash = ${json(`#/${group}`)})`);
  await browser.keepsApp();
  other.close();
  for (const socket of sockets) socket.destroy();

  await send(browser, `new Promise((resolve) => {
    const canvas = document.createElement("canvas");
    let frames = -Infinity;
    const paint = setInterval(() => {
      canvas.getContext("2d").fillRect(Math.random() * 200, 0, 50, 50);
      if (++frames === 25) recorder.stop();
    }, 40);
    const recorder = new MediaRecorder(canvas.captureStream(25), { mimeType: "video/webm" });
    // On a busy machine, a second can pass without a frame.
    recorder.onstart = () => (frames = 0);
    recorder.ondataavailable = ({ data }) => (clearInterval(paint), resolve(new File([data], "clip.webm", { type: "video/webm" })));
    recorder.start();
  })`);
  await browser.until("document.querySelector('.timeline .message:not(.is-pending) .video button')", "the video");
  await browser.click("[aria-label='Record a voice message']");
  await browser.until("document.querySelector('.recorder [role=timer]')?.innerText.endsWith('2')", "two seconds of sound");
  await browser.click("[aria-label='Send the voice message']");
  await browser.until("document.querySelector('.timeline .message:not(.is-pending) .waves')", "the voice message");
  // The player of a voice message goes when it ends, so the page notes what has played.
  await browser.value(`window.played = {}, addEventListener("timeupdate", ({ target }) => target.currentTime > 0 && (played[target.localName] = target.src), true)`);
  for (const [kind, button] of [["video", ".video button"], ["audio", ".file:has(.waves) button"]]) {
    await browser.click(`.timeline ${button}`);
    await browser.until(`played.${kind}`, `the ${kind} plays`);
    assert.equal(await browser.value(`new URL(played.${kind}).host`), edge.host);
  }
  assert.deepEqual(browser.faults, []);
});
