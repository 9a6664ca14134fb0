/** Lets the page of another application replace texts. */

/** Replacement texts by their paths, such as `send` or `composer.marks.bold`. */
export type OwnTexts = Readonly<Record<string, string | ((...values: never[]) => string) | undefined>>;

function replaceAt(usual: unknown, [key, ...below]: readonly string[], own: OwnTexts[string]): unknown {
  if (typeof usual === "object" && usual !== null) {
    return key === undefined ? usual : { ...usual, [key]: replaceAt(Reflect.get(usual, key), below, own) };
  }
  if (key !== undefined) return usual;
  if (typeof own === "string") return typeof usual === "function" ? () => own : own;
  return typeof own === typeof usual ? own : usual;
}

/**
 * Applies the replacements whose paths begin with `prefix` to `table`. A replacement of the wrong type leaves the
 * default text.
 */
export function replaceTexts<Table>(table: Table, own: OwnTexts, prefix = ""): Table {
  let replaced: unknown = table;
  for (const [path, text] of Object.entries(own)) {
    if (path.startsWith(prefix)) replaced = replaceAt(replaced, path.slice(prefix.length).split("."), text);
  }
  return replaced as Table;
}
