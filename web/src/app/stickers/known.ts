/** The emoji and stickers of the open groups. No push reports new ones: the app asks when it meets an unknown name. */
import { isLarge } from "../group/size.ts";
import { Emitter, type Folkmoot, type Group } from "../sdk.ts";
import { Stickers, type Sticker } from "../sdk_extras.ts";

/** A timeline full of unknown names causes one request in this time. */
const ASK_EVERY_MS = 2_000;
/** In a large group, all viewers meet the same unknown name. */
const ASK_IN_LARGE_MS = 60_000;

export class KnownStickers extends Emitter<{ change: undefined }> {
  readonly group: Group;
  readonly requests: Stickers;
  /** Undefined until the first answer. */
  all: readonly Sticker[] | undefined;
  #askedAt = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(client: Folkmoot, group: Group) {
    super();
    this.group = group;
    this.requests = new Stickers(client, group.id);
  }

  async refresh(): Promise<void> {
    this.#askedAt = Date.now();
    this.all = await this.requests.list();
    this.emit("change", undefined);
  }

  /** Waits only for the first answer. */
  async list(): Promise<readonly Sticker[]> {
    if (this.all === undefined) await this.refresh();
    else this.refreshSoon();
    return this.all ?? [];
  }

  /** Without an answer, names show as texts. */
  refreshSoon(): void {
    const pause = isLarge(this.group) ? ASK_IN_LARGE_MS : ASK_EVERY_MS;
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      this.refresh().catch(() => {});
    }, Math.max(0, this.#askedAt + pause - Date.now())); // browsers read a very negative delay modulo 2³², which can be weeks
  }
}

const known = new WeakMap<Group, KnownStickers>();

export function stickersOf(client: Folkmoot, group: Group): KnownStickers {
  const stickers = known.get(group) ?? new KnownStickers(client, group);
  known.set(group, stickers);
  return stickers;
}
