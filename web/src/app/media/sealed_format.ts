/** Seals the messages of `kept.ts` with the key of a store. Only their ids and sizes stay readable. */
import { decode, encode } from "../../../../client-sdk/web/src/outbox_records.ts";
import type { Cipher } from "../../../../client-sdk/web/src/store/store.ts";
import type { Format } from "./kept_types.ts";

type SealedRow = { readonly id: string; readonly size: number; readonly sealed: Uint8Array };
type SealedFile = { readonly header: Uint8Array; readonly content: Blob };
type Header = Pick<File, "name" | "type" | "lastModified">;

export function sealedFormat({ seal, unseal }: Cipher): Format {
  const sealJson = (value: object): Promise<Uint8Array> => seal(new TextEncoder().encode(encode(value)));
  const unsealJson = async <T>(sealed: Uint8Array): Promise<T> =>
    decode<T>(new TextDecoder().decode(await unseal(sealed)));
  return {
    writeRow: async (row): Promise<SealedRow> => ({ id: row.id, size: row.size, sealed: await sealJson(row) }),
    readRow: ({ sealed }: SealedRow) => unsealJson(sealed),
    async writeFile(file): Promise<SealedFile> {
      const { name, type, lastModified } = file;
      const content = await seal(new Uint8Array(await file.arrayBuffer()));
      return { header: await sealJson({ name, type, lastModified }), content: new Blob([content as BlobPart]) };
    },
    async readFile({ header, content }: SealedFile) {
      const { name, ...options } = await unsealJson<Header>(header);
      return new File([(await unseal(new Uint8Array(await content.arrayBuffer()))) as BlobPart], name, options);
    },
  };
}
