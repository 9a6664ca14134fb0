// A team's accounts in the app, from the owner's link on. FOLKMOOT is the path of the program. If SCREENSHOTS is set,
// screenshots are written to that folder.
import assert from "node:assert/strict";
import test from "node:test";
import { AppServer } from "./app_server.mjs";
import { Browser } from "./browser.mjs";
import { startProvider } from "./mock_provider.mjs";
import { newNote, showsNote, typeInNote } from "./note_editor.mjs";
import { isFullSize } from "./size.mjs";
import { fullSizeStep, step, User } from "./user.mjs";

const PAGE = ".account-page";
const PASSWORDS = { ada: "analytical engine", bob: "correct horse battery", changed: "a better secret", linked: "the third secret" };

/** Fills in a form, and sends it with the key Enter. */
async function submit(user, fields, form = PAGE) {
  for (const [name, text] of Object.entries(fields)) await user.write(text, `${form} [name=${name}]`);
  await user.browser.press("Enter");
}

/** Checks a page for accessibility and for its width, and takes its picture. */
async function inspect(user, name) {
  await user.audit(name);
  assert.ok(await user.browser.value(`[...document.querySelectorAll("main, dialog")].every((part) => part.scrollWidth <= part.clientWidth)`), `${name} is too wide`);
  await user.shot(`accounts-${name}`);
}

/** Uses real keys: Escape closes all dialogs at once that opened without an input of the user. */
async function openSettings(user, row) {
  for (const button of [`document.querySelector(".sidebar .avatar-button")`, `[...document.querySelectorAll("dialog button")].find(({ innerText }) => innerText === "${row}")`]) {
    await user.sees(`${button}?.offsetParent`, row);
    await user.browser.value(`${button}.focus()`);
    await user.browser.press("Enter");
  }
}

async function closeDialogs(user) {
  for (let open = await user.browser.value(`document.querySelectorAll("dialog").length`); open > 0; open--) {
    await user.browser.value(`[...document.querySelectorAll(".dialog-head .icon-button")].at(-1).click()`);
    await user.sees(`document.querySelectorAll("dialog").length < ${open}`, "the end of a dialog");
  }
}

/** Waits for the page that follows an action: a question to a page that is just ending fails. */
async function leaveBy(user, action) {
  const loaded = new Promise((resolve) => user.browser.on("Page.domContentEventFired", resolve));
  await action();
  await loaded;
}

async function signOut(user) {
  await openSettings(user, "Sign out");
  await leaveBy(user, () => user.click("dialog .is-danger"));
  await user.reads("Cannot sign in?", PAGE);
}

/** Opens an address as a new page, also if only its end differs. */
async function open(user, address) {
  await user.browser.go("about:blank");
  await user.browser.go(address);
}

/** Holds the next answer with a token, which sets the old cookie again. Resolves with the function that releases it. */
function holdRenewal(server) {
  return new Promise((onHeld) => {
    let release;
    server.beforeAnswer = async (path) => {
      if (path === "/v1/sign-in/token" && release === undefined) await new Promise((resolve) => onHeld((release = resolve)));
      if (!path.startsWith("/admin/v1/sign-out")) return;
      release?.(); // a sign-in has overtaken it, and the page reloads after this answer
      await new Promise((resolve) => setTimeout(resolve, 300));
    };
  });
}

const forgetsMessages = (user) => user.sees(`(window.stores?.length === 0 || void indexedDB.databases().then((all) => (window.stores = all)))`, "the deletion of the store");

