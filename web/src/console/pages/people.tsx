import type { Person, PersonList } from "../answers.ts";
import { UNKNOWN } from "../format.ts";
import { PersonLink } from "../parts/names.tsx";
import { Page, Tag } from "../parts/page.tsx";
import { Pages, SearchBox } from "../parts/search.tsx";
import { Table } from "../parts/table.tsx";
import { addressOf, replaceAddress, withQuery } from "../route.ts";
import { t } from "../texts/common.ts";
import { erasure } from "../texts/erasure.ts";
import { people as words } from "../texts/people.ts";
import { KindTag } from "./team.tsx";

function signsInAs({ sign_in_name, identities: [first] }: Person) {
  if (sign_in_name !== null || first === undefined) return sign_in_name ?? UNKNOWN;
  return <>{first.user_name || first.sub}<small>{words.providerName(first)}</small></>;
}

export function PeoplePage({ search }: { search: string }) {
  return (
    <Page title={t.pages.people} help={words.help}>
      <SearchBox label={words.search} search={search} onSearch={(wanted) => replaceAddress(withQuery(addressOf("people"), { search: wanted }))} />
      <div className="card">
        <Pages<PersonList> route="/people" query={{ search }}>
          {({ people, next }) => (
            <Table rows={people} keyOf={(person) => person.id} empty={next === null ? words.nobody : words.notOnThisPage} columns={[
              { title: words.person, cell: (person) => <span className="row"><PersonLink person={person} />{person.disabled && <Tag tone="critical">{person.erased ? erasure.deletedAccount : words.disabled}</Tag>}<KindTag person={person} /></span> },
              { title: words.signInName, kind: "address", cell: signsInAs },
              { title: words.email, kind: "address", cell: (person) => person.email ?? UNKNOWN },
              { title: t.role, cell: ({ role }) => (role === null ? UNKNOWN : t.roles[role]) },
              { title: t.region, cell: (person) => person.region },
            ]} />
          )}
        </Pages>
      </div>
    </Page>
  );
}
