/** What happened in a group, in one line: joins, departures, new roles. */
import { memo } from "react";
import { changeInWords } from "../group/events.ts";
import { ENDLESS_MS, isDirect } from "../group/muted.ts";
import { isLarge } from "../group/size.ts";
import { lengthInWords } from "../group/slow.ts";
import { isolated, useNames, useNamesIn } from "../names.ts";
import { Icon } from "../parts/icon.tsx";
import { clock, dayAndTime, isSameDay, t } from "../preferences.ts";
import { Role, type Entry, type Group, type Message, type Notice } from "../sdk.ts";

const SHOWN = 3;

export const EventsRow = memo(function EventsRow({ group, messages }: { group: Group; messages: readonly Message[] }) {
  const shown = messages.length > SHOWN + 1 ? messages.slice(0, SHOWN) : messages;
  const more = messages.length - shown.length;
  return (
    <div className="event" tabIndex={-1} data-seq={messages[0]?.seq} data-last={messages.at(-1)?.seq}>
      {shown.map((message, at) => <span key={message.seq}>{at > 0 && " · "}<EventText group={group} message={message} /></span>)}
      {more > 0 && <span> · {t.events.more(more)}</span>}
    </div>
  );
});

/** A line that only this user sees. */
export function NoticeRow({ group, notice: { text, sender, bot = "" } }: { group: Group; notice: Notice }) {
  const nameOf = useNamesIn(group);
  return (
    <div className="event is-private" tabIndex={-1}>
      <Icon name="eyeOff" size={14} /> {t.onlyYou} · {(sender !== "" || bot !== "") && <>{bot || nameOf(sender)}: </>}<span dir="auto">{text}</span>
    </div>
  );
}

/** What a moderator has done, with its end and its reason. */
function ruling(event: string, { time, text }: Entry, until = Infinity): string {
  const withEnd = until > time + ENDLESS_MS ? event : t.events.until(event, isSameDay(until, time) ? clock(until) : dayAndTime(until));
  return text === "" ? withEnd : t.events.because(withEnd, isolated(text));
}

export function EventText({ group, message: { entry, nick } }: { group: Group; message: Message }) {
  const subject = entry.subject === "" || entry.subject === entry.sender ? undefined : entry.subject;
  const nameOf = useNamesIn(group);
  const names = useNames();
  const by = isolated(nameOf(entry.sender, nick || (entry.kind === "join" ? entry.text : "")));
  const joinedAs = entry.kind === "join" ? entry.text : "";
  // Only the faces of senders come by themselves, and not all viewers of a large group shall ask for each new member.
  const nameOfSubject = (user: string): string => (joinedAs !== "" && isLarge(group) ? names.shown(user) ?? joinedAs : nameOf(user, joinedAs));
  const who = subject === undefined ? by : isolated(nameOfSubject(subject));
  const { events } = t;
  const isByServer = entry.sender === "" && nick === "";
  switch (entry.kind) {
    case "join": return subject === undefined || entry.sender === "" ? events.join(who) : events.added(who, by);
    case "leave": return subject === undefined || entry.sender === "" ? events.leave(who) : events.removed(who, by);
    case "rename": return events.rename(who, entry.text);
    case "create": return isDirect(group) ? events.createDirect(by) : events.create(by);
    case "role": {
      const named = { [Role.OWNER]: events.owner, [Role.ADMIN]: events.admin, [Role.MEMBER]: events.member, [Role.READ_ONLY]: events.readOnly }[entry.role ?? 0];
      return named?.(who, isByServer ? undefined : by) ?? (isByServer ? events.newRole(who) : events.role(who, by));
    }
    case "mute": return (entry.mutedUntil ?? Infinity) > entry.time ? ruling(events.mute(who, by), entry, entry.mutedUntil) : events.unmute(who, by);
    case "ban": return ruling(events.ban(who, by), entry, entry.bannedUntil);
    case "unban": return events.unban(who, by);
    case "profile": return entry.settings?.threadsApart ? events.threadsApart(by) : changeInWords(by, entry.settings);
    case "dissolve": return isByServer ? events.dissolved : events.dissolve(by);
    case "slow": return ruling(entry.slowMode ? events.slow(by, lengthInWords(entry.slowMode)) : events.slowEnded(by), entry);
    default: return entry.text;
  }
}
