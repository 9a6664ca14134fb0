// What a user does in a note.
export const FIELD = ".page-editor .cm-content";
/** The text in the editor, without its boxes. */
export const NOTE_TEXT = `[...document.querySelectorAll(".page-editor .cm-line")].map((line) => (line.querySelector(".cm-placeholder") ? "" : line.textContent)).join("\\n")`;

/** Waits until the editor has this text. The error says what it has instead. */
export async function showsNote(user, text) {
  try {
    await user.sees(`${NOTE_TEXT} === ${JSON.stringify(text)}`, `${JSON.stringify(text)} in the note`);
  } catch (error) {
    error.message += `, which has ${JSON.stringify(await user.browser.value(NOTE_TEXT))}`;
    throw error;
  }
}

/** Types lines where the caret is. */
export async function typeLines(user, text) {
  for (const [number, line] of text.split("\n").entries()) {
    if (number > 0) await user.browser.press("Enter");
    if (line !== "") await user.browser.insert(line);
  }
}

/** Begins a note in the open conversation. */
export async function newNote(user, text) {
  await user.browser.value(`void (location.hash += "/notes")`);
  await user.press("New note", ".panel");
  await user.hasFocus(FIELD);
  await typeLines(user, text);
}

/** An expression for the range of a text in one line of the editor. */
export const rangeOf = (text) => `((text) => {
  const walker = document.createTreeWalker(document.querySelector("${FIELD}"), NodeFilter.SHOW_TEXT);
  while (walker.nextNode() && !walker.currentNode.data.includes(text));
  const [range, at] = [new Range(), walker.currentNode.data.indexOf(text)];
  range.setStart(walker.currentNode, at);
  range.setEnd(walker.currentNode, at + text.length);
  return range;
})(${JSON.stringify(text)})`;

/** Selects a text, or with `behind` puts the caret behind it. */
export async function selectInNote(user, text, behind = false) {
  await user.browser.value(`(async (range) => {
    document.hasFocus = () => true; // without a window, Firefox denies it, and the editor ignores the selection
    document.querySelector("${FIELD}").focus();
    getSelection().setBaseAndExtent(range.endContainer, ${behind} ? range.endOffset : range.startOffset, range.endContainer, range.endOffset);
    document.dispatchEvent(new Event("selectionchange"));
  })(${rangeOf(text)})`);
}

/** Puts the caret behind a text, and types there. */
export async function typeInNote(user, behind, text) {
  await selectInNote(user, behind, true);
  await typeLines(user, text);
}
