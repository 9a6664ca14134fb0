/** The button that leads from one unread mention of the user to the next. */
import { useRef } from "react";
import { Icon } from "../parts/icon.tsx";
import { badge, type UnreadMention } from "../sdk.ts";
import { useActions } from "./actions.ts";
import { words } from "./texts.ts";

/** The "@" button. `onLeave` marks the mentions on the screen before each jump, for users who press quickly. */
export function NextMention({ mentions, onLeave }: { mentions: readonly UnreadMention[]; onLeave: () => void }) {
  const { jump } = useActions();
  const visited = useRef(0);
  const seqs = [...new Set(mentions.map(({ seq }) => seq))];
  const step = (): void => {
    onLeave();
    visited.current = seqs.find((seq) => seq > visited.current) ?? Math.min(...seqs);
    jump(visited.current);
  };
  return (
    <button type="button" className="next-mention" title={words().nextMention} onClick={step}>
      <Icon name="at" />
      <span className="unseen">{words().nextMention}</span>
      <span className="badge">{badge(seqs.length)}</span>
    </button>
  );
}
