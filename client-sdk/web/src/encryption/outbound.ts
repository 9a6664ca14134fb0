/** Decides which requests may be sent for an encrypted conversation, and encrypts their content. */
import { create, fromBinary } from "@bufbuild/protobuf";
import { base64Encode } from "@bufbuild/protobuf/wire";
import { encodeBody } from "../act.ts";
import { remember } from "../collections.ts";
import { asError, Code, encryptionError, FolkmootError, protocolError, refusalError } from "../errors.ts";
import type { StartCall } from "../gen/folkmoot/v1/calls_pb.ts";
import { type Send, SendSchema, type Settled } from "../gen/folkmoot/v1/client_pb.ts";
import { Cipher, ContentSchema, Kind, PollRulesSchema } from "../gen/folkmoot/v1/entry_pb.ts";
import { EncryptedBodySchema } from "../gen/folkmoot/v1/keys_pb.ts";
import { groupIdText, hex, isDirect, isEncrypted, sameBytes, userIdBytes, userIdText } from "../ids.ts";
import { CALL_TEXT, OUTBOX_MAX } from "../limits.ts";
import { type PushBody, type Request, replyOf, type Session } from "../session.ts";
import type { Chosen, Person } from "./chosen.ts";
import type { Device } from "./device.ts";
import { boundHeaderOf, ENCRYPTED_KINDS } from "./entries.ts";
import type { Context } from "./host.ts";
import type { KnownMessage, Opener } from "./opener.ts";
import { openReactors, pollOrder, sealEmoji } from "./responses.ts";
import { backOff } from "./timers.ts";
import { isChatOf } from "./tree_update.ts";
import { type Trees, withoutKeys } from "./trees.ts";

/**
 * The requests that carry nothing that members write to each other, and so are sent unchanged. A request that is
 * neither listed here nor handled in `send` is refused.
 */
// biome-ignore format: a table
const WITHOUT_CONTENT: ReadonlySet<Request["case"]> = new Set([
  "history", "getMessages", "getResponses", "markRead", "markThread", "getCursors", "getReceipts", "getReaders",
  "getMembers", "getGroup", "getSettings", "getProfile", "getBan", "digestRows", "updateSelf", "setGroupData",
  "watchPresence", "typing", "endPoll", "previewGroup", "joinBy", "getInvites",
  "getBots", "getNotes", "getStickers", "getScheduled", "getGroupKeys", "getKeyCopies", "rekey", "giveUpLeaves",
  "answerRing", "joinCall", "leaveCall", "markMentions",
]);
/** The kinds of entries that carry nothing that members write to each other, and so are sent unencrypted. */
// biome-ignore format: a table
const EVENTS: ReadonlySet<Kind> = new Set([
  Kind.JOIN, Kind.LEAVE, Kind.RENAME, Kind.ROLE, Kind.MUTE, Kind.BAN, Kind.UNBAN, Kind.RECALL, Kind.DISSOLVE, Kind.SLOW,
]);
/** Maximum number of retries with a newer key when the home refuses a message's key. */
const SEAL_TRIES = 6;

const unavailable = (what: string): FolkmootError =>
  refusalError(Code.Forbidden, `${what} is not available in an encrypted conversation: the server could read it`);

/**
 * Returns `known`, or throws if the message is doubted or contested. A reaction or a vote is encrypted with its
 * message's key, so only readers may have that key.
 */
function trusted(known: KnownMessage): KnownMessage {
  if (!known.isDoubted && !known.isContested) return known;
  const why = "nothing proves that a reader wrote this message, so the server might read a reaction or a vote";
  throw refusalError(Code.Forbidden, why);
}

/**
 * Copies what the node must know of the content into the unencrypted request: the ids of the files, and the rules of a
 * poll.
 */
function withFilesAndPoll(send: Send): Send {
  const { attachments, poll } = fromBinary(ContentSchema, send.body);
  if (
    attachments.some(
      ({ key, thumbnail, thumbnailKey }) => key.length === 0 || (thumbnail.length > 0 && thumbnailKey.length === 0),
    )
  ) {
    throw unavailable("a file that was uploaded without encryption");
  }
  const files = attachments.flatMap(({ object, thumbnail }) => (thumbnail.length > 0 ? [object, thumbnail] : [object]));
  if (poll === undefined) return { ...send, files };
  const { options, several, anonymous, closesAtMs } = poll;
  return { ...send, files, poll: create(PollRulesSchema, { options: options.length, several, anonymous, closesAtMs }) };
}

/**
 * Asks whether the home already has this message, because a user who can no longer write may have sent it before. The
 * probe uses a key number that no conversation has. Rejects with `obstacle` if there is no earlier result.
 */
async function earlierResult(session: Session, send: Send, obstacle: FolkmootError): Promise<PushBody> {
  if (obstacle.temporary || obstacle.code < Code.NotFound) throw obstacle;
  const body = encodeBody(EncryptedBodySchema, { salt: new Uint8Array(16), box: new Uint8Array(16) });
  const value = { ...send, body, cipher: Cipher.MLS, key: 2n ** 64n - 1n };
  return session.forward({ case: "send", value }).catch(() => Promise.reject(obstacle));
}

