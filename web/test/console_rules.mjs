// Decisions of the console that need no browser.
import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { consoleIn, consoleModule } from "./bundle.mjs";

const root = join(import.meta.dirname, "../..");
const MODULES = ["format.ts", "pages/node_state.ts", "texts/common.ts", "texts/errors.ts"];
const [english, chinese] = [await consoleIn("en", MODULES), await consoleIn("zh", MODULES)];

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

test("an error of the node is a sentence, and begins with its cause in Chinese", () => {
  const folder = "cannot use the folder /b: Not a directory (os error 20)";
  assert.equal(english.errorText(folder, 400), "Cannot use the folder /b: Not a directory");
  assert.equal(english.errorText("eu-3 does not answer"), "eu-3 does not answer");
  for (const [message, status, cause] of [
    [folder, 400, "路径中有一部分不是目录。"],
    ["it answered with 500 Internal Server Error", undefined, "对方返回了 HTTP 500。"],
    ["there is no hold a", 404, "找不到所需的对象。"],
    ["something new", undefined, "节点报告了问题。"],
  ]) {
    assert.equal(chinese.errorText(message, status), `${cause}英文详情：${english.errorText(message, status)}`);
  }
});

test("a refusal that the user can overrule asks for the tick in both languages", () => {
  const refusal = "Ban those, then run `folkmoot team add-group` with --yes";
  for (const { errorText, t } of [english, chinese]) {
    assert.ok(errorText(refusal, 409).endsWith(t.tickToGoOn));
    assert.ok(!errorText("the name is taken", 409).endsWith(t.tickToGoOn));
  }
});

test("a node does not work while its shards have no majority", () => {
  const regions = [
    { region: "eu", shards: [{ state: "no_majority", voters: [1, 2, 3] }] },
    { region: "us", shards: [{ state: "working", voters: [5] }] },
  ];
  for (const [node, expected] of [
    [{ node: 1, region: "eu" }, ["warning", "Up, but without a majority"]],
    [{ node: 2, region: "eu", state: "unreachable", health: "critical" }, ["critical", "No answer"]],
    [{ node: 3, region: "us" }, ["warning", "Up, but without a majority"]],
    [{ node: 4, region: "eu", health: "critical" }, ["critical", "Up, but without a majority"]],
    [{ node: 5, region: "us" }, ["good", "Working"]],
    [{ node: 5, region: "us", health: "warning" }, ["warning", "Needs attention"]],
  ]) {
    assert.deepEqual(english.stateOfNode({ state: "up", health: "good", ...node }, { regions }), expected);
  }
});

test("good news does not outlast its answer", async () => {
  const { Loaded, Tag, createElement, renderToStaticMarkup } = await consoleIn("en", ["../../test/console_parts.ts"]);
  const tags = () => ["good", "critical"].map((tone) => createElement(Tag, { key: tone, tone }, tone));
  const shown = (answer) => renderToStaticMarkup(createElement(Loaded, { answer }, tags)).match(/(?<=tag is-)[^<]*/g);
  assert.deepEqual(shown({ value: {} }), ['good">good', 'critical">critical']);
  assert.deepEqual(shown({ value: {}, error: "No answer" }), ['plain">Not known', 'critical">critical']);
});

test("a chosen period shows in its largest whole unit, and is never rounded", () => {
  const day = 86_400;
  assert.deepEqual([730 * day, 731 * day, 1.5 * day, 90].map(english.exactDuration), [
    "2 years",
    "731 days",
    "36 hours",
    "90 seconds",
  ]);
});
