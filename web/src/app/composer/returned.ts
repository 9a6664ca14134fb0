/** Puts a message that has not left the device back into its composer. */
import type { Group, Post } from "../sdk.ts";
import { draftKey } from "./drafts.ts";

/** The composers on the page, by their group and their `draftKey`. */
const composers = new WeakMap<Group, Map<string, (post: Post) => void>>();

/** Puts an unsent message back into its composer. Returns false if the page shows none: the caller must keep it. */
export function returnToComposer(group: Group, post: Post): boolean {
  const accept = composers.get(group)?.get(draftKey(group, post.thread));
  accept?.(post);
  return accept !== undefined;
}

export const hasComposer = (group: Group, thread: number | undefined): boolean =>
  composers.get(group)?.has(draftKey(group, thread)) === true;

/** Registers a composer to accept unsent messages back. Returns the function that unregisters it. */
export function acceptReturned(group: Group, thread: number | undefined, accept: (post: Post) => void): () => void {
  const ofGroup = composers.get(group) ?? new Map();
  composers.set(group, ofGroup.set(draftKey(group, thread), accept));
  return () => void ofGroup.delete(draftKey(group, thread));
}
