/** The package's declarations have each key with its type instead: see `text_types.mjs`. */
export type { OwnTexts as Texts } from "../app/texts/replace.ts";
