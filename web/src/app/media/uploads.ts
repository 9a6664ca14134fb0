/**
 * Files on their way: those that the user has chosen, and messages that wait for their files. What the user sends after such a
 * message waits behind it, so that each conversation and each thread has one order.
 */
import { ifSoon } from "../composer/soon.ts";
import type { Mentions, TypedNames } from "../composer/typed_names.ts";
import { Code, Emitter, FolkmootError, type Attachment, type Folkmoot, type Group, type Outgoing, type Post, type Upload, type UploadOptions } from "../sdk.ts";
import { KeptMessages } from "./kept.ts";
import type { KeptFile, KeptMessage } from "./kept_types.ts";

/** A file that the user has chosen. Its upload begins at once. */
export interface Chosen extends KeptFile {
  readonly key: number;
  /** Address of the picture, to show it. */
  readonly picture: string | undefined;
  /** What the app knows of the file; undefined if the browser has to read it. */
  readonly about: UploadOptions | undefined;
  begun: string | undefined;
  /** Missing while the browser reads a video. */
  upload: Upload | undefined;
  /** Why the server refused the file. */
  error: unknown;
  isRemoved: boolean;
  done: Promise<Attachment>;
}

export interface SendOptions {
  /** Replaces the text of the message, which waits for it. It must not reject. After a reload, the first version leaves. */
  readonly finalText?: Promise<string> | undefined;
  /** The message waits until the server has found these members, also after a reload. */
  readonly unchosen?: TypedNames | undefined;
  readonly onPosted?: ((outgoing: Outgoing) => void) | undefined;
}

/** A message whose files are not at the server yet or whose emoji or mentions still load, or one behind such a message. */
export interface Waiting extends KeptMessage, SendOptions {
  post: Post;
  unchosen?: TypedNames | undefined;
  readonly files: readonly Chosen[];
  isFailed: boolean;
  /** Whether the message stays when this page closes; undefined while the browser stores it. */
  isKept: boolean | undefined;
  /** Set when the server has all its files: from then on, it waits only for earlier messages. */
  uploaded?: readonly Attachment[];
  /** The outbox has taken it over. */
  isPosted?: boolean;
}

/** It must not reject. */
type FindMentions = (group: string, typed: TypedNames) => Promise<Mentions>;

const placeOf = ({ group, post }: Pick<KeptMessage, "group" | "post">): string => `${group} ${post.thread}`;

/** If its module cannot be loaded, others can still download the file. */
const describe = async (file: File): Promise<UploadOptions> =>
  /^(video|audio)\//.test(file.type) ? import("./describe.ts").then((module) => module.describe(file), () => ({})) : {};

export class Uploads extends Emitter<{ change: undefined; progress: undefined }> {
  readonly #open: (group: string) => Group;
  readonly #kept: KeptMessages | undefined;
  readonly #store: Folkmoot["store"];
  readonly #findMentions: FindMentions;
  readonly #chosen = new Map<string, readonly Chosen[]>();
  #waiting: readonly Waiting[] = [];
  #next = 1;
  /** Of the latest message. No two have the same time, because the store orders them by it. */
  #time = 0;

