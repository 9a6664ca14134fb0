/** What the leading tab answers. `web/test/offline.mjs` has real browsers. */
import assert from "node:assert/strict";
import test from "node:test";
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { ClientFrameSchema, HelloSchema, ServerFrameSchema } from "../src/gen/folkmoot/v1/client_pb.ts";
import { VERSION_MAX, VERSION_MIN } from "../src/limits.ts";
import { Session } from "../src/session.ts";
import { Tabs } from "../src/tabs.ts";
import { world } from "./support/harness.ts";

test("a tab that opens after a sleep of the device gets the server's present time", async (t) => {
  const { network, edge } = world();
  const hello = create(HelloSchema, { token: "ann", versionMin: VERSION_MIN, versionMax: VERSION_MAX });
  const session = await Session.open(network.WebSocket, "ws://a", () => hello, { push() {} });
  const leader = await Tabs.join("sleep", { session: () => session, uses: () => false, connect() {}, useChanged() {}, signedOut() {} });
  const channel = new BroadcastChannel("sleep");
  t.after(() => (channel.close(), leader.close(), session.goodbye()));
  edge.stamp += 3_600_000n << 16n;

  const answer = new Promise<Uint8Array>((resolve) => {
    channel.onmessage = ({ data: note }) => note.kind === "frame" && resolve(note.data);
  });
  const data = toBinary(ClientFrameSchema, create(ClientFrameSchema, { id: 1n, request: { case: "hello", value: hello } }));
  channel.postMessage({ kind: "open", tab: "second" });
  channel.postMessage({ kind: "frame", tab: "second", to: "leader", data });
  const { body } = fromBinary(ServerFrameSchema, await answer);
  assert.equal(body.case === "welcome" && body.value.stamp, edge.stamp);
});
