/** Messages that the home of a group posts for this user at a later time. */
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { attachmentOf, contentOf, type Attachment } from "./attachments.ts";
import type { Folkmoot } from "./client.ts";
import { FolkmootError } from "./errors.ts";
import { ContentSchema } from "./gen/folkmoot/v1/entry_pb.ts";
import { GetScheduledSchema, RescheduleSchema, ScheduleSchema } from "./gen/folkmoot/v1/scheduled_pb.ts";
import type { Post } from "./group_types.ts";
import { groupIdBytes, newDevice, userIdBytes } from "./ids.ts";

export interface ScheduledMessage {
  readonly id: bigint;
  /** In milliseconds since 1970. */
  readonly time: number;
  readonly text: string;
  readonly attachments: readonly Attachment[];
  readonly thread: number | undefined;
  /** Why the group refused it at its time. It stays until the user cancels it or gives it another time. */
  readonly error: FolkmootError | undefined;
}

export class Scheduled {
  readonly #client: Folkmoot;
  readonly #group: Uint8Array;

  constructor(client: Folkmoot, group: string) {
    this.#client = client;
    this.#group = groupIdBytes(group);
  }

  /** The messages of this user in the group, the earliest first. */
  async list(): Promise<readonly ScheduledMessage[]> {
    const { messages } = await this.#client.request({ case: "getScheduled", value: create(GetScheduledSchema, { group: this.#group }) }, "scheduled");
    return messages.map(({ id, atMs, body, thread, refused }) => {
      const { text, fallback, attachments } = fromBinary(ContentSchema, body);
      return {
        id, time: Number(atMs), text: fallback ? "" : text, attachments: attachments.map(attachmentOf), thread: Number(thread) || undefined,
        error: refused === 0 ? undefined : FolkmootError.of(refused),
      };
    });
  }

  /**
   * Lets the home post a message at `time`, at most a year ahead, if this user may post then. No device has to be connected.
   * A user can schedule 50 messages with 12 KiB in a group. After an unclear failure, repeat the call with the same random `id`.
   */
  async add(post: Omit<Post, "poll" | "preview" | "keepFor">, time: number, id: bigint = newDevice()): Promise<bigint> {
    const { text = "", attach = [], kind, data, mentions = [], mentionsAll = false, replyTo = 0, thread = 0 } = post;
    const body = toBinary(ContentSchema, contentOf(text, { attachments: attach, forwarded: 0, poll: undefined, contentKind: kind, data }));
    const message = { id, atMs: BigInt(Math.round(time)), body, mentions: mentions.map(userIdBytes), mentionsAll, replyTo: BigInt(replyTo), thread: BigInt(thread) };
    await this.#client.request({ case: "schedule", value: create(ScheduleSchema, { group: this.#group, message }) }, "ok");
    return id;
  }

  /** Gives a message another time; a past one means now. Rejects with `target_not_found` if it is already sent. */
  async move(id: bigint, time: number): Promise<void> {
    await this.#client.request({ case: "reschedule", value: create(RescheduleSchema, { group: this.#group, id, atMs: BigInt(Math.round(time)) }) }, "ok");
  }

  /** Rejects like `move`. */
  async cancel(id: bigint): Promise<void> {
    await this.#client.request({ case: "reschedule", value: create(RescheduleSchema, { group: this.#group, id }) }, "ok");
  }
}
