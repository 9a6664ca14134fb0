/** Begins a conversation: with one person, in a new group, or in an existing one. */
import { Suspense, useState, type KeyboardEvent, type ReactNode } from "react";
import { useChat } from "./chat.ts";
import { useEncryptedChoice } from "./encryption/choice.tsx";
import { ENCRYPTED_MEMBERS_MOST } from "./encryption/limits.ts";
import { AskForKeys, LacksKeys } from "./encryption/newcomers.tsx";
import { ownWords } from "./encryption/own_texts.ts";
import { isWithoutKeys, openChosenDirect, openDirect } from "./friends/direct.ts";
import { hasScreenKeyboard } from "./hooks.ts";
import { isComposing } from "./keys.ts";
import { isolated, useMe, useName } from "./names.ts";
import { orLater } from "./or_later.ts";
import { NotesToSelf } from "./own/to_self.tsx";
import { Button } from "./parts/button.tsx";
import { lazyPart } from "./parts/lazy.ts";
import { Dialog, tell } from "./parts/popover.tsx";
import { Problem, useWork } from "./parts/work.tsx";
import { addEncrypted, addMember } from "./people/add_member.tsx";
import { meantBy, useKnownPeople } from "./people/known.ts";
import { moveInList, PeopleList } from "./people/list.tsx";
import { words } from "./people/texts.ts";
import { reason, t } from "./preferences.ts";
import { useRights } from "./rights.ts";
import { go, isGroupId } from "./route.ts";
import type { FoundUser } from "./sdk.ts";
import { FoundGroups } from "./team/found_groups.tsx";
import { words as teamWords } from "./team/texts.ts";

const Nearby = lazyPart(() => import("./nearby/nearby.tsx"), "Nearby");

const LARGE = 100_000;
const USUAL = 500;

export function NewConversation({ onClose }: { onClose: () => void }) {
  const { reachesPeople, may, isOnInTeam } = useRights();
  const allowed = { direct: reachesPeople, group: may("create"), join: may("join"), nearby: may("create") && may("invite") && may("join") && isOnInTeam("nearby") };
  const offered = (["direct", "group", "join", "nearby"] as const).filter((one) => allowed[one]);
  const [chosen, setChosen] = useState(offered[0]);
  // The server can name the user's rights after the dialog has opened.
  const kind = offered.find((one) => one === chosen) ?? offered[0];
  const kinds = { direct: t.newDirect, group: t.newGroup, join: t.joinGroup, nearby: t.nearby };
  const done = (group: string): void => {
    onClose();
    go({ group });
  };
  return (
    <Dialog title={t.newConversation} onClose={onClose} focusField={!hasScreenKeyboard()}>
      <div className="choices" role="tablist">
        {offered.map((one) => (
          <button key={one} role="tab" aria-selected={one === kind} onClick={() => setChosen(one)}>{kinds[one]}</button>
        ))}
      </div>
      {kind === "direct" ? <Direct onDone={done} /> : kind === "group" ? <NewGroup onDone={done} /> : kind === "join" ? <JoinGroup onDone={done} onClose={onClose} />
        : kind === "nearby" && <Suspense><Nearby onDone={done} /></Suspense>}
      {kind === "direct" && may("create") && <NotesToSelf onDone={done} />}
    </Dialog>
  );
}

/** A form that shows why its work failed. */
function Form({ action, isReady, work, dialog, children }: {
  action: string; isReady: boolean; work: () => Promise<void>; children: ReactNode;
  /** The form gets none of its events. */
  dialog?: ReactNode;
}) {
  const { isBusy, problem, submit } = useWork();
  return (
    <>
      <form className="form" onKeyDown={moveInList} onSubmit={submit(work)}>
        {children}
        <Problem text={problem} />
        <button className="button" disabled={!isReady || isBusy}>{action}</button>
      </form>
      {dialog}
    </>
  );
}

function Direct({ onDone }: { onDone: (group: string) => void }) {
  const chat = useChat();
  const { client, subject } = chat;
  const [name, setName] = useState("");
  const wanted = name.trim();
  const fitting = useKnownPeople(name);
  const { hasDirectory } = useRights();
  const choice = useEncryptedChoice("direct");
  const [withoutKeys, setWithoutKeys] = useState<FoundUser>();
  const openWith = async (person: FoundUser): Promise<void> => {
    setWithoutKeys(undefined);
    // A switch that is off by itself is no wish for a normal chat.
    if (!choice.isOn && !choice.isChosen) return onDone(await openDirect(chat, person.user));
    if (!(await choice.prepare())) return;
    await openChosenDirect(client, person.user, choice.isOn).then(onDone, (error: unknown) => (isWithoutKeys(error) ? setWithoutKeys(person) : Promise.reject(error)));
  };
  const open = async (): Promise<void> => {
    if (wanted === subject) throw new Error(t.notYourself);
    await openWith(await meantBy(client, wanted, fitting));
  };
  const fail = (error: unknown): void => tell(reason(error));
  return (
    <Form dialog={choice.dialog} action={t.openChat} isReady={wanted !== ""} work={open}>
      <label>{t.theirName}<input data-filter className="field" value={name} autoCapitalize="none" autoFocus={!hasScreenKeyboard()} onChange={(event) => setName(event.target.value)} /></label>
      {!hasDirectory && <p className="quiet">{words().findHelp}</p>}
      {choice.field}
      {withoutKeys !== undefined && choice.isOn && (
        <>
          <p className="notice" role="alert">{ownWords().hasNoKeys(isolated(withoutKeys.name))}</p>
          <AskForKeys user={withoutKeys.user} onAsked={onDone} />
          <Button label={ownWords().openNormal} look="quiet" onClick={() => void openChosenDirect(client, withoutKeys.user, false).then(onDone, fail)} />
        </>
      )}
      <PeopleList people={fitting} onPick={(person) => void openWith(person).catch(fail)} />
    </Form>
  );
}

