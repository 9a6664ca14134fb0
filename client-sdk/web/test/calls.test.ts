import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { Call } from "../src/calls/call.ts";
import { testCalls } from "../src/calls/network_test.ts";
import { shortOffer } from "../src/calls/offer.ts";
import { Rings } from "../src/calls/rings.ts";
import { summaryOf } from "../src/calls/summary.ts";
import type { CallTrack, JoinOptions } from "../src/calls/types.ts";
import { Code, disconnected, FolkmootError } from "../src/errors.ts";
import { CallActionKind, SeatEnd } from "../src/gen/folkmoot/v1/call_channel_pb.ts";
import { DIRECT, FakeClient, FakePeer, settle } from "./support/fake_calls.ts";
import { GROUP } from "./support/harness.ts";

/** Returns a client, and a function that lets time pass. */
function setUp(t: TestContext) {
  t.mock.timers.enable({ apis: ["setTimeout", "setInterval", "Date"], now: 1_000_000 });
  FakePeer.all = [];
  const fake = new FakeClient();
  const pass = async (ms: number): Promise<void> => {
    for (let left = ms; left > 0; left -= 250) {
      await settle();
      t.mock.timers.tick(Math.min(left, 250));
    }
    await settle();
  };
  return { fake, pass };
}

async function ringing(t: TestContext) {
  const { fake, pass } = setUp(t);
  const rings = new Rings(fake.client);
  fake.bump(DIRECT);
  await settle();
  assert.deepEqual(
    rings.list.map(({ group, seq, callerName }) => [group, seq, callerName]),
    [[DIRECT, 7, "Bob"]],
  );
  return { fake, pass, rings };
}

for (const [reason, message] of [
  ["another device accepts", { call: summaryOf(undefined, 1) }],
  ["another device declines", { call: summaryOf(undefined, 2) }],
  ["the call ends", { call: { ...summaryOf(), endedAt: 1 } }],
  ["its message is recalled", { recalled: true }],
] as const) {
  test(`a ring ends when ${reason}, and an old answer does not begin it again`, async (t) => {
    const { fake, rings } = await ringing(t);
    fake.show(message);
    assert.deepEqual(rings.list, []);
    fake.show({});
    rings.check(DIRECT);
    await settle();
    assert.deepEqual(rings.list, []);
  });
}

test("a ring ends with its time, and with its client", async (t) => {
  const { fake, pass, rings } = await ringing(t);
  await pass(44_000);
  assert.equal(rings.list.length, 1);
  await pass(1_500);
  assert.equal(rings.list.length, 0);
  fake.call.seq = 8n;
  fake.bump(DIRECT);
  await settle();
  assert.equal(rings.list.length, 1, "the next call rings");
  fake.setState("closed");
  assert.equal(rings.list.length, 0);
});

test("an ignored call stays silent, but after a restored backup another one with its seq rings", async (t) => {
  const { fake, pass, rings } = await ringing(t);
  rings.ignore({ group: DIRECT, seq: 7 });
  const ringsAfter = async (ms: number): Promise<number> => {
    await pass(ms);
    fake.reconnect();
    fake.bump(DIRECT);
    await settle();
    return rings.list.length;
  };
  assert.equal(await ringsAfter(44_000), 0);
  assert.equal(await ringsAfter(20_000), 1);
});

test("a device that has slept does not ring for the call of before", async (t) => {
  const { fake } = setUp(t);
  const rings = new Rings(fake.client);
  fake.bump(DIRECT);
  t.mock.timers.setTime(Date.now() + 3_600_000); // the answer is under way
  await settle();
  assert.equal(fake.sent("getCall").length, 1);
  assert.deepEqual(rings.list, []);
});

