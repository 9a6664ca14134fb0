// The console of a real cluster. FOLKMOOT is the path of the program. If SCREENSHOTS is set, screenshots are written to that folder.
import assert from "node:assert/strict";
import { connect, createServer } from "node:net";
import test from "node:test";
import { Browser } from "./browser.mjs";
import { realNode } from "./bundle.mjs";
import { outage, retentionHoldsAndBackup } from "./console_data.mjs";
import { fullSizeStep, step, User } from "./user.mjs";

const PASSWORD = "a long enough secret";
const json = JSON.stringify;

/** Starts three nodes. Their `url` is a free port that leads to the first one, as a load balancer would. */
async function startCluster(t) {
  const { RealNode } = await realNode();
  const nodes = [];
  const balancer = createServer((near) => {
    const [host, port] = nodes[0].local.split(":");
    const far = connect(Number(port), host);
    near.on("error", () => far.destroy()).pipe(far).on("error", () => near.destroy()).pipe(near);
  });
  await new Promise((resolve) => balancer.listen(0, "127.0.0.1", resolve));
  t.after(() => Promise.all([balancer.close(), ...nodes.map((node) => node.stop())]));
  const url = `http://localhost:${balancer.address().port}`;
  const addNode = async () => {
    const flags = ["--url", url, "--acme", "off", "--name", `eu-${nodes.length + 1}`, "--location", "50.11,8.68", "--shards=4"];
    nodes.push(await RealNode.start({ region: "eu", join: nodes[0], flags }));
  };
  while (nodes.length < 3) await addNode();
  await nodes[0].shardsSharedBy(3);
  const post = async (path, body) => {
    const answer = await fetch(url + path, { method: "POST", headers: { origin: url, "content-type": "application/json" }, body: json(body) });
    if (answer.status === 503) return new Promise((resolve) => setTimeout(resolve, 200)).then(() => post(path, body));
    assert.ok(answer.ok, await answer.clone().text());
    return answer.json();
  };
  return { url, nodes, addNode, post };
}

async function submit(user, fields, form = "main") {
  for (const [name, text] of Object.entries(fields)) await user.write(text, `${form} [name=${name}]`);
  await user.browser.press("Enter");
}

/** Checks what shows for accessibility and for its width, and takes its picture. */
async function inspect(user, name) {
  await user.lacks(".loading");
  await user.audit(name);
  const tooWide = `[document.documentElement, ...document.querySelectorAll(".card, dialog")].filter((part) => part.scrollWidth > part.clientWidth).map((part) => part.innerText)`;
  assert.deepEqual(await user.browser.value(tooWide), [], `${name} is too wide`);
  await user.shot(`console-${name}`);
}

/** A cluster that moves shards to a new node changes its plans, and the console then asks again. */
function confirmPreview(user) {
  const button = `[...document.querySelectorAll("dialog button:not([aria-disabled])")].find((button) => button.innerText === "Do it")`;
  return user.browser.until(`(${button}?.click(), document.querySelector("dialog") === null)`, "the confirmation of a preview");
}

const open = (user, address) => user.browser.value(`void (location.hash = ${json(address)})`);
/** Chooses the option with this text in a dialog. */
const select = (user, name, text) =>
  user.sees(`[...document.querySelectorAll("dialog [name=${name}] option")].some((option) => option.text === ${json(text)} && (option.selected = true))`, text);
const navigation = (user) => user.browser.value(`[...document.querySelectorAll(".navigation a:not(.self, .only-phone)")].map((link) => link.textContent)`);

