/** The first pattern that fits counts: most browsers also name the ones below them. */
const BROWSERS = { Edge: /Edg/, Opera: /OPR/, Firefox: /Firefox|FxiOS/, Chrome: /Chrome|CriOS/, Safari: /Safari/ };
const SYSTEMS = { iPhone: /iPhone/, iPad: /iPad/, Android: /Android/, Windows: /Windows/, Mac: /Mac/, Linux: /X11/ };

/** Such as "Firefox on Windows". The user's other devices show it, and translate this form. */
export function deviceName(userAgent: string): string {
  const first = (names: Record<string, RegExp>) => Object.keys(names).find((name) => names[name]?.test(userAgent));
  const system = first(SYSTEMS);
  return `${first(BROWSERS) ?? "Browser"}${system === undefined ? "" : ` on ${system}`}`;
}
