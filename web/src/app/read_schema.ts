/**
 * Builds the protocol's descriptors from the text that `plain_descriptors.mjs` writes. They contain only what the
 * binary format needs, so the app can omit the Protobuf library's registry and its descriptor schema.
 */

interface Field {
  readonly localName: string;
  message?: Message | undefined;
}

interface Oneof {
  readonly kind: "oneof";
  readonly name: string;
  readonly localName: string;
  readonly fields: Field[];
}

interface Message {
  readonly typeName: string;
  readonly fields: Field[];
  readonly oneofs: Oneof[];
  readonly members: (Field | Oneof)[];
}

/** Numbers of the library's enums `Edition`, `FeatureSet_FieldPresence` and `ScalarType`. */
const [PROTO3, EXPLICIT, IMPLICIT, STRING, BYTES] = [999, 1, 2, 9, 12];

/** The messages of all files read so far. A file is read after those that it imports. */
const messagesByName = new Map<string, Message>();

/** Parses one field and adds it to `parent`. Returns the field's number. */
function addField(parent: Message, text: string, previous: number): number {
  const [name = "", type = "", label = "", written] = text.split(",");
  const number = Number(written ?? previous + 1);
  const scalar = Number(type) || undefined;
  const kind = scalar === undefined ? "message" : "scalar";
  const isList = label === "*";
  let oneof = parent.oneofs.find((one) => one.name === label);
  if (oneof === undefined && label.length > 1) {
    oneof = { kind: "oneof", name: label, localName: label, fields: [] };
    parent.oneofs.push(oneof);
    parent.members.push(oneof);
  }
  const field = {
    kind: "field",
    parent,
    name,
    localName: name,
    number,
    oneof,
    scalar,
    message:
      scalar === undefined ? messagesByName.get(type || name.charAt(0).toUpperCase() + name.slice(1)) : undefined,
    fieldKind: isList ? "list" : kind,
    listKind: isList ? kind : undefined,
    packed: isList && scalar !== undefined && scalar !== STRING && scalar !== BYTES,
    presence: isList || (scalar !== undefined && label === "") ? IMPLICIT : EXPLICIT,
    getDefaultValue: () => undefined,
    toString: () => `field ${parent.typeName}.${name}`,
  };
  parent.fields.push(field);
  (oneof?.fields ?? parent.members).push(field);
  return number;
}

/**
 * Replaces the library's `fileDesc`. `;` separates messages; spaces separate a message's name and its fields. A field
 * is `name,type,label,number`. The type defaults to the message with the field's name, and the number to the previous
 * one plus 1. The label is `*` for a list, `?` for an optional field, or the name of a oneof.
 */
export function fileDesc(text: string): { messages: Message[]; enums: [] } {
  const lines = text.split(";").map((line) => line.split(" "));
  const messages = lines.map(([name = ""]) => {
    const typeName = `folkmoot.v1.${name}`;
    const message = {
      kind: "message",
      typeName,
      name,
      file: { edition: PROTO3 },
      fields: [],
      oneofs: [],
      members: [],
      toString: () => `message ${typeName}`,
    };
    messagesByName.set(name, message);
    return message;
  });
  for (const [at, message] of messages.entries()) {
    lines[at]?.slice(1).reduce((previous, field) => addField(message, field, previous), 0);
  }
  return { messages, enums: [] };
}
