/** Who is in the call of a group, for those who are not. */
import { useEffect, useState } from "react";
import { type CallInfo, readCall } from "../../../../client-sdk/web/src/calls/read.ts";
import { useChat, useConversation } from "../chat.ts";
import { useEvents, useLooking } from "../hooks.ts";
import { isolated, useNamesIn } from "../names.ts";
import { type Group, type GroupSettings, isDirect } from "../sdk.ts";
import { words } from "./texts.ts";

/** No push says who comes and goes. */
const AGAIN_MS = 4_000;
const NAMED_MOST = 2;

/** The call of a group. Its line can know of the end before the settings do. */
export function callIn(group: Group): GroupSettings["call"] {
  const call = group.knownSettings?.call;
  return call && group.view.get(call.seq)?.call?.endedAt ? undefined : call;
}

export function useCallIn(group: Group): GroupSettings["call"] {
  useEvents(group, "settings");
  useEvents(group.view, "change");
  return callIn(group);
}

/** Undefined until a server has answered, and without a `seq`. */
export function useRunningCall(group: Group, seq: number | undefined): CallInfo | undefined {
  const { client } = useChat();
  const [call, setCall] = useState<CallInfo>();
  const isLooking = useLooking(client);
  useEffect(() => {
    if (seq === undefined) return;
    // The timer repeats what fails.
    const ask = (): void => void readCall(client, group.id).then(setCall, () => {});
    ask();
    const timer = isLooking ? setInterval(ask, AGAIN_MS) : undefined;
    return () => clearInterval(timer);
  }, [client, group, seq, isLooking]);
  return call?.seq === seq ? call : undefined;
}

/** Such as "Call: Ann, Cem and 3 more", or in a direct chat "Ann is calling". */
export function useWhoIsIn(group: Group, call: CallInfo | undefined): string {
  const nameOf = useNamesIn(group);
  const peer = useConversation(group.id)?.peer;
  const { people = [], seats = 0 } = call ?? {};
  const users = [...new Map(people.map(({ user, name }) => [user, name]))];
  const names = users.slice(0, NAMED_MOST).map(([user, name]) => isolated(nameOf(user, name)));
  if (isDirect(group.id)) {
    const waits = users.length === 1 && users[0]?.[0] === peer;
    return waits ? words().calls(names.join("")) : words().isRunning;
  }
  const more = users.length - names.length + Math.max(0, seats - people.length);
  return names.length === 0 ? words().isRunning : words().inCall(names, more);
}
