/** Hooks for one group. Each takes the group's id, and keeps the group open while its component is mounted. Without an id, it is empty. */
import { Code, FolkmootError, type FollowedThread, type Group, type Member, type Message, type OpenOptions, type Outgoing, type Upload } from "@folkmoot/client";
import { useCallback, useMemo, useReducer, useSyncExternalStore } from "react";
import { EMPTY_LIST, EMPTY_MAP, useLive, type Watch } from "./live.ts";
import { useOpenGroups } from "./provider.ts";

/** Has the error if the id is malformed. A group that the server refuses is open, and has `lost`. */
export function useOpened(id: string | undefined, { watch, stayAtEnd }: OpenOptions = {}): { group?: Group | undefined; error?: FolkmootError } {
  const groups = useOpenGroups();
  const { subscribe, read } = useMemo(() => {
    let refusal: FolkmootError | undefined;
    const read = (): Group | FolkmootError | undefined => {
      try {
        return refusal ?? (id ? groups?.open(id, { watch, stayAtEnd }) : undefined);
      } catch (error) {
        return (refusal = error instanceof FolkmootError ? error : new FolkmootError(Code.Invalid, "invalid", (error as Error).message, false));
      }
    };
    return {
      read,
      subscribe: (replaced: () => void) => (id && groups && !refusal ? groups.retain(id, replaced) : () => {}),
    };
  }, [groups, id, watch, stayAtEnd]);
  const opened = useSyncExternalStore(subscribe, read, read);
  return opened instanceof FolkmootError ? { error: opened } : { group: opened };
}

/** The open group, for everything that has no hook. Undefined without an id. Throws if it cannot be opened, as without a client. */
export function useGroup(id: string, options?: OpenOptions): Group;
export function useGroup(id: string | undefined, options?: OpenOptions): Group | undefined;
export function useGroup(id: string | undefined, options?: OpenOptions): Group | undefined {
  const { group, error } = useOpened(id, options);
  if (error !== undefined) throw error;
  if (id && group === undefined) throw new Error("the provider has no client yet: pass undefined to useGroup() until it has one");
  return group;
}

/** The functions stay the same as long as the group does. */
export interface Timeline<Opened = Group> {
  /** Undefined without a client or a well-formed id, even if its type is `Group`. `send` and `post` then throw. */
  readonly group: Opened;
  /** Oldest first. Unchanged messages are the same objects as before, so `memo` skips their rows. */
  readonly messages: readonly Message[];
  /** The user's messages that are not in `messages` yet. They stay the same objects when their `state` changes. */
  readonly unsent: readonly Outgoing[];
  /** Whether `messages` begins with the oldest message that the user can read. */
  readonly complete: boolean;
  /** Why the user cannot read the group, or no longer. */
  readonly lost: FolkmootError | undefined;
  /** The user reads the group without being a member: offer to join in place of a text field. */
  readonly watching: boolean;
  readonly loadOlder: Group["loadOlder"];
  readonly send: Group["send"];
  readonly post: Group["post"];
  readonly retry: Group["retry"];
  readonly discard: Group["discard"];
  readonly cancel: Group["cancel"];
  readonly sendNow: Group["sendNow"];
  /** Call it when the screen shows new messages. */
  readonly markSeen: Group["markSeen"];
  readonly markRead: Group["markRead"];
}

/** The group emits `cursors` when a server has activated it. Only then does it know where the user's history begins. */
const watchTimeline: Watch<Group> = (group, changed) => [group.view.on("change", changed), group.on("cursors", changed), group.on("lost", changed)];

/** The messages of a group, and the functions of a chat screen. */
export function useTimeline(id: string, options?: OpenOptions): Timeline;
export function useTimeline(id: string | undefined, options?: OpenOptions): Timeline<Group | undefined>;
export function useTimeline(id: string | undefined, options?: OpenOptions): Timeline<Group | undefined> {
  const { group, error } = useOpened(id, options);
  const [, render] = useReducer((count: number) => count + 1, 0);
  const actions = useMemo(() => {
    const refuse = (): never => {
      throw error ?? new Error("nothing was sent, because useTimeline has no group yet: wait for its id and the client");
    };
    return {
      // An empty page changes `complete` without an event.
      loadOlder: async (limit?: number) => group?.loadOlder(limit).finally(render) ?? false,
      send: group?.send.bind(group) ?? refuse,
      post: group?.post.bind(group) ?? refuse,
      retry: group?.retry.bind(group) ?? refuse,
      discard: group?.discard.bind(group) ?? refuse,
      cancel: group?.cancel.bind(group) ?? refuse,
      sendNow: group?.sendNow.bind(group) ?? refuse,
      markSeen: group?.markSeen.bind(group) ?? (() => {}),
      markRead: group?.markRead.bind(group) ?? (async () => {}),
    };
  }, [group, error]);
  return {
    group,
    messages: useLive(group, watchTimeline, ({ view }) => view.messages, EMPTY_LIST),
    unsent: useLive(group, watchTimeline, ({ view }) => view.unsent, EMPTY_LIST),
    complete: useLive(group, watchTimeline, ({ complete }) => complete, false),
    lost: useLive(group, watchTimeline, ({ lost }) => lost, error),
    watching: useLive(group, watchTimeline, ({ watching }) => watching, false),
    ...actions,
  };
}

const watchUpload: Watch<Upload> = (upload, changed) => [upload.on("change", changed)];

/** The number of bytes that an upload has sent, such as one of the `uploads` of an unsent message. 0 without an upload. */
export function useUploadProgress(upload: Upload | undefined): number {
  return useLive(upload, watchUpload, ({ sent }) => sent, 0);
}

const watchThreads: Watch<Group> = (group, changed) => [group.threads.on("change", changed)];

/** The threads that the user follows, by the seq of their first message. `useGroup(id).threads` marks and follows them. */
export function useThreads(id: string | undefined): ReadonlyMap<number, FollowedThread> {
  const { group } = useOpened(id);
  return useLive(group, watchThreads, (group) => group.threads.followed, EMPTY_MAP);
}

/** A group reports only the drafts of other devices. These listeners also learn those of other components. */
const draftListeners = new WeakMap<Group, Set<() => void>>();

const watchDraft: Watch<Group> = (group, changed) => {
  const listeners = draftListeners.get(group) ?? new Set();
  draftListeners.set(group, listeners.add(changed));
  return [group.on("draft", changed), () => listeners.delete(changed)];
};

/** Like `useState`, for what the user is writing. The store and the user's other devices get it too. */
export function useDraft(id: string | undefined): readonly [string, (text: string) => void] {
  const { group } = useOpened(id);
  const setDraft = useCallback((text: string) => {
    if (group === undefined) return;
    group.setDraft(text);
    draftListeners.get(group)?.forEach((changed) => changed());
  }, [group]);
  return [useLive(group, watchDraft, (group) => group.draft, ""), setDraft];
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

/** The members by user id. Unless the group `hasAllMembers`, these are only some of them. */
export function useMembers(id: string | undefined): ReadonlyMap<string, Member> {
  const { group } = useOpened(id);
  return useLive(group, watchMembers, memberCopy, EMPTY_MAP);
}
