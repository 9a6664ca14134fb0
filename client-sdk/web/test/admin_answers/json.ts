/** Compares JSON values. */

// biome-ignore lint/suspicious/noExplicitAny: the test must not share the types that it checks
export type Json = any;

export const isObject = (value: Json): boolean => typeof value === "object" && value !== null && !Array.isArray(value);

const shown = (value: Json): string => (value === undefined ? "absent" : JSON.stringify(value));

/** Returns a line for each place at which the values differ. The order of fields does not count. */
export function differences(recorded: Json, actual: Json, path = "$"): string[] {
  if (Array.isArray(recorded) && Array.isArray(actual)) {
    const length = Math.max(recorded.length, actual.length);
    return Array.from({ length }, (_, at) => differences(recorded[at], actual[at], `${path}[${at}]`)).flat();
  }
  if (isObject(recorded) && isObject(actual)) {
    const names = Object.keys({ ...recorded, ...actual });
    return names.flatMap((name) => differences(recorded[name], actual[name], `${path}.${name}`));
  }
  return recorded === actual ? [] : [`${path}: was ${shown(recorded)}, is ${shown(actual)}`];
}
