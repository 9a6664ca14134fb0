/** The notes of all groups of a client: their lists, the open ones, and what the device keeps of them. */
import type { Folkmoot } from "../client.ts";
import { Emitter } from "../emitter.ts";
import type { Notes } from "../gen/folkmoot/v1/notes_pb.ts";
import { groupIdBytes, groupIdText } from "../ids.ts";
import { livingTabs } from "../platform/browser.ts";
import type { Automerge } from "./automerge.ts";
import { idNumber, newId, NoteDraft } from "./draft.ts";
import { Note, type NoteHost } from "./note.ts";
import { idText, summaryOf, type NoteSummary } from "./summary.ts";

export type NotebookEvents = {
  /** The list of this group has changed. */
  list: string;
  /** A sign-out has left only the text of unsent edits. It is now in the draft of this group. */
  returned: string;
};

/** A deleted note has no summary. */
type Listed = { readonly change: number; readonly summary: NoteSummary | undefined };

const textKey = (unsentKey: string): string => unsentKey.replace("unsent", "unsent-text");

/**
 * The store has `list GROUP`, `saved GROUP NOTE` for a note as the group has it, and `unsent GROUP NOTE TAB RANDOM` for one
 * with edits. Only one tab uses a key of the last kind, so tabs never overwrite each other's edits. The same key with
 * `unsent-text` has only the text that the edits insert: nothing else outlasts `closeKeepingUnsent`.
 */
export class Notebook extends Emitter<NotebookEvents> {
  readonly #client: Folkmoot;
  readonly #loadAutomerge: () => Promise<Automerge>;
  readonly #lists = new Map<string, Map<string, Listed>>();
  /** The open notes, and those that still send edits. */
  readonly #notes = new Set<Note>();

