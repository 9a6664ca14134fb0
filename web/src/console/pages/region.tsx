/** One region: what it survives, its nodes and its shards. */
import { useState } from "react";
import type { ClusterMap, MapRegion } from "../answers.ts";
import { useAnswer } from "../api.ts";
import { GOALS } from "../choices.ts";
import { Choice } from "../parts/controls.tsx";
import { DialogButton } from "../parts/dialog.tsx";
import { Card, Loaded, NotReached, OutOfDate, Page, Pending, Tag } from "../parts/page.tsx";
import { useMay } from "../session.ts";
import { cluster as words } from "../texts/cluster.ts";
import { AddNode, MAP, nodesUp, NodeTable, ShardsCard } from "./cluster_parts.tsx";
import { PreviewDialog } from "./preview.tsx";

function GoalDialog({ region, onClose }: { region: MapRegion; onClose: () => void }) {
  const [goal, setGoal] = useState(region.survival_goal);
  const voters = goal === region.survival_goal ? region.voters : 0;
  return (
    <PreviewDialog title={words.goalTitle(region.region)} plan={{ action: "goal", region: region.region, survival_goal: goal, voters }} note={words.goalSet} onClose={onClose}>
      <fieldset className="stack">
        <legend className="unseen">{words.goal}</legend>
        {GOALS.map((name) => <Choice key={name} type="radio" name="goal" label={words.goals[name]} help={words.goalHelp[name]} checked={name === goal} onChange={() => setGoal(name)} />)}
      </fieldset>
    </PreviewDialog>
  );
}

export function RegionPage({ name }: { name: string }) {
  const may = useMay();
  const answer = useAnswer<ClusterMap>("/map");
  const region = answer.value?.regions.find((candidate) => candidate.region === name);
  if (region === undefined) return <Pending answer={answer} title={words.regionTitle(name)} above={[MAP]} />;
  const changeGoal = may("operate_cluster") && <DialogButton label={words.changeGoal}>{(close) => <GoalDialog region={region} onClose={close} />}</DialogButton>;
  return (
    <Page title={words.regionTitle(name)} help={words.survives[region.survives]} above={[MAP]} tags={<OutOfDate value={answer.error !== undefined}><Tag tone={region.health}>{nodesUp(region)}</Tag></OutOfDate>}>
      <Loaded answer={answer}>
        {(cluster) => (
          <>
            <NotReached answer={cluster} />
            <Card title={words.nodes} actions={<AddNode region={name} />}><NodeTable cluster={cluster} nodes={region.nodes} /></Card>
            <Card title={`${words.goal} · ${words.goals[region.survival_goal]}`} help={words.goalHelp[region.survival_goal]} actions={changeGoal} />
            <ShardsCard cluster={cluster} shards={region.shards} />
          </>
        )}
      </Loaded>
    </Page>
  );
}
