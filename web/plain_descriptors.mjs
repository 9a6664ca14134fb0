import { readFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { basename } from "node:path";
import { fileURLToPath } from "node:url";

const require = createRequire(new URL("../client-sdk/web/package.json", import.meta.url));
/** @type {typeof import("../client-sdk/web/node_modules/@bufbuild/protobuf/dist/esm/index.js")} */
const protobuf = require("@bufbuild/protobuf");
/** @type {typeof import("../client-sdk/web/node_modules/@bufbuild/protobuf/dist/esm/wkt/index.js")} */
const wkt = require("@bufbuild/protobuf/wkt");

/** Only nodes read the rows of these files. The app takes such a row like one of a newer version. */
export const NODE_FILES = ["accounts", "archive", "erasure"];
/** Only nodes read who created a credential, such as a device for push notifications. */
const CREATOR = ".folkmoot.v1.Creator";
const generated = new URL("../client-sdk/web/src/gen/folkmoot/v1/", import.meta.url);
const DESCRIPTOR = /(?<=fileDesc\()"([^"]+)"/;

/** @param {string} base64 */
const decode = (base64) => protobuf.fromBinary(wkt.FileDescriptorProtoSchema, Buffer.from(base64, "base64"));

/** @type {Set<string>} */
const nodeTypes = new Set();
for (const name of NODE_FILES) {
  const source = await readFile(new URL(`${name}_pb.ts`, generated), "utf8");
  const file = decode(DESCRIPTOR.exec(source)?.[1] ?? "");
  for (const type of [...file.messageType, ...file.enumType]) nodeTypes.add(`.${file.package}.${type.name}`);
}

const { FieldDescriptorProto_Label: Label, FieldDescriptorProto_Type: Type } = wkt;
const READER = fileURLToPath(new URL("src/app/read_schema.ts", import.meta.url));

/** @param {string} name */
const camelCase = (name) => name.replace(/_+(.)/g, (_, letter) => letter.toUpperCase());

/**
 * Returns a message in the format of `read_schema.ts`. An enum is a number, as it is on the wire.
 * @param {ReturnType<typeof decode>["messageType"][number]} message
 */
function plain(message) {
  if (message.nestedType.length > 0 || message.field.some(({ options }) => options !== undefined))
    throw new Error(`${message.name} has a map, a nested message or options: teach them to read_schema.ts`);
  /** @param {string} type */
  const isForNodes = (type) => type === CREATOR || (message.name === "Row" && nodeTypes.has(type));
  const fields = message.field.filter(({ typeName }) => !isForNodes(typeName));
  const texts = fields.map((field, at) => {
    if (nodeTypes.has(field.typeName)) throw new Error(`the app needs ${field.typeName}: change NODE_FILES`);
    const name = camelCase(field.name);
    const typeName = field.typeName.split(".").at(-1);
    const messageName = typeName === name.charAt(0).toUpperCase() + name.slice(1) ? "" : typeName;
    const type = field.type === Type.MESSAGE ? messageName : field.type === Type.ENUM ? Type.INT32 : field.type;
    const isInOneof = protobuf.isFieldSet(field, wkt.FieldDescriptorProtoSchema.field.oneofIndex);
    const oneof = isInOneof ? camelCase(message.oneofDecl[field.oneofIndex].name) : "";
    const label = field.label === Label.REPEATED ? "*" : field.proto3Optional ? "?" : oneof;
    const number = field.number === (fields[at - 1]?.number ?? 0) + 1 ? "" : field.number;
    return [name, type, label, number].join().replace(/,+$/, "");
  });
  return [message.name, ...texts].join(" ");
}

/**
 * A plugin for esbuild. The generated protocol has its schema in base 64, which compresses badly and needs a large reader.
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
        .replace(
          /^(import \{.*)fileDesc, /m,
          (_, start) => `import { fileDesc } from ${JSON.stringify(READER)};${start}`,
        )
        .replace(DESCRIPTOR, (_, text) => JSON.stringify(decode(text).messageType.map(plain).join(";")));
      return { contents, loader: "ts" };
    });
  },
};
