/** The Markdown of messages. The parser is a tenth of the app, so it loads after the start; until then, texts stand as written. */
import { useSyncExternalStore } from "react";

type Parser = typeof import("./markup_parser.ts");

let parser: Parser | undefined;
const listeners = new Set<() => void>();

/** Loads the parser. After a failure, the next component that needs it tries again. */
function follow(changed: () => void): () => void {
  if (parser !== undefined) return () => {};
  listeners.add(changed);
  import("./markup_parser.ts").then((loaded) => {
    parser = loaded;
    for (const listener of listeners) listener();
  }, () => {});
  return () => listeners.delete(changed);
}

/** Renders the component again when the parser has arrived. */
export const useParser = (): Parser | undefined => useSyncExternalStore(follow, () => parser);

/** Most texts need no parser. */
export const mayHaveMarkup = (text: string): boolean => /[*_~`\[\]<>#|\\\n&]|^\s*(?:-|\d+\.)|:\/\/|\w\.\S|@\w/.test(text);

/** The text without its markup, for one line. With `isComplete`, all of it, and the addresses of its links. */
export const plain = (text: string, isComplete = false): string =>
  parser !== undefined && mayHaveMarkup(text) ? parser.plain(text, isComplete) : text;

/** The text with `*bold*` as Markdown; undefined while the parser that this needs is missing. */
export const withBoldStars = (text: string, before: string): string | undefined =>
  text.includes("*") ? parser?.starsToBold(text, before) : text;
