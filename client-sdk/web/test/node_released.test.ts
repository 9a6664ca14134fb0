/** What the SDK of the last release shows of newer features, on a real node. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test, { type TestContext } from "node:test";
import { pathToFileURL } from "node:url";
import { Folkmoot } from "../src/client.ts";
import { Wire } from "./support/devices.ts";
import { eventually } from "./support/harness.ts";
import { RealNode } from "./support/real_node.ts";

const RELEASE = "351b374";
const isFullSize = process.env.FULL_SIZE !== undefined;

/**
 * Connects with the SDK as that commit has it. In a checkout without the commit, today's SDK takes its place, and
 * asks for no signals either. `FULL_SIZE` needs the real one.
 */
async function connectReleased(t: TestContext, node: RealNode, subject: string): Promise<Folkmoot> {
  const options = { urls: [`ws://${node.local}/v1/ws`], token: await node.token(subject) };
  const shown = spawnSync("git", ["show", `${RELEASE}:client-sdk/web/dist/folkmoot.js`], { maxBuffer: 1 << 24 });
  if (shown.status === 0) {
    const folder = mkdtempSync(join(tmpdir(), "folkmoot-released-"));
    t.after(() => rmSync(folder, { recursive: true }));
    const file = join(folder, "folkmoot.mjs");
    writeFileSync(file, shown.stdout);
    const released: { Folkmoot: typeof Folkmoot } = await import(pathToFileURL(file).href);
    return released.Folkmoot.connect({ ...options, WebSocket: node.WebSocket });
  }
  const problem = `this checkout lacks the commit ${RELEASE}`;
  assert.ok(!isFullSize, `${problem}: run \`git fetch --unshallow\``);
  t.diagnostic(`${problem}, so today's SDK reads without signals`);
  const wire = new Wire();
  wire.onRequest = (request) => {
    if (request.case === "hello") request.value.features = request.value.features.filter((name) => name !== "signals");
  };
  return Folkmoot.connect({ ...options, WebSocket: wire.Socket });
}

test(`the SDK of ${RELEASE} shows the placeholder of a streamed message, and then its finished text`, async (t) => {
  const node = await RealNode.start();
  t.after(() => node.stop());
  const id = await node.createGroup("help", "ann");
  const [early, late] = [await connectReleased(t, node, "bob"), await connectReleased(t, node, "cy")];
  t.after(() => [early, late].map((client) => client.close()));
  await Promise.all([early.ready, late.ready]);
  const open = await early.joinGroup(id, "bob");
  const shows = ({ view }: typeof open, wanted: string): Promise<void> => {
    const texts = () => view.messages.filter(({ kind }) => kind === "message").map(({ text }) => text);
    return eventually(() => texts().length === 1 && texts()[0] === wanted, `one message with "${wanted}"`);
  };

  const group = (await node.connect("ann")).group(id);
  const begin = () => group.stream().catch(() => undefined);
  let writer: Awaited<ReturnType<typeof begin>>;
  // A new cluster takes a moment to agree on its version.
  await eventually(async () => {
    writer = await begin();
    return writer !== undefined;
  }, "the placeholder");
  assert.ok(writer);
  await shows(open, "…");
  writer.append("Green tea ");
  // The node stores the text so far after ten seconds.
  if (isFullSize) await shows(open, "Green tea ");
  writer.append("needs 80 °C. 🍵");
  await writer.end();
  for (const reader of [open, await late.joinGroup(id, "cy")]) await shows(reader, "Green tea needs 80 °C. 🍵");
  assert.deepEqual([early.error, late.error], [undefined, undefined]);
});
