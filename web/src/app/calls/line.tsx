/** The line that summarizes a call, both among the messages and in the list of conversations. */
import { type ReactNode, Suspense, useEffect, useState } from "react";
import { readCallSummary } from "../../../../client-sdk/web/src/calls/read.ts";
import { useChat } from "../chat.ts";
import { useEvents, useLooking } from "../hooks.ts";
import { useHost } from "../host.ts";
import { useMe } from "../names.ts";
import { type CallSummary, type Conversation, type Group, isDirect, type LastLine, type Message } from "../sdk.ts";
import { CallIcon } from "./icon.tsx";
import { outcomeOf } from "./outcome.ts";

/**
 * Interval at which a row in the list of conversations polls its call. No server reports the end of a call in a group
 * that is not open.
 */
const POLL_MS = 5_000;
/** Factor by which the polling interval grows each time, except in direct chats, because a group can be huge. */
const POLL_BACKOFF = 1.25;

export function CallLine({ group, message, call }: { group: Group; message: Message; call: CallSummary }) {
  const me = useMe() ?? "";
  const Action = useHost().calls?.Action;
  const reader = {
    isCaller: message.sender === me,
    isDirect: isDirect(group.id),
    wasRung: message.mentions.includes(me),
  };
  const { kind, text } = outcomeOf(call, reader);
  return (
    <div className={`call-line is-${kind}`}>
      <span className="call-line-icon">
        <CallIcon name={call.camera ? "video" : "phone"} />
      </span>
      <span>
        <strong>{text}</strong>
        {Action !== undefined && (kind === "running" || kind === "missed") && (
          <Suspense>
            <Action group={group} camera={call.camera} isRunning={kind === "running"} />
          </Suspense>
        )}
      </span>
    </div>
  );
}

/**
 * Returns the summary of a call. Undefined until a server has answered, and if the message is no call but merely has
 * the same text.
 */
function useSummary(id: string, seq: number): CallSummary | undefined {
  const chat = useChat();
  const { client } = chat;
  const view = chat.openGroups.find((one) => one.id === id)?.view;
  useEvents(view, "change");
  useEvents(client, "state");
  const [read, setRead] = useState<{ call: CallSummary | undefined }>();
  const live = view?.get(seq)?.call;
  const isSettled = read !== undefined && read.call?.endedAt !== 0;
  const asks = useLooking(client) && client.state === "online" && !live?.people && !isSettled;
  useEffect(() => {
    if (!asks) return;
    let timer: ReturnType<typeof setTimeout>;
    const ask = (pause: number): void => {
      timer = setTimeout(() => ask(isDirect(id) ? pause : POLL_BACKOFF * pause), pause);
      readCallSummary(client, id, seq).then(
        (call) => setRead({ call }),
        () => {}, // the timer asks again
      );
    };
    ask(POLL_MS);
    return () => clearTimeout(timer);
  }, [client, id, seq, asks]);
  return live?.people ? live : read?.call;
}

/**
 * Shows a call as the last message in the list of conversations. `fallback` is the line as it would look for any other
 * message.
 */
export function LastCall({
  conversation,
  last,
  fallback,
}: {
  conversation: Conversation;
  last: LastLine;
  fallback?: ReactNode;
}) {
  const me = useMe();
  const call = useSummary(conversation.group, last.seq);
  if (call === undefined) return fallback;
  const reader = {
    isCaller: last.sender === me,
    isDirect: conversation.peer !== undefined,
    wasRung: conversation.mentions > 0,
  };
  const { kind, text } = outcomeOf(call, reader);
  return (
    <span className={`last-call is-${kind}`}>
      <CallIcon name={call.camera ? "video" : "phone"} size={15} />
      {text}
    </span>
  );
}
