/** Connects the outbox of a client with its open groups, its list of conversations and its events. */
import { atMost } from "./backoff.ts";
import type { ClientEvents } from "./client_types.ts";
import type { Conversations } from "./conversations.ts";
import { type FolkmootError, LocalCode } from "./errors.ts";
import type { Group } from "./group.ts";
import { TAB_ANSWER_MS } from "./limits.ts";
import type { MentionMarks } from "./mention_marks.ts";
import { Outbox, type OutboxHooks } from "./outbox.ts";
import type { Item } from "./outbox_items.ts";
import { isMark } from "./outbox_records.ts";
import { isInLog, transmit } from "./outbox_requests.ts";
import { livingTabs } from "./platform/browser.ts";
import { deleteFiles, fileOwner, transact } from "./store/files.ts";
import { result } from "./store/indexed_db.ts";
import type { Store } from "./store/store.ts";
import type { ThreadMarks } from "./thread_marks.ts";

export interface OutboxHost extends Pick<OutboxHooks, "leads" | "serves" | "random" | "upload"> {
  readonly groups: ReadonlyMap<string, Group>;
  readonly threadMarks: ThreadMarks;
  readonly mentionMarks: MentionMarks;
  list(): Conversations | undefined;
  /** Called when the user has joined a group, in any tab. */
  joined(group: string): void;
  emit<K extends keyof ClientEvents>(name: K, event: ClientEvents[K]): void;
}

function showMark(list: Conversations | undefined, { record }: Item): void {
  if (record.kind === "mark") list?.read(record.group, { seq: record.seq, count: record.count ?? 0, atAll: 0 });
  if (isMark(record)) list?.markedMentions(record.group);
}

/** Shows the messages and read marks that are already in the outbox in a new list of conversations. */
export function fillList(list: Conversations, outbox: Outbox): void {
  for (const group of outbox.groups) {
    list.outbox(group, outbox.messages(group));
    for (const item of outbox.of(group)) showMark(list, item);
  }
}

/** Loads what earlier visits have left, and deletes the files that a closing page has left without their message. */
export async function openOutbox(outbox: Outbox, store: Store): Promise<void> {
  const readKeys = (...tables: IDBObjectStore[]) => Promise.all(tables.map((table) => result(table.getAllKeys())));
  const [files = [], old = []] = (await store.withFiles(() => transact(store, readKeys))) ?? [];
  const takeOver = async (id: IDBValidKey): Promise<void> => {
    await (await import("./old_messages.ts")).takeOver(store, String(id));
    await outbox.open();
  };
  if (old.length > 0) {
    // New messages wait for those of closed pages, but not for those that an open page still has.
    const held = await livingTabs();
    const moves = old.map((id) => ({ id, moved: takeOver(id).catch(() => {}) }));
    const free = moves.filter(({ id }) => !held.includes(`${store.filesName} ${id}`));
    await atMost(TAB_ANSWER_MS, Promise.all(free.map(({ moved }) => moved)));
  }
  await outbox.open();
  if (files.length === 0) return;
  const needed = new Set([...old, ...(await store.unsent()).flatMap(({ id, files }) => (files ? fileOwner(id) : []))]);
  for (const owner of new Set(files.map((key) => (key as [string])[0])))
    if (!needed.has(owner) && store.problem === undefined) void deleteFiles(store, owner);
}

export function outboxOf(store: Store | undefined, host: OutboxHost): Outbox {
  const { groups, threadMarks, mentionMarks, list } = host;
  const succeeded = ({ record: { kind, group } }: Item): void => {
    if (kind === "join") host.joined(group);
    if (kind === "join" || kind === "leave" || kind === "threadMark") list()?.touch(group);
    if (kind === "threadMark") groups.get(group)?.threads.refresh();
  };
  const failed = ({ record: { kind, group }, isOwn }: Item, error: FolkmootError): void => {
    if (kind === "mark") list()?.dropRead(group);
    else if (kind === "cancel") {
      // The group's history was replaced, so the message is gone anyway.
      if (error.code === LocalCode.Closed) return;
      groups.get(group)?.report(error);
      host.emit("notRecalled", { group, error });
    } else if (!isOwn && kind !== "message" && kind !== "threadMark" && kind !== "mentionMark")
      host.emit("notApplied", { group, kind, error });
  };
  const outbox: Outbox = new Outbox(store, {
    ...host,
    transmit,
    async hasHistory(session, { group, anchor }) {
      // An open group learns during its activation whether the history is still the same.
      const open = groups.get(group);
      await open?.opening.activation;
      return anchor === undefined || open?.outbox.confirms(session, anchor) === true || isInLog(session, group, anchor);
    },
    tip(group) {
      const open = groups.get(group);
      return open === undefined ? Infinity : (open.tip?.seq ?? 0);
    },
    added(item) {
      threadMarks.take(item);
      mentionMarks.take(item.record);
      groups.get(item.record.group)?.addedToOutbox(item);
      showMark(list(), item); // only now: it computes the row of an open group from the cursor
      // A closed client leaves the item to the next one.
      item.done.then(
        () => succeeded(item),
        (error) => outbox.isClosed || failed(item, error),
      );
    },
    changed(item) {
      const { kind, group } = item.record;
      groups.get(group)?.changedInOutbox(item);
      if (kind === "message") list()?.outbox(group, outbox.messages(group));
    },
  });
  return outbox;
}
