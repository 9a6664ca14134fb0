/** The implementation of `<ConversationList>`. */
import { useChat, useConversations } from "../app/chat.ts";
import { useEvents } from "../app/hooks.ts";
import { HostProvider, type Route } from "../app/host.ts";
import { moveFocus } from "../app/keys.ts";
import { Entries, Entry, isListed } from "../app/list_entries.tsx";
import { useParser } from "../app/markup.ts";
import { reason, t } from "../app/preferences.ts";
import type { Folkmoot } from "../app/sdk.ts";
import type { Place } from "./frame.tsx";
import type { ConversationListProps } from "./props.ts";

function whyEmpty({ state, error, conversations }: Folkmoot): string {
  if (state === "refused") return t.refused(reason(error));
  return conversations.loaded ? t.noConversations : t.connecting;
}

export function List({ root, overlays, selected, onOpen, filter = isListed }: ConversationListProps & Place) {
  const { client } = useChat();
  useEvents(client, "state");
  useParser();
  const shown = useConversations().filter((one) => filter(one));
  const go = ({ group }: Route): void => void (group && onOpen(group));
  return (
    <HostProvider value={{ root, overlays, ownsPage: false, go, back: go, linkAddress: (link) => link }}>
      <nav className="own-list" aria-label={t.conversations}>
        <Entries
          conversations={shown}
          entry={(one) => <Entry conversation={one} isCurrent={one.group === selected} />}
          onKeyDown={(event) => moveFocus(event, [...root.querySelectorAll<HTMLElement>(".entry")])}
        >
          {shown.length === 0 && <p className="empty">{whyEmpty(client)}</p>}
        </Entries>
      </nav>
    </HostProvider>
  );
}
