/** Messages that the home of a group posts for this user at a later time. */
import { fromBinary, toBinary } from "@bufbuild/protobuf";
import { dataFromWire, type AppData } from "./app_data.ts";
import { attachmentOf, contentOf, type Attachment } from "./attachments.ts";
import type { Folkmoot } from "./client.ts";
import { FolkmootError } from "./errors.ts";
import { ContentSchema } from "./gen/folkmoot/v1/entry_pb.ts";
import type { Post } from "./group_types.ts";
import { groupIdBytes, newDevice, userIdBytes, userIdText } from "./ids.ts";
import { previewOf, type LinkPreview } from "./link_preview.ts";
import { untilAnswered } from "./until_answered.ts";

/** What a scheduled message can have. Its preview loses the picture, which would take the room of many messages. */
export type ScheduledPost = Omit<Post, "poll" | "keepFor" | "action" | "forwarded" | "handoverId">;

export interface ScheduledMessage {
  readonly id: bigint;
  /** In milliseconds since 1970. */
  readonly time: number;
  readonly text: string;
  /** The application's own type of the message. `kind` and `data` mean the same as in `Post`. */
  readonly kind?: string | undefined;
  readonly data?: AppData | undefined;
  readonly attachments: readonly Attachment[];
  readonly thread: number | undefined;
  /** User ids. */
  readonly mentions: readonly string[];
  readonly preview: LinkPreview | undefined;
  /** All of the message, to change it for `replace`. */
  readonly post: ScheduledPost;
  /** Why the group refused it at its time. It stays until the user cancels it or gives it another time. */
  readonly error: FolkmootError | undefined;
}

function messageOf(id: bigint, post: ScheduledPost, time: number) {
  const { text = "", attach = [], kind, data, mentions = [], mentionsAll = false, replyTo = 0, thread = 0, alsoInGroup = false } = post;
  const preview = post.preview && { ...post.preview, picture: new Uint8Array() };
  const body = toBinary(ContentSchema, contentOf(text, { attachments: attach, forwarded: 0, poll: undefined, preview, contentKind: kind, data }));
  return { id, atMs: BigInt(Math.round(time)), body, mentions: mentions.map(userIdBytes), mentionsAll, replyTo: BigInt(replyTo), thread: BigInt(thread), alsoInGroup };
}

export class Scheduled {
  readonly #client: Folkmoot;
  readonly #group: Uint8Array;
  readonly #id: string;

  constructor(client: Folkmoot, group: string) {
    this.#client = client;
    this.#group = groupIdBytes(group);
    this.#id = group;
  }

  /**
   * The messages of this user in the group, the earliest first. With `cached`, the first call needs no request if there
   * were none when the group was opened a moment ago.
   */
  async list({ cached = false }: { cached?: boolean } = {}): Promise<readonly ScheduledMessage[]> {
    if (cached && (await this.#client.openingOf(this.#id)?.hasNothingScheduled())) return [];
    const { messages } = await this.#client.request({ case: "getScheduled", value: { group: this.#group } }, "scheduled");
    return messages.map(({ id, atMs, body, thread, replyTo, mentions: users, mentionsAll, alsoInGroup, refused }) => {
      const content = fromBinary(ContentSchema, body);
      const shown = { text: content.fallback ? "" : content.text, mentions: users.map(userIdText), preview: previewOf(content.preview) };
      const attachments = content.attachments.map(attachmentOf);
      const post: ScheduledPost = {
        ...shown, attach: attachments, mentionsAll, kind: content.kind || undefined, data: dataFromWire(content.data),
        ...(thread > 0n && { thread: Number(thread), alsoInGroup }), ...(replyTo > 0n && { replyTo: Number(replyTo) }),
      };
      return {
        id, time: Number(atMs), ...shown, attachments, kind: post.kind, data: post.data, thread: post.thread, post,
        error: refused === 0 ? undefined : FolkmootError.of(refused),
      };
    });
  }

  /**
   * Lets the home post a message at `time`, at most a year ahead, if this user may post then. No device has to be connected.
   * A user can schedule 50 messages with 12 KiB in a group. If the answer is lost, it asks again. A call with the same `id` adds no second message.
   */
  async add(post: ScheduledPost, time: number, id: bigint = newDevice()): Promise<bigint> {
    const message = messageOf(id, post, time);
    this.#client.openingOf(this.#id)?.outdate("nothingScheduled");
    const attempt = () => this.#client.request({ case: "schedule", value: { group: this.#group, message } }, "ok");
    await (this.#client.state === "online" ? untilAnswered(attempt) : attempt());
    return id;
  }

  /** Gives a message another content and time; its id stays. Rejects like `move`. After an unclear failure, repeat the call. */
  async replace(id: bigint, post: ScheduledPost, time: number): Promise<void> {
    const message = messageOf(id, post, time);
    await this.#client.request({ case: "editScheduled", value: { group: this.#group, message } }, "ok");
  }

  /** Gives a message another time; a past one means now. Rejects with `target_not_found` if it is already sent. */
  async move(id: bigint, time: number): Promise<void> {
    await this.#client.request({ case: "reschedule", value: { group: this.#group, id, atMs: BigInt(Math.round(time)) } }, "ok");
  }

  /** Rejects like `move`. */
  async cancel(id: bigint): Promise<void> {
    await this.#client.request({ case: "reschedule", value: { group: this.#group, id } }, "ok");
  }
}