test("after a reconnect, a fresh mention is asked about once, and a ring that was answered meanwhile ends", async (t) => {
  const { fake } = setUp(t);
  const rings = new Rings(fake.client);
  fake.list({ group: DIRECT, mentions: 1, changedAt: Date.now() - 600_000 });
  assert.equal(fake.sent("getCall").length, 0);
  for (const _ of [1, 2]) fake.list({ group: DIRECT, mentions: 1, changedAt: Date.now() - 5_000 });
  await settle();
  assert.deepEqual([fake.sent("getCall").length, rings.list.length], [1, 1]);
  fake.ringMs = 0;
  fake.reconnect();
  await settle();
  assert.deepEqual(rings.list, []);
});

test("in a group, a mention by name asks for the call, and one of all members does not", async (t) => {
  const { fake } = setUp(t);
  const rings = new Rings(fake.client);
  fake.bump(GROUP);
  fake.list({ group: GROUP, mentions: 0, mentionsAll: 1, headSeq: 6, changedAt: Date.now() });
  assert.equal(fake.sent("getCall").length, 0);
  fake.bump(GROUP);
  fake.list({ group: GROUP, mentions: 1, mentionsAll: 1, headSeq: 7, changedAt: Date.now() });
  await settle();
  assert.equal(rings.list.length, 1);
});

test("a busy node is asked again, and one without calls never", async (t) => {
  const { fake, pass } = setUp(t);
  const rings = new Rings(fake.client);
  fake.welcome.calls = false;
  fake.bump(DIRECT);
  assert.equal(fake.sent("getCall").length, 0);
  fake.welcome.calls = true;
  fake.refuse.getCall = [FolkmootError.of(Code.Busy)];
  fake.bump(DIRECT);
  await pass(1_000);
  assert.equal(rings.list.length, 1);
});

test("accepting tells whether another device was first", async (t) => {
  const { fake, rings } = await ringing(t);
  const [call] = rings.list;
  assert.ok(call);
  assert.equal(await rings.accept(call), true);
  assert.deepEqual(rings.list, []);
  fake.refuse.answerRing = [FolkmootError.of(Code.AlreadyExists)];
  assert.equal(await rings.accept(call), false);
});

test("a ring returns if its answer does not arrive", async (t) => {
  const { fake, pass, rings } = await ringing(t);
  const [call] = rings.list;
  assert.ok(call);
  fake.refuse.answerRing = Array(5).fill(FolkmootError.of(Code.Unavailable));
  const failed = assert.rejects(rings.accept(call), { name: "unavailable" });
  assert.equal(rings.list.length, 0);
  await pass(10_000);
  await failed;
  assert.equal(rings.list.length, 1);
});

const OPTIONS = { RTCPeerConnection: FakePeer, random: () => 0.5 };
const MICROPHONE = { kind: "audio" } as CallTrack;

async function connected(t: TestContext, options: JoinOptions = {}) {
  const { fake, pass } = setUp(t);
  const call = Call.join(
    fake.client,
    { group: GROUP, seq: 7 },
    { ...OPTIONS, tracks: { microphone: MICROPHONE }, ...options },
  );
  await settle();
  FakePeer.last.open();
  assert.equal(call.state, "connected");
  return { fake, pass, call };
}

test("a new session renews the seat until that succeeds, and the connection stays", async (t) => {
  const { fake, pass } = await connected(t);
  fake.refuse.joinCall = [disconnected("no answer")];
  fake.reconnect();
  await pass(20_000);
  const renewals = fake.sent("joinCall").slice(1);
  assert.deepEqual(
    renewals.map(({ seat, offer }) => `${seat} ${offer}`),
    ["5 ", "5 "],
  );
  assert.equal(FakePeer.all.length, 1);
});

test("the relay is known before the search for ways begins", async (t) => {
  await connected(t, { pictures: 8 });
  assert.deepEqual(FakePeer.last.steps, ["offer", "relay turns:node", "local", "remote"]);
  assert.equal(FakePeer.last.transceivers.length, 4 + 4 + 8);
});

