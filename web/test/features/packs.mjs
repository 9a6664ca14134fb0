// An imported channel in the app, in another region than its home, and the download of a user's data. FOLKMOOT is the
// path of the program.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { AppServer } from "../app_server.mjs";
import { Browser } from "../browser.mjs";
import { step, User } from "../user.mjs";

test("bob finds his channel from Slack, and downloads his data", { timeout: 300_000 }, async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "folkmoot-packs-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const flags = ["--sign-in-by-name", "loopback"];
  const eu = await AppServer.start({ region: "eu", flags });
  t.after(() => eu.stop());
  const us = await AppServer.start({ region: "us", join: eu.node, flags });
  t.after(() => us.stop());
  const bob = await User.start(t, Browser, `${us.url}#name=bob`, 390, 780, true);
  await bob.reads("No conversations yet");
  const write = (path, content) => {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), typeof content === "string" ? content : JSON.stringify(content));
  };
  const importAt = async ({ node }) => {
    const words = ["--json", "--at-admin", node.admin, "import", "slack", folder, "--map", join(folder, "map.csv")];
    return JSON.parse((await promisify(execFile)(process.env.FOLKMOOT, words)).stdout).groups[0];
  };
  write("map.csv", "U2,sub:bob");
  write("users.json", [{ id: "U1", name: "ann", real_name: "Ann" }, { id: "U2", name: "bob", real_name: "Bob" }]);
  write("channels.json", [{ id: "C1", name: "tea", members: ["U1", "U2"], topic: { value: "At five" } }]);
  write("tea/2017-07-14.json", [
    { ts: "1500033600.0", user: "U1", text: "Who wants *tea*?", reactions: [{ name: "tea", users: ["U2"] }] },
    { ts: "1500033660.0", user: "U2", text: "Yes please", thread_ts: "1500033600.0" },
  ]);

  await step("the channel appears with its old day, and nothing is unread", async () => {
    await importAt(eu);
    await bob.reads("Yes please", ".entry");
    assert.doesNotMatch(await bob.browser.value("document.title"), /\d/);
    await bob.choose(".entry", "tea");
    for (const text of ["Who wants tea?", "2017", "🍵", "1 reply"]) await bob.reads(text, ".timeline");
    await bob.shot("packs-imported");
  });

  await step("an import in the other region continues the same group", async () => {
    await bob.say("Still there?");
    await bob.reads("Still there?", ".timeline");
    write("tea/2019-07-14.json", [{ ts: "1563105600.0", user: "U1", text: "A late word" }]);
    const { added, existing } = await importAt(us);
    assert.deepEqual([added, existing], [1, 2]);
    for (const text of ["A late word", "2019"]) await bob.reads(text, ".timeline");
    await bob.shot("packs-late");
  });

  await step("the settings save a ZIP archive", async () => {
    await bob.browser.call("Page.setDownloadBehavior", { behavior: "allow", downloadPath: folder });
    await bob.browser.value(`void (location.hash = "")`);
    await bob.click(".sidebar .avatar-button");
    await bob.reads("Download my data", "dialog");
    await bob.audit("the settings");
    await bob.press("Download my data", "dialog");
    const file = join(folder, "my-data.zip");
    while (!existsSync(file)) await sleep(50, undefined, { signal: t.signal });
    assert.match(readFileSync(file, "latin1"), /^PK.*index\.html/s);
    await bob.shot("packs-settings");
  });
});
