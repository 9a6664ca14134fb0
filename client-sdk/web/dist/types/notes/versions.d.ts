/** Finds the earlier versions of a note in the histories of its generations. */
import type { Automerge, NoteDoc } from "./automerge.js";
export interface NoteVersion {
    readonly text: string;
    /** Of its last edit, by the writer's clock, in milliseconds since 1970. The home and the Rust SDK record no time. */
    readonly time: number | undefined;
}
/** The texts other than `current` that a note has had, the newest first. `generations` begins with the newest too. */
export declare function earlierVersions(automerge: Automerge, generations: Iterable<NoteDoc>, current: string): NoteVersion[];
