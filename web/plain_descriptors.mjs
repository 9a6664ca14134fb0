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
  const parts = file.messageType.flatMap((message) => [message, ...message.nestedType, ...message.field]);
  const withOptions = parts.find(({ options }) => options !== undefined);
  if (withOptions !== undefined) throw new Error(`${withOptions.name} is a map or has options: change SCHEMA_PARTS`);
  for (const { value } of file.enumType) value.splice(1);
  return Buffer.from(toBinary(wkt.FileDescriptorProtoSchema, file)).toString("latin1");
}

/** What our schema consists of. The library could also read options, services and comments. */
const SCHEMA_PARTS = /^(File|Field|Oneof|Enum|EnumValue|)DescriptorProto$/;

/**
 * Returns the library's schema of schemas with only `SCHEMA_PARTS`, and with enums that a bundler can drop. The
 * other messages stay as empty ones, because the library finds each by its place.
 * @param {string} source
 */
function withOnlySchemaParts(source) {
  return source
    .replace(
      /^export var (\w+);\n\(function .*\n([\s\S]*?)^\}\).*/gm,
      "export var $1 = /*@__PURE__*/ (($1) => {$2 return $1;})({});",
    )
    .replace(/(?<= boot\()\{.*\}(?=\);$)/m, (text) => {
      /** @type {{ messageType: { name: string }[] }} */
      const file = JSON.parse(text);
      const messageType = file.messageType.map((type) => (SCHEMA_PARTS.test(type.name) ? type : { name: type.name }));
      return JSON.stringify({ ...file, messageType });
    });
}

/**
 * A plugin for esbuild. The generated protocol has its schema in base 64, which hides the repeated names from compression.
 * @type {import("../client-sdk/web/node_modules/esbuild").Plugin}
 */
export const plainDescriptors = {
  name: "plain descriptors",
  setup(build) {
    build.onLoad({ filter: /protobuf\/descriptor_pb\.js$/, namespace: "file" }, async ({ path }) => ({
      contents: withOnlySchemaParts(await readFile(path, "utf8")),
    }));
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
