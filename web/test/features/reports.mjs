// A moderator's work in the console of a real node. FOLKMOOT is the path of the program.
// With OWNER_STEPS=1, an owner then sets a check and waits for the certificate of an erasure.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { AppServer } from "../app_server.mjs";
import { Browser } from "../browser.mjs";
import { apiOf, step, User } from "../user.mjs";

const MARKUP = "<img src=x> cheap pills";
const PASSWORD = "a long enough secret";

/** Ada owns the cluster, and Mia is a moderator. Bob writes into a group with Ann. */
async function startOffice(t) {
  const flags = ["--purge-every", "1", "--outgoing-networks", "127.0.0.1"];
  const server = await AppServer.start({ accounts: true, flags });
  t.after(() => server.stop());
  const { node, url } = server;
  const signUp = async (way, fields) => {
    const answer = await fetch(`${url}v1/sign-in/${way}`, {
      method: "POST",
      headers: { origin: new URL(url).origin, "content-type": "application/json" },
      body: JSON.stringify({ ...fields, password: PASSWORD }),
    });
    if (answer.status === 503) return sleep(200).then(() => signUp(way, fields));
    assert.ok(answer.ok, await answer.clone().text());
    return answer.json();
  };
  const ada = await signUp("owner", { link: await node.prints(/#owner=(\S+)/), name: "Ada", team: "Works" });
  const mia = await signUp("invitation", { link: ada.invitation, name: "Mia" });
  await node.post("/v1/roles", { user: mia.user, role: "moderator" });
  const api = await apiOf(server);
  const ids = { ada: ada.user, mia: mia.user };
  for (const [sub, name] of Object.entries({ ann: "Ann", bob: "Bob" })) {
    ids[sub] = (await api("POST", "users", { sub, name })).id;
  }
  const { id: group } = await api("POST", "groups", { name: "Office", owner: ids.bob, members: [ids.ann] });
  const post = async (text, more = {}) =>
    (await api("POST", `groups/${group}/messages?as=sub:bob`, { text, ...more })).seq;
  return { node, url, ids, group, post };
}

test("a moderator works through reports and sets filters", { timeout: 600_000 }, async (t) => {
  const { node, url, ids, group, post } = await startOffice(t);
  const ann = await node.connect("ann");
  const { key } = await node.post("/v1/keys", { name: "photos", scopes: ["post"] });
  const uploaded = await fetch(`http://${node.local}/v1/groups/${group}/files?name=offer.png`, {
    method: "POST",
    headers: { authorization: `Bearer ${key}` },
    body: readFileSync(new URL("../../src/app/public/icon-192.png", import.meta.url)),
  });
  assert.ok(uploaded.ok, await uploaded.clone().text());
  await post("Good morning");
  const seqs = [await post(MARKUP, { files: [(await uploaded.json()).id] })];
  for (const text of ["second offer", "third offer", "fourth offer"]) seqs.push(await post(text));
  for (const seq of seqs) await ann.reports.send({ group, seq }, "spam", "He does this every day");

  const user = await User.start(t, Browser, `${url}console/`, 1280, 800);
  const { browser } = user;
  await user.write("Mia", "[name=name]");
  await user.write(PASSWORD, "[name=password]");
  await browser.press("Enter");
  const open = (address) => browser.value(`void (location.hash = "#/${address}")`);
  const openSeqs = () =>
    browser.value(
      `fetch("/admin/v1/cases").then((answer) => answer.json()).then(({ cases }) => cases.map(({ seq }) => seq))`,
    );
  const looksAt = async (text) => {
    await user.reads(text, ".evidence");
    await user.lacks(".decisions [aria-disabled]");
  };
  const confirm = async (action) => {
    await user.press(action, "dialog");
    await user.lacks("dialog");
  };
  const inspect = async (name) => {
    await user.shot(`console-${name}`);
    await user.audit(name);
    const parts = `[document.documentElement, ...document.querySelectorAll(".card, dialog")]`;
    assert.ok(
      await browser.value(`${parts}.every((part) => part.scrollWidth <= part.clientWidth)`),
      `${name} is too wide`,
    );
  };

  await step("one key decides one case, also if it is doubled or held", async () => {
    await user.press("Reports", ".navigation");
    await user.reads("4 open cases");
    await user.shot("console-queue");
    await user.press("Begin");
    await looksAt(MARKUP);
    await user.sees(`document.querySelector(".evidence img").naturalWidth > 0`, "the photo");
    await user.reads("Good morning");
    await user.reads("He does this every day");
    await user.lacks(".decisions [name=ban]");
    await user.reads("The author owns this group", ".not-offered");
    await inspect("case");
    await user.write("Rule ", "[name=reason]");
    await browser.press("1");
    await browser.press("Enter");
    // The page presses again as soon as the next case listens, however slow the machine is.
    await browser.value(`void (window.addEventListener = (type, ...rest) => {
      EventTarget.prototype.addEventListener.call(window, type, ...rest);
      if (type === "keydown") queueMicrotask(() => (window.wasDoubled ??= dispatchEvent(new KeyboardEvent(type, { key: "2" }))));
    })`);
    await browser.press("2");
    await looksAt("second offer");
    assert.ok(await browser.value("window.wasDoubled"));
    await browser.call("Input.dispatchKeyEvent", { type: "keyDown", key: "2", autoRepeat: true });
    await looksAt("second offer");
    await user.reads("Last case: Removed");
    await user.reads("Earlier decisions about the author");
    await user.holds("", "[name=reason]");
    assert.deepEqual(await openSeqs(), seqs.slice(1));
  });

  await step("a key does not overrule a colleague who was faster", async () => {
    await node.post(`/v1/cases/${group}/${seqs[1]}/decide`, { decision: "dismiss" });
    await browser.press("2");
    await user.reads("Dismissed", ".page-head .tag");
    await user.sees(`document.querySelector(".decisions .problem")`, "the refusal");
    await browser.press("n");
  });

  await step("on a phone a tap decides, and two remove everything", async () => {
    await browser.view(360, 740, true);
    await looksAt("third offer");
    await inspect("phone-case");
    await user.tap(".decisions [name=dismiss]", "", 2);
    await looksAt("fourth offer");
    await user.sees(`document.querySelector(".decisions [name=remove_all]:not([aria-disabled])")`, "the decisions");
    await browser.press("9");
    await user.press("Cancel", "dialog"); // the key asks like its button
    await user.sees(`!document.querySelector("dialog, .decisions [aria-disabled]")`, "the decisions again");
    await user.tap(".decisions [name=remove_all]");
    await user.tap("dialog .is-danger:not([aria-disabled])");
    await user.reads("Nothing waits for a decision");
    await user.reads("Reports", ".navigation [aria-current]:not(.no-phone)");
    await user.press("Look again");
    await user.reads("Done", ".card .tag");
  });

  await step("a spreadsheet's words refuse a message", async () => {
    const file = join(browser.profile, "words.csv");
    writeFileSync(file, "\ufeffBegriff;Added by\r\ncasino;Ann\r\n;\r\nGlücksspiel;Ann\r\n", "utf16le");
    await open("filters");
    await user.press("Add a list");
    await user.write("ads", "dialog [name=name]");
    await browser.choose("dialog [type=file]", file);
    await user.write("Begriff", "dialog [name=column]");
    await inspect("phone-word-list");
    await browser.press("Enter");
    await user.holds("casino\nGlücksspiel", "dialog [name=words]");
    await confirm("Save");
    await user.write("Come to the CASINO", "[name=test]");
    await user.reads("It would be refused");
    await assert.rejects(post("Glücksspiel!"), /not allowed/);
    await user.press("Set the time");
    await user.write("24", "dialog [name=hours]");
    await confirm("Save");
    await user.reads("new for 24 hours");
  });

  await step("a frozen group takes no message", async () => {
    await open(`groups/${group}`);
    await user.press("Freeze");
    await user.write("A wave of spam", "dialog [name=reason]");
    await confirm("Freeze");
    await assert.rejects(post("Hello?"), /frozen/);
    await user.press("Unfreeze");
    await user.reads("Members can write again", ".notes");
    await post("Hello!");
  });

  await step("a moderator reaches neither an owner, their own case nor the record", async () => {
    for (const person of [ids.ada, ids.mia]) await ann.reports.send({ user: person }, "other");
    const ask = (path, body) => {
      const init = body && {
        method: "POST",
        headers: { "content-type": "application/json" },
        body: JSON.stringify(body),
      };
      return browser.value(`fetch("/admin/v1/${path}", ${JSON.stringify(init)})
        .then(async (answer) => ({ ...(await answer.json()), status: answer.status }))`);
    };
    const list = { name: "common", words: ["the"], action: "report" };
    assert.equal((await ask("word-lists", list)).status, 403);
    assert.equal((await ask("word-lists", { ...list, groups: [group] })).status, 200);
    assert.equal((await ask("word-lists", { name: "common", groups: [] })).status, 403);
    await node.post("/v1/word-lists", { name: "common", groups: [] });
    assert.equal((await ask("word-lists", { name: "common", words: ["a"], add: true })).status, 403);
    assert.equal((await ask("word-lists/common/remove", {})).status, 403);
    await node.post("/v1/word-lists/common/remove", {});
    const { cases, records, open: count } = await ask("cases");
    assert.deepEqual([count, records[0].open], [1, 1]);
    assert.deepEqual(
      cases.map(({ author }) => author.id),
      [ids.ada],
    );
    assert.deepEqual((await ask(`cases/${cases[0].id}`)).allowed, ["dismiss"]);
    assert.equal((await ask(`cases/${cases[0].id}/decide`, { decision: "disable" })).status, 400);
    assert.equal((await ask(`people/${ids.ada}/sweep`, { seconds: 60 })).status, 403);
    for (const way of ["log", "export"]) {
      assert.equal((await ask(`groups/${records[0].id}/${way}?reason=curious`)).status, 403);
    }
    await open(`people/${ids.bob}`);
    await user.reads("Dismissed", ".table");
    await user.lacks(".problem");
  });

  assert.deepEqual(user.faults, []);
  if (!process.env.OWNER_STEPS) return;
  await node.post("/v1/roles", { user: ids.mia, role: "owner" });
  await open("filters");

  await step("the test of a broken check says why", async () => {
    const check = createServer((_, response) => response.writeHead(500, { connection: "close" }).end());
    await new Promise((resolve) => check.listen(0, "127.0.0.1", resolve));
    t.after(() => check.close());
    await user.press("Set up");
    await user.write(`http://127.0.0.1:${check.address().port}/`, "dialog [name=url]");
    await user.press("Save", "dialog");
    await user.reads("whsec_", "dialog");
    await confirm("Done");
    await browser.view(1280, 800, false);
    await inspect("filters");
    await open("connections");
    await user.reads("Messages without an answer");
    await user.press("Send a test");
    await user.reads("500", ".notes");
    await user.shot("console-check");
  });

  await step("an erasure waits for a hold, and ends with a certificate", async () => {
    await node.post("/v1/holds", { name: "lawsuit", users: [ids.bob] });
    await open(`people/${ids.bob}`);
    await user.reads("lawsuit", ".table");
    await user.reads("Dismissed", ".table");
    await user.shot("console-held");
    await user.press("Erase");
    await user.click("dialog [name=understood]");
    await confirm("Erase");
    await user.reads("A hold covers data of this person");
    await node.post("/v1/holds/lawsuit/end", {});
    await browser.until(`document.body.innerText.includes("The erasure is complete")`, "the certificate", 180);
    await inspect("certificate");
    assert.doesNotMatch(await browser.value("document.body.innerText"), /Bob/);
  });

  assert.deepEqual(user.faults, []);
});
