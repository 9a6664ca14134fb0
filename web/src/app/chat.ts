/** What the components share about a client: the groups that are open, the names of people, drafts and files. */
import { createContext, useContext, useMemo } from "react";
import type { Draft } from "./composer/drafts.ts";
import { Keys } from "./encryption/keys.ts";
import { isLarge } from "./group/size.ts";
import { useEvents } from "./hooks.ts";
import { LocalValues } from "./local_values.ts";
import { Previews } from "./media/pictures.ts";
import { Uploads } from "./media/uploads.ts";
import { NameCache } from "./name_cache.ts";
import { Online } from "./online.ts";
import { orLater } from "./or_later.ts";
import { tell, tellFailure } from "./parts/toasts.tsx";
import { reason, t } from "./preferences.ts";
import { Emitter, type Conversation, type Entry, type Folkmoot, type Group, type Message, type Welcome } from "./sdk.ts";

/** Groups that stay open after the user has left them, so that they show at once the next time. */
const OPEN_GROUPS = 12;
/** Longest time that a command waits for its group. */
const READY_MS = 10_000;
/** The user's list of groups can be on another node, which learns of a departure this much later. */
const LIST_LAG_MS = 3_000;

/** What the last `Welcome` has said about the team and the user's rights: see `rights.ts`. */
interface Admission {
  readonly team?: string | undefined;
  readonly off?: readonly string[] | undefined;
  readonly may?: readonly string[] | undefined;
  readonly reach?: readonly string[] | undefined;
  readonly kind?: string | undefined;
  readonly until?: number | undefined;
}

export interface ChatOptions {
  /** The name with which the user signs in, if the page knows it. */
  readonly subject?: string;
  /** Under this name, the browser keeps names, drafts and previews. Without one, it keeps only what the client's store has. */
  readonly keptAs?: string;
  /** False if the page has neither the files of messages nor the emoji. */
  readonly hasFiles?: boolean;
  /** Opens a group, if other code shares the client and decides when groups close. */
  readonly openGroup?: (id: string) => Group;
}

/** Whether a server has opened the group. A watcher gets no read position. */
export const isActive = (group: Group): boolean => group.readTo !== undefined || group.watching;

/** What arrives in any of the open groups. The others get bumps instead. */
class Changes extends Emitter<{ entries: { group: string; entries: readonly Entry[] }; writing: { group: string; message: Message } }> {
  watch(group: Group): void {
    group.on("entries", (entries) => this.emit("entries", { group: group.id, entries }));
    group.view.on("change", (changes) => {
      for (const change of changes) {
        const message = "seq" in change ? group.view.get(change.seq) : undefined;
        if (message?.streaming === "writing") this.emit("writing", { group: group.id, message });
      }
    });
  }
}

export class Chat {
  readonly client: Folkmoot;
  readonly subject: string;
  readonly hasFiles: boolean;
  readonly names: NameCache;
  readonly online: Online;
  readonly keys: Keys;
  readonly changes = new Changes();
  /** Under the key `own`. */
  readonly admission: LocalValues<Admission>;
  /** The names of groups that have left the user's list, by their ids. Their messages can still be on this device. */
  readonly departures: LocalValues<{ name?: string | undefined }>;
  readonly previews: Previews;
  readonly uploads = new Uploads();
  /** By `draftKey`. */
  readonly drafts: LocalValues<Draft>;
  /** How many people had read and received the user's last message, by the id of the group. */
  readonly receipts: LocalValues<{ seq?: number; readers?: number; reached?: number }>;
  /** Where the user was reading, and when they left, by the id of the group. */
  readonly places: LocalValues<{ seq?: number | undefined; time?: number | undefined }>;
  /** The latest pinned message, for visits without a connection, by the id of the group. */
  readonly pins: LocalValues<{ seq?: number | undefined }>;
  /** The groups whose messages the user reads as they arrive, by their ids. */
  readonly readLive = new LocalValues<{ hides?: "messages" | "all" | undefined }>(undefined);
  /** The values of `useTyped`. */
  readonly typed = new Map<string, unknown>();
  /** The groups that the user is known to have left, until they have left the list too. */
  readonly leaving = new Set<string>();
  readonly #openGroup: ((id: string) => Group) | undefined;
  readonly #watched = new WeakSet<Group>();
  /** The ids of open groups; the last one is the latest. */
  #open: string[] = [];
  #shown: string | undefined;
  /** Whether this user may make links that create accounts. */
  mayInviteAccounts = false;
  /** Whether this user may decide cases. */
  moderates = false;
  /** The user has sent a message from this page. */
  onSent: () => void = () => {};

  /** Use `openChat` instead. */
  constructor(client: Folkmoot, { subject = "", keptAs, hasFiles = true, openGroup }: ChatOptions) {
    this.client = client;
    this.subject = subject;
    this.hasFiles = hasFiles;
    this.#openGroup = openGroup;
    this.names = new NameCache(client, keptAs);
    this.drafts = new LocalValues(keptAs && `drafts in ${keptAs}`);
    this.receipts = new LocalValues(keptAs && `receipts in ${keptAs}`);
    new LocalValues(keptAs && `threads in ${keptAs}`).forget(); // older versions kept read marks there
    this.places = new LocalValues(keptAs && `places in ${keptAs}`);
    this.pins = new LocalValues(keptAs && `pins in ${keptAs}`);
    this.online = new Online(client);
    this.departures = new LocalValues(keptAs && `departures in ${keptAs}`);
    this.admission = new LocalValues(keptAs && `admission in ${keptAs}`);
    const admit = ({ team, rights }: Welcome): void =>
      this.admission.update("own", { team: team?.name, off: team?.off, may: rights?.may, reach: rights?.reach, kind: rights?.kind, until: Number(rights?.untilMs) || undefined });
    if (client.welcome !== undefined) admit(client.welcome);
    client.on("welcome", admit);
    this.previews = new Previews(keptAs);
    this.keys = new Keys(client, keptAs);
    // The previews of encrypted pictures are kept opened.
    this.keys.on("change", () => ["ended", "forgotten"].includes(this.keys.encryption?.state ?? "") && void this.previews.forget());
    client.on("state", (state) => state === "closed" && this.uploads.close());
    client.on("notApplied", ({ error }) => tellFailure(error));
    client.on("notRecalled", ({ error }) => {
      // Without a target, the message is gone already.
      if (error.name !== "target_not_found") tell(t.notRecalled(reason(error)), undefined, t.close);
    });
  }

