/**
 * Keeps the user's selection in a growing text. The browser drops a selection when a node's text is set or the node is
 * replaced, and both happen while a text grows.
 */
import { Component, type ComponentProps, createRef, type ReactNode } from "react";

type Point = [node: Node, offset: number];
/** An end of a selection: the number of characters before it, or its place outside the text. */
type End = number | Point;
interface Selected {
  start: End;
  end: End;
  isBackward: boolean;
  words: string;
}

/** The selection, also inside a shadow root, where browsers differ. */
function selectionAt(element: Element): { range: Range; isBackward: boolean } | undefined {
  const root = element.getRootNode() as Node & { getSelection?: () => Selection | null };
  const ofRoot = root.getSelection?.();
  const selection = ofRoot ?? getSelection();
  if (selection === null || selection.rangeCount === 0) return undefined;
  const composed =
    ofRoot === undefined && root instanceof ShadowRoot
      ? selection.getComposedRanges?.({ shadowRoots: [root] })[0]
      : undefined;
  const { startContainer, startOffset, endContainer, endOffset } = composed ?? selection.getRangeAt(0);
  const range = new Range();
  range.setStart(startContainer, startOffset);
  range.setEnd(endContainer, endOffset);
  const isBackward =
    selection.direction === "backward" ||
    (selection.anchorNode === endContainer && selection.anchorOffset === endOffset);
  return range.collapsed ? undefined : { range, isBackward };
}

function endOf(element: Element, node: Node, offset: number): End {
  if (!element.contains(node)) return [node, offset];
  const before = new Range();
  before.setStart(element, 0);
  before.setEnd(node, offset);
  return before.toString().length;
}

/**
 * Converts an end of a selection to a DOM position. On the boundary between two nodes, a start belongs to the second
 * and an end to the first.
 */
function pointOf(element: Element, end: End, isStart: boolean): Point | undefined {
  if (typeof end !== "number") return end[0].isConnected ? end : undefined;
  const texts = document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
  for (let left = end; texts.nextNode() !== null;) {
    const { length } = texts.currentNode as Text;
    if (left < length || (left === length && !isStart)) return [texts.currentNode, left];
    left -= length;
  }
  return undefined;
}

type Props = ComponentProps<"div"> & { isGrowing: boolean };

/**
 * A `div` that keeps the selection in its text. It is a class component, because only those can read the DOM just
 * before React changes it.
 */
export class GrowingText extends Component<Props> {
  readonly #element = createRef<HTMLDivElement>();

  override getSnapshotBeforeUpdate(before: Props): Selected | null {
    const element = this.#element.current;
    if (element === null || !before.isGrowing) return null;
    const { range, isBackward = false } = selectionAt(element) ?? {};
    if (range === undefined || !range.intersectsNode(element)) return null;
    const [start, end] = [
      endOf(element, range.startContainer, range.startOffset),
      endOf(element, range.endContainer, range.endOffset),
    ];
    return { start, end, isBackward, words: range.toString() };
  }

  override componentDidUpdate(_props: Props, _state: unknown, selected: Selected | null): void {
    const element = this.#element.current;
    if (element === null || selected === null || selectionAt(element)?.range.toString() === selected.words) return;
    const [start, end] = [pointOf(element, selected.start, true), pointOf(element, selected.end, false)];
    if (start === undefined || end === undefined) return;
    // Does not restore the selection if the writer has replaced the selected words.
    if (
      typeof selected.start === "number" &&
      typeof selected.end === "number" &&
      element.textContent?.slice(selected.start, selected.end) !== selected.words
    )
      return;
    const [anchor, focus] = selected.isBackward ? [end, start] : [start, end];
    getSelection()?.setBaseAndExtent(...anchor, ...focus);
  }

  override render(): ReactNode {
    const { isGrowing: _, ...rest } = this.props;
    return <div {...rest} ref={this.#element} />;
  }
}
