/** Disappearing messages: the period of a conversation, and the timer of the next message. */
import { useState } from "react";
import { attempt } from "../parts/attempt.ts";
import { Button } from "../parts/button.tsx";
import { Confirm, Dialog } from "../parts/popover.tsx";
import { t, translated } from "../preferences.ts";
import { Role, type Group } from "../sdk.ts";
import { useRole, useSettings } from "./live.ts";
import { lengthInWords } from "./slow.ts";

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const TIMERS = [0, 10_000, MINUTE, 10 * MINUTE, HOUR, DAY, 7 * DAY];
const PERIODS = [0, HOUR, DAY, 7 * DAY, 30 * DAY, 90 * DAY, 365 * DAY];

const en = {
  timer: "Your next message disappears after",
  timerHelp: "The time begins when you send it. Others can still copy it before then.",
  off: "Never",
  period: "Keep messages for",
  unlimited: "No limit",
  periodHelp: "Older messages are deleted for everybody. The operator of the server may set other limits.",
  onlyOwner: "Only the owner can change this.",
  sure: (time: string) => `Delete messages after ${time}?`,
  sureHelp: (time: string) => `Messages that are already older than ${time} are deleted now, for everybody. You cannot undo this.`,
  sureAction: "Delete old messages",
  done: "Done",
};

const zh: typeof en = {
  timer: "下一条消息的消失时间",
  timerHelp: "从发送时开始计时。在此之前，其他人仍可复制它。",
  off: "不消失",
  period: "消息保留时间",
  unlimited: "不限",
  periodHelp: "更早的消息会对所有人删除。服务器的运营者可能另有限制。",
  onlyOwner: "只有群主可以修改。",
  sure: (time) => `在 ${time} 后删除消息？`,
  sureHelp: (time) => `已超过 ${time} 的消息会立即对所有人删除，且无法恢复。`,
  sureAction: "删除旧消息",
  done: "完成",
};

const words = (): typeof en => translated("timers", en, zh);

function options(known: readonly number[], now: number, none: string) {
  const all = known.includes(now) ? known : [...known, now];
  return all.map((ms) => <option key={ms} value={ms}>{ms === 0 ? none : lengthInWords(ms)}</option>);
}

/** A shorter period deletes at once, so it asks first. */
export function PeriodChoice({ group }: { group: Group }) {
  const [settings, role] = [useSettings(group), useRole(group)];
  const [asked, setAsked] = useState<number>();
  if (settings === undefined) return null;
  const [text, now] = [words(), settings.keepFor ?? 0];
  const maySet = !settings.dissolved && (settings.direct || role === Role.OWNER);
  const set = (keepFor: number): void => attempt(() => group.set({ keepFor }));
  const choose = (keepFor: number): void => (keepFor > 0 && keepFor < (now || Infinity) ? setAsked(keepFor) : set(keepFor));
  return (
    <>
      <label className="question">
        {text.period}
        <select className="field" name="period" value={now} disabled={!maySet} onChange={(event) => choose(Number(event.target.value))}>
          {options(PERIODS, now, text.unlimited)}
        </select>
        <small className="quiet">{text.periodHelp} {!maySet && text.onlyOwner}</small>
      </label>
      {asked !== undefined && (
        <Confirm
          title={text.sure(lengthInWords(asked))} help={text.sureHelp(lengthInWords(asked))} action={text.sureAction}
          onClose={() => setAsked(undefined)} onConfirm={() => set(asked)}
        />
      )}
    </>
  );
}

export function ExpiryDialog({ group, timer, onTimer, onClose }: { group: Group; timer: number; onTimer: (ms: number) => void; onClose: () => void }) {
  const text = words();
  return (
    <Dialog title={t.disappearing} onClose={onClose}>
      <div className="form">
        <label className="question">
          {text.timer}
          <select className="field" name="timer" value={timer} onChange={(event) => onTimer(Number(event.target.value))}>{options(TIMERS, timer, text.off)}</select>
          <small className="quiet">{text.timerHelp}</small>
        </label>
        <PeriodChoice group={group} />
        <Button label={text.done} onClick={onClose} />
      </div>
    </Dialog>
  );
}
