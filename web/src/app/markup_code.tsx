/** A block of code, with syntax highlighting and a copy button. */
import { type ReactNode, useEffect, useState } from "react";
import { IconButton } from "./parts/button.tsx";
import { copy } from "./parts/popover.tsx";
import { t } from "./preferences.ts";

export function CodeBlock({ code, language }: { code: string; language: string; children?: ReactNode }) {
  const [colored, setColored] = useState<{ code: string; parts: ReactNode }>();
  useEffect(() => {
    let isCurrent = true;
    import("./markup_colors.ts")
      .then(({ withColors }) => isCurrent && setColored({ code, parts: withColors(code, language) }))
      .catch(() => {}); // it stays plain
    return () => {
      isCurrent = false;
    };
  }, [code, language]);
  // Code that grows keeps its colours until the new ones are there.
  const kept = colored !== undefined && code.startsWith(colored.code) ? colored : undefined;
  return (
    <>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll long lines */}
      <pre dir="ltr" tabIndex={0}>
        <code>
          {kept?.parts}
          {code.slice(kept?.code.length)}
        </code>
      </pre>
      <IconButton icon="copy" size={16} label={t.copyCode} onClick={() => void copy(code)} />
    </>
  );
}
