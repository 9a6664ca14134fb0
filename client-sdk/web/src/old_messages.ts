/**
 * Moves into the outbox the messages that earlier versions of the app have queued in the database of files. This module
 * is loaded only if there are any.
 */
import type { Post } from "./group_types.ts";
import { HANDED_OVER, type WaitingFile, withFiles } from "./outbox_records.ts";
import { newMessageOf } from "./posts.ts";
import { filesOf, readFile, transact, unsealJson } from "./store/files.ts";
import { result } from "./store/indexed_db.ts";
import type { Store } from "./store/store.ts";

interface OldMessage {
  readonly group: string;
  readonly post: Post;
  /** The names that the user has typed, if the server had not found their members yet. */
  readonly unchosen?: object;
  readonly time: number;
  readonly files: readonly Pick<WaitingFile, "about" | "begun">[];
}

/** Moves an old message into the outbox. If the page that queued it is still open, waits until that page closes. */
export async function takeOver(store: Store, oldId: string): Promise<void> {
  const move = (): Promise<void> =>
    store.withFiles(async (cipher) => {
      const [row, contents = []] =
        (await transact(store, (files, messages) =>
          Promise.all([result(messages.get(oldId)), result<object[]>(files.getAll(filesOf(oldId)))]),
        )) ?? [];
      if (row === undefined) return;
      if (!(await store.hasTaken(oldId))) {
        const { group, post, unchosen, time, files }: OldMessage = cipher ? await unsealJson(cipher, row.sealed) : row;
        const described = contents.map(async (stored, at) => {
          const { name, type, size } = (await readFile(cipher, stored)) as File;
          return { ...files[at], name, type, size };
        });
        const message = newMessageOf(post.text ?? "", { ...post, unfinished: unchosen && { unchosen } });
        const progress = { id: HANDED_OVER + oldId, group, order: time * 1_000, version: 0 };
        await store.keepUnsent({ ...withFiles(message, await Promise.all(described)), ...progress });
      }
      if (store.problem === undefined) await transact(store, (_, messages) => void messages.delete(oldId));
    });
  await (globalThis.navigator?.locks?.request(`${store.filesName} ${oldId}`, move) ?? move());
}
