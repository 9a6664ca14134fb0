/** The inside of `<Conversation>`: a host for the app's components that keeps the route in memory. */
import { useGroup } from "@folkmoot/react";
import { useCallback, useMemo, useRef, useState } from "react";
import { useChat } from "../app/chat.ts";
import { ConnectionState } from "../app/connection_state.tsx";
import { Conversation } from "../app/conversation.tsx";
import { HostProvider, type Host, type Route } from "../app/host.ts";
import { Boundary } from "../app/parts/boundary.tsx";
import { Notes } from "../app/parts/popover.tsx";
import { t, usePreferences } from "../app/preferences.ts";
import type { Place } from "./frame.tsx";
import type { ConversationProps } from "./props.ts";
import { drawWith } from "./renderers.tsx";

export function Embedded({ root, overlays, group, features, renderers, onOpen, linkAddress }: ConversationProps & Place) {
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
    drawBody: drawWith(renderers ?? {}, root.host),
  }), [root, overlays, go, features, renderers, isElsewhere, t]);
  return (
    <HostProvider value={host}>
      <div key={language} className={`stage${isElsewhere ? " is-elsewhere" : ""}${route.panel === undefined ? "" : " has-panel"}`}>
        <ConnectionState />
        {route.group ? <Boundary key={route.group}><Retained id={route.group} route={route} /></Boundary> : <p className="empty">{t.noneChosen}</p>}
      </div>
      <Notes />
    </HostProvider>
  );
}

/** Keeps the group open as the hooks do. */
function Retained({ id, route }: { id: string; route: Route }) {
  useGroup(id);
  return <Conversation group={useChat().open(id)} route={route} />;
}
