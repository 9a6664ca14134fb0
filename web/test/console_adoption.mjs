// An owner adopts what another owner has left behind, repairs a hook, and reads the log. FOLKMOOT is the path of the
// program. If SCREENSHOTS is set, screenshots are written to that folder.
import assert from "node:assert/strict";
import { createServer } from "node:http";
import { text as bodyOf } from "node:stream/consumers";
import test from "node:test";
import { AppServer } from "./app_server.mjs";
import { Browser } from "./browser.mjs";
import { dist } from "./bundle.mjs";
import { step, User } from "./user.mjs";

const PASSWORD = "a long enough secret";
const json = JSON.stringify;

async function startReceiver(t) {
  const receiver = createServer(async (request, response) => {
    const isRefused = request.url === "/events" && (await bodyOf(request)).includes("poison");
    response.writeHead(isRefused ? 500 : 200).end("{}");
  });
  await new Promise((resolve) => receiver.listen(0, "127.0.0.1", resolve));
  t.after(() => receiver.close().closeAllConnections());
  return `http://127.0.0.1:${receiver.address().port}`;
}

async function signIn(t, url, name) {
  const user = await User.start(t, Browser, `${url}console/`, 1280, 1500);
  await user.write(name, "main [name=name]");
  await user.write(PASSWORD, "main [name=password]");
  await user.browser.press("Enter");
  await user.reads("Connections", ".navigation");
  return user;
}

const open = (user, address) => user.browser.value(`void (location.hash = ${json(address)})`);