/** Lets the user choose the first members. Shows nothing to a user who knows nobody. */
function FirstMembers({ chosen, onChange }: { chosen: ReadonlyMap<string, FoundUser>; onChange: (chosen: ReadonlyMap<string, FoundUser>) => void }) {
  const [text, setText] = useState("");
  const fitting = useKnownPeople(text);
  const w = words();
  const toggle = (person: FoundUser): void => {
    const changed = new Map(chosen);
    if (!changed.delete(person.user)) changed.set(person.user, person);
    onChange(changed);
    setText("");
  };
  const keys = (event: KeyboardEvent): void => {
    if (event.key !== "Enter" || isComposing(event) || text === "") return;
    event.preventDefault(); // it would create the group
    if (fitting[0] !== undefined) toggle(fitting[0]);
  };
  return (fitting.length > 0 || text !== "") && (
    <>
      <label>
        <span>{w.addPeople}{chosen.size > 0 && <span className="quiet"> · {w.chosen(chosen.size)}</span>}</span>
        <input data-filter className="field" value={text} placeholder={w.find} autoCapitalize="none" onKeyDown={keys} onChange={(event) => setText(event.target.value)} />
      </label>
      <PeopleList people={fitting} chosen={chosen} onPick={toggle} />
    </>
  );
}

function useNick(): string {
  const { subject } = useChat();
  return useName(useMe()) ?? subject;
}

function NewGroup({ onDone }: { onDone: (group: string) => void }) {
  const chat = useChat();
  const { client } = chat;
  const nick = useNick();
  const [chosen, setChosen] = useState<ReadonlyMap<string, FoundUser>>(new Map());
  const [name, setName] = useState("");
  const { hasDirectory, may } = useRights();
  const choice = useEncryptedChoice("group");
  const encrypted = choice.isOn;
  const [isOpen, setOpen] = useState(false);
  const [isLarge, setLarge] = useState(false);
  const create = async (): Promise<void> => {
    if (!(await choice.prepare())) return;
    const memberCap = encrypted ? ENCRYPTED_MEMBERS_MOST : isLarge ? LARGE : USUAL;
    const { id } = await client.createGroup({ name: name.trim(), nick, open: isOpen, memberCap, threadsApart: true, encrypted });
    // An encrypted group opens only when its people can read: they would never get an earlier message.
    if (encrypted) await addEncrypted(client, id, [...chosen.values()]);
    onDone(id);
    if (encrypted) return;
    for (const person of chosen.values()) await addMember(client, await chat.ready(id), person);
  };
  return (
    <Form dialog={choice.dialog} action={t.create} isReady={name.trim() !== ""} work={create}>
      <label>{t.groupName}<input className="field" autoFocus value={name} maxLength={64} onChange={(event) => setName(event.target.value)} /></label>
      {may("invite") && <FirstMembers chosen={chosen} onChange={setChosen} />}
      <label className="check"><input type="checkbox" checked={isOpen} onChange={(event) => setOpen(event.target.checked)} />{hasDirectory ? teamWords().openToTeam : t.openGroup}</label>
      <label className="check"><input type="checkbox" checked={isLarge && !encrypted} disabled={encrypted} onChange={(event) => setLarge(event.target.checked)} />{t.largeGroup}</label>
      {choice.field}
      <div className="key-lacks" role="status">{encrypted && [...chosen.values()].map((person) => <LacksKeys key={person.user} person={person} />)}</div>
    </Form>
  );
}

function JoinGroup({ onDone, onClose }: { onDone: (group: string) => void; onClose: () => void }) {
  const { client } = useChat();
  const nick = useNick();
  const [text, setText] = useState("");
  const { hasDirectory } = useRights();
  const id = text.trim().replace(/^.*#\//, "").replace(/\/.*$/, "");
  const join = async (): Promise<void> => {
    if (id.includes(".")) {
      onClose();
      return go({ link: id });
    }
    if (!isGroupId(id)) throw new Error(t.wrongGroupId);
    await orLater(client, client.joinGroup(id, nick));
    onDone(id);
  };
  return (
    <Form action={t.join} isReady={id !== ""} work={join}>
      <FoundGroups text="" onOpen={onDone} />
      {hasDirectory && <Button label={teamWords().browseGroups} look="soft" onClick={() => { onClose(); go({ page: "groups" }); }} />}
      <label>{t.groupId}<input className="field" autoFocus={!hasDirectory} value={text} autoCapitalize="none" spellCheck={false} onChange={(event) => setText(event.target.value)} /></label>
    </Form>
  );
}
