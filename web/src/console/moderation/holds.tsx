/** The legal holds, with the people and groups that they cover. */
import type { HoldList } from "../answers.ts";
import { useAnswer } from "../api.ts";
import { date, UNKNOWN } from "../format.ts";
import { Card, Failure } from "../parts/page.tsx";
import { Table } from "../parts/table.tsx";
import { addressOf } from "../route.ts";
import { useMay } from "../session.ts";
import { t } from "../texts/common.ts";
import { erasure as words } from "../texts/erasure.ts";

function links(page: "people" | "groups", ids: readonly string[]) {
  return ids.length === 0 ? (
    UNKNOWN
  ) : (
    <span className="row">
      {ids.map((id) => (
        <a key={id} href={addressOf(page, id)}>
          <code>{id}</code>
        </a>
      ))}
    </span>
  );
}

/** Lists the legal holds, or with `user` only those that name this person. Renders nothing if there are none. */
export function Holds({ user }: { user?: string }) {
  const { value, error } = useAnswer<HoldList>(useMay()("operate_cluster") ? "/holds" : undefined, false);
  const holds = value?.holds.filter(({ users }) => user === undefined || users.includes(user)) ?? [];
  if (holds.length === 0) return <Failure error={error} />;
  return (
    <Card title={words.holds} help={words.holdsHelp}>
      <Table
        rows={holds}
        keyOf={({ hold }) => hold}
        empty=""
        columns={[
          { title: t.name, cell: ({ hold }) => hold },
          user === undefined && { title: t.pages.people, kind: "address", cell: ({ users }) => links("people", users) },
          user === undefined && {
            title: t.pages.groups,
            kind: "address",
            cell: (hold) => (hold.all_groups ? words.allGroups : links("groups", hold.groups)),
          },
          { title: words.begun, cell: (hold) => date(hold.since_ms) },
        ]}
      />
    </Card>
  );
}
