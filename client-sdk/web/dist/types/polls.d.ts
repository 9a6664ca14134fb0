import { type Poll as WirePoll, type PollValue } from "./gen/folkmoot/v1/entry_pb.js";
/** A question to the members of a group. */
export interface NewPoll {
    readonly question: string;
    /** 2 to 12 texts. */
    readonly options: readonly string[];
    /** Whether a member may choose several options. */
    readonly several?: boolean;
    /** Whether nobody can see who voted. */
    readonly anonymous?: boolean;
    /** When the poll closes by itself, in milliseconds since 1970. */
    readonly closesAt?: number | undefined;
}
export interface PollOption {
    readonly text: string;
    /** Number of members who chose it. */
    readonly votes: number;
    /** Whether this user is one of them. */
    readonly own: boolean;
}
/** The poll of a message. */
export interface Poll {
    readonly question: string;
    /** Votes name an option by its position, from 0 on. */
    readonly options: readonly PollOption[];
    readonly several: boolean;
    readonly anonymous: boolean;
    readonly closesAt: number | undefined;
    /** Number of members who voted. */
    readonly voters: number;
    /** Whether the author or an admin has closed the poll. */
    readonly closed: boolean;
}
/** A poll without votes, such as one that is not sent yet. */
export declare function pollOf({ question, options, several, anonymous, closesAt }: NewPoll): Poll;
/** The same poll for another group, where it begins again. */
export declare function pollAgain({ question, options, several, anonymous }: Poll): NewPoll;
export declare function counted(poll: Poll, told: Pick<PollValue, "votes" | "voters" | "closed">, own: readonly number[]): Poll;
/** The poll after these choices have replaced the vote of this user. */
export declare function withVote(poll: Poll, choices: readonly number[]): Poll;
export declare function samePoll(one: Poll | undefined, other: Poll | undefined): boolean;
export declare function pollFromWire({ question, options, several, anonymous, closesAtMs }: WirePoll): NewPoll;
export declare function pollToWire({ question, options, several, anonymous, closesAt }: NewPoll): WirePoll;
/** What clients show that do not know polls. */
export declare function pollInWords({ question, options }: NewPoll): string;
