// wasm/codec.ts
var Reader = class {
  rest;
  constructor(rest) {
    this.rest = rest;
  }
  /** Consumes `length` bytes. Returns a copy, which stays valid when the memory of the WebAssembly changes. */
  take(length) {
    if (length > this.rest.length) throw new RangeError("keys.wasm does not belong to this version of the SDK");
    const taken = new Uint8Array(this.rest.subarray(0, length));
    this.rest = this.rest.subarray(length);
    return taken;
  }
};
function concat(parts) {
  const all = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}
function mapped(codec, to, from) {
  return { write: (value) => codec.write(to(value)), read: (reader) => from(codec.read(reader)) };
}
function fixed(length) {
  return {
    write(value) {
      if (value.length !== length)
        throw new RangeError(`an id or a key has ${value.length} bytes instead of ${length}`);
      return value;
    },
    read: (reader) => reader.take(length)
  };
}
function unsigned(length) {
  return {
    write(value) {
      const digits = new Uint8Array(length);
      for (let at = length - 1, rest = value; at >= 0 && rest !== 0n; at--, rest >>= 8n)
        digits[at] = Number(rest & 255n);
      return digits;
    },
    read: (reader) => reader.take(length).reduce((sum, digit) => sum << 8n | BigInt(digit), 0n)
  };
}
var integer = (length) => mapped(unsigned(length), (value) => BigInt(Math.trunc(value)), Number);
var u8 = integer(1);
var u16 = integer(2);
var u32 = integer(4);
var u64 = integer(8);
var big = unsigned(8);
var flag = mapped(u8, Number, Boolean);
var nothing = { write: () => new Uint8Array(), read: () => void 0 };
var bytes = {
  write(value) {
    const { length } = value;
    if (length < 64) return concat([u8.write(length), value]);
    return concat([length < 16384 ? u16.write(16384 + length) : u32.write(2147483648 + length), value]);
  },
  read(reader) {
    const first = u8.read(reader);
    return reader.take(reader.take((1 << (first >> 6)) - 1).reduce((sum, digit) => sum * 256 + digit, first & 63));
  }
};
var text = mapped(
  bytes,
  (value) => new TextEncoder().encode(value),
  (value) => new TextDecoder("utf-8", { ignoreBOM: true }).decode(value)
);
function list(item) {
  return {
    write: (values) => bytes.write(concat(values.map(item.write))),
    read(reader) {
      const values = [];
      for (const items = new Reader(bytes.read(reader)); items.rest.length > 0; ) values.push(item.read(items));
      return values;
    }
  };
}
function record(fields) {
  const entries = Object.entries(fields);
  return {
    write: (value) => concat(entries.map(([name, field]) => field.write(value[name]))),
    read: (reader) => Object.fromEntries(entries.map(([name, field]) => [name, field.read(reader)]))
  };
}
var onlyRead = (read2) => ({ write: (value) => value, read: read2 });
var optional = (value) => onlyRead((reader) => flag.read(reader) ? value.read(reader) : void 0);
var oneOf = (...names) => onlyRead((reader) => names[u8.read(reader)]);
function variants(fields) {
  const kinds = oneOf(...Object.keys(fields));
  return onlyRead((reader) => {
    const kind = kinds.read(reader);
    return { kind, value: fields[kind]?.read(reader) };
  });
}