  /** Make one for each client. It calls `loadAutomerge` when it opens a note: import `@automerge/automerge` there. */
  constructor(client: Folkmoot, loadAutomerge: () => Promise<Automerge>) {
    super();
    this.#client = client;
    this.#loadAutomerge = loadAutomerge;
    client.on("notes", (push) => this.#take(push));
  }

  /** The notes of a group as far as they are known, the last changed one first. `refresh` reads them. */
  list(group: string): readonly NoteSummary[] {
    const all = new Map([...(this.#lists.get(group) ?? [])].map(([id, { summary }]) => [id, summary]));
    for (const { id, text } of [...this.#notes].filter((note) => note.group === group && !note.isSaved)) {
      const [title = "", ...lines] = text.split("\n").filter((line) => line.trim() !== "");
      all.set(id, { id, creator: "", writers: [], ...all.get(id), title, preview: lines.slice(0, 10).join("\n"), time: Date.now(), isUnsent: true });
    }
    return [...all.values()].filter((summary) => summary !== undefined).sort((a, b) => b.time - a.time);
  }

  /** Reads the list from the device, and then from the server. It stays up to date while the group is open. */
  async refresh(group: string): Promise<void> {
    const { store } = this.#client;
    const [kept = "[]"] = this.#lists.has(group) ? [] : (await store?.notes(`list ${group}`))?.values() ?? [];
    if (!this.#lists.has(group)) this.#lists.set(group, new Map(JSON.parse(kept) as [string, Listed][]));
    this.emit("list", group);
    const before = new Map(this.#lists.get(group));
    const answer = await this.#client.request({ case: "getNotes", value: { group: groupIdBytes(group) } }, "notes");
    // The answer replaces everything but the pushes that have come meanwhile.
    this.#lists.set(group, new Map([...(this.#lists.get(group) ?? [])].filter(([id, listed]) => before.get(id) !== listed)));
    this.#take(answer);
    const list = this.#lists.get(group) ?? new Map<string, Listed>();
    void store?.keepNote(`list ${group}`, JSON.stringify([...list]));
    for (const [id, { summary }] of before) {
      if (summary !== undefined && list.get(id)?.summary === undefined) void store?.keepNote(`saved ${group} ${id}`, undefined);
    }
  }

  /** Opens a note, also without a connection if the device has kept it. Close it when the user leaves it. */
  async open(group: string, id: string): Promise<Note> {
    const automerge = await this.#loadAutomerge();
    await this.resume();
    const [kept] = (await this.#client.store?.notes(`saved ${group} ${id}`))?.values() ?? [];
    const known = [...this.#notes].find((note) => note.group === group && note.id === id);
    return (known ?? this.#add(group, id, new NoteDraft(automerge, kept), kept !== undefined)).opened();
  }

  /** Opens an empty note. The group has it after the first edit. */
  async create(group: string): Promise<Note> {
    return this.#add(group, newId(), new NoteDraft(await this.#loadAutomerge()), true).opened();
  }

  /** Deletes a note for all members. Only its creator and admins can do this. */
  async delete(group: string, id: string): Promise<void> {
    await this.#client.request({ case: "deleteNote", value: { group: groupIdBytes(group), id: idNumber(id) } }, "ok");
    await Promise.all([...this.#notes].filter((note) => note.group === group && note.id === id).map((note) => note.discard()));
    const listed = this.#lists.get(group);
    listed?.set(id, { change: (listed.get(id)?.change ?? 0) + 1, summary: undefined });
    this.emit("list", group);
  }

  /** Sends the edits that closed tabs and earlier runs have left in the store, or see `returned`. Call it when the client starts. */
  async resume(): Promise<void> {
    const { store } = this.#client;
    if (store === undefined) return;
    const adopt = async (): Promise<void> => {
      const living = await livingTabs();
      const unsent = await store.notes("unsent");
      for (const [key, kept] of unsent) {
        const [kind, group = "", id = "", tab] = key.split(" ");
        if (tab === store.tab || living.some((lock) => lock.endsWith(` tab ${tab}`))) continue;
        if (kind !== "unsent") {
          if (unsent.has(key.replace("unsent-text", "unsent"))) continue;
          await this.#client.addToDraft(group, kept);
          await store.keepNote(key, undefined);
          this.emit("returned", group);
          continue;
        }
        const draft = new NoteDraft(await this.#loadAutomerge(), kept);
        const ownKey = this.#unsentKey(group, id);
        await this.#keepUnsent(ownKey, draft);
        await this.#keepUnsent(key, undefined);
        this.#add(group, id, draft, true, ownKey);
      }
    };
    // Two tabs that took the same edits would both send them.
    await (globalThis.navigator?.locks?.request(`${store.channel} notes`, adopt) ?? adopt());
  }

  #unsentKey(group: string, id: string): string {
    return `unsent ${group} ${id} ${this.#client.store?.tab} ${newId()}`;
  }

  /** Without a draft, it deletes the edits. In this order, only a sign-out leaves a text without its note. */
  async #keepUnsent(key: string, draft: NoteDraft | undefined): Promise<void> {
    const { store } = this.#client;
    await Promise.all([
      draft && store?.keepNote(key, draft.save()),
      store?.keepNote(textKey(key), draft?.unsentText || undefined),
      draft === undefined && store?.keepNote(key, undefined),
    ]);
  }

  #add(group: string, id: string, draft: NoteDraft, isLoaded: boolean, unsentKey = this.#unsentKey(group, id)): Note {
    const { store } = this.#client;
    const host: NoteHost = {
      client: this.#client,
      keep: async (kept) => {
        this.emit("list", group);
        if (kept?.isSaved === false) return this.#keepUnsent(unsentKey, kept);
        await Promise.all([store?.keepNote(`saved ${group} ${id}`, kept?.exists ? kept.save() : undefined), this.#keepUnsent(unsentKey, undefined)]);
      },
      ended: () => {
        this.#notes.delete(note);
        this.emit("list", group);
      },
    };
    const note: Note = new Note(host, group, id, draft, isLoaded);
    this.#notes.add(note);
    this.emit("list", group);
    return note;
  }

  #take({ group: bytes, notes, nowMs }: Notes): void {
    const group = groupIdText(bytes);
    const list = this.#lists.get(group);
    if (list === undefined) return;
    for (const note of notes) {
      const [id, change] = [idText(note.id), Number(note.value?.change ?? 0n)];
      if (change >= (list.get(id)?.change ?? 0)) list.set(id, { change, summary: summaryOf(note, nowMs) });
    }
    this.emit("list", group);
  }
}
