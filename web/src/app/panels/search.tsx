/** Searches the messages of one conversation. */
import { hasScreenKeyboard, PHONE } from "../hooks.ts";
import { useHost } from "../host.ts";
import { t } from "../preferences.ts";
import type { Group } from "../sdk.ts";
import { Hits } from "../search/hits.tsx";
import type { OpenHit } from "../search/steps.tsx";
import { useActions } from "../timeline/actions.ts";
import { useTyped } from "../typed.ts";

export function Search({ group, onHit }: { group: Group; onHit: (hit: OpenHit) => void }) {
  const [text, setText] = useTyped(`search ${group.id}`, "");
  const actions = useActions();
  const { go } = useHost();
  const open = (_: string, seq: number): void => {
    if (!matchMedia(PHONE).matches) return actions.jump(seq);
    // On a phone, the panel covers the conversation.
    go({ group: group.id });
    onHit({ text, seq });
  };
  return (
    <>
      <input className="field" type="search" autoFocus={text === "" || !hasScreenKeyboard()} onFocus={(event) => event.target.select()} value={text} placeholder={t.search} aria-label={t.searchHere} onChange={(event) => setText(event.target.value)} />
      <div className="found"><Hits text={text} group={group.id} onText={setText} onOpen={open} /></div>
    </>
  );
}
