/** A bot's process is killed again and again. BOT_GROUPS sets the number of its groups. */
import assert from "node:assert/strict";
import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { range } from "./support/harness.ts";
import { idOf, RealNode } from "./support/real_node.ts";
import { answersIn, createGroups, forEach, HIGH_LIMITS, say } from "./support/tickets.ts";

const GROUPS = Math.max(20, Number(process.env.BOT_GROUPS ?? 0));

test(`a bot in ${GROUPS} groups is killed ten times, and each question has exactly one answer`, async (t) => {
  const node = await RealNode.start({ flags: HIGH_LIMITS });
  const folder = mkdtempSync(join(tmpdir(), "folkmoot-bot-"));
  t.after(() => node.stop().then(() => rmSync(folder, { recursive: true })));
  const [ann, bot] = await Promise.all([node.connect("ann"), node.connect("bot")]);
  const groups = await createGroups(ann, GROUPS, idOf(bot));
  bot.close();
  const questions = new Map(groups.map((group) => [group, [] as string[]]));
  const ask = (group: string, text: string) => say(ann, group, text).then(() => questions.get(group)?.push(text));
  await forEach(groups, (group) => ask(group, "first"));
  // Here an answer is not on the page of its question: only the server can tell that it is repeated.
  for (const group of groups.slice(0, 2)) for (const number of range(1, 60)) await ask(group, `long ${number}`);

  const args = [`ws://${node.local}/v1/ws`, await node.token("bot"), folder];
  const start = (...death: string[]) => fork("test/support/bot.mjs", [...args, ...death], { execArgv: [] });
  const asking = forEach(groups, (group) => ask(group, "second"));
  for (const run of range(1, 10)) {
    const moment = ["before", "after", "during", "later"][run % 4] ?? "";
    assert.deepEqual(await once(start(`${Math.ceil(GROUPS / 7) + run}`, moment), "exit"), [null, "SIGKILL"]);
  }
  await asking;
  const survivor = start();
  t.after(() => survivor.kill());
  await forEach(groups, (group) => ask(group, "last"));
  await forEach(groups, async (group) => {
    while (!(await answersIn(ann, group)).at(-1)?.startsWith("last")) {
      assert.equal(survivor.exitCode, null);
      await sleep(300);
    }
  });
  survivor.disconnect();
  assert.deepEqual(await once(survivor, "exit"), [0, null], "a closed client lets its process end");
  await forEach(groups, async (group) => {
    assert.deepEqual(
      (await answersIn(ann, group)).map((text) => text.split(":")[0]),
      questions.get(group),
    );
  });
});
