/** Makes the answer of a node safe for a sealed call. This module does no I/O. */
import { protocolError } from "../errors.ts";

const DIRECTION = /^a=(sendonly|recvonly|sendrecv|inactive)/i;

/** The lines of the session, and of each track. As in browsers, only a line feed ends a line. */
const sectionsOf = (sdp: string): string[][] => sdp.split(/\r?\n(?=m=)/).map((section) => section.split(/\r?\n/));

/**
 * Chromium decodes each stream that arrives in a place for a voice, also if the answer names another one or calls the
 * place unused. So that no transform depends on a node's word, this removes the names, and throws unless each such place
 * is in use. Pictures keep their names: a place shows no other stream.
 */
export function safeAnswer(offer: string, answer: string): string {
  const [asked, given] = [sectionsOf(offer), sectionsOf(answer)];
  if (given.length !== asked.length || /\r(?!\n)|\0/.test(answer))
    throw protocolError("its answer does not suit the offer of the call");
  const safe = given.flatMap((lines, at) => {
    const isVoice = asked[at]?.[0]?.startsWith("m=audio ") && asked[at].includes("a=recvonly");
    if (!isVoice) return lines;
    if (lines.filter((line) => DIRECTION.test(line)).join() !== "a=sendonly")
      throw protocolError("its answer does not use each place for a voice");
    return lines.filter((line) => !/^a=ssrc/i.test(line));
  });
  return safe.join("\r\n");
}
