/** The inside of `<Conversation>`: a host for the app's components that keeps the route in memory. */
import { useGroup } from "@folkmoot/react";
import { useCallback, useMemo, useRef, useState } from "react";
import { useChat } from "../app/chat.ts";
import { ConnectionState } from "../app/connection_state.tsx";
import { Conversation } from "../app/conversation.tsx";
import { HostProvider, type Host, type Route } from "../app/host.ts";
import { Boundary } from "../app/parts/boundary.tsx";
import { Notes } from "../app/parts/toasts.tsx";
import { t, usePreferences } from "../app/preferences.ts";
import { NewNotices } from "../app/reports/notices.tsx";
import type { OpenOptions } from "../app/sdk.ts";
import type { Place } from "./frame.tsx";
import type { ConversationProps } from "./props.ts";
import { drawWith } from "./renderers.tsx";

/** The same object while its values stay the same: an inline one would render all rows again with the page. */
function useSteady<Table extends object>(table: Table): Table {
  const kept = useRef(table);
  const keys = Object.keys({ ...kept.current, ...table }) as (keyof Table)[];
  if (keys.some((key) => table[key] !== kept.current[key])) kept.current = table;
  return kept.current;
}

export function Embedded({ root, overlays, group, onOpen, linkAddress, watch, stayAtEnd, ...props }: ConversationProps & Place) {
  const features = useSteady(props.features ?? {});
  const renderers = useSteady(props.renderers ?? {});
  const { language } = usePreferences();
  const [route, setRoute] = useState<Route>({ group });
  const callbacks = useRef({ onOpen, linkAddress });
  callbacks.current = { onOpen, linkAddress };
  const go = useCallback((to: Route): void => {
    const { onOpen } = callbacks.current;
    if (to.group !== undefined && to.group !== group && onOpen !== undefined) onOpen(to.group);
    else setRoute({ ...to, group: to.group ?? group });
  }, [group]);
  const isElsewhere = route.group !== group;
  // A new host also brings new texts to the rows in `memo`.
  const host = useMemo<Host>(() => ({
    root, overlays, ownsPage: false, go, back: go, linkAddress: (link) => callbacks.current.linkAddress?.(link) ?? link,
    features: isElsewhere ? { ...features, header: true } : features, // the header has the way back
    drawBody: drawWith(renderers, root.host),
  }), [root, overlays, go, features, renderers, isElsewhere, t]);
  return (
    <HostProvider value={host}>
      <div key={language} className={`stage${isElsewhere ? " is-elsewhere" : ""}${route.panel === undefined ? "" : " has-panel"}`}>
        <ConnectionState />
        {route.group ? <Boundary key={route.group}><Retained id={route.group} route={route} options={isElsewhere ? undefined : { watch, stayAtEnd }} /></Boundary> : <p className="empty">{t.noneChosen}</p>}
      </div>
      {features.reports !== false && <NewNotices key={`notices ${language}`} />}
      <Notes />
    </HostProvider>
  );
}

/** Keeps the group open as the hooks do. */
function Retained({ id, route, options }: { id: string; route: Route; options: OpenOptions | undefined }) {
  useGroup(id, options);
  return <Conversation group={useChat().open(id)} route={route} options={options} />;
}
