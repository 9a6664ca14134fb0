// Writes the console's types from the OpenAPI document of the admin API. With --check, it fails if they are stale.
import { readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";

// No import, because the linters check this file without the packages of this folder.
const { default: openapiTS, astToString } = createRequire(import.meta.url)("openapi-typescript");

const DOCUMENT = "docs/reference/admin-api.json";
const TYPES = "web/src/console/answers.ts";
const root = new URL("../", import.meta.url);

const document = JSON.parse(readFileSync(new URL(DOCUMENT, root), "utf8"));
const nodes = await openapiTS(
  { ...document, paths: {}, components: { schemas: document.components.schemas } },
  { rootTypes: true, rootTypesNoSchemaPrefix: true, defaultNonNullable: false },
);
const code = astToString(nodes, { formatOptions: { removeComments: true } });
const types = `// Generated from ${DOCUMENT} by \`npm run generate\` in web. Do not edit.\n${code}`;

if (!process.argv.includes("--check")) {
  writeFileSync(new URL(TYPES, root), types);
} else if (readFileSync(new URL(TYPES, root), "utf8") !== types) {
  console.error(`stale: ${TYPES}; run \`npm run generate\` in web and commit the result`);
  process.exitCode = 1;
}
