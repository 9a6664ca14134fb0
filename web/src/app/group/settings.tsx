/** The settings of a group. Admins change what the group is about, and the owner who may do what. */
import { useEffect, useState, type FormEvent, type ReactNode } from "react";
import { useChat } from "../chat.ts";
import { ENCRYPTED_MEMBERS_MOST } from "../encryption/limits.ts";
import { words as encryptionWords } from "../encryption/texts.ts";
import { attempt } from "../parts/attempt.ts";
import { Avatar } from "../parts/avatar.tsx";
import { Button } from "../parts/button.tsx";
import { Confirm, copy, tell, tellFailure } from "../parts/popover.tsx";
import { Switch } from "../parts/switch.tsx";
import { useAction } from "../parts/work.tsx";
import { PictureChoice } from "../people/picture.tsx";
import { t } from "../preferences.ts";
import { isEncrypted, Role, type Group, type GroupSettings, type Rules, type SettingsChange } from "../sdk.ts";
import { useTyped } from "../typed.ts";
import { WebhooksAndBots } from "./bots.tsx";
import { PeriodChoice } from "./expiry.tsx";
import { useRole, useSettings } from "./live.ts";
import { Moderation } from "./moderation.tsx";

const MINUTE = 60_000;
const DAY = 24 * 60 * MINUTE;
/** In characters. The servers allow more. */
const NAME_MOST = 64;
const TOPIC_MOST = 250;
const ANNOUNCEMENT_MOST = 4_000;
const MEMBERS_MOST = 1_000_000;

export function GroupSettingsForm({ group, title }: { group: Group; title: string }) {
  const settings = useSettings(group);
  const role = useRole(group);
  const [asks, setAsks] = useState(false);
  const hasCalls = useChat().client.welcome?.calls === true;
  if (settings === undefined) return <p className="panel-help">{t.loading}</p>;
  const set = async (change: SettingsChange): Promise<boolean> => {
    try {
      await group.set(change);
      return true;
    } catch (error) {
      tellFailure(error);
      return false;
    }
  };
  const isAdmin = role >= Role.ADMIN && !settings.dissolved;
  const isOwner = role === Role.OWNER && !settings.dissolved;
  const dissolve = (): void => attempt(() => group.moderation.dissolve());
  return (
    <div className="group-settings">
      {settings.dissolved ? <p className="quiet">{t.group.dissolved}</p> : !isAdmin && <p className="quiet">{t.group.onlyAdmins}</p>}
      {settings.frozen && <p className="notice">{t.frozen}</p>}
      <GroupPicture group={group} title={title} settings={settings} isAdmin={isAdmin} set={set} />
      <About group={group} settings={settings} isAdmin={isAdmin} set={set} />
      {isAdmin && <Moderation group={group} slowMode={settings.slowMode} />}
      {isAdmin && !isEncrypted(group.id) && <WebhooksAndBots group={group} />}
      {!isEncrypted(group.id) && <LiveRoom settings={settings} isAdmin={isAdmin} set={set} />}
      {isAdmin && !isOwner && <p className="quiet">{t.group.onlyOwner}</p>}
      <WhoMay hasCalls={hasCalls} settings={settings} most={isEncrypted(group.id) ? ENCRYPTED_MEMBERS_MOST : MEMBERS_MOST} isOwner={isOwner} set={set} />
      <PeriodChoice group={group} />
      <button className="group-id" onClick={() => void copy(group.id)} title={t.copyId}><span>{t.groupIdLabel}</span><code>{group.id}</code></button>
      {isOwner && <button className="button is-quiet is-bad" onClick={() => setAsks(true)}>{t.group.dissolve}</button>}
      {asks && <Confirm title={t.group.dissolveSure(title)} help={t.group.dissolveHelp} action={t.group.dissolve} onClose={() => setAsks(false)} onConfirm={dissolve} />}
    </div>
  );
}

