/** The first pattern that matches wins, because most user agents also name the browsers later in this list. */
const BROWSERS = { Edge: /Edg/, Opera: /OPR/, Firefox: /Firefox|FxiOS/, Chrome: /Chrome|CriOS/, Safari: /Safari/ };
const SYSTEMS = { iPhone: /iPhone/, iPad: /iPad/, Android: /Android/, Windows: /Windows/, Mac: /Mac/, Linux: /X11/ };

/**
 * Names this device, such as "Firefox on Windows". The user's other devices show the name, and translate this pattern.
 */
export function deviceName(userAgent: string): string {
  const first = (names: Record<string, RegExp>) => Object.keys(names).find((name) => names[name]?.test(userAgent));
  const system = first(SYSTEMS);
  return `${first(BROWSERS) ?? "Browser"}${system === undefined ? "" : ` on ${system}`}`;
}
