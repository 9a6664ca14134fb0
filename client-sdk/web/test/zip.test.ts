/** Files that are added to an archive. Another library writes and reads it. */
import assert from "node:assert/strict";
import test from "node:test";
import { gzipSync, strToU8, unzipSync, zipSync } from "fflate";
import { appendToZip } from "../src/zip.ts";

const archive = new Blob([zipSync({ "data.json": strToU8("{}") }) as BlobPart]);
const bytesOf = async (blob: Blob): Promise<Uint8Array> => new Uint8Array(await blob.arrayBuffer());

test("an archive keeps its files and gets further ones, with their checksums", async () => {
  const bytes = await bytesOf(await appendToZip(archive, new Map([["files/茶.txt", new Blob(["tea"])]])));
  assert.deepEqual({ ...unzipSync(bytes) }, { "data.json": strToU8("{}"), "files/茶.txt": strToU8("tea") });
  assert.ok(Buffer.from(bytes).includes(gzipSync(strToU8("tea")).slice(-8, -4)));
  await assert.rejects(appendToZip(archive.slice(0, -1), new Map()), /incomplete/);
});
