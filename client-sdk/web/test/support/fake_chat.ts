/** How a simulated server answers requests about reactions, threads, people and conversations. */
import { create } from "@bufbuild/protobuf";
import { readEntry, type Entry } from "../../src/entry.ts";
import { Code, FolkmootError } from "../../src/errors.ts";
import { GroupsSchema, MessagesSchema, OkSchema, PeopleSchema, type ClientFrame, type ServerFrame } from "../../src/gen/folkmoot/v1/client_pb.ts";
import { ReactorsSchema, ResponsesSchema } from "../../src/gen/folkmoot/v1/responses_pb.ts";
import type { SealedEntry } from "../../src/gen/folkmoot/v1/entry_pb.ts";
import { userIdBytes, userIdText } from "../../src/ids.ts";
import type { FakeCluster, FakeLog } from "./fake_cluster.ts";

export interface Context {
  cluster: FakeCluster;
  /** The user who asks. */
  user: string;
  nicks: Map<string, string>;
  /** User ids by token. Here a token is also the user's id in the application. */
  users: Map<string, string>;
}

const known = new WeakMap<SealedEntry, Entry>();
/** Reads each entry only once. */
function decoded(sealed: SealedEntry): Entry {
  const entry = known.get(sealed) ?? readEntry(sealed);
  known.set(sealed, entry);
  return entry;
}
const entriesOf = (log: FakeLog): Entry[] => log.entries.map(decoded);

/** The replies in each thread, without recalled ones. */
function threads(entries: readonly Entry[]): Map<number, number[]> {
  const recalled = new Set(entries.filter((entry) => entry.kind === "recall").map((entry) => Number(entry.header.target)));
  const found = new Map<number, number[]>();
  for (const { seq, header } of entries) {
    if (header.thread > 0n && !recalled.has(seq)) found.set(Number(header.thread), [...(found.get(Number(header.thread)) ?? []), seq]);
  }
  return found;
}

export function responses(log: FakeLog, user: string, from: number, to: number) {
  const entries = entriesOf(log);
  const replies = threads(entries);
  const messages = entries.slice(from - 1, to).map(({ seq }) => {
    const thread = replies.get(seq) ?? [];
    const counted = { seq: BigInt(seq), replies: BigInt(thread.length), lastReply: BigInt(thread.at(-1) ?? 0) };
    return log.reactions.has(seq) ? { ...log.reactions.of(seq, user), ...counted } : counted;
  });
  return messages.filter((message) => "reactions" in message || message.replies > 0n);
}

/** Returns the latest edit of a message, or its recall. */
function latestChange(log: FakeLog, seq: number): SealedEntry[] {
  const changes = log.entries.filter((sealed) => decoded(sealed).header.target === BigInt(seq));
  const recall = changes.find((sealed) => readEntry(sealed).kind === "recall");
  return [recall ?? changes.at(-1)].filter((sealed) => sealed !== undefined);
}

export function answerChat(request: ClientFrame["request"], { cluster, user, nicks, users }: Context): Exclude<ServerFrame["body"], { case: undefined }> {
  const find = (group: Uint8Array): FakeLog => {
    const log = cluster.find(group);
    if (log === undefined) throw FolkmootError.of(Code.NotFound);
    return log;
  };
  const person = (id: string) => ({ user: userIdBytes(id), name: nicks.get(id) ?? "" });
  switch (request.case) {
    case "reactTo": {
      const { group, seq, emoji, remove } = request.value;
      const log = find(group);
      if (seq < 1n || Number(seq) > log.entries.length) throw FolkmootError.of(Code.TargetNotFound);
      log.react(user, Number(seq), emoji, remove);
      return { case: "ok", value: create(OkSchema) };
    }
    case "voteIn":
      find(request.value.group).votes.set(`${user} ${request.value.seq}`, request.value.choices);
      return { case: "ok", value: create(OkSchema) };
    case "markThread":
      find(request.value.group).threadMarks.push([Number(request.value.root), Number(request.value.read)]);
      return { case: "ok", value: create(OkSchema) };
    case "getResponses": {
      const log = find(request.value.group);
      const [from, to] = [Number(request.value.from), Number(request.value.to)];
      if (from < 1 || to - from >= 1_000) throw FolkmootError.of(Code.Invalid);
      const messages = responses(log, user, from, to);
      return { case: "responses", value: create(ResponsesSchema, { group: log.bytes, messages, countedTo: BigInt(log.entries.length) }) };
    }
    case "getReactors": {
      // One user on each page, so that some pages are empty.
      const { group, seq, emoji, page } = request.value;
      const all = [...find(group).reactions.users(Number(seq))];
      const at = page.length === 0 ? 0 : all.findIndex(([one]) => one === userIdText(page)) + 1;
      const found = all.slice(at, at + 1).map(([one, own]) => ({
        user: userIdBytes(one), emoji: own.filter((each) => emoji === "" || each === emoji),
      }));
      return { case: "reactors", value: create(ReactorsSchema, {
        group, reactors: found.filter((one) => one.emoji.length > 0), next: at + 1 < all.length ? found[0]!.user : new Uint8Array(),
      }) };
    }
    case "getMessages": {
      const { group, seqs, thread, before, limit } = request.value;
      const log = find(group);
      const all = thread === 0n ? seqs.map(Number) : threads(entriesOf(log)).get(Number(thread)) ?? [];
      const wanted = all.filter((seq) => before === 0n || seq < Number(before));
      const found = thread === 0n ? wanted : wanted.slice(-(limit || 50));
      return { case: "messages", value: create(MessagesSchema, {
        group, entries: found.flatMap((seq) => log.entries[seq - 1] ?? []),
        changes: found.flatMap((seq) => latestChange(log, seq)), more: found.length < wanted.length,
      }) };
    }
    case "getPeople":
      if (request.value.users.length > 100) throw FolkmootError.of(Code.Invalid);
      return { case: "people", value: create(PeopleSchema, { people: request.value.users.map((id) => person(userIdText(id))) }) };
    case "findUser": {
      const found = users.get(request.value.subject);
      return { case: "people", value: create(PeopleSchema, { people: found === undefined ? [] : [person(found)] }) };
    }
    case "setCard":
      nicks.set(user, request.value.name);
      return { case: "ok", value: create(OkSchema) };
    case "updateSelf": {
      const { muted = false, pinned = false, hidden = false } = request.value.self ?? {};
      find(request.value.group).set(user, { muted, pinned, hidden });
      return { case: "ok", value: create(OkSchema) };
    }
    case "listGroups": {
      if (cluster.lists !== undefined) return { case: "groups", value: cluster.lists(request.value) };
      const named = request.value.groups.map(find);
      const logs = (named.length > 0 ? named : cluster.logs).filter((log) => log.members.has(user));
      return { case: "groups", value: create(GroupsSchema, { groups: logs.map((log) => {
        const { muted = false, pinned = false, hidden = false } = log.own.get(user) ?? {};
        const head = log.head();
        const expired = log.hasExpired && { last: { seq: head.seq, hlc: head.hlc, eraseAtMs: 1n } };
        const threads = log.followed.filter(({ unread }) => unread > 0).length;
        // By default, the answer is from before the user has read anything.
        const unread = head.count - (cluster.countsUnread ? log.cursorValue(user).count : 0n);
        const cursor = cluster.countsUnread ? { cursor: log.cursorValue(user) } : {};
        return { group: log.bytes, name: log.id, head, unread, ...cursor, listed: true, muted, pinned, hidden, threads, ...expired };
      }) }) };
    }
    default:
      throw FolkmootError.of(Code.UnknownRequest);
  }
}
