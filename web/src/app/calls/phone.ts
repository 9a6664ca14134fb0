/** What a page knows about calls: those that ring, the one that the user is about to join, and the one that they are in. */
import type { CallInfo } from "../../../../client-sdk/web/src/calls/read.ts";
import { Rings } from "../../../../client-sdk/web/src/calls/rings.ts";
import { ignorable } from "../../../../client-sdk/web/src/errors.ts";
import { type Chat, useChat } from "../chat.ts";
import { useEvents } from "../hooks.ts";
import { go } from "../route.ts";
import { Emitter, type Group, isDirect } from "../sdk.ts";
import type { OwnCall, Plan } from "./own_call.ts";
import { callIn } from "./running.ts";
import { isBrowserInCall } from "./tabs.ts";

/** A user joins muted if the call already has more seats than this. */
export const TALKING_MOST = 4;

export class Phone extends Emitter<{ change: undefined }> {
  readonly rings: Rings;
  /** Set while the preview is open, in which the user checks their devices and chooses whom to ring. */
  preview: { readonly group: string; readonly camera: boolean } | undefined;
  current: OwnCall | undefined;
  readonly #chat: Chat;

  constructor(chat: Chat) {
    super();
    this.#chat = chat;
    this.rings = new Rings(chat.client, { open: (group) => chat.open(group) });
    this.rings.on("change", () => this.#tell());
    this.#shareRings();
  }

  /**
   * The incoming call to show to the user. If two people call each other at the same time, neither is asked to accept.
   */
  get ringing(): CallInfo | undefined {
    return this.rings.list.find(({ group, seq }) => {
      const isSameGroup = group === this.current?.group.id;
      return !isSameGroup || (this.current?.call?.seq ?? seq) !== seq;
    });
  }

  /** Handles a click on a call button. Only a new call in a direct chat starts without a preview. */
  async open(group: Group, camera: boolean): Promise<void> {
    const isNew = callIn(group) === undefined;
    if (this.current?.group.id === group.id) return this.current.setSize("half");
    const isFree = this.current === undefined && !(await isBrowserInCall());
    if (isDirect(group.id) && isNew && isFree) await this.enter({ group: group.id, camera });
    else this.setPreview({ group: group.id, camera });
  }

  setPreview(preview: Phone["preview"]): void {
    this.preview = preview;
    this.#tell();
  }

  async accept(call: CallInfo, camera: boolean): Promise<void> {
    const { group, seq, seats } = call;
    const accepted = ignorable(this.rings.accept(call));
    go({ group });
    await this.enter({ group, seq, camera, accepted, isMuted: seats > TALKING_MOST });
  }

  /** Declines a call, and marks its message as read, unless that would mark other unread messages too. */
  async decline(call: CallInfo, busy: boolean): Promise<void> {
    const { group, seq, rangSeq = seq } = call;
    await this.rings.decline(call, { busy });
    const { unread, last } = this.#chat.client.conversations.list.find((one) => one.group === group) ?? {};
    if (unread === 1 && last?.seq === rangSeq) await (await this.#chat.ready(group)).markRead(rangSeq);
  }

  /** Starts or joins a call, and leaves the current one, if any. */
  async enter(plan: Plan): Promise<void> {
    // Loads the call's screen first: no call may begin without the button that ends it.
    const [{ OwnCall }] = await Promise.all([import("./own_call.ts"), import("./screen.tsx")]).catch(
      (error: unknown) => {
        plan.devices?.close();
        throw error;
      },
    );
    // The second click of a double click must not end the call that the first click started.
    if (plan.seq === undefined && this.current?.group.id === plan.group) return plan.devices?.close();
    this.current?.hangUp();
    const entered = new OwnCall(this.#chat, plan);
    entered.on("ended", () => {
      this.current = undefined;
      this.#tell();
    });
    this.current = entered.isOver ? undefined : entered;
    this.setPreview(undefined);
  }

  /**
   * Tells the other tabs about ringing calls. Tabs share a session, so only those that have a group open hear of its
   * calls.
   */
  #shareRings(): void {
    const { client } = this.#chat;
    const tabs = new BroadcastChannel(`rings of ${client.store?.channel}`);
    let known: readonly CallInfo[] = [];
    tabs.onmessage = ({ data: group }: MessageEvent<string>) => {
      if (!known.some((call) => call.group === group)) this.rings.check(group);
    };
    this.rings.on("change", (list) => {
      for (const call of list) if (!known.includes(call)) tabs.postMessage(call.group);
      known = list;
    });
    client.on("state", (state) => state === "closed" && tabs.close());
  }

  #tell(): void {
    this.emit("change", undefined);
  }
}

const phones = new WeakMap<Chat, Phone>();

export function usePhone(): Phone {
  const chat = useChat();
  const phone = phones.get(chat) ?? new Phone(chat);
  phones.set(chat, phone);
  useEvents(phone, "change");
  return phone;
}