test("a short interruption changes nothing, and a longer one joins again with the same seat, tracks and wishes", async (t) => {
  const { fake, pass, call } = await connected(t);
  call.want([{ seat: 2n, screen: false, height: 360 }]);
  call.raiseHand(true);
  FakePeer.last.become("disconnected");
  await pass(2_000);
  FakePeer.last.become("connected");
  await pass(5_000);
  assert.equal(FakePeer.all.length, 1);
  FakePeer.last.become("disconnected");
  await pass(4_000);
  assert.equal(call.state, "reconnecting");
  assert.deepEqual(
    fake.sent("joinCall").map(({ seat }) => seat),
    [0n, 5n],
  );
  FakePeer.last.open();
  assert.equal(call.state, "connected");
  assert.equal(FakePeer.all[0]?.connectionState, "closed");
  assert.equal(FakePeer.last.transceivers[0]?.sender.track, MICROPHONE);
  const [signals, pictures] = FakePeer.last.said;
  assert.ok(signals?.case === "signals" && signals.value.microphone && signals.value.hand);
  assert.ok(pictures?.case === "pictures" && pictures.value.pictures[0]?.height === 360);
});

test("a call follows its forwarder to another node, also while the chat is disconnected", async (t) => {
  const { fake, pass, call } = await connected(t);
  fake.refuse.joinCall = [disconnected("not connected now"), FolkmootError.of(Code.Unavailable)];
  FakePeer.last.tell({ case: "end", value: SeatEnd.MOVED });
  await pass(3_000);
  FakePeer.last.open();
  assert.deepEqual([call.state, call.error], ["connected", undefined]);
});

for (const [code, end] of [
  [Code.TargetNotFound, "over"],
  [Code.Banned, "removed"],
  [Code.GroupFull, "refused"],
] as const) {
  test(`a call whose return gets the error ${code} is ${end}`, async (t) => {
    const { fake, pass, call } = await connected(t);
    fake.refuse.joinCall = [FolkmootError.of(code)];
    FakePeer.last.become("failed");
    await pass(10_000);
    assert.deepEqual([call.state, call.end, fake.sent("joinCall").length], ["ended", end, 2]);
  });
}

test("a call that cannot connect gives up, and frees its seat", async (t) => {
  const { fake, pass, call } = await connected(t);
  FakePeer.last.become("failed");
  const never = Call.join(fake.client, { group: GROUP, seq: 7 }, OPTIONS);
  await pass(50_000);
  assert.deepEqual([never.end, call.end], ["unreachable", undefined]);
  await pass(40_000);
  assert.equal(call.end, "lost");
  assert.equal(fake.sent("leaveCall").length, 2);
  assert.ok(FakePeer.all.every(({ connectionState }) => connectionState === "closed"));
});

test("a device that has slept does not return to the call", async (t) => {
  const { fake, pass, call } = await connected(t);
  t.mock.timers.setTime(Date.now() + 3_600_000);
  await pass(2_000);
  FakePeer.last.become("failed");
  await pass(1_000);
  assert.deepEqual([call.end, fake.sent("joinCall").length], ["lost", 1]);
});

test("a closed client leaves its call", async (t) => {
  const { fake, call } = await connected(t);
  fake.setState("closed");
  const goodbye = FakePeer.last.said.at(-1);
  assert.ok(goodbye?.case === "action" && goodbye.value.kind === CallActionKind.LEAVE);
  assert.deepEqual([call.end, FakePeer.last.transceivers[0]?.sender.track], ["left", null]);
});

test("who hangs up before the node has answered keeps no seat", async (t) => {
  const { fake } = setUp(t);
  const call = Call.join(fake.client, { group: GROUP, seq: 7 }, { ...OPTIONS, hasAccepted: true });
  fake.onRequest = (name) => name === "joinCall" && call.leave();
  await settle();
  assert.deepEqual(
    fake.sent("leaveCall").map(({ seat }) => seat),
    [0n, 5n],
  );
  assert.deepEqual(FakePeer.last.steps, ["offer"]);
});

