/** Files that are not pictures: their addresses, and downloads. */
import { plain } from "../markup.ts";
import { tellFailure } from "../parts/toasts.tsx";
import { t } from "../preferences.ts";
import { CALL_TEXT, isEncrypted, type Attachment, type Group, type LastLine, type Message } from "../sdk.ts";

/** Downloads a file, under its own name. */
export async function download(group: Group, { object, name }: Attachment): Promise<void> {
  try {
    // Another node may show the file instead: not in this tab.
    Object.assign(document.createElement("a"), { href: await group.media.url(object), download: name, target: "_blank", rel: "noopener" }).click();
  } catch (error) {
    tellFailure(error);
  }
}

/** What clients write for a message without text, for the list of conversations and for older clients. */
const WORDS = /^\[(?:(?:(\d+) )?photos?|(video)|(voice message)|file: (.+))\]$/;

/** The newest line of a conversation, with these words in the user's language. */
export function lineOf(text: string): string {
  if (text === CALL_TEXT) return t.call;
  const found = WORDS.exec(text);
  if (found === null) return plain(text);
  const [, count = "1", video, voice, file] = found;
  return video !== undefined ? t.video : voice !== undefined ? t.voice : file ?? t.photos(Number(count));
}

const DOUBT_SIGN = "⚠ ";

/** The same for a line that may be encrypted. One with a doubtful signature begins with a warning sign. */
export function lastInWords(group: string, { text, unreadable, doubtfulText }: LastLine): string {
  if (unreadable !== undefined) return t.unreadable;
  if (doubtfulText) return DOUBT_SIGN + lineOf(doubtfulText);
  return text === "" && isEncrypted(group) ? t.encryptedMessage : lineOf(text);
}

type Contents = Pick<Message, "text" | "attachments" | "poll" | "packet">;

export const isDoubtful = ({ signer = "current" }: Pick<Message, "signer">): boolean => signer !== "current";

/** Stands before a message with a doubtful signature, where there is no room for the reason. */
export const doubtSign = (message: Pick<Message, "signer">): string => (isDoubtful(message) ? DOUBT_SIGN : "");

/** A message as a line outside of the timeline. One with a doubtful signature begins with a warning sign. */
export function inWords(message: Contents & Pick<Message, "unreadable" | "signer">): string {
  if (message.unreadable !== undefined) return t.unreadable;
  return doubtSign(message) + contentsInWords(message);
}

/** What a message without text contains, in words. */
function contentsInWords({ text, attachments, poll, packet }: Contents): string {
  const [first] = attachments;
  if (text === CALL_TEXT) return t.call;
  if (text === "" && packet !== undefined) return `🧧 ${packet.greeting}`;
  if (text === "" && poll !== undefined) return `📊 ${poll.question}`;
  if (text !== "" || first === undefined) return text;
  if (attachments.every(({ type }) => type.startsWith("image/"))) return t.photos(attachments.length);
  if (first.waveform !== undefined) return t.voice;
  return first.type.startsWith("video/") ? t.video : first.name;
}
