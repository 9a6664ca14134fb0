/** The worker that encrypts and decrypts the frames of an encrypted call, between the codec and the network. */
import { Frames, isKeyFrame } from "./frames.ts";
import type { Bytes } from "./sframe.ts";
import type { CallKey, CallSource } from "./types.ts";

/** What a track is for: sending a `CallSource`, or receiving audio (`voice`) or video (`picture`). */
export type Purpose = CallSource | "voice" | "picture";
export type WorkerNews = "ready" | "lacksKey";

interface Frame {
  data: ArrayBuffer;
}

interface Transformer {
  readonly options: { readonly purpose: Purpose };
  readonly readable: ReadableStream<Frame>;
  readonly writable: WritableStream<Frame>;
  sendKeyFrameRequest?(): Promise<void>;
}

/** The shortest time between two requests for a newer key. */
const ASK_MS = 2_000;

const notifyPage = (news: WorkerNews): void => postMessage(news);
let askedAt = -Infinity;
const frames = new Frames(() => {
  if (performance.now() - askedAt < ASK_MS) return;
  askedAt = performance.now();
  notifyPage("lacksKey");
});

function frameTransformOf(transformer: Transformer): (frame: Bytes) => Promise<Bytes | undefined> {
  const { purpose } = transformer.options;
  if (purpose !== "voice" && purpose !== "picture") return (frame) => frames.seal(purpose, frame);
  let lastKid: bigint | undefined;
  return async (frame) => {
    const opened = await frames.open(purpose === "picture", frame);
    if (opened === undefined) return undefined;
    // Request a key frame after a rekey, which can lose frames. A decoder would wait for them for seconds.
    if (purpose === "picture" && opened.kid !== lastKid && !isKeyFrame(frame))
      transformer.sendKeyFrameRequest?.().catch(() => {});
    lastKid = opened.kid;
    return opened.plain;
  };
}

addEventListener("message", ({ data }: MessageEvent<CallKey>) => frames.take(data));

addEventListener("rtctransform", (event) => {
  const { transformer } = event as unknown as { transformer: Transformer };
  const change = frameTransformOf(transformer);
  const stream = new TransformStream<Frame, Frame>({
    async transform(frame, next) {
      const changed = await change(new Uint8Array(frame.data));
      if (changed === undefined) return;
      frame.data = changed.buffer;
      next.enqueue(frame);
    },
  });
  // The pipe ends with its connection, so its error is ignored.
  transformer.readable
    .pipeThrough(stream)
    .pipeTo(transformer.writable)
    .catch(() => {});
});

notifyPage("ready");
