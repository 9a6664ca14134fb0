/** Adds files to a ZIP archive without unpacking it. The layouts are those of PKWARE's APPNOTE, section 4.3. */
import { protocolError } from "./errors.ts";

const SIGNATURE = { file: 0x04034b50, listed: 0x02014b50, end: 0x06054b50, end64: 0x06064b50, locator: 0x07064b50 };
/** Bytes of the three records at the end of an archive without a comment. Small archives have only the last one. */
const [END_64, LOCATOR, END] = [56, 20, 22];
/** The value of a 32-bit field which means that the real value is in a ZIP64 record. */
const LARGE = 0xffffffff;
const VERSION_64 = 45;
const UTF8_NAMES = 0x800;
/** The date of added files in MS-DOS format: 1 January 1980, which the node also uses. */
const DATE = 0x21;

const CRC_TABLE = Uint32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? 0xedb88320 ^ (crc >>> 1) : crc >>> 1;
  return crc;
});

function crc32(bytes: Uint8Array): number {
  let crc = -1;
  for (const byte of bytes) crc = (CRC_TABLE[(crc ^ byte) & 255] as number) ^ (crc >>> 8);
  return ~crc >>> 0;
}

/** Encodes numbers as little-endian bytes. Each digit of `widths` is the number of bytes of one value. */
function pack(widths: string, ...values: number[]): Uint8Array<ArrayBuffer> {
  const bytesOf = (value: number, at: number): number[] =>
    Array.from({ length: Number(widths[at]) }, (_, byte) => Math.floor(value / 256 ** byte) % 256);
  return Uint8Array.from(values.flatMap(bytesOf));
}

/** Finds the central directory: the number of its files, its size and its offset. */
async function directoryOf(archive: Blob): Promise<[number, number, number]> {
  const tail = new DataView(await archive.slice(-(END_64 + LOCATOR + END)).arrayBuffer());
  const end = tail.byteLength - END;
  if (end < 0 || tail.getUint32(end, true) !== SIGNATURE.end) throw protocolError("the archive is incomplete");
  const large = (at: number): number => Number(tail.getBigUint64(at, true));
  if (tail.getUint32(0, true) === SIGNATURE.end64) return [large(32), large(40), large(48)];
  return [tail.getUint16(end + 10, true), tail.getUint32(end + 12, true), tail.getUint32(end + 16, true)];
}

/** Returns the archive with `files` added, uncompressed. `files` maps paths to contents, each below 4 GiB. */
export async function appendToZip(archive: Blob, files: ReadonlyMap<string, Blob>): Promise<Blob> {
  const [before, size, start] = await directoryOf(archive);
  const contents: BlobPart[] = [archive.slice(0, start)];
  const listed: BlobPart[] = [archive.slice(start, start + size)];
  let offset = start;
  for (const [path, file] of files) {
    const name = new TextEncoder().encode(path);
    const crc = crc32(new Uint8Array(await file.arrayBuffer()));
    const common = pack("222224442", VERSION_64, UTF8_NAMES, 0, 0, DATE, crc, file.size, file.size, name.length);
    const content = new Blob([pack("4", SIGNATURE.file), common, pack("2", 0), name, file]);
    const extra = offset < LARGE ? pack("") : pack("228", 1, 8, offset);
    const place = pack("222244", extra.length, 0, 0, 0, 0, Math.min(offset, LARGE));
    contents.push(content);
    listed.push(pack("42", SIGNATURE.listed, VERSION_64), common, place, name, extra);
    offset += content.size;
  }
  const [directory, count] = [new Blob(listed), before + files.size];
  const shortCount = Math.min(count, 0xffff);
  const ends = [
    pack(
      "4822448888",
      SIGNATURE.end64,
      END_64 - 12,
      VERSION_64,
      VERSION_64,
      0,
      0,
      count,
      count,
      directory.size,
      offset,
    ),
    pack("4484", SIGNATURE.locator, 0, offset + directory.size, 1),
    pack("42222442", SIGNATURE.end, 0, 0, shortCount, shortCount, directory.size, Math.min(offset, LARGE), 0),
  ];
  const needsZip64 = count >= 0xffff || offset >= LARGE;
  return new Blob([...contents, directory, ...ends.slice(needsZip64 ? 0 : 2)], { type: archive.type });
}