interface Part {
  readonly settings: GroupSettings;
  /** Returns whether it worked. */
  readonly set: (change: SettingsChange) => Promise<boolean>;
}

function GroupPicture({ group, title, settings: { picture }, isAdmin, set }: Part & { group: Group; title: string; isAdmin: boolean }) {
  const { hasFiles } = useChat();
  const change = async (file: File | null): Promise<boolean> => set({ picture: file && await group.media.upload(file, { isGroupPicture: true }).done });
  return (
    <div className="group-picture">
      <Avatar id={group.id} name={title} size={72} group picture={picture} />
      {isAdmin && hasFiles && <PictureChoice hasPicture={picture !== undefined} isGroup onChange={change} />}
    </div>
  );
}

type Texts = Pick<GroupSettings, "name" | "topic" | "announcement">;

/** Name, topic and announcement. What others change meanwhile shows, except in fields that the user has edited. */
function About({ group, settings, isAdmin, set }: Part & { group: Group; isAdmin: boolean }) {
  const [edited, setEdited] = useTyped<Partial<Texts>>(`about ${group.id}`, {});
  /** The settings from which the user began to edit. */
  const [since, setSince] = useTyped<GroupSettings | undefined>(`about since ${group.id}`, undefined);
  const { isBusy, submit } = useAction();
  const shown = { ...settings, ...edited };
  const write = (field: keyof Texts) => (event: { target: { value: string } }): void => {
    setSince(since ?? settings);
    setEdited({ ...edited, [field]: event.target.value });
  };
  const isChanged = (["name", "topic", "announcement"] as const).some((field) => shown[field].trim() !== settings[field].trim());
  const save = async (): Promise<void> => {
    const { name, topic, announcement } = edited;
    const isSaved = await set({ name: name?.trim(), topic: topic?.trim(), announcement: announcement?.trim(), since });
    if (!isSaved) return;
    setEdited(undefined);
    setSince(undefined);
    tell(t.saved);
  };
  const readOnly = !isAdmin;
  return (
    <form className="form" onSubmit={submit(save)}>
      <label>{t.groupName}<input className="field" value={shown.name} maxLength={NAME_MOST} dir="auto" readOnly={readOnly} onChange={write("name")} /></label>
      {isEncrypted(group.id) ? <small className="quiet">{encryptionWords().lacks}</small> : (
        <>
          <label>{t.group.topic}<input className="field" value={shown.topic} maxLength={TOPIC_MOST} dir="auto" readOnly={readOnly} placeholder={readOnly ? "–" : t.group.topicHelp} onChange={write("topic")} /></label>
          <label>
            {t.group.announcement}
            <textarea className="field" rows={4} value={shown.announcement} maxLength={ANNOUNCEMENT_MOST} dir="auto" readOnly={readOnly} placeholder={readOnly ? "–" : t.group.announcementHelp} onChange={write("announcement")} />
          </label>
        </>
      )}
      {isAdmin && <button className="button" disabled={!isChanged || isBusy || shown.name.trim() === ""}>{t.save}</button>}
    </form>
  );
}

/** Members see whether others can read what they write. */
function LiveRoom({ settings: { open, watchable = false, membersSendValues = false }, isAdmin, set }: Part & { isAdmin: boolean }) {
  const { watchableHelp, watchableNeedsOpen, valuesHelp } = t.group;
  return (
    <section>
      <Switch
        name="watchable" label={t.group.watchable} help={open ? watchableHelp : `${watchableHelp} ${watchableNeedsOpen}`}
        isOn={watchable} disabled={!isAdmin} onChange={(isOn) => void set({ watchable: isOn })}
      />
      {isAdmin && (
        <Switch name="membersSendValues" label={t.group.membersSendValues} help={valuesHelp} isOn={membersSendValues} onChange={(isOn) => void set({ membersSendValues: isOn })} />
      )}
    </section>
  );
}

