import type { Person } from "./gen/folkmoot/v1/client_pb.js";
/** The name and picture that a message shows for its sender. */
export interface Face {
    readonly name: string;
    /** Id of the user's picture, for `pictureUrl`. */
    readonly picture: string | undefined;
    /** Set if the account was deleted. It has no name then. */
    readonly erased?: true;
}
export declare const faceOf: ({ name, picture, erased }: Person) => Face;
export declare class Faces {
    #private;
    /** The cached names and pictures by user id, the most recently received last. */
    readonly known: Map<string, Face>;
    constructor(changed: (faces: ReadonlyMap<string, Face>) => void);
    take(people: readonly Person[]): void;
}
