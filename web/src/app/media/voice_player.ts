/** Plays one voice message at a time. It outlasts the row of the message, which exists only while it is on the screen. */
import { type Chat, useChat } from "../chat.ts";
import { useEvents } from "../hooks.ts";
import { tell } from "../parts/popover.tsx";
import { t } from "../preferences.ts";
import { type Attachment, Emitter, type Group } from "../sdk.ts";
import { announce, onAudioUse } from "./audio_focus.ts";
import { onGone } from "./gone.ts";

const SPEEDS = [1, 1.5, 2];

export interface VoiceMessage {
  readonly group: Group;
  readonly file: Attachment;
  /** Undefined if the message is not in the log yet. */
  readonly seq?: number | undefined;
}

export class VoicePlayer extends Emitter<{ change: undefined }> {
  /** The message that plays, or is paused. */
  current: VoiceMessage | undefined;
  /** In milliseconds. */
  position = 0;
  speed = 1;
  readonly #audio = new Audio();
  readonly #id = Math.random();
  #listeners: (() => void)[] = [];

  constructor({ client }: Chat) {
    super();
    const audio = this.#audio;
    audio.onplay = audio.onpause = () => this.#tell();
    audio.ontimeupdate = () => {
      if (!audio.paused) this.position = audio.currentTime * 1_000;
      this.#tell();
    };
    audio.onended = () => this.stop();
    audio.onerror = () => {
      tell(t.cannotPlay);
      this.stop();
    };
    client.on("state", (state) => state === "closed" && this.stop());
  }

  get isPlaying(): boolean {
    return !this.#audio.paused;
  }

  has({ group, file }: VoiceMessage): boolean {
    return this.current?.group.id === group.id && this.current.file.object === file.object;
  }

  async toggle(voice: VoiceMessage): Promise<void> {
    const audio = this.#audio;
    this.#choose(voice);
    if (this.isPlaying) return audio.pause();
    // A media URL expires after some time, so each start fetches a current one.
    const address = await voice.group.media.url(voice.file.object);
    if (!this.has(voice)) return;
    if (audio.src !== address) audio.src = address;
    audio.currentTime = this.position / 1_000;
    announce({ kind: "voice", player: this.#id });
    await audio.play().catch(() => {}); // the user has paused it again, or an error follows
  }

  seek(voice: VoiceMessage, position: number): void {
    this.#choose(voice);
    this.position = position;
    if (this.isPlaying) this.#audio.currentTime = position / 1_000;
    this.#tell();
  }

  changeSpeed(): void {
    this.speed = SPEEDS[SPEEDS.indexOf(this.speed) + 1] ?? 1;
    this.#audio.playbackRate = this.#audio.defaultPlaybackRate = this.speed;
    this.#tell();
  }

  stop(): void {
    for (const remove of this.#listeners.splice(0)) remove();
    this.#audio.pause();
    this.#audio.removeAttribute("src");
    this.#audio.load();
    this.#audio.remove();
    this.current = undefined;
    this.position = 0;
    this.#tell();
  }

  #choose(voice: VoiceMessage): void {
    if (this.has(voice)) return;
    this.stop();
    const { group, seq = 0 } = voice;
    this.current = voice;
    // Puts the element into the document, where the app looks for playing media before it reloads for an update.
    document.body.append(this.#audio);
    this.#listeners = [
      onAudioUse((use) => {
        if (use.kind === "voice" ? use.player !== this.#id : use.kind !== "recorded") this.#audio.pause();
      }),
      onGone(group, seq, () => this.stop()),
    ];
    this.#tell();
  }

  #tell(): void {
    this.emit("change", undefined);
  }
}

const players = new WeakMap<Chat, VoicePlayer>();

export function useVoicePlayer(): VoicePlayer {
  const chat = useChat();
  const player = players.get(chat) ?? new VoicePlayer(chat);
  players.set(chat, player);
  useEvents(player, "change");
  return player;
}
