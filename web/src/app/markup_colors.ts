/**
 * Syntax highlighting. The grammars are large, so this module loads with the first block of code. It returns React
 * nodes, never HTML.
 */
import { common, createLowlight } from "lowlight";
import { createElement, Fragment, type ReactNode } from "react";

const lowlight = createLowlight(common);
type Node = ReturnType<typeof lowlight.highlight>["children"][number];

/**
 * Maximum length of highlighted code in characters, with a named or a guessed language. Longer code would freeze the
 * page for a moment, and guessing takes longer still.
 */
const LONGEST = { named: 10_000, guessed: 2_000 };
const GUESSED_LANGUAGES = ["javascript", "python", "rust", "go", "java", "sql", "json", "bash", "xml"];
/** Minimum relevance of a guessed language. Below it, the text is more likely a log or a list than code. */
const RELEVANCE_LEAST = 5;

function elements(nodes: readonly Node[]): ReactNode[] {
  return nodes.map((node) => {
    if (node.type !== "element") return node.type === "text" ? node.value : null;
    const { className } = node.properties;
    return createElement(
      "span",
      { className: Array.isArray(className) ? className[0] : undefined },
      ...elements(node.children),
    );
  });
}

/** Highlights code. `language` is the word after the opening fence, or empty. */
export function withColors(code: string, language: string): ReactNode {
  const isNamed = language !== "";
  if (code.length > LONGEST[isNamed ? "named" : "guessed"] || (isNamed && !lowlight.registered(language))) return code;
  const tree = isNamed
    ? lowlight.highlight(language, code)
    : lowlight.highlightAuto(code, { subset: GUESSED_LANGUAGES });
  return isNamed || (tree.data?.relevance ?? 0) >= RELEVANCE_LEAST
    ? createElement(Fragment, null, ...elements(tree.children))
    : code;
}
