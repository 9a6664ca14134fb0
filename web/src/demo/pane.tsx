/** One region: a user who is connected there, and what they see of the group. */
import { memo, useMemo, useRef, useState } from "react";
import { ChatProvider, type Chat } from "../app/chat.ts";
import { Composer, type ComposerHandle } from "../app/composer/composer.tsx";
import { Typing } from "../app/conversation.tsx";
import { useEvents } from "../app/hooks.ts";
import { isComposing } from "../app/keys.ts";
import { useMe } from "../app/names.ts";
import { useOpened } from "../app/opened.tsx";
import { Members } from "../app/panels/members.tsx";
import { Thread } from "../app/panels/thread.tsx";
import { Boundary } from "../app/parts/boundary.tsx";
import { IconButton } from "../app/parts/button.tsx";
import { tell } from "../app/parts/popover.tsx";
import { reason, t } from "../app/preferences.ts";
import { useWriters } from "../app/presence.ts";
import { hex, type Group } from "../app/sdk.ts";
import { ActionsProvider } from "../app/timeline/actions.ts";
import { Timeline } from "../app/timeline/timeline.tsx";
import { setCut, type PaneSettings } from "./settings.ts";
import type { Standing } from "./standing.ts";

const STATES = { connecting: "connecting", online: "connected", waiting: "reconnecting", refused: "refused", closed: "closed" };
const count = (n: number | undefined): string => (n === undefined ? "–" : n.toLocaleString("en"));

interface PaneProps {
  settings: PaneSettings;
  index: number;
  chat: Chat;
  /** Id and name of the group. */
  group: string;
  name: string;
  isHome: boolean;
  /** Whether the region is cut off from the others. */
  isCut: boolean;
  standing: Standing["is"];
  behind: number;
}

/** `members`, or the first message of a thread. */
type Beside = "members" | number | undefined;

export function Pane({ settings: { region, node, ws, app }, index, chat, group: id, name, isHome, isCut, standing, behind }: PaneProps) {
  const [beside, setBeside] = useState<Beside>();
  const group = chat.show(id);
  const { client } = chat;
  useEvents(client, "state");
  const host = URL.canParse(ws) ? new URL(ws).host : ws;
  return (
    <section className="pane" id={`pane-${index}`} data-region={region} data-state={client.state} data-standing={standing} data-cut={isCut} aria-labelledby={`pane-${index}-title`}>
      <header className="pane-head">
        <div className="where">
          <h2 id={`pane-${index}-title`}><span className={`swatch color-${index % 8}`} aria-hidden="true" />{region}</h2>
          {isHome && <span className="home" title="This region puts the group's messages in order">home</span>}
          <span className="state" role="status" title={client.error?.message}>{STATES[client.state]}</span>
          <Knife index={index} isCut={isCut} />
        </div>
        <p className="edge quiet">node {node} · {host}{app && <> · <a href={app} target="_blank" rel="noopener">open the app</a></>}</p>
        <Figures group={group} standing={standing} behind={behind} onMembers={() => setBeside(beside === "members" ? undefined : "members")} />
      </header>
      {isCut && <p className="alone" role="status">Cut off from the other regions. Messages to groups with another home are tentative.</p>}
      <ChatProvider value={chat}><Boundary key={id}><Talk group={group} name={name} region={region} beside={beside} onBeside={setBeside} /></Boundary></ChatProvider>
    </section>
  );
}

/** Cuts the region off from the others, or connects it again. */
function Knife({ index, isCut }: { index: number; isCut: boolean }) {
  const [wanted, setWanted] = useState(isCut);
  const isBusy = wanted !== isCut;
  const cut = (): void => {
    setWanted(!isCut);
    setCut(index, !isCut).catch((error: unknown) => {
      setWanted(isCut);
      tell(reason(error));
    });
  };
  return (
    <button type="button" className="knife" disabled={isBusy} onClick={cut} title={isCut ? "Connects this region with the others again" : "Cuts this region off from the others"}>
      {isCut ? "Reconnect" : "Cut off"}
    </button>
  );
}

/** The messages, or what stands in their place. It does not change with the figures above it, which do so in each frame. */
const Talk = memo(function Talk({ group, name, region, beside, onBeside }: {
  group: Group; name: string; region: string; beside: Beside; onBeside: (beside: Beside) => void;
}) {
  const { actions, about, setAbout, lastOwn, timeline, shown } = useOpened(group, onBeside);
  const composer = useRef<ComposerHandle>(null);
  useWriters(group, useMe());
  const title = beside === "members" ? t.members : t.thread;
  const close = (): void => onBeside(undefined);
  return (
    <ActionsProvider value={actions}>
      {beside === undefined ? (
        <div className="conversation">
          <Timeline group={group} handle={timeline} onWrite={() => composer.current?.focus()} isReplay />
          <Typing group={group} />
          <Composer
            ref={composer} group={group} about={about} onAbout={setAbout} lastOwn={lastOwn} placeholder={`Say something in ${region}`}
            onSent={() => timeline.current?.toEnd()}
          />
        </div>
      ) : (
        <aside className="panel" aria-label={`${title} in ${region}`} onKeyDown={(event) => event.key === "Escape" && !isComposing(event) && close()}>
          <header className="panel-head"><h3>{title}</h3><IconButton icon="close" label={t.close} onClick={close} /></header>
          {beside === "members" ? <Members group={group} conversation={undefined} title={name} /> : <Thread key={beside} group={group} root={beside} />}
        </aside>
      )}
      {shown}
    </ActionsProvider>
  );
});

function Figures({ group, standing, behind, onMembers }: { group: Group; standing: Standing["is"]; behind: number; onMembers: () => void }) {
  useEvents(group, "head", "entries", "members", "cursors", "reset");
  const { tip, unread } = group;
  const chain = useMemo(() => (tip === undefined ? "–" : hex(tip.chain.subarray(0, 4))), [tip]);
  return (
    <dl className="figures">
      <div><dt>Head</dt><dd className="seq">{count(tip?.seq)}</dd></div>
      <div>
        <dt>Chain</dt>
        <dd className="chain"><code>{chain}</code><span className="standing">{standing === "forked" ? "different history!" : behind > 0 ? `${count(behind)} behind` : standing === "same" ? "same everywhere" : ""}</span></dd>
      </div>
      <div><dt>Members</dt><dd><button type="button" className="members" title="Show the members" onClick={onMembers}>{count(group.memberCount)}</button></dd></div>
      <div><dt>Unread</dt><dd className={unread > 0 ? "unread is-some" : "unread"}>{group.me === undefined ? "–" : count(unread)}</dd></div>
    </dl>
  );
}
