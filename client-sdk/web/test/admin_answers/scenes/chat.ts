/** Groups, people, reports, word lists, the team and packs. */
import type { Folkmoot } from "../../../src/client.ts";
import type { Group } from "../../../src/group.ts";
import { eventually } from "../../support/harness.ts";
import { idOf } from "../../support/real_node.ts";
import type { Api } from "../api.ts";
import { recordAudit, sortedBy, withoutProgress } from "../parts.ts";
import type { Stage } from "../stage.ts";

interface Chat {
  readonly stage: Stage;
  readonly api: Api;
  readonly ann: Folkmoot;
  readonly bob: Folkmoot;
  /** Ann's group, as Bob has it. */
  readonly lounge: Group;
}

export async function chat(stage: Stage): Promise<void> {
  const [node, api] = await stage.start({ flags: ["--purge-every=1"] });
  const [ann, bob] = [await stage.connect(node, "ann"), await stage.connect(node, "bob")];
  const anns = await ann.createGroup({ name: "Lounge", nick: "Ann", open: true });
  stage.placeholders.name(anns.id, "lounge");
  const lounge = await bob.joinGroup(anns.id, "Bob");
  await anns.send("Welcome").done;
  await anns.bots.createWebhook("build");
  await bob.people.setStatus("Selling pills");
  for (const act of [groups, packs, cases, words, team, people]) await act({ stage, api, ann, bob, lounge });
  await recordAudit(
    api,
    `group.create group.owner group.freeze group.dissolve group.read group.export group.import person.export
    case.read case.file case.decide words.set words.remove new_people.set team.set team.add_group team.remove_group
    team.off kind.set kind.default kind.remove person.kind person.disable person.sign_out person.sweep person.erased
    person.anonymize`,
  );
}

async function groups({ stage, api, ann, bob, lounge }: Chat): Promise<void> {
  const wanted = { name: "Board", region: "local", owner: "ann", nick: "Chair", open: false, member_cap: 20 };
  const board = stage.placeholders.name((await api.post("/groups", wanted)).group, "board");
  const path = `/groups/${lounge.id}`;
  const volatile = ["rows"];
  await api.get("/groups", { part: sortedBy("groups", "name"), volatile });
  await api.get(path, { volatile });
  await api.get(`${path}?node=1`, { label: "copy", volatile });
  await api.get("/groups/search?search=o");
  for (const page of ["details", "members", "home"]) await api.get(`${path}/${page}`);
  await api.get(`${path}/log?limit=10&reason=test`, { volatile: ["id", "client_msg_id", "epoch"] });
  await api.get("/shards/1/groups", { part: sortedBy("groups", "name") });
  await api.get("/storage", {
    part: sortedBy("largest_groups", "name"),
    until: (all) => all.largest_groups.length > 1,
  });
  await api.get(`/people/${idOf(ann)}/groups`, {
    part: sortedBy("groups", "name"),
    until: (all) => all.groups.length === 2,
  });
  await api.get("/indexes", { until: ({ indexes }) => indexes[0].messages === 1 });
  await api.get(`${path}/copies`, { volatile: ["detail"] });
  await api.get(`/people/${idOf(ann)}/copies`, {
    part: (all) => ({ ...all, copies: all.copies.slice(0, 1) }),
    volatile: ["detail"],
  });
  await api.post("/indexes/rebuild", {}, { volatile: ["state", "messages", "shards"] });

  await api.post(`${path}/owner`, { user: idOf(bob) });
  await api.post(`${path}/owner`, { user: "sub:ann" }, { label: "by sub" });
  await api.post(`/groups/${board}/freeze`, { frozen: true });
  await api.post(`/groups/${board}/dissolve`);
  // The owner's nick stays until the leader has deleted the rows of the former members.
  await api.get(`/groups/${board}/details`, { label: "dissolved", until: ({ owner }) => owner.name === "" });
}

async function packs({ api, bob, lounge }: Chat): Promise<void> {
  const pack = await api.get(`/groups/${lounge.id}/export?reason=test`);
  await api.get(`/people/${idOf(bob)}/export?conversations=true&reason=test`);
  await api.post("/imports/people", pack, { part: sortedBy("people", "source") });
  const { groups } = await api.post("/imports", pack, { part: sortedBy("people", "source") });
  await api.prepare(`/groups/${groups[0].id}/dissolve`);
}

