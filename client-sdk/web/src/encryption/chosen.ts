/**
 * Remembers the people whom the user has chosen on this device to let into an encrypted conversation, and who cannot
 * read it yet. The device lets them in without asking again, so only calls of the application add to this list, and
 * never anything that a node says.
 */
import { create } from "@bufbuild/protobuf";
import { hexToBytes } from "@noble/hashes/utils.js";
import { encodeBody } from "../act.ts";
import { asError, Code, canSucceedLater, type FolkmootError, LocalCode } from "../errors.ts";
import { SendSchema } from "../gen/folkmoot/v1/client_pb.ts";
import { JoinBodySchema, Kind } from "../gen/folkmoot/v1/entry_pb.ts";
import { ChangeInviteSchema } from "../gen/folkmoot/v1/invites_pb.ts";
import type { GroupKeysValue } from "../gen/folkmoot/v1/keys_pb.ts";
import { groupIdBytes, hex, newClientMsgId, sameBytes, userIdBytes, userIdText } from "../ids.ts";
import { ask, type Context, needSession, readGroupKeys } from "./host.ts";
import type { Addition, ConversationKeys, Newcomer } from "./types.ts";

const CHOICES_RECORD = "group.chosen";
/** Maximum number of choices in all conversations together. Beyond it, the oldest are dropped. */
const CHOICES_MAX = 2_000;
/** How long a choice is kept: as long as an invitation. */
const KEPT_MS = 7 * 86_400_000;
const ADDED_AT_ONCE = 16;
/**
 * If a node asks for a longer wait than this, as at a daily limit, its refusal counts as final, so that it does not
 * hold messages back.
 */
const RETRY_MAX_MS = 60_000;
/**
 * How long a choice counts as fresh if no update of the keys has tried it. Changes that the first update finds within
 * this time are taken to predate the choice.
 */
const FRESH_MS = 300_000;

export interface Choice {
  readonly group: string;
  readonly user: string;
  /**
   * When the user chose, in milliseconds since 1970. It uses this device's clock, because a node could stop its own.
   */
  readonly at: number;
  /** The nick with which to add the user. Set only while the user still has to be added to the group. */
  readonly nick?: string | undefined;
  /**
   * The client message id of the request that adds the user, in hexadecimal. A retry with a new id would bring back a
   * user who was removed meanwhile.
   */
  readonly clientMsgId?: string;
  /**
   * Identifies the one pending join (by its `WaitingJoin.change`) that this device's user has approved. If undefined,
   * the approval is for a join that this device's user causes.
   */
  readonly join?: number | undefined;
  /** Whether no update of the keys has tried to let this user in yet. */
  readonly isDue: boolean;
}

export type Person = Pick<Choice, "user" | "nick" | "join">;

const isAmong = (choices: readonly Choice[], { group, user, at }: Choice): boolean =>
  choices.some((one) => one.group === group && one.user === user && one.at === at);

const isFresh = ({ isDue, at }: Choice): boolean => isDue && Date.now() - at < FRESH_MS;

const joinOf = (home: GroupKeysValue | undefined, id: string) =>
  home?.joins.find(({ user }) => userIdText(user) === id);

export class Chosen {
  readonly #context: Context;

  constructor(context: Context) {
    this.#context = context;
  }

  async all(): Promise<Choice[]> {
    const { choices = [] } = await this.#context.vault.getJson<{ choices: Choice[] }>(CHOICES_RECORD);
    return choices.filter(({ at }) => Math.abs(Date.now() - at) < KEPT_MS);
  }

  async of(group: string): Promise<Choice[]> {
    return (await this.all()).filter((one) => one.group === group);
  }

