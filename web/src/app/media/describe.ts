/** Reads what the server does not find out by itself: the length of sounds and videos, and a picture of a video. */
import type { UploadOptions } from "../sdk.ts";

/** Some files never load in some browsers. */
const DEADLINE_MS = 8_000;
/** The first picture of many videos is black. */
const PREVIEW_AT = 0.5;
const PREVIEW_WIDTH = 800;

export async function describe(file: File): Promise<UploadOptions> {
  const player = document.createElement(file.type.startsWith("video/") ? "video" : "audio");
  const address = URL.createObjectURL(file);
  const deadline = AbortSignal.timeout(DEADLINE_MS);
  const until = (event: string): Promise<void> => new Promise((resolve, reject) => {
    player.addEventListener(event, () => resolve(), { once: true });
    for (const source of [player, deadline]) source.addEventListener(source === player ? "error" : "abort", () => reject(new Error(event)), { once: true });
  });
  let about: UploadOptions = {};
  try {
    player.preload = "auto";
    player.muted = true;
    const loaded = until("loadeddata");
    player.src = address;
    await loaded;
    if (Number.isFinite(player.duration)) about = { duration: Math.round(player.duration * 1_000) };
    if (!(player instanceof HTMLVideoElement) || player.videoWidth === 0) return about;
    about = { ...about, width: player.videoWidth, height: player.videoHeight };
    const sought = until("seeked");
    player.currentTime = Math.min(PREVIEW_AT, player.duration / 2 || 0);
    await sought;
    const scale = Math.min(1, PREVIEW_WIDTH / player.videoWidth);
    const canvas = Object.assign(document.createElement("canvas"), { width: player.videoWidth * scale, height: player.videoHeight * scale });
    canvas.getContext("2d")?.drawImage(player, 0, 0, canvas.width, canvas.height);
    const preview = await new Promise<Blob | null>((resolve) => canvas.toBlob(resolve, "image/jpeg", 0.85));
    return preview === null ? about : { ...about, preview };
  } catch {
    return about; // others can still download the file
  } finally {
    player.removeAttribute("src");
    URL.revokeObjectURL(address);
  }
}
