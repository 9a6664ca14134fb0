/** Finds a member of a common group, or a person by the name with which they sign in, and sends them a friend request. */
import { useState } from "react";
import { useChat } from "../chat.ts";
import { attempt } from "../parts/attempt.ts";
import { Avatar } from "../parts/avatar.tsx";
import { Icon } from "../parts/icon.tsx";
import { Problem, useWork } from "../parts/work.tsx";
import { meantBy, useKnownPeople } from "../people/known.ts";
import { moveInList, PeopleList } from "../people/list.tsx";
import { words } from "../people/texts.ts";
import { t } from "../preferences.ts";
import type { FoundUser } from "../sdk.ts";
import { AskForm, useWriteTo } from "./actions.tsx";
import { useContact } from "./contacts.ts";

export function FindPerson() {
  const { client, subject } = useChat();
  const [text, setText] = useState("");
  const [found, setFound] = useState<FoundUser>();
  const { isBusy, problem, setProblem, submit } = useWork();
  const wanted = text.trim();
  const fitting = useKnownPeople(text);
  const find = async (): Promise<void> => {
    setFound(undefined);
    if (wanted === subject) throw new Error(t.notYourself);
    setFound(await meantBy(client, wanted, fitting));
  };
  const clear = (): void => {
    setFound(undefined);
    setText("");
  };
  return (
    <section className="find-person" onKeyDown={moveInList}>
      <form className="find-form" onSubmit={submit(find)}>
        <div className="search-box">
          <Icon name="addPerson" size={18} />
          <input
            data-filter value={text} autoCapitalize="none" spellCheck={false} placeholder={t.friends.find} aria-label={t.friends.find}
            onChange={(event) => { setText(event.target.value); setProblem(undefined); setFound(undefined); }}
          />
        </div>
        <button className="button" disabled={wanted === "" || isBusy}>{t.friends.search}</button>
      </form>
      <p className="quiet">{words().findHelp}</p>
      {wanted !== "" && found === undefined && <PeopleList people={fitting} onPick={setFound} />}
      <Problem text={problem} />
      {found !== undefined && <Found key={found.user} person={found} onDone={clear} />}
    </section>
  );
}

function Found({ person: { user, name }, onDone }: { person: FoundUser; onDone: () => void }) {
  const { client } = useChat();
  const { relation, blocked } = useContact(user);
  const write = useWriteTo();
  const state = blocked ? t.friends.isBlocked : relation === "friend" ? t.friends.isFriend : relation === "asked" ? t.friends.isAsked : relation === "asks" ? t.friends.asksYou : "";
  return (
    <div className="found-person" role="status">
      <div className="person">
        <Avatar id={user} name={name} size={48} />
        <span className="two-lines"><strong dir="auto">{name}</strong>{state !== "" && <small className="quiet">{state}</small>}</span>
        {relation === "friend" && <button className="button is-quiet" onClick={() => write(user)}>{t.writeDirect}</button>}
        {relation === "asks" && !blocked && <button className="button" onClick={() => attempt(() => client.people.answer(user, true))}>{t.friends.accept}</button>}
        {blocked && <button className="button is-quiet" onClick={() => attempt(() => client.people.block(user, false))}>{t.friends.unblock}</button>}
      </div>
      {relation === "none" && !blocked && <AskForm user={user} name={name} onDone={onDone} />}
    </div>
  );
}
