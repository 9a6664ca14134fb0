/**
 * Plays the voices of a call. The audio elements belong to no component, so they keep playing whatever the page shows.
 */

export class Speakers {
  readonly #players = new Map<MediaStreamTrack, HTMLAudioElement>();
  readonly #onBlocked: () => void;

  /** `onBlocked` is called if the browser refuses to play sound until the next tap. */
  constructor(onBlocked: () => void) {
    this.#onBlocked = onBlocked;
  }

  /** Plays exactly these tracks. `device` is the id of an output device, or empty for the system's default. */
  play(tracks: readonly MediaStreamTrack[], device: string): void {
    for (const [track, player] of this.#players) {
      if (tracks.includes(track)) continue;
      player.srcObject = null;
      this.#players.delete(track);
    }
    for (const track of tracks) {
      const player = this.#players.get(track) ?? this.#add(track);
      // If switching fails, the previous output device keeps playing.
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
