/** The files of a group: uploads, and what others have sent. */
import type { Attachment } from "./attachments.ts";
import { Downloads } from "./cdn.ts";
import { isEncrypted } from "./ids.ts";
import { MEDIA_KEY_MS } from "./limits.ts";
import { mediaRequest, type MediaAccess, type MediaResponse } from "./media_http.ts";
import { Upload, type UploadOptions } from "./upload.ts";
import type { FileData, Signal } from "./platform/platform.ts";

/** Makes addresses that browsers can load without the user's token. All groups of a client share it. */
export class MediaKeys {
  readonly access: MediaAccess;
  readonly downloads: Downloads;
  #key: { base: string; token: string | undefined; answer: Promise<MediaResponse>; until: number } | undefined;
  #isVisitor = false;

  constructor(access: MediaAccess) {
    this.access = access;
    this.downloads = new Downloads(access);
  }

  /** Returns a key for the current node, the address of its media service, and whether it has a CDN. */
  async get(): Promise<{ base: string; key: string; hasCdn: boolean }> {
    const base = this.access.base() ?? "";
    // The key of a visitor ends with the token.
    const token = this.#isVisitor ? await this.access.token(false) : undefined;
    if (this.#key === undefined || this.#key.base !== base || this.#key.token !== token || this.#key.until < Date.now()) {
      const answer = mediaRequest(this.access, "/key", { method: "POST" });
      answer.catch(() => (this.#key = undefined));
      this.#key = { base, token, answer, until: Date.now() + MEDIA_KEY_MS };
    }
    const answer = await this.#key.answer;
    this.#isVisitor = answer.text.startsWith("visitor");
    return { base, key: answer.text, hasCdn: answer.header("folkmoot-cdn") !== null };
  }
}

export class Media {
  readonly #group: string;
  readonly #keys: MediaKeys;

  /** `Group` makes it. */
  constructor(group: string, keys: MediaKeys) {
    this.#group = group;
    this.#keys = keys;
  }

  /** Uploads a file for this group. When it is `done`, send it with `group.post`. */
  upload(file: FileData, options: UploadOptions = {}): Upload {
    return new Upload(this.#keys.access, this.#group, file, options);
  }

  /**
   * Returns the address of a file for an `img`, `video` or link: `object` or `thumbnail` of an attachment. It is valid
   * for at least half an hour (a visitor's: until the token ends), and only while this user is a member or a watcher.
   * An encrypted file is first read as a whole.
   */
  async url(object: string): Promise<string> {
    if (object.includes("#")) return (await import("./encryption/files.ts")).addressOf(object, () => this.read(object));
    const { base, key } = await this.#keys.get();
    return `${base}/${this.#group}/${object}?key=${key}`;
  }

  /**
   * Returns the address of a file at the CDN, for a `video` with `crossOrigin="anonymous"`. It is valid for at least an
   * hour. Only the first MiB is checked. Use `url` if there is no such address, or if the player fails or hangs.
   */
  async cdnUrl(object: string): Promise<string | undefined> {
    if (object.includes("#") || !(await this.#keys.get()).hasCdn) return undefined;
    return this.#keys.downloads.address(`/${this.#group}/${object}`);
  }

  /** Reads a file: `object` or `thumbnail` of an attachment. */
  async read(object: string, signal?: Signal): Promise<FileData> {
    const [id] = object.split("#");
    const file = await this.#keys.downloads.read(`/${this.#group}/${id}`, signal);
    return id === object ? file : (await import("./encryption/files.ts")).openFile(file, object);
  }

  /** @internal Copies files for a message in another group. */
  async copyTo(group: string, files: readonly Attachment[]): Promise<Attachment[]> {
    if (files.length === 0) return [];
    if (isEncrypted(group) || isEncrypted(this.#group)) return Promise.all(files.map((file) => this.#uploadAgain(group, file)));
    const objects = files.flatMap(({ object, thumbnail }) => (thumbnail ? [object, thumbnail] : [object]));
    const body = JSON.stringify({ from: this.#group, objects });
    const headers = { "content-type": "application/json" };
    const answer = await mediaRequest(this.#keys.access, `/${group}/copies`, { method: "POST", headers, body });
    const copies = JSON.parse(answer.text) as string[];
    const copied = (id: string): string => copies[objects.indexOf(id)] ?? "";
    return files.map((file) => ({ ...file, object: copied(file.object), thumbnail: file.thumbnail && copied(file.thumbnail) }));
  }

  async #uploadAgain(group: string, file: Attachment): Promise<Attachment> {
    const preview = file.thumbnail === undefined ? undefined : await this.read(file.thumbnail);
    return new Upload(this.#keys.access, group, await this.read(file.object), { ...file, preview }).done;
  }
}
