/** Plays the voices of a call. They belong to no component, so they go on whatever the page shows. */

export class Speakers {
  readonly #players = new Map<MediaStreamTrack, HTMLAudioElement>();
  readonly #onBlocked: () => void;

  /** Calls `onBlocked` if the browser plays nothing before the next tap. */
  constructor(onBlocked: () => void) {
    this.#onBlocked = onBlocked;
  }

  /** `device`: the id of a speaker; empty for that of the system. */
  play(tracks: readonly MediaStreamTrack[], device: string): void {
    for (const [track, player] of this.#players) {
      if (tracks.includes(track)) continue;
      player.srcObject = null;
      this.#players.delete(track);
    }
    for (const track of tracks) {
      const player = this.#players.get(track) ?? this.#add(track);
      // If it fails, the speaker of before goes on.
      if (player.sinkId !== device) player.setSinkId?.(device).catch(() => {});
    }
  }

  #add(track: MediaStreamTrack): HTMLAudioElement {
    const player = Object.assign(new Audio(), { srcObject: new MediaStream([track]) });
    this.#players.set(track, player);
    player.play().catch(({ name }: Error) => name === "NotAllowedError" && this.#onBlocked());
    return player;
  }
}
