/** The other systems that the cluster works with: providers, push services, the check, hooks, bots and keys. */
import type { Connections } from "../answers.ts";
import { path, useAnswer } from "../api.ts";
import { number, UNKNOWN } from "../format.ts";
import { Paused, PausedScriptKeys, UnconfirmedSettings } from "../parts/adoption.tsx";
import { ActionButton } from "../parts/controls.tsx";
import { Card, Loaded, NotReached, Page, Tag, When } from "../parts/page.tsx";
import { Table } from "../parts/table.tsx";
import { addressOf } from "../route.ts";
import { useMay, useSession } from "../session.ts";
import { connections as words } from "../texts/cluster.ts";
import { t } from "../texts/common.ts";
import { filters } from "../texts/filters.ts";
import { CALL_COLUMNS, stateOf, TestButton, testPush } from "./calls.tsx";
import { Hooks } from "./hooks.tsx";

function lastGroups({ last_groups: last }: Connections["providers"][number]) {
  if (last === null) return UNKNOWN;
  const groups = last.groups?.map((group, at) => <small key={at}><code>{group}</code></small>) ?? <small>{words.noGroupsSent}</small>;
  return <><When time={last.at_ms} /> {!last.allowed && <Tag tone="critical">{words.turnedAway}</Tag>}{last.groups?.length === 0 ? <small>{t.none}</small> : groups}</>;
}

function Providers({ providers }: Pick<Connections, "providers">) {
  return (
    <Card title={words.providers} help={words.providersHelp}>
      <Table rows={providers} keyOf={(provider) => provider.name} empty={t.none} columns={[
        { title: t.name, cell: (provider) => <>{provider.name}<small>{provider.issuer}</small></> },
        { title: t.state, cell: stateOf },
        ...CALL_COLUMNS,
        { title: words.lastGroups, cell: lastGroups },
      ]} />
    </Card>
  );
}

function CheckCalls({ check }: { check: NonNullable<Connections["check"]> }) {
  return (
    <Card title={filters.check} help={`${filters.onFailure}: ${filters.failures[check.on_failure]}`} actions={useMay()("operate_cluster") && <TestButton route="/check/test" />}>
      <Table rows={[check]} keyOf={({ url }) => url} empty="" columns={[
        { title: t.address, cell: ({ url }) => url },
        { title: t.state, cell: (row) => (row.paused === null ? stateOf(row) : <Paused name={row.url} why={row.paused} request={{ check: true }} />) },
        ...CALL_COLUMNS,
        { title: filters.unanswered, kind: "number", cell: ({ unanswered }) => number(unanswered) },
      ]} />
    </Card>
  );
}

export function ConnectionsPage() {
  const [may, user] = [useMay(), useSession()?.user];
  const answer = useAnswer<Connections>("/connections");
  return (
    <Page title={t.pages.connections} help={words.help}>
      <Loaded answer={answer}>
        {(connections) => (
          <>
            <NotReached answer={connections} />
            {connections.unconfirmed_settings !== undefined && <UnconfirmedSettings names={connections.unconfirmed_settings} />}
            {connections.providers.length > 0 && <Providers providers={connections.providers} />}
            <Card title={words.push} help={words.pushHelp} actions={may("manage_people") && user != null && <ActionButton act={() => testPush(user)}>{words.testMe}</ActionButton>}>
              <Table rows={connections.push} keyOf={(push) => push.service} empty={t.none} columns={[
                { title: words.service, cell: (push) => t.pushServices[push.service] },
                { title: t.state, cell: (push) => (push.set_up ? stateOf(push) : <span className="quiet">{words.notSetUp}</span>) },
                ...CALL_COLUMNS,
              ]} />
              {connections.push_waiting > 0 && <p className="quiet">{words.pushWaiting(connections.push_waiting)}</p>}
            </Card>
            {connections.check && <CheckCalls check={connections.check} />}
            <Hooks hooks={connections.hooks} />
            <Card title={words.bots}>
              <Table rows={connections.bots} keyOf={(bot) => bot.name} empty={words.noBots} columns={[
                { title: t.name, cell: (bot) => <>{bot.name}<small>{bot.url}</small></> },
                { title: t.state, cell: (bot) => (bot.paused === null ? stateOf(bot) : <Paused name={bot.name} why={bot.paused} request={{ bots: [bot.name] }} />) },
                ...CALL_COLUMNS,
                may("operate_cluster") && { title: t.actions, kind: "buttons", cell: (bot) => <TestButton route={path`/bots/${bot.name}/test`} /> },
              ]} />
            </Card>
            <Card title={words.keys} actions={may("manage_access") && <a className="button is-quiet" href={addressOf("rules")}>{words.manageKeys}</a>}>
              <Table rows={connections.keys} keyOf={(key) => key.name} empty={words.noKeys} columns={[
                { title: t.name, cell: (key) => <>{key.name}<small>{key.scopes.join(", ")}</small></> },
                { title: t.state, cell: (key) => (key.paused === null ? stateOf(key) : <Paused name={key.name} why={key.paused} request={{ keys: [key.name] }} />) },
                ...CALL_COLUMNS,
              ]} />
            </Card>
            <PausedScriptKeys />
          </>
        )}
      </Loaded>
    </Page>
  );
}
