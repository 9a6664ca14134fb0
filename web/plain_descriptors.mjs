import { readFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { basename } from "node:path";

const require = createRequire(new URL("../client-sdk/web/package.json", import.meta.url));
/** @type {typeof import("../client-sdk/web/node_modules/@bufbuild/protobuf/dist/esm/index.js")} */
const protobuf = require("@bufbuild/protobuf");
const { clearField, fromBinary, toBinary } = protobuf;
/** @type {typeof import("../client-sdk/web/node_modules/@bufbuild/protobuf/dist/esm/wkt/index.js")} */
const wkt = require("@bufbuild/protobuf/wkt");

/** Only nodes read the rows of these files. The app takes such a row like one of a newer version. */
const NODE_FILES = ["accounts", "archive", "erasure"];
const generated = new URL("../client-sdk/web/src/gen/folkmoot/v1/", import.meta.url);
const DESCRIPTOR = /(?<=fileDesc\()"([^"]+)"/;

/** @param {string} base64 */
const decode = (base64) => fromBinary(wkt.FileDescriptorProtoSchema, Buffer.from(base64, "base64"));

/** @type {Set<string>} */
const nodeTypes = new Set();
for (const name of NODE_FILES) {
  const source = await readFile(new URL(`${name}_pb.ts`, generated), "utf8");
  const file = decode(DESCRIPTOR.exec(source)?.[1] ?? "");
  for (const type of [...file.messageType, ...file.enumType]) nodeTypes.add(`.${file.package}.${type.name}`);
}

/**
 * Returns the bytes of a schema as text, without what the binary format does not need: the label "optional", which is the
 * default, and the values of an enum after its default. The rows of `NODE_FILES` go too.
 * @param {string} base64
 */
function plain(base64) {
  const file = decode(base64);
  const row = file.messageType.find(({ name }) => name === "Row");
  if (row !== undefined) row.field = row.field.filter(({ typeName }) => !nodeTypes.has(typeName));
  for (const field of file.messageType.flatMap((message) => message.field)) {
    if (nodeTypes.has(field.typeName)) throw new Error(`the app needs ${field.typeName}: change NODE_FILES`);
    if (field.label === wkt.FieldDescriptorProto_Label.OPTIONAL)
      clearField(field, wkt.FieldDescriptorProtoSchema.field.label);
  }
  for (const { value } of file.enumType) value.splice(1);
  return Buffer.from(toBinary(wkt.FileDescriptorProtoSchema, file)).toString("latin1");
}

/**
 * A plugin for esbuild. The generated protocol has its schema in base 64, which hides the repeated names from compression.
 * @type {import("../client-sdk/web/node_modules/esbuild").Plugin}
 */
export const plainDescriptors = {
  name: "plain descriptors",
  setup(build) {
    build.onLoad({ filter: /_pb\.ts$/, namespace: "file" }, async ({ path }) => {
      // Nothing uses these, so esbuild drops them.
      if (NODE_FILES.includes(basename(path, "_pb.ts"))) return undefined;
      const source = await readFile(path, "utf8");
      const contents = source
        .replace(new RegExp(`file_folkmoot_v1_(${NODE_FILES.join("|")})(, |(?=\\]))`, "g"), "")
        .replace(DESCRIPTOR, (_, text) => `btoa(${JSON.stringify(plain(text))})`);
      return { contents, loader: "ts" };
    });
  },
};
