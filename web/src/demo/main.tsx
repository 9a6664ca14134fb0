/** The page of the demo: it reads /demo.json, and shows one group as users in different regions see it. */
import { useEffect, useState, type ReactNode } from "react";
import { createRoot } from "react-dom/client";
import { followPreferences } from "../app/appearance.ts";
import { type Chat } from "../app/chat.ts";
import { openChat } from "../app/open_chat.ts";
import { HostProvider } from "../app/host.ts";
import { Boundary } from "../app/parts/boundary.tsx";
import { Notes } from "../app/parts/toasts.tsx";
import { applyPreferences } from "../app/preferences.ts";
import { wholePage } from "../app/route.ts";
import { Folkmoot } from "../app/sdk.ts";
import { RegionMap } from "./map.tsx";
import { Nearest } from "./nearest.tsx";
import { Pane } from "./pane.tsx";
import { progressByGroup, readSettings, type GroupChoice, type PaneSettings, type Settings } from "./settings.ts";
import { useStandings } from "./standing.ts";

const POLL_MS = 1_000;
const count = (n: number): string => n.toLocaleString("en");

/** The settings, and what is wrong if the demo does not answer. */
function useSettings(): { settings: Settings | undefined; problem: string } {
  const [state, setState] = useState<{ settings: Settings | undefined; problem: string }>({ settings: undefined, problem: "" });
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout>;
    const poll = async (): Promise<void> => {
      try {
        const settings = await readSettings();
        setState({ settings, problem: "" });
      } catch (error) {
        setState((now) => ({ ...now, problem: `The demo does not respond: ${(error as Error).message}. Is it still running?` }));
      }
      timer = setTimeout(() => void poll(), POLL_MS);
    };
    void poll();
    return () => clearTimeout(timer);
  }, []);
  return state;
}

/** Connects one user in each region. They keep nothing: the next demo is another cluster. */
const connect = (panes: readonly PaneSettings[]): readonly Chat[] => panes.map(({ region, ws, token }) => (
  openChat(Folkmoot.connect({ urls: [ws], token, carriers: ["websocket"], client: "folkmoot-demo/0.1.0" }), { subject: `visitor in ${region}`, hasFiles: false })
));

function choices(from: Settings): readonly GroupChoice[] {
  const groups = from.groups ?? [];
  if (groups.some((group) => group.id === from.group)) return groups;
  const home = from.panes.find((pane) => pane.home)?.region;
  return [{ id: from.group, name: from.name, ...(home === undefined ? {} : { home }) }, ...groups];
}

function Demo() {
  const { settings, problem } = useSettings();
  return (
    <>
      {problem !== "" && <p id="notice" className="banner" role="status">{problem}</p>}
      {settings !== undefined && <Regions key={JSON.stringify(settings.panes)} settings={settings} />}
      <Notes />
    </>
  );
}

function Regions({ settings }: { settings: Settings }) {
  const [chosen, setChosen] = useState(settings.group);
  const [panes] = useState(settings.panes); // each poll reads the same ones again
  const [chats] = useState(() => connect(panes));
  useEffect(() => () => chats.forEach((chat) => chat.client.close()), [chats]);
  const groups = choices(settings);
  const { name = "", home } = groups.find((group) => group.id === chosen) ?? {};
  const standings = useStandings(chats, chosen);
  const online = chats.filter((chat) => chat.client.state === "online").length;
  const isForked = standings.some((one) => one.is === "forked");
  const isSame = online === chats.length && standings.every((one) => one.is === "same");
  const regions = panes.map(({ region }, at) => ({ name: region, isHome: region === home, isOnline: chats[at]?.client.state === "online" }));
  const cluster = chats.map((chat) => chat.client.welcome?.cluster).find((one) => one);
  return (
    <>
      <header className="bar">
        <div className="brand">
          <h1>Folkmoot</h1>
          <p className="quiet">{settings.cluster ?? cluster ?? "one group, seen from every region"}</p>
          {settings.nearest !== undefined && <Nearest settings={settings.nearest} />}
          <label className="pick"><span>Group</span>
            <select id="group" className="field" disabled={groups.length < 2} value={chosen} onChange={(event) => setChosen(event.target.value)}>
              {groups.map((group) => <option key={group.id} value={group.id}>{group.home === undefined ? group.name : `${group.name} (home ${group.home})`}</option>)}
            </select>
          </label>
        </div>
        <figure className="map"><RegionMap regions={regions} rtt={settings.rtt ?? []} /></figure>
        <Replay settings={settings}>
          <p id="agreement" className="agreement" data-standing={isForked ? "forked" : isSame ? "same" : "unknown"}>
            {isForked ? "The regions show different histories" : isSame ? "One order: all regions show the same chain" : `${online} of ${chats.length} regions connected`}
          </p>
        </Replay>
      </header>
      <main className="panes" aria-label="The group in each region">
        {panes.map((pane, at) => (
          <Pane
            key={pane.region} settings={pane} index={at} chat={chats[at]!} group={chosen} name={name} isHome={pane.region === home}
            isCut={settings.cut?.includes(pane.region) ?? false} standing={standings[at]?.is ?? "unknown"} behind={standings[at]?.behind ?? 0}
          />
        ))}
      </main>
    </>
  );
}

function Replay({ settings: { replay }, children }: { settings: Settings; children: ReactNode }) {
  const [done, total] = [replay?.done ?? 0, replay?.total ?? 0];
  const groups = progressByGroup(replay);
  return (
    <section className="replay" aria-labelledby="replay-title">
      <div className="replay-head">
        <h2 id="replay-title">Replay</h2>
        <output>{total === 0 ? "nothing to replay" : done >= total ? `done: ${count(total)} lines` : `${count(done)} of ${count(total)} lines · ${Math.floor((done / total) * 100)}%`}</output>
      </div>
      <progress max={Math.max(1, total)} value={done} aria-labelledby="replay-title" />
      {children}
      {groups.length > 0 && (
        <details>
          <summary>By group</summary>
          <ul>
            {groups.map((group) => (
              <li key={group.name}>
                <span>{group.name}</span>
                <progress max={Math.max(1, group.total)} value={group.done} aria-label={`Replay of ${group.name ?? ""}`} />
                <span className="quiet">{count(group.done)} / {count(group.total)}</span>
              </li>
            ))}
          </ul>
        </details>
      )}
    </section>
  );
}

await followPreferences();
await applyPreferences({ language: "en" }); // the texts of this page are English
const place = document.getElementById("root");
if (place !== null) createRoot(place).render(<HostProvider value={wholePage}><Boundary><Demo /></Boundary></HostProvider>);
