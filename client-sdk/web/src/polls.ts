/** Polls with their votes. This module does no I/O. */
import { create } from "@bufbuild/protobuf";
import { PollSchema, type Poll as WirePoll, type PollValue } from "./gen/folkmoot/v1/entry_pb.ts";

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
export function pollOf({ question, options, several = false, anonymous = false, closesAt }: NewPoll): Poll {
  const texts = options.map((text) => ({ text, votes: 0, own: false }));
  return { question, options: texts, several, anonymous, closesAt, voters: 0, closed: false };
}

/** The same poll for another group, where it begins again. */
export function pollAgain({ question, options, several, anonymous }: Poll): NewPoll {
  return { question, options: options.map(({ text }) => text), several, anonymous };
}

export function counted(poll: Poll, told: Pick<PollValue, "votes" | "voters" | "closed">, own: readonly number[]): Poll {
  const options = poll.options.map(({ text }, at) => ({ text, votes: Number(told.votes[at] ?? 0n), own: own.includes(at) }));
  return { ...poll, options, voters: Number(told.voters), closed: told.closed };
}

/** The poll after these choices have replaced the vote of this user. */
export function withVote(poll: Poll, choices: readonly number[]): Poll {
  const options = poll.options.map(({ text, votes, own }, at) => {
    const isChosen = choices.includes(at);
    return { text, votes: Math.max(0, votes - Number(own)) + Number(isChosen), own: isChosen };
  });
  const hasVoted = (all: readonly PollOption[]): number => Number(all.some(({ own }) => own));
  return { ...poll, options, voters: Math.max(0, poll.voters - hasVoted(poll.options)) + hasVoted(options) };
}

export function samePoll(one: Poll | undefined, other: Poll | undefined): boolean {
  if (one === undefined || other === undefined) return one === other;
  const isSame = ({ votes, own }: PollOption, at: number): boolean => votes === other.options[at]?.votes && own === other.options[at].own;
  return one.closed === other.closed && one.voters === other.voters && one.options.every(isSame);
}

export function pollFromWire({ question, options, several, anonymous, closesAtMs }: WirePoll): NewPoll {
  return { question, options, several, anonymous, closesAt: closesAtMs === 0n ? undefined : Number(closesAtMs) };
}

export function pollToWire({ question, options, several = false, anonymous = false, closesAt = 0 }: NewPoll): WirePoll {
  return create(PollSchema, { question, options: [...options], several, anonymous, closesAtMs: BigInt(Math.round(closesAt)) });
}

/** What clients show that do not know polls. */
export function pollInWords({ question, options }: NewPoll): string {
  return [`📊 ${question}`, ...options.map((option) => `• ${option}`)].join("\n");
}
