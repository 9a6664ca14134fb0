/** Hooks for one group. Each takes the group's id, and keeps the group open while its component is mounted. */
import type { FolkmootError, FollowedThread, Group, Member, Message, Outgoing } from "@folkmoot/client";
import { useCallback, useMemo, useReducer, useSyncExternalStore } from "react";
import { useLive, type Watch } from "./live.ts";
import { useOpenGroups } from "./provider.ts";

/** The open group, for everything that has no hook. */
export function useGroup(id: string): Group {
  const groups = useOpenGroups();
  return useSyncExternalStore(useCallback((replaced: () => void) => groups.retain(id, replaced), [groups, id]), () => groups.open(id));
}

/** The functions stay the same as long as the group does. */
export interface Timeline {
  readonly group: Group;
  /** Oldest first. Unchanged messages are the same objects as before, so `memo` skips their rows. */
  readonly messages: readonly Message[];
  /** The user's messages that are not in `messages` yet. They stay the same objects when their `state` changes. */
  readonly unsent: readonly Outgoing[];
  /** Whether `messages` begins with the oldest message that the user can read. */
  readonly complete: boolean;
  /** Why the user can no longer read the group. */
  readonly lost: FolkmootError | undefined;
  readonly loadOlder: Group["loadOlder"];
  readonly send: Group["send"];
  readonly retry: Group["retry"];
  readonly discard: Group["discard"];
  readonly markRead: Group["markRead"];
}

/** The group emits `cursors` when a server has activated it. Only then does it know where the user's history begins. */
const watchTimeline: Watch<Group> = (group, changed) => [group.view.on("change", changed), group.on("cursors", changed), group.on("error", changed)];

/** The messages of a group, and the functions of a chat screen. */
export function useTimeline(id: string): Timeline {
  const group = useGroup(id);
  const [, render] = useReducer((count: number) => count + 1, 0);
  const actions = useMemo(() => ({
    // An empty page changes `complete` without an event.
    loadOlder: (limit?: number) => group.loadOlder(limit).finally(render),
    send: group.send.bind(group),
    retry: group.retry.bind(group),
    discard: group.discard.bind(group),
    markRead: group.markRead.bind(group),
  }), [group]);
  return {
    group,
    messages: useLive(group, watchTimeline, () => group.view.messages),
    unsent: useLive(group, watchTimeline, () => group.view.unsent),
    complete: useLive(group, watchTimeline, () => group.complete),
    lost: useLive(group, watchTimeline, () => group.lost),
    ...actions,
  };
}

const watchThreads: Watch<Group> = (group, changed) => [group.threads.on("change", changed)];

/** The threads that the user follows, by the seq of their first message. `useGroup(id).threads` marks and follows them. */
export function useThreads(id: string): ReadonlyMap<number, FollowedThread> {
  const group = useGroup(id);
  return useLive(group, watchThreads, () => group.threads.followed);
}

/** A group reports only the drafts of other devices. These listeners also learn those of other components. */
const draftListeners = new WeakMap<Group, Set<() => void>>();

const watchDraft: Watch<Group> = (group, changed) => {
  const listeners = draftListeners.get(group) ?? new Set();
  draftListeners.set(group, listeners.add(changed));
  return [group.on("draft", changed), () => listeners.delete(changed)];
};

/** Like `useState`, for what the user is writing. The store and the user's other devices get it too. */
export function useDraft(id: string): readonly [string, (text: string) => void] {
  const group = useGroup(id);
  const setDraft = useCallback((text: string) => {
    group.setDraft(text);
    draftListeners.get(group)?.forEach((changed) => changed());
  }, [group]);
  return [useLive(group, watchDraft, () => group.draft), setDraft];
}

/** A group changes its map of members in place, and React needs a new one for each change. */
const memberCopies = new WeakMap<Group, { members: ReadonlyMap<string, Member> }>();

function memberCopy(group: Group): ReadonlyMap<string, Member> {
  const known = memberCopies.get(group);
  if (known !== undefined) return known.members;
  const copy = { members: new Map(group.members) };
  memberCopies.set(group, copy);
  group.on("members", (members) => (copy.members = new Map(members))); // before the listeners of components
  return copy.members;
}

const watchMembers: Watch<Group> = (group, changed) => [group.on("members", changed)];

/** The members by user id. In groups with more than 2,000 members, these are only some of them. */
export function useMembers(id: string): ReadonlyMap<string, Member> {
  const group = useGroup(id);
  return useLive(group, watchMembers, () => memberCopy(group));
}
