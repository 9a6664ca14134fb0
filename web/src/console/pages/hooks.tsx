/** The hooks, and the events that their receivers refuse. */
import type { ReactNode } from "react";
import type { AddedHook, Connections, EventToSkip, NewHook, StuckDelivery } from "../answers.ts";
import { ask, change, path } from "../api.ts";
import { duration, itemsOf, number } from "../format.ts";
import { isSameAddress } from "../hook_address.ts";
import { Paused } from "../parts/adoption.tsx";
import { GroupById } from "../parts/by_id.tsx";
import { Field, NewSecret, textOf } from "../parts/controls.tsx";
import { FormButton } from "../parts/dialog.tsx";
import { Maker } from "../parts/maker.tsx";
import { Card, NodeError, Tag } from "../parts/page.tsx";
import { Picker } from "../parts/picker.tsx";
import { Table } from "../parts/table.tsx";
import { useMay } from "../session.ts";
import { keys } from "../texts/access.ts";
import { connections as words } from "../texts/cluster.ts";
import { t } from "../texts/common.ts";
import { hooks as hookWords } from "../texts/hooks.ts";
import { CALL_COLUMNS, stateOf, TestButton } from "./calls.tsx";

type Hook = Connections["hooks"][number];

/** Maximum number of listed stuck events, because each costs a request for the name of its group. */
const STUCK_SHOWN = 10;

const failure = (state: string, detail: ReactNode) => (
  <>
    <Tag tone="critical">{state}</Tag>
    <small>{detail}</small>
  </>
);

function stateOfHook(hook: Hook) {
  if (hook.state.startsWith("paused"))
    return <Paused name={hook.url} why={hook.state.replace(/^paused:? ?/, "")} request={{ hooks: [hook.hook] }} />;
  if (hook.state !== "on") return failure(words.off, <NodeError error={hook.state.replace(/^off: /, "")} />);
  // The last request says little: a test or another group's event can arrive while an event is stuck.
  if (hook.stuck_groups > 0) return failure(hookWords.stuck, keys.inGroups(hook.stuck_groups));
  return hook.error === null ? stateOf(hook) : failure(words.failing, <NodeError error={hook.error} />);
}

async function addHook(form: FormData) {
  const minutes = textOf(form, "unread_after");
  const hook: NewHook = {
    url: textOf(form, "url"),
    kinds: itemsOf(textOf(form, "kinds")),
    groups: form.getAll("groups").map(String),
    unread_after_seconds: minutes === "" ? null : Number(minutes) * 60,
  };
  // An earlier attempt may have added the hook although its answer was lost.
  if (!form.has("consent")) {
    const { hooks } = await ask<Connections>("/connections");
    const twin = hooks.findLast(({ url }) => isSameAddress(url, hook.url));
    if (twin !== undefined) throw new Error(`${hookWords.sameAddress(twin.hook)} ${t.tickToGoOn}`);
  }
  const { secret } = await change<AddedHook>("/hooks", hook);
  return secret === null ? words.hookAdded : <NewSecret about={words.hookSecret} value={secret} />;
}

function GroupOfEvent({ id }: { id: string }) {
  if (/^[ge]/.test(id)) return <GroupById id={id} />;
  return id.startsWith("s") ? hookWords.ofPerson : t.directChat;
}

function StuckEvents({ hook: { hook, stuck, stuck_groups: all } }: { hook: Hook }) {
  const shown = stuck.slice(0, STUCK_SHOWN);
  const skip = ({ group, seq }: StuckDelivery) => (
    <FormButton
      label={hookWords.skip}
      look="risky"
      title={hookWords.skipTitle(seq, hook)}
      help={hookWords.skipHelp}
      submit={() =>
        change(path`/hooks/${hook}/skip`, { group, seq } satisfies EventToSkip).then(() => hookWords.skipped)
      }
    >
      <p>
        <GroupOfEvent id={group} />
      </p>
    </FormButton>
  );
  return (
    <Card title={hookWords.stuckTitle(hook)} help={hookWords.stuckHelp}>
      <Table
        rows={shown}
        keyOf={({ group, seq }) => `${group} ${seq}`}
        empty={hookWords.onlyForOwners}
        columns={[
          { title: t.group, cell: ({ group }) => <GroupOfEvent id={group} /> },
          { title: hookWords.event, kind: "number", cell: ({ seq }) => seq },
          { title: hookWords.attempts, kind: "number", cell: ({ attempts }) => number(attempts) },
          { title: words.waiting, kind: "number", cell: ({ waiting }) => number(waiting) },
          { title: t.lastError, kind: "address", cell: ({ error }) => <NodeError error={error} /> },
          useMay()("operate_cluster") && { title: t.actions, kind: "buttons", cell: skip },
        ]}
      />
      {shown.length > 0 && all > shown.length && <p className="quiet">{hookWords.moreGroups(all - shown.length)}</p>}
    </Card>
  );
}

function about({ hook, url, kinds, groups, made_by: maker, direct_chats: getsDirectChats }: Hook) {
  return (
    <>
      {hookWords.name(hook)}
      <small>{url}</small>
      <small>{[kinds.join(", "), groups.length > 0 && keys.inGroups(groups.length)].filter(Boolean).join(" · ")}</small>
      <Maker id={maker} />
      {getsDirectChats && <Tag>{words.getsDirectChats}</Tag>}
    </>
  );
}

export function Hooks({ hooks }: Pick<Connections, "hooks">) {
  const mayOperate = useMay()("operate_cluster");
  const add = mayOperate && (
    <FormButton label={words.addHook} submit={addHook}>
      <Field label={t.address} name="url" type="url" placeholder="https://" required />
      <Field label={words.kinds} help={words.kindsHelp} name="kinds" />
      <Picker of="group" label={keys.groups} help={keys.groupsHelp} name="groups" multiple />
      <Field
        label={words.unreadAfter}
        help={words.unreadAfterHelp}
        name="unread_after"
        type="number"
        min={1}
        max={10_080}
      />
    </FormButton>
  );
  const buttons = ({ hook, url }: Hook) => (
    <>
      <TestButton route={path`/hooks/${hook}/test`} />
      <FormButton
        label={t.remove}
        look="risky"
        title={words.removeHook}
        help={words.removeHookHelp(url)}
        submit={() => change(path`/hooks/${hook}/remove`).then(() => words.hookRemoved)}
      />
    </>
  );
  const list = (
    <Card title={words.hooks} help={words.hooksHelp} actions={add}>
      <Table
        rows={hooks}
        keyOf={(hook) => hook.hook}
        empty={words.noHooks}
        columns={[
          { title: t.name, cell: about },
          { title: t.state, cell: stateOfHook },
          {
            title: words.waiting,
            cell: (hook) => (
              <>
                {number(hook.waiting)}
                {hook.behind_seconds > 0 && <small>{duration(hook.behind_seconds * 1_000)}</small>}
              </>
            ),
          },
          ...CALL_COLUMNS,
          mayOperate && { title: t.actions, kind: "buttons", cell: buttons },
        ]}
      />
    </Card>
  );
  return (
    <>
      {list}
      {hooks
        .filter((hook) => hook.stuck_groups > 0)
        .map((hook) => (
          <StuckEvents key={hook.hook} hook={hook} />
        ))}
    </>
  );
}
