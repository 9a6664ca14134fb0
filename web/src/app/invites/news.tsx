/** Tells admins that somebody wants to join, and applicants that the admins have turned them down. */
import { useEffect } from "react";
import { useChat } from "../chat.ts";
import { useEvents } from "../hooks.ts";
import { isolated } from "../names.ts";
import { attempt } from "../parts/attempt.ts";
import { retract, tell } from "../parts/toasts.tsx";
import { preferencesNow, t } from "../preferences.ts";
import { routeNow, useRoute } from "../route.ts";
import type { Conversation, JoinRefusal } from "../sdk.ts";
import { words } from "./texts.ts";

const countsOf = (list: readonly Conversation[]) => new Map(list.map((one) => [one.group, one.applicants]));

export function JoinNews() {
  const { client } = useChat();
  useEvents(client, "joinRefusals");
  useEffect(() => {
    let known = countsOf(client.conversations.list);
    return client.conversations.on("change", (list) => {
      for (const { group, name, applicants, muted } of list) {
        const isNews = applicants > (known.get(group) ?? applicants) && !muted && routeNow().group !== group;
        if (isNews && preferencesNow().banners)
          tell(`${isolated(name || t.noName)}: ${t.group.applicants(applicants)}`);
      }
      known = countsOf(list);
    });
  }, [client]);
  // The page of a group or of its link shows the refusal itself.
  const { link, group: shown = link?.split(".")[0] } = useRoute();
  const refusals = client.joinRefusals.filter(({ group }) => group !== shown);
  return refusals.map((refusal) => <Refusal key={refusal.group} refusal={refusal} />);
}

/** Shows a toast until the user dismisses the refusal, on any device. */
function Refusal({ refusal: { group, name } }: { refusal: JoinRefusal }) {
  const { client } = useChat();
  const text = words().turnedDown(isolated(name || t.noName));
  useEffect(() => {
    tell(text, { text: t.close, run: () => attempt(() => client.dismissJoinRefusal(group)) });
    return () => void retract(text);
  }, [client, group, text]);
  return null;
}
