/** Shows the title, headings, boxes and links of a note while the user writes. */
import { type EditorState, Prec, type Range, StateField } from "@codemirror/state";
import { Decoration, type DecorationSet, EditorView, keymap, WidgetType } from "@codemirror/view";
import { toggleTask } from "./commands.ts";
import { linesOf } from "./lines.ts";
import { type Link, linksIn } from "./links.ts";

class Box extends WidgetType {
  readonly #isDone: boolean;
  readonly #label: string;

  constructor(isDone: boolean, label: string) {
    super();
    this.#isDone = isDone;
    this.#label = label;
  }

  override eq(other: Box): boolean {
    return this.#isDone === other.#isDone && this.#label === other.#label;
  }

  toDOM(view: EditorView): HTMLElement {
    const frame = Object.assign(document.createElement("span"), { className: "page-box" });
    frame.append(Object.assign(document.createElement("input"), { type: "checkbox", tabIndex: -1 }));
    // Keeps the caret where it is, and keeps a phone from opening its keyboard.
    frame.addEventListener("mousedown", (event) => event.preventDefault());
    frame.addEventListener("click", (event) => {
      if (!toggleTask(view.state.doc.lineAt(view.posAtDOM(frame)).number)(view)) event.preventDefault();
    });
    this.updateDOM(frame);
    return frame;
  }

  override updateDOM(frame: HTMLElement): boolean {
    const box = frame.firstElementChild as HTMLInputElement;
    box.checked = this.#isDone;
    box.setAttribute("aria-label", this.#label);
    return true;
  }
}

interface Decorations {
  readonly all: DecorationSet;
  readonly boxes: DecorationSet;
  /** Caches the links by the text of their line, so that a keystroke parses only one line. */
  readonly links: ReadonlyMap<string, readonly Link[]>;
}

function decorate(state: EditorState, before?: Decorations): Decorations {
  const marks: Range<Decoration>[] = [];
  const boxes: Range<Decoration>[] = [];
  const links = new Map<string, readonly Link[]>();
  for (const line of linesOf(state.doc.toString())) {
    const { from } = state.doc.line(line.number);
    const isDone = line.kind === "task" && line.task.isDone;
    const classes = `page-line-${line.kind}${isDone ? " is-done" : ""}`;
    marks.push(Decoration.line({ class: classes, attributes: { dir: "auto" } }).range(from));
    if (line.kind === "code") continue;
    if (line.kind === "task") {
      const { indent, textStart } = line.task;
      const widget = new Box(isDone, line.text.slice(textStart).trim() || "…");
      boxes.push(Decoration.replace({ widget }).range(from + indent, from + textStart));
    }
    const found = before?.links.get(line.text) ?? linksIn(line.text);
    links.set(line.text, found);
    for (const link of found) {
      const mark = Decoration.mark({ tagName: "a", attributes: { href: link.href, title: link.href } });
      marks.push(mark.range(from + link.from, from + link.to));
    }
  }
  return { all: Decoration.set([...marks, ...boxes], true), boxes: Decoration.set(boxes), links };
}

const decorationsField = StateField.define<Decorations>({
  create: (state) => decorate(state),
  update: (before, transaction) => (transaction.docChanged ? decorate(transaction.state, before) : before),
});

/** Opens a link, because browsers do not follow links in editable text. */
function openLink(href: string): true {
  const isInApp = href.startsWith(`${location.origin}${location.pathname}#/`);
  if (isInApp) location.assign(href);
  else window.open(href, "_blank", "noopener,noreferrer");
  return true;
}

/** Opens the link at the caret, or else ticks the box of its line. */
function activateAtCaret(view: EditorView): boolean {
  const { head } = view.state.selection.main;
  const line = view.state.doc.lineAt(head);
  const links = view.state.field(decorationsField).links.get(line.text);
  const link = links?.find(({ from, to }) => line.from + from <= head && head <= line.from + to);
  return link === undefined ? toggleTask(line.number)(view) : openLink(link.href);
}

export const noteDecorations = [
  decorationsField,
  EditorView.decorations.from(decorationsField, ({ all }) => all),
  EditorView.atomicRanges.of((view) => view.state.field(decorationsField).boxes),
  EditorView.perLineTextDirection.of(true),
  Prec.high(keymap.of([{ key: "Mod-Enter", run: activateAtCaret }])),
  EditorView.domEventHandlers({
    click: (event, view) => {
      const href = (event.target as Element).closest("a")?.href;
      // Do not open the link if the user selects a part of it or holds Alt.
      return href !== undefined && !event.altKey && view.state.selection.main.empty && openLink(href);
    },
  }),
];
