/** Caches the users' names and pictures ("faces") that a server has sent along with messages. */
import { remember } from "./collections.ts";
import type { Person } from "./gen/folkmoot/v1/client_pb.ts";
import { objectIdIfAny, userIdText } from "./ids.ts";
import { FACES_MAX } from "./limits.ts";

/** The name and picture that a message shows for its sender. */
export interface Face {
  readonly name: string;
  /** Id of the user's picture, for `pictureUrl`. */
  readonly picture: string | undefined;
  /** Set if the account was deleted. It has no name then. */
  readonly erased?: true;
}

export const faceOf = ({ name, picture, erased }: Person): Face => ({
  name,
  picture: objectIdIfAny(picture),
  ...(erased && { erased }),
});

export class Faces {
  /** The cached names and pictures by user id, the most recently received last. */
  readonly known: Map<string, Face> = new Map();
  readonly #changed: (faces: ReadonlyMap<string, Face>) => void;

  constructor(changed: (faces: ReadonlyMap<string, Face>) => void) {
    this.#changed = changed;
  }

  take(people: readonly Person[]): void {
    const changed = new Map<string, Face>();
    for (const person of people) {
      const [user, face] = [userIdText(person.user), faceOf(person)];
      const before = this.known.get(user);
      const isSame = before?.name === face.name && before.picture === face.picture && before.erased === face.erased;
      if (!isSame) changed.set(user, face);
      remember(this.known, user, isSame ? before : face, FACES_MAX);
    }
    if (changed.size > 0) this.#changed(changed);
  }
}
