// Decisions about keys that need no browser.
import assert from "node:assert/strict";
import test from "node:test";
import { appModule } from "./bundle.mjs";

test("the question about a recovery key forgives what the keys forgive, and nothing else", async () => {
  const { hasPart } = await appModule("encryption/recovery_parts.ts");
  const key = "ABCD-01VX-2345-6789-EFGH-JKMN-PQRS";
  for (const typed of ["01VX", " o l-ux", "０１ＶＸ", key.toLowerCase()]) assert.ok(hasPart(key, 1, typed), typed);
  for (const typed of ["", "01V", "ABCD", "01VX2", "01VX中"]) assert.ok(!hasPart(key, 1, typed), typed);
});

test("the recovery key is found in the text of its file", async () => {
  const { keyIn } = await appModule("encryption/recovery_parts.ts");
  const key = "ABCD-01VX-2345-6789-EFGH-JKMN-PQRS";
  for (const text of [`Key of Ann at chat.example\n\n${key}\n\nKeep it secret.\n`, `at host:8443${key}Keep`, key])
    assert.equal(keyIn(text), key);
  assert.equal(keyIn("abcd 01vx"), "abcd 01vx");
});

test("the link of a device is in the fragment, and survives being pasted", async () => {
  const { addressOfLink, linkInAddress, pastedLink } = await appModule("encryption/device_link.ts");
  const address = addressOfLink("https://chat.example/", "a-b_c");
  assert.equal(new URL(address).hash, "#device=a-b_c");
  for (const text of [address, " a-b_c\n", address.replace("_", "\n_")]) assert.equal(pastedLink(text), "a-b_c");
  assert.equal(linkInAddress("https://chat.example/#/friends"), undefined);
});

test("a device is named by its browser and system", async () => {
  const { deviceName } = await appModule("encryption/device_name.ts");
  for (const [agent, name] of [
    ["(Windows NT 10.0) Chrome/120 Safari/537 Edg/120", "Edge on Windows"],
    ["(iPhone; CPU iPhone OS 17_0 like Mac OS X) Safari/604", "Safari on iPhone"],
    ["(Linux; Android 14) Chrome/120 Safari/537", "Chrome on Android"],
    ["", "Browser"],
  ]) {
    assert.equal(deviceName(agent), name);
  }
});

test("no session that the node names hides a device with keys", async () => {
  const { deviceRows } = await appModule("accounts/device_rows.ts");
  const sessions = [{ id: "0a", current: true }, { id: "ff" }, { id: "0c" }];
  const devices = [
    { id: 1n, session: 10n },
    { id: 2n, session: 255n, isThis: true },
    { id: 3n, session: 255n },
    { id: 4n, session: 255n },
  ];
  assert.deepEqual(
    deviceRows(sessions, devices).map(({ session, keys }) => `${session?.id} ${keys?.id}`),
    ["0a 2", "ff 4", "0c undefined", "undefined 1", "undefined 3"],
  );
});

test("devices with the same name have numbers", async () => {
  const { deviceRows } = await appModule("accounts/device_rows.ts");
  const sessions = ["Chrome", "Safari", "Chrome"].map((device, at) => ({ id: `${at}`, device }));
  const numbers = deviceRows(sessions, [{ id: 1n, name: "Chrome" }]).map(({ number }) => number);
  assert.deepEqual(numbers, [1, undefined, 2, 3]);
});

test("the key `encryption` hides the switch, offers it, or turns it on for chats", async () => {
  const { switchState } = await appModule("encryption/switch_state.ts");
  const shown = (...given) => {
    const { isOn, isShown } = switchState(...given);
    return `${isShown ? "shown" : "hidden"} ${isOn ? "on" : "off"}`;
  };
  for (const [mode, direct, group] of [
    [undefined, "hidden off", "hidden off"],
    ["off", "hidden off", "hidden off"],
    ["offer", "shown off", "shown off"],
    ["direct", "shown on", "shown off"],
  ]) {
    assert.deepEqual([shown(mode, "direct"), shown(mode, "group")], [direct, group], mode);
  }
  assert.equal(shown("direct", "direct", false), "shown off");
  assert.equal(shown("off", "group", true), "shown on", "the user's choice never changes unseen");
});

test("a read mark stops before a message that may still open, and passes one that never will", async () => {
  const { hasUnopened } = await appModule("encryption/unopened.ts");
  const message = (seq, next, recalled = false) => ({ seq, kind: "message", recalled, unreadable: next && { next } });
  assert.ok(hasUnopened([message(1, "wait"), message(2)], 0));
  assert.ok(hasUnopened([message(1, "wait"), { seq: 2, kind: "event" }], 2), "it stands for later edits and replies");
  assert.ok(!hasUnopened([message(1, "wait"), message(2)], 1));
  assert.ok(!hasUnopened([message(1, "ask_sender"), message(2, "wait", true)], 0));
});

test("one notice names all new devices, and counts those of the same name", async () => {
  const { withCounts } = await appModule("encryption/name_counts.ts");
  assert.deepEqual(withCounts(["Chrome", "Safari", "Chrome", "Chrome"]), ["Chrome (3)", "Safari"]);
});

test("nobody is told to ask the sender of their own message", async () => {
  const { helpsToAskAgain } = await appModule("encryption/advice.ts");
  const lost = { reason: "before_keys", next: "ask_sender" };
  assert.deepEqual([helpsToAskAgain(lost, false), helpsToAskAgain(lost, true)], [true, false]);
  assert.ok(!helpsToAskAgain({ reason: "key_pending", next: "wait" }, false));
});
