/** Edits of a text. Positions count UTF-16 units, as in strings and text fields. */
export interface Splice {
    readonly at: number;
    readonly deleted: number;
    readonly inserted: string;
}
/** Whether the position lies between the two halves of a character. */
export declare const splitsCharacter: (text: string, at: number) => boolean;
export declare const spliced: (text: string, { at, deleted, inserted }: Splice) => string;
/** The one edit between two texts. `caret` is its end in the second one, which tells where a repeated letter was typed. */
export declare function spliceBetween(before: string, after: string, caret?: number): Splice;
/** Where a position is after these edits. It stays before text that is inserted exactly there. */
export declare function moved(position: number, splices: readonly Splice[]): number;
