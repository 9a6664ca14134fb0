/** Free space and growth of each disk, and the largest groups. */
import type { ClusterStorage, NodeStorage } from "../answers.ts";
import { useAnswer } from "../api.ts";
import { bytes, date, number, UNKNOWN } from "../format.ts";
import { Chart } from "../parts/chart.tsx";
import { GroupLink } from "../parts/names.tsx";
import { Card, Facts, Loaded, NotReached, Page, Tag } from "../parts/page.tsx";
import { Table } from "../parts/table.tsx";
import { addressOf } from "../route.ts";
import { cluster, storage as words } from "../texts/cluster.ts";
import { t } from "../texts/common.ts";

const WEEK_MS = 7 * 86_400_000;

function DiskCard({ disk, steps }: { disk: NodeStorage; steps: ClusterStorage }) {
  const { free_bytes: free, disk_bytes: all, growth_bytes_per_day: growth, full_ms: full } = disk;
  const isShort = free !== null && free <= disk.reserve_bytes;
  const tone = isShort ? "critical" : full !== null && full < steps.end_ms + WEEK_MS ? "warning" : "good";
  return (
    <Card
      title={<a href={addressOf("nodes", disk.node)}>{disk.name}</a>} help={words.free(bytes(free), bytes(all))}
      actions={tone !== "good" && <Tag tone={tone}>{isShort ? words.short : words.fullSoon}</Tag>}
    >
      {free !== null && all !== null && <div className={`meter is-${tone}`} aria-hidden="true"><span style={{ width: `${(1 - free / all) * 100}%` }} /></div>}
      <Facts facts={[
        [words.store, bytes(disk.store_bytes)],
        [words.growth, growth === null ? words.measuring : bytes(growth)],
        [words.full, full !== null ? date(full) : growth === null ? UNKNOWN : words.notGrowing],
      ]} />
      <div><small className="quiet">{cluster.diskFree}</small><Chart day={disk.free_day} steps={steps} format={bytes} /></div>
    </Card>
  );
}

export function StoragePage() {
  const answer = useAnswer<ClusterStorage>("/storage");
  return (
    <Page title={t.pages.storage} help={words.help}>
      <Loaded answer={answer}>
        {(disks) => (
          <>
            <NotReached answer={disks} />
            <div className="tiles is-wide">{disks.nodes.map((disk) => <DiskCard key={disk.node} disk={disk} steps={disks} />)}</div>
            <Card title={words.largest}>
              <Table rows={disks.largest_groups} keyOf={(group) => group.id} empty={words.noGroups} columns={[
                { title: t.group, cell: (group) => <GroupLink group={group} /> },
                { title: t.home, cell: (group) => group.home },
                { title: words.entries, kind: "number", cell: (group) => number(group.entries) },
                { title: t.size, kind: "number", cell: (group) => bytes(group.bytes) },
              ]} />
            </Card>
          </>
        )}
      </Loaded>
    </Page>
  );
}
