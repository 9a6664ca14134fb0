// The sentences of the console's audit log, and their search.
import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { consoleIn } from "./bundle.mjs";

const ROOT = join(import.meta.dirname, "../..");
const [ADA, BOB, LOUNGE] = ["u1", "u2", "g3"].map((start) => start.padEnd(25, "0"));
const NAMES = { [ADA]: "Ada", [BOB]: "Bob", [LOUNGE]: "Lounge" };
const DAY = 86_400;

const MODULES = ["log/sentence.ts", "texts/log_sentences.ts"];
const [english, chinese] = [await consoleIn("en", MODULES), await consoleIn("zh", MODULES)];

function entry(action, target = "", values = null, more = {}) {
  const usual = { person: ADA, key: null, way: "console", old: null, reason: "", error: "", result: "ok" };
  return { ...usual, action, target, new: values, ...more };
}
const say = ({ plainText, sentenceOf }, one, names = NAMES) => plainText(sentenceOf(one, names).parts);

/** The texts that look like `node.drain`, in all Rust files that write to the audit log. */
function actionsOfNodes() {
  const noAction = /^folkmoot\.|\.(toml|crt|key|first)$/;
  const files = globSync("{node,services,cluster}/**/*.rs", { cwd: ROOT }).filter((file) => !/\btests\b/.test(file));
  const sources = files.map((file) => readFileSync(join(ROOT, file), "utf8"));
  const writers = sources.filter((source) => /folkmoot_audit|Entry::new|Route::change|caller\.entry\(/.test(source));
  const found = writers.flatMap((source) => [...source.matchAll(/"([a-z_]+\.[a-z_]+)"/g)].map(([, action]) => action));
  return [...new Set(found)].filter((action) => !noAction.test(action)).sort();
}

test("each action of the nodes has a sentence in texts/log_sentences.ts", () => {
  assert.deepEqual(Object.keys(english.SENTENCES).sort(), actionsOfNodes());
});

test("both languages show the same values, and no sentence shows a part of its template", () => {
  const placeholders = (template) => [...new Set(template.match(/\{.*?\}/g))].sort();
  for (const [action, sentence] of Object.entries(english.SENTENCES)) {
    for (const one of [entry(action), entry(action, `${LOUNGE} ${BOB}`, { role: "owner", kind: "key" })]) {
      const [inEnglish, inChinese] = typeof sentence === "function" ? sentence(one.new ?? {}, one) : sentence;
      assert.deepEqual(placeholders(inChinese), placeholders(inEnglish), action);
      for (const language of [english, chinese]) assert.doesNotMatch(say(language, one), /[{}[\]|]|undefined/, action);
    }
  }
});

test("a sentence says who did what to whom", () => {
  const ban = { decision: "ban", seconds: 7 * DAY };
  const paused = { kind: "key", name: "shop", cause: "creator_left" };
  for (const [one, inEnglish, inChinese] of [
    [
      entry("case.decide", `${LOUNGE} 6 ${BOB}`, ban),
      "Ada banned Bob from Lounge for 7 days, in a case",
      "Ada 在 Lounge 中封禁了 Bob，为期 7天（案件）",
    ],
    [entry("case.decide", `${LOUNGE} 6`, { decision: "ban" }), "Ada banned the author from Lounge, in a case"],
    [entry("person.disable", BOB, { disabled: true }), "Ada disabled Bob", "Ada 停用了 Bob"],
    [entry("person.disable", BOB, { disabled: false }), "Ada enabled Bob again", "Ada 重新启用了 Bob"],
    [
      entry("person.disable", BOB, { disabled: true }, { result: "refused" }),
      "Ada tried to disable Bob",
      "Ada 试图停用 Bob",
    ],
    [
      entry("retention.enforce", "", { keep_seconds: 730 * DAY, at_least_seconds: 0, dissolved_seconds: 1.5 * DAY }),
      "Ada enforced a retention: messages are deleted after 2 years; dissolved groups are removed after 36 hours",
      "Ada 执行了保留期限：消息在 2年后删除；已解散的群组在 36小时后移除",
    ],
    [entry("retention.propose", "", { keep_seconds: 0 }), "Ada proposed a retention: messages stay for ever"],
    [entry("role.set", BOB, { role: "none" }, { old: { role: "owner" } }), "Ada took the role Owner from Bob"],
    [entry("role.set", BOB, { role: "auditor" }, { old: { role: "none" } }), "Ada gave Bob the role Auditor"],
    [
      entry("credential.pause", BOB, paused, { person: null, way: "machine" }),
      "The key shop was paused, because its creator Bob is disabled or has lost the necessary role",
    ],
    [
      entry("group.read", "", { [LOUNGE]: 3 }, { person: null, key: "shop", way: "application" }),
      "The key shop read messages in Lounge",
    ],
    [entry("moon.land", LOUNGE), "Ada took the action moon.land on Lounge"],
  ]) {
    assert.equal(say(english, one), inEnglish);
    if (inChinese !== undefined) assert.equal(say(chinese, one), inChinese);
  }
});

test("a name stays text, and a person without one shows as the end of their id", () => {
  const names = { [ADA]: "[{0}|了]" };
  assert.equal(
    say(english, entry("person.erase", BOB), names),
    "[{0}|了] began to erase person …000000 with their messages",
  );
});

test("a search needs each of its words, in the sentence, the reason, an id or the action's name", () => {
  const entries = {
    ban: entry("case.decide", `${LOUNGE} 6 ${BOB}`, { decision: "ban" }, { reason: "Sells pills" }),
    disable: entry("person.disable", BOB, { disabled: true }),
    enable: entry("person.disable", BOB, { disabled: false }),
    freeze: entry("group.freeze", LOUNGE, { frozen: true }),
    retention: entry("retention.propose", "", { keep_seconds: 90 * DAY }),
  };
  const find = ({ matches }, search) => Object.keys(entries).filter((name) => matches(entries[name], NAMES, search));
  for (const [search, found] of Object.entries({
    ban: ["ban"],
    disable: ["disable"],
    freeze: ["freeze"],
    "Retention 90": ["retention"],
    "bob lounge": ["ban"],
    PILLS: ["ban"],
    "person.": ["disable", "enable"],
    [LOUNGE]: ["ban", "freeze"],
    '"pills" “Bob”': ["ban"],
    "(*": [],
  })) {
    assert.deepEqual(find(english, search), found, search);
  }
  assert.deepEqual(find(chinese, "封禁 bob"), ["ban"]);
  assert.ok(english.matches(entries.disable, { [BOB]: "José O’Neil" }, "jose o'neil"));
  assert.ok(english.matches(entries.disable, { [BOB]: "Jose" }, "JOSÉ"));
});
