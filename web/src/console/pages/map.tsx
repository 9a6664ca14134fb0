/** All regions with their nodes, as a picture and as lists. */
import type { ClusterMap } from "../answers.ts";
import { useAnswer } from "../api.ts";
import { milliseconds } from "../format.ts";
import { Card, Facts, Loaded, NotReached, Page, Tag } from "../parts/page.tsx";
import { addressOf } from "../route.ts";
import { useSession } from "../session.ts";
import { cluster as words } from "../texts/cluster.ts";
import { t } from "../texts/common.ts";
import { AddNode, nodesUp, NodeTable } from "./cluster_parts.tsx";
import { isLocated, World } from "./world.tsx";

export function MapPage() {
  const answer = useAnswer<ClusterMap>("/map");
  return (
    <Page title={t.pages.map} help={words.mapHelp} actions={<AddNode region={useSession()?.region ?? ""} />}>
      <Loaded answer={answer}>
        {(cluster) => (
          <>
            {answer.error === undefined && (isLocated(cluster.regions) || cluster.regions.length > 1) && <World cluster={cluster} />}
            <NotReached answer={cluster} />
            {cluster.regions.map((region) => (
              <Card
                key={region.region} title={<a href={addressOf("regions", region.region)}>{words.regionTitle(region.region)}</a>}
                help={words.survives[region.survives]} actions={<Tag tone={region.health}>{nodesUp(region)}</Tag>}
              >
                <NodeTable cluster={cluster} nodes={region.nodes} />
              </Card>
            ))}
            {cluster.round_trips.length > 0 && (
              <Card title={words.roundTrips}><Facts facts={cluster.round_trips.map(({ from, to, ms }) => [`${from} – ${to}`, milliseconds(ms)])} /></Card>
            )}
            {!isLocated(cluster.regions) && <p className="quiet">{words.noLocations}</p>}
          </>
        )}
      </Loaded>
    </Page>
  );
}
