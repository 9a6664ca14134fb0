/** Converts HEIC photos to JPEG, because nodes make no preview of HEIC, and few browsers show it. */

/** Maximum length of a side, in pixels. Safari on phones allows no larger canvas. */
const SIDE_MOST = 4_096;
const QUALITY = 0.9;

/** Converts a HEIC photo to JPEG. Rejects if this browser cannot read the photo. */
export async function asJpeg(file: File): Promise<File> {
  const picture = await createImageBitmap(file);
  const scale = Math.min(1, SIDE_MOST / Math.max(picture.width, picture.height));
  const [width, height] = [Math.round(picture.width * scale), Math.round(picture.height * scale)];
  const canvas = Object.assign(document.createElement("canvas"), { width, height });
  const context = canvas.getContext("2d");
  context?.drawImage(picture, 0, 0, width, height);
  picture.close();
  const jpeg = await new Promise<Blob | null>((resolve) => canvas.toBlob(resolve, "image/jpeg", QUALITY));
  if (context === null || jpeg === null) throw new Error("the browser cannot convert the photo");
  return new File([jpeg], file.name.replace(/\.\w+$/, ".jpg"), { type: jpeg.type });
}
