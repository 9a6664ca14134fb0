/** Adds people to a group. */
import { useState, type FormEvent } from "react";
import { useChat } from "../chat.ts";
import { isolated } from "../names.ts";
import { IconButton } from "../parts/button.tsx";
import { tell } from "../parts/popover.tsx";
import { reason, t } from "../preferences.ts";
import { Code, FolkmootError, type Folkmoot, type FoundUser, type Group } from "../sdk.ts";
import { meantBy } from "./known.ts";
import { moveInList, PeopleList } from "./list.tsx";
import { useOutsiders } from "./outsiders.ts";
import { words } from "./texts.ts";

/** Tells the user if the person is not in the group afterwards. */
export async function addMember(client: Folkmoot, group: Group, { user, name }: FoundUser): Promise<void> {
  try {
    // `name` can be a remark, which other members must not see.
    const nick = (await client.people.get([user])).get(user) || (client.people.contacts.get(user).remark === name ? "" : name);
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
