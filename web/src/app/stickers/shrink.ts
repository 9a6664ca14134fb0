/** Makes a file small enough for a sticker or an emoji. */
import { bytes } from "../preferences.ts";
import { STICKER_MAX, STICKER_PIXELS } from "../sdk.ts";
import { words } from "./texts.ts";

/** Larger photos can need more memory than a phone has. */
const PHOTO_MOST = 50_000_000;
/** The longer side in pixels: enough for screens with three pixels to a point. */
const SIDES = { sticker: 480, emoji: 128 };

/** WebP and PNG name the chunk of an animation near their beginning. */
async function isAnimation(file: File): Promise<boolean> {
  return /^GIF8|^RIFF.{4}WEBPVP8X.{14,}ANIM|^.PNG.*acTL/s.test(new TextDecoder("latin1").decode(await file.slice(0, 4_096).arrayBuffer()));
}

/** Rejects with a message for the user. A canvas keeps only one frame, so an animation stays as it is. */
export async function shrink(file: File, isEmoji: boolean): Promise<File> {
  const tooLarge = new Error(words().tooLarge(bytes(file.size), bytes(STICKER_MAX)));
  const isAnimated = await isAnimation(file);
  if (file.size > (isAnimated ? STICKER_MAX : PHOTO_MOST)) throw tooLarge;
  const picture = await createImageBitmap(file).catch(() => Promise.reject(new Error(words().noPicture)));
  const side = Math.max(picture.width, picture.height);
  const scale = Math.min(1, SIDES[isEmoji ? "emoji" : "sticker"] / side);
  const [width, height] = [picture.width, picture.height].map((length) => Math.max(1, Math.round(length * scale))) as [number, number];
  const canvas = Object.assign(document.createElement("canvas"), { width, height });
  Object.assign(canvas.getContext("2d") as CanvasRenderingContext2D, { imageSmoothingQuality: "high" }).drawImage(picture, 0, 0, width, height);
  picture.close();
  if (isAnimated) return side > STICKER_PIXELS ? Promise.reject(tooLarge) : file;
  // Safari makes a PNG instead, which fits at this size too.
  const small = await new Promise<Blob | null>((resolve) => canvas.toBlob(resolve, "image/webp", 0.9));
  if (small === null) throw new Error(words().noPicture);
  return new File([small], "sticker", { type: small.type });
}
