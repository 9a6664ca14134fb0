/** What a simulated server answers about a user and a group at an arrival: one by one, or in `Welcome` and `Opening`. */
import { create } from "@bufbuild/protobuf";
import {
  type ClientFrame,
  type GetOpening,
  GroupInfoSchema,
  GroupProfileSchema,
  type Hello,
  OpeningSchema,
  PeopleSchema,
  PersonSchema,
  type ServerFrame,
  SettingsSchema,
} from "../../src/gen/folkmoot/v1/client_pb.ts";
import { ContactState, ContactsSchema } from "../../src/gen/folkmoot/v1/contacts_pb.ts";
import { OwnKeysSchema } from "../../src/gen/folkmoot/v1/keys_pb.ts";
import { OwnStatesSchema } from "../../src/gen/folkmoot/v1/own_pb.ts";
import { ScheduledValueSchema } from "../../src/gen/folkmoot/v1/scheduled_pb.ts";
import { InboxSchema } from "../../src/gen/folkmoot/v1/threads_pb.ts";
import { groupIdBytes, sameBytes, userIdBytes, userIdText } from "../../src/ids.ts";
import { SMALL_GROUP } from "../../src/limits.ts";
import { type Context, responses } from "./fake_chat.ts";
import type { FakeLog } from "./fake_cluster.ts";

const groupValueOf = (log: FakeLog) => ({ seq: log.head().seq, memberCount: log.members.size });

export const infoOf = (log: FakeLog, user: string) =>
  create(GroupInfoSchema, {
    group: log.bytes,
    head: log.head(),
    home: "eu",
    value: groupValueOf(log),
    me: log.memberValue(user),
  });

export const profileOf = ({ bytes, name }: FakeLog) =>
  create(GroupProfileSchema, { group: bytes, name, version: new TextEncoder().encode(`with ${name}`) });

const inboxOf = (log: FakeLog) =>
  create(InboxSchema, { groups: log.followed.length === 0 ? [] : [{ group: log.bytes, threads: log.followed }] });

const personOf = ({ nicks }: Context, user: string) =>
  create(PersonSchema, { user: userIdBytes(user), name: nicks.get(user) ?? "" });

const ownOf = ({ cluster }: Context) =>
  create(OwnStatesSchema, {
    since: 1n,
    groups: [...cluster.drafts].map(([group, draft]) => ({
      group: groupIdBytes(group),
      value: { draft, changed: 1n },
    })),
  });

const contactsOf = ({ cluster }: Context) =>
  create(ContactsSchema, {
    since: 1n,
    contacts: cluster.friends.map((user) => ({ user: userIdBytes(user), state: ContactState.FRIEND, changed: 1n })),
  });

export function openingOf(log: FakeLog, user: string, wanted: GetOpening) {
  const [profile, newest] = [profileOf(log), log.entries.length];
  const from = Math.max(0, newest - wanted.responses) + 1;
  const admins = log.members.size > SMALL_GROUP ? [...log.roles.keys()] : [];
  return create(OpeningSchema, {
    info: infoOf(log, user),
    ...(!sameBytes(profile.version, wanted.profileVersion) && { profile }),
    admins: admins.map((admin) => ({ user: userIdBytes(admin), value: log.memberValue(admin) })),
    responses: { group: log.bytes, messages: responses(log, user, from, newest), countedTo: BigInt(newest) },
    responsesFrom: BigInt(from),
    inbox: inboxOf(log),
  });
}

export const welcomeParts = (hello: Hello, context: Context) => ({
  features: hello.features,
  ...(hello.own && { own: ownOf(context) }),
  ...(hello.contacts && { contacts: contactsOf(context) }),
  ...(hello.me && { me: personOf(context, context.user) }),
  ...(hello.keys && { keys: create(OwnKeysSchema) }),
});

/** Undefined for other requests. */
export function answerSingly(
  request: ClientFrame["request"],
  context: Context,
  find: (group: Uint8Array) => FakeLog,
): Exclude<ServerFrame["body"], { case: undefined }> | undefined {
  switch (request.case) {
    case "getSettings": {
      const log = find(request.value.group);
      return { case: "settings", value: create(SettingsSchema, { value: groupValueOf(log), profile: profileOf(log) }) };
    }
    case "getInbox":
      return { case: "inbox", value: inboxOf(find(request.value.groups[0] as Uint8Array)) };
    case "getScheduled":
      return { case: "scheduled", value: create(ScheduledValueSchema) };
    case "getOwn":
      return { case: "own", value: ownOf(context) };
    case "getOwnKeys":
      return { case: "ownKeys", value: create(OwnKeysSchema) };
    case "getContacts":
      return { case: "contacts", value: contactsOf(context) };
    case "getDetails": {
      const people = request.value.users.map((user) => personOf(context, userIdText(user)));
      return { case: "people", value: create(PeopleSchema, { people }) };
    }
    default:
      return undefined;
  }
}
