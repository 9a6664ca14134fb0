/** The files that the user has chosen for the next message. Once that is sent, they are in the client's outbox. */
import { Emitter, type Group, type Outgoing, type QueuedPost, type Upload, type UploadOptions } from "../sdk.ts";

/** A file that the user has chosen. Its upload begins at once. */
export interface Chosen {
  readonly key: number;
  readonly file: File;
  /** Missing while the browser reads a video or converts a photo. */
  upload: Upload | undefined;
  /** Resolves with `upload`. */
  readonly begun: Promise<Upload>;
}

/** Reads what the server cannot. If a module does not load, others can still download the file. */
async function beginUpload(group: Group, file: File): Promise<Upload> {
  const isPlayed = /^(video|audio)\//.test(file.type);
  const about = isPlayed ? await import("./describe.ts").then(({ describe }) => describe(file), () => ({})) : {};
  const isHeic = /\.hei[cf]$/i.test(file.name);
  return group.media.upload(isHeic ? await import("./heic.ts").then(({ asJpeg }) => asJpeg(file)).catch(() => file) : file, about);
}

const cancel = ({ begun }: Chosen): void => void begun.then((upload) => upload.cancel());

export class Uploads extends Emitter<{ change: undefined }> {
  readonly #chosen = new Map<string, readonly Chosen[]>();
  /** The messages whose files the browser may not have stored. */
  #sent: readonly Outgoing[] = [];
  #next = 1;

  constructor() {
    super();
    addEventListener("beforeunload", (event) => this.#unkept().length > 0 && event.preventDefault());
  }

  /** The files for the next message in a group or thread. */
  chosen(group: Group, thread: number | undefined): readonly Chosen[] {
    return this.#chosen.get(`${group.id} ${thread}`) ?? [];
  }

  /** Whether a reload would lose something. */
  get holdsFiles(): boolean {
    return [...this.#chosen.values(), this.#unkept()].some(({ length }) => length > 0);
  }

  #unkept(): readonly Outgoing[] {
    return this.#sent.filter(({ files, isKept, error }) => files !== undefined && isKept !== true && error === undefined);
  }

  #choose(group: Group, thread: number | undefined, files: readonly Chosen[]): void {
    this.#chosen.set(`${group.id} ${thread}`, files);
    this.emit("change", undefined);
  }

  /** With `about`, the files are uploaded as they are. */
  add(group: Group, thread: number | undefined, files: readonly File[], about?: UploadOptions): void {
    const added = files.map((file) => {
      const upload = about && group.media.upload(file, about);
      const one = { key: this.#next++, file, upload, begun: upload ? Promise.resolve(upload) : beginUpload(group, file) };
      void one.begun.then((begun) => {
        one.upload = begun;
        this.emit("change", undefined);
      });
      return one;
    });
    this.#choose(group, thread, [...this.chosen(group, thread), ...added]);
  }

  remove(group: Group, thread: number | undefined, one: Chosen): void {
    cancel(one);
    this.#choose(group, thread, this.chosen(group, thread).filter((other) => other !== one));
  }

  /** Puts a message with the chosen files of its group or thread into the outbox. */
  send(group: Group, post: QueuedPost): Outgoing {
    const files = this.chosen(group, post.thread).map(({ file, upload, begun }) => upload ?? { file, upload: begun });
    const outgoing = group.post({ ...post, files });
    this.#sent = [...this.#unkept(), outgoing];
    if (files.length > 0) this.#choose(group, post.thread, []);
    return outgoing;
  }

  /** Ends the uploads of the chosen files. */
  close(): void {
    for (const one of [...this.#chosen.values()].flat()) cancel(one);
    this.#chosen.clear();
    this.emit("change", undefined);
  }
}
