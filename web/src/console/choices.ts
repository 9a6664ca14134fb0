/** The values that the console offers for the unions of the admin API, in the order in which it shows them. */
import type { Goal, Role } from "./answers.ts";

/** Compiles only if the list has each value of `T`, and no other. */
const allOf =
  <T extends string>() =>
  <const List extends readonly T[]>(list: List & ([T] extends [List[number]] ? unknown : never)): List =>
    list;

export const ROLES = allOf<Role>()(["owner", "operator", "moderator", "auditor"]);
export const GOALS = allOf<Goal>()(["topology", "node", "region"]);
