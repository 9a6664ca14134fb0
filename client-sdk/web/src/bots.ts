/** What posts into a group without being a member: webhooks, and bots with commands. */
import { create } from "@bufbuild/protobuf";
import { whenOpen } from "./first_session.ts";
import { CreateWebhookSchema, RevokeWebhookSchema, type GroupBots } from "./gen/folkmoot/v1/bots_pb.ts";
import { base32Decode, base32Encode, randomBytes, userIdText } from "./ids.ts";
import type { Session } from "./session.ts";
import { untilAnswered } from "./until_answered.ts";

const SECRET_LEN = 16;
const HASH_LEN = 32;

/** A URL with which another system posts into the group. */
export interface Webhook {
  /** Identifies the webhook. It is not the secret in the URL. */
  readonly id: string;
  /** The name under which its messages appear. */
  readonly name: string;
  /** User id of the admin who created it; undefined: an application. */
  readonly by: string | undefined;
  /** In milliseconds since 1970. */
  readonly createdAt: number;
}

/** A command of a bot. To run it, send a message with a slash, its name and more text, such as `/dice 2`. */
export interface SlashCommand {
  /** Without the slash. */
  readonly name: string;
  /** What the command does, or what to write after its name. */
  readonly hint: string;
  /** The name of the bot. */
  readonly bot: string;
}

export class Bots {
  readonly #group: Uint8Array;
  readonly #session: () => Session;
  readonly #url: (path: string) => string;

  /** `Group` makes it. `session` throws while the client is disconnected. */
  constructor(group: Uint8Array, session: () => Session, url: (path: string) => string) {
    this.#group = group;
    this.#session = session;
    this.#url = url;
  }

  /**
   * Creates a URL with which another system posts into this group, in the form that Slack's webhooks take. Everybody who
   * knows the URL can post, and nobody can read it again. Only admins can do this.
   */
  async createWebhook(name: string): Promise<string> {
    const value = create(CreateWebhookSchema, { group: this.#group, secret: randomBytes(SECRET_LEN), name });
    await whenOpen(this.#session());
    const { path } = await untilAnswered(() => this.#session().request({ case: "createWebhook", value }, "newWebhook"));
    return this.#url(path);
  }

  /** The webhooks that post into this group. Empty if this user is no admin. */
  async webhooks(): Promise<readonly Webhook[]> {
    const { webhooks } = await this.#read();
    return webhooks.map(({ hash, name, by, createdMs }) => (
      { id: base32Encode(hash), name, by: by.length === 0 ? undefined : userIdText(by), createdAt: Number(createdMs) }
    ));
  }

  /** Revokes a webhook: nobody can post with its URL any longer. */
  async revokeWebhook(id: string): Promise<void> {
    const value = create(RevokeWebhookSchema, { group: this.#group, hash: base32Decode(id, HASH_LEN) ?? new Uint8Array() });
    await this.#session().request({ case: "revokeWebhook", value }, "ok");
  }

  /** The commands of the bots that serve this group. */
  async commands(): Promise<readonly SlashCommand[]> {
    const { bots } = await this.#read();
    return bots.flatMap(({ name: bot, commands }) => commands.map(({ name, hint }) => ({ name, hint, bot })));
  }

  #read(): Promise<GroupBots> {
    return this.#session().request({ case: "getBots", value: { group: this.#group } }, "groupBots");
  }
}
