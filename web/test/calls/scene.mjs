// A node as an operator runs it: with a name, on the port 443, and with a certificate from an authority. Ann and Bob
// have a direct conversation there.
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { WholeBrowser } from "../browser.mjs";
import { Firefox } from "../firefox.mjs";
import { apiOf, User } from "../user.mjs";
import { admin, ChatNode, until } from "./chat_node.mjs";
import { mediaScript, SMALL_CAMERA, withCamera } from "./media.mjs";
import { Network, NODE_NAME, run } from "./network.mjs";

export const APP = `https://${NODE_NAME}/`;
/** The node's port for programs on its machine. */
export const LOCAL = "127.0.0.1:7080";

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

export const tokenOf = async (subject) => (await admin(0, "client-token", { subject })).token;

/** Starts a node for each list of flags. Returns them, and a function that calls the HTTP API of the first. */
async function startNodes(t, folder, files, lists) {
  const nodes = lists.map((flags, index) => new ChatNode(t, index, folder, files, flags));
  for (const node of nodes) await node.begin();
  // A node makes keys as soon as it knows that all nodes support them.
  const wanted = { name: "test", scopes: ["users", "groups", "messages"] };
  const { key } = await until("a key for the HTTP API", () => admin(0, "keys", wanted).catch(() => {}));
  return { nodes, api: await apiOf({ node: { local: LOCAL, key: () => key } }) };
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

    close() {
      this.closing ??= super.close();
      return this.closing;
    }

    /** Ends the browser without a goodbye. */
    kill() {
      this.process.kill("SIGKILL");
      return this.close();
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

/** `flags` has a list for each node. */
export async function startScene(t, flags = [[]]) {
  const network = new Network(t);
  const files = makeCertificates(network.folder);
  const { nodes, api } = await startNodes(t, network.folder, files, flags);
  await api("POST", "users", { sub: "ann", name: "Ann" });
  await api("POST", "users", { sub: "bob", name: "Bob" });
  const { id: direct } = await api("POST", "direct-chats", { members: ["sub:ann", "sub:bob"] });
  // A call rings only those who have written in the conversation, friends and colleagues.
  for (const name of ["ann", "bob"]) await api("POST", `groups/${direct}/messages?as=sub:${name}`, { text: "Hello" });

  /** Starts a browser at a new computer. */
  async function stranger({ isFirefox = false, camera, height = 800 } = {}) {
    const computer = await network.addComputer();
    const Kind = isFirefox
      ? firefoxIn(computer)
      : withCamera(inside(computer, WholeBrowser, trusting(files.authority)), camera);
    return Object.assign(await User.start(t, Kind, "about:blank", 1280, height), { computer });
  }

  /**
   * Opens the app of the node `at` there, and the conversation whose entry `shows` this text. `before` gets the user
   * while the browser is still empty.
   */
  async function person(name, { before, at = nodes[0], shows = "Hello", ...kind } = {}) {
    const user = await stranger(kind);
    // All nodes are equally near here, and the app would move between them.
    if (nodes.length > 1) user.computer.keepChatAt(at.port);
    await before?.(user);
    await user.browser.go(`${at.url}#name=${name}`);
    await user.choose(".entry", shows);
    return user;
  }

  /** Makes a group of Ann, Bob and these new users. */
  async function group(name, others) {
    const { id } = await api("POST", "groups", { name, owner: "sub:ann", members: ["sub:bob"], member_cap: 1_000 });
    for (const sub of others) {
      await api("POST", "users", { sub, name: sub });
      await api("POST", `groups/${id}/members`, { members: [`sub:${sub}`] });
    }
    return id;
  }
  return { network, nodes, api, authority: files.authority, direct, stranger, person, group };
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

/** Begins a call in the open group. With more than 10 members, it rings nobody. */
export async function startGroupCall(user) {
  await user.press("Voice call", ".conversation-head");
  await user.press("Start the call", "dialog");
  await user.sees(`/Nobody else is here yet|Ringing/.test(document.querySelector(".call")?.innerText)`, "the call");
}

export async function joinGroupCall(user) {
  await user.press("Join", ".call-banner");
  await user.press("Join", "dialog");
}
