// A node as an operator runs it: with a name, on the port 443, and with a certificate from an authority. Ann and Bob
// have a direct conversation there.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Browser } from "../browser.mjs";
import { Firefox } from "../firefox.mjs";
import { apiOf, User } from "../user.mjs";
import { mediaScript, SMALL_CAMERA, withCamera } from "./media.mjs";
import { Network, NODE_NAME, run } from "./network.mjs";

export const APP = `https://${NODE_NAME}/`;
/** The node's port for programs on its machine. */
export const LOCAL = "127.0.0.1:7080";
const ADMIN = "127.0.0.1:7445";

/** Returns the paths of the authority's certificate, and of the node's certificate and key. */
function makeCertificates(folder) {
  const files = ["authority.crt", "authority.key", "node.crt", "node.key"].map((name) => join(folder, name));
  const [authority, authorityKey, certificate, key] = files;
  const request = "openssl req -x509 -days 2 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256";
  run(`${request} -subj /CN=Authority`, "-out", authority, "-keyout", authorityKey);
  const extensions = `-addext subjectAltName=DNS:${NODE_NAME} -addext basicConstraints=CA:FALSE`;
  const signer = ["-CA", authority, "-CAkey", authorityKey];
  run(`${request} -subj /CN=${NODE_NAME} ${extensions}`, ...signer, "-out", certificate, "-keyout", key);
  return { authority, certificate, key };
}

/** Calls the admin API. */
async function admin(path, body) {
  const request = { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body) };
  const answer = await fetch(`http://${ADMIN}/v1/${path}`, request);
  assert.ok(answer.ok, `${path}: ${answer.ok || (await answer.text())}`);
  return answer.json();
}

export const tokenOf = async (subject) => (await admin("client-token", { subject })).token;

/** Returns a function that calls the HTTP API. The node has no way out, so it reaches no push service. */
async function startNode(t, folder, { certificate, key }) {
  const flags = Object.entries({
    data: join(folder, "data"),
    listen: "0.0.0.0:443",
    advertise: `${NODE_NAME}:443`,
    gossip: "0.0.0.0:7444",
    admin: ADMIN,
    "local-http": LOCAL,
    certificate,
    "certificate-key": key,
    acme: "off",
    "link-previews": "off",
    "sign-in-by-name": "anywhere",
  }).map(([name, value]) => `--${name}=${value}`);
  run("env", process.env.FOLKMOOT, "init", ...flags);
  const node = spawn(process.env.FOLKMOOT, ["start", ...flags], { stdio: ["ignore", "ignore", "pipe"] });
  const ended = once(node, "exit");
  let log = "";
  node.stderr.on("data", (data) => {
    log += data;
  });
  t.after(async () => {
    node.kill("SIGKILL");
    await ended;
  });
  // A node makes keys as soon as it knows that all nodes support them.
  const wanted = { name: "test", scopes: ["users", "groups", "messages"] };
  for (let turn = 0; turn < 600 && node.exitCode === null; turn++) {
    const made = await admin("keys", wanted).catch(() => sleep(100));
    if (made !== undefined) return apiOf({ node: { local: LOCAL, key: () => made.key } });
  }
  assert.fail(`the node did not start:\n${log}`);
}

/** A class of browsers that run in this computer. `prepare` gets their home folder and flags, and returns the flags. */
const inside = (computer, Kind, prepare = (_, flags) => flags) =>
  class extends Kind {
    async launch(program, flags, printed) {
      const words = [...computer.entry, program, ...prepare(this.profile, flags)];
      const address = await super.launch("nsenter", words, printed);
      await computer.reach(Number(new URL(address).port));
      return address;
    }
  };

/** Makes Chromium check certificates and resolve names as usual, and adds an authority as its user would. */
const trusting = (authority) => (home, flags) => {
  const store = join(home, ".pki", "nssdb");
  mkdirSync(store, { recursive: true });
  run("certutil -N --empty-password -d", `sql:${store}`);
  run("certutil -A -n Authority -t C,, -d", `sql:${store}`, "-i", authority);
  return flags.filter((flag) => !/^--(ignore-certificate-errors|host-resolver-rules|allow-loopback)/.test(flag));
};

const firefoxIn = (computer) => ({
  async withView(width, height, dark) {
    const browser = await inside(computer, Firefox).withView(width, height, dark, { "network.proxy.type": 0 });
    const functionDeclaration = `() => ${mediaScript(SMALL_CAMERA)}`;
    await browser.call("script.addPreloadScript", { functionDeclaration });
    return browser;
  },
});

export async function startScene(t) {
  const network = new Network(t);
  const files = makeCertificates(network.folder);
  const api = await startNode(t, network.folder, files);
  await api("POST", "users", { sub: "ann", name: "Ann" });
  await api("POST", "users", { sub: "bob", name: "Bob" });
  const { id: direct } = await api("POST", "direct-chats", { members: ["sub:ann", "sub:bob"] });
  // A call rings only those who have written in the conversation, friends and colleagues.
  for (const name of ["ann", "bob"]) await api("POST", `groups/${direct}/messages?as=sub:${name}`, { text: "Hello" });

  /** Opens the app at a new computer. `before` gets the user while the browser is still empty. */
  async function person(name, { isFirefox = false, camera, height = 800, before } = {}) {
    const computer = await network.addComputer();
    const Kind = isFirefox
      ? firefoxIn(computer)
      : withCamera(inside(computer, Browser, trusting(files.authority)), camera);
    const user = Object.assign(await User.start(t, Kind, "about:blank", 1280, height), { computer });
    await before?.(user);
    await user.browser.go(`${APP}#name=${name}`);
    await user.choose(".entry", "Hello");
    return user;
  }
  return { network, direct, person };
}

/** The caller begins a video call, and the other one presses this button. */
export async function call(caller, other, answer = "With video") {
  await caller.press("Video call", ".conversation-head");
  await other.press(answer, ".incoming");
}

export async function hangUp(user, other) {
  await user.press("Hang up", ".call");
  await Promise.all([user, other].map((one) => one.lacks(".call")));
}
