// Steps of console.mjs: retention, legal holds and the backup, and the console during an outage.
import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { size } from "./size.mjs";
import { apiOf, command, fullSizeStep, step } from "./user.mjs";

const json = JSON.stringify;
const open = (user, address) => user.browser.value(`void (location.hash = ${json(address)})`);

/** Waits until a list of facts has this value. */
const readsFact = (user, name, value) =>
  user.sees(
    `[...document.querySelectorAll("main dt")].some((one) => one.innerText === ${json(name)} && one.nextSibling.innerText === ${json(value)})`,
    `${name}: ${value}`,
  );

async function proposeAge(ada, count, unit) {
  await ada.press("Change the limits");
  await ada.write(count, "dialog [name=keep_seconds]");
  await ada.browser.value(`void (document.querySelector("dialog [name=keep_seconds_unit]").value = ${json(unit)})`);
  await ada.press("Preview", "dialog");
}

export async function retentionHoldsAndBackup(t, { ada, node, group, bobId, inspect }) {
  const inspectAtFullSize = size(async () => {}, inspect);
  const folder = mkdtempSync(join(tmpdir(), "folkmoot-console-"));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const place = join(folder, "backup");
  const api = await apiOf({ node });
  await api("POST", `groups/${group}/messages`, { text: "An old message" });
  const postedAt = Date.now();

  await step("an owner holds a person and a group, and picks both by name", async () => {
    await open(ada, "#/holds");
    await ada.press("Add a hold");
    await ada.write("case-7", "dialog [name=name]");
    await ada.press("Add a hold", "dialog");
    await ada.reads("Choose at least one", "dialog .problem");
    await ada.write("bo", "dialog [data-name=users] .field");
    await ada.choose("dialog [role=option]", "Bob");
    await ada.write("engine", "dialog [data-name=groups] .field");
    await ada.reads("Engine room", "dialog [role=option]");
    assert.equal(await ada.browser.value(`document.querySelector("dialog form").checkValidity()`), false);
    await inspect(ada, "hold-picker");
    await ada.browser.press("Enter");
    await ada.press("Add a hold", "dialog");
    for (const name of ["case-7", "Bob", "Engine room"]) await ada.reads(name, "main .table");
    await inspectAtFullSize(ada, "holds");
    const { holds } = await ada.browser.value(`fetch("/admin/v1/holds").then((answer) => answer.json())`);
    const [{ groups, users }] = holds;
    assert.deepEqual({ groups, users }, { groups: [group], users: [bobId] });
  });

  await fullSizeStep("a preview counts what a hold protects", async () => {
    await open(ada, "#/retention");
    await ada.reads("sets no age limit", "h2");
    await ada.sees(`Date.now() > ${postedAt + 1_000}`, "a message that is a second old");
    await proposeAge(ada, "1", "second");
    await readsFact(ada, "Conversations that a hold protects", "1");
    await readsFact(ada, "Messages", "0");
  });

  await step("an owner ends the hold", async () => {
    await open(ada, "#/holds");
    await ada.press("End");
    await ada.click("dialog [type=checkbox]");
    await ada.press("End", "dialog");
    await ada.reads("There is no legal hold");
  });

  await fullSizeStep("a preview counts what new limits would delete", async () => {
    await open(ada, "#/retention");
    await readsFact(ada, "Messages", "1");
    await inspect(ada, "retention-preview");
    await ada.press("Discard");
    await ada.reads("Expired, and about to be deleted");
  });

  await step("only the limits that the owner has seen are enforced", async () => {
    await open(ada, "#/retention");
    await proposeAge(ada, "1", "year");
    await ada.press("Enforce");
    await ada.reads("Only a backup brings", "dialog");
    await inspectAtFullSize(ada, "retention-enforce");
    await command(node, "retention", "--keep", "90d");
    await ada.click("dialog [type=checkbox]");
    await ada.press("Enforce", "dialog");
    await ada.reads("not the proposed limits", "dialog .problem");
    await ada.press("Cancel", "dialog");
    await ada.reads("90 days", "main .table");
    await ada.press("Enforce");
    await ada.click("dialog [type=checkbox]");
    await ada.press("Enforce", "dialog");
    await ada.reads("The cluster deletes messages after 90 days", "h2");
    await inspectAtFullSize(ada, "retention");
  });

  await step("the recovery key that the browser makes opens the backup", async () => {
    await ada.browser.call("Browser.setDownloadBehavior", { behavior: "allow", downloadPath: folder });
    await open(ada, "#/backup");
    await ada.reads("has no backup", ".notice");
    await ada.press("Set up the backup");
    await ada.write(place, "dialog [name=url]");
    await ada.press("Save", "dialog");
    await ada.reads("Download the recovery key first", "dialog .problem");
    await ada.press("Download the recovery key");
    await ada.click("dialog [name=public_key]");
    await inspectAtFullSize(ada, "backup-place");
    await ada.press("Save", "dialog");
    await ada.reads("the first backup", "dialog [role=status]");
    await ada.press("Done", "dialog");
    await command(node, "backup", "now");
    const key = readdirSync(folder).find((name) => name.endsWith(".txt"));
    await command(node, "backup", "check", "--key", join(folder, key));
    await ada.press("Save now");
    await ada.reads("The backup works", ".notice");
    await readsFact(ada, "Place", place);
    await ada.reads("Every second from");
    await ada.press("Check");
    await ada.reads("found no damage", "main [role=status]");
    await inspectAtFullSize(ada, "backup");
  });

  await fullSizeStep("a backup that fails says why", async () => {
    renameSync(place, `${place}-unmounted`);
    await ada.press("Save now");
    await ada.reads("The backup fails, and the nodes keep trying", ".notes");
    await ada.reads("The backup fails", ".notice");
    await ada.reads(place, ".notice");
    await inspect(ada, "backup-fails");
  });

  await step("an owner turns the backup off", async () => {
    await ada.press("Turn off");
    await ada.press("Turn off", "dialog");
    await ada.reads("The backup is off", ".notice");
  });
}

export function outage({ ada, others, inspect }) {
  return step("without a majority, the console blames the outage and not the role", async () => {
    await open(ada, "#/people");
    await Promise.all(others.map((node) => node.stop()));
    await ada.reads("Not available during this outage", "h1");
    await ada.reads("Your role is unchanged", ".notice");
    await inspect(ada, "outage");
    await open(ada, "#/map");
    await ada.reads("Up, but without a majority", "main .tag");
  });
}
