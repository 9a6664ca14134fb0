/** The own emoji and stickers of a group. */
import { create } from "@bufbuild/protobuf";
import { attachmentOf, toWire, type Attachment } from "./attachments.ts";
import type { Folkmoot } from "./client.ts";
import { AttachmentSchema } from "./gen/folkmoot/v1/entry_pb.ts";
import { AddStickerSchema } from "./gen/folkmoot/v1/stickers_pb.ts";
import type { Group } from "./group.ts";
import type { Post } from "./group_types.ts";
import { groupIdBytes, userIdText } from "./ids.ts";
import { STICKER_KIND } from "./limits.ts";

export interface Sticker {
  /** 1 to 32 lowercase letters, digits, `_` or `-`. */
  readonly name: string;
  /** `:name:` stands for it in texts and reactions. Otherwise it is sent alone. */
  readonly isEmoji: boolean;
  /** User id of the member who added it. */
  readonly by: string;
  readonly file: Attachment;
}

/** The message with a sticker, for `group.post`. */
export const stickerPost = ({ name, file }: Pick<Sticker, "name" | "file">): Post => ({ text: `:${name}:`, kind: STICKER_KIND, attach: [file] });

/** A sticker of one group, with a copy of its file in another one: to post it there, or to add it. The user must be a member of both. */
export async function copySticker({ name, isEmoji, file }: Omit<Sticker, "by">, from: Group, to: Group): Promise<Omit<Sticker, "by">> {
  const [copy = file] = await from.media.copyTo(to.id, [{ ...file, thumbnail: undefined }]);
  return { name, isEmoji, file: copy };
}

export class Stickers {
  readonly #client: Folkmoot;
  readonly #group: Uint8Array;

  constructor(client: Folkmoot, group: string) {
    this.#client = client;
    this.#group = groupIdBytes(group);
  }

  async list(): Promise<readonly Sticker[]> {
    const { stickers } = await this.#client.request({ case: "getStickers", value: { group: this.#group } }, "stickers");
    return stickers.map(({ name, emoji, by, object, type, size, width, height }) => (
      { name, isEmoji: emoji, by: userIdText(by), file: attachmentOf(create(AttachmentSchema, { name, object, type, size, width, height })) }
    ));
  }

  /**
   * Adds a picture that this user has uploaded with `group.media`: at most 1 MiB, and 1,024 pixels on each side. A group can
   * have 200. Rejects with `already_exists` if the name is taken.
   */
  async add({ name, isEmoji, file }: Omit<Sticker, "by">): Promise<void> {
    const { object, type, size, width, height } = toWire(file);
    const value = create(AddStickerSchema, { group: this.#group, sticker: { name, emoji: isEmoji, object, type, size, width, height } });
    await this.#client.request({ case: "addSticker", value }, "ok");
  }

  /** Members remove their own ones, and admins all. Messages with the sticker keep it. */
  async remove(name: string): Promise<void> {
    await this.#client.request({ case: "removeSticker", value: { group: this.#group, name } }, "ok");
  }
}
