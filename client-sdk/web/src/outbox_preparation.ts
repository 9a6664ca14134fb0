/**
 * Prepares the items of the outbox that cannot leave as they were written: uploads their files, and lets the application
 * finish their texts. They keep their places meanwhile. The tab that wrote an item does this under a lock, for which
 * the other tabs wait: when that tab closes, one of them continues with the files in the store.
 */
import { asError, FolkmootError, LocalCode } from "./errors.ts";
import { KEPT_FILES_BYTES } from "./limits.ts";
import type { Item } from "./outbox_items.ts";
import { errorFields, type Finisher, isUnprepared, NOT_UPLOADED, type Waiting, waitingFile } from "./outbox_records.ts";
import type { FileData } from "./platform/platform.ts";
import { deleteFiles, keepFiles, readFiles } from "./store/files.ts";
import type { Store } from "./store/store.ts";
import type { Upload, UploadOptions } from "./upload.ts";

export interface PreparationHost {
  readonly store: Store | undefined;
  /** The items that have no result yet, and failed messages, by id. */
  readonly waiting: ReadonlyMap<string, Item>;
  upload(group: string, file: FileData, options: UploadOptions): Upload;
  update(item: Item, change: Partial<Waiting>): Promise<void>;
  /** Reads the record of the item from the store again. */
  load(item: Item): Promise<void>;
  end(item: Item, error: FolkmootError): void;
  changed(item: Item): void;
  kick(group: string): void;
}

interface Job {
  /** Ends the wait for the lock, or releases it. */
  readonly stop: AbortController;
  state: "waiting" | "idle" | "running";
}

const fileLost = (name: string): FolkmootError =>
  new FolkmootError(LocalCode.FileLost, "file_lost", `the device has not kept the file ${name}: send it again`, false);

export class Preparation {
  finisher: Finisher | undefined;
  readonly #host: PreparationHost;
  readonly #jobs = new Map<Item, Job>();
  #isClosed = false;

  constructor(host: PreparationHost) {
    this.#host = host;
  }

