/** Tells a user why they can no longer write in a group. */
import { useEffect, useState } from "react";
import { useChat } from "../chat.ts";
import { useLoaded } from "../hooks.ts";
import { useHost } from "../host.ts";
import { isolated } from "../names.ts";
import { orLater } from "../or_later.ts";
import { attempt } from "../parts/attempt.ts";
import { omit } from "../parts/toasts.tsx";
import { dayAndTime, reason, t } from "../preferences.ts";
import { useRights } from "../rights.ts";
import { Code, FolkmootError } from "../sdk.ts";
import { type Ban, readBan } from "../sdk_extras.ts";
import { words } from "./texts.ts";

export function banInWords({ reason: why, until }: Ban): string {
  const w = words();
  const ban = until === undefined ? w.banned : w.bannedUntil(dayAndTime(until));
  return why === "" ? ban : `${ban} ${w.banReason(isolated(why))}`;
}

/** The longest pause between two reads of a ban with an end, and that after the end on this device's clock. */
const [LONGEST_MS, LATE_MS] = [86_400_000, 30_000];

/** The ban of this user from a group, until it ends. The device keeps the group's name for the head. */
export function useBan(group: string, isAsked: boolean): Ban | undefined {
  const { client, departures } = useChat();
  const [turn, setTurn] = useState(0);
  const { value: ban } = useLoaded(
    async () => (isAsked ? readBan(client, group) : undefined),
    `${group} ${isAsked} ${turn}`,
  );
  useEffect(() => {
    if (ban?.until === undefined) return;
    const left = ban.until - Date.now();
    const timer = setTimeout(() => setTurn((last) => last + 1), left > 0 ? Math.min(left + 1000, LONGEST_MS) : LATE_MS);
    return () => clearTimeout(timer);
  }, [ban]);
  useEffect(() => ban && departures.update(group, { name: ban.name }), [departures, group, ban]);
  return ban;
}

/** Stands in the place of the composer. */
export function Departure({ group }: { group: string }) {
  const { client } = useChat();
  const { go } = useHost();
  const { may } = useRights();
  const ban = useBan(group, true);
  // Each request in the group now fails for the reason that stands here.
  useEffect(() => ban && omit(t.somethingFailed(reason(FolkmootError.of(Code.Banned)))), [ban]);
  // Only a group that the user can enter has a preview.
  const { value: found } = useLoaded(() => client.preview(group), `${group} ${ban === undefined}`);
  const join = () => attempt(() => orLater(client, client.joinBy(group)).then(() => go({ group })));
  return (
    <div className="composer-gone" role="status">
      <p>{ban === undefined ? t.lost : banInWords(ban)}</p>
      {found?.member === false && !found.approval && may("join") && (
        <button type="button" className="button" onClick={join}>
          {t.joinGroup}
        </button>
      )}
    </div>
  );
}