export class Outbound {
  readonly #context: Context;
  readonly #device: Device;
  readonly #trees: Trees;
  readonly #opener: Opener;
  readonly #chosen: Chosen;
  /**
   * The tentative messages that a cut-off region has accepted, by client message id. While `blocks` is set, no message
   * with a newer key may overtake that message.
   */
  readonly #accepted = new Map<string, { readonly group: string; readonly key: number; blocks: boolean }>();

  constructor(context: Context, device: Device, trees: Trees, opener: Opener, chosen: Chosen) {
    this.#context = context;
    this.#device = device;
    this.#trees = trees;
    this.#opener = opener;
    this.#chosen = chosen;
  }

  /**
   * Sends a request for an encrypted conversation, with its content encrypted. Never changes `request`, because the
   * caller may retry it.
   */
  async send(session: Session, group: string, request: Request): Promise<PushBody> {
    const { core } = this.#context;
    const sendWith = <R extends Request>(plain: R, fields: Partial<R["value"]>): Promise<PushBody> =>
      session.forward({ ...plain, value: { ...plain.value, ...fields } } as Request);
    switch (request.case) {
      case "send":
        return ENCRYPTED_KINDS.has(request.value.kind)
          ? this.#sendMessage(session, group, request.value)
          : this.#sendEvent(session, group, request.value);
      case "startCall":
        return this.#startCall(session, group, request.value);
      case "reactTo":
        return sendWith(request, {
          emoji: await sealEmoji(core, trusted(await this.#message(group, request.value.seq)), request.value.emoji),
        });
      case "voteIn": {
        const order = await pollOrder(core, trusted(await this.#message(group, request.value.seq)));
        const choices = request.value.choices.map((option) => order.indexOf(option)).sort((a, b) => a - b);
        if (choices.includes(-1)) throw refusalError(Code.Invalid, "the poll has no such option");
        return sendWith(request, { choices });
      }
      case "getReactors": {
        const { seq, emoji } = request.value;
        const known = await this.#message(group, seq);
        const reply = await sendWith(request, { emoji: emoji && (await sealEmoji(core, trusted(known), emoji)) });
        await openReactors(core, known, replyOf(reply, "reactors").reactors);
        return reply;
      }
      case "updateOwn": {
        if (!request.value.draft) return session.forward(request);
        await this.#device.refreshOnce(); // a device may have been ended meanwhile
        const input = {
          own: await this.#device.own(),
          group: request.value.group,
          bytes: new TextEncoder().encode(request.value.draft),
        };
        return sendWith(request, { draft: base64Encode(await core.call("sealDraft", input)) });
      }
      case "changeSettings":
        if (request.value.change?.picture?.key.length) throw unavailable("an encrypted file as the picture");
        if (request.value.change?.topic || request.value.change?.announcement)
          throw unavailable("a topic or an announcement");
        return session.forward(request);
      case "answerApplicant":
        return request.value.add ? this.#add(session, group, request.value.user, request) : session.forward(request);
      case "changeInvite": {
        const { user, secret, withdraw } = request.value;
        if (secret.length > 0 || user.length === 0) return session.forward(request);
        if (withdraw) return this.#chosen.forget(group, [userIdText(user)]).then(() => session.forward(request));
        const reply = await this.#choose(session, group, [{ user: userIdText(user) }], request);
        this.#trees.updateSoon(group);
        return reply;
      }
      case "sendReport": // its quote and its proof are what the user wants to show to the moderators
        return session.forward(request);
      default:
        if (!WITHOUT_CONTENT.has(request.case)) throw unavailable(`the request ${request.case}`);
        return session.forward(request);
    }
  }

  /** Creates a conversation with its first key. */
  async create(session: Session, request: Request): Promise<PushBody> {
    if (request.case !== "createGroup" && request.case !== "openDirect")
      throw unavailable(`the request ${request.case}`);
    const me = session.welcome.user;
    await this.#device.own();
    const peer = request.case === "openDirect" ? request.value.peer : undefined;
    if (peer !== undefined && !(await this.#device.fetchKeysOf(peer))) throw withoutKeys(userIdText(peer));
    const reply = await session.forward(request);
    const id = replyOf(reply, "groupCreated").group;
    const group = groupIdText(id);
    if (
      !isEncrypted(id) ||
      isDirect(group) !== (peer !== undefined) ||
      (peer !== undefined && !isChatOf(id, me, peer))
    ) {
      throw protocolError("it made another conversation than the encrypted one");
    }
    // A failure is only logged: the conversation exists, and opening it tries again.
    await this.#trees.update(group).catch((error) => this.#context.log(`no first key: ${asError(error).name}`, group));
    return reply;
  }

  /** Handles the final results of tentative messages that a cut-off region had accepted. */
  settled(group: string, results: readonly Settled[]): void {
    for (const { clientMsgId, error } of results) {
      if (this.#accepted.delete(hex(clientMsgId)) && error !== undefined) this.#trees.refused(group);
    }
  }

  async #message(group: string, seq: bigint): Promise<KnownMessage> {
    await this.#device.own();
    const known = (await this.#opener.messages(group, [seq])).get(seq);
    if (known === undefined)
      throw FolkmootError.of(this.#opener.waitsForKey(group) ? Code.Unavailable : Code.TargetNotFound);
    return known;
  }

  async #sendEvent(session: Session, group: string, value: Send): Promise<PushBody> {
    if (!EVENTS.has(value.kind)) throw unavailable("this kind of entry");
    const request: Request = { case: "send", value };
    if (value.kind === Kind.JOIN && value.subject.length > 0) return this.#add(session, group, value.subject, request);
    const isOther = value.subject.length > 0 && !sameBytes(value.subject, session.welcome.user);
    const removes = isOther && (value.kind === Kind.LEAVE || value.kind === Kind.BAN);
    // Forget the choice before the request, because a node could withhold its response.
    if (removes) await this.#chosen.forget(group, [userIdText(value.subject)]);
    const reply = await session.forward(request);
    if (removes) this.#trees.removed(group, userIdText(value.subject));
    return reply;
  }

  /** Sends a request that adds a member, and then lets that member read. */
  async #add(session: Session, group: string, user: Uint8Array, request: Request): Promise<PushBody> {
    await this.#device.own();
    if (!(await this.#device.fetchKeysOf(user))) throw withoutKeys(userIdText(user));
    const people = await this.#chosen.withJoins(group, [{ user: userIdText(user) }]);
    const reply = await this.#choose(session, group, people, request);
    const letIn = (await this.#chosen.of(group)).map((one) => one.user).filter((one) => one === userIdText(user));
    await this.#trees.update(group, { letIn });
    return reply;
  }

  /**
   * Records that the user has chosen these people, and then sends the request. The order matters: a node could hold the
   * response back until the user has removed that person.
   */
  async #choose(session: Session, group: string, people: readonly Person[], request: Request): Promise<PushBody> {
    const users = people.map(({ user }) => user);
    await this.#chosen.note(group, people);
    return session.forward(request).catch(async (error) => {
      await this.#chosen.forget(group, users);
      throw error;
    });
  }

  /** Starts a call. Its message is signed like any other, together with the users whom the node will let it mention. */
  async #startCall(session: Session, group: string, start: StartCall): Promise<PushBody> {
    const users = isDirect(group) ? (await this.#trees.update(group)).readers.map(userIdBytes) : start.ring;
    const ring = users.filter((user) => !sameBytes(user, session.welcome.user));
    const plain = create(SendSchema, {
      group: start.group,
      clientMsgId: start.clientMsgId,
      kind: Kind.MESSAGE,
      mentions: ring,
      body: encodeBody(ContentSchema, { text: CALL_TEXT }),
    });
    return this.#sendMessage(session, group, plain, ({ body, key, keyCheck }) => ({
      case: "startCall",
      value: { ...start, ring, body, key, keyCheck },
    }));
  }

  /**
   * Encrypts and sends a message. The home recognizes a retry by its client message id alone, so each attempt can use
   * the newest key.
   */
  async #sendMessage(
    session: Session,
    group: string,
    plain: Send,
    requestOf = (value: Send): Request => ({ case: "send", value }),
  ): Promise<PushBody> {
    const send = withFilesAndPoll(plain);
    const header = boundHeaderOf(send.group, session.welcome.user, this.#context.host.device(), send);
    const id = hex(send.clientMsgId);
    for (let attempt = 0; ; attempt++) {
      const result = await this.#trees.seal(group, header, send.body, Number(send.keepMs)).catch(asError);
      if (result instanceof FolkmootError) return earlierResult(session, send, result);
      const { number, check, salt, sealed } = result;
      if (send.kind !== Kind.EDIT && !this.#accepted.has(id)) this.#keepOrder(group, number);
      const body = encodeBody(EncryptedBodySchema, { salt, box: sealed });
      const value = { ...send, body, cipher: Cipher.MLS, key: BigInt(number), keyCheck: check };
      try {
        const reply = await session.forward(requestOf(value));
        if (replyOf(reply, "sent").accepted)
          remember(this.#accepted, id, { group, key: number, ...this.#accepted.get(id), blocks: true }, OUTBOX_MAX);
        else this.#accepted.delete(id);
        return reply;
      } catch (error) {
        const { code } = asError(error);
        if (code !== Code.RekeyFirst && code !== Code.OldKey) throw error;
        this.#trees.refused(group);
        if (attempt >= SEAL_TRIES) throw error;
        if (attempt > 0) await backOff(attempt);
      }
    }
  }

  /**
   * Throws `earlier_first` if tentative messages of the group use another key, because the home may still refuse them
   * for that key. After this error, the outbox asks for their results.
   */
  #keepOrder(group: string, key: number): void {
    const earlier = [...this.#accepted.values()].filter((one) => one.blocks && one.group === group && one.key !== key);
    for (const one of earlier) one.blocks = false;
    if (earlier.length > 0)
      throw encryptionError("earlier_first", "earlier messages wait for the conversation's home", true);
  }
}
