/** The first page: whether anything needs the operator, and how busy the cluster is. */
import type { ClusterMap, ClusterNow, DayFigures, Figure, Problem } from "../answers.ts";
import { useAnswer } from "../api.ts";
import { clock, milliseconds, number } from "../format.ts";
import { Chart } from "../parts/chart.tsx";
import { Copyable } from "../parts/controls.tsx";
import { OF_BACKUP, ProblemNotice } from "../parts/findings.tsx";
import { Icon } from "../parts/icon.tsx";
import { Card, Loaded, NotReached, OutOfDate, Page } from "../parts/page.tsx";
import { addressOf } from "../route.ts";
import { cluster as clusterWords, now as words } from "../texts/cluster.ts";
import { t } from "../texts/common.ts";
import { inOwnWords } from "../texts/findings.ts";
import { nodesOf, NodeTable } from "./cluster_parts.tsx";

/** The map has the others. */
const NODES_SHOWN = 9;
const WORST_FIRST = ["critical", "warning", "good"];

function FigureCard({ title, page, figure, steps, format }: { title: string; page: string; figure: Figure; steps: DayFigures; format: (value: number | null) => string }) {
  return (
    <div className="card figure">
      <a href={addressOf(page)}><span>{title}</span><strong>{format(figure.now)}</strong></a>
      <Chart day={[...figure.day.slice(0, -1), figure.now]} steps={steps} format={format} />
    </div>
  );
}

function LackItem({ lack }: { lack: Problem }) {
  const [title, meaning] = inOwnWords(lack, lack.meaning);
  const hasPage = OF_BACKUP.includes(lack.kind);
  return (
    <li>
      <div><strong>{title}</strong><p className="quiet">{meaning}</p>{!hasPage && lack.command !== null && <Copyable value={lack.command} />}</div>
      {hasPage && <a className="button is-quiet" href={addressOf("backup")}>{t.lookAt(t.pages.backup)}</a>}
    </li>
  );
}

export function NowPage() {
  const answer = useAnswer<ClusterNow>("/now");
  const { value: cluster, error: mapError } = useAnswer<ClusterMap>("/map");
  const now = answer.value;
  if (now === undefined) return <Page title={t.pages.now}><Loaded answer={answer}>{() => null}</Loaded></Page>;
  const { problems, lacks, figures } = now;
  // An old "All is well" would be a lie.
  const isStale = answer.error !== undefined;
  const tone = isStale ? "critical" : (problems[0]?.severity ?? "good");
  const title = isStale ? words.unknown : problems.length === 0 ? words.allWell : words.needYou(problems.length);
  const nodes = cluster && nodesOf(cluster).sort((a, b) => WORST_FIRST.indexOf(a.health) - WORST_FIRST.indexOf(b.health));
  return (
    <Page
      title={title} help={words.seenFrom(now.node.name, clock(answer.receivedAt ?? 0))}
      mark={<span className={`verdict is-${tone}`}><Icon name={tone === "good" ? "check" : "alert"} size={28} /></span>}
    >
      <p className="unseen" role="status">{title}</p>
      <Loaded answer={answer}>{() => problems.map((problem, at) => <ProblemNotice key={at} problem={problem} />)}</Loaded>
      <div className="tiles">
        <FigureCard title={words.online} page="map" figure={figures.online} steps={figures} format={number} />
        <FigureCard title={t.perMinute} page="groups" figure={figures.messages_per_minute} steps={figures} format={number} />
        <FigureCard title={words.delivery} page="map" figure={figures.delivery_ms} steps={figures} format={milliseconds} />
      </div>
      <NotReached answer={now} />
      {cluster && nodes && (
        <Card title={clusterWords.nodes} help={clusterWords.nodesHelp} actions={nodes.length > NODES_SHOWN && <a href={addressOf("map")}>{t.lookAt(t.pages.map)}</a>}>
          <OutOfDate value={isStale || mapError !== undefined}><NodeTable cluster={cluster} nodes={nodes.slice(0, NODES_SHOWN)} hasRegion /></OutOfDate>
        </Card>
      )}
      {lacks.length > 0 && <Card title={words.lacks}><ul className="items">{lacks.map((lack) => <LackItem key={lack.kind} lack={lack} />)}</ul></Card>}
    </Page>
  );
}
