/** Uploads a file in pieces, and continues after lost connections (tus 1.0). */
import type { Attachment } from "./attachments.ts";
import { fullJitter, Sleeper } from "./backoff.ts";
import { Emitter } from "./emitter.ts";
import type { SealedFile } from "./encryption/files.ts";
import { FolkmootError, LocalCode, asError, closedError } from "./errors.ts";
import { isEncrypted } from "./ids.ts";
import { UPLOAD_PIECE, UPLOAD_PIECE_MIN, UPLOAD_TRIES, UPLOAD_WAIT_MS } from "./limits.ts";
import type { MediaAccess, MediaRequest, MediaResponse } from "./media_http.ts";
import type { FileData } from "./platform/platform.ts";
import { transferRequest } from "./transfers.ts";

/** What the server cannot find out by itself, because it does not decode videos and sounds. */
export interface UploadOptions {
  /** Default: the name of the file. */
  readonly name?: string;
  /** Media type. The server checks it against the content. Default: that of the file. */
  readonly type?: string;
  /** Picture to show until the video plays. For a picture, the server makes it. */
  readonly preview?: FileData | undefined;
  /** Size of a video in pixels. */
  readonly width?: number;
  readonly height?: number;
  /** Length of a video or sound, in milliseconds. */
  readonly duration?: number;
  /** Loudness of a sound over time, from 0 to 255. At most 64 values. */
  readonly waveform?: Uint8Array;
  /** The `address` of an upload of the same file that an earlier visit began: it continues there. An encrypted one begins again. */
  readonly begun?: string | undefined;
  /** It is for `group.set({ picture })`. The server sees the picture of an encrypted group too. */
  readonly isGroupPicture?: boolean;
}

/** `waiting`: the connection is lost, and the upload continues by itself. */
export type UploadState = "sending" | "waiting" | "paused" | "done" | "failed" | "cancelled";

export type UploadEvents = {
  /** The state or the number of sent bytes changed. */
  change: Upload;
};

const TUS = { "tus-resumable": "1.0.0" };

/** Encodes text for `Upload-Metadata`. */
function base64(text: string): string {
  return btoa(String.fromCharCode(...new TextEncoder().encode(text)));
}

export class Upload extends Emitter<UploadEvents> {
  readonly name: string;
  readonly type: string;
  /** In bytes. */
  readonly size: number;
  /** The file and the options that `group.media.upload` got. */
  readonly file: FileData;
  readonly options: UploadOptions;
  /** Resolves with the attachment for `group.post`. Rejects if the upload fails or is cancelled. */
  readonly done: Promise<Attachment>;
  readonly #access: MediaAccess;
  readonly #group: string;
  /** What the server gets. */
  #file: Blob;
  readonly #isEncrypted: boolean;
  #sealed: SealedFile | undefined;
  #attachment: Attachment | undefined;
  #resolve!: (attachment: Attachment) => void;
  #reject!: (error: FolkmootError) => void;
  #state: UploadState = "sending";
  #sent = 0;
  #piece = UPLOAD_PIECE;
  #error: FolkmootError | undefined;
  #path: string | undefined;
  #preview: Upload | undefined;
  #abort = new AbortController();
  readonly #sleeper = new Sleeper();
  #running = false;

