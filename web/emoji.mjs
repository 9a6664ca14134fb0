import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const fileOf = (language, source) => `node_modules/emoji-picker-element-data/${language}/${source}/data.json`;
const read = (file) => JSON.parse(readFileSync(new URL(file, import.meta.url), "utf8"));

/** Writes the names of the emoji in both languages into a folder. Returns the files that it read, for their licenses. */
export function writeEmoji(folder) {
  // In each language, people also type the codes that they know from Slack and GitHub, such as `:thumbsup:`.
  const known = new Map();
  for (const { emoji, shortcodes = [] } of ["iamcal", "github"].flatMap((source) => read(fileOf("en", source)))) {
    for (const code of shortcodes) if (!known.has(code)) known.set(code, emoji);
  }
  const codes = new Map();
  for (const [code, emoji] of known) codes.set(emoji, [...(codes.get(emoji) ?? []), code]);
  return ["en", "zh"].map((language) => {
    const file = fileOf(language, "cldr");
    const all = read(file).map((one) => (
      { ...one, shortcodes: [...(codes.get(one.emoji) ?? []), ...(one.shortcodes ?? []).filter((code) => !known.has(code))] }
    ));
    writeFileSync(join(folder, `emoji-${language}.json`), JSON.stringify(all));
    return file;
  });
}
