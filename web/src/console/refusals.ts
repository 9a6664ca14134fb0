/**
 * The node words its refusals for the command line. The console replaces the advice about flags and commands with
 * advice that works in a dialog. A command stays where the console has no other way.
 */

/** Ends a refusal that the user can overrule. The dialog then shows a checkbox. */
const CONSENT = "To go on anyway, tick the box below.";

/** Phrases of the node's messages, and what the console says instead. */
export const PHRASES: readonly (readonly [string, string])[] = [
  [
    "Adopt those that must go on working with `folkmoot adopt`, or repeat this with --accept-loss (`accept_loss`)",
    CONSENT,
  ],
  ["Ban those, then run `folkmoot team add-group` with --yes", `Ban those first. ${CONSENT}`],
  [", or add --accept-loss", ""],
  ["Try again, or add --accept-loss: those sessions may then stay valid", "Try again"],
  [". Add --yes to set it anyway", ""],
  [
    "an owner can move the identity with `folkmoot provider attach --take`",
    "an owner can attach it with “Take it from the account that has it”",
  ],
  ["or run `folkmoot provider passwords everybody`", "or allow passwords for everybody"],
  [" (--same-people)", ""],
  [" (--other-people)", ""],
  ["leave out --new-key to change the access key or to continue the backup", "choose to keep the current recovery key"],
  ["name that key with --key, or choose another folder or prefix", "choose another folder or prefix"],
  ["set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY", "enter its id and its secret"],
  ["say so on the command line with --jurisdiction", "tick the box for"],
  ["begin one with `folkmoot backup URL`", "set one up first"],
  ["turn them on with `folkmoot backup URL`", "turn them on first"],
  ["begin a new backup with `folkmoot backup URL`", "set the backup up again"],
  ["remove it with `folkmoot user kind`", "remove the end with “Change kind”"],
  ["turn it on with `folkmoot team set --name NAME`", "turn it on under Rules"],
  ["set one with `folkmoot check set --url URL`", "set one under Filters"],
  [" (`folkmoot user ls NAME` shows them)", ""],
  [". `folkmoot user ls TEXT` searches", ""],
  [
    "these are not the proposed limits",
    "These are not the proposed limits any more. Close this dialog, and check the current limits on the page",
  ],
  ["Repeat the command", "Try again"],
  ["repeat the command", "try again"],
];

/** Matches the node's advice to run a command that lists things. The console has a page for each list. */
const SEE_A_LIST = /: see `folkmoot [a-z ]+`/g;
/** Matches the node's advice to adopt something by a command. The console has a button for that. */
const ADOPT = /(An owner can adopt it): `folkmoot adopt [^`]+`/g;

export function inConsoleWords(message: string): string {
  const longestFirst = PHRASES.toSorted(([a], [b]) => b.length - a.length);
  const reworded = longestFirst.reduce((text, [phrase, instead]) => text.replaceAll(phrase, instead), message);
  return reworded.replace(SEE_A_LIST, "").replace(ADOPT, "$1.");
}

export const asksForConsent = (message: string | undefined): boolean => message?.endsWith(CONSENT) === true;