  /** `group.media.upload` makes it. */
  constructor(access: MediaAccess, group: string, file: FileData, options: UploadOptions) {
    super();
    this.#access = access;
    this.#group = group;
    this.file = this.#file = file;
    this.options = options;
    this.name = options.name ?? ("name" in file && typeof file.name === "string" ? file.name : "file");
    this.type = options.type ?? file.type;
    this.size = file.size;
    this.#isEncrypted = isEncrypted(group) && options.isGroupPicture !== true;
    this.#path = this.#isEncrypted ? undefined : options.begun;
    this.done = new Promise((resolve, reject) => ([this.#resolve, this.#reject] = [resolve, reject]));
    this.done.catch(() => {}); // applications can read `state` instead
    if (options.preview !== undefined) this.#preview = new Upload(access, group, options.preview, { name: "preview" });
    void this.#run();
  }

  get state(): UploadState {
    return this.#state;
  }
  /** Number of bytes that the server has or is receiving. */
  get sent(): number {
    return this.#sent;
  }
  /** Where the server keeps the upload. After a restart, pass it on as `begun`. */
  get address(): string | undefined {
    return this.#path;
  }
  /** The result, once the state is `done`. */
  get attachment(): Attachment | undefined {
    return this.#attachment;
  }
  /** Why the upload failed, or why it waits. */
  get error(): FolkmootError | undefined {
    return this.#error;
  }

  /** Stops sending until `resume`. The server keeps what it has for a day. */
  pause(): void {
    if (this.#state !== "sending" && this.#state !== "waiting") return;
    this.#set("paused");
    this.#stop();
  }

  /** Continues after `pause`, and tries a failed upload again at once while it waits. */
  resume(): void {
    if (this.#state !== "paused" && this.#state !== "waiting") return;
    this.#set("sending");
    this.#stop();
    void this.#run();
  }

  /** Ends the upload, and deletes what the server has. */
  cancel(): void {
    if (this.#state === "done" || this.#state === "failed" || this.#state === "cancelled") return;
    this.#set("cancelled");
    this.#stop();
    this.#preview?.cancel();
    if (this.#path !== undefined) this.#request(this.#path, { method: "DELETE" }).catch(() => {}); // it expires
    this.#reject(closedError("the upload was cancelled"));
  }

  #stop(): void {
    this.#abort.abort();
    this.#sleeper.wake();
    this.#abort = new AbortController();
  }

  #set(state: UploadState): void {
    this.#state = state;
    this.emit("change", this);
  }

  #progress(sent: number): void {
    this.#sent = Math.min(sent, this.size);
    this.emit("change", this);
  }

  async #run(): Promise<void> {
    if (this.#running) return; // the running loop continues
    this.#running = true;
    // Lost connections lengthen the backoff, but only the other failures count towards the limit.
    let failures = 0;
    let counted = 0;
    while (this.#state === "sending" || this.#state === "waiting") {
      const { signal } = this.#abort;
      const before = this.#sent;
      try {
        const attachment = await this.#attempt(signal);
        if (signal.aborted) continue;
        this.#error = undefined;
        this.#attachment = attachment;
        this.#set("done");
        this.#resolve(attachment);
      } catch (thrown) {
        if (signal.aborted) continue;
        const error = asError(thrown);
        if (this.#sent > before) [failures, counted] = [0, 0];
        const isLost = error.code === LocalCode.Disconnected;
        if (!isLost && (!error.temporary || error.retryAfterMs > UPLOAD_WAIT_MS || ++counted > UPLOAD_TRIES)) {
          this.#error = error;
          this.#set("failed");
          this.#reject(error);
          break;
        }
        this.#error = error;
        this.#set("waiting");
        await this.#sleeper.sleep(Math.max(error.retryAfterMs, fullJitter(++failures, this.#access.random)));
        if (this.#state === "waiting") this.#set("sending");
      }
    }
    this.#running = false;
  }

  /** Sends what the server does not have yet. Rejects when the connection breaks. */
  async #attempt(signal: AbortSignal): Promise<Attachment> {
    if (this.#isEncrypted && this.#sealed === undefined) await this.#encrypt();
    const { size } = this.#file;
    const path = this.#path ?? (await this.#create(signal));
    const state = await this.#request(path, { method: "HEAD", signal, mayMiss: true });
    // Without an upload, the server may have finished it, and its answer was lost.
    let offset = state.status === 404 ? size : Number(state.header("upload-offset"));
    this.#progress(offset);
    while (offset < size) {
      const from: number = offset;
      const length = Math.min(this.#piece, size - from);
      const response = await this.#request(path, {
        method: "PATCH", signal, body: this.#file.slice(from, from + length), mayBeTooLarge: length > UPLOAD_PIECE_MIN,
        headers: { "upload-offset": String(from), "content-type": "application/offset+octet-stream" },
        progress: (sent) => this.#progress(from + sent),
      });
      if (response.status === 413) {
        this.#piece = Math.ceil(length / 2);
        // A proxy may have passed on a part of the piece.
        return this.#attempt(signal);
      }
      offset = Number(response.header("upload-offset"));
      this.#progress(offset);
    }
    const finished = await this.#request(path, { method: "POST", signal, mayMiss: true });
    if (finished.status === 404) {
      this.#path = undefined;
      return this.#attempt(signal);
    }
    const stored = attachmentOfJson(finished.text);
    return this.#described(this.#sealed?.attachment(stored.object) ?? stored);
  }

  async #encrypt(): Promise<void> {
    this.#sealed = await (await import("./encryption/files.ts")).sealFile(this.#file, this.name, this.type);
    this.#file = this.#sealed.file;
    const { preview } = this.#sealed;
    if (preview !== undefined && this.#state !== "cancelled") this.#preview ??= new Upload(this.#access, this.#group, preview, { name: "preview" });
  }

  async #create(signal: AbortSignal): Promise<string> {
    const metadata = this.#isEncrypted ? `filetype ${base64("application/octet-stream")}` : `filename ${base64(this.name)},filetype ${base64(this.type)}`;
    const headers = { "upload-length": String(this.#file.size), "upload-metadata": metadata };
    const created = await this.#request(`/${this.#group}`, { method: "POST", headers, signal });
    const id = created.header("location")?.split("/").at(-1) ?? "";
    this.#path = `/uploads/${id}`;
    return this.#path;
  }

  #request(path: string, request: MediaRequest): Promise<MediaResponse> {
    return transferRequest(this.#access, path, { ...request, headers: { ...TUS, ...request.headers } });
  }

  /** Adds what only the sender knows. */
  async #described(attachment: Attachment): Promise<Attachment> {
    const { width, height, duration, waveform } = this.options;
    const preview = await this.#preview?.done;
    return {
      ...attachment, duration, waveform: waveform?.slice(0, 64),
      width: attachment.width ?? width, height: attachment.height ?? height,
      thumbhash: attachment.thumbhash ?? preview?.thumbhash,
      thumbnail: attachment.thumbnail ?? preview?.thumbnail ?? preview?.object,
    };
  }
}

/** Reads the answer of the server. */
function attachmentOfJson(text: string): Attachment {
  const { thumbhash, ...rest } = JSON.parse(text) as Omit<Attachment, "thumbhash"> & { thumbhash?: string };
  const placeholder = thumbhash === undefined ? undefined : Uint8Array.from(atob(thumbhash), (c) => c.charCodeAt(0));
  const unknown = { width: undefined, height: undefined, duration: undefined, waveform: undefined, thumbnail: undefined };
  return { ...unknown, ...rest, thumbhash: placeholder };
}
