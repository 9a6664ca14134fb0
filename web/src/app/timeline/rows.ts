/** The rows of a timeline: messages, events such as joins, and what is still to be sent. */
import { isPicture, sizeInTimeline } from "../media/pictures.ts";
import { clientMsgIdText, type Entry, type KeyChange, type Message, type Notice, type Outgoing } from "../sdk.ts";

export type Row =
  | { readonly kind: "message"; readonly key: string; readonly message: Message; readonly time: number }
  /** Joins and departures that follow each other. */
  | { readonly kind: "events"; readonly key: string; readonly messages: readonly Message[]; readonly time: number }
  /** Deleted messages that follow each other. `seq` is that of the first one. */
  | { readonly kind: "deleted"; readonly key: string; readonly seq: number; readonly count: number; readonly time: number }
  /** What others have written while the group's home cannot be reached. */
  | { readonly kind: "tentative"; readonly key: string; readonly entry: Entry; readonly time: number }
  | { readonly kind: "outgoing"; readonly key: string; readonly outgoing: Outgoing; readonly time: number }
  /** A line that only this user sees. */
  | { readonly kind: "notice"; readonly key: string; readonly notice: Notice; readonly time: number }
  /** A change of those who can read an encrypted conversation. */
  | { readonly kind: "keys"; readonly key: string; readonly change: KeyChange; readonly time: number }
  /** Stands between the first message of a thread and its replies. */
  | { readonly kind: "line"; readonly key: string; readonly text: string; readonly time: number };

/** Messages of one sender within this time are shown together. */
const TOGETHER_MS = 5 * 60_000;
/** Messages whose rows are kept together, by their seq. In a large group, most of them never change. */
const BLOCK = 512;
/** Events that one row can hold. */
const EVENTS_MOST = 200;
/** From this number on, deleted messages share one row. */
const FOLDED_LEAST = 3;

export const isText = ({ entry }: Message): boolean => entry.kind === "message" || entry.kind === "action" || (entry.kind === "notice" && entry.sender !== "");
const isQuiet = ({ entry }: Message): boolean => entry.kind === "join" || entry.kind === "leave";

/** Such as a change of an application's data, or what an erased person once did. */
export const isInvisible = (message: Message): boolean =>
  (message.recalled && !isText(message) && message.entry.header.blank)
  || (message.entry.kind === "profile" && Object.values(message.entry.settings ?? {}).every((value) => value === undefined));

/** Whether a message has a row among those of the group. */
export const isInTimeline = (message: Message): boolean => (message.thread === undefined || message.alsoInGroup) && !isInvisible(message);
/** Whether an unsent message belongs into this thread, or with undefined into the timeline. */
const belongsTo = (thread: number | undefined, unsent: { thread?: number | undefined; alsoInGroup?: boolean | undefined }): boolean =>
  unsent.thread === thread || (thread === undefined && unsent.alsoInGroup === true);

/** The seq of the first entry in a row. */
export const seqOf = (row: Row): number =>
  row.kind === "message" ? row.message.seq : row.kind === "events" ? row.messages[0]?.seq ?? 0 : row.kind === "notice" ? row.notice.behind
    : row.kind === "keys" ? row.change.behind : row.kind === "deleted" ? row.seq : Infinity;

/** The first message of a thread stays: it leads to its replies. */
const mayFold = ({ recalled, replies }: Message): boolean => recalled && replies === 0;

/** Whether a message makes the timeline longer. Thousands of deleted ones can share one row. */
export const fillsTimeline = (message: Message): boolean => isInTimeline(message) && !mayFold(message);

/** How many deleted messages a row can give to a shared one. */
const deletedIn = (row: Row | undefined): number =>
  row?.kind === "deleted" ? row.count : Number(row?.kind === "message" && mayFold(row.message));

/** Adds a row, and folds the deleted messages at the end, so that removed spam leaves one line. */
function pushFolded(rows: Row[], row: Row): void {
  let [from, count] = [rows.length, deletedIn(row)];
  while (count > 0 && deletedIn(rows[from - 1]) > 0) count += deletedIn(rows[--from]);
  const first = count < FOLDED_LEAST ? undefined : rows[from];
  if (first === undefined) rows.push(row);
  else rows.splice(from, Infinity, { kind: "deleted", key: row.key, seq: seqOf(first), count, time: first.time });
}

export class Rows {
  /** The keys of messages that were outgoing, by their client message id: the row stays the same when it is committed. */
  readonly #sent = new Map<string, string>();
  readonly #known = new WeakMap<Message, Row>();
  readonly #blocks = new Map<number, { readonly messages: readonly Message[]; readonly rows: readonly Row[] }>();
  readonly #times = new Map<number, number>();
  #pending: readonly Outgoing[] = [];

  #keyOf({ entry }: Message): string {
    const id = entry.clientMsgId;
    return (this.#sent.size > 0 && id.length > 0 && this.#sent.get(clientMsgIdText(id))) || `m${entry.seq}`;
  }

  #rowOf(message: Message): Row {
    let row = this.#known.get(message);
    if (row === undefined) {
      row = { kind: "message", key: this.#keyOf(message), message, time: message.time };
      this.#known.set(message, row);
    }
    return row;
  }

