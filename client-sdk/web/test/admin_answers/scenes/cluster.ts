/** Three nodes in two regions: moves, a drain, a split, a new CA, and the loss of a region. */
import type { Json } from "../json.ts";
import { recordAudit, withoutMachine } from "../parts.ts";
import type { Stage } from "../stage.ts";

const flags = ["--voters=1", "--swim=lan"];
const isSettled = ({ shards }: Json) =>
  shards.every((shard: Json) => shard.state === "working" && shard.next.length === 0 && !shard.joint && !shard.unborn);

export async function cluster(stage: Stage): Promise<void> {
  const [first, api] = await stage.start({ region: "eu", flags: [...flags, "--location=50.11,8.68", "--site=a"] });
  await api.post("/tokens", { region: "us", seconds: 600 });
  const [far] = await stage.start({ region: "us", join: first, flags });
  await stage.start({ region: "eu", join: first, flags });
  const { group } = await api.post("/groups", { name: "Lounge" });
  stage.placeholders.name(group, "lounge");

  await api.get("/status?all_nodes=true", { until: ({ healthy, meta_voters }) => healthy && meta_voters.length === 3 });
  await api.get("/nodes");
  await api.get("/regions");
  await api.get("/shards", { until: isSettled });
  await api.get("/shards/1", { volatile: ["behind"] });
  await api.get("/map");
  await api.get("/doctor", { part: withoutMachine });
  await api.post("/now/ca-key-copied");

  const confirm = async (action: string, fields: object) => {
    const { confirm } = await api.post("/preview", { action, ...fields }, { label: action });
    return api.post(confirm.path.replace("/v1", ""), confirm.body);
  };
  await confirm("move", { group, region: "us" });
  await api.get(`/groups/${group}/home`, { until: ({ home, state }) => home === "us" && state === "here" });
  await api.post("/preview", { action: "split", shard: 2, at: 1_000 }, { label: "split" });
  await confirm("goal", { region: "eu", survival_goal: "node", voters: 1 });
  await api.post("/preview", { action: "goal", region: "eu", survival_goal: "region" }, { label: "with a warning" });
  await api.post("/ca/rotate", { after: 0 }, { part: (state) => Object.keys(state).sort() });
  await api.get("/ca", { until: ({ step }) => step === null });
  await api.wait("/nodes", ({ nodes }) => nodes.every((node: Json) => node.has_ca));

  await far.stop();
  await api.get("/regions", { label: "outage", until: ({ regions }) => regions[1].state === "no majority" });
  for (const path of ["/status", "/nodes", "/shards/1", "/map", "/indexes", "/cases", "/config", "/now"]) {
    await api.get(path, { label: "outage", volatile: ["behind"] });
  }
  await api.post("/regions/us/remove", { to: "eu", accept_loss: true });
  await api.post("/regions/us/admit");
  await api.wait("/nodes", ({ nodes }) => nodes[1].replicas === 0);
  await api.wait("/shards", isSettled);
  await confirm("drain", { node: "2" });
  await confirm("remove", { node: "2" });
  await api.post("/shards/1/split", { at: 1_000 });
  await api.post("/jurisdictions", { regions: ["eu"], jurisdiction: "eu", yes: true });
  await recordAudit(
    api,
    "node.invite group.move region.goal node.drain node.remove shard.split ca.rotate region.remove region.jurisdiction",
  );
}
