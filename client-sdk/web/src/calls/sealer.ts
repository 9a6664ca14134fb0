/** Seals a call of an encrypted conversation: it brings the keys to the worker, and leads all frames through it. */
import type { Folkmoot } from "../client.ts";
import type { Api } from "../encryption/api.ts";
import { encryptionError, type FolkmootError } from "../errors.ts";
import type { Purpose, WorkerNews } from "./worker.ts";

/** Applications get no keys, so `Encryption` does not name this part. */
const keysOf = async (client: Folkmoot): Promise<Api["calls"]> => ((await client.encryption()) as Api).calls;

/**
 * Rejects unless this device can take part in the calls of this encrypted conversation. The name of the error is
 * `cannot_seal`, `no_encryption`, or an `access` of its keys.
 */
export async function checkSealing(client: Folkmoot, group: string): Promise<void> {
  if (!("RTCRtpScriptTransform" in globalThis))
    throw encryptionError("cannot_seal", "this browser cannot encrypt calls: it has no RTCRtpScriptTransform");
  await (await keysOf(client)).check(group);
}

export interface SealerHooks {
  /** `sends` has changed. */
  changed(): void;
  /** The call cannot go on. */
  failed(error: FolkmootError): void;
}

export class Sealer {
  /** False: the own frames are dropped, because the key is not there yet, or a former member has it. */
  sends = false;
  readonly #worker: Worker;
  #stop = (): void => {};

  private constructor(worker: Worker) {
    this.#worker = worker;
  }

  /** Resolves when the worker runs. The key follows. */
  static async start(client: Folkmoot, group: string, seq: number, hooks: SealerHooks): Promise<Sealer> {
    await checkSealing(client, group);
    const calls = await keysOf(client);
    client.group(group); // only an open group hears of a rekey at once
    const worker = await calls.startWorker();
    const sealer = new Sealer(worker);
    const watch = calls.watch(group, seq, {
      key: (key) => {
        worker.postMessage(key);
        if (sealer.sends === key.sends) return;
        sealer.sends = key.sends;
        hooks.changed();
      },
      failed: hooks.failed,
    });
    sealer.#stop = () => watch.stop();
    worker.onmessage = ({ data }: MessageEvent<WorkerNews>) => data === "lacksKey" && watch.look();
    worker.onerror = ({ message }) =>
      hooks.failed(encryptionError("cannot_seal", `cannot encrypt the call: ${message}`));
    return sealer;
  }

  /** Call it right after `addTransceiver`: a browser passes the frames of a track without a transform as they are. */
  attach(end: RTCRtpSender | RTCRtpReceiver, purpose: Purpose): void {
    if (!("transform" in (end as object)))
      throw encryptionError("cannot_seal", "this WebRTC library cannot encrypt calls: its tracks have no `transform`");
    end.transform = new RTCRtpScriptTransform(this.#worker, { purpose });
  }

  close(): void {
    this.#stop();
    this.#worker.terminate();
  }
}
