/**
 * Two tabs and a second device do random things, with cuts, lost answers and reloads. A seed repeats what they do, but not the exact
 * schedule. `SEEDS=20 FROM=100` selects the seeds.
 */
import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { readEntry } from "../src/entry.ts";
import { Code } from "../src/errors.ts";
import { Kind } from "../src/gen/folkmoot/v1/entry_pb.ts";
import { type Message, View } from "../src/view.ts";
import { fakeBrowser } from "./support/fake_browser.ts";
import type { FakeLog } from "./support/fake_cluster.ts";
import { FakeMedia } from "./support/fake_media.ts";
import { FakeNetwork } from "./support/fake_socket.ts";
import { ANN, BOB, eventually, groupOf, range, world } from "./support/harness.ts";

const SEEDS = Number(process.env.SEEDS ?? (process.env.FULL_SIZE ? 25 : 3));
const FROM = Number(process.env.FROM ?? 1);
const STEPS = 120;

const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

/** A linear congruential generator. Returns whole numbers below `end`. */
function generator(seed: number): (end: number) => number {
  let state = Math.imul(seed, 2_654_435_761);
  return (end) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * end);
  };
}

/** What the user has done in one group, on one device. Texts begin with the name of the device. */
class Deeds {
  readonly sent: string[] = [];
  /** What a message has beside its text, by its text. */
  readonly extras = new Map<string, "file" | "mention" | "packet">();
  readonly cancelled = new Set<string>();
  /** The red packets that were removed, but may be paid. */
  readonly uncertain = new Set<string>();
  readonly edits = new Map<number, string>();
  readonly recalls = new Set<number>();
  readonly reactions = new Map<number, boolean>();
  readonly votes = new Map<number, number[]>();
  readonly memberships: string[] = [];
  read = 0;
  threadRead = 0;
}

function viewOf(log: FakeLog): View {
  const view = new View();
  view.append(log.entries.map(readEntry), 0);
  return view;
}

/** Nothing is lost, doubled or out of order in the log. */
function checkLog(log: FakeLog, device: string, deeds: Deeds, media: FakeMedia): void {
  const [entries, view] = [log.entries.map(readEntry), viewOf(log)];
  const own = (wanted: string) => entries.filter(({ kind, text }) => kind === wanted && text.startsWith(device));
  const isKept = (text: string): boolean => !deeds.cancelled.has(text);
  const texts = own("message").map(({ text }) => text);
  const isCertain = (text: string): boolean => isKept(text) && !deeds.uncertain.has(text);
  assert.deepEqual(texts.filter(isCertain), deeds.sent.filter(isCertain));
  for (const { seq, text } of own("message")) {
    assert.equal(view.get(seq)?.recalled, !isKept(text) || deeds.recalls.has(seq), `the recall of ${text}`);
  }
  for (const { text, attachments, mentions, packet } of own("message")) {
    const extra = deeds.extras.get(text);
    assert.ok(packet === undefined || isKept(text), `the cancelled packet ${text} is paid`);
    assert.deepEqual(
      [attachments.map(({ object }) => media.files.get(object)?.content), mentions, packet?.cents],
      [extra === "file" ? [text] : [], extra === "mention" ? [BOB] : [], extra === "packet" ? 100 : undefined],
    );
  }
  const recalled = entries.filter(({ kind }) => kind === "recall").map(({ header }) => `recall ${header.target}`);
  const written = [...texts, ...own("edit").map(({ text }) => text), ...recalled];
  assert.deepEqual(written, [...new Set(written)]);
  for (const [seq, text] of deeds.edits) if (!view.get(seq)?.recalled) assert.equal(view.get(seq)?.text, text);
  for (const [seq, on] of deeds.reactions) {
    assert.equal(log.reactions.users(seq).get(ANN)?.includes(device) ?? false, on, `the reaction to ${seq}`);
  }
  for (const [seq, choices] of deeds.votes) assert.deepEqual(log.votes.get(`${ANN} ${seq}`), choices);
  assert.ok((log.cursors.get(ANN) ?? 0) >= deeds.read, "the cursor");
  assert.ok(Math.max(0, ...log.threadMarks.map(([, read]) => read)) >= deeds.threadRead, "the mark of the thread");
  if (device !== "browser") return;
  const memberships = entries.slice(2).filter(({ kind }) => kind === "join" || kind === "leave");
  assert.deepEqual(
    memberships.map(({ kind }) => kind),
    deeds.memberships,
  );
}

