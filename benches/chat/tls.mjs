// The certificate of the other servers, and the WebSocket of their clients.
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { createSecureContext } from "node:tls";
import WebSocket from "ws";
import { HOST, output, scratch } from "../shared/processes.mjs";

export const [CERTIFICATE, KEY] = [`${scratch}/cert.pem`, `${scratch}/key.pem`];
if (!existsSync(CERTIFICATE)) {
  const request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost";
  const names = `subjectAltName=DNS:localhost,DNS:rooms.localhost,IP:${HOST}`;
  output("openssl", ...request.split(" "), "-addext", names, "-keyout", KEY, "-out", CERTIFICATE);
}

/** The options of a client that trusts this certificate. All clients share them, which saves the generator's time. */
export const trust = (file = CERTIFICATE) => ({
  secureContext: createSecureContext({ ecdhCurve: "X25519:P-256", ca: readFileSync(file) }),
  perMessageDeflate: false,
});
const options = { ...trust(), skipUTF8Validation: true };

/**
 * Opens a WebSocket with text frames.
 * @param {string} url
 * @param {string[]} protocols
 * @param {(frame: string) => boolean} onFrame Sees each frame first, and returns true if it has taken it.
 * @param {import("./types.js").Fail} fail
 */
export async function openSocket(url, protocols, onFrame, fail) {
  const socket = new WebSocket(url, protocols, options);
  /** @type {Set<{ pattern: RegExp, done: (frame: string) => void }>} */
  const waiting = new Set();
  let isClosed = false;
  socket.on("message", (bytes) => {
    const frame = bytes.toString();
    if (onFrame(frame)) return;
    for (const one of waiting) if (one.pattern.test(frame) && waiting.delete(one)) one.done(frame);
  });
  socket.on("close", () => isClosed || fail("a connection was closed"));
  socket.on("error", (error) => isClosed || fail(`socket: ${error.message}`));
  /** @param {RegExp} pattern @returns {Promise<string>} */
  const expect = (pattern) => new Promise((done) => waiting.add({ pattern, done }));
  const first = expect(/^/);
  await once(socket, "open");
  return {
    first,
    /** @param {string} frame */
    send: (frame) => socket.send(frame),
    /** @param {string} frame @param {RegExp} answer */
    ask(frame, answer) {
      socket.send(frame);
      return expect(answer);
    },
    close() {
      isClosed = true;
      socket.terminate();
    },
  };
}
