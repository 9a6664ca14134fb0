// Decisions of the console that need no browser.
import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { consoleModule } from "./bundle.mjs";

const root = join(import.meta.dirname, "../..");

test("a refusal gives advice that works in a dialog", async () => {
  const { inConsoleWords, asksForConsent } = await consoleModule("refusals.ts");
  const pause = inConsoleWords(
    "they would pause: key shop. Adopt those that must go on working with `folkmoot adopt`, or repeat this with --accept-loss (`accept_loss`)",
  );
  assert.equal(pause, "they would pause: key shop. To go on anyway, tick the box below.");
  assert.ok(asksForConsent(pause));
  for (const [message, expected] of [
    ["there is no hold a: see `folkmoot hold ls`", "there is no hold a"],
    ["Check the nodes, and repeat the command, or add --accept-loss", "Check the nodes, and try again"],
    ["If it does, say so on the command line with --jurisdiction eu", "If it does, tick the box for eu"],
    ['An owner can adopt it: `folkmoot adopt --hook "3"`', "An owner can adopt it."],
    ["no backups before `folkmoot restore --go-live`", "no backups before `folkmoot restore --go-live`"],
  ]) {
    assert.equal(inConsoleWords(message), expected);
    assert.ok(!asksForConsent(expected));
  }
});

test("the node still uses each phrase that the console replaces", async () => {
  const { PHRASES } = await consoleModule("refusals.ts");
  const folders = "{node/admin,cluster/actions,cluster/replication,services/backup,services/sign-in}";
  const files = globSync(`${folders}/src/**/*.rs`, { cwd: root }).filter((file) => !file.includes("tests"));
  const source = files
    .map((file) => readFileSync(join(root, file), "utf8"))
    .join("")
    .replace(/\\\n\s*/g, "");
  // The patterns in refusals.ts and backup/page.tsx rely on these.
  const ofPatterns = [
    ": see `folkmoot ",
    "An owner can adopt it: `folkmoot adopt ",
    "the {subject} is paused, because ",
  ];
  assert.deepEqual(
    [...PHRASES.map(([phrase]) => phrase), ...ofPatterns].filter((phrase) => !source.includes(phrase)),
    [],
  );
});

test("a hook's address is recognised although the node hides its secrets", async () => {
  const { isSameAddress } = await consoleModule("hook_address.ts");
  assert.ok(isSameAddress("https://shop.example/", "https://Shop.example:443"));
  assert.ok(isSameAddress("https://ada:...@shop.example/in?...", "https://ada:secret@shop.example/in?token=1"));
  assert.ok(!isSameAddress("https://shop.example/in", "https://shop.example/out"));
  assert.ok(!isSameAddress("...", "https://shop.example/"));
});

test("a backup works only if it can restore a recent time", async () => {
  const { stateOf } = await consoleModule("backup/state.ts");
  const now_ms = 3_600_000;
  const working = {
    url: "/b",
    on: true,
    paused: false,
    now_ms,
    saved_ms: now_ms - 60_000,
    from_ms: 0,
    errors: [],
    silent_nodes: [],
  };
  for (const [difference, state] of [
    [{}, "working"],
    [{ url: null, on: false }, "none"],
    [{ on: false }, "off"],
    [{ paused: true }, "restored"],
    [{ errors: ["node 1: there is no folder /b"] }, "failing"],
    [{ saved_ms: null }, "unsaved"],
    [{ from_ms: now_ms }, "unsaved"],
    [{ saved_ms: now_ms - 16 * 60_000 }, "behind"],
    [{ silent_nodes: [2] }, "partial"],
  ]) {
    assert.equal(stateOf({ ...working, ...difference }), state);
  }
});

test("limits need a new confirmation if they may delete more than their preview has shown", async () => {
  const { isOutdated } = await consoleModule("retention/proposal.ts");
  const limits = { keep_seconds: 60, at_least_seconds: 0, dissolved_seconds: 0 };
  const expired = { messages: 1_000, dissolved_groups: 0, held_groups: 1, missing_shards: [1] };
  for (const [difference, expected] of [
    [{}, false],
    [{ messages: 1_010 }, false],
    [{ missing_shards: [] }, false],
    [{ messages: 2_000 }, true],
    [{ dissolved_groups: 1 }, true],
    [{ held_groups: 0 }, true],
    [{ missing_shards: [2] }, true],
  ]) {
    const report = { proposed: limits, expired: { ...expired, ...difference } };
    assert.equal(isOutdated({ limits, expired }, report), expected, JSON.stringify(difference));
  }
  for (const proposed of [null, { ...limits, keep_seconds: 1 }]) {
    assert.ok(!isOutdated({ limits, expired }, { proposed, expired: { ...expired, messages: 2_000 } }));
  }
});