test("the console answers an operator's questions", { timeout: 600_000 }, async (t) => {
  const { url, nodes, addNode, post } = await startCluster(t);
  const link = await nodes[0].prints(/#owner=(\S+)/);
  const { group, invitation } = await post("/v1/sign-in/owner", { link, name: "Ada", password: PASSWORD, team: "Engine room" });
  const { user: bobId } = await post("/v1/sign-in/invitation", { link: invitation, name: "Bob", password: PASSWORD });
  const ada = await User.start(t, Browser, `${url}/console`, 1280, 800);
  const bob = await User.start(t, Browser, `${url}/console`, 360, 740, true);

  await step("only a person with a role and the right password gets in", async () => {
    await submit(bob, { name: "Bob", password: PASSWORD });
    await bob.reads("role", ".problem");
    await inspect(bob, "sign-in");
    await submit(ada, { name: "Ada", password: "not the password" });
    await ada.reads("The name or the password is wrong", ".problem");
    await submit(ada, { password: PASSWORD });
    await ada.reads("eu-3", ".table");
  });

  await step("why does Bob get no notifications?", async () => {
    await ada.press("People", ".navigation");
    await ada.reads("Ada", ".table");
    await ada.write("bo", ".search input");
    await ada.sees(`document.querySelectorAll(".table tbody tr").length === 1`, "one person");
    await ada.press("Bob", ".table");
    await ada.reads("Bob gets no notifications", ".notice");
    await ada.reads("device", ".items");
    await inspect(ada, "person");
  });

  const giveBob = async (role, { pausedKey } = {}) => {
    await ada.click(".page-head .button");
    await ada.click(`dialog [value=${role}]`);
    await ada.press("Save", "dialog");
    if (pausedKey !== undefined) {
      await ada.reads(`would pause: key ${pausedKey}`, "dialog");
      await ada.reads("Go on anyway", "dialog .check");
      await ada.click("dialog [value=pause]");
      await ada.press("Save", "dialog");
    }
    await ada.lacks("dialog");
  };

  await step("each page fits a phone, and passes the checks for accessibility", async () => {
    await giveBob("owner");
    await submit(bob, { password: PASSWORD });
    const pages = {
      now: "Messages a minute", map: "eu-3", "regions/eu": "Survival goal", "nodes/2": "Take out of service", "shards/1": "Busiest groups",
      people: "Ada", [`people/${bobId}`]: "Engine room", groups: "Engine room", [`groups/${group}`]: "Make owner", connections: "Browsers",
      storage: "Largest groups", log: "Details", login: "folkmoot login", more: "Appearance", rules: "No providers",
    };
    for (const [address, text] of Object.entries(pages)) {
      await open(bob, `#/${address}`);
      await bob.reads(text, "main");
      await inspect(bob, `phone-${address.replace(/\/.*/, "-page")}`);
      await bob.lacks(".problem");
    }
  });

  await step("the keyboard alone creates a key, and the log names who did it", async () => {
    for (let presses = 0; (await bob.browser.value("document.activeElement.innerText")) !== "Create a key"; presses++) {
      assert.ok(presses < 40, "the key Tab does not reach the button");
      await bob.browser.press("Tab");
    }
    await bob.browser.press("Enter");
    await bob.hasFocus("dialog [name=name]");
    await inspect(bob, "phone-key");
    await bob.browser.insert("backup");
    for (const key of ["Tab", "ArrowDown", "Tab", "Tab", "Tab", "Enter"]) await bob.browser.press(key);
    await bob.reads("fmk_", "dialog");
    await bob.browser.press("Escape");
    await bob.hasFocus("main .button");
    await open(bob, "#/log?search=key.");
    await bob.reads("Bob created the key backup with the role Owner", ".log");
    assert.equal(await bob.browser.value(`document.querySelectorAll(".log > li").length`), 1);
    await bob.browser.call("Browser.setDownloadBehavior", { behavior: "deny" });
    await bob.press("Export");
    await bob.reads("The file has", ".notes");
  });

  await step("an open console follows a change of the role, and closes when the role is taken away", async () => {
    await open(bob, "#/nodes/2");
    await bob.reads("Take out of service");
    await giveBob("auditor", { pausedKey: "backup" });
    await bob.lacks("main .button");
    const ofAuditor = ["Now", "Map", "Groups", "Connections", "Storage", "Retention", "Backup", "Log"];
    assert.deepEqual(await navigation(bob), ofAuditor);
    await open(bob, "#/retention");
    await bob.reads("Expired, and about to be deleted");
    await bob.lacks("main .button");
    await giveBob("moderator");
    await bob.reads("Not for your role", "h1");
    assert.deepEqual(await navigation(bob), ["Reports", "People", "Groups", "Filters", "Log"]);
    await giveBob("none");
    await bob.reads("You no longer have a role here", ".entrance");
    await bob.press("中文");
    await bob.reads("Folkmoot 控制台", "h1");
  });

  await step("an owner makes Bob a guest, and changes the team", async () => {
    await ada.press("Change kind");
    await select(ada, "kind", "guest");
    await select(ada, "end", "After 7 days");
    await ada.press("Save", "dialog");
    await ada.reads("guest until", ".page-head");
    await open(ada, "#/rules");
    await ada.press("Remove", ".card .table");
    await ada.press("Remove", "dialog");
    await ada.reads("Colleagues join no group");
    await ada.press("Add a group");
    await select(ada, "group", "Engine room (2)");
    await inspect(ada, "team-group");
    await ada.press("Save", "dialog");
    await ada.reads("All colleagues", ".card .table");
    await ada.press("Turn the team off");
    await ada.press("Turn the team off", "dialog");
    await ada.press("Turn the team on");
    await ada.write("Engine hall", "dialog [name=name]");
    await ada.click("dialog [name=packets]");
    await ada.press("Save", "dialog");
    await ada.reads("Engine hall", ".facts");
    assert.ok(!(await ada.browser.value(`document.querySelector(".facts").innerText`)).includes("Red packets"));
    await inspect(ada, "team");
  });

  await step("an owner adopts the key that has paused with Bob's role", async () => {
    await ada.reads("Paused", ".paused");
    await ada.press("Adopt");
    await ada.press("Adopt", "dialog");
    await ada.reads("It works again", ".notes");
  });

  await retentionHoldsAndBackup(t, { ada, node: nodes[0], group, bobId, inspect });

  await step("which node is in trouble?", async () => {
    await ada.press("Now", ".navigation");
    await ada.reads("Messages a minute");
    await nodes[2].stop();
    await ada.reads("eu-3 does not answer", ".notice");
    await inspect(ada, "now");
    await ada.press("Look at eu-3", ".notice");
    await ada.reads("No answer", ".page-head");
  });

  await step("how does a node leave the service?", async () => {
    await ada.press("Drain");
    await ada.reads("add a node to eu first", "dialog");
    await inspect(ada, "refusal");
    await addNode();
    // The other nodes hear of a new one a moment after it is ready.
    const again = `[...document.querySelectorAll("dialog button")].find((button) => button.innerText === "Check again")`;
    await ada.browser.until(`(${again}?.click(), document.querySelector("dialog .sentences"))`, "a plan");
    await ada.reads("eu-4", "dialog .sentences");
    await inspect(ada, "preview");
    await confirmPreview(ada);
    await ada.browser.until(`document.querySelector("main").innerText.includes("It has no shards")`, "the end of the drain", 180);
    await ada.press("Remove");
    await confirmPreview(ada);
    await ada.reads("3 of 3 up");
    await ada.reads("eu-4", ".table");
  });

  await fullSizeStep("an owner's link allows a passkey, and then nothing else opens the console", async () => {
    await ada.browser.call("WebAuthn.enable");
    await ada.browser.call("WebAuthn.addVirtualAuthenticator", {
      options: { protocol: "ctap2", transport: "internal", hasResidentKey: true, hasUserVerification: true, isUserVerified: true },
    });
    // As the settings of the app do.
    await ada.browser.value(`(async () => {
      const post = async (path, body) => (await fetch("/v1/sign-in" + path, { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body) })).json();
      await post("", ${json({ name: "Ada", password: PASSWORD })});
      const publicKey = PublicKeyCredential.parseCreationOptionsFromJSON((await post("/passkeys/new", {})).publicKey);
      await post("/passkeys", { credential: await navigator.credentials.create({ publicKey }) });
    })()`);
    await open(ada, "#/rules");
    await ada.press("Passkey link");
    await ada.press("Make the link", "dialog");
    await ada.reads("#passkey=", "dialog");
    await open(ada, await ada.browser.value(`/#passkey=\\S+/.exec(document.querySelector("dialog").innerText)[0]`));
    await ada.reads("Choose the passkey", ".entrance");
    await ada.press("Use a passkey");
    await ada.reads("eu-4", ".table");
    await open(ada, "#/rules");
    await ada.press("Demand a passkey");
    await ada.press("Demand a passkey", "dialog");
    await ada.reads("Stop demanding a passkey");
    await open(ada, "#/more");
    await ada.press("Sign out");
    await ada.reads("opens only with a passkey", ".entrance");
    await ada.lacks("[name=password]");
    await ada.press("Use a passkey");
    await ada.press("Allow another passkey");
    await ada.reads("opens the console too", ".notes");
  });

  await outage({ ada, others: [nodes[1], nodes[3]], inspect });

  assert.deepEqual([...ada.faults, ...bob.faults], []);
});
