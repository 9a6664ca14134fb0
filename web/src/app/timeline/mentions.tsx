/** The button that leads from one unread mention of the user to the next. */
import { useState } from "react";
import { useChat } from "../chat.ts";
import { Icon } from "../parts/icon.tsx";
import { tell } from "../parts/toasts.tsx";
import { reason, t } from "../preferences.ts";
import { badge, type Group } from "../sdk.ts";
import { readUnreadMentions } from "../sdk_extras.ts";
import { useActions } from "./actions.ts";
import { words } from "./texts.ts";

export function NextMention({ group, count, isHidden }: { group: Group; count: number; isHidden: boolean }) {
  const { client } = useChat();
  const { jump } = useActions();
  // A mention stays unread until the user has also seen the messages before it.
  const [visited, setVisited] = useState<readonly number[]>([]);
  const left = count - visited.filter((seq) => seq > (group.readTo ?? 0)).length;
  const step = async (): Promise<void> => {
    const unread = await readUnreadMentions(client, group.id);
    const next = unread.find((seq) => !visited.includes(seq)) ?? unread[0];
    if (next === undefined) return tell(t.nothingFound);
    setVisited(unread.filter((seq) => seq === next || visited.includes(seq)));
    jump(next);
  };
  if (isHidden || left <= 0) return null;
  const onClick = (): void => void step().catch((error: unknown) => tell(t.somethingFailed(reason(error))));
  return (
    <button type="button" className="next-mention" title={words().nextMention} onClick={onClick}>
      <Icon name="at" />
      <span className="unseen">{words().nextMention}</span>
      <span className="badge">{badge(left)}</span>
    </button>
  );
}
