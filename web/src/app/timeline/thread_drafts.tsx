/** Links back to unsent replies in threads. The links remain when the first message of the thread is deleted. */
import { useCallback, useSyncExternalStore } from "react";
import { useChat } from "../chat.ts";
import { type Draft, draftKey } from "../composer/drafts.ts";
import type { LocalValues } from "../local_values.ts";
import { Icon } from "../parts/icon.tsx";
import { t } from "../preferences.ts";
import type { Group } from "../sdk.ts";
import { useActions } from "./actions.ts";

const textOf = (drafts: LocalValues<Draft>, group: Group, root: number): string =>
  drafts.get(draftKey(group, root))?.text?.trim() ?? "";

/** Returns the texts of a group's thread drafts, keyed by the seq of each thread's first message. */
export function draftsInThreads(drafts: LocalValues<Draft>, group: Group): ReadonlyMap<number, string> {
  const roots = drafts.keys.map((key) => Number(key.split(" ")[1]));
  return new Map(roots.map((root) => [root, textOf(drafts, group, root)] as const).filter(([, text]) => text !== ""));
}

export function ThreadDraft({ group, root }: { group: Group; root: number }) {
  const { drafts } = useChat();
  const { openThread } = useActions();
  const subscribe = useCallback((changed: () => void) => drafts.on("change", changed), [drafts]);
  const hasDraft = useSyncExternalStore(subscribe, () => textOf(drafts, group, root) !== "");
  if (!hasDraft) return null;
  return (
    <button type="button" className="thread-link draft" onClick={() => openThread(root)}>
      <Icon name="edit" size={16} />
      {t.threadDraft}
    </button>
  );
}
