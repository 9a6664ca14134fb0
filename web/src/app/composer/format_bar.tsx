/** Shows which marks exist, and sets them. */

import { IconButton } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { t } from "../preferences.ts";
import { type Mark, toggleMark } from "./marks.ts";
import { isApple, MARK_KEYS } from "./shortcuts.ts";
import { words } from "./texts.ts";

const MARKS: readonly Mark[] = ["bold", "italic", "strike", "link", "list", "quote", "code", "codeBlock"];

/** How to type a mark, and its keys. */
function helpFor(mark: Mark): string {
  const { sample, marks } = words();
  const typed = toggleMark(sample, 0, sample.length, mark).insert.replaceAll("\n", " ");
  const key = Object.keys(MARK_KEYS).find((letter) => MARK_KEYS[letter] === mark);
  const keys =
    key && [isApple ? "⌘" : "Ctrl", ...(key === key.toUpperCase() ? ["Shift"] : []), key.toUpperCase()].join("+");
  return [marks[mark], typed, keys].filter(Boolean).join("   ");
}

export function FormatBar({ onMark, onClose }: { onMark: (mark: Mark) => void; onClose: () => void }) {
  return (
    <div className="format-bar" role="toolbar" aria-label={t.formatting}>
      {MARKS.map((mark) => (
        <button
          key={mark}
          type="button"
          className="icon-button"
          aria-label={words().marks[mark]}
          title={helpFor(mark)}
          // The text keeps its selection, and a phone its keyboard.
          onMouseDown={(event) => event.preventDefault()}
          onClick={() => onMark(mark)}
        >
          <Icon name={mark === "list" ? "bullets" : mark} size={18} />
        </button>
      ))}
      <IconButton icon="close" size={18} className="only-phone" label={t.close} onClick={onClose} />
    </div>
  );
}
