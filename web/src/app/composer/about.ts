/** The message that the user answers or edits. */
import { useCallback, useEffect, useState } from "react";
import { useChat } from "../chat.ts";
import { useEvents } from "../hooks.ts";
import type { Group, Message } from "../sdk.ts";
import { draftKey, turnTo } from "./drafts.ts";

/** What the user writes about: an answer to a message, or the new text of one. */
export type About = { readonly kind: "reply" | "edit"; readonly message: Message; readonly isRestored?: boolean };

/** What the user writes about in a group or thread. It is the same when the user comes back. */
export function useAbout(group: Group, thread?: number): [About | undefined, (about: About | undefined) => void] {
  const { client, drafts } = useChat();
  useEvents(client, "state");
  const key = draftKey(group, thread);
  const [about, show] = useState<About>();
  const isOnline = client.state === "online";
  /** Counts the quotes that have returned after an edit. */
  const [returns, setReturns] = useState(0);
  const setAbout = useCallback((changed: About | undefined) => {
    const change = turnTo(drafts.get(key), changed && { kind: changed.kind, seq: changed.message.seq });
    drafts.update(key, change);
    show(changed);
    if (changed === undefined && change.about !== undefined) setReturns((count) => count + 1);
  }, [drafts, key]);
  useEffect(() => {
    const restore = async (): Promise<void> => {
      const kept = drafts.get(key)?.about;
      if (kept === undefined) return;
      await group.restored;
      const message = group.view.get(kept.seq) ?? (await group.message(kept.seq));
      if (drafts.get(key)?.about?.seq !== kept.seq) return;
      if (message === undefined || message.recalled) setAbout(undefined);
      else show((now) => now ?? { kind: kept.kind, message, isRestored: true });
    };
    restore().catch(() => {}); // the next connection repeats it
  }, [drafts, group, key, isOnline, returns]);
  return [about, setAbout];
}
