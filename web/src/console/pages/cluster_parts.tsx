/** What the pages about regions, nodes and shards share. */
import type { ClusterMap, JoinTokenRequest, MapNode, MapRegion, MapShard, NewJoinToken } from "../answers.ts";
import { change } from "../api.ts";
import { bytes, number, percent, UNKNOWN } from "../format.ts";
import { Copyable, Field, textOf } from "../parts/controls.tsx";
import { FormButton } from "../parts/dialog.tsx";
import { Icon } from "../parts/icon.tsx";
import { Card, Tag, type Crumb } from "../parts/page.tsx";
import { Table } from "../parts/table.tsx";
import { addressOf } from "../route.ts";
import { useMay } from "../session.ts";
import { cluster as words } from "../texts/cluster.ts";
import { t } from "../texts/common.ts";
import { stateOfNode } from "./node_state.ts";

export const MAP: Crumb = [t.pages.map, addressOf("map")];
export const crumbOf = (region: string): Crumb => [words.regionTitle(region), addressOf("regions", region)];
export const nodesOf = (cluster: ClusterMap): MapNode[] => cluster.regions.flatMap((region) => region.nodes);
/** The state of a node that is being drained does not say this. */
const isSilent = (node: MapNode): boolean => node.troubles.some(({ kind }) => kind === "node_unreachable" || kind === "temporary_node_gone");
export const nodesUp = ({ nodes }: MapRegion): string => words.nodesUp(nodes.filter((node) => !isSilent(node)).length, nodes.length);

export function NodeTag({ cluster, node }: { cluster: ClusterMap; node: MapNode }) {
  const [tone, label] = stateOfNode(node, cluster);
  return <Tag tone={tone}>{label}</Tag>;
}

export function ShardTag({ shard: { state } }: { shard: MapShard }) {
  return <Tag tone={state === "working" ? "good" : state === "no_majority" ? "critical" : "warning"}>{words.shardStates[state]}</Tag>;
}

/** Links to nodes, by their numbers. Those that do not answer are marked. */
export function NodeLinks({ cluster, ids }: { cluster: ClusterMap; ids: readonly (number | null)[] }) {
  const nodes = nodesOf(cluster).filter((node) => ids.includes(node.node));
  if (nodes.length === 0) return UNKNOWN;
  return (
    <span className="row">
      {nodes.map((node) => (
        <a key={node.node} className={isSilent(node) ? "is-down" : undefined} href={addressOf("nodes", node.node)}>
          {node.name}{isSilent(node) && <span className="unseen"> {words.nodeStates.unreachable}</span>}
        </a>
      ))}
    </span>
  );
}

export function NodeTable({ cluster, nodes, hasRegion = false }: { cluster: ClusterMap; nodes: readonly MapNode[]; hasRegion?: boolean }) {
  return (
    <Table rows={nodes} keyOf={(node) => node.node} empty={words.noNodes} columns={[
      { title: words.node, cell: (node) => <a className="named" href={addressOf("nodes", node.node)}><Icon name="server" />{node.name}</a> },
      { title: t.state, cell: (node) => <NodeTag cluster={cluster} node={node} /> },
      hasRegion && { title: t.region, cell: (node) => <a href={addressOf("regions", node.region)}>{node.region}</a> },
      { title: words.shards, kind: "number", cell: (node) => number(node.shards.length) },
      { title: words.sessions, kind: "number", cell: (node) => number(node.sessions) },
      { title: words.processor, kind: "number", cell: (node) => percent(node.cpu_percent) },
      { title: words.diskFree, kind: "number", cell: (node) => bytes(node.disk_free_bytes) },
    ]} />
  );
}

export function ShardsCard({ cluster, shards }: { cluster: ClusterMap; shards: readonly MapShard[] }) {
  return (
    <Card title={words.shards} help={words.shardsHelp}>
      <Table rows={shards} keyOf={(shard) => shard.shard} empty={words.noShards} columns={[
        { title: words.shard, cell: ({ shard }) => <a className="named" href={addressOf("shards", shard)}>{t.shard(shard)}</a> },
        { title: t.state, cell: (shard) => <ShardTag shard={shard} /> },
        { title: words.leader, cell: (shard) => <NodeLinks cluster={cluster} ids={[shard.leader]} /> },
        { title: words.voters, cell: (shard) => <NodeLinks cluster={cluster} ids={shard.voters} /> },
        { title: t.size, kind: "number", cell: (shard) => bytes(shard.bytes) },
        { title: t.perMinute, kind: "number", cell: (shard) => number(shard.messages_per_minute) },
      ]} />
    </Card>
  );
}

export function AddNode({ region }: { region: string }) {
  const makeCommand = async (form: FormData) => {
    const { command } = await change<NewJoinToken>("/tokens", { region: textOf(form, "region") } satisfies JoinTokenRequest);
    return <><p>{words.joinHelp}</p><Copyable value={command} /></>;
  };
  return useMay()("manage_access") && (
    <FormButton label={words.addNode} help={words.addNodeHelp} action={words.makeCommand} submit={makeCommand}>
      <Field label={t.region} name="region" defaultValue={region} required />
    </FormButton>
  );
}
