/** The first request of a session. It also asks for what would otherwise take a request each. */
import { create } from "@bufbuild/protobuf";
import type { ConnectOptions } from "./client_types.ts";
import { type Hello, HelloSchema } from "./gen/folkmoot/v1/client_pb.ts";
import { canInflate } from "./inflate.ts";
import { VERSION_MAX, VERSION_MIN } from "./limits.ts";

const FEATURES = ["rows", "bumps", "bump_lists", "tentative", "chat", "threads", "blanks", "faces", "mark_pauses"];

type Fields = Pick<Hello, "token" | "device" | "changedSince" | "active" | "away">;

/** `followsEdges`: the client moves to the nodes that the server recommends. */
export function helloOf(options: ConnectOptions, followsEdges: boolean, fields: Fields): Hello {
  const { encryption, client = "folkmoot-web/0.1.0", visit = false } = options;
  return create(HelloSchema, {
    ...fields,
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
