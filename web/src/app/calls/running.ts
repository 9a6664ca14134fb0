/** Tells users who are not in a group's call who is in it. */
import { useEffect, useState } from "react";
import { type CallInfo, readCall } from "../../../../client-sdk/web/src/calls/read.ts";
import { useChat, useConversation } from "../chat.ts";
import { useEvents, useLooking } from "../hooks.ts";
import { isolated, useNamesIn } from "../names.ts";
import { type Group, type GroupSettings, isDirect } from "../sdk.ts";
import { words } from "./texts.ts";

/** Polling interval for the participants, because the server does not push who joins and leaves. */
const POLL_MS = 4_000;
const NAMES_SHOWN = 2;

/** The running call of a group. The call's message can show its end before the group's settings do. */
export function callIn(group: Group): GroupSettings["call"] {
  const call = group.knownSettings?.call;
  return call && group.view.get(call.seq)?.call?.endedAt ? undefined : call;
}

export function useCallIn(group: Group): GroupSettings["call"] {
  useEvents(group, "settings");
  useEvents(group.view, "change");
  return callIn(group);
}

/** Polls the state of the call with this `seq`. Undefined until a server has answered, and without a `seq`. */
export function useRunningCall(group: Group, seq: number | undefined): CallInfo | undefined {
  const { client } = useChat();
  const [call, setCall] = useState<CallInfo>();
  const isLooking = useLooking(client);
  useEffect(() => {
    if (seq === undefined) return;
    // The timer retries after a failure.
    const ask = (): void => void readCall(client, group.id).then(setCall, () => {});
    ask();
    const timer = isLooking ? setInterval(ask, POLL_MS) : undefined;
    return () => clearInterval(timer);
  }, [client, group, seq, isLooking]);
  return call?.seq === seq ? call : undefined;
}

/** Describes who is in a call, such as "Call: Ann, Cem and 3 more", or in a direct chat "Ann is calling". */
export function useWhoIsIn(group: Group, call: CallInfo | undefined): string {
  const nameOf = useNamesIn(group);
  const peer = useConversation(group.id)?.peer;
  const { people = [], seats = 0 } = call ?? {};
  const users = [...new Map(people.map(({ user, name }) => [user, name]))];
  const names = users.slice(0, NAMES_SHOWN).map(([user, name]) => isolated(nameOf(user, name)));
  if (isDirect(group.id)) {
    const waits = users.length === 1 && users[0]?.[0] === peer;
    return waits ? words().calls(names.join("")) : words().isRunning;
  }
  const more = users.length - names.length + Math.max(0, seats - people.length);
  return names.length === 0 ? words().isRunning : words().inCall(names, more);
}
