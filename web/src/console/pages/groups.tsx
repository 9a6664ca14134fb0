import type { FoundGroups, GroupName } from "../answers.ts";
import { number } from "../format.ts";
import { GroupLink } from "../parts/names.tsx";
import { Page, Tag } from "../parts/page.tsx";
import { Pages, SearchBox } from "../parts/search.tsx";
import { Table } from "../parts/table.tsx";
import { addressOf, replaceAddress, withQuery } from "../route.ts";
import { t } from "../texts/common.ts";
import { groups as words, people } from "../texts/people.ts";

export function GroupTag({ group }: { group: GroupName }) {
  if (group.dissolved === true) return <Tag tone="critical">{words.dissolved}</Tag>;
  return group.frozen === true ? <Tag tone="warning">{words.frozen}</Tag> : <Tag>{group.open === true ? words.open : words.closed}</Tag>;
}

export function GroupsPage({ search }: { search: string }) {
  return (
    <Page title={t.pages.groups} help={words.help}>
      <SearchBox label={words.search} search={search} onSearch={(wanted) => replaceAddress(withQuery(addressOf("groups"), { search: wanted }))} />
      <div className="card">
        <Pages<FoundGroups> route="/groups/search" query={{ search }}>
          {({ groups, next }) => (
            <Table rows={groups} keyOf={(group) => group.id} empty={next === null ? words.noneFound : people.notOnThisPage} columns={[
              { title: t.group, cell: (group) => <GroupLink group={group} /> },
              { title: t.state, cell: (group) => <GroupTag group={group} /> },
              { title: t.home, cell: (group) => group.home },
              { title: t.members, kind: "number", cell: (group) => number(group.members) },
            ]} />
          )}
        </Pages>
      </div>
    </Page>
  );
}
