/** The carets of other members. They lie above the text, so they disturb no word, input method or screen reader. */
import { EditorSelection, StateEffect, StateField } from "@codemirror/state";
import { type EditorView, type LayerMarker, layer, RectangleMarker } from "@codemirror/view";

export interface Caret {
  readonly name: string;
  /** The number of the member's colour. */
  readonly color: number;
  readonly position: number;
}

/** Room that a name needs, in pixels. */
const NAME_WIDTH = 100;

const setCarets = StateEffect.define<readonly Caret[]>();

const caretsField = StateField.define<readonly Caret[]>({
  create: () => [],
  update: (carets, { effects, changes, docChanged, newDoc }) => {
    for (const effect of effects) {
      if (effect.is(setCarets)) return effect.value.filter(({ position }) => position <= newDoc.length);
    }
    return docChanged ? carets.map((caret) => ({ ...caret, position: changes.mapPos(caret.position) })) : carets;
  },
});

class CaretMarker implements LayerMarker {
  readonly #name: string;
  readonly #rectangle: RectangleMarker;

  constructor(name: string, rectangle: RectangleMarker) {
    this.#name = name;
    this.#rectangle = rectangle;
  }

  eq(other: CaretMarker): boolean {
    return this.#name === other.#name && this.#rectangle.eq(other.#rectangle);
  }

  draw(): HTMLElement {
    const element = this.#rectangle.draw();
    element.setAttribute("data-name", this.#name);
    return element;
  }
}

const caretsLayer = layer({
  above: true,
  update: ({ startState, state, viewportChanged }) =>
    viewportChanged || startState.field(caretsField) !== state.field(caretsField),
  markers: (view) =>
    view.state.field(caretsField).flatMap(({ name, color, position }) => {
      const room = view.contentDOM.getBoundingClientRect().right - (view.coordsAtPos(position)?.left ?? 0);
      const classes = `page-caret ink-${color}${room < NAME_WIDTH ? " is-at-edge" : ""}`;
      const rectangles = RectangleMarker.forRange(view, classes, EditorSelection.cursor(position));
      return rectangles.map((rectangle) => new CaretMarker(name, rectangle));
    }),
});

export const othersCarets = [caretsField, caretsLayer];

/** Shows these carets. Avoids needless transactions, which could disturb an input method or a selection by touch. */
export function showCarets(view: EditorView, carets: readonly Caret[]): void {
  const isSame = JSON.stringify(carets) === JSON.stringify(view.state.field(caretsField));
  if (!isSame && !view.compositionStarted) view.dispatch({ effects: setCarets.of(carets) });
}
