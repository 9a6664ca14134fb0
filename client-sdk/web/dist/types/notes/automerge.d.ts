/** The part of `@automerge/automerge` 3 that notes use. The application supplies the library, because it is large. */
/** The document of a note. A new one has no text yet. */
export type NoteDoc = {
    readonly text?: string;
};
interface Patch {
    readonly action: string;
    readonly path: readonly (string | number)[];
    readonly value?: unknown;
    readonly length?: number | undefined;
}
export interface Automerge {
    init(): NoteDoc;
    clone(doc: NoteDoc): NoteDoc;
    save(doc: NoteDoc): Uint8Array;
    load(saved: Uint8Array): NoteDoc;
    change(doc: NoteDoc, edit: (doc: {
        text?: string;
    }) => void): NoteDoc;
    splice(doc: NoteDoc, path: string[], at: number, deleted: number, inserted: string): void;
    updateText(doc: NoteDoc, path: string[], text: string): void;
    getLastLocalChange(doc: NoteDoc): Uint8Array | undefined;
    applyChanges(doc: NoteDoc, changes: Uint8Array[]): [NoteDoc];
    getHeads(doc: NoteDoc): string[];
    diff(doc: NoteDoc, before: string[], after: string[]): readonly Patch[];
    getCursor(doc: NoteDoc, path: string[], at: number): string;
    getCursorPosition(doc: NoteDoc, path: string[], cursor: string): number;
}
export {};
