import { create } from "@bufbuild/protobuf";
import { bodyHash, link } from "../../src/entry.ts";
import { type SealedEntry, SealedEntrySchema } from "../../src/gen/folkmoot/v1/entry_pb.ts";

/** Seals an entry that follows the chain value `previous`, as the home of a group does. */
export function seal(previous: Uint8Array, header: Uint8Array, salt: Uint8Array, body: Uint8Array): SealedEntry {
  const chain = link(previous, header, bodyHash(salt, body));
  return create(SealedEntrySchema, { header, salt, body, chain });
}
