// The calls of keys.wasm, which `make wasm` compiles from client-sdk/keys. That crate documents them.
// No call keeps state: `own` is a saved device, and `conversation` a saved conversation.
import {
  big,
  bytes,
  type Codec,
  concat,
  fixed,
  flag,
  list,
  nothing,
  oneOf,
  optional,
  type Read,
  Reader,
  record,
  text,
  u32,
  u64,
  variants,
  type Written,
} from "./codec.ts";

const id = fixed(16);
const ids = list(id);
const key = fixed(32);
const own = bytes;
const conversation = bytes;

const about = record({ name: text, session: big, nowMs: u64 });
const rows = record({ signed: bytes, ownKeys: bytes });
const write = record({ rows, identityKey: key, history: u64, devices: list(big) });
const standing = oneOf("noKeys", "locked", "ended", "ready");
const ownDevice = record({ device: big, name: text, session: big, renewedMs: u64 });
const status = record({ standing, generation: big, history: u64, devices: list(ownDevice) });
const refreshed = record({ standing, write: optional(write), newDevices: list(big) });
const created = record({ write, recoveryKey: text });
const link = record({ user: id, device: big, name: text });
const seen = record({ hasKeys: flag, newKeys: flag });
const contact = record({ safetyNumber: text, compared: flag, changed: flag });

const leaf = record({ user: id, device: big });
const groupKey = record({ number: u64, key, check: big });
const listed = record({ user: id, signed: bytes });
const view = record({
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
  nowMs: u64,
});
const commit = record({ number: u64, commit: bytes, welcome: bytes, restart: flag });
const rekey = record({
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
  copies: list(record({ user: id, history: u64, copy: bytes })),
});
const step = variants({
  ready: nothing,
  needRekeys: u64,
  needTree: nothing,
  needDevices: ids,
  send: rekey,
  waiting: nothing,
  confirm: ids,
  stuck: nothing,
  alone: nothing,
});
const change = record({ kind: oneOf("joined", "left", "newDevice", "newKeys", "intruder"), user: id });
const next = record({ step, changes: list(change), withoutKeys: ids, noRoom: ids });

const header = record({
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
  files: list(bytes),
});
const sealed = record({ number: u64, check: big, salt: bytes, sealed: bytes });
const opened = record({ content: bytes, keepMs: u64, signer: oneOf("current", "former", "unconfirmed"), proof: bytes });

export type About = Written<typeof about>;
export type Rows = Written<typeof rows>;
export type Write = Read<typeof write>;
export type Standing = Read<typeof standing>;
export type OwnDevice = Read<typeof ownDevice>;
export type Status = Read<typeof status>;
export type Refreshed = Read<typeof refreshed>;
export type Created = Read<typeof created>;
export type Link = Read<typeof link>;
export type Contact = Read<typeof contact>;
export type Leaf = Written<typeof leaf>;
export type GroupKey = Written<typeof groupKey>;
export type Listed = Written<typeof listed>;
export type View = Written<typeof view>;
export type Commit = Written<typeof commit>;
export type Rekey = Read<typeof rekey>;
export type Step = Read<typeof step>;
export type Change = Read<typeof change>;
export type Next = Read<typeof next>;
export type Header = Written<typeof header>;
export type Sealed = Written<typeof sealed>;
export type Opened = Read<typeof opened>;

/** The arguments and the result of each call in client-sdk/keys/src/calls.rs. */
const calls = {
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
    record({ number: u64, key: optional(groupKey), readers: list(leaf), knownReaders: ids }),
  ],
  follow: [
    record({ own, conversation, commit }),
    record({ conversation, key: optional(groupKey), changes: list(change) }),
  ],
  next: [record({ own, conversation, view }), record({ own, conversation, key: optional(groupKey), value: next })],
  seal: [record({ own, conversation, header, content: bytes, keepMs: u64 }), sealed],
  openCopy: [record({ own, group: id, number: u64, copy: bytes }), key],
  open: [record({ own, messages: list(record({ key, header, sealed })) }), list(variants({ opened, failed: text }))],
  sealReaction: [record({ key, message: id, text }), text],
  openReaction: [record({ key, message: id, text }), text],
  sealDraft: [record({ own, group: id, bytes }), bytes],
  openDraft: [record({ own, group: id, bytes }), bytes],
} as const;

type Calls = typeof calls;
export type Keys = { [Name in keyof Calls]: (args: Written<Calls[Name][0]>) => Read<Calls[Name][1]> };

/**
 * An error of the WebAssembly. client-sdk/keys/src/error.rs lists the codes. The code "crashed" means that the
 * WebAssembly has stopped, and the next call restarts it.
 */
export class KeysError extends Error {
  override name = "KeysError";

  readonly code: string;

  constructor(code: string, message: string) {
    super(message);
    this.code = code;
  }
}

type Exports = { memory: WebAssembly.Memory; keys_buffer(length: number): number; keys_call(): number };

/**
 * Returns stubs that throw for the module's imports. mls-rs declares imports for a clock, which it never reads here.
 */
function unusedImports(module: WebAssembly.Module): WebAssembly.Imports {
  const imports: WebAssembly.Imports = {};
  for (const { module: from, name } of WebAssembly.Module.imports(module)) {
    const refuse = () => {
      throw new Error(`keys.wasm has called ${name}`);
    };
    imports[from] = { ...imports[from], [name]: refuse };
  }
  return imports;
}

export async function loadKeys(source: BufferSource | WebAssembly.Module): Promise<Keys> {
  const module = source instanceof WebAssembly.Module ? source : await WebAssembly.compile(source);
  const imports = unusedImports(module);
  let instance: WebAssembly.Instance | undefined = await WebAssembly.instantiate(module, imports);

  function exchange(request: Uint8Array): Reader {
    instance ??= new WebAssembly.Instance(module, imports);
    const wasm = instance.exports as Exports;
    const buffer = (length: number) => {
      // Call this before reading `memory.buffer`, which the call may replace.
      const address = wasm.keys_buffer(length) >>> 0;
      return new Uint8Array(wasm.memory.buffer, address, length);
    };
    try {
      buffer(request.length).set(request);
      return new Reader(buffer(wasm.keys_call()));
    } catch (error) {
      instance = undefined;
      throw new KeysError("crashed", `the encryption has failed: ${error}`);
    }
  }

  const bind = (name: string, args: Codec<unknown, never>, result: Codec<unknown, never>) => (value: never) => {
    const answer = exchange(concat([text.write(name), crypto.getRandomValues(new Uint8Array(32)), args.write(value)]));
    if (flag.read(answer)) throw new KeysError(text.read(answer), text.read(answer));
    return result.read(answer);
  };
  return Object.fromEntries(
    Object.entries(calls).map(([name, [args, result]]) => [name, bind(name, args, result)]),
  ) as Keys;
}
