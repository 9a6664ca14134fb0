/** Admins mute or ban somebody and set slow mode, each with a length and a reason, and end bans. */
import { useEffect, useState, type ReactNode } from "react";
import { useChat } from "../chat.ts";
import { hasScreenKeyboard } from "../hooks.ts";
import { useDepartureHelp } from "../invites/ending.ts";
import { useNamesIn } from "../names.ts";
import { Avatar } from "../parts/avatar.tsx";
import { Icon } from "../parts/icon.tsx";
import { Dialog } from "../parts/popover.tsx";
import { Problem, useWork } from "../parts/work.tsx";
import { dayAndTime, reason, t } from "../preferences.ts";
import type { BanPage, Group } from "../sdk.ts";
import { deleteMessages } from "./delete_messages.ts";
import { moderationWords } from "./moderation_texts.ts";
import { ENDLESS_MS } from "./muted.ts";
import { lengthInWords } from "./slow.ts";

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
/** In milliseconds. 0: without an end, or no slow mode. */
const LENGTHS = [10 * MINUTE, HOUR, DAY, 7 * DAY, 30 * DAY, 0];
const INTERVALS = [0, 10_000, 30_000, MINUTE, 5 * MINUTE, 15 * MINUTE, HOUR];
/** In characters: the limit of the servers. */
const REASON_MOST = 300;
/** Pages of members in which one step looks for banned people. */
const PAGES_AT_ONCE = 20;

function Ruling({ title, help, question, lengths, first, zero, action, isHarsh = false, work, onClose, children }: {
  title: string; help: string; question: string; lengths: readonly number[]; first: number;
  /** The words for the length 0. */
  zero: string;
  action: string; isHarsh?: boolean; work: (ms: number, why: string) => Promise<unknown>; onClose: () => void; children?: ReactNode;
}) {
  const words = moderationWords();
  const [length, setLength] = useState(first);
  const [why, setWhy] = useState("");
  const { isBusy, problem, submit } = useWork();
  return (
    <Dialog title={title} onClose={onClose} focusField={!hasScreenKeyboard()}>
      <form className="form" onSubmit={submit(() => work(length, why.trim()).then(onClose))}>
        <p className="quiet">{help}</p>
        <label>
          {question}
          <select className="field" value={length} onChange={(event) => setLength(Number(event.target.value))}>
            {[...new Set([...lengths, first])].map((ms) => <option key={ms} value={ms}>{ms === 0 ? zero : lengthInWords(ms)}</option>)}
          </select>
        </label>
        <label>
          {words.reason}
          <input className="field" dir="auto" value={why} maxLength={REASON_MOST} onChange={(event) => setWhy(event.target.value)} />
          <small>{words.reasonHelp}</small>
        </label>
        {children}
        <Problem text={problem} />
        <button className={isHarsh ? "button is-danger" : "button"} disabled={isBusy}>{action}</button>
      </form>
    </Dialog>
  );
}

export function MuteOrBan({ group, user, name, kind, onClose }: { group: Group; user: string; name: string; kind: "mute" | "ban"; onClose: () => void }) {
  const words = moderationWords();
  const chat = useChat();
  const [deletes, setDeletes] = useState(false);
  const banHelp = useDepartureHelp(group, user, words.banHelp) ?? words.banHelp;
  const common = { question: words.howLong, lengths: LENGTHS, zero: words.endless, onClose };
  const after = (ms: number): Date => new Date(Date.now() + ms);
  // The ban comes first, so that no message arrives behind the deletion.
  const ban = async (ms: number, why: string): Promise<void> => {
    await group.moderation.ban(user, ms === 0 ? undefined : after(ms), why);
    if (deletes) deleteMessages(chat, group.id, user, name, DAY);
  };
  return kind === "mute" ? (
    <Ruling
      {...common} title={words.muteName(name)} help={words.muteHelp} action={words.muteAction} first={HOUR}
      work={(ms, why) => group.moderation.mute(user, after(ms || 10 * ENDLESS_MS), why)}
    />
  ) : (
    <Ruling {...common} title={words.banName(name)} help={banHelp} action={words.banAction} first={DAY} isHarsh work={ban}>
      <label className="check">
        <input type="checkbox" checked={deletes} onChange={(event) => setDeletes(event.target.checked)} />
        <span>{words.alsoDelete}<small>{words.alsoDeleteHelp}</small></span>
      </label>
    </Ruling>
  );
}

/** The part of the group's settings. */
export function Moderation({ group, slowMode }: { group: Group; slowMode: number }) {
  const words = moderationWords();
  const [open, setOpen] = useState<"slow" | "bans">();
  const close = (): void => setOpen(undefined);
  return (
    <section className="moderation">
      <h3>{words.title}</h3>
      <div>
        <button className="menu-item" onClick={() => setOpen("slow")}>
          <Icon name="slow" /><span className="grow">{words.slow}</span><span className="quiet">{slowMode === 0 ? words.off : lengthInWords(slowMode)}</span>
        </button>
        <button className="menu-item" onClick={() => setOpen("bans")}><Icon name="block" />{words.banned}</button>
      </div>
      {open === "slow" && (
        <Ruling
          title={words.slow} help={words.slowHelp} question={words.between} lengths={INTERVALS} first={slowMode || 30_000} zero={words.off}
          action={t.save} work={(ms, why) => group.moderation.setSlowMode(ms, why)} onClose={close}
        />
      )}
      {open === "bans" && <Dialog title={words.banned} onClose={close}><Bans group={group} /></Dialog>}
    </section>
  );
}

function Bans({ group }: { group: Group }) {
  const words = moderationWords();
  const nameOf = useNamesIn(group);
  const [found, setFound] = useState<BanPage>({ bans: [], next: undefined });
  const { isBusy, problem, run } = useWork(reason, true);
  const load = (): void => run(async () => {
    let page = found.next;
    for (let pages = 0; pages < PAGES_AT_ONCE; pages++) {
      const { bans, next } = await group.moderation.bans(page);
      setFound((now) => ({ bans: [...now.bans, ...bans], next }));
      if ((page = next) === undefined) return;
    }
  });
  useEffect(load, [group]);
  const unban = (user: string): void => run(async () => {
    await group.moderation.unban(user);
    setFound((now) => ({ ...now, bans: now.bans.filter((ban) => ban.user !== user) }));
  });
  return (
    <>
      <ul className="people">
        {found.bans.map(({ user, nick, until }) => (
          <li key={user} className="person">
            <Avatar id={user} name={nameOf(user, nick)} size={36} />
            <span className="two-lines">
              <span className="grow" dir="auto">{nameOf(user, nick)}</span>
              <small className="quiet">{until === undefined ? words.endless : words.until(dayAndTime(until))}</small>
            </span>
            <button className="link-button" disabled={isBusy} onClick={() => unban(user)}>{words.unban}</button>
          </li>
        ))}
      </ul>
      {problem !== undefined ? <Problem text={problem} />
        : found.bans.length === 0 && (isBusy || found.next === undefined) && <p className="quiet" role="status">{isBusy ? t.loading : words.nobodyBanned}</p>}
      {found.next !== undefined && <button className="button is-quiet" disabled={isBusy} onClick={load}>{t.more}</button>}
    </>
  );
}