  /**
   * Asks the home who is waiting to be let in, and returns the people with `join` set for those. If the request fails,
   * nobody gets a `join`, which lets fewer people in.
   */
  async withJoins(group: string, people: readonly Person[]): Promise<Person[]> {
    const home = await readGroupKeys(this.#context, group).catch(() => undefined);
    return people.map(({ user, nick }) => {
      const join = joinOf(home?.value, user);
      return { user, nick, join: join && Number(join.change) };
    });
  }

  /** Records that the user has chosen these people. Those with a `nick` will also be added to the group by `add`. */
  async note(group: string, people: readonly Person[]): Promise<void> {
    for (const { user } of people) userIdBytes(user); // a stored text that is no id would fail each later update
    const added = new Map(people.map((one) => [one.user, { ...one, group, at: Date.now(), isDue: true }]));
    return this.#change((all) => [
      ...all.filter((one) => one.group !== group || !added.has(one.user)),
      ...added.values(),
    ]);
  }

  forget(group: string, users: readonly string[]): Promise<void> {
    return this.#change((all) => all.filter((one) => one.group !== group || !users.includes(one.user)));
  }

  /**
   * Drops the group's choices that match `isOvertaken`, except fresh ones. Other members may have acted first, and
   * could have removed these users since.
   */
  outdate(group: string, isOvertaken: (choice: Choice) => boolean): Promise<void> {
    return this.#change((all) => all.filter((one) => one.group !== group || isFresh(one) || !isOvertaken(one)));
  }

  /**
   * Drops the `choices` that were made for a different join of their user than the present one. Returns the ids of the
   * members whom the remaining choices cover.
   */
  async remaining(group: string, choices: readonly Choice[], home: GroupKeysValue): Promise<string[]> {
    if (choices.length === 0) return [];
    const me = needSession(this.#context).welcome.user;
    const [waiting, leaving] = [home.waiting.map(userIdText), home.leaving.map(userIdText)];
    const reading = home.holders.map(({ user }) => userIdText(user)).filter((user) => !leaving.includes(user));
    const checked = (one: Choice): Choice[] => {
      if (!waiting.includes(one.user)) return one.join === undefined || reading.includes(one.user) ? [one] : [];
      const join = joinOf(home, one.user);
      // The home has no record of the join: the user has new keys, or joined before nodes recorded joins.
      if (join === undefined) return one.join === undefined && isFresh(one) ? [one] : [];
      const isMeant = one.join === undefined ? sameBytes(join.by, me) : one.join === Number(join.change);
      return isMeant ? [{ ...one, join: Number(join.change) }] : [];
    };
    await this.#change((all) => all.flatMap((one) => (isAmong(choices, one) ? checked(one) : [one])));
    const users = (await this.of(group)).filter((one) => isAmong(choices, one)).map(({ user }) => user);
    // The list of members can be newer than `home`, and have a join that nothing here has checked.
    return users.filter((user) => waiting.includes(user) || reading.includes(user));
  }

  /**
   * Records that an update of the keys has tried these choices. A choice is dropped once its user can read, so that it
   * never covers that user's later keys.
   */
  async settle(
    choices: readonly Choice[],
    { readers, waiting }: Pick<ConversationKeys, "readers" | "waiting">,
  ): Promise<void> {
    const tried = choices.filter(({ nick }) => nick === undefined);
    if (tried.length === 0) return;
    const ends = ({ user }: Choice): boolean => readers.includes(user) && !waiting.includes(user);
    await this.#change((all) =>
      all.flatMap((one) => (!isAmong(tried, one) ? [one] : ends(one) ? [] : [{ ...one, isDue: false }])),
    );
  }

  /**
   * Adds these people to the group, and also those whom an earlier call did not get to. After an error, the remaining
   * people stay stored for the next call.
   */
  add(group: string, people: readonly Newcomer[] = []): Promise<Addition[]> {
    return this.#context.vault.alone(`add to ${group}`, async () => {
      if (people.length > 0) await this.note(group, await this.withJoins(group, people));
      const results: Addition[] = [];
      for (let some = await this.#nextToAdd(group); some.length > 0; some = await this.#nextToAdd(group)) {
        const added = await Promise.all(some.map((one) => this.#addOne(one)));
        const refused = some.filter((_, at) => added[at]?.error !== undefined);
        const tried = some;
        await this.#change((all) =>
          all
            .filter((one) => !isAmong(refused, one))
            .map((one) => (isAmong(tried, one) ? { ...one, nick: undefined } : one)),
        );
        results.push(...added);
      }
      return results;
    });
  }

  /** Returns the next batch of people to add, after storing a client message id for each. */
  async #nextToAdd(group: string): Promise<Choice[]> {
    const some = (await this.of(group)).filter(({ nick }) => nick !== undefined).slice(0, ADDED_AT_ONCE);
    if (some.length === 0) return [];
    const { stamp } = needSession(this.#context);
    const withIds = some.map((one) => ({ ...one, clientMsgId: one.clientMsgId ?? hex(newClientMsgId(stamp)) }));
    await this.#change((all) => all.map((one) => withIds.find((other) => isAmong([other], one)) ?? one));
    return withIds;
  }

  async #addOne({ group: id, user, nick = "", clientMsgId = "" }: Choice): Promise<Addition> {
    const [group, subject] = [groupIdBytes(id), userIdBytes(user)];
    const refusalOf = (request: Promise<unknown>): Promise<FolkmootError | undefined> =>
      request.then(
        () => undefined,
        (thrown) => {
          const error = asError(thrown);
          const isFinal = !canSucceedLater(error) || error.code === Code.Muted || error.retryAfterMs > RETRY_MAX_MS;
          if (!isFinal || error.code === LocalCode.Closed) throw error;
          return error;
        },
      );
    const body = encodeBody(JoinBodySchema, { nick });
    const join = create(SendSchema, { group, clientMsgId: hexToBytes(clientMsgId), kind: Kind.JOIN, subject, body });
    const refusal = await refusalOf(ask(this.#context, { case: "send", value: join }, "sent"));
    if (refusal?.code !== Code.Forbidden) return { user, isInvited: false, error: refusal };
    // Only friends may add this person, but everybody may invite them.
    const value = create(ChangeInviteSchema, { group, user: subject });
    const error = await refusalOf(ask(this.#context, { case: "changeInvite", value }, "invites"));
    return { user, isInvited: error === undefined, error };
  }

  #change(change: (all: Choice[]) => Choice[]): Promise<void> {
    const { vault } = this.#context;
    return vault.alone(CHOICES_RECORD, async () => {
      const before = await this.all();
      const choices = change(before).slice(-CHOICES_MAX);
      if (JSON.stringify(choices) !== JSON.stringify(before)) await vault.setJson(CHOICES_RECORD, { choices });
    });
  }
}
