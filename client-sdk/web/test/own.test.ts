/** Drafts of several devices, and deleted messages. */
import assert from "node:assert/strict";
import test from "node:test";
import { create } from "@bufbuild/protobuf";
import { OwnStatesSchema, type OwnStates, type UpdateOwn } from "../src/gen/folkmoot/v1/own_pb.ts";
import { groupIdBytes, hlcText } from "../src/ids.ts";
import { DRAFT_MAX } from "../src/limits.ts";
import { clearedTo, hiddenUnread, isHidden, OwnValues, type Kept } from "../src/own_values.ts";
import { Own } from "../src/own.ts";
import type { Session } from "../src/session.ts";
import { GROUP } from "./support/harness.ts";

/** The server's state of one group. */
class Home {
  #changes = 0;
  kept: Kept = { changed: hlcText(0n), drafted: hlcText(0n), draft: "", hidden: [], notices: [], mutedUntil: 0 };

  /** Takes the draft of a device, as the server does. */
  save(device: OwnValues): void {
    if (!device.toSave.includes(GROUP)) return;
    const [after, draft] = [device.get(GROUP).drafted, device.sending(GROUP)];
    if (after !== this.kept.drafted || draft === this.kept.draft) return;
    const changed = hlcText(BigInt(++this.#changes));
    this.kept = { ...this.kept, changed, drafted: changed, draft };
  }

  tell(...devices: OwnValues[]): void {
    for (const device of devices) device.take(GROUP, this.kept);
  }
}

test("a draft travels, and vanishes everywhere when it is sent", () => {
  const [home, phone, laptop] = [new Home(), new OwnValues(), new OwnValues()];
  phone.write(GROUP, "hel");
  home.save(phone);
  phone.write(GROUP, "he"); // the user continues before the answer comes, and deletes a letter
  home.tell(phone, laptop);
  assert.deepEqual([phone.draft(GROUP), laptop.draft(GROUP)], ["he", "hel"]);
  home.save(phone);
  home.tell(phone, laptop);
  assert.equal(laptop.draft(GROUP), "he");
  laptop.write(GROUP, "");
  home.save(laptop);
  home.tell(laptop, phone);
  assert.deepEqual([phone.draft(GROUP), laptop.draft(GROUP), phone.toSave, laptop.toSave], ["", "", [], []]);
});

test("the texts of two devices are kept", () => {
  const [home, phone, laptop] = [new Home(), new OwnValues(), new OwnValues()];
  phone.write(GROUP, "from the phone");
  laptop.write(GROUP, "from the laptop");
  home.save(laptop);
  home.save(phone); // refused: the phone does not know the other text
  home.tell(phone);
  assert.equal(phone.draft(GROUP), "from the laptop\nfrom the phone");
  home.save(phone);
  home.tell(phone, laptop);
  assert.equal(laptop.draft(GROUP), phone.draft(GROUP));
});

test("a draft that is too long stays on its device", () => {
  const phone = new OwnValues();
  phone.write(GROUP, "é".repeat(DRAFT_MAX / 2 + 1));
  assert.deepEqual(phone.toSave, []);
  phone.write(GROUP, "é".repeat(DRAFT_MAX / 2));
  assert.deepEqual(phone.toSave, [GROUP]);
});

test("deleted messages do not count as unread", () => {
  const { kept } = new Home();
  const own = { ...kept, hidden: [{ from: 1, to: 9, before: 0, count: 7 }, { from: 12, to: 12, before: 8, count: 9 }] };
  assert.deepEqual([9, 10, 12, 13].map((seq) => isHidden(own, seq)), [true, false, true, false]);
  assert.deepEqual([clearedTo(own), clearedTo(kept)], [9, 0]);
  assert.deepEqual([0, 5, 8, 9].map((read) => hiddenUnread(own, read)), [8, 3, 1, 0]);
});

test("a text that is sent while its draft is being saved does not return", async () => {
  const changed = new Map<string, string>();
  const own = new Own(undefined, (group) => void changed.set(group, own.draft(group)));
  /** The drafts that the server got, with their predecessors, and the answers that it owes. */
  const got: [string, bigint][] = [];
  const answers: ((states: OwnStates) => void)[] = [];
  const states = (time: bigint, draft: string): OwnStates =>
    create(OwnStatesSchema, { groups: [{ group: groupIdBytes(GROUP), value: { changed: time, drafted: time, draft } }] });
  const request = ({ case: kind, value }: { case: string; value: UpdateOwn }): Promise<OwnStates> => {
    if (kind === "getOwn") return Promise.resolve(states(3n, "hel"));
    got.push([value.draft ?? "", value.after]);
    return new Promise((resolve) => answers.push(resolve));
  };
  const until = async (count: number): Promise<void> => {
    while (got.length < count) await new Promise((resolve) => setTimeout(resolve, 1));
  };
  own.write(GROUP, "hello");
  own.attach({ request, now: Date.now, welcome: {} } as unknown as Session);
  await until(1);
  own.write(GROUP, "");
  await new Promise((resolve) => setTimeout(resolve, 20));
  assert.deepEqual(got, [["hello", 3n]]);
  answers[0]?.(states(5n, "hello"));
  await until(2);
  assert.deepEqual([got[1], own.draft(GROUP), changed.get(GROUP)], [["", 5n], "", ""]);
  own.detach();
});