test("a team signs in", { timeout: 600_000 }, async (t) => {
  const server = await AppServer.start({ accounts: true, flags: ["--outgoing-networks", "127.0.0.1"] });
  t.after(() => server.stop());
  const { node, url } = server;
  const ownerLink = await node.prints(/the owner's link: (\S+)/);
  const ada = await User.start(t, Browser, ownerLink, 1280, 800);
  const bob = await User.start(t, Browser, ownerLink, 360, 740, true);
  /** Calls the node as another device of Bob. */
  const elsewhere = async (path, body, cookie = "") => {
    const answer = await fetch(`http://${node.local}/v1/${path}`, { method: "POST", headers: { origin: new URL(url).origin, "content-type": "application/json", cookie }, body: JSON.stringify(body) });
    return { status: answer.status, cookie: answer.headers.get("set-cookie")?.split(";")[0], ...(await answer.json()) };
  };
  let [invitation, bobId] = [];

  await step("opening the owner's link uses nothing up, and its form leads into the first group", async () => {
    await bob.reads("Set up your team’s chat");
    await inspect(bob, "owner-phone");
    await ada.hasFocus("[name=name]");
    await inspect(ada, "owner");
    await submit(ada, { name: "Ada Lovelace", password: PASSWORDS.ada, team: "Engine room" });
    await ada.reads("Engine room", ".conversation-head");
    await ada.press("QR code", ".above");
    await ada.sees(`document.querySelector("dialog .qr")`, "the QR code");
    invitation = await ada.browser.value(`document.querySelector("dialog .field").value`);
    await closeDialogs(ada);
    assert.ok(!(await ada.browser.value("location.href")).includes("owner"));
    await inspect(ada, "first-group");
    await ada.browser.view(360, 740, false);
    await inspect(ada, "first-group-phone");
    await ada.browser.view(1280, 800, false);
  });

  await step("the owner's link works once", async () => {
    await submit(bob, { name: "Mallory", password: PASSWORDS.bob, team: "Mine" });
    await bob.reads("This link has expired or was used", ".problem");
    await bob.browser.reload();
    await bob.reads("folkmoot owner", PAGE);
  });

  await step("a colleague makes an account, and both talk", async () => {
    await open(bob, invitation);
    await bob.reads("Engine room", "h1");
    await inspect(bob, "invitation");
    await submit(bob, { name: "ada lovelace", password: PASSWORDS.bob });
    await bob.reads("Somebody has this name already", ".problem");
    await submit(bob, { name: "Bob" });
    await bob.say("Hello, Ada");
    await ada.reads("Hello, Ada", ".timeline");
    await ada.reads("Bob", ".timeline .name");
    await ada.say("Welcome");
    await bob.reads("Welcome", ".timeline");
    const kept = await bob.browser.value(`JSON.parse(localStorage.getItem("folkmoot account"))`);
    assert.equal(kept.token, undefined);
    bobId = kept.subject;
  });

  await step("only the owner has the console, and links that create accounts", async () => {
    await ada.browser.value(`void (location.hash += "/invite")`);
    await ada.sees(`document.querySelector(".panel [name=accounts]")?.checked`, "that links create accounts by default");
    await ada.press("Create link", ".panel");
    await ada.sees(`document.querySelector(".panel .links").innerText.split("may create accounts").length === 3`, "two links that create accounts");
    await ada.browser.value(`void Object.assign(document.querySelector(".panel [name=kind]"), { value: "guest" }).dispatchEvent(new Event("change", { bubbles: true }))`);
    await ada.reads("Guests see only", ".panel");
    await ada.press("Create link", ".panel");
    await ada.reads("for guests, who stay until", ".panel .links");
    await inspect(ada, "links");
    await ada.click(".sidebar .avatar-button");
    await ada.reads("Open the console", "dialog");
    await inspect(ada, "settings");
    await closeDialogs(ada);
    await bob.press("Back");
    await bob.click(".sidebar .avatar-button");
    await bob.reads("Devices", "dialog");
    await bob.lacks(`dialog a[href="/console/"]`);
    await inspect(bob, "settings-phone");
    await closeDialogs(bob);
  });

  await step("the cookie alone keeps a person signed in", async () => {
    await bob.browser.value("localStorage.clear(), sessionStorage.clear()");
    await bob.reload();
    await bob.reads("Welcome", ".sidebar");
  });

  await step("a person ends another device, and changes the password", async () => {
    const { cookie } = await elsewhere("sign-in", { name: "bob", password: PASSWORDS.bob });
    assert.equal((await elsewhere("sign-in/token", {}, cookie)).status, 200);
    await openSettings(bob, "Devices");
    await bob.reads("Here, now", ".account-list");
    await inspect(bob, "devices");
    await bob.press("End", ".account-list");
    await bob.press("End", ".dialog-buttons");
    await bob.lacks(".account-list button");
    assert.equal((await elsewhere("sign-in/token", {}, cookie)).status, 401);
    await closeDialogs(bob);
    await openSettings(bob, "Change password");
    await submit(bob, { old: "not the password", password: PASSWORDS.changed }, "dialog");
    await bob.reads("This is not your current password", ".problem");
    await inspect(bob, "password");
    await submit(bob, { old: PASSWORDS.bob }, "dialog");
    await bob.reads("Your password is changed", "dialog");
    await bob.browser.press("Escape");
    await bob.sees(`document.querySelectorAll("dialog").length === 1`, "only the settings");
    await closeDialogs(bob);
  });

  await step("a passkey signs in, until its owner removes it", async () => {
    await bob.browser.call("WebAuthn.enable");
    await bob.browser.call("WebAuthn.addVirtualAuthenticator", {
      options: { protocol: "ctap2", transport: "internal", hasResidentKey: true, hasUserVerification: true, isUserVerified: true },
    });
    await openSettings(bob, "Passkeys");
    // The node refuses this once a session is ten minutes old.
    await bob.browser.value(`{
      const { fetch } = window;
      window.fetch = (path, options) => (path.endsWith("/new") ? ((window.fetch = fetch), Response.json({ error: { name: "sign_in_again" } }, { status: 403 })) : fetch(path, options));
    }; void 0`);
    await bob.press("Add a passkey", "dialog");
    await submit(bob, { password: PASSWORDS.changed }, "dialog");
    await bob.reads("Added just now", ".account-list");
    await inspect(bob, "passkeys");
    await closeDialogs(bob);
    // So the node answers while the home of the account is unreachable.
    await bob.browser.value(`{
      const { fetch } = window;
      const delayed = () => Response.json({ error: { name: "unavailable" } }, { status: 503 });
      window.fetch = (path, options) => fetch(path, options).then((answer) => (path === "/v1/sign-out" ? delayed() : answer));
    }; void 0`);
    await signOut(bob);
    await bob.reads("could not end your session yet", PAGE);
    await bob.reads("Sign in with a passkey", PAGE);
    await inspect(bob, "sign-in");
    await bob.press("Sign in with a passkey");
    await bob.reads("Welcome", ".sidebar");
    await openSettings(bob, "Passkeys");
    await bob.press("Remove", ".account-list");
    await bob.press("Remove", ".dialog-buttons");
    await bob.lacks(".account-list li");
    await closeDialogs(bob);
  });

  await fullSizeStep("a sign-out without a connection still ends the session", async () => {
    await bob.browser.keepsApp();
    server.cut = true;
    await signOut(bob);
    await bob.reads("Your sign-out has not reached the server", PAGE);
    server.cut = false;
    await bob.browser.reload();
    await bob.press("Sign in with a passkey");
    await bob.reads("This passkey does not work here", ".problem");
    assert.deepEqual((await bob.browser.call("Storage.getCookies")).cookies, []);
  });

  await fullSizeStep("the sign-in page speaks Chinese, and refuses the old password", async () => {
    await bob.press("中文");
    await submit(bob, { name: "Bob", password: PASSWORDS.bob });
    await bob.reads("名字或密码不正确", ".problem");
    await inspect(bob, "sign-in-chinese");
    await bob.press("English");
    await submit(bob, { password: PASSWORDS.changed });
    await bob.reads("Welcome", ".sidebar");
  });

  await step("a password link ends the open page, and leads back in to what was not sent", async () => {
    await bob.choose(".entry", "Engine room");
    await bob.write("too late");
    await bob.browser.keepsApp();
    const chat = await bob.browser.value("location.hash");
    await ada.browser.value(`void (location.hash = "${chat}")`);
    await newNote(ada, "Valves\nthe code is 4711");
    await ada.browser.value(`void (location.hash = "${chat}")`);
    await bob.choose(".page-message", "Valves");
    await showsNote(bob, "Valves\nthe code is 4711");
    server.cut = true;
    await typeInNote(bob, "Valves", " need oil");
    await bob.reads("Saved on this device", ".page-bar");
    // After a reload, the note has the edit, so the draft does not get it.
    await bob.browser.reload();
    await showsNote(bob, "Valves need oil\nthe code is 4711");
    await bob.browser.value(`void (location.hash = "${chat}")`);
    await bob.sees(`document.querySelector(".composer textarea")?.value.includes("need oil") === false`, "a draft without the edit");
    await bob.say("too late");
    await bob.sees(`document.querySelector(".ticks.is-waiting")`, "the waiting message");
    await bob.browser.value(`{
      const [input, files] = [document.querySelector(".composer input[type=file]"), new DataTransfer()];
      files.items.add(new File(["oil"], "order.txt", { type: "text/plain" }));
      input.files = files.files;
      input.dispatchEvent(new Event("change", { bubbles: true }));
    }`);
    await bob.reads("order.txt", ".composer");
    await bob.say("the order");
    await bob.reads("order.txt", ".message.is-pending");
    await bob.write("half a thought");
    const tab = await bob.browser.value(`sessionStorage.getItem("folkmoot account")`);
    const keyOf = async ({ browser }) => /[0-9a-f]{64}/.exec(await browser.value("JSON.stringify(localStorage)"))[0];
    const key = await keyOf(bob);
    assert.notEqual(key, await keyOf(ada), "each user has their own key for what is unsent");
    const { link } = await node.post(`/v1/people/${bobId}/password-link`, {});
    server.cut = false;
    await bob.browser.value(`void dispatchEvent(new Event("online"))`);
    await bob.reads("You were signed out on this device", PAGE);
    const count = `(db, table) => new Promise((resolve) => (db.transaction(table).objectStore(table).count().onsuccess = ({ target }) => resolve(target.result)))`;
    await bob.sees(`window.rows === "0,2" || void (indexedDB.open("folkmoot of ${bobId}").onsuccess = async ({ target: { result: db } }) => {
      window.rows = String(await Promise.all(["entries", "outbox"].map((table) => (${count})(db, table))));
      db.close();
    })`, "a store with only the unsent messages");
    await bob.sees(`localStorage.getItem("folkmoot encrypted store folkmoot of ${bobId}") === "{}"`, "the end of the encryption");
    const fieldsIn = (table, range) => bob.browser.value(`new Promise((resolve) => (indexedDB.open("folkmoot of ${bobId}").onsuccess = ({ target: { result: db } }) => {
      db.transaction("${table}").objectStore("${table}").getAll(${range}).onsuccess = ({ target }) => resolve(target.result.map((row) => Object.keys(row).join()));
      db.close();
    }))`);
    for (const [table, range] of [["outbox", ""], ["state", `IDBKeyRange.bound("note ", "note!")`], ["state", `IDBKeyRange.bound("draft ", "draft!")`]]) {
      assert.deepEqual([...new Set(await fieldsIn(table, range))], ["id,keyId,encrypted"], `${table} ${range}`);
    }
    assert.ok(!(await bob.browser.value("JSON.stringify([localStorage, sessionStorage])")).includes(key), "the key is gone");
    // A tab that the browser had unloaded still names the user.
    await bob.browser.value(`sessionStorage.setItem("folkmoot account", ${JSON.stringify(tab)})`);
    await bob.browser.reload();
    await bob.reads("Cannot sign in?", PAGE);
    await open(bob, link);
    await bob.reads("You sign in as “bob”", PAGE);
    await inspect(bob, "password-link");
    await submit(bob, { password: PASSWORDS.linked });
    await bob.choose(".entry", "Engine room");
    await bob.reads("Welcome", ".timeline");
    await bob.sees(`document.querySelector(".composer textarea").value.endsWith("half a thought\\nneed oil")`, "the draft, with the text of the note");
    await bob.reads("It is now in the draft of that chat");
    await ada.reads("the order", ".sidebar");
    for (const text of ["too late", "order.txt"]) await bob.reads(text, ".message:not(.is-pending)");
  });

  await step("the open page of a disabled person ends", async () => {
    await node.post(`/v1/people/${bobId}/disable`, { disabled: true });
    await bob.reads("Your account is disabled", `${PAGE} .notice`);
    await bob.lacks(".notice + .notice"); // nothing was unsent this time
    await forgetsMessages(bob);
    await inspect(bob, "disabled");
    await submit(bob, { name: "Bob", password: PASSWORDS.linked });
    await bob.reads("Your account is disabled", ".problem");
    await ada.browser.reload();
    await ada.click(".conversation-title");
    await ada.reads("Account disabled", ".member-list");
    await ada.click(".conversation-title");
  });

  const atProvider = { sub: "7", name: "Cleo" };
  const provider = await startProvider(t, atProvider);

  await step("a provider signs somebody in, who returns to the invitation, and signs out at both", async () => {
    await node.post("/v1/providers", { name: "company", label: "Example Inc.", issuer: provider.issuer, client_id: provider.clientId, client_secret: "secret", recheck_seconds: 0 });
    provider.refuses = true;
    await open(bob, invitation);
    await bob.reads("Create account and join", PAGE);
    await inspect(bob, "invitation-with-provider");
    await leaveBy(bob, () => bob.press("Sign in with Example Inc."));
    await bob.reads("The sign-in did not work: it was cancelled", ".problem");
    await inspect(bob, "provider-refused");
    provider.refuses = false;
    await leaveBy(bob, () => bob.press("Sign in with Example Inc."));
    await bob.reads("Engine room", ".conversation-title"); // colleagues are added to the groups of the team
    await ada.reads("Cleo joined", ".timeline");
    await bob.press("Back");
    await signOut(bob);
    assert.equal(provider.signOuts, 1);
  });

  await fullSizeStep("a person with a password attaches the provider", async () => {
    Object.assign(atProvider, { sub: "8", email: "ada@example.org" });
    await open(ada, url);
    await openSettings(ada, "Sign-in providers");
    await ada.reads("Not attached", ".account-list");
    await inspect(ada, "providers");
    await leaveBy(ada, () => ada.press("Attach", ".account-list"));
    await ada.reads("The provider is attached");
    await openSettings(ada, "Sign-in providers");
    await ada.reads("Attached as ada@example.org", ".account-list");
  });

  await fullSizeStep("the console keeps groups with commas, asks about a new client, and leaves passwords to owners", async () => {
    const groups = { allow: ["CN=Staff,DC=example"], roles: { "CN=Admins,DC=example": "owner" } };
    await node.post("/v1/providers", { name: "company", ...groups });
    await open(ada, new URL("/console/#/rules", url).href);
    await submit(ada, { name: "Ada Lovelace", password: PASSWORDS.ada }, "main");
    await ada.press("Edit", "main");
    await ada.write(`${groups.allow[0]}\nCN=Guests,DC=example`, "dialog [name=allow]");
    await ada.write("another", "dialog [name=client_id]");
    await ada.click("dialog [value=same]");
    await inspect(ada, "provider-form");
    await ada.press("Save", "dialog");
    await ada.press("Done", "dialog");
    const { allow, roles, client_id, realm } = await node.post("/v1/providers", { name: "company" });
    assert.deepEqual([allow, roles, client_id, realm], [[...groups.allow, "CN=Guests,DC=example"], groups.roles, "another", provider.issuer]);
    await ada.press("Leave passwords to owners", "main");
    await ada.click("dialog .is-danger");
    await ada.reads("Allow passwords", "main");
    await open(bob, invitation);
    await bob.reads("Sign in with Example Inc.", PAGE);
    await bob.lacks("[name=password]");
    await bob.press("I already have an account");
    await bob.reads("Cannot sign in?", PAGE);
    await inspect(bob, "without-passwords");
    await bob.press("Owners and guests: sign in with a password");
    await submit(bob, { name: "Ada Lovelace", password: PASSWORDS.ada });
    await bob.sees(`document.querySelector("${PAGE}") === null`, "the app");
  });

  const consoleStatus = (user) => user.browser.value(`fetch("/admin/v1/session").then(({ status }) => status)`);
  async function openConsole(user) {
    await open(user, new URL("/console/#/people", url).href);
    await submit(user, { name: "Ada Lovelace", password: PASSWORDS.ada }, "main");
    await user.reads("Cleo", "main");
  }

  await fullSizeStep("the answer of a provider asks before it replaces a user, whose console then closes", async () => {
    await openConsole(bob);
    await inspect(bob, "console-people");
    await open(bob, `${url}#provider_answer=unasked`);
    await bob.reads("You are still signed in as ada lovelace");
    await bob.reads("Engine room", ".sidebar");
    assert.equal(await bob.browser.value("location.hash"), "");
    Object.assign(atProvider, { sub: "7", groups: ["CN=Staff,DC=example"] });
    provider.clientId = "another";
    const renewal = holdRenewal(server);
    // As the sign-in page of a tab does that was open before.
    await leaveBy(bob, () => bob.browser.value(`void fetch("/v1/sign-in/providers/company/start", { method: "POST", headers: { "content-type": "application/json" }, body: '{"page":"app"}' })
      .then((answer) => answer.json()).then(({ url, pending }) => (sessionStorage.setItem("folkmoot provider", JSON.stringify({ pending, page: "app" })), location.assign(url)))`));
    await bob.reads("This signs out “ada lovelace”", "dialog");
    assert.deepEqual([await bob.browser.value("location.hash"), await consoleStatus(bob)], ["", 200]);
    setTimeout(await renewal, 2_000);
    await leaveBy(bob, () => bob.click("dialog .is-danger"));
    await bob.reads("Engine room", ".sidebar");
    assert.equal(await bob.browser.value(`JSON.parse(localStorage.getItem("folkmoot account")).profile.name`), "");
    assert.equal(await consoleStatus(bob), 401);
  });

  await step("signing out of the app closes the console", async () => {
    if (!isFullSize) await openConsole(ada); // at full size, she is signed in there already
    await open(ada, url);
    assert.equal(await consoleStatus(ada), 200);
    await signOut(ada);
    assert.equal(await consoleStatus(ada), 401);
  });

  await fullSizeStep("a sign-out without a connection closes the console later", async () => {
    // A page that stays open repeats an unfinished sign-out when the network is back.
    const unfinished = `"folkmoot unfinished console sign-out"`;
    await openConsole(ada);
    await open(ada, url);
    await ada.reads("Cannot sign in?", PAGE);
    await ada.browser.value(`localStorage.setItem(${unfinished}, "true")`);
    await ada.browser.value(`dispatchEvent(new Event("online"))`);
    await ada.sees(`localStorage.getItem(${unfinished}) === null`, "the end of the sign-out");
    assert.equal(await consoleStatus(ada), 401);
    await openConsole(bob);
    await open(bob, url);
    await openSettings(bob, "Sign out");
    server.cut = true;
    await leaveBy(bob, () => bob.click("dialog .is-danger"));
    await bob.reads("Cannot sign in?", PAGE);
    await bob.browser.go("about:blank");
    server.cut = false;
    await open(bob, new URL("/console/", url).href);
    await bob.sees(`document.querySelector("main [name=password]")`, "the sign-in to the console");
    assert.equal(await consoleStatus(bob), 401);
  });

  assert.deepEqual([...ada.faults, ...bob.faults], []);
});
