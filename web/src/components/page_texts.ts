/** A page has one language and one set of texts, to which all its components contribute. */
import { useEffect, useState } from "react";
import { applyPreferences, browserLanguage } from "../app/preferences.ts";
import type { OwnTexts } from "../app/texts/replace.ts";
import type { CommonProps } from "./props.ts";

type Wish = Pick<CommonProps, "language" | "texts">;

/** The language and texts that each component asks for, in the order of mounting. The last one wins. */
const wishes = new Set<Wish>();
let shown: { readonly language?: Wish["language"]; readonly texts: OwnTexts } = { texts: {} };
/** The most recent arguments of each text that is a function, by the text's key. */
const lastValues = new Map<string, never[]>();
let applied = Promise.resolve();

/**
 * Whether `text` equals the text now shown for `key`. Functions are compared by their output, because an inline
 * function is a new object at each render.
 */
function isShown(key: string, text: OwnTexts[string]): boolean {
  const [before, values] = [shown.texts[key], lastValues.get(key)];
  if (typeof text !== "function" || typeof before !== "function") return text === before;
  return values === undefined || text(...values) === before(...values);
}

/** Returns a stable function that calls the newest text function with this key. */
const newestText =
  (key: string) =>
  (...values: never[]): string => {
    lastValues.set(key, values);
    const text = shown.texts[key];
    return typeof text === "function" ? text(...values) : (text ?? "");
  };

/** Applies the language and texts only if they have changed, because that renders all rows of all components again. */
async function applyChanges(): Promise<void> {
  const language = [...wishes].findLast((wish) => wish.language !== undefined)?.language ?? browserLanguage();
  const texts: OwnTexts = Object.assign({}, ...[...wishes].map((wish) => wish.texts));
  const isEqual =
    language === shown.language && Object.keys({ ...shown.texts, ...texts }).every((key) => isShown(key, texts[key]));
  shown = { language, texts };
  if (isEqual) return;
  const lasting = Object.entries(texts).map(([key, text]) => [
    key,
    typeof text === "function" ? newestText(key) : text,
  ]);
  await applyPreferences({ language }, Object.fromEntries(lasting));
}

/** Queues a call of `applyChanges`, so that a language that loads slowly does not replace one that was chosen later. */
function applyWishes(): Promise<void> {
  applied = applied.then(applyChanges).catch(reportError);
  return applied;
}

/** Returns whether the texts are ready for a first render. */
export function usePageTexts({ language, texts }: Wish): boolean {
  const [isReady, setReady] = useState(false);
  const [wish] = useState<Wish>({});
  useEffect(() => {
    wishes.add(wish);
    return () => {
      wishes.delete(wish);
      void applyWishes();
    };
  }, [wish]);
  useEffect(() => {
    Object.assign(wish, { language, texts });
    void applyWishes().then(() => setReady(true));
  }, [wish, language, texts]);
  return isReady;
}
