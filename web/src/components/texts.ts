/** The published declarations replace this type with one that lists each key and its type: see `text_types.mjs`. */
export type { OwnTexts as Texts } from "../app/texts/replace.ts";
