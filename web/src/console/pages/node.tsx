/** One node: its troubles, its shards, and the steps that take it out of service. */
import type { ReactNode } from "react";
import type { ClusterMap, DrainRequest, MapNode } from "../answers.ts";
import { change, path, useAnswer } from "../api.ts";
import { bytes, duration, number, percent, UNKNOWN } from "../format.ts";
import { ActionButton, Copyable } from "../parts/controls.tsx";
import { DialogButton } from "../parts/dialog.tsx";
import { ProblemNotice } from "../parts/findings.tsx";
import { Icon } from "../parts/icon.tsx";
import { Card, Facts, Loaded, Notice, OutOfDate, Page, Pending, Tag } from "../parts/page.tsx";
import { addressOf, replaceAddress } from "../route.ts";
import { useMay } from "../session.ts";
import { cluster as words } from "../texts/cluster.ts";
import { t } from "../texts/common.ts";
import { AddNode, crumbOf, MAP, nodesOf, NodeTag, ShardsCard } from "./cluster_parts.tsx";
import { PreviewDialog } from "./preview.tsx";

function Step({ place, current, title, help, children }: { place: number; current: number; title: string; help: string; children?: ReactNode }) {
  return (
    <li aria-current={place === current ? "step" : undefined}>
      <span className={place < current ? "step is-done" : "step"} aria-hidden="true">{place < current ? <Icon name="check" size={16} /> : place}</span>
      <div><strong>{title}</strong><p className="quiet">{help}</p></div>
      {children}
    </li>
  );
}

function Retirement({ node, survivesRestart }: { node: MapNode; survivesRestart: boolean }) {
  const mayAddNodes = useMay()("manage_access");
  const current = node.state === "drained" ? 3 : node.state === "draining" ? 2 : 1;
  const advice = (
    <>
      <p>{words.needsReplacement(node.region)}</p>
      {mayAddNodes ? <div className="row"><AddNode region={node.region} /></div> : <Copyable value={`folkmoot token create --region ${node.region}`} />}
    </>
  );
  const undo = () => change(path`/nodes/${node.node}/drain`, { undo: true } satisfies DrainRequest).then(() => words.drainUndone);
  return (
    <Card title={words.retire} help={words.retireHelp}>
      <ol className="items">
        <Step place={1} current={current} title={words.drainStep} help={words.drainHelp}>
          {current > 1 ? <ActionButton act={undo}>{words.undoDrain}</ActionButton> : (
            <DialogButton label={words.drain} look="main">
              {(close) => <PreviewDialog title={words.drainTitle(node.name)} plan={{ action: "drain", node: String(node.node) }} note={words.drainBegun} advice={advice} onClose={close} />}
            </DialogButton>
          )}
        </Step>
        <Step place={2} current={current} title={words.waitStep} help={current === 3 ? words.isEmpty : words.shardsLeft(node.shards.length)} />
        <Step place={3} current={current} title={words.removeStep} help={words.removeHelp}>
          {current === 3 && (
            <DialogButton label={t.remove} look="risky">
              {(close) => (
                <PreviewDialog
                  title={words.removeTitle(node.name)} plan={{ action: "remove", node: String(node.node) }} note={words.removed(node.name)}
                  onClose={close} onDone={() => replaceAddress(addressOf("map"))}
                >
                  {node.is_this_node && <Notice tone="warning" text={words.removesConsole} />}
                </PreviewDialog>
              )}
            </DialogButton>
          )}
        </Step>
      </ol>
      {survivesRestart && current === 1 && <p className="quiet">{words.restartIsSafe}</p>}
    </Card>
  );
}

export function NodePage({ id }: { id: string }) {
  const may = useMay();
  const answer = useAnswer<ClusterMap>("/map");
  const node = answer.value && nodesOf(answer.value).find((candidate) => String(candidate.node) === id);
  if (answer.value === undefined || node === undefined) return <Pending answer={answer} title={words.node} above={[MAP]} />;
  const regions = answer.value.regions.filter((region) => region.shards.some(({ shard }) => node.shards.includes(shard)));
  const shards = regions.flatMap((region) => region.shards).filter(({ shard }) => node.shards.includes(shard));
  return (
    <Page title={node.name} above={[MAP, crumbOf(node.region)]} tags={<><OutOfDate value={answer.error !== undefined}><NodeTag cluster={answer.value} node={node} /></OutOfDate>{node.is_this_node && <Tag>{words.servesConsole}</Tag>}</>}>
      <Loaded answer={answer}>
        {(cluster) => (
          <>
            {node.troubles.map((problem, at) => <ProblemNotice key={at} problem={problem} />)}
            <div className="columns">
              {may("operate_cluster") && <Retirement node={node} survivesRestart={node.state === "up" && regions.every((region) => region.survives !== "nothing")} />}
              <Card title={words.details}>
                <Facts facts={[
                  [t.address, <code>{node.address}</code>],
                  [words.version, node.version ?? UNKNOWN],
                  [words.uptime, duration(node.uptime_ms)],
                  [words.sessions, number(node.sessions)],
                  [words.processor, percent(node.cpu_percent)],
                  [words.diskFree, node.disk_bytes === null ? UNKNOWN : <a href={addressOf("storage")}>{words.partOf(bytes(node.disk_free_bytes), bytes(node.disk_bytes))}</a>],
                ]} />
              </Card>
            </div>
            <ShardsCard cluster={cluster} shards={shards} />
          </>
        )}
      </Loaded>
    </Page>
  );
}
