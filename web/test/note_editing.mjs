// The rules of the editor of notes, without a browser.
import assert from "node:assert/strict";
import test from "node:test";
import { appModule } from "./bundle.mjs";

const { EditorState, history, undo, redo, ...notes } = await appModule("../../test/note_editing_modules.ts");
const { blocksOf, continueList, linksIn, ownSplices, plainLine, remoteEdit, replacement } = notes;
const { noteIdIn, toggleChecklist, toggleTask } = notes;

const spliced = (text, { at, deleted, inserted }) => text.slice(0, at) + inserted + text.slice(at + deleted);

/** An editor, and the text of its note. `|` marks the caret, or both ends of the selection. */
function open(marked, ...extensions) {
  const [anchor, last] = [marked.indexOf("|"), marked.lastIndexOf("|")];
  const selection = { anchor: Math.max(0, anchor), head: Math.max(0, anchor, last - 1) };
  const editor = {
    text: marked.replaceAll("|", ""),
    dispatch(transaction) {
      editor.state = transaction.state;
      editor.text = ownSplices(transaction).reduce(spliced, editor.text);
      assert.equal(editor.state.doc.toString(), editor.text.replaceAll("\r", " "));
    },
    own: (spec) => editor.dispatch(editor.state.update(spec)),
    others(...splices) {
      editor.text = splices.reduce(spliced, editor.text);
      editor.own(remoteEdit(editor.state, splices, editor.text));
    },
  };
  editor.state = EditorState.create({ doc: editor.text, selection, extensions: [history(), ...extensions] });
  return editor;
}

/** The text with its caret after a command. */
function after(command, marked) {
  const editor = open(marked);
  if (!command(editor)) return undefined;
  return spliced(editor.text, { at: editor.state.selection.main.head, deleted: 0, inserted: "|" });
}

test("undo and redo leave the edits of others alone, also inside one's own words", () => {
  const editor = open("Agenda\nBudget\nRooms: ");
  editor.own({ changes: { from: 7, to: 14 } });
  editor.others({ at: 0, deleted: 0, inserted: "Our " }, { at: 18, deleted: 0, inserted: "six\r\n" });
  undo(editor);
  assert.equal(editor.text, "Our Agenda\nBudget\nRooms: six\r\n");
  assert.equal(undo(editor), false);

  editor.own({ changes: { from: 17, insert: " is small" } });
  editor.others({ at: 21, deleted: 0, inserted: "TOO " });
  undo(editor);
  assert.equal(editor.text, "Our Agenda\nBudgetTOO \nRooms: six\r\n");
  redo(editor);
  assert.equal(editor.text, "Our Agenda\nBudget is TOO small\nRooms: six\r\n");
});

test("the editor reaches the text of the note also if the splices do not", () => {
  const { state } = open("abc");
  const wrong = [{ at: 9, deleted: 1, inserted: "x" }];
  assert.equal(state.update(remoteEdit(state, wrong, "a\ufffcbc")).newDoc.toString(), "a\ufffcbc");
});

test("an edit never splits a character", () => {
  const edits = (doc, changes) => ownSplices(EditorState.create({ doc }).update({ changes }));
  assert.deepEqual(edits("a😀", { from: 2, to: 3, insert: "😁"[1] }), [{ at: 1, deleted: 2, inserted: "😁" }]);
  assert.deepEqual(edits("😀b", { from: 0, to: 1, insert: "🈀"[0] }), [{ at: 0, deleted: 2, inserted: "🈀" }]);
  assert.deepEqual(edits("😀😀", { from: 2, insert: "c" }), [{ at: 2, deleted: 0, inserted: "c" }]);
  assert.deepEqual(edits("😀", { from: 0, insert: "c" }), [{ at: 0, deleted: 0, inserted: "c" }]);
});

test("a restored version is one step of undo", () => {
  const editor = open("Plan");
  editor.own({ changes: { from: 4, insert: " B" }, userEvent: "input.type" });
  editor.own(replacement(editor.state, "Plan A\nrooms"));
  undo(editor);
  assert.equal(editor.text, "Plan B");
});

test("Enter continues a list, and ends it in an empty item", () => {
  assert.equal(after(continueList, "  - [x] milk|"), "  - [x] milk\n  - [ ] |");
  assert.equal(after(continueList, "- [x] |milk"), "- [ ] \n- [x] |milk");
  assert.equal(after(continueList, "9. tea| rice"), "9. tea\n10. | rice");
  assert.equal(after(continueList, "* tea\n* |"), "* tea\n|");
  for (const text of ["tea|", "|- tea", "2027. A year|"]) assert.equal(after(continueList, text), undefined);
});

test("lines get boxes and lose them, and a box that two members have ticked at once stays a box", () => {
  assert.equal(after(toggleChecklist, "|"), "- [ ] |");
  assert.equal(
    after(toggleChecklist, "|- tea\n\n- [x] milk\nrice\n|salt"),
    "- [ ] tea\n\n- [x] milk\n- [ ] rice\n|salt",
  );
  assert.equal(after(toggleChecklist, "  - [x] milk|"), "  milk|");
  assert.equal(after(toggleTask(1), "- [xx] milk|"), "- [ ] milk|");
  assert.equal(after(toggleTask(1), "[] 牛奶|"), "[x] 牛奶|");
  assert.equal(after(toggleTask(1), "[x](https://example.org) |"), undefined);
  assert.deepEqual(["- [ ] tea", "* [X] milk", "## Rooms"].map(plainLine), ["☐ tea", "☑ milk", "Rooms"]);
});

test("a note that the user may only read takes no command", () => {
  const editor = open("- [ ] milk|", EditorState.readOnly.of(true));
  for (const command of [toggleTask(1), toggleChecklist, continueList]) assert.equal(command(editor), false);
});

test("the reading view has a title, and a list or a quote ends with its last line", () => {
  const note = "\n# Offsite\n- [ ] rooms\n- [x] train\nBudget\n- tea\n  green\nMap\n> said\nmine\n```\n- a\n[ ] b\n```";
  const blocks = blocksOf(note).map(({ kind, text, lines }) => [kind, text ?? lines.map(({ number }) => number)]);
  assert.deepEqual(blocks, [
    ["title", "Offsite"],
    ["tasks", [3, 4]],
    ["markdown", "Budget\n- tea\n  green\n\nMap\n> said\n\nmine\n```\n- a\n[ ] b\n```"],
  ]);
});

test("links lie where they are written, and lead only to pages and mail addresses", () => {
  const found = (line) => linksIn(line).map(({ from, to, href }) => [from, line.slice(from, to), href]);
  assert.deepEqual(found("    - [ ] map: [map](https://a.org/) https://a.org/"), [
    [16, "map", "https://a.org/"],
    [37, "https://a.org/", "https://a.org/"],
  ]);
  assert.deepEqual(found("[x](javascript:alert(1)) notes.md `https://a.org`"), []);
});

test("only a message of the note's own group with a proper id opens a note", () => {
  const data = { group: "g", note: "0123456789abcdef" };
  const idIn = (more) => noteIdIn({ id: "g" }, { contentKind: "folkmoot.note", data, ...more });
  assert.equal(idIn({}), data.note);
  const others = [{ data: undefined }, { data: { ...data, group: "h" } }, { data: { ...data, note: "../settings" } }];
  for (const more of [...others, { edited: 1 }]) assert.equal(idIn(more), undefined);
});
