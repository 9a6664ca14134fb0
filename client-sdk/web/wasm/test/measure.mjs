import { group, headerOf, loadKeys, World } from "./world.mjs";

/** Median milliseconds in a group of 200 people with one device each, without network and storage. */
export async function measure(wasm) {
  const keys = await loadKeys(wasm);
  const world = new World(keys);
  const [ann, bob] = Array.from({ length: 199 }, (_, n) => world.join(n + 1));
  const settle = (app, letIn) => {
    if (world.settle(app, letIn) !== "ready") throw new Error("the conversation is not ready");
  };
  const times = {};
  function time(name, work) {
    const start = performance.now();
    const result = work();
    times[name] = [...(times[name] ?? []), performance.now() - start];
    return result;
  }
  time("create with 199 people", () => settle(ann, world.members));
  settle(bob);
  for (let run = 0; run < 5; run++) {
    settle(ann);
    const { user } = world.join(200 + run);
    time("add the 200th person", () => settle(ann, [user]));
    time("follow that", () => settle(bob));
    world.members.pop();
    time("remove a person", () => settle(ann));
    bob.conversation = keys.newConversation({ group });
    time("enter again", () => settle(bob));
    const header = headerOf(bob.user);
    const sealed = time("seal a message", () => keys.seal({ ...bob, header, content: new Uint8Array(60), keepMs: 0 }));
    const messages = Array(50).fill({ key: bob.key.key, header, sealed });
    const [first] = time("open 50 messages", () => keys.open({ ...ann, messages }));
    if (first.kind !== "opened") throw new Error(first.value);
  }
  const median = (all) => Number(all.sort((a, b) => a - b)[all.length >> 1].toFixed(1));
  return Object.fromEntries(Object.entries(times).map(([name, all]) => [name, median(all)]));
}
