/** Makes a node's SDP answer safe for an encrypted call. This module does no I/O. */
import { protocolError } from "../errors.ts";

const DIRECTION = /^a=(sendonly|recvonly|sendrecv|inactive)/i;

/**
 * Splits an SDP into sections of lines: one for the session, and one for each track. As in browsers, only a line feed
 * ends a line.
 */
const sectionsOf = (sdp: string): string[][] => sdp.split(/\r?\n(?=m=)/).map((section) => section.split(/\r?\n/));

/**
 * Removes the stream ids (`a=ssrc`) from the answer's sections for incoming audio, and throws unless each of these
 * sections is in use. Chromium decodes every stream that arrives for such a section, even if the answer names another
 * stream or marks the section as unused, and decryption must not depend on what a node claims. Video sections keep
 * their ids, because they show no other stream.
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
