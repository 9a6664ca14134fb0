/** Tells a user why they can no longer write in a group. */
import { useEffect, useState } from "react";
import { useChat } from "../chat.ts";
import { useLoaded } from "../hooks.ts";
import { useHost } from "../host.ts";
import { isolated } from "../names.ts";
import { orLater } from "../or_later.ts";
import { attempt } from "../parts/attempt.ts";
import { Button } from "../parts/button.tsx";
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

/**
 * Delays before a temporary ban is read again: at most `LONGEST_MS`, and `LATE_MS` once the ban has ended by this
 * device's clock.
 */
const [LONGEST_MS, LATE_MS] = [86_400_000, 30_000];

/** Returns this user's ban from a group, until it ends. Stores the group's name on the device, for the header. */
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

/** Replaces the composer when the user is no longer a member, and says why. */
export function Departure({ group }: { group: string }) {
  const { client } = useChat();
  const { go } = useHost();
  const { may } = useRights();
  const ban = useBan(group, true);
  // Suppresses the toasts of requests that now fail because of the ban, which this notice already explains.
  useEffect(() => ban && omit(t.somethingFailed(reason(FolkmootError.of(Code.Banned)))), [ban]);
  // Only a group that the user can enter has a preview.
  const { value: found } = useLoaded(() => client.preview(group), `${group} ${ban === undefined}`);
  const join = () => attempt(() => orLater(client, client.joinBy(group)).then(() => go({ group })));
  return (
    <div className="composer-gone" role="status">
      <p>{ban === undefined ? t.lost : banInWords(ban)}</p>
      {found?.member === false && !found.approval && may("join") && <Button label={t.joinGroup} onClick={join} />}
    </div>
  );
}