  /** `open` returns a group, which the user may have left in the meantime. Only a `BrowserStore` keeps messages that wait. */
  constructor(open: (group: string) => Group, store: Folkmoot["store"], findMentions: FindMentions) {
    super();
    this.#open = open;
    this.#store = store;
    this.#findMentions = findMentions;
    if (store?.filesName !== undefined) {
      this.#kept = new KeptMessages(store, store.filesName);
      store.onForeign = () => {
        this.#kept?.deleteOwn();
        this.close();
      };
    }
    addEventListener("beforeunload", (event) => this.#waiting.some(({ isKept }) => isKept !== true) && event.preventDefault());
  }

  /** Continues with the messages of pages that were closed. */
  async restore(): Promise<void> {
    await this.#kept?.adopt(async (message) => {
      if (await this.#store?.hasTaken(message.id)) return this.#kept?.delete(message.id);
      if (this.#kept?.isClosed) return;
      const files = message.files.map(({ file, about, begun }) => this.#chose(this.#open(message.group), file, about, begun));
      this.#wait({ ...message, files, isFailed: false, isKept: true });
    });
  }

  /** The files for the next message in a group or thread. */
  chosen(group: Group, thread: number | undefined): readonly Chosen[] {
    return this.#chosen.get(`${group.id} ${thread}`) ?? [];
  }
  /** The messages of a group that wait for an upload, oldest first. */
  waiting(group: Pick<Group, "id">): readonly Waiting[] {
    return this.#waiting.filter((one) => one.group === group.id);
  }

  /** Whether a reload would lose something. */
  get holdsFiles(): boolean {
    return [...this.#chosen.values()].some(({ length }) => length > 0) || this.#waiting.some(({ isKept }) => isKept !== true);
  }

  #choose(group: Group, thread: number | undefined, files: readonly Chosen[]): void {
    this.#chosen.set(`${group.id} ${thread}`, files);
    this.emit("change", undefined);
  }

  #chose(group: Group, file: File, about: UploadOptions | undefined, begun?: string): Chosen {
    const picture = file.type.startsWith("image/") ? URL.createObjectURL(file) : undefined;
    const one = { key: this.#next++, file, picture, about, begun, upload: undefined, error: undefined, isRemoved: false };
    return Object.assign(one, { done: this.#begin(group, one) });
  }

  add(group: Group, thread: number | undefined, files: readonly File[], about?: UploadOptions): void {
    this.#choose(group, thread, [...this.chosen(group, thread), ...files.map((file) => this.#chose(group, file, about))]);
  }

  #begin(group: Group, one: Omit<Chosen, "done">): Promise<Attachment> {
    const done = this.#upload(group, one);
    done.catch(() => {}); // `error` has the reason
    return done;
  }

  async #upload(group: Group, one: Omit<Chosen, "done">): Promise<Attachment> {
    try {
      const about = one.about ?? (await describe(one.file));
      const file = /\.hei[cf]$/i.test(one.file.name) ? await import("./heic.ts").then(({ asJpeg }) => asJpeg(one.file)).catch(() => one.file) : one.file;
      if (one.isRemoved) throw new Error("removed");
      const upload = (one.upload = group.media.upload(file, { ...about, begun: file === one.file ? one.begun : undefined }));
      upload.on("change", ({ address }) => {
        if (address !== one.begun) {
          one.begun = address;
          const message = this.#waiting.find(({ files }) => files.some(({ key }) => key === one.key));
          if (message !== undefined) void this.#kept?.note(message);
        }
        this.emit("progress", undefined);
      });
      return await upload.done;
    } catch (error) {
      one.error = error;
      this.emit("progress", undefined);
      throw error;
    }
  }

  #drop(one: Chosen): void {
    one.isRemoved = true;
    one.upload?.cancel();
    if (one.picture !== undefined) URL.revokeObjectURL(one.picture);
  }

  remove(group: Group, thread: number | undefined, one: Chosen): void {
    this.#drop(one);
    this.#choose(group, thread, this.chosen(group, thread).filter((other) => other !== one));
  }

  /** Sends a message with these chosen files, as soon as the server has them and the earlier messages have left. */
  send(group: Group, post: Post, files: readonly Chosen[], { finalText, unchosen, onPosted }: SendOptions = {}): void {
    const isBehind = this.#waiting.some((one) => !one.isFailed && placeOf(one) === placeOf({ group: group.id, post }));
    const mustWait = isBehind || finalText !== undefined || unchosen !== undefined;
    if (files.length === 0 && !mustWait) {
      const outgoing = group.post(post);
      return onPosted?.(outgoing);
    }
    const time = (this.#time = Math.max(Date.now(), this.#time + 1));
    const id = `${time} ${Math.random().toString(36).slice(2)}`;
    const message: Waiting = { id, group: group.id, post, files, time, isFailed: false, isKept: undefined, finalText, unchosen, onPosted };
    this.#choose(group, post.thread, this.chosen(group, post.thread).filter((one) => !files.includes(one)));
    this.#wait(message);
    if (!mustWait && files.every(({ upload }) => upload?.state === "done")) return; // it needs no place in the store
    void this.#kept?.keep(message).then((isKept) => {
      message.isKept = isKept;
      if (!this.#waiting.includes(message)) void this.#deleteKept(message);
      this.emit("change", undefined);
    });
  }

  #wait(message: Waiting): void {
    this.#waiting = [...this.#waiting, message].sort((a, b) => a.time - b.time);
    this.emit("change", undefined);
    void this.#finish(message);
  }