function WhoMay({ settings, most, isOwner, hasCalls, set }: Part & { most: number; isOwner: boolean; hasCalls: boolean }) {
  const { rules, open, memberCap, members } = settings;
  const ruled = (change: Partial<Rules>): void => void set({ rules: { ...rules, ...change } });
  const choice = <const T,>(label: string, now: T, values: readonly (readonly [T, string])[], choose: (value: T) => void, help?: ReactNode) => (
    <div className="question">
      <span>{label}</span>
      <div className="choices" role="radiogroup" aria-label={label}>
        {values.map(([value, text]) => (
          <button key={text} type="button" role="radio" aria-checked={value === now} disabled={!isOwner} onClick={() => value !== now && choose(value)}>{text}</button>
        ))}
      </div>
      {help}
    </div>
  );
  const time = (label: string, now: number, choose: (within: number) => void) => {
    const known = [0, 15 * MINUTE, 2 * DAY];
    const textOf = (within: number): string => (within === 0 ? t.group.always : within < DAY ? t.group.minutes(Math.round(within / MINUTE)) : t.group.days(Math.round(within / DAY)));
    return (
      <label className="question">
        {label}
        <select className="field" value={now} disabled={!isOwner} onChange={(event) => choose(Number(event.target.value))}>
          {(known.includes(now) ? known : [...known, now]).map((within) => <option key={within} value={within}>{textOf(within)}</option>)}
        </select>
      </label>
    );
  };
  return (
    <section>
      {choice(t.group.whoPosts, rules.adminsPost, [[false, t.group.everybody], [true, t.group.admins]], (adminsPost) => ruled({ adminsPost }), rules.adminsPost && <small className="quiet">{t.group.channelHelp}</small>)}
      {choice(t.group.whoJoins, open, [[true, t.group.withId], [false, t.group.added]], (isOpen) => void set({ open: isOpen }))}
      {choice(t.group.whoAdds, rules.membersAdd, [[true, t.group.everybody], [false, t.group.admins]], (membersAdd) => ruled({ membersAdd }))}
      {choice(t.group.whoPins, settings.membersPin === true, [[true, t.group.everybody], [false, t.group.admins]], (membersPin) => void set({ membersPin }))}
      {hasCalls && choice(t.group.whoCalls, settings.callers ?? "everybody", [["everybody", t.group.everybody], ["admins", t.group.admins], ["nobody", t.group.nobody]], (callers) => void set({ callers }))}
      {isOwner && settings.threadsApart === false && (
        <div className="question">
          <Button label={t.group.countThreadsApart} look="quiet" onClick={() => void set({ threadsApart: true })} />
          <small className="quiet">{t.group.threadsApartHelp}</small>
        </div>
      )}
      {time(t.group.editFor, rules.editWithin, (editWithin) => ruled({ editWithin }))}
      {time(t.group.deleteFor, rules.recallWithin, (recallWithin) => ruled({ recallWithin }))}
      <MemberCap key={memberCap} now={memberCap} most={most} members={members} isOwner={isOwner} onSet={(cap) => set({ memberCap: cap })} />
    </section>
  );
}

function MemberCap({ now, most, members, isOwner, onSet }: { now: number; most: number; members: number; isOwner: boolean; onSet: (cap: number) => Promise<boolean> }) {
  const [text, setText] = useState(String(now));
  useEffect(() => setText(String(now)), [now]);
  const cap = Number(text);
  const isValid = Number.isInteger(cap) && cap >= 1 && cap <= most;
  const save = (event: FormEvent): void => {
    event.preventDefault();
    void onSet(cap);
  };
  return (
    <form className="question" onSubmit={save}>
      <label>
        {t.group.memberCap}
        <input className="field" type="number" min={1} max={most} value={text} readOnly={!isOwner} onChange={(event) => setText(event.target.value)} />
      </label>
      {isValid && cap < members && <small className="quiet">{t.group.capBelow(members)}</small>}
      {isOwner && cap !== now && <button className="button" disabled={!isValid}>{t.save}</button>}
    </form>
  );
}
