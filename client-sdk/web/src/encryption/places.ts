/** Removes the location metadata from a photo or a video. It decodes nothing, and keeps the orientation. */
import { Code, refusalError } from "../errors.ts";

/** Maximum number of bytes that are read into memory at once: a whole picture, or the metadata of a video. */
const READ_MAX = 256 * 1024 * 1024;
const BOXES_MAX = 10_000;
const GPS_TAG = 0x8825;
/** The size of a TIFF value in bytes, indexed by its type. */
const VALUE_BYTES = [0, 1, 1, 2, 4, 8, 1, 1, 2, 4, 8, 4, 8];

type Bytes = Uint8Array<ArrayBuffer>;

const textAt = (bytes: Bytes, at: number, length: number): string =>
  String.fromCharCode(...bytes.subarray(at, at + length));
const viewOf = (bytes: Bytes): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.length);

async function read(file: Blob): Promise<Bytes> {
  if (file.size > READ_MAX) throw refusalError(Code.TooLarge, "the file is too large to remove its place");
  return new Uint8Array(await file.arrayBuffer());
}

function indexOfText(bytes: Bytes, text: string, from: number): number {
  const [first, second] = [text.charCodeAt(0), text.charCodeAt(1)];
  for (let at = bytes.indexOf(first, from); at >= 0; at = bytes.indexOf(first, at + 1)) {
    if (bytes[at + 1] === second && textAt(bytes, at, text.length) === text) return at;
  }
  return -1;
}

/** Empties the GPS directory of Exif data. */
function eraseGps(tiff: Bytes): void {
  const [view, isLittle] = [viewOf(tiff), tiff[0] === 0x49];
  const short = (at: number): number => (at + 2 <= tiff.length ? view.getUint16(at, isLittle) : 0);
  const long = (at: number): number => (at + 4 <= tiff.length ? view.getUint32(at, isLittle) : 0);
  const fieldsAt = (at: number): number[] =>
    Array.from({ length: Math.min(short(at), 512) }, (_, index) => at + 2 + 12 * index);
  const pointer = fieldsAt(long(4)).find((field) => short(field) === GPS_TAG);
  const directory = pointer === undefined ? 0 : long(pointer + 8);
  if (directory < 8) return;
  const fields = fieldsAt(directory);
  for (const field of fields) {
    const length = (VALUE_BYTES[short(field + 2)] ?? 0) * long(field + 4);
    if (length > 4 && length <= 1024) tiff.fill(0, long(field + 8), long(field + 8) + length);
  }
  tiff.fill(0, directory, directory + 2 + 12 * fields.length);
}

/**
 * Removes the location from a picture by overwriting bytes in place. That works for every container format, and for
 * further pictures or a video embedded in a photo.
 */
function cleanPicture(bytes: Bytes): Bytes {
  for (const mark of ["II*\0", "MM\0*"]) {
    for (let at = indexOfText(bytes, mark, 0); at >= 0; at = indexOfText(bytes, mark, at + 1)) {
      // The four bytes of a TIFF mark also occur by chance, so look for further signs of Exif.
      const isExif =
        at === 0 ||
        /exif/i.test(textAt(bytes, Math.max(0, at - 8), 8)) ||
        ["\b\0\0\0", "\0\0\0\b"].includes(textAt(bytes, at + 4, 4));
      if (isExif) eraseGps(bytes.subarray(at));
    }
  }
  // Blank all XMP data, because it can name places in many ways. In a JPEG, long XMP data is split by markers, which
  // must stay.
  for (let at = indexOfText(bytes, "<rdf:RDF", 0); at >= 0; at = indexOfText(bytes, "<rdf:RDF", at + 1)) {
    const ends = [
      indexOfText(bytes, "</rdf:RDF>", at) + "</rdf:RDF>".length,
      bytes.indexOf(0xff, at),
      bytes.indexOf(0, at),
    ];
    bytes.fill(0x20, at, Math.min(...ends.filter((end) => end > at)));
  }
  for (let at = indexOfText(bytes, "moov", 4); at >= 0; at = indexOfText(bytes, "moov", at + 1)) {
    if (textAt(bytes, at + 8, 4) === "mvhd") cleanBoxes(bytes.subarray(at - 4));
  }
  return bytes;
}

function cleanPng(bytes: Bytes): Blob {
  const parts = [bytes.subarray(0, 8)];
  for (let at = 8; at + 12 <= bytes.length;) {
    const end = at + 12 + viewOf(bytes).getUint32(at);
    if (!["eXIf", "tEXt", "iTXt", "zTXt"].includes(textAt(bytes, at + 4, 4))) parts.push(bytes.subarray(at, end));
    at = end;
  }
  return new Blob(parts);
}

/** Turns the boxes with the metadata of a video into empty ones of the same size. */
function cleanBoxes(bytes: Bytes, depth = 0): Bytes {
  for (let at = 0; at + 8 <= bytes.length;) {
    const [size, name] = [viewOf(bytes).getUint32(at) || bytes.length - at, textAt(bytes, at + 4, 4)];
    if (size < 8) break;
    if ((name === "moov" || name === "trak") && depth < 2) cleanBoxes(bytes.subarray(at + 8, at + size), depth + 1);
    if (["udta", "meta", "uuid"].includes(name))
      bytes.fill(0, at + 8, at + size).set(new TextEncoder().encode("free"), at + 4);
    at += size;
  }
  return bytes;
}

async function cleanVideo(file: Blob): Promise<Blob> {
  const parts: BlobPart[] = [];
  let at = 0;
  while (at + 16 <= file.size && parts.length < BOXES_MAX) {
    const head = await read(file.slice(at, at + 16));
    const short = viewOf(head).getUint32(0);
    const size = short === 1 ? Number(viewOf(head).getBigUint64(8)) : short || file.size - at;
    if (size < 8) break;
    const box = file.slice(at, at + size);
    parts.push(["moov", "udta", "meta", "uuid"].includes(textAt(head, 4, 4)) ? cleanBoxes(await read(box)) : box);
    at += box.size;
  }
  return new Blob([...parts, file.slice(at)]);
}

/**
 * Returns the file without its location metadata. The format is detected from the content alone. Files of other formats
 * are returned unchanged.
 */
export async function withoutLocation(file: Blob): Promise<Blob> {
  const start = textAt(await read(file.slice(0, 12)), 0, 12);
  if (start.startsWith("\x89PNG\r\n")) return cleanPng(await read(file));
  if (/^(\xff\xd8\xff|RIFF.{4}WEBP|.{4}ftyp(hei|hev|mif|msf|avi))/s.test(start))
    return new Blob([cleanPicture(await read(file))]);
  return /^.{4}ftyp(iso|mp4|qt|M4|3g|avc|XAVC|MSNV|dash)/s.test(start) ? cleanVideo(file) : file;
}
