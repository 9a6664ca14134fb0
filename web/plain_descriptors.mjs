import { readFile } from "node:fs/promises";
import { createRequire } from "node:module";

const require = createRequire(new URL("../client-sdk/web/package.json", import.meta.url));
/** @type {typeof import("../client-sdk/web/node_modules/@bufbuild/protobuf/dist/esm/index.js")} */
const protobuf = require("@bufbuild/protobuf");
const { clearField, fromBinary, toBinary } = protobuf;
/** @type {typeof import("../client-sdk/web/node_modules/@bufbuild/protobuf/dist/esm/wkt/index.js")} */
const wkt = require("@bufbuild/protobuf/wkt");

/**
 * Returns the bytes of a schema as text, without what the binary format does not need: the label "optional", which is the
 * default, and the values of an enum after its default.
 * @param {string} base64
 */
function plain(base64) {
  const file = fromBinary(wkt.FileDescriptorProtoSchema, Buffer.from(base64, "base64"));
  for (const field of file.messageType.flatMap((message) => message.field)) {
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
      const source = await readFile(path, "utf8");
      const contents = source.replace(/(?<=fileDesc\()"([^"]+)"/, (_, text) => `btoa(${JSON.stringify(plain(text))})`);
      return { contents, loader: "ts" };
    });
  },
};
