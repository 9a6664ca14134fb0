import type { ClusterMap, MapNode, Severity } from "../answers.ts";
import { cluster as words } from "../texts/cluster.ts";

/** A node that answers does not work while a shard of its region, or one for which it votes, has no majority. */
export function stateOfNode({ node, region, state, health }: MapNode, cluster: ClusterMap): [Severity, string] {
  if (state !== "up") return [health, words.nodeStates[state]];
  const lacksMajority = cluster.regions.some((home) =>
    home.shards.some(
      (shard) => shard.state === "no_majority" && (home.region === region || shard.voters.includes(node)),
    ),
  );
  if (lacksMajority) return [health === "good" ? "warning" : health, words.withoutMajority];
  return [health, health === "good" ? words.nodeStates.up : words.troubled];
}