  /** The user's id in this cluster; undefined before the first connection. */
  get me(): string | undefined {
    return this.names.me;
  }

  /** The groups that this page keeps open; the last one is the latest. */
  get openGroups(): Group[] {
    return this.#open.map((id) => this.client.group(id));
  }

  /** Opens the group that the user looks at. */
  show(id: string): Group {
    this.#shown = id;
    return this.open(id);
  }

  open(id: string): Group {
    const group = this.#openGroup?.(id) ?? this.#openLatest(id);
    if (this.#watched.has(group)) return group;
    this.#watched.add(group);
    this.changes.watch(group);
    group.view.on("change", (changes) => {
      for (const change of changes) {
        if (change.kind === "recalled") void this.previews.drop(group.entries.find(({ seq }) => seq === change.seq)?.attachments ?? []);
      }
    });
    const expectFaces = (entries: readonly Entry[]): void => void (isLarge(group) && this.names.expect(entries.map(({ sender }) => sender)));
    group.on("entries", expectFaces);
    group.on("older", expectFaces);
    group.on("entries", (entries) => this.#checkErased(group, entries));
    group.on("presence", () => this.online.changed());
    group.on("error", () => this.#checkListed(id)); // the user may have been removed
    return group;
  }

  /** No push need say that the account of a former member is deleted, but the entries of its erasure hint at it. */
  #checkErased(group: Group, entries: readonly Entry[]): void {
    for (const { kind, header, nick, subject, sender } of entries) {
      const hasLeftUnnamed = kind === "leave" && nick === "";
      const user = header.forgets ? group.view.get(Number(header.target))?.sender : hasLeftUnnamed && (subject || sender);
      if (user && !this.names.isErased(user)) this.names.refresh(user);
    }
  }

  /** Opens a group, and closes the one that was not used for the longest time. */
  #openLatest(id: string): Group {
    this.#open = [...this.#open.filter((one) => one !== id), id];
    if (this.#open.length > OPEN_GROUPS) {
      // A group with unsent messages still has work to do.
      const old = this.#open.find((one) => one !== id && one !== this.#shown && this.client.group(one).outgoing.length === 0);
      if (old !== undefined) this.close(old);
    }
    return this.client.group(id);
  }

  /** Opens a group, and waits until the server knows: commands need that. */
  async ready(id: string): Promise<Group> {
    const group = this.open(id);
    if (isActive(group) || this.client.state !== "online") return group;
    await new Promise<void>((resolve) => {
      const end = group.on("cursors", () => isActive(group) && done());
      const timer = setTimeout(() => done(), READY_MS);
      const done = (): void => {
        end();
        clearTimeout(timer);
        resolve();
      };
    });
    return group;
  }

  close(id: string): void {
    this.#open = this.#open.filter((one) => one !== id);
    this.client.closeGroup(id);
  }

  async leave(id: string): Promise<void> {
    this.leaving.add(id);
    const left = this.client.leaveGroup(id);
    left.then(() => {
      this.#open = this.#open.filter((one) => one !== id);
      this.#checkListed(id);
    }, () => this.leaving.delete(id));
    await orLater(this.client, left);
  }

  /** Asks whether a group is still in the user's list. */
  #checkListed(id: string): void {
    this.client.conversations.touch(id);
    setTimeout(() => this.client.conversations.touch(id), LIST_LAG_MS);
  }

  /** Deletes what the browser keeps under `keptAs`, except whether it has keys: that goes with the store, as unsent messages do. */
  async forget(keepsUnsent = false): Promise<void> {
    this.uploads.close();
    this.names.forget();
    if (keepsUnsent) this.drafts.forgetIfEmpty();
    else this.drafts.forget();
    this.receipts.forget();
    this.places.forget();
    this.pins.forget();
    this.departures.forget();
    this.admission.forget();
    await this.previews.forget();
  }
}

const Context = createContext<Chat | undefined>(undefined);
export const ChatProvider = Context.Provider;

export function useChat(): Chat {
  const chat = useContext(Context);
  if (chat === undefined) throw new Error("this component needs a signed-in user");
  return chat;
}

function useListed(): readonly Conversation[] {
  const { client } = useChat();
  useEvents(client.conversations, "change");
  return client.conversations.list;
}

/** The list as the page shows it: what arrives before the user's eyes does not count as unread. */
export function useConversations(): readonly Conversation[] {
  const { readLive } = useChat();
  const list = useListed();
  const version = useEvents(readLive, "change");
  return useMemo(
    () => list.map((one) => {
      const hides = one.unread > 0 && readLive.get(one.group)?.hides;
      return hides ? { ...one, unread: 0, ...(hides === "all" && { mentions: 0, mentionsAll: 0 }) } : one;
    }),
    [list, readLive, version],
  );
}

export function useConversation(group: string): Conversation | undefined {
  return useListed().find((one) => one.group === group);
}
