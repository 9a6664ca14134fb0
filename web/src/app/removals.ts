/** Tells the user when a group leaves their list without their doing. */
import { useEffect } from "react";
import { useChat } from "./chat.ts";
import { retract, tell } from "./parts/toasts.tsx";
import { t } from "./preferences.ts";
import { routeNow } from "./route.ts";

export function useRemovals(): void {
  const { client, leaving, departures, changes, names } = useChat();
  // Only the log of an open group says that the user has left on another device.
  useEffect(() => changes.on("entries", ({ group, entries }) => {
    const last = entries.findLast(({ kind, subject, sender }) => (kind === "join" || kind === "leave") && (subject || sender) === names.me);
    if (last?.kind === "join") leaving.delete(group);
    else if (last !== undefined && last.sender === names.me) leaving.add(group);
  }), [changes, leaving, names]);
  useEffect(() => {
    let before = client.conversations.list;
    let [note, count] = ["", 0];
    return client.conversations.on("change", (list) => {
      const listed = new Set(list.map(({ group }) => group));
      const departed = before.filter(({ group, peer }) => !listed.has(group) && peer === undefined);
      for (const { group, name } of departed) departures.update(group, { name });
      for (const group of listed) if (departures.get(group) !== undefined) departures.update(group, { name: undefined });
      // The group on the screen says it in the place of its composer.
      const removed = departed.filter(({ group }) => !leaving.delete(group) && group !== routeNow().group);
      before = list;
      if (removed.length === 0) return;
      count = (retract(note) ? count : 0) + removed.length;
      note = t.removedFrom(removed[0]?.name || t.noName, count - 1);
      tell(note, undefined, t.close);
    });
  }, [client, leaving, departures]);
}
