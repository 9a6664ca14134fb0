/** Colours for code. The grammars are large, so this loads with the first block of code. Its result is never HTML. */
import { common, createLowlight } from "lowlight";
import { createElement, Fragment, type ReactNode } from "react";

const lowlight = createLowlight(common);
type Node = ReturnType<typeof lowlight.highlight>["children"][number];

/** In characters. Longer code would stop the page for a moment; guessing its language takes longer still. */
const LONGEST = { named: 10_000, guessed: 2_000 };
const GUESSED = ["javascript", "python", "rust", "go", "java", "sql", "json", "bash", "xml"];
/** Below this, the text is more likely a log or a list than code. */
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

/** `language` is the word behind the opening marks, or empty. */
export function withColors(code: string, language: string): ReactNode {
  const isNamed = language !== "";
  if (code.length > LONGEST[isNamed ? "named" : "guessed"] || (isNamed && !lowlight.registered(language))) return code;
  const tree = isNamed ? lowlight.highlight(language, code) : lowlight.highlightAuto(code, { subset: GUESSED });
  return isNamed || (tree.data?.relevance ?? 0) >= RELEVANCE_LEAST
    ? createElement(Fragment, null, ...elements(tree.children))
    : code;
}
