/** Finds the links in a line of a note, by the rules of messages. */
import { parse } from "../markup_parser.ts";

export interface Link {
  readonly from: number;
  readonly to: number;
  /** A web page or a mail address. */
  readonly href: string;
}

export function linksIn(line: string): Link[] {
  if (!/\S[.:]\S/.test(line)) return [];
  const tokens = parse(line.trimStart()).flatMap(({ children }) => children ?? []);
  const links: Link[] = [];
  // Tokens have no positions, but their texts stand in the line in the same order.
  let position = 0;
  let open: { href: string; from?: number } | undefined;
  for (const token of tokens) {
    if (token.type === "link_open") open = { href: String(token.attrGet("href")) };
    const found = token.content === "" ? -1 : line.indexOf(token.content, position);
    if (found >= 0) position = found + token.content.length;
    if (found >= 0 && open !== undefined) open.from ??= found;
    if (token.type !== "link_close") continue;
    if (open?.from !== undefined) links.push({ from: open.from, to: position, href: open.href });
    open = undefined;
    // The address of `[words](address)` is in no token.
    position += /^[*_~`]*\]\([^)]*\)/.exec(line.slice(position))?.[0].length ?? 0;
  }
  return links;
}
