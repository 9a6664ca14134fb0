/** The friends of the user. */
import { useChat } from "../chat.ts";
import { useEvents } from "../hooks.ts";
import type { Contact, Contacts } from "../sdk.ts";

/** The contacts, again after each change. */
export function useContacts(): Contacts {
  const { contacts } = useChat().client.people;
  useEvents(contacts, "change");
  return contacts;
}

export const useContact = (user: string): Contact => useContacts().get(user);

export const isRequest = ({ relation, blocked }: Contact): boolean => relation === "asks" && !blocked;
