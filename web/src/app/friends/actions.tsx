/** What the user can do with another person: become friends, give them another name, or block them. */
import { useState, type FormEvent, type ReactNode } from "react";
import { useChat } from "../chat.ts";
import { useHost } from "../host.ts";
import { useName } from "../names.ts";
import { attempt } from "../parts/attempt.ts";
import { Confirm, Dialog, tell, type MenuItem } from "../parts/popover.tsx";
import { Problem, useWork } from "../parts/work.tsx";
import { reason, t } from "../preferences.ts";
import { Report } from "../reports/report.tsx";
import { useFeatures, useRights } from "../rights.ts";
import { useTyped } from "../typed.ts";
import { useContact } from "./contacts.ts";
import { openDirect } from "./direct.ts";

/** In characters. */
const GREETING_MOST = 200;

type Asked = "ask" | "remark" | "block" | "end" | "report";

/** Returns the commands for a menu, and what is open because of them. */
export function useFriendActions(user: string, name: string): { items: (MenuItem | false)[]; open: (what: Asked) => void; shown: ReactNode } {
  const { client } = useChat();
  const { relation, blocked } = useContact(user);
  const [asked, setAsked] = useState<Asked>();
  const close = (): void => setAsked(undefined);
  const { people } = client;
  const { reachesPeople } = useRights();
  const isOn = useFeatures();
  const items: (MenuItem | false)[] = [
    !blocked && relation === "none" && reachesPeople && { icon: "addPerson", text: t.friends.add, run: () => setAsked("ask") },
    !blocked && relation === "asks" && { icon: "check", text: t.friends.accept, run: () => attempt(() => people.answer(user, true)) },
    relation === "asked" && { icon: "close", text: t.friends.withdraw, run: () => attempt(() => people.answer(user, false)) },
    { icon: "edit", text: t.friends.remark, run: () => setAsked("remark") },
    relation === "friend" && { icon: "leave", text: t.friends.end, run: () => setAsked("end"), danger: true },
    blocked
      ? { icon: "check", text: t.friends.unblock, run: () => attempt(() => people.block(user, false)) }
      : { icon: "block", text: t.friends.block, run: () => setAsked("block"), danger: true },
    isOn("reports") && { icon: "report", text: t.report, run: () => setAsked("report"), danger: true },
  ];
  const shown = asked === "ask" ? <Ask user={user} name={name} onClose={close} />
    : asked === "remark" ? <Remark user={user} onClose={close} />
    : asked === "end" ? <Confirm title={t.friends.endSure(name)} help={t.friends.endHelp} action={t.friends.end} onClose={close} onConfirm={() => attempt(() => people.answer(user, false))} />
    : asked === "block" ? <Confirm title={t.friends.blockSure(name)} help={t.friends.blockHelp} action={t.friends.block} onClose={close} onConfirm={() => attempt(() => people.block(user, true))} />
    : asked === "report" ? <Report target={{ user }} name={name} person={user} onClose={close} />
    : null;
  return { items, open: setAsked, shown };
}

export function useWriteTo(): (user: string) => void {
  const chat = useChat();
  const { go } = useHost();
  return (user) => attempt(async () => go({ group: await openDirect(chat, user) }));
}

/** Sends a friend request with a greeting. */
export function AskForm({ user, name, onDone }: { user: string; name: string; onDone: () => void }) {
  const { client, subject, me } = useChat();
  const own = useName(me) ?? subject;
  const [text, setText] = useTyped(`greeting ${user}`, t.friends.greeting(own));
  const { isBusy, problem, submit } = useWork((error) => t.somethingFailed(reason(error)));
  const send = async (): Promise<void> => {
    const { relation } = await client.people.ask(user, text.trim());
    tell(relation === "friend" ? t.friends.areFriends(name) : t.friends.sent(name));
    setText(undefined);
    onDone();
  };
  return (
    <form className="form" onSubmit={submit(send)}>
      <label>{t.friends.greetingLabel}<input className="field" value={text} maxLength={GREETING_MOST} onChange={(event) => setText(event.target.value)} /></label>
      <Problem text={problem} />
      <button className="button" disabled={isBusy}>{t.friends.send}</button>
    </form>
  );
}

function Ask({ user, name, onClose }: { user: string; name: string; onClose: () => void }) {
  return <Dialog title={t.friends.addName(name)} onClose={onClose}><AskForm user={user} name={name} onDone={onClose} /></Dialog>;
}

function Remark({ user, onClose }: { user: string; onClose: () => void }) {
  const { client } = useChat();
  const [text, setText] = useTyped(`remark ${user}`, useContact(user).remark);
  const save = (event: FormEvent): void => {
    event.preventDefault();
    onClose();
    attempt(async () => {
      await client.people.remark(user, text.trim());
      setText(undefined);
    });
  };
  return (
    <Dialog title={t.friends.remark} onClose={onClose}>
      <form className="form" onSubmit={save}>
        <label>{t.name}<input className="field" value={text} maxLength={64} onChange={(event) => setText(event.target.value)} /></label>
        <p className="quiet">{t.friends.remarkHelp}</p>
        <button className="button">{t.save}</button>
      </form>
    </Dialog>
  );
}