async function cases({ stage, api, ann, bob, lounge }: Chat): Promise<void> {
  const group = lounge.id;
  const file = await lounge.media.upload(new File(["Cheap pills"], "offer.txt", { type: "text/plain" })).done;
  stage.placeholders.name(file.object, "offer");
  const seq = await lounge.post({ text: "Buy now", attach: [file] }).done;
  await ann.reports.send({ group, seq, quote: "Buy" }, "spam", "Again");
  await ann.reports.send({ user: idOf(bob) }, "other");
  await bob.reports.send({ group }, "illegal");
  const [message, person] = [`/cases/${group}/${seq}`, `/cases/s${idOf(bob).slice(1)}/0`];

  await api.get("/cases", { part: sortedBy("cases", "kind"), until: ({ open }) => open === 3 });
  const shown = await api.get(message, { until: ({ versions }) => versions[0]?.files[0].copied });
  await api.get(shown.versions[0].files[0].path);
  await api.get(`/cases/${group}/0`, { label: "group" });
  await api.post(`${message}/decide`, { decision: "mute", seconds: 3_600, reason: "No ads" });
  await eventually(() => bob.reports.notices.length > 0, "the notice");
  await bob.reports.answer(bob.reports.notices[0]?.id ?? "", "It was a joke");
  await api.get(message, { label: "answered", until: ({ answer }) => answer });
  await api.get(person, { label: "person" });
  await api.post(`${message}/decide`, { decision: "lift", version: 0 }, { label: "outdated", status: 409 });
  await api.post(`${message}/decide`, { decision: "lift", reason: "Fine" }, { label: "lift" });
  await api.get(`/cases?author=${idOf(bob)}`, { label: "author" });
}

async function words({ api, lounge }: Chat): Promise<void> {
  const list = { name: "ads", action: "refuse", words: ["casino"], parts: ["pill"], exceptions: ["pillow"] };
  const before = await api.post("/word-lists", { ...list, groups: [lounge.id], message: "No ads" });
  await api.post("/word-lists", { name: "rude", words: ["fool"] }, { label: "defaults" });
  await api.post("/word-lists", { name: "ads", words: ["poker"], add: true, before }, { label: "add" });
  await api.post("/word-lists/test", { text: "A casino, you fool", group: lounge.id });
  await api.post("/word-lists/test", { text: "Hello" }, { label: "allowed" });
  await api.post("/word-lists/read", { file: btoa("word,note\ncasino,bad\npoker,worse\n"), column: "word" });
  await api.post("/word-lists/read", { file: btoa("casino\npoker\n") }, { label: "text" });
  await api.post("/new-people", { hours: 2 });
  await api.get("/moderation");
  await api.post("/word-lists/ads/remove");
}

async function team({ api, bob, lounge }: Chat): Promise<void> {
  await api.get("/team/preview");
  await api.post("/team", { name: "Acme", off: ["packets"] });
  await api.post("/team/groups", { group: lounge.id, provider_group: "staff", confirmed: true });
  await api.get("/team");
  await api.post(`/team/groups/${lounge.id}/remove`);
  await api.post("/kinds/intern", { reach: ["member"], may: [] });
  await api.post(`/people/${idOf(bob)}/kind`, { kind: "intern", seconds: 86_400 });
  await api.get(`/people/${idOf(bob)}`, { label: "with a kind" });
  await api.post(`/people/${idOf(bob)}/kind`, { kind: "member" }, { label: "for ever" });
  await api.post("/kinds/member/default");
  await api.post("/kinds/intern/remove");
  await api.post("/team/off");
}

async function people({ api, bob }: Chat): Promise<void> {
  const user = idOf(bob);
  const path = `/people/${user}`;
  await api.get("/people?search=bob");
  await api.get(`${path}/sweep`);
  await api.post(`${path}/sign-out`);
  await api.post(`${path}/disable`, { disabled: true });
  await api.post(`${path}/disable`, { disabled: false }, { label: "enable" });
  await api.post(`${path}/sweep`, {}, { label: "without seconds", status: 422 });
  const running = { part: withoutProgress };
  await api.post(`${path}/sweep`, { seconds: 3_600 }, running);
  await api.get(`${path}/sweep`, { label: "done", until: ({ sweep }) => sweep.ended_ms });
  await api.prepare("/holds", { name: "court", users: [user] });
  await api.post(`${path}/erase`, { all_groups: true }, running);
  await api.get(`${path}/erasure`, { label: "held", until: ({ state }) => state === "held" });
  await api.get(`${path}/sweep`, { label: "held" });
  await api.prepare("/holds/court/end");
  await api.get(`${path}/erasure`, { until: ({ state }) => state === "certified", volatile: ["seq"] });
  // The messages are gone already, so this changes nothing.
  await api.post(`${path}/anonymize`, {}, running);
}
