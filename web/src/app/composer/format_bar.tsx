/** The formatting toolbar, which shows the available Markdown marks and applies them. */

import { IconButton } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { t } from "../preferences.ts";
import { type Mark, toggleMark } from "./marks.ts";
import { isApple, MARK_KEYS } from "./shortcuts.ts";
import { words } from "./texts.ts";

const MARKS: readonly Mark[] = ["bold", "italic", "strike", "link", "list", "quote", "code", "codeBlock"];

/** The tooltip of a mark: its name, how to type it, and its keyboard shortcut. */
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
          // Prevents a change of focus, so that the text stays selected and a phone's keyboard stays open.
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
