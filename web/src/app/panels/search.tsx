/** Searches the messages of one conversation. */
import { useState } from "react";
import { PHONE } from "../hooks.ts";
import { useHost } from "../host.ts";
import { t } from "../preferences.ts";
import type { Group } from "../sdk.ts";
import { Hits } from "../search/hits.tsx";
import { useActions } from "../timeline/actions.ts";

export function Search({ group }: { group: Group }) {
  const [text, setText] = useState("");
  const actions = useActions();
  const { go } = useHost();
  const open = (_: string, seq: number): void => {
    // On a phone, the panel covers the conversation.
    if (matchMedia(PHONE).matches) go({ group: group.id }, true);
    actions.jump(seq);
  };
  return (
    <>
      <input className="field" type="search" autoFocus value={text} placeholder={t.search} aria-label={t.searchHere} onChange={(event) => setText(event.target.value)} />
      <div className="found"><Hits text={text} group={group.id} onText={setText} onOpen={open} /></div>
    </>
  );
}
