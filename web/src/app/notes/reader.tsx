/** A note for reading: its title, its boxes, and the Markdown of messages. */
import { Markdown } from "../markdown.tsx";
import type { Group } from "../sdk.ts";
import { blocksOf, type TaskLine } from "./lines.ts";

/** Maximum indentation of a checkbox, in characters. More would leave no room for its text on a phone. */
const INDENT_MOST = 12;

interface ReaderProps {
  readonly group: Group;
  readonly text: string;
  /** Undefined: the user may not tick boxes. */
  readonly onToggle: ((line: TaskLine) => void) | undefined;
}

export function Reader({ group, text, onToggle }: ReaderProps) {
  const markdown = (part: string) => <Markdown text={part} names="" own="" group={group} />;
  const task = (line: TaskLine) => (
    <li key={line.number} style={{ marginInlineStart: `${Math.min(line.task.indent, INDENT_MOST)}ch` }}>
      <label className={line.task.isDone ? "page-task is-done" : "page-task"}>
        <span className="page-box">
          <input type="checkbox" checked={line.task.isDone} disabled={!onToggle} onChange={() => onToggle?.(line)} />
        </span>
        {markdown(line.text.slice(line.task.textStart).trim() || "…")}
      </label>
    </li>
  );
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it
    <div className="page-scroll" tabIndex={0}>
      <div className="page-read">
        {blocksOf(text).map((block) =>
          block.kind === "title" ? (
            <h3 key={block.number} className="page-line-title" dir="auto">
              {block.text}
            </h3>
          ) : block.kind === "tasks" ? (
            <ul key={block.number}>{block.lines.map(task)}</ul>
          ) : (
            <div key={block.number} className="text">
              {markdown(block.text)}
            </div>
          ),
        )}
      </div>
    </div>
  );
}
