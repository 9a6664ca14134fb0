/** Asks the server for the preview of the first link in a text. */
import { Code, FolkmootError, type Folkmoot, type Group, type LinkPreview, type Outgoing } from "../sdk.ts";
import { linksIn } from "./find.ts";

const KEPT_MOST = 20;
/** In characters. A longer text might not fit into a message together with a preview. */
const TEXT_MOST = 10_000;

const asked = new WeakMap<Folkmoot, Map<string, Promise<LinkPreview | undefined>>>();
/** The clients whose servers make no previews. */
const refused = new WeakSet<Folkmoot>();

/** Links into this app need no preview. */
export const linkToPreview = (text: string): string | undefined =>
  (text.length > TEXT_MOST ? undefined : linksIn(text).find((address) => new URL(address).origin !== location.origin));

/** Never rejects: a message does without its preview. */
export async function previewOf(client: Folkmoot, address: string): Promise<LinkPreview | undefined> {
  if (refused.has(client)) return undefined;
  const known = asked.get(client) ?? new Map<string, Promise<LinkPreview | undefined>>();
  asked.set(client, known);
  const answer = known.get(address) ?? client.previewLink(address);
  known.set(address, answer);
  for (const oldest of [...known.keys()].slice(0, -KEPT_MOST)) known.delete(oldest);
  try {
    return await answer;
  } catch (error) {
    known.delete(address);
    if (error instanceof FolkmootError && (error.code === Code.Forbidden || error.code === Code.UnknownRequest)) refused.add(client);
    return undefined;
  }
}

/** The preview of the first link in a text. Never rejects. */
export async function previewIn(client: Folkmoot, text: string): Promise<LinkPreview | undefined> {
  const address = linkToPreview(text);
  return address === undefined ? undefined : previewOf(client, address);
}

/** A message never waits for a page: if the user was faster, an edit adds the preview. */
export async function addPreviewLater(client: Folkmoot, group: Group, outgoing: Outgoing): Promise<void> {
  // The message first: without a connection, it waits for one.
  const seq = await outgoing.done;
  const { text } = outgoing; // only now is it final
  const preview = seq === 0 ? undefined : await previewIn(client, text);
  const message = preview && await group.message(seq);
  if (message !== undefined && message.edited === undefined && !message.recalled) await group.editText(seq, text, { preview });
}
