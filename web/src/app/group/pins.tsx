/** The pinned messages of a group, the latest first. */
import { useExcerpts } from "../friends/blocked.tsx";
import { PHONE, useLoaded } from "../hooks.ts";
import { useHost } from "../host.ts";
import { useNamesIn, withBotLabel } from "../names.ts";
import { attempt } from "../parts/attempt.ts";
import { Avatar } from "../parts/avatar.tsx";
import { IconButton } from "../parts/button.tsx";
import { reason, short, t } from "../preferences.ts";
import { Role, type Group } from "../sdk.ts";
import { useActions } from "../timeline/actions.ts";
import { useRole, useSettings } from "./live.ts";
import { useRevision } from "./messages.ts";

export function Pins({ group }: { group: Group }) {
  const { pins = [], direct = false, membersPin = false } = useSettings(group) ?? {};
  const { value, error } = useLoaded(() => group.pinned(), useRevision(group, pins));
  const role = useRole(group);
  const nameOf = useNamesIn(group);
  const excerptOf = useExcerpts(group.id);
  const { go } = useHost();
  const actions = useActions();
  const messages = value?.filter(({ seq }) => pins.includes(seq));
  const unpin = (seq: number): void => attempt(() => group.set({ unpin: seq }));
  const jump = (seq: number): void => {
    if (matchMedia(PHONE).matches) go({ group: group.id });
    actions.jump(seq);
  };
  if (messages === undefined || messages.length === 0) {
    return <p className="panel-help">{error !== undefined ? reason(error) : messages === undefined ? t.loading : t.group.nothingPinned}</p>;
  }
  return (
    <ul className="found pins">
      {messages.map((message) => (
        <li key={message.seq}>
          <button className="found-item" onClick={() => jump(message.seq)}>
            <Avatar id={message.sender} name={nameOf(message.sender, message.nick)} size={32} />
            <span className="two-lines">
              <span className="line"><strong dir="auto">{withBotLabel(message.sender, nameOf(message.sender, message.nick))}</strong><time>{short(message.time)}</time></span>
              <span className="excerpt" dir="auto">{excerptOf(message)}</span>
            </span>
          </button>
          {(direct || role >= (membersPin ? Role.MEMBER : Role.ADMIN)) && <IconButton icon="close" label={t.group.unpinMessage} onClick={() => unpin(message.seq)} />}
        </li>
      ))}
    </ul>
  );
}
