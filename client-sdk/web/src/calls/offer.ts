/** Shortens the offer of a browser to what a forwarder needs. This module does no I/O. */

const CODEC = /^a=rtpmap:(\d+) (?:opus|VP8)\//i;
const RETRANSMISSION = /^a=fmtp:(\d+) apt=(\d+)/;
const CODEC_ATTRIBUTE = /^a=(?:rtpmap|fmtp|rtcp-fb):(\d+) /;

function withOurCodecs(lines: readonly string[]): string[] {
  const [head = "", ...rest] = lines;
  if (!/^m=(audio|video) /.test(head)) return [...lines];
  const kept = new Set(rest.flatMap((line) => CODEC.exec(line)?.[1] ?? []));
  for (const line of rest) {
    const [, repeats, original = ""] = RETRANSMISSION.exec(line) ?? [];
    if (repeats !== undefined && kept.has(original)) kept.add(repeats);
  }
  const isKept = (line: string): boolean => {
    const codec = CODEC_ATTRIBUTE.exec(line)?.[1];
    return codec === undefined || kept.has(codec);
  };
  // Kind, port and protocol stand before the codecs.
  const words = head.split(" ").filter((word, at) => at < 3 || kept.has(word));
  return [words.join(" "), ...rest.filter(isKept)];
}

/**
 * Removes from an SDP offer the addresses of this device, and all codecs except Opus, VP8 and VP8's retransmissions
 * (RTX). The full offer is too large, and not all WebRTC libraries have `setCodecPreferences`.
 */
export function shortOffer(sdp: string): string {
  const sections = sdp.split(/^(?=m=)/m).map((section) => section.split(/\r?\n/).filter((line) => line !== ""));
  const lines = sections.flatMap(withOurCodecs).filter((line) => !/^a=(candidate:|end-of-candidates)/.test(line));
  return `${lines.join("\r\n")}\r\n`;
}
