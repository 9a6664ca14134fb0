/**
 * Encrypts a call of an encrypted conversation: passes the keys to a worker, and routes all frames through that worker.
 */
import type { Folkmoot } from "../client.ts";
import type { Api } from "../encryption/api.ts";
import { encryptionError, type FolkmootError } from "../errors.ts";
import type { Purpose, WorkerNews } from "./worker.ts";

/** Returns the client's `CallKeys`. The public type `Encryption` omits them, because applications get no keys. */
const keysOf = async (client: Folkmoot): Promise<Api["calls"]> => ((await client.encryption()) as Api).calls;

/**
 * Rejects unless this device can take part in the calls of this encrypted conversation. The name of the error is
 * `cannot_seal`, `no_encryption`, or the `access` of the conversation's keys.
 */
export async function checkSealing(client: Folkmoot, group: string): Promise<void> {
  if (!("RTCRtpScriptTransform" in globalThis))
    throw encryptionError("cannot_seal", "this browser cannot encrypt calls: it has no RTCRtpScriptTransform");
  await (await keysOf(client)).check(group);
}

export interface SealerHooks {
  /** Called when the sealer's field `sends` has changed. */
  changed(): void;
  /** Called after an error that ends the call. */
  failed(error: FolkmootError): void;
}

export class Sealer {
  /**
   * Whether this device's frames are sent. They are dropped while there is no key yet, or a former member has the key.
   */
  sends = false;
  readonly #worker: Worker;
  #stop = (): void => {};

  private constructor(worker: Worker) {
    this.#worker = worker;
  }

  /** Starts a sealer, and resolves once its worker runs. The key arrives later. */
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
    worker.onmessage = ({ data }: MessageEvent<WorkerNews>) => data === "lacksKey" && watch.poll();
    worker.onerror = ({ message }) =>
      hooks.failed(encryptionError("cannot_seal", `cannot encrypt the call: ${message}`));
    return sealer;
  }

  /**
   * Routes the frames of a sender or receiver through the worker. Call it right after `addTransceiver`: without a
   * transform, a browser passes a track's frames unchanged.
   */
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
