/** One shard: its voters and its busiest groups. */
import type { BusiestGroups, ClusterMap } from "../answers.ts";
import { path, useAnswer } from "../api.ts";
import { bytes, number } from "../format.ts";
import { DialogButton } from "../parts/dialog.tsx";
import { GroupLink } from "../parts/names.tsx";
import { Card, Facts, Loaded, NotReached, OutOfDate, Page, Pending } from "../parts/page.tsx";
import { Table } from "../parts/table.tsx";
import { useMay } from "../session.ts";
import { cluster as words } from "../texts/cluster.ts";
import { t } from "../texts/common.ts";
import { crumbOf, MAP, NodeLinks, ShardTag } from "./cluster_parts.tsx";
import { PreviewDialog } from "./preview.tsx";

function Busiest({ shard }: { shard: number }) {
  const answer = useAnswer<BusiestGroups>(path`/shards/${shard}/groups`);
  return (
    <Card title={words.busiest}>
      <Loaded answer={answer}>
        {(busiest) => (
          <>
            <NotReached answer={busiest} />
            <Table rows={busiest.groups} keyOf={(group) => group.id} empty={words.noTraffic} isNarrow columns={[
              { title: t.group, cell: (group) => <GroupLink group={group} /> },
              { title: t.members, kind: "number", cell: (group) => number(group.members) },
              { title: t.perMinute, kind: "number", cell: (group) => number(group.messages_per_minute) },
            ]} />
          </>
        )}
      </Loaded>
    </Card>
  );
}

export function ShardPage({ id }: { id: string }) {
  const may = useMay();
  const answer = useAnswer<ClusterMap>("/map");
  const region = answer.value?.regions.find(({ shards }) => shards.some(({ shard }) => String(shard) === id));
  const shard = region?.shards.find((candidate) => String(candidate.shard) === id);
  if (region === undefined || shard === undefined) return <Pending answer={answer} title={t.shard(id)} above={[MAP]} />;
  const split = may("operate_cluster") && (
    <DialogButton label={words.split}>
      {(close) => <PreviewDialog title={words.splitTitle(shard.shard)} plan={{ action: "split", shard: shard.shard }} note={words.splitBegun} onClose={close} />}
    </DialogButton>
  );
  return (
    <Page title={t.shard(id)} help={words.shardsHelp} above={[MAP, crumbOf(region.region)]} tags={<OutOfDate value={answer.error !== undefined}><ShardTag shard={shard} /></OutOfDate>} actions={split}>
      <Loaded answer={answer}>
        {(cluster) => (
          <div className="columns">
            <Busiest shard={shard.shard} />
            <Card title={words.details}>
              <Facts facts={[
                [words.leader, <NodeLinks cluster={cluster} ids={[shard.leader]} />],
                [words.voters, <NodeLinks cluster={cluster} ids={shard.voters} />],
                [words.slots, shard.slots],
                [t.size, bytes(shard.bytes)],
                [t.perMinute, number(shard.messages_per_minute)],
              ]} />
            </Card>
          </div>
        )}
      </Loaded>
    </Page>
  );
}