  /** The rows of messages. Those of blocks in which nothing has changed are the ones of before. */
  #ofMessages(messages: readonly Message[], thread: number | undefined): Row[] {
    const rows: Row[] = [];
    for (let from = 0; from < messages.length;) {
      const number = Math.floor((messages[from]?.seq ?? 0) / BLOCK);
      let block = this.#blocks.get(number);
      const isSame = block?.messages.every((message, at) => message === messages[from + at]) === true
        && Math.floor((messages[from + block!.messages.length]?.seq ?? Infinity) / BLOCK) !== number;
      if (block === undefined || !isSame) {
        let to = from;
        while (to < messages.length && Math.floor((messages[to]?.seq ?? 0) / BLOCK) === number) to++;
        const own = messages.slice(from, to);
        this.#blocks.set(number, (block = { messages: own, rows: this.#ofBlock(own, thread) }));
      }
      for (const row of block.rows) pushFolded(rows, row);
      from += block.messages.length;
    }
    return rows;
  }

  #ofBlock(messages: readonly Message[], thread: number | undefined): readonly Row[] {
    const rows: Row[] = [];
    let events: Message[] = [];
    const end = (): void => {
      const [first] = events;
      if (first !== undefined) rows.push({ kind: "events", key: `e${first.seq}`, messages: events, time: first.time });
      events = [];
    };
    for (const message of messages) {
      if (thread === undefined && !isInTimeline(message)) continue;
      if (isText(message)) {
        if (events.length > 0) end();
        pushFolded(rows, this.#rowOf(message));
        continue;
      }
      const last = events.at(-1);
      const continues = last !== undefined && isQuiet(last) && isQuiet(message) && last.entry.kind === message.entry.kind;
      if (!continues || events.length >= EVENTS_MOST || message.time - last.time > TOGETHER_MS) end();
      events.push(message);
    }
    end();
    return rows;
  }

  /** The rows of a group, or of one of its threads. */
  of(
    messages: readonly Message[], outgoing: readonly Outgoing[], thread: number | undefined,
    tentative: readonly Entry[] = [], notices: readonly Notice[] = [], changes: readonly KeyChange[] = [],
  ): readonly Row[] {
    for (const { key, clientMsgId } of [...this.#pending, ...outgoing]) {
      if (clientMsgId !== undefined) this.#sent.set(clientMsgIdText(clientMsgId), `o${key}`);
    }
    this.#pending = [...outgoing];
    const rows = this.#ofMessages(messages, thread);
    for (const notice of notices) {
      const at = rows.findLastIndex((row) => seqOf(row) <= notice.behind) + 1;
      rows.splice(at, 0, { kind: "notice", key: `n${notice.id}`, notice, time: notice.time });
    }
    for (const change of changes) {
      const at = rows.findLastIndex((row) => seqOf(row) <= change.behind) + 1;
      const time = (rows[at - 1] ?? rows[at])?.time ?? Date.now();
      rows.splice(at, 0, { kind: "keys", key: `k${change.behind}${change.kind}${change.user}`, change, time });
    }
    for (const entry of tentative) {
      if (entry.text === "" || (Number(entry.header.thread) || undefined) !== thread) continue;
      rows.push({ kind: "tentative", key: `t${entry.sender}${clientMsgIdText(entry.clientMsgId)}`, entry, time: entry.time });
    }
    for (const item of outgoing) {
      if (!belongsTo(thread, item)) continue;
      let time = this.#times.get(item.key);
      if (time === undefined) this.#times.set(item.key, (time = Date.now()));
      rows.push({ kind: "outgoing", key: `o${item.key}`, outgoing: item, time });
    }
    return rows;
  }
}

/** Whether a row continues the one before it, without a name and a picture of its own. */
export function continues(row: Row, before: Row | undefined, me: string | undefined): boolean {
  if (before === undefined || row.kind === "events" || before.kind === "events" || row.kind === "notice" || before.kind === "notice") return false;
  if (row.kind === "line" || before.kind === "line" || row.kind === "deleted" || before.kind === "deleted") return false;
  if (row.kind === "keys" || before.kind === "keys") return false;
  // Bots of applications have a name, but no id.
  const senderOf = (one: typeof row): string | undefined => (one.kind === "message" ? one.message.sender || `bot ${one.message.nick}` : one.kind === "tentative" ? one.entry.sender : me);
  const answers = row.kind === "tentative" ? undefined : (row.kind === "outgoing" ? row.outgoing : row.message).replyTo;
  return senderOf(row) === senderOf(before) && row.time - before.time < TOGETHER_MS && answers === undefined;
}

/** The first message after what the user has read, up to `head`; undefined if all was read. */
export function firstUnread(rows: readonly Row[], read: number, head: number, me: string | undefined): string | undefined {
  const row = rows.find((one) => one.kind === "message" && one.message.seq > read && one.message.seq <= head && one.message.sender !== me && !one.message.recalled);
  return row?.key;
}

export const PACKET_PX = 90;
export const CALL_PX = 48;
export const pollHeight = ({ options }: { readonly options: readonly unknown[] }): number => 90 + 44 * options.length;

export const sizeOf = (row: Row | undefined): number => {
  if (row === undefined || row.kind === "events" || row.kind === "notice" || row.kind === "line" || row.kind === "deleted" || row.kind === "keys") return 30;
  if (row.kind === "outgoing" && (row.outgoing.files ?? row.outgoing.packet) !== undefined) return 100;
  if (row.kind === "message" && row.message.call !== undefined) return 30 + CALL_PX;
  const isPacket = row.kind === "message" && row.message.packet !== undefined;
  const { text, attachments, poll } = row.kind === "outgoing" ? row.outgoing : row.kind === "tentative" ? row.entry : row.message;
  const pictures = attachments.filter(isPicture);
  const [first] = pictures;
  const columns = pictures.length === 2 || pictures.length === 4 ? 2 : 3;
  const high = first === undefined ? 0 : pictures.length === 1 ? sizeInTimeline(first).height : Math.ceil(pictures.length / columns) * (380 / columns);
  return 30 + 22 * Math.min(20, Math.floor(text.length / 70)) + high + 65 * (attachments.length - pictures.length)
    + (poll === undefined ? 0 : pollHeight(poll)) + (isPacket ? PACKET_PX : 0);
};
