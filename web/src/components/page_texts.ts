/** A page has one language and one set of texts, to which all its components contribute. */
import { useEffect, useState } from "react";
import { applyPreferences, browserLanguage } from "../app/preferences.ts";
import type { CommonProps } from "./props.ts";

type Wish = Pick<CommonProps, "language" | "texts">;

const wishes = new Set<Wish>();
let applied = Promise.resolve();

/** One after the other, so that a language that loads slowly does not replace a later one. */
function applyWishes(): Promise<void> {
  applied = applied.then(() => {
    const language = [...wishes].findLast((wish) => wish.language !== undefined)?.language ?? browserLanguage();
    return applyPreferences({ language }, Object.assign({}, ...[...wishes].map(({ texts }) => texts)));
  });
  return applied;
}

/** Returns whether the texts are ready for a first render. */
export function usePageTexts({ language, texts }: Wish): boolean {
  const [isReady, setReady] = useState(false);
  useEffect(() => {
    const wish = { language, texts };
    wishes.add(wish);
    void applyWishes().then(() => setReady(true));
    return () => {
      wishes.delete(wish);
      void applyWishes();
    };
  }, [language, texts]);
  return isReady;
}
