// A node with one conversation, and the least that an SDK must do.
export * as codec from "../codec.ts";
export { loadKeys } from "../keys.ts";

export const id = (byte) => new Uint8Array(16).fill(byte);
export const group = id(0xe0);
export const about = { name: "Firefox 浏览器", session: 2n ** 63n, nowMs: 1_800_000_000_000 };
export const none = new Uint8Array();
export const headerOf = (sender) => ({
  group,
  sender,
  device: 0n,
  clientMsgId: id(0),
  kind: 0,
  target: 0,
  thread: 0,
  replyTo: 0,
  mentions: [],
  mentionsAll: false,
  files: [],
});

export class World {
  /** By the first byte of the user's id. */
  rows = new Map();
  members = [];
  leaves = [];
  log = [];

  constructor(keys) {
    this.keys = keys;
  }

  app(user, device) {
    return { user, own: this.keys.newDevice({ user, device }), conversation: this.keys.newConversation({ group }) };
  }

  /** Makes a call that changes the state of an app. */
  change(app, call, args) {
    const rows = this.rows.get(app.user[0]) ?? { signed: none, ownKeys: none };
    const { value, ...state } = this.keys[call]({ ...app, rows, about, ...args });
    Object.assign(app, state);
    return value;
  }

  refresh(app, write) {
    if (write) this.rows.set(app.user[0], write.rows);
    const refreshed = this.change(app, "refresh");
    return refreshed.write ? this.refresh(app, refreshed.write) : refreshed.standing;
  }

  join(byte) {
    const app = this.app(id(byte), 1n);
    const recoveryKey = this.keys.drawRecoveryKey(app);
    const { write } = this.change(app, "createKeys", { replace: false, recoveryKey });
    this.refresh(app, write);
    this.members.push(app.user);
    return Object.assign(app, { recoveryKey });
  }

  follow(app, after) {
    for (const commit of this.log.slice(after)) this.change(app, "follow", { commit });
  }

  copy(user) {
    return this.log.at(-1)?.copies.find((copy) => copy.user[0] === user[0])?.copy ?? none;
  }

  accept(rekey) {
    const isRemoved = (leaf) =>
      rekey.removed.some(({ user, device }) => user[0] === leaf.user[0] && device === leaf.device);
    this.leaves = [...this.leaves.filter((leaf) => !rekey.restart && !isRemoved(leaf)), ...rekey.added];
    this.log.push(rekey);
  }

  settle(app, letIn = []) {
    const fixed = { lists: [], letIn, leaving: [], direct: false, skipLog: false, restart: false, nowMs: about.nowMs };
    for (let turn = 0, withTree = false; turn < 20; turn++) {
      const { number = 0, check = 0n, info = none, tree } = this.log.at(-1) ?? {};
      const { leaves, members } = this;
      const view = {
        ...fixed,
        number,
        check,
        info,
        tree: withTree ? tree : none,
        leaves,
        members,
        copy: this.copy(app.user),
      };
      const { kind, value } = this.change(app, "next", { view }).step;
      if (kind === "send") this.accept(value);
      else if (kind === "needRekeys") this.follow(app, value);
      else if (kind === "needTree") withTree = true;
      else if (kind === "needDevices") fixed.lists.push(...value.map((user) => ({ user, ...this.rows.get(user[0]) })));
      else return kind;
    }
    throw new Error("the core keeps asking");
  }
}
