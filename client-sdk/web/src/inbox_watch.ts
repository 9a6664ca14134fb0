/** Keeps the inbox up to date. */
import { create } from "@bufbuild/protobuf";
import type { Folkmoot } from "./client.ts";
import { asError, Code, FolkmootError } from "./errors.ts";
import { GetInboxSchema } from "./gen/folkmoot/v1/threads_pb.ts";
import { groupIdBytes } from "./ids.ts";
import type { InboxPage } from "./inbox.ts";
import { INBOX_REFRESH_MS, LIST_PAUSE_MS } from "./limits.ts";
import { isNamedInGroup, mentionFromWire } from "./mention_marks.ts";

export interface InboxState {
  /** The latest inbox; undefined until a server has answered. It is kept when a later refresh fails. */
  readonly page?: InboxPage | undefined;
  /** Why the last refresh has failed. */
  readonly error?: FolkmootError | undefined;
}

/** The seqs of the unread messages of one group that mention or answer the user, oldest first: at most 100. */
export async function readUnreadMentions(client: Folkmoot, group: string): Promise<number[]> {
  const value = create(GetInboxSchema, { groups: [groupIdBytes(group)] });
  const { groups, unknown } = await client.request({ case: "getInbox", value }, "inbox");
  if (unknown.length > 0) throw FolkmootError.of(Code.Unavailable);
  const unread = groups.flatMap(({ unread }) => unread.map(mentionFromWire));
  return unread.filter(isNamedInGroup).map(({ seq }) => seq);
}

/**
 * Reads `client.inbox()` now, when a count of mentions or threads changes, and every 30 seconds for edits and further
 * replies. Returns the function that stops this.
 */
export function watchInbox(client: Folkmoot, listener: (state: InboxState) => void): () => void {
  const version = (): string => {
    const counts = client.conversations.list.map((one) => [one.group, one.mentions, one.threads, one.threadMentions]);
    return `${client.state} ${counts.sort()}`;
  };
  let state: InboxState = {};
  let last = { version: "", time: 0 };
  let timer: ReturnType<typeof setTimeout> | undefined;
  let isStopped = false;
  const check = async (): Promise<void> => {
    if (last.version !== version() || (!client.away && Date.now() - last.time >= INBOX_REFRESH_MS)) {
      last = { version: version(), time: Date.now() };
      state = await client.inbox({ cached: true }).then(
        (page) => ({ page }),
        (error: unknown) => ({ page: state.page, error: asError(error) }),
      );
      if (!isStopped) listener(state);
    }
    if (!isStopped && client.state !== "closed" && client.state !== "refused") timer = setTimeout(check, LIST_PAUSE_MS);
  };
  void check();
  return () => {
    isStopped = true;
    clearTimeout(timer);
  };
}
