/** Looks for the members of a large group whose names the user has typed or pasted, without choosing them. */
import { findMembers } from "../group/members.ts";
import { isInsideWord } from "../matching.ts";
import type { Group } from "../sdk.ts";
import { NAME_MOST } from "./mentions.ts";

/** The mentions of a message that are looked for, and the requests for each. */
const SIGNS_MOST = 16;
const REQUESTS_MOST = 6;

/** The names that can follow the @ at this position, the shortest first. */
export function possibleNames(text: string, sign: number): string[] {
  const signs = [...(/^(?!\s)[^\n@＠]*/.exec(text.slice(sign + 1))?.[0] ?? "")];
  return signs
    .slice(0, NAME_MOST)
    .flatMap((last, at) =>
      /\s/.test(last) || isInsideWord(last, signs[at + 1]) ? [] : [signs.slice(0, at + 1).join("")],
    );
}

/** A longer name is asked for only if too many nicks begin with the shorter one. */
async function findName(group: Group, text: string, sign: number): Promise<void> {
  for (const prefix of possibleNames(text, sign).slice(0, REQUESTS_MOST)) {
    if ((await findMembers(group, { prefix })).next === undefined) return;
  }
}

/** Afterwards `knownMembers` has those who can be meant by the @ signs at these positions. False if some may be missing. */
export async function findTypedNames(group: Group, text: string, signs: readonly number[]): Promise<boolean> {
  const answers = await Promise.allSettled(signs.slice(0, SIGNS_MOST).map((sign) => findName(group, text, sign)));
  return signs.length <= SIGNS_MOST && answers.every(({ status }) => status === "fulfilled");
}
