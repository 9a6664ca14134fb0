/** The names and pictures that a server has sent along with messages. */
import type { Person } from "./gen/folkmoot/v1/client_pb.js";
/** What a message shows of its sender. */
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
    /** By user id. The one that has arrived last is at the end. */
    readonly known: Map<string, Face>;
    constructor(changed: (faces: ReadonlyMap<string, Face>) => void);
    take(people: readonly Person[]): void;
}
