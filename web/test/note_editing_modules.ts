// One bundle for note_editing.mjs: CodeMirror fails if it is loaded twice.
export { history, redo, undo } from "@codemirror/commands";
export { EditorState } from "@codemirror/state";
export * from "../src/app/notes/binding.ts";
export * from "../src/app/notes/commands.ts";
export * from "../src/app/notes/lines.ts";
export * from "../src/app/notes/links.ts";
export * from "../src/app/notes/message.ts";
