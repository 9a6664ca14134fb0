/** The emoji: their picker and their data, which the app loads only when the user wants one. */
import { Database, Picker } from "emoji-picker-element";
import english from "emoji-picker-element/i18n/en.js";
import chinese from "emoji-picker-element/i18n/zh_CN.js";
import { emojiClosers } from "./emoji_store.ts";

// In this form, the bundlers of other applications find the files and copy them.
const sourceOf = (language: string) => ({
  locale: language,
  dataSource: (language === "zh" ? new URL("./emoji-zh.json", import.meta.url) : new URL("./emoji-en.json", import.meta.url)).href,
});

export function makePicker(language: string, isDark: boolean, picked: (emoji: string) => void): HTMLElement {
  const picker = new Picker({ ...sourceOf(language), i18n: language === "zh" ? chinese : english });
  picker.classList.add(isDark ? "dark" : "light");
  picker.addEventListener("emoji-click", ({ detail }) => detail.unicode !== undefined && picked(detail.unicode));
  return picker;
}

const databases = new Map<string, Database>();
emojiClosers.add(() => {
  for (const database of databases.values()) database.close().catch(() => {});
  databases.clear();
});

function databaseOf(language: string): Database {
  const known = databases.get(language);
  if (known !== undefined) return known;
  const database = new Database(sourceOf(language));
  databases.set(language, database);
  database.ready().catch(() => databases.delete(language)); // one that has failed to load never tries again
  return database;
}

/** The emoji for a code such as `thumbsup`. */
export async function emojiNamed(language: string, code: string): Promise<string | undefined> {
  const found = await databaseOf(language).getEmojiByShortcode(code);
  return found !== null && "unicode" in found ? found.unicode : undefined;
}

/** The emoji with a name like this. The one that has exactly this code comes first. */
export async function findEmoji(language: string, word: string): Promise<readonly { unicode: string; name: string }[]> {
  const found = await databaseOf(language).getEmojiBySearchQuery(word.replaceAll("_", " "));
  const isExact = (one: { shortcodes?: string[] }): number => Number(one.shortcodes?.includes(word.toLowerCase()) === true);
  return found.sort((a, b) => isExact(b) - isExact(a)).flatMap((one) => ("unicode" in one ? [{ unicode: one.unicode, name: one.annotation }] : []));
}
