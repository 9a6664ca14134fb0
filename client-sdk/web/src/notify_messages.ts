/** Reads the messages that a notification is about, without opening their group. */
import type { Folkmoot } from "./client.ts";
import { readEntry } from "./entry.ts";
import type { Messages } from "./gen/folkmoot/v1/client_pb.ts";
import type { GroupInbox } from "./gen/folkmoot/v1/threads_pb.ts";
import { groupIdBytes } from "./ids.ts";
import { messagesOf } from "./messages.ts";
import type { Message } from "./view.ts";

/** Number of latest mentions that are searched for those that edits have added. */
const LATEST_MENTIONS = 20;

async function readGroupInbox(client: Folkmoot, id: string): Promise<GroupInbox | undefined> {
  return (await client.request({ case: "getInbox", value: { groups: [groupIdBytes(id)] } }, "inbox")).groups[0];
}

function readSeqs(client: Folkmoot, id: string, seqs: bigint[]): Promise<Messages> {
  return client.request({ case: "getMessages", value: { group: groupIdBytes(id), seqs } }, "messages");
}

/** The current version of a message. Undefined if it is recalled or deleted, has expired, or the user cannot see it. */
export async function readCurrent(client: Folkmoot, id: string, seq: number): Promise<Message | undefined> {
  const messages = messagesOf(await readSeqs(client, id, [BigInt(seq)]));
  return messages.find((message) => !message.recalled && !client.hides(id, message.seq));
}

/**
 * Reads the newest unread mention outside threads. With `isInThread`, reads the newest unread reply in the followed
 * threads instead, or with `isMention` too, the newest unread mention there.
 */
export async function readNewestUnread(
  client: Folkmoot,
  id: string,
  { isInThread, isMention }: { isInThread: boolean; isMention: boolean },
): Promise<Message | undefined> {
  const { mentions = [], unreadMentions = 0, threads = [] } = (await readGroupInbox(client, id)) ?? {};
  const unread = isInThread
    ? threads.flatMap(({ unread, read, named, last }) =>
        [isMention ? named : last].filter((seq) => unread > 0 && seq > read),
      )
    : mentions.slice(mentions.length - unreadMentions);
  return unread.length === 0 ? undefined : readCurrent(client, id, Math.max(...unread.map(Number)));
}

/**
 * Returns the messages that mention the user `me` only because of an edit made at or after the time `since`. Unread
 * replies in threads are left out, because the list of conversations counts them.
 */
export async function readEditMentions(client: Folkmoot, id: string, me: string, since: number): Promise<Message[]> {
  const { mentions = [], threads = [] } = (await readGroupInbox(client, id)) ?? {};
  const inThreads = threads.flatMap(({ named, read }) => (named > 0 && named <= read ? [named] : []));
  const seqs = [...new Set([...mentions.slice(-LATEST_MENTIONS), ...inThreads.slice(-LATEST_MENTIONS)])];
  if (seqs.length === 0) return [];
  const answer = await readSeqs(client, id, seqs);
  const edits = answer.changes
    .map((sealed) => readEntry(sealed))
    .filter((edit) => edit.header.addsMentions && edit.time >= since && edit.mentions.includes(me));
  return messagesOf(answer)
    .filter(({ seq, recalled }) => !recalled && !client.hides(id, seq))
    .filter(({ entry, edited }) => edits.some(({ seq }) => seq === edited) && !entry.mentions.includes(me));
}
