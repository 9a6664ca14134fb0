/**
 * Makes a preview of the beginning of a long picture, because a preview of the whole picture is only a few pixels wide.
 */
import type { Attachment, Group } from "../sdk.ts";
import { sizeInTimeline } from "./pictures.ts";

/** Pixels of the preview for each CSS pixel. */
const DENSITY = 2;

export async function previewOfLongPicture({ media }: Group, file: Attachment): Promise<Blob> {
  const picture = await createImageBitmap(await media.read(file.object));
  try {
    const box = sizeInTimeline(file);
    const [width, height] = [box.width * DENSITY, box.height * DENSITY];
    const scale = Math.max(width / picture.width, height / picture.height);
    const canvas = Object.assign(document.createElement("canvas"), { width, height });
    const context = canvas.getContext("2d") as CanvasRenderingContext2D;
    context.imageSmoothingQuality = "high";
    context.drawImage(picture, 0, 0, width / scale, height / scale, 0, 0, width, height);
    const made = await new Promise<Blob | null>((resolve) => canvas.toBlob(resolve, "image/webp", 0.9));
    if (made === null) throw new Error("the browser cannot make a preview");
    return made;
  } finally {
    picture.close();
  }
}
