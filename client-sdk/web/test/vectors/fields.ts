/** Reads the objects of the vector files. */
import assert from "node:assert/strict";

/** An object of a vector file. The runners check its form by using it. */
export type Fields = Record<string, any>;

/** Fails if an object has fields that the runner has not taken out. */
export function noMore(rest: object): void {
  assert.deepEqual(Object.keys(rest), [], "the runner does not know these fields");
}

/** Leaves out the fields that are 0, false or empty, as the vectors do. */
export function withoutEmpty(fields: Fields): Fields {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => (Array.isArray(value) ? value.length > 0 : value)));
}