test("each mute of an admin turns the microphone off once, and a listener sends nothing", async (t) => {
  const { call } = await connected(t);
  const sent = () => FakePeer.last.transceivers[0]?.sender.track;
  let mutes = 0;
  call.on("muted", () => mutes++);
  FakePeer.last.tell({ case: "view", value: { maySend: true, muted: 1 } });
  assert.equal(sent(), null);
  call.send("microphone", MICROPHONE);
  FakePeer.last.tell({ case: "view", value: { maySend: true, muted: 1 } });
  assert.deepEqual([sent(), mutes], [MICROPHONE, 1]);
  FakePeer.last.tell({ case: "view", value: { maySend: false, muted: 1 } });
  assert.equal(sent(), null);
});

test("a start is repeated with its id, and joins the call of somebody who was faster", async (t) => {
  const { fake, pass } = setUp(t);
  fake.refuse.startCall = [FolkmootError.of(Code.Deadline), FolkmootError.of(Code.AlreadyExists)];
  const started = Call.start(fake.client, DIRECT, OPTIONS);
  await pass(1_000);
  assert.equal((await started).seq, 7);
  const [first, second] = fake.sent("startCall");
  assert.deepEqual(first?.clientMsgId, second?.clientMsgId);
  assert.deepEqual(
    fake.sent("answerRing").map(({ accept }) => accept),
    [true],
  );
  assert.equal(fake.sent("joinCall").length, 1);
});

test("a start is not repeated after the caller has hung up", async (t) => {
  const { fake, pass } = setUp(t);
  const hungUp = new AbortController();
  fake.refuse.startCall = [disconnected("not connected now")];
  const failed = assert.rejects(Call.start(fake.client, DIRECT, { ...OPTIONS, signal: hungUp.signal }), {
    name: "closed",
  });
  await settle();
  hungUp.abort();
  await pass(1_000);
  await failed;
  assert.equal(fake.sent("startCall").length, 1);
});

test("the test of the network tries UDP, and then the relay", async (t) => {
  const { fake, pass } = setUp(t);
  const way = testCalls(fake.client, OPTIONS);
  await pass(9_000);
  FakePeer.last.open();
  assert.equal(await way, "relay");
  assert.deepEqual(
    FakePeer.all.map(({ steps }) => steps[1]),
    ["relay undefined", "relay turns:node"],
  );
  const none = testCalls(fake.client, OPTIONS);
  await pass(17_000);
  assert.equal(await none, "closed");
});

test("an offer keeps only Opus and VP8 with its repetitions, and no address", () => {
  const lines = (text: string): string => `${text.split("|").join("\r\n")}\r\n`;
  const offer = lines(
    "v=0|m=audio 9 RTP 111 63|a=candidate:1 1 udp 1 192.0.2.1 9 typ host|a=rtpmap:111 opus/48000/2|a=rtpmap:63 red/48000/2|a=fmtp:63 111/111" +
      "|m=video 9 RTP 96 97 102 103|a=rtpmap:96 VP8/90000|a=rtcp-fb:96 nack|a=rtpmap:97 rtx/90000|a=fmtp:97 apt=96" +
      "|a=rtpmap:102 H264/90000|a=rtcp-fb:102 nack|a=rtpmap:103 rtx/90000|a=fmtp:103 apt=102|a=rid:l send|m=application 9 SCTP webrtc-datachannel",
  );
  const short = lines(
    "v=0|m=audio 9 RTP 111|a=rtpmap:111 opus/48000/2|m=video 9 RTP 96 97|a=rtpmap:96 VP8/90000|a=rtcp-fb:96 nack" +
      "|a=rtpmap:97 rtx/90000|a=fmtp:97 apt=96|a=rid:l send|m=application 9 SCTP webrtc-datachannel",
  );
  assert.equal(shortOffer(offer), short);
});
