/** Lists each name once, in order of first occurrence, with its count if it is repeated. */
export function withCounts(names: readonly string[]): string[] {
  return [...new Set(names)].map((name) => {
    const count = names.filter((one) => one === name).length;
    return count === 1 ? name : `${name} (${count})`;
  });
}