// wasm/keys.ts
var id = fixed(16);
var ids = list(id);
var key = fixed(32);
var own = bytes;
var conversation = bytes;
var about = record({ name: text, session: big, nowMs: u64 });
var rows = record({ signed: bytes, ownKeys: bytes });
var write = record({ rows, identityKey: key, history: u64, devices: list(big) });
var standing = oneOf("noKeys", "locked", "ended", "ready");
var ownDevice = record({ device: big, name: text, session: big, renewedMs: u64 });
var status = record({ standing, generation: big, history: u64, devices: list(ownDevice) });
var refreshed = record({ standing, write: optional(write), newDevices: list(big) });
var created = record({ write, recoveryKey: text });
var link = record({ user: id, device: big, name: text });
var seen = record({ hasKeys: flag, newKeys: flag });
var contact = record({ safetyNumber: text, compared: flag, changed: flag });
var leaf = record({ user: id, device: big });
var groupKey = record({ number: u64, key, check: big });
var listed = record({ user: id, signed: bytes });
var view = record({
  number: u64,
  check: big,
  leaves: list(leaf),
  leaving: ids,
  copy: bytes,
  members: ids,
  direct: flag,
  info: bytes,
  tree: bytes,
  lists: list(listed),
  letIn: ids,
  skipLog: flag,
  restart: flag,
  nowMs: u64
});
var commit = record({ number: u64, commit: bytes, welcome: bytes, restart: flag });
var rekey = record({
  number: u64,
  check: big,
  commit: bytes,
  welcome: bytes,
  added: list(leaf),
  removed: list(leaf),
  newHistoryKey: flag,
  restart: flag,
  info: bytes,
  tree: bytes,
  copies: list(record({ user: id, history: u64, copy: bytes }))
});
var step = variants({
  ready: nothing,
  needRekeys: u64,
  needTree: nothing,
  needDevices: ids,
  send: rekey,
  waiting: nothing,
  confirm: ids,
  stuck: nothing,
  alone: nothing
});
var change = record({ kind: oneOf("joined", "left", "newDevice", "newKeys", "intruder"), user: id });
var next = record({ step, changes: list(change), withoutKeys: ids, noRoom: ids });
var header = record({
  group: id,
  sender: id,
  device: big,
  clientMsgId: id,
  kind: u32,
  target: u64,
  thread: u64,
  replyTo: u64,
  mentions: ids,
  mentionsAll: flag,
  files: list(bytes)
});
var sealed = record({ number: u64, check: big, salt: bytes, sealed: bytes });
var opened = record({ content: bytes, keepMs: u64, signer: oneOf("current", "former", "unconfirmed"), proof: bytes });
var calls = {
  newDevice: [leaf, own],
  status: [record({ own }), status],
  refresh: [record({ own, rows, about }), record({ own, value: refreshed })],
  drawRecoveryKey: [record({ own }), text],
  createKeys: [record({ own, rows, about, replace: flag, recoveryKey: text }), record({ own, value: created })],
  newRecoveryKey: [record({ own, about, recoveryKey: text }), record({ own, value: created })],
  finishKeyChange: [record({ own }), own],
  recover: [record({ own, rows, typed: text, about }), record({ own, value: write })],
  linkRequest: [record({ own, about }), record({ own, value: text })],
  readLink: [record({ link: text }), link],
  approveLink: [record({ own, link: text, about }), write],
  endDevice: [record({ own, device: big, about }), write],
  seeDevices: [record({ own, user: id, signed: bytes }), record({ own, value: seen })],
  contact: [record({ own, user: id }), optional(contact)],
  confirm: [record({ own, user: id, safetyNumber: text, compared: flag }), own],
  newConversation: [record({ group: id }), conversation],
  describe: [
    record({ conversation }),
    record({ number: u64, key: optional(groupKey), readers: list(leaf), knownReaders: ids })
  ],
  follow: [
    record({ own, conversation, commit }),
    record({ conversation, key: optional(groupKey), changes: list(change) })
  ],
  next: [record({ own, conversation, view }), record({ own, conversation, key: optional(groupKey), value: next })],
  seal: [record({ own, conversation, header, content: bytes, keepMs: u64 }), sealed],
  openCopy: [record({ own, group: id, number: u64, copy: bytes }), key],
  open: [record({ own, messages: list(record({ key, header, sealed })) }), list(variants({ opened, failed: text }))],
  sealReaction: [record({ key, message: id, text }), text],
  openReaction: [record({ key, message: id, text }), text],
  sealDraft: [record({ own, group: id, bytes }), bytes],
  openDraft: [record({ own, group: id, bytes }), bytes]
};
var KeysError = class extends Error {
  name = "KeysError";
  code;
  constructor(code, message) {
    super(message);
    this.code = code;
  }
};
function unusedImports(module) {
  const imports = {};
  for (const { module: from, name } of WebAssembly.Module.imports(module)) {
    const refuse = () => {
      throw new Error(`keys.wasm has called ${name}`);
    };
    imports[from] = { ...imports[from], [name]: refuse };
  }
  return imports;
}
async function loadKeys(source) {
  const module = source instanceof WebAssembly.Module ? source : await WebAssembly.compile(source);
  const imports = unusedImports(module);
  let instance = await WebAssembly.instantiate(module, imports);
  function exchange(request) {
    instance ??= new WebAssembly.Instance(module, imports);
    const wasm = instance.exports;
    const buffer = (length) => {
      const address = wasm.keys_buffer(length) >>> 0;
      return new Uint8Array(wasm.memory.buffer, address, length);
    };
    try {
      buffer(request.length).set(request);
      return new Reader(buffer(wasm.keys_call()));
    } catch (error) {
      instance = void 0;
      throw new KeysError("crashed", `the encryption has failed: ${error}`);
    }
  }
  const bind = (name, args, result) => (value) => {
    const answer = exchange(concat([text.write(name), crypto.getRandomValues(new Uint8Array(32)), args.write(value)]));
    if (flag.read(answer)) throw new KeysError(text.read(answer), text.read(answer));
    return result.read(answer);
  };
  return Object.fromEntries(
    Object.entries(calls).map(([name, [args, result]]) => [name, bind(name, args, result)])
  );
}

// src/platform/node_files.ts
function nodeFiles() {
  const { process } = globalThis;
  return process?.getBuiltinModule?.("node:fs/promises");
}

// src/encryption/in_thread.ts
async function read(address) {
  const files = nodeFiles();
  if (files !== void 0 && address.protocol === "file:") return new Uint8Array(await files.readFile(address));
  const response = await fetch(address);
  if (!response.ok) throw new Error(`${address} answers with status ${response.status}`);
  return new Uint8Array(await response.arrayBuffer());
}
async function startInThread(wasm) {
  const keys = await loadKeys(await read(wasm));
  return { call: async (name, input) => keys[name](input), close: () => {
  } };
}

// src/encryption/worker.ts
var port;
addEventListener("message", async ({ data: { id: id2, wasm, name, input } }) => {
  try {
    port ??= startInThread(new URL(wasm));
    postMessage({ id: id2, value: await (await port).call(name, input) });
  } catch (error) {
    const { code, message } = error;
    postMessage({ id: id2, error: { code, message } });
  }
});
/*!

*/
