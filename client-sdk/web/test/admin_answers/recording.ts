/** The file with the recorded answers, and how those of this run differ from it. */
import { readFileSync, writeFileSync } from "node:fs";
import { differences, type Json } from "./json.ts";

/** Relative to the package, in which the tests run. */
const FILE = "test/admin_answers/recorded.json";
const IS_UPDATE = process.env.UPDATE_ANSWERS === "1";

export class Recording {
  readonly differences: string[] = [];
  /** The routes of /openapi.json, such as `GET /groups/{group}`. */
  readonly routes = new Set<string>();
  readonly #succeeded = new Set<string>();
  readonly #recorded: Record<string, Json> = IS_UPDATE ? {} : JSON.parse(readFileSync(FILE, "utf8"));
  readonly #answers = new Map<string, Json>();

  /** Returns the route that serves a request. A fixed part of a path wins over a variable. */
  routeOf(method: string, path: string): string {
    const request = `${method} ${path.replace(/\?.*/, "")}`;
    const serves = (route: string) => new RegExp(`^${route.replace(/\{\w+\}/g, "[^/]+")}$`).test(request);
    return this.routes.has(request) ? request : ([...this.routes].find(serves) ?? request);
  }

  contradicts(name: string, answer: Json): boolean {
    return name in this.#recorded && differences(this.#recorded[name], answer).length > 0;
  }

  add(route: string, name: string, answer: Json): void {
    if (this.#answers.has(name)) throw new Error(`${name}: a further call of a route needs a label`);
    this.#answers.set(name, answer);
    if (answer.status === 200) this.#succeeded.add(route);
    if (!IS_UPDATE) this.differences.push(...differences(this.#recorded[name], answer).map((at) => `${name} ${at}`));
  }

  /** Ends a complete run. Returns what it has left out. */
  finish(): string[] {
    if (IS_UPDATE) {
      const names = [...this.#answers.keys()].sort();
      const lines = names.map((name) => `${JSON.stringify(name)}: ${JSON.stringify(this.#answers.get(name))}`);
      writeFileSync(FILE, `{\n${lines.join(",\n")}\n}\n`);
    }
    const routes = [...this.routes].filter((route) => !this.#succeeded.has(route));
    const names = Object.keys(this.#recorded).filter((name) => !this.#answers.has(name));
    return [
      ...routes.map((route) => `${route}: no scene gets a successful answer from this route`),
      ...names.map((name) => `${name}: is recorded, but no scene asks for it`),
    ];
  }
}
