/**
 * Builds Hello, the first request of a session. Hello also asks for data that would otherwise need separate requests.
 */
import { create } from "@bufbuild/protobuf";
import type { ConnectOptions } from "./client_types.ts";
import { type Hello, HelloSchema, type Resume } from "./gen/folkmoot/v1/client_pb.ts";
import type { Group } from "./group.ts";
import { isEncrypted } from "./ids.ts";
import { canInflate } from "./inflate.ts";
import { HELLO_GROUPS, HELLO_OPENINGS, VERSION_MAX, VERSION_MIN } from "./limits.ts";

const FEATURES = [
  "rows",
  "bumps",
  "bump_lists",
  "tentative",
  "chat",
  "threads",
  "blanks",
  "anonymous",
  "faces",
  "mark_pauses",
  "signals",
  "follows",
];

type Since = { since: bigint } | undefined;
type Fields = Pick<Hello, "token" | "device" | "changedSince" | "away" | "keys"> & { own: Since; contacts: Since };

/**
 * Returns the points from which Hello resumes the open groups. `used` lists the open groups in the order in which the
 * application last asked for them, the most recent last.
 */
export function resumePoints(open: Iterable<Group>, used: Iterable<Group>): Resume[] {
  const latest = [...used].filter(({ id }) => !isEncrypted(id)).slice(-HELLO_OPENINGS);
  return [...open].slice(0, HELLO_GROUPS).map((group) => group.resumePoint(latest.includes(group)));
}

/**
 * Builds the Hello of a session. `followsEdges` means that the client moves to the nodes that the server recommends.
 */
export function helloOf(options: ConnectOptions, followsEdges: boolean, active: Resume[], fields: Fields): Hello {
  const { own, contacts, ...rest } = fields;
  const { encryption, client = "folkmoot-web/0.1.0", visit = false } = options;
  return create(HelloSchema, {
    ...rest,
    ...(own && { own }),
    ...(contacts && { contacts }),
    active,
    versionMin: VERSION_MIN,
    versionMax: VERSION_MAX,
    features: [
      ...FEATURES,
      ...(followsEdges ? ["edges"] : []),
      ...(canInflate() ? ["deflate"] : []),
      ...(encryption ? ["encrypted"] : []),
    ],
    client,
    visit,
    me: !visit,
  });
}

/** Builds the Hello of a session that only asks which user a token names. */
export const visitHello = (token: string, device: bigint): Hello =>
  create(HelloSchema, { token, device, versionMin: VERSION_MIN, versionMax: VERSION_MAX, visit: true });