/** Repeats a check until it holds, and otherwise throws its last failure. */
async function settles(check: () => void | Promise<void>): Promise<void> {
  let failure: unknown;
  const holds = async (): Promise<boolean> => {
    failure = await (async () => check())().then(
      () => undefined,
      (error: unknown) => error,
    );
    return failure === undefined;
  };
  await eventually(holds, "the same state everywhere").catch(() => Promise.reject(failure));
}

async function run(t: TestContext, seed: number): Promise<void> {
  const below = generator(seed);
  const oneOf = <T>(all: readonly T[]): T | undefined => all[below(all.length)];
  const w = world(3);
  w.cluster.countsUnread = true;
  const media = new FakeMedia(t);
  const second = w.cluster.log(groupOf(2));
  for (const sender of [ANN, BOB]) second.append({ kind: Kind.JOIN, sender, nick: "someone" });
  const logs = [w.log, second];
  const { name, openTab } = fakeBrowser(t, w);
  const [browser, phone] = [w.network, new FakeNetwork(w.cluster, { "ws://a": w.edge })].map((network, at) => {
    const device = at === 0 ? "browser" : "phone";
    const open = () => {
      const tab = openTab({ WebSocket: network.WebSocket }, `${name} ${device}`);
      tab.client.conversations.on("change", () => {});
      // Like an app, it needs the server to find the member whose name the user has typed.
      tab.client.finishWith(async (id, typed) => {
        while (tab.client.state !== "closed") {
          const found = await tab.client.findMembers(id, typed).catch(() => undefined);
          if (found) return { mentions: found.members.map(({ user }) => user) };
          await pause(5);
        }
        return {};
      });
      return tab;
    };
    return { device, network, open, deeds: new Map(logs.map((log) => [log, new Deeds()])) };
  });
  assert.ok(browser && phone);
  const screens = [browser, browser, phone].map((on) => ({ on, tab: on.open() }));
  await Promise.all(screens.map(({ tab }) => tab.client.ready));
  const failures: unknown[] = [];
  // A call of a tab that is reloaded meanwhile fails, but what it has done stays.
  const expected = ["closed", "target_not_found", "outcome_unknown"];
  const call = (done: Promise<unknown>): void =>
    void done.catch((error) => expected.includes(error.name) || failures.push(error));

  let previous: (typeof screens)[number] | undefined;
  for (const step of range(1, STEPS)) {
    const [screen, log] = [oneOf(screens), oneOf(logs)];
    assert.ok(screen && log);
    // By the time that the user has turned to another tab, that one has heard of the last action.
    if (previous !== screen) await previous?.tab.store.written.then(() => pause(1)).then(() => pause(1));
    const { device, network } = screen.on;
    const { client } = screen.tab;
    const deeds = screen.on.deeds.get(log) as Deeds;
    const text = `${device} ${step}`;
    const group = () => client.group(log.id);
    const [pick, flag] = [below(1_000), below(2) === 0];
    const pickOf = <T>(all: readonly T[]): T | undefined => all[pick % all.length];
    const withMessage = (start: string, act: (seq: number) => Promise<unknown>) => (): void => {
      const fits = ({ kind, seq, entry }: Message): boolean =>
        kind === "message" &&
        entry.text.startsWith(start) &&
        !deeds.recalls.has(seq) &&
        !deeds.cancelled.has(entry.text);
      const message = pickOf(group().view.messages.filter(fits));
      if (message !== undefined) call(act(message.seq));
    };
    const send = (): void => {
      const extra = pickOf(["file", "mention", "packet", undefined, undefined] as const);
      const posts = {
        file: { text, files: [new File([text], "file")] },
        mention: { text, unfinished: { users: [BOB] } },
        packet: { packet: { cents: 100, shares: 1, greeting: text } },
      };
      deeds.sent.push(text);
      // The actions that lose answers are too rare to meet each kind of message.
      if (flag && extra !== undefined) (extra === "file" ? media : w.edge).loseAnswers++;
      if (extra !== undefined) deeds.extras.set(text, extra);
      call(group().post(extra === undefined ? { text } : posts[extra]).done);
    };
    const edit = withMessage(device, (seq) => {
      deeds.edits.set(seq, text);
      return flag ? group().editText(seq, text) : group().moderation.edit(seq, text);
    });
    const react = withMessage("old", (seq) => {
      deeds.reactions.set(seq, flag);
      return group().react(seq, device, flag);
    });
    const actions = [
      ...[send, send, send, send, send, send, edit, edit, react, react],
      withMessage(device, (seq) => {
        deeds.recalls.add(seq);
        return group().moderation.recall(seq);
      }),
      withMessage(device, (seq) => {
        deeds.votes.set(seq, [pick]);
        if (flag) w.edge.loseAnswers++;
        return group().vote(seq, [pick]);
      }),
      () => {
        const outgoing = pickOf(group().outgoing);
        if (outgoing !== undefined && group().cancel(outgoing))
          deeds.cancelled.add(outgoing.packet?.greeting ?? outgoing.text);
        else if (outgoing?.error?.name === "outcome_unknown") deeds.uncertain.add(outgoing.packet?.greeting ?? "");
      },
      () => {
        deeds.read = Math.max(deeds.read, group().tip?.seq ?? 0);
        if (flag) group().markSeen();
        else call(group().markRead());
      },
      withMessage("old", (root) => {
        deeds.threadRead = Math.max(deeds.threadRead, group().tip?.seq ?? 0);
        return group().threads.markRead(root);
      }),
      () => {
        if (device !== "browser" || log !== second) return;
        const joins = deeds.memberships.at(-1) === "leave";
        deeds.memberships.push(joins ? "join" : "leave");
        call(joins ? client.joinGroup(log.id, "ann") : client.leaveGroup(log.id));
      },
      () => log.append({ sender: BOB, nick: "bob", text: `old ${step}` }),
      () => client.closeGroup(log.id),
      () => network.cut(),
      () => {
        network.down.add("ws://a");
        network.cut();
      },
      ...range(1, 2).map(() => () => {
        network.down.clear();
        for (const { tab } of screens) tab.client.reconnectNow();
      }),
      () => (flag ? w.edge.loseAnswers++ : w.edge.refuseSends.push(Code.Busy)),
      () => media.loseAnswers++,
      async () => {
        await screen.tab.close();
        screen.tab = screen.on.open();
      },
    ];
    await oneOf(actions)?.();
    previous = screen;
    await pause(below(6));
  }

  for (const { network } of [browser, phone]) network.down.clear();
  for (const { tab } of screens) tab.client.reconnectNow();
  await settles(async () => {
    for (const { device, deeds } of [browser, phone])
      for (const [log, done] of deeds) checkLog(log, device, done, media);
    // Only the watches for cancelled messages that have never arrived stay.
    for (const { tab } of screens) {
      assert.deepEqual(
        (await tab.store.unsent()).filter((one) => one.kind !== "cancel" || one.seq > 0),
        [],
      );
    }
    // Also of the groups that a tab has not opened.
    const rows = logs
      .filter((log) => log.members.has(ANN))
      .map((log) => {
        return [log.id, log.entries.length, Number(log.head().count - log.cursorValue(ANN).count), undefined];
      });
    for (const { tab } of screens) {
      const shown = tab.client.conversations.list.map(({ group, headSeq, unread, unsent }) => [
        group,
        headSeq,
        unread,
        unsent,
      ]);
      assert.deepEqual(shown.sort(), rows.sort());
    }
  });
  await settles(() => {
    for (const log of logs) {
      const wanted = viewOf(log).messages.map(({ seq, text, recalled }) => {
        return [seq, text, recalled, [...(log.reactions.users(seq).get(ANN) ?? [])].sort()];
      });
      for (const { tab } of screens) {
        const { view, outgoing, readTo } = tab.client.group(log.id);
        const shown = view.messages.map(({ seq, text, recalled, reactions }) => {
          return [seq, text, recalled, reactions.map(({ emoji }) => emoji).sort()];
        });
        assert.deepEqual([shown, outgoing, readTo], [wanted, [], log.cursors.get(ANN) ?? 0]);
      }
    }
  });
  assert.deepEqual(failures, []);
}

for (const seed of range(FROM, FROM + SEEDS - 1)) {
  test(`two tabs and a second device agree after random actions, cuts and reloads: seed ${seed}`, (t) => run(t, seed));
}
