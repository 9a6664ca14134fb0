// What the marketplace's server asks of the chat. After a failure, you can call each function again.
import type { Chat } from "./chat.ts";

export type User = { sub: string; name: string; data?: object };
export type Listing = { id: number; title: string; seller: string };
export type OldMessage = { id: string; author: string; time_ms: number; text: string };

/** The conversations that are completely migrated. Keep them in your database, so that they outlast a crash. */
export type Migrated = Pick<Set<string>, "has" | "add">;

type Failure = { sub: string; error: { name: string; message: string } };
type Conversation = {
  id: string;
  key: string;
  data: { listing: number; state: string };
  others: { sub: string | null; name: string | null }[];
  last_message: { text: string } | null;
  unread: number;
};
type Page = { conversations: Conversation[]; next: string | null; missing: { regions: string[] } | null };

const userPath = (sub: string) => `users/sub:${encodeURIComponent(sub)}`;

/** Splits items into batches of at most `count`, which stay well below the API's limit of 256 KiB. */
function* batches<Item>(items: Item[], count: number): Generator<Item[]> {
  let [batch, bytes]: [Item[], number] = [[], 0];
  for (const item of items) {
    const size = Buffer.byteLength(JSON.stringify(item));
    if (batch.length === count || (batch.length > 0 && bytes + size > 200_000)) {
      yield batch;
      [batch, bytes] = [[], 0];
    }
    batch.push(item);
    bytes += size;
  }
  if (batch.length > 0) yield batch;
}

/** Creates or updates the users, and returns those that have failed. */
export async function syncUsers(chat: Chat, all: User[]): Promise<Failure[]> {
  const failed: Failure[] = [];
  for (const users of batches(all, 100)) {
    failed.push(...(await chat.api<{ failed: Failure[] }>("PATCH", "users", { users })).failed);
  }
  return failed;
}

/** Finds or creates the conversation of a buyer about a listing, and returns its id. */
export async function openConversation(chat: Chat, listing: Listing, buyer: string): Promise<string> {
  // Somebody who returns after an erasure has the same `sub` but a new id, and so gets a new conversation.
  const idOf = async (sub: string) => (await chat.api<{ id: string }>("GET", userPath(sub))).id;
  const members = await Promise.all([listing.seller, buyer].map(idOf));
  const key = `listing:${listing.id}:${members.join(":")}`;
  const group = { name: listing.title, members, data: { listing: listing.id, state: "open" } };
  return (await chat.api<{ id: string }>("PUT", `group-keys/${key}`, group)).id;
}

/** A page of the user's conversations whose `data` has these fields, the newest first. */
export function inbox(chat: Chat, sub: string, data: object, page?: string): Promise<Page> {
  const query = new URLSearchParams({ limit: "20", data: JSON.stringify(data), ...(page && { page }) });
  return chat.api("GET", `${userPath(sub)}/conversations?${query}`);
}

/** The number for the user's badge. */
export async function unreadTotal(chat: Chat, sub: string): Promise<number> {
  return (await chat.api<{ unread: number }>("GET", `${userPath(sub)}/unread/total?muted=false`)).unread;
}

/** The ids of the seller's conversations about a listing. */
async function conversationsOf(chat: Chat, listing: Listing): Promise<string[]> {
  const ids: string[] = [];
  let page: string | undefined;
  do {
    const { conversations, next, missing } = await inbox(chat, listing.seller, { listing: listing.id }, page);
    if (missing) throw new Error(`try again when these regions are reachable: ${missing.regions}`);
    ids.push(...conversations.map(({ id }) => id));
    page = next ?? undefined;
  } while (page);
  return ids;
}

/** Takes the conversations about a listing out of the open ones. */
export async function markSold(chat: Chat, listing: Listing): Promise<void> {
  const data = { listing: listing.id, state: "sold" };
  for (const id of await conversationsOf(chat, listing)) await chat.api("PATCH", `groups/${id}`, { data });
}

/** Stops `other` from writing in all their conversations with `sub`, or allows it again. */
export async function setBlock(chat: Chat, sub: string, other: string, blocked: boolean): Promise<void> {
  await chat.api(blocked ? "PUT" : "DELETE", `${userPath(sub)}/blocks/sub:${encodeURIComponent(other)}`);
}

/** Copies a conversation from the old system, and returns how many of its messages were new. */
export async function migrate(
  chat: Chat,
  done: Migrated,
  listing: Listing,
  buyer: string,
  old: OldMessage[],
): Promise<number> {
  // The conversation may have been deleted since, and opening it would bring it back.
  const name = `${listing.id}:${buyer}`;
  if (done.has(name)) return 0;
  const path = `groups/${await openConversation(chat, listing, buyer)}/migrated-messages`;
  const oldestFirst = old.toSorted((a, b) => a.time_ms - b.time_ms);
  const all = oldestFirst.map(({ id, author, time_ms, text }) => ({ id, as: `sub:${author}`, time_ms, text }));
  let added = 0;
  for (const messages of batches(all, 500)) {
    const answer = await chat.api<{ messages: { added: boolean }[] }>("POST", path, { messages });
    added += answer.messages.filter((message) => message.added).length;
  }
  done.add(name);
  return added;
}

/** Deletes the seller's conversations about a listing with their messages, permanently. */
export async function deleteListing(chat: Chat, listing: Listing): Promise<void> {
  for (const id of await conversationsOf(chat, listing)) await chat.api("POST", `groups/${id}/delete`);
}

/** Erases a user, but keeps their messages for the other side. Stop signing their tokens first. */
export async function eraseUser(chat: Chat, sub: string): Promise<void> {
  await chat.api("POST", `${userPath(sub)}/anonymize`);
}
