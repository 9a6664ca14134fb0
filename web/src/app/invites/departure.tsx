/** Tells a user why they can no longer write in a group. */
import { useEffect } from "react";
import { useChat } from "../chat.ts";
import { useLoaded } from "../hooks.ts";
import { useHost } from "../host.ts";
import { isolated } from "../names.ts";
import { attempt } from "../parts/attempt.ts";
import { dayAndTime, t } from "../preferences.ts";
import { useRights } from "../rights.ts";
import { type Ban, readBan } from "../sdk_extras.ts";
import { words } from "./texts.ts";

export function banInWords({ reason, until }: Ban): string {
  const w = words();
  const ban = until === undefined ? w.banned : w.bannedUntil(dayAndTime(until));
  return reason === "" ? ban : `${ban} ${w.banReason(isolated(reason))}`;
}

/** The ban of this user from a group. The device keeps the group's name for the head. */
export function useBan(group: string, isAsked: boolean): Ban | undefined {
  const { client, departures } = useChat();
  const { value: ban } = useLoaded(async () => (isAsked ? readBan(client, group) : undefined), `${group} ${isAsked}`);
  useEffect(() => ban && departures.update(group, { name: ban.name }), [departures, group, ban]);
  return ban;
}

/** Stands in the place of the composer. */
export function Departure({ group }: { group: string }) {
  const { client } = useChat();
  const { go } = useHost();
  const { may } = useRights();
  const ban = useBan(group, true);
  // Only a group that the user can enter has a preview.
  const { value: found } = useLoaded(() => client.preview(group), group);
  const join = () => attempt(() => client.joinBy(group).then(() => go({ group })));
  return (
    <div className="composer-gone" role="status">
      <p>{t.lost}</p>
      {ban !== undefined && <p>{banInWords(ban)}</p>}
      {found?.member === false && !found.approval && may("join") && (
        <button type="button" className="button" onClick={join}>
          {t.joinGroup}
        </button>
      )}
    </div>
  );
}
