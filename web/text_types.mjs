// Declares the texts that applications can replace, with their English wording.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

/** @typedef {typeof import("../scripts/lint/node_modules/typescript/dist/api/sync/api.js")} TypeScript */
/** @typedef {import("../scripts/lint/node_modules/typescript/dist/api/sync/api.js").Symbol} Text */

/** @type {TypeScript} */
const ts = createRequire(new URL("../client-sdk/web/package.json", import.meta.url))("typescript/sync");

/**
 * Returns the declaration of `Texts`. The texts of the main table that only the app shows stay private.
 * @param {InstanceType<TypeScript["API"]>} compiler
 * @param {string[]} files the sources of the components
 */
export function textTypes(compiler, files) {
  const sources = new Map(files.map((file) => [file, readFileSync(file, "utf8")]));
  const used = new Set([...sources.values()].flatMap((source) => source.match(/(?<=\bt\.)\w+/g) ?? []));
  used.delete("language");
  const sectionOf = (/** @type {string} */ file) => /translated\("(\w+)"/.exec(sources.get(file) ?? "")?.[1];
  const tables = files.filter((file) => file.includes("app/texts/") || sectionOf(file)).sort();
  const program = compiler.createProgram(tables, { strict: true, noResolve: true, lib: ["lib.es5.d.ts"], types: [] });
  const { checker } = program.getProject();

  /** @type {(text: Text, path: string) => string[]} */
  const linesOf = (text, path) => {
    const type = checker.getTypeOfSymbol(text);
    const isFunction = type.getCallSignatures().length > 0;
    if (isFunction || type.flags & ts.TypeFlags.StringLike) {
      const wording = text.valueDeclaration
        ?.resolve()
        ?.getText()
        .replace(/^\w+:\s*/, "")
        .replace(/\s+/g, " ");
      const accepted = isFunction ? `string | (${checker.typeToString(type)})` : "string";
      return [`/** ${wording} */`, `readonly "${path}"?: ${accepted} | undefined;`];
    }
    if (type.getStringIndexType()) return [`readonly [name: \`${path}.\${string}\`]: string | undefined;`];
    if (checker.isArrayLikeType(type) || type.getProperties().length === 0) {
      throw new Error(`applications cannot replace ${path}: make it a text, a function, or an object of them`);
    }
    return type.getProperties().flatMap((inner) => linesOf(inner, `${path}.${inner.name}`));
  };

  const lines = tables.flatMap((file) => {
    const [section, source] = [sectionOf(file), program.getSourceFile(file)];
    const table = source && checker.resolveName("en", ts.SymbolFlags.Variable, source, true);
    if (table === undefined) return [];
    if (section !== undefined) return linesOf(table, section);
    const texts = checker.getTypeOfSymbol(table).getProperties();
    return texts.flatMap((text) => (used.has(text.name) ? linesOf(text, text.name) : []));
  });
  return `export interface Texts {\n  ${lines.join("\n  ")}\n}\n`;
}
