/** Finds the earlier versions of a note in the histories of its generations. */
import type { Automerge, NoteDoc } from "./automerge.ts";

/** Edits within this time belong to one version. */
const VERSION_SPAN_MS = 5 * 60_000;
/** A change that deletes this many characters is more than the correction of a word. */
const LARGE_DELETION = 10;
const VERSIONS_MOST = 100;
/** A time that is further in the future comes from a wrong clock. */
const CLOCK_AHEAD_MS = 24 * 3_600_000;

export interface NoteVersion {
  readonly text: string;
  /** Of its last edit, by the writer's clock, in milliseconds since 1970. The home and the Rust SDK record no time. */
  readonly time: number | undefined;
}

/** The versions of one generation, the oldest first. The last one is its final text. */
function versionsIn(automerge: Automerge, doc: NoteDoc): NoteVersion[] {
  if (automerge.getAllChanges === undefined || automerge.decodeChange === undefined) {
    throw new TypeError("earlier versions need `getAllChanges` and `decodeChange` of automerge");
  }
  const changes = automerge.getAllChanges(doc);
  /** Where versions end: the number of their changes, and their time. */
  const ends: { count: number; time: number | undefined }[] = [];
  const actors = new Set<string>();
  let versionStart: number | undefined;
  let lastTime: number | undefined;
  let deletingActor: string | undefined;
  for (const [count, change] of changes.entries()) {
    const { actor, time: seconds, ops } = automerge.decodeChange(change);
    const claimed = Number(seconds) * 1000;
    const time = claimed > 0 && claimed < Date.now() + CLOCK_AHEAD_MS ? claimed : undefined;
    const deletesMuch = ops.filter(({ action }) => action === "del").length >= LARGE_DELETION;
    const isLater = time !== undefined && versionStart !== undefined && time - versionStart >= VERSION_SPAN_MS;
    // A backspace key that stays down makes many large deletions, but one version.
    if (!actors.has(actor) || isLater || (deletesMuch && actor !== deletingActor)) {
      ends.push({ count, time: lastTime });
      versionStart = time;
    }
    actors.add(actor);
    deletingActor = deletesMuch ? actor : undefined;
    lastTime = time;
  }
  ends.push({ count: changes.length, time: lastTime });

  let replayed = automerge.init();
  let replayedCount = 0;
  return ends.slice(-VERSIONS_MOST - 1).map(({ count, time }) => {
    [replayed] = automerge.applyChanges(replayed, changes.slice(replayedCount, count));
    replayedCount = count;
    return { text: replayed.text ?? "", time };
  });
}

/** The texts other than `current` that a note has had, the newest first. `generations` begins with the newest too. */
export function earlierVersions(automerge: Automerge, generations: Iterable<NoteDoc>, current: string): NoteVersion[] {
  const times = new Map<string, number | undefined>();
  for (const doc of generations) {
    for (const { text, time } of versionsIn(automerge, doc).reverse()) {
      if (text !== current && text.trim() !== "") times.set(text, times.get(text) ?? time);
    }
    if (times.size >= VERSIONS_MOST) break;
  }
  return [...times].slice(0, VERSIONS_MOST).map(([text, time]) => ({ text, time }));
}
