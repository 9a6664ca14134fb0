import { type OwnStates } from "./gen/folkmoot/v1/own_pb.js";
import { type JoinRefusal, type Kept } from "./own_values.js";
import type { PushBody, Session } from "./session.js";
import type { Store } from "./store/store.js";
type Changed = (group: string, hidden: boolean, joinRefusal?: boolean) => void;
export declare class Own {
    #private;
    /** Resolves when the client has what the store has. */
    readonly restored: Promise<void>;
    /** Resolves when the client knows which messages the user has deleted, or after a short time. */
    readonly known: Promise<void>;
    isKnown: boolean;
    /** The clock by which mutes and notices end: that of the last session. */
    now: () => number;
    /** `Folkmoot` makes it. */
    constructor(store: Store | undefined, changed: Changed, open?: (body: PushBody) => Promise<void> | undefined);
    get(group: string): Kept;
    get joinRefusals(): JoinRefusal[];
    draft(group: string): string;
    /** Keeps what the user is writing. Other devices get it after a pause, and learn at once that it was sent. */
    write(group: string, text: string): void;
    /** Adds a text to a draft. Resolves when the store has written it. */
    addToDraft(group: string, text: string): Promise<void>;
    /** Gives the store of another user its drafts back, writes no more to it, and forgets what it had. */
    leaveStore(): void;
    /** Takes what the server has. */
    take({ groups }: OwnStates): void;
    /** Replaces everything with what the server has. Deleted seqs that it has lost would hide new messages. */
    readAgain(): void;
    /** Takes what the server sent without a request. Returns whether it was for this. */
    push(body: PushBody): boolean;
    /** Returns what Hello asks for. */
    asking(): {
        since: bigint;
    } | undefined;
    attach(session: Session): void;
    detach(): void;
    /** Sends the drafts without a pause, if there is a session. */
    saveNow(): Promise<void>;
}
export {};