  async #finish(message: Waiting): Promise<void> {
    if (message.finalText !== undefined) {
      message.post = { ...message.post, text: await message.finalText };
      void this.#kept?.note(message);
    }
    if (message.unchosen !== undefined) {
      const found = this.#findMentions(message.group, message.unchosen);
      // Here a reload would lose the message, and in the stored outbox it would not.
      const isAtRisk = this.#kept === undefined && this.#store !== undefined;
      message.post = { ...message.post, ...(await (isAtRisk ? ifSoon(found) : found)) };
      message.unchosen = undefined;
      void this.#kept?.note(message);
    }
    try {
      message.uploaded = await Promise.all(message.files.map((one) => one.done));
    } catch (error) {
      this.#fail(message, error);
    }
    this.#advance();
  }

  /** Posts the messages whose turn it is. As in the outbox, a failed message holds up no other. */
  #advance(): void {
    const busy = new Set<string>();
    for (const message of this.#waiting.filter(({ isFailed }) => !isFailed)) {
      if (message.uploaded === undefined) busy.add(placeOf(message));
      else if (!busy.has(placeOf(message))) this.sendNow(message);
    }
    this.emit("change", undefined);
  }

  /** Lets a message that has its files pass the earlier ones. */
  sendNow(message: Waiting): void {
    if (message.uploaded === undefined || !this.#waiting.includes(message)) return;
    try {
      const group = this.#open(message.group);
      const posted = group.post({ ...message.post, handoverId: message.id, attach: [...(message.post.attach ?? []), ...message.uploaded] });
      if (posted.error !== undefined) {
        // The client has stopped. The message stays here, with its files.
        group.discard(posted);
        throw posted.error;
      }
      message.isPosted = true;
      this.#forget(message);
      message.onPosted?.(posted);
    } catch (error) {
      this.#fail(message, error);
    }
    this.emit("change", undefined);
  }

  #fail(message: Waiting, error: unknown): void {
    message.isFailed = true;
    // The user has left the group, and sees nothing of it any longer.
    if (error instanceof FolkmootError && error.code === Code.NotFound) this.#forget(message);
  }

  #forget(message: Waiting, dropsFiles = true): void {
    if (!this.#waiting.includes(message)) return;
    this.#waiting = this.#waiting.filter((one) => one !== message);
    if (dropsFiles) message.files.forEach((one) => this.#drop(one));
    void this.#deleteKept(message);
  }

  /** Whenever the page closes, at least one of the two stores has a posted message. */
  async #deleteKept({ id, isPosted }: Waiting): Promise<void> {
    if (isPosted) await this.#store?.written;
    await this.#kept?.delete(id);
  }

  /** Uploads the refused files of a message again, and sends it. */
  retry(message: Waiting): void {
    message.isFailed = false;
    for (const one of message.files) {
      if (one.error === undefined) continue;
      one.error = undefined;
      one.done = this.#begin(this.#open(message.group), one);
    }
    this.emit("change", undefined);
    void this.#finish(message);
  }

  /** Cancels a message and its uploads. */
  discard(message: Waiting): void {
    this.#forget(message);
    this.#advance();
  }

  /** Cancels a message. Its files are chosen again, and their uploads go on. */
  takeBack(message: Waiting): void {
    if (!this.#waiting.includes(message)) return;
    const [group, { thread }] = [this.#open(message.group), message.post];
    this.#forget(message, false);
    this.#choose(group, thread, [...this.chosen(group, thread), ...message.files]);
    this.#advance();
  }

  /** Ends all uploads. The stored messages stay for the user's next client, unless the store is deleted. */
  close(): void {
    const all = [...this.#chosen.values(), ...this.#waiting.map(({ files }) => files)].flat();
    this.#chosen.clear();
    this.#waiting = [];
    for (const one of all) this.#drop(one);
    this.#kept?.close();
    this.emit("change", undefined);
  }
}
