// The encoding of RFC 9420, section 2.1, in which the WebAssembly takes arguments and gives results.

export type Bytes = Uint8Array<ArrayBuffer>;

/**
 * Encodes and decodes one type. `Out` is what `read` returns, and `In` is what `write` accepts, which can be a wider
 * type.
 */
export interface Codec<Out, In = Out> {
  write: (value: In) => Uint8Array;
  read: (reader: Reader) => Out;
}
type Fields = Record<string, Codec<unknown, never>>;
export type Read<C> = C extends Codec<infer Out, never> ? Out : never;
export type Written<C> = C extends Codec<unknown, infer In> ? In : never;

export class Reader {
  rest: Uint8Array;

  constructor(rest: Uint8Array) {
    this.rest = rest;
  }

  /** Consumes `length` bytes. Returns a copy, which stays valid when the memory of the WebAssembly changes. */
  take(length: number): Bytes {
    if (length > this.rest.length) throw new RangeError("keys.wasm does not belong to this version of the SDK");
    const taken = new Uint8Array(this.rest.subarray(0, length));
    this.rest = this.rest.subarray(length);
    return taken;
  }
}

export function concat(parts: readonly Uint8Array[]): Bytes {
  const all = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}

function mapped<A, B, Out, In = Out>(
  codec: Codec<A, B>,
  to: (value: In) => B,
  from: (value: A) => Out,
): Codec<Out, In> {
  return { write: (value) => codec.write(to(value)), read: (reader) => from(codec.read(reader)) };
}

export function fixed(length: number): Codec<Bytes, Uint8Array> {
  return {
    write(value) {
      if (value.length !== length)
        throw new RangeError(`an id or a key has ${value.length} bytes instead of ${length}`);
      return value;
    },
    read: (reader) => reader.take(length),
  };
}

function unsigned(length: number): Codec<bigint> {
  return {
    write(value) {
      const digits = new Uint8Array(length);
      for (let at = length - 1, rest = value; at >= 0 && rest !== 0n; at--, rest >>= 8n)
        digits[at] = Number(rest & 255n);
      return digits;
    },
    read: (reader) => reader.take(length).reduce((sum, digit) => (sum << 8n) | BigInt(digit), 0n),
  };
}

const integer = (length: number) => mapped(unsigned(length), (value: number) => BigInt(Math.trunc(value)), Number);
export const u8 = integer(1);
const u16 = integer(2);
export const u32 = integer(4);
export const u64 = integer(8);
export const big = unsigned(8);
export const flag: Codec<boolean> = mapped(u8, Number, Boolean);
export const nothing: Codec<undefined> = { write: () => new Uint8Array(), read: () => undefined };

// The first two bits say whether the length has 1, 2 or 4 bytes.
export const bytes: Codec<Bytes, Uint8Array> = {
  write(value) {
    const { length } = value;
    if (length < 0x40) return concat([u8.write(length), value]);
    return concat([length < 0x4000 ? u16.write(0x4000 + length) : u32.write(0x8000_0000 + length), value]);
  },
  read(reader) {
    const first = u8.read(reader);
    return reader.take(reader.take((1 << (first >> 6)) - 1).reduce((sum, digit) => sum * 256 + digit, first & 0x3f));
  },
};

export const text = mapped(
  bytes,
  (value: string) => new TextEncoder().encode(value),
  (value) => new TextDecoder("utf-8", { ignoreBOM: true }).decode(value),
);

export function list<Out, In>(item: Codec<Out, In>): Codec<Out[], readonly In[]> {
  return {
    write: (values) => bytes.write(concat(values.map(item.write))),
    read(reader) {
      const values = [];
      for (const items = new Reader(bytes.read(reader)); items.rest.length > 0;) values.push(item.read(items));
      return values;
    },
  };
}

/** Returns the codec of a struct. The fields must be in the same order as in Rust. */
export function record<F extends Fields>(
  fields: F,
): Codec<{ [K in keyof F]: Read<F[K]> }, { [K in keyof F]: Written<F[K]> }> {
  const entries = Object.entries(fields);
  return {
    write: (value) => concat(entries.map(([name, field]) => field.write(value[name] as never))),
    read: (reader) => Object.fromEntries(entries.map(([name, field]) => [name, field.read(reader)])) as never,
  };
}

/** Returns a codec that only decodes, for types that occur only in results. */
const onlyRead = <Out>(read: (reader: Reader) => Out): Codec<Out, never> => ({ write: (value) => value, read });

export const optional = <Out>(value: Codec<Out, never>) =>
  onlyRead((reader) => (flag.read(reader) ? value.read(reader) : undefined));

export const oneOf = <const Name extends string>(...names: Name[]) =>
  onlyRead((reader) => names[u8.read(reader)] as Name);

export function variants<F extends Fields>(fields: F) {
  const kinds = oneOf(...Object.keys(fields));
  return onlyRead((reader) => {
    const kind = kinds.read(reader);
    return { kind, value: fields[kind]?.read(reader) } as { [K in keyof F]: { kind: K; value: Read<F[K]> } }[keyof F];
  });
}
