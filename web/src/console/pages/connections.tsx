/** The other systems that the cluster works with: providers, push services, the check, hooks, bots and keys. */
import type { AddedHook, Connections, NewHook, RecentRequests } from "../answers.ts";
import { change, path, useAnswer } from "../api.ts";
import { duration, itemsOf, number, UNKNOWN } from "../format.ts";
import { Paused, PausedScriptKeys, UnconfirmedSettings } from "../parts/adoption.tsx";
import { ActionButton, Copyable, Field, textOf } from "../parts/controls.tsx";
import { FormButton } from "../parts/dialog.tsx";
import { MakerLink } from "../parts/names.tsx";
import { Card, Loaded, NotReached, Page, Tag, When } from "../parts/page.tsx";
import { Table } from "../parts/table.tsx";
import { addressOf } from "../route.ts";
import { useMay, useSession } from "../session.ts";
import { connections as words } from "../texts/cluster.ts";
import { t } from "../texts/common.ts";
import { filters } from "../texts/filters.ts";
import { CALL_COLUMNS, TestButton, testPush } from "./calls.tsx";

function stateOf(calls: RecentRequests) {
  if (calls.failing === true) return <Tag tone="critical">{words.failing}</Tag>;
  return calls.last_success_ms === null ? <Tag>{words.unused}</Tag> : <Tag tone="good">{words.working}</Tag>;
}

function stateOfHook(hook: Connections["hooks"][number]) {
  if (hook.state === "on") return stateOf(hook);
  if (hook.state.startsWith("paused")) return <Paused name={hook.url} why={hook.state.replace(/^paused:? ?/, "")} request={{ hooks: [hook.hook] }} />;
  return <><Tag tone="critical">{words.off}</Tag><small lang="en">{hook.state.replace(/^off: /, "")}</small></>;
}

async function addHook(form: FormData) {
  const minutes = textOf(form, "unread_after");
  const hook: NewHook = { url: textOf(form, "url"), kinds: itemsOf(textOf(form, "kinds")), unread_after_seconds: minutes === "" ? null : Number(minutes) * 60 };
  const { secret } = await change<AddedHook>("/hooks", hook);
  return secret === null ? words.hookAdded : <><p>{words.hookSecret} {t.shownOnce}</p><Copyable value={secret} /></>;
}

function Hooks({ hooks }: Pick<Connections, "hooks">) {
  const mayOperate = useMay()("operate_cluster");
  const add = mayOperate && (
    <FormButton label={words.addHook} title={words.addHook} submit={addHook}>
      <Field label={t.address} name="url" type="url" placeholder="https://" required />
      <Field label={words.kinds} help={words.kindsHelp} name="kinds" />
      <Field label={words.unreadAfter} help={words.unreadAfterHelp} name="unread_after" type="number" min={1} max={10_080} />
    </FormButton>
  );
  const buttons = ({ hook, url }: Connections["hooks"][number]) => (
    <>
      <TestButton route={path`/hooks/${hook}/test`} />
      <FormButton label={t.remove} look="risky" title={words.removeHook} help={words.removeHookHelp(url)} submit={() => change(path`/hooks/${hook}/remove`).then(() => words.hookRemoved)} />
    </>
  );
  return (
    <Card title={words.hooks} help={words.hooksHelp} actions={add}>
      <Table rows={hooks} keyOf={(hook) => hook.hook} empty={words.noHooks} columns={[
        { title: t.address, cell: (hook) => <>{hook.url}<small>{hook.kinds.join(", ")}</small><MakerLink maker={hook.made_by} />{hook.direct_chats && <Tag>{words.getsDirectChats}</Tag>}</> },
        { title: t.state, cell: stateOfHook },
        { title: words.waiting, cell: (hook) => <>{number(hook.waiting)}{hook.behind_seconds > 0 && <small>{duration(hook.behind_seconds * 1_000)}</small>}</> },
        ...CALL_COLUMNS,
        mayOperate && { title: t.actions, kind: "buttons", cell: buttons },
      ]} />
    </Card>
  );
}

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
