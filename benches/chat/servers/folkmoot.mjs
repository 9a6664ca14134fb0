// Folkmoot: one node with its defaults (search on), and its TypeScript SDK. It syncs each message before the delivery.
import { setTimeout as sleep } from "node:timers/promises";
import WebSocket from "ws";
import { Folkmoot, userIdText } from "../../../client-sdk/web/dist/folkmoot.js";
import { LISTEN, PROGRAM, startNode, token } from "../../shared/node.mjs";
import { bytesIn, folder, output } from "../../shared/processes.mjs";
import { trust } from "../tls.mjs";

/** @import { Entry, Group } from "../../../client-sdk/web/dist/folkmoot.js" */

/** @type {ReturnType<typeof trust>} */
let options;

// The other servers' clients are bare sockets, while thousands of SDKs share one core here. So a listener's frame
// gets its time when the socket has read it, and the SDK handles it when the sockets are quiet.
/** @type {(() => void)[]} */
const backlog = [];
let [handled, lastRead] = [0, 0];
async function workOff() {
  while (handled < backlog.length) {
    await (performance.now() - lastRead < 3 ? sleep(3) : new Promise(setImmediate));
    for (
      const last = performance.now() + 1;
      handled < backlog.length && lastRead < last - 4 && performance.now() < last;
    )
      backlog[handled++]();
  }
  backlog.length = handled = 0;
}
/** @param {{ onlyListens: boolean, readAt: number }} user */
const socketFor = (user) =>
  class extends WebSocket {
    #waiting = 0;
    /** @param {string} url */
    constructor(url) {
      super(url, options);
    }
    /** @param {string | symbol} event @param {ArrayBuffer[]} values */
    emit(event, ...values) {
      if (event !== "message") return super.emit(event, ...values);
      const at = performance.now();
      const handle = () => {
        user.readAt = at;
        return super.emit(event, ...values);
      };
      const isPong = values[0].byteLength < 24 && new Uint8Array(values[0])[0] === 8; // a short answer; the SDK has a deadline for it
      if (isPong || (!user.onlyListens && this.#waiting === 0)) return handle();
      [lastRead, this.#waiting] = [at, this.#waiting + 1];
      if (
        backlog.push(() => {
          this.#waiting--;
          handle();
        }) === 1
      )
        workOff();
      return true;
    }
  };
/** @param {readonly Entry[]} entries */
const textsOf = (entries) => entries.filter(({ kind }) => kind === "message").map(({ text }) => text);

/** @type {import("../types.js").Server<{ client: Folkmoot, user: string, open(group: Group): Promise<string[]> }>} */
const server = {
  title: () => output(PROGRAM, "--version").split("\n")[0],
  async start() {
    await startNode();
    options = trust(`${folder}/data/edge.crt`);
  },
  async catchUp() {
    while (backlog.length > 0) await sleep(20);
  },
  bytes: () => bytesIn(`${folder}/data`, "journal", "*.log", "LOG*", "OPTIONS-*"),
  async pair(a, b) {
    await a.open(await a.client.openDirect(b.user));
    await b.open(await b.client.openDirect(a.user));
  },
  async connect(name, onText, fail) {
    const user = { onlyListens: false, readAt: 0 };
    const client = Folkmoot.connect({
      urls: [`wss://${LISTEN}/v1/ws`],
      WebSocket: socketFor(user),
      token: token(name),
    });
    client.on("error", (error) => error.temporary || fail(error.message));
    const welcome = await client.ready;
    client.on("state", (state) => state === "waiting" && fail("a connection was closed"));
    /** @type {Group} */
    let group;
    /** @param {Group} opened */
    async function open(opened) {
      group = opened;
      while (group.tip === undefined) await sleep(10);
      group.on("entries", (entries) => {
        for (const text of textsOf(entries)) onText(text, user.readAt);
      });
      return textsOf(group.entries).slice(-50);
    }
    return {
      client,
      open,
      user: userIdText(welcome.user),
      async createRoom() {
        await open(await client.createGroup({ name: "Room", nick: name, open: true, memberCap: 100_000 }));
        return group.id;
      },
      async enter(room) {
        /** @returns {Promise<Group>} */
        const join = () =>
          client
            .joinGroup(room, name)
            .catch((error) => (error.temporary ? sleep(200).then(join) : Promise.reject(error)));
        const texts = await open(await join());
        user.onlyListens = true;
        return texts;
      },
      send(text) {
        user.onlyListens = false;
        group.send(text).done.catch((error) => client.state === "closed" || fail(error.message));
      },
      close: () => client.close(),
    };
  },
};
export default server;
