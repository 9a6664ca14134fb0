// What a user does in a note.
export const FIELD = "textarea.page-text";

/** Begins a note in the open conversation. */
export async function newNote(user, text) {
  await user.press("Notes", ".conversation-head");
  await user.press("New note", ".panel");
  await user.hasFocus(FIELD);
  await user.browser.insert(text);
}

/** Puts the caret behind a text, and types there. */
export async function typeInNote(user, behind, text) {
  await user.browser.value(`((field, behind) => {
    const at = field.value.indexOf(behind) + behind.length;
    field.focus();
    field.setSelectionRange(at, at);
  })(document.querySelector("${FIELD}"), ${JSON.stringify(behind)})`);
  await user.browser.insert(text);
}
