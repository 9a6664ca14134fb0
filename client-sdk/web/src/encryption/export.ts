/** Adds a user's own encrypted messages and files to the export of their data. No node can read them. */
import type { ListedGroup } from "../group_lists.ts";
import { isEncrypted } from "../ids.ts";
import { MESSAGES_AT_ONCE } from "../limits.ts";
import type { Media } from "../media.ts";
import type { SearchHit, SearchOptions, SearchPage } from "../search_pages.ts";
import { appendToZip } from "../zip.ts";

interface Client {
  groups(): Promise<readonly ListedGroup[]>;
  search(query: string, options: SearchOptions): Promise<SearchPage>;
  media(group: string): Media;
}

/** Maximum number of characters of a file's name in the archive. File systems allow 255 bytes. */
const NAME_MAX = 50;

/**
 * Returns the user's messages in a conversation, the oldest one first. It uses a search, which for an encrypted
 * conversation reads the whole log on this device.
 */
async function ownMessages(
  client: Client,
  group: string,
  sender: string,
): Promise<{ hits: SearchHit[]; isComplete: boolean }> {
  const hits: SearchHit[] = [];
  let page: SearchPage | undefined;
  do {
    page = await client.search("", { group, sender, limit: MESSAGES_AT_ONCE, page: page?.next }).catch(() => undefined);
    hits.push(...(page?.hits ?? []));
  } while (page?.next !== undefined);
  return { hits: hits.sort((a, b) => a.seq - b.seq), isComplete: page?.isLocal === false };
}

/** Returns the archive with `encrypted/messages.json` added, and with the files that those messages refer to. */
export async function withEncrypted(
  client: Client,
  user: string,
  archive: Blob,
  onSkipped: (group: string) => void,
): Promise<Blob> {
  const added = new Map<string, Blob>();
  const groups = [];
  for (const { group, name } of (await client.groups()).filter(({ group }) => isEncrypted(group))) {
    let { hits, isComplete } = await ownMessages(client, group, user);
    const messages = [];
    for (const { seq, time, text, thread, poll, attachments } of hits) {
      const files = [];
      for (const { object, name } of attachments) {
        const safeName = [...name.replace(/[\p{Cc}/\\:*?"<>|]/gu, "_")].slice(-NAME_MAX).join("");
        const path = `encrypted/files/${added.size + 1}-${safeName.replace(/[. ]+$/, "")}`;
        try {
          added.set(path, (await client.media(group).read(object)) as Blob);
        } catch {
          isComplete = false;
        }
        files.push({ name, file: added.has(path) ? path : null });
      }
      messages.push({ seq, time: new Date(time).toISOString(), text, thread, poll, files });
    }
    if (!isComplete) onSkipped(group);
    groups.push({ id: group, name, complete: isComplete, messages });
  }
  if (groups.length === 0) return archive;
  return appendToZip(archive, added.set("encrypted/messages.json", new Blob([JSON.stringify({ groups }, null, 2)])));
}
