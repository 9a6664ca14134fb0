/**
 * Programs rely on the answers of the admin API. This calls every route on real nodes, and compares the answers with
 * admin_answers/recorded.json. After an intended change, write that file again with UPDATE_ANSWERS=1.
 */
import assert from "node:assert/strict";
import test from "node:test";
import { Recording } from "./admin_answers/recording.ts";
import { access } from "./admin_answers/scenes/access.ts";
import { chat } from "./admin_answers/scenes/chat.ts";
import { cluster } from "./admin_answers/scenes/cluster.ts";
import { connections } from "./admin_answers/scenes/connections.ts";
import { empty } from "./admin_answers/scenes/empty.ts";
import { restore, storage } from "./admin_answers/scenes/storage.ts";
import { Stage } from "./admin_answers/stage.ts";

test("every route of the admin API answers as recorded", async () => {
  const recording = new Recording();
  const scenes = Object.entries({ empty, chat, connections, access, storage, restore, cluster });
  const played = scenes.map(async ([name, scene]) => {
    const stage = new Stage(name, recording);
    try {
      await scene(stage);
      return [];
    } catch (error) {
      return [`the scene "${name}" stopped: ${(error as Error).stack}`];
    } finally {
      await stage.close();
    }
  });
  const failures = (await Promise.all(played)).flat();
  if (failures.length === 0) failures.push(...recording.finish());
  const problems = [...recording.differences, ...failures];
  assert.ok(problems.length === 0, `If these changes are intended, set UPDATE_ANSWERS=1:\n${problems.join("\n")}`);
});
