// Socket.IO with the server in socketio-server.mjs, tuned as its manual advises: only WebSocket, and bufferutil.

import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { token } from "../../shared/node.mjs";
import { HOST, launch, port, untilUp } from "../../shared/processes.mjs";
import * as postgres from "../postgres.mjs";
import { openSocket } from "../tls.mjs";

const address = `wss://${HOST}:${port(0)}/socket.io/?EIO=4&transport=websocket`;
const SCHEMA = `CREATE TABLE members (room text, member text, PRIMARY KEY (room, member));
CREATE TABLE messages (room text, id bigserial, sender text, time timestamptz DEFAULT now(), text text, PRIMARY KEY (room, id))`;

/** @type {import("../types.js").Server<{ name: string }>} */
const server = {
  title: () => `Socket.IO ${createRequire(import.meta.url)("socket.io/package.json").version}`,
  prepare: () => postgres.prepare("socketio", () => postgres.query(SCHEMA)),
  async start() {
    await postgres.start();
    launch([process.execPath, fileURLToPath(new URL("socketio-server.mjs", import.meta.url))], {
      env: { NODE_ENV: "production" },
    });
    await untilUp(async () => {
      (
        await openSocket(
          address,
          [],
          () => false,
          () => {},
        )
      ).close();
      return true;
    });
  },
  settle: postgres.analyze,
  bytes: postgres.bytes,
  pair: (a, b) => Promise.all([a.enter(a.name), b.enter(a.name)]),
  async connect(name, onText, fail) {
    /** @param {string} frame */
    const onFrame = (frame) => {
      if (frame === "2") socket.send("3");
      else if (frame.startsWith("42")) onText(JSON.parse(frame.slice(2))[1].text);
      else return false;
      return true;
    };
    const socket = await openSocket(address, [], onFrame, fail);
    await socket.first;
    await socket.ask(`40${JSON.stringify({ token: token(name) })}`, /^40/);
    let room = "room";
    /** @param {string} id */
    async function enter(id) {
      room = id;
      /** @type {{ text: string }[][]} */
      const [page] = JSON.parse((await socket.ask(`421${JSON.stringify(["enter", room])}`, /^431/)).slice(3));
      return page.map(({ text }) => text);
    }
    return {
      name,
      enter,
      createRoom: () => enter(room).then(() => room),
      send: (text) => socket.send(`42${JSON.stringify(["say", room, text])}`),
      close: socket.close,
    };
  },
};
export default server;
