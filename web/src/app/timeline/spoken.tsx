/**
 * Announces other people's new messages, and events such as a mute, to screen readers while a list is open. A streamed
 * message is announced once, when it is complete.
 */
import { useRef } from "react";
import { useExcerpts } from "../friends/blocked.tsx";
import { inWords } from "../media/files.ts";
import { useMe, useSenderNames } from "../names.ts";
import type { Group, Message } from "../sdk.ts";
import { EventText } from "./events.tsx";
import { isInvisible, isText } from "./rows.ts";

/** Number of newest messages that are checked for streamed messages in progress. */
const SCANNED_MESSAGES = 200;

/** The live region for announcements. `isLive` is true once the list has loaded the messages from before it opened. */
export function Spoken({ group, messages, isLive }: { group: Group; messages: readonly Message[]; isLive: boolean }) {
  const me = useMe();
  const senderName = useSenderNames(group);
  const excerptOf = useExcerpts(group.id);
  const state = useRef({ newest: Infinity, writing: [] as number[], spoken: 0 }).current;
  const latest = messages.slice(-SCANNED_MESSAGES);
  const isWriting = ({ streaming }: Message): boolean => streaming === "writing";
  const isNews = (one: Message): boolean => one.seq > state.newest || state.writing.includes(one.seq);
  state.spoken = latest.findLast((one) => isNews(one) && !isWriting(one))?.seq ?? state.spoken;
  state.newest = latest.at(-1)?.seq ?? state.newest;
  state.writing = latest.filter(isWriting).map(({ seq }) => seq);
  const spoken = latest.find(({ seq }) => seq === state.spoken);
  const isHeard = isLive && spoken !== undefined && !isWriting(spoken) && spoken.sender !== me;
  return (
    <div className="unseen" aria-live="polite">
      {isHeard && isText(spoken) && inWords(spoken) !== "" && `${senderName(spoken)}: ${excerptOf(spoken)}`}
      {isHeard && !isText(spoken) && !isInvisible(spoken) && <EventText group={group} message={spoken} />}
    </div>
  );
}
