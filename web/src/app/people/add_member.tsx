/** Adds people to a group. */
import { useState, type FormEvent } from "react";
import { useChat } from "../chat.ts";
import { words as keyWords } from "../encryption/texts.ts";
import { isolated } from "../names.ts";
import { IconButton } from "../parts/button.tsx";
import { tell } from "../parts/popover.tsx";
import { reason, t } from "../preferences.ts";
import { Code, FolkmootError, isEncrypted, type Folkmoot, type FoundUser, type Group } from "../sdk.ts";
import { meantBy } from "./known.ts";
import { moveInList, PeopleList } from "./list.tsx";
import { useOutsiders } from "./outsiders.ts";
import { words } from "./texts.ts";

/** `name` can be a remark, which other members must not see. */
const nickOf = (client: Folkmoot, names: ReadonlyMap<string, string> | undefined, { user, name }: FoundUser): string =>
  names?.get(user) || (client.people.contacts.get(user).remark === name ? "" : name);

/** `addMember` for an encrypted group, whose messages wait until all these people can read. Never rejects. */
export async function addEncrypted(client: Folkmoot, group: string, people: readonly FoundUser[]): Promise<void> {
  try {
    const names = await client.people.get(people.map(({ user }) => user)).catch(() => undefined);
    const newcomers = people.map((person) => ({ user: person.user, nick: nickOf(client, names, person) }));
    for (const { user, isInvited, error } of await (await client.encryption()).add(group, newcomers)) {
      const name = isolated(people.find((one) => one.user === user)?.name ?? "");
      if (error !== undefined) tell(words().notAdded(name, reason(error)));
      else if (isInvited) tell(t.group.invited(name));
    }
  } catch (error) {
    const goesOn = error instanceof FolkmootError && error.temporary && !["no_keys", "key_storage", "not_loaded"].includes(error.name);
    tell(goesOn ? keyWords().addsLater : reason(error), undefined, t.close);
  }
}

/** Tells the user if the person is not in the group afterwards. */
export async function addMember(client: Folkmoot, group: Group, person: FoundUser): Promise<void> {
  if (isEncrypted(group.id)) return addEncrypted(client, group.id, [person]);
  const { user, name } = person;
  try {
    const nick = nickOf(client, await client.people.get([user]), person);
    await group.moderation.add(user, nick).catch(async (error: unknown) => {
      if (!(error instanceof FolkmootError) || error.code !== Code.Forbidden) throw error;
      // Only friends may add this person, but everybody may invite them.
      await group.invites.user(user);
      tell(t.group.invited(isolated(name)));
    });
  } catch (error) {
    tell(words().notAdded(isolated(name), reason(error)));
  }
}

export function AddMember({ group }: { group: Group }) {
  const { client } = useChat();
  const [text, setText] = useState("");
  const [isOpen, setOpen] = useState(false);
  const wanted = text.trim();
  const fitting = useOutsiders(group, text, isOpen || wanted !== "");
  const add = (person: FoundUser): void => {
    setText("");
    setOpen(false);
    void addMember(client, group, person);
  };
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    if (wanted !== "") meantBy(client, wanted, fitting).then(add, (error: unknown) => tell(reason(error)));
  };
  return (
    <form className="add-member" onSubmit={submit} onKeyDown={moveInList}>
      <div className="inline-form">
        <input
          data-filter className="field" value={text} autoCapitalize="none" spellCheck={false} placeholder={t.addMember} aria-label={t.addMember}
          title={words().findHelp} onFocus={() => setOpen(true)} onChange={(event) => setText(event.target.value)}
        />
        <IconButton type="submit" icon="plus" label={t.add} disabled={wanted === ""} />
      </div>
      {(isOpen || wanted !== "") && <PeopleList people={fitting} onPick={add} />}
    </form>
  );
}
