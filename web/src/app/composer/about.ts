/** The message that the user answers or edits. */
import { useCallback, useEffect, useState } from "react";
import { useChat } from "../chat.ts";
import { useEvents } from "../hooks.ts";
import type { Group, Message } from "../sdk.ts";
import { draftKey, NO_EDIT } from "./drafts.ts";

/** What the user writes about: an answer to a message, or the new text of one. */
export type About = { readonly kind: "reply" | "edit"; readonly message: Message; readonly isRestored?: boolean };

/** What the user writes about in a group or thread. It is the same when the user comes back. */
export function useAbout(group: Group, thread?: number): [About | undefined, (about: About | undefined) => void] {
  const { client, drafts } = useChat();
  useEvents(client, "state");
  const key = draftKey(group, thread);
  const [about, show] = useState<About>();
  const isOnline = client.state === "online";
  useEffect(() => {
    const restore = async (): Promise<void> => {
      const kept = drafts.get(key)?.about;
      if (kept === undefined) return;
      await group.restored;
      const message = group.view.get(kept.seq) ?? (await group.message(kept.seq));
      if (drafts.get(key)?.about?.seq !== kept.seq) return;
      if (message === undefined || message.recalled) drafts.update(key, { ...NO_EDIT, about: undefined });
      else show((now) => now ?? { kind: kept.kind, message, isRestored: true });
    };
    restore().catch(() => {}); // the next connection repeats it
  }, [drafts, group, key, isOnline]);
  const setAbout = useCallback((changed: About | undefined) => {
    drafts.update(key, { ...NO_EDIT, about: changed && { kind: changed.kind, seq: changed.message.seq } });
    show(changed);
  }, [drafts, key]);
  return [about, setAbout];
}
