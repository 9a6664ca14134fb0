/** Tells the user when a group leaves their list without their doing. */
import { useEffect } from "react";
import { useChat } from "./chat.ts";
import { tell } from "./parts/popover.tsx";
import { t } from "./preferences.ts";

/** Notes at once: they cover a part of the page. */
const NOTES_MOST = 3;

export function useRemovals(): void {
  const { client, leaving, departures } = useChat();
  useEffect(() => {
    let before = client.conversations.list;
    return client.conversations.on("change", (list) => {
      const listed = new Set(list.map(({ group }) => group));
      const departed = before.filter(({ group, peer }) => !listed.has(group) && peer === undefined);
      for (const { group, name } of departed) departures.update(group, { name });
      for (const group of listed) if (departures.get(group) !== undefined) departures.update(group, { name: undefined });
      const removed = departed.filter(({ group }) => !leaving.delete(group));
      before = list;
      for (const { name } of removed.slice(0, NOTES_MOST)) tell(t.removedFrom(name || t.noName), undefined, t.close);
    });
  }, [client, leaving, departures]);
}
