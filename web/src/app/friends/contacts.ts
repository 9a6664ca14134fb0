/** The friends of the user. */
import { useChat } from "../chat.ts";
import { useEvents } from "../hooks.ts";
import { t } from "../preferences.ts";
import { Code, FolkmootError, type Contact, type Contacts, type Folkmoot } from "../sdk.ts";

/** The contacts, again after each change. */
export function useContacts(): Contacts {
  const { contacts } = useChat().client.people;
  useEvents(contacts, "change");
  return contacts;
}

export const useContact = (user: string): Contact => useContacts().get(user);

export const isRequest = ({ relation, blocked }: Contact): boolean => relation === "asks" && !blocked;

/** Opens the direct chat with a user. */
export async function openDirect(client: Folkmoot, user: string): Promise<string> {
  try {
    return (await client.openDirect(user, { threadsApart: true })).id;
  } catch (error) {
    if (error instanceof FolkmootError && error.code === Code.Forbidden) throw new Error(t.friends.onlyFriends);
    throw error;
  }
}