  /** Begins, continues or ends the work for an item, as its state demands. */
  follow(item: Item): void {
    const job = this.#jobs.get(item);
    if (!this.#needsPreparation(item)) {
      if (job !== undefined) this.#stop(item);
    } else if (job === undefined) this.#claim(item);
    else if (job.state === "idle" && item.state === "sending" && !this.#isClosed) void this.#run(item, job);
  }

  /** Ends the pauses of the uploads that have lost their connection. */
  reconnected(): void {
    for (const { uploads = [] } of this.#jobs.keys())
      for (const upload of uploads) if (upload?.state === "waiting") upload.resume();
  }

  /** Leaves the items to other clients. Without a session, a cancelled upload stays at the server, so they can continue it. */
  close(): void {
    this.#isClosed = true;
    for (const item of [...this.#jobs.keys()]) this.#stop(item);
  }

  #needsPreparation(item: Item): boolean {
    return this.#host.waiting.get(item.record.id) === item && isUnprepared(item.record);
  }

  #stop(item: Item): void {
    const job = this.#jobs.get(item);
    this.#jobs.delete(item);
    for (const upload of item.uploads ?? []) upload?.cancel();
    for (const source of item.sources ?? []) source.then((upload) => upload.cancel()).catch(() => {});
    // The next tab must find the files and the latest record.
    void Promise.all([item.kept, this.#host.store?.written]).then(() => job?.stop.abort());
  }

  #claim(item: Item): void {
    const { store } = this.#host;
    const { id, unfinished } = item.record;
    if (item.sources !== undefined && item.kept === undefined) item.kept = this.#storeFiles(item, item.sources);
    const locks = store?.channel === undefined ? undefined : globalThis.navigator?.locks;
    // Without locks, nobody learns that a tab has closed, so its items wait for the next visit.
    const mayTakeOver = (locks !== undefined || item.isLeftOver) && (unfinished === undefined || this.finisher);
    if (this.#isClosed) this.#stop(item);
    if (this.#isClosed || !(item.isOwn || mayTakeOver)) return;
    const job: Job = { stop: new AbortController(), state: "waiting" };
    const { signal } = job.stop;
    this.#jobs.set(item, job);
    const hold = async (): Promise<void> => {
      if (!item.isOwn) await this.#host.load(item);
      job.state = "idle";
      if (this.#jobs.get(item) === job) this.follow(item);
      if (!signal.aborted) await new Promise((resolve) => signal.addEventListener("abort", resolve));
    };
    const held = locks?.request(`${store?.channel} prepare ${id}`, { signal }, hold) ?? Promise.resolve().then(hold);
    held.catch(() => (signal.aborted ? undefined : hold())); // some frames get no locks
  }

  /** Stores the files of a new message, and after them the previews of its videos. */
  async #storeFiles(item: Item, sources: readonly Promise<Upload>[]): Promise<void> {
    const { store, waiting } = this.#host;
    const all = [...waiting.values()].filter((one) => one.isKept !== false).flatMap(({ record }) => record.files ?? []);
    const fits = all.reduce((sum, { size }) => sum + size, 0) <= KEPT_FILES_BYTES;
    const files = Promise.all(sources).then(
      (uploads) => {
        item.uploads ??= uploads;
        // A conversion may have changed the names and types, and an unfinished message notes its uploads only later.
        if (item.record.unfinished !== undefined && !this.#isClosed)
          void this.#host.update(item, { files: uploads.map(waitingFile) });
        return [...uploads.map(({ file }) => file), ...uploads.map(({ options }) => options.preview)];
      },
      () => [],
    );
    const isKept = await (store?.filesName !== undefined && fits && keepFiles(store, item.record.id, files));
    item.isKept = isKept && store?.problem === undefined;
    if (!this.#isClosed) this.#host.changed(item);
  }

  async #run(item: Item, job: Job): Promise<void> {
    const { id, group, unfinished, files } = item.record;
    const { store } = this.#host;
    if (unfinished !== undefined && this.finisher === undefined) return;
    job.state = "running";
    const isCurrent = (): boolean => this.#jobs.get(item) === job;
    try {
      if (unfinished !== undefined) await this.#finish(item, unfinished, isCurrent);
      if (files !== undefined && isCurrent()) await this.#upload(item, isCurrent);
      if (files !== undefined && store !== undefined && !isUnprepared(item.record) && store.problem === undefined)
        void deleteFiles(store, id);
    } catch (thrown) {
      if (!isCurrent()) return;
      const error = asError(thrown);
      if (item.record.kind === "message") void this.#host.update(item, { error: errorFields(error) });
      else this.#host.end(item, error);
    }
    job.state = "idle";
    this.#host.kick(group);
  }

  async #finish(item: Item, unfinished: object, isCurrent: () => boolean): Promise<void> {
    const finished = await (this.finisher as Finisher)(item.record.group, unfinished);
    const { record } = item;
    if (!isCurrent() || !("text" in record)) return;
    const { text = record.text, ...rest } = finished;
    const change = record.kind === "edit" ? { options: { ...record.options, ...rest } } : rest;
    await this.#host.update(item, { ...change, text, unfinished: undefined } as Partial<Waiting>);
  }

  async #upload(item: Item, isCurrent: () => boolean): Promise<void> {
    const { group, files = [] } = item.record;
    const known = item.uploads ?? (await Promise.all(item.sources ?? []));
    const stored = known.length > 0 ? [] : await this.#readFiles(item);
    if (!isCurrent()) return;
    const uploads = files.map(({ name, type, about, begun }, at) => {
      const before = known[at];
      if (before !== undefined && before.state !== "failed" && before.state !== "cancelled") return before;
      const options = before?.options ?? { ...about, name, type, begun, preview: stored[files.length + at] };
      return this.#host.upload(group, before?.file ?? (stored[at] as Blob), options);
    });
    item.uploads = uploads;
    const noteAddresses = (): void => {
      const isNoted = ({ address, name }: Upload, at: number): boolean =>
        item.record.files?.[at]?.begun === address && item.record.files?.[at]?.name === name;
      if (isCurrent() && !uploads.every(isNoted)) void this.#host.update(item, { files: uploads.map(waitingFile) });
    };
    const stops = uploads.map((upload) => upload.on("change", noteAddresses));
    void this.#host.update(item, { files: uploads.map(waitingFile) });
    const uploaded = await Promise.all(uploads.map(({ done }) => done)).finally(() => {
      for (const stop of stops) stop();
    });
    if (!isCurrent() || item.record.kind !== "message") return;
    const given = item.record.attachments.filter(({ object }) => object !== NOT_UPLOADED.object);
    await this.#host.update(item, { attachments: [...given, ...uploaded], files: undefined });
  }

  /** Reads the item's files and previews from the store. Throws `file_lost` if a file is missing. */
  async #readFiles({ record: { id, files = [] } }: Item): Promise<(Blob | undefined)[]> {
    const { store } = this.#host;
    const stored = store === undefined ? [] : await readFiles(store, id, 2 * files.length);
    const lost = files.find((_, at) => stored[at] === undefined);
    if (lost !== undefined) throw fileLost(lost.name);
    return stored;
  }
}

/**
 * Sets `isHeldUp` for the items of a group, and returns whether any is unprepared. Threads do not wait for each other,
 * nor do messages and edits.
 */
export function markHeldUp(items: readonly Item[]): boolean {
  const blocked = new Set<number | string>();
  for (const item of items) {
    const { record } = item;
    if (blocked.size === 0 && !item.isHeldUp && !isUnprepared(record)) continue;
    const places = record.kind === "message" ? [record.thread ?? 0, ...(record.alsoInGroup ? [0] : [])] : [record.kind];
    const mayWait = item.state === "sending" && record.clientMsgId === undefined && !record.goesAhead;
    item.isHeldUp = mayWait && places.some((place) => blocked.has(place));
    if (item.isHeldUp || isUnprepared(record)) for (const place of places) blocked.add(place);
  }
  return blocked.size > 0;
}