test("an owner adopts the keys, hooks and bots of a disabled owner", { timeout: 300_000 }, async (t) => {
  const [server, receiver] = await Promise.all([
    AppServer.start({ accounts: true, flags: ["--web-files", dist, "--outgoing-networks", "127.0.0.1/32"] }),
    startReceiver(t),
  ]);
  t.after(() => server.stop());
  const { node, url } = server;
  const post = async (path, body, key) => {
    const headers = {
      "content-type": "application/json",
      ...(key ? { authorization: `Bearer ${key}` } : { origin: new URL(url).origin }),
    };
    const answer = await fetch(url + path, { method: "POST", headers, body: json(body) });
    if (answer.status === 503)
      return new Promise((resolve) => setTimeout(resolve, 200)).then(() => post(path, body, key));
    assert.ok(answer.ok, await answer.clone().text());
    return answer.json();
  };
  const link = await node.prints(/#owner=(\S+)/);
  const owner = { link, name: "Ada", password: PASSWORD, team: "Engine room" };
  const { group, invitation } = await post("v1/sign-in/owner", owner);
  const { user: bobId } = await post("v1/sign-in/invitation", { link: invitation, name: "Bob", password: PASSWORD });
  const { user: cyId } = await post("v1/sign-in/invitation", { link: invitation, name: "Cy", password: PASSWORD });
  await node.post("/v1/roles", { user: bobId, role: "owner" });
  const [ada, bob] = [await signIn(t, url, "Ada"), await signIn(t, url, "Bob")];
  const asBob = async (path, body) => {
    const request = { method: "POST", headers: { "content-type": "application/json" }, body: json(body) };
    const answer = await bob.browser.value(
      `fetch("/admin/v1/${path}", ${json(request)}).then((answer) => answer.json())`,
    );
    assert.equal(answer.error, undefined, json(answer));
    return answer;
  };
  const { key } = await asBob("keys", { name: "shop", scopes: ["groups", "messages", "users"] });
  await asBob("keys", { name: "deploy", role: "operator" });
  await asBob("hooks", { url: `${receiver}/events` });
  await asBob("check", { url: `${receiver}/check` });
  await asBob("roles", { user: cyId, role: "moderator" });
  await post(
    "v1/bots",
    { name: "Gambler", url: `${receiver}/dice`, commands: [{ name: "dice", hint: "Throws dice" }] },
    key,
  );

  const look = async (name) => {
    await ada.lacks(".loading");
    await ada.shot(`adoption-${name}`);
    await ada.audit(name);
  };
  const count = (selector) => `document.querySelectorAll(${json(selector)}).length`;

  await step("a change of the role either pauses or adopts", async () => {
    await open(ada, `#/people/${bobId}`);
    await ada.press("Change role");
    for (const choice of ["pause", "adopt"]) await ada.click(`dialog [value=${choice}]`);
    assert.equal(await ada.browser.value(count("dialog [name=credentials]:checked")), 1);
    await look("role");
    await ada.press("Cancel", "dialog");
  });

  await step("disabling names what pauses, and whose role stays", async () => {
    await ada.press("Disable");
    for (const text of ["shop, deploy", "Gambler", "Cy’s role: Moderator"]) await ada.reads(text, "dialog");
    await look("disable");
    await ada.press("Disable", "dialog");
    await ada.lacks("dialog");
  });

  await step("each finding leads to the page on which everything can be adopted", async () => {
    await open(ada, "#/now");
    await ada.sees(`${count('.notice a[href="#/connections"]')} === 3`, "three links");
    await ada.press("Look at Connections");
    await ada.reads("Cy’s role: Moderator");
    await ada.sees(`${count(".paused")} === 5`, "the check, the hook, the bot and both keys");
    await ada.reads("because its creator is disabled", ".paused");
    await look("connections");
    await ada.press("Adopt", "main");
    await ada.reads("The role stays in force", "dialog");
    await ada.press("Adopt", "dialog");
    await ada.sees(`!document.body.innerText.includes("Cy’s role")`, "the end of the role's card");
    for (let left = 4; left >= 0; left--) {
      await ada.press("Adopt", ".paused");
      await ada.press("Adopt", "dialog");
      await ada.sees(`${count(".paused")} === ${left} && ${count("dialog")} === 0`, `${left} paused ones`);
    }
  });

  await step("a hook shows as stuck also after a test, until its event is skipped", async () => {
    await ada.reads("Ada", ".maker");
    for (const text of ["poison", "harmless"]) await post(`v1/groups/${group}/messages`, { text }, key);
    await ada.reads("Stuck events of hook 1", "main");
    await ada.reads("Engine room", "main");
    await ada.click("tr:has(.maker) .button");
    await ada.reads("accepted the test", ".notes");
    await ada.reads("Stuck", "tr:has(.maker)");
    await look("stuck-hook");
    await ada.press("Skip", "main");
    await ada.press("Skip", "dialog");
    await ada.reads("Working", "tr:has(.maker)");
  });

  await step("a key is limited to a group by its name, and its dialog stays until the secret shows", async () => {
    await open(ada, "#/rules");
    await ada.press("Create a key");
    await ada.write("news", "dialog [name=name]");
    await ada.click("dialog [value=post]");
    await ada.write("engine", "dialog [role=combobox]");
    await ada.click("dialog [role=option]");
    await ada.browser.value(`void (window.realFetch = fetch, window.fetch = (url, request) =>
      request.method === "POST" ? new Promise((resolve) => (window.goOn = resolve)).then(() => realFetch(url, request)) : realFetch(url, request))`);
    await ada.click("dialog [type=submit]");
    await ada.sees(`${count("dialog button:disabled")} === 2`, "that Cancel and Close are disabled");
    for (const _ of [1, 2]) await ada.browser.press("Escape");
    await ada.browser.value("void (window.fetch = realFetch, goOn())");
    await ada.reads("fmk_", "dialog[open]");
    await ada.press("Done", "dialog");
  });

  await step("the search of the log finds sentences behind many other entries", async () => {
    await node.post(`/v1/people/${bobId}/disable`, { disabled: false });
    for (let hours = 1; hours <= 60; hours++) await node.post("/v1/new-people", { hours });
    const search = async (words, sentence) => {
      await ada.write(words, "main [name=search]");
      await ada.browser.press("Enter");
      await ada.reads(sentence, ".log");
      await ada.sees(`${count(".log > li")} === 1`, `one entry for “${words}”`);
    };
    await open(ada, "#/log");
    await ada.sees(`${count(".log > li")} === 50`, "the newest entries");
    await ada.press("Older entries");
    await ada.reads("Bob gave Cy the role Moderator", ".log");
    await search("ada disable", "Ada disabled Bob");
    await search("Enable", "enabled Bob again");
    await look("log");
    await search("skip engine", "of Engine room for hook 1");
    await search("key shop was paused", "The key shop was paused, because its creator Bob is disabled");
  });
});
