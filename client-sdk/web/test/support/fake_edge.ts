/** One session at a server of the simulated cluster. */
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { Code, FolkmootError } from "../../src/errors.ts";
import {
  ActivatedSchema, BumpSchema, ClientFrameSchema, CursorsSchema, DeliverSchema, ErrorSchema, GapSchema, GroupCreatedSchema, LogSliceSchema, MarkedSchema, MemberOrder, MembersSchema, OkSchema, PongSchema, ReadersSchema, ReceiptsSchema, RowsChangedSchema, SendSchema, SentSchema, ServerFrameSchema, UnreadSchema, WelcomeSchema, type Activated, type ClientFrame, type Closing, type Edges, type Hello, type History, type Resume, type Send, type ServerFrame,
} from "../../src/gen/folkmoot/v1/client_pb.ts";
import { PresencesSchema } from "../../src/gen/folkmoot/v1/watch_pb.ts";
import { ResponsesSchema } from "../../src/gen/folkmoot/v1/responses_pb.ts";
import { ContentSchema, Kind, Role } from "../../src/gen/folkmoot/v1/entry_pb.ts";
import { Streaming } from "../../src/gen/folkmoot/v1/live_pb.ts";
import { clientMsgIdText, groupIdText, hex, sameBytes, userIdBytes, userIdText } from "../../src/ids.ts";
import { answerChat, type Context } from "./fake_chat.ts";
import type { FakeCluster, FakeLog, Pushed } from "./fake_cluster.ts";
import { FakeLive, answerLive, stateOf } from "./fake_live.ts";
import { answerSingly, infoOf, openingOf, welcomeParts } from "./fake_opening.ts";

type Body = Exclude<ServerFrame["body"], { case: undefined }>;

/** Place and faults of a simulated server. */
export class EdgeSettings {
  region = "eu";
  node = 1;
  cluster = "test";
  stamp = 5n << 16n;
  /** User ids by token. Other tokens are refused. */
  users = new Map<string, string>();
  nicks = new Map<string, string>();
  /** The tokens of visitors. */
  visitors = new Set<string>();
  live = new FakeLive();
  /** Number of the next new entries that are lost on the way. */
  dropPushes = 0;
  /** Number of times that each new entry is sent. */
  copies = 1;
  /** Error codes that answer the next messages. */
  refuseSends: number[] = [];
  /** Error codes with which the group's home refuses the next messages. Later messages pass while such an answer is due. */
  refuseLater: (Promise<number> | undefined)[] = [];
  /** Error codes that answer the next requests, by the name of the request. */
  refuse: { [request: string]: number[] } = {};
  /** Number of the next messages that are committed, but whose answer is lost with the connection. */
  loseAnswers = 0;
  /** Whether Welcome activates the groups that Hello names. */
  answersHello = true;
  /** It knows neither `Opening` nor the user's lists in Welcome, faces or pauses of read marks. */
  isOlder = false;
  /** Milliseconds in the answers to read marks. */
  markPause = 0;
  hellos: Hello[] = [];
  /** Sends a Gap message after lost entries. */
  gapPushes = false;
  /** Seq of the new entry whose body is damaged. */
  damage = 0;
  /** Number of the next history pages that are damaged. */
  damageHistory = 0;
  /** Milliseconds until a message is answered. */
  delay = 0;
  /** Milliseconds until a history page or the reactions are answered; pushes can overtake them. */
  pageDelay = 0;
  /** The nodes that this one recommends. */
  edges: Edges | undefined;
  /** Answers each Hello, as on a node without clients. */
  closing: Closing | undefined;
  /** Round trips that clients reported, by node. */
  roundTrips = new Map<number, number>();
  requests: string[] = [];
  /** The value of `away` in each Hello and each accepted SetAway. */
  aways: boolean[] = [];
  sends: string[] = [];
}

export class FakeSession {
  readonly #cluster: FakeCluster;
  readonly #settings: EdgeSettings;
  readonly #out: (bytes: Uint8Array) => void;
  readonly #hangUp: () => void;
  #user = "";
  #active = new Map<FakeLog, () => void>();
  readonly #bumps: (() => void)[] = [];
  #watched = new Map<FakeLog, string[]>();

  constructor(cluster: FakeCluster, settings: EdgeSettings, out: (bytes: Uint8Array) => void, hangUp: () => void) {
    this.#cluster = cluster;
    this.#settings = settings;
    this.#out = out;
    this.#hangUp = hangUp;
  }

  receive(bytes: Uint8Array): void {
    const frame = fromBinary(ClientFrameSchema, bytes);
    this.#settings.requests.push(frame.request.case ?? "none");
    const answer = (body: Body) => (frame.id === 0n ? undefined : this.#reply(frame.id, body));
    if (frame.id === 0n) this.#settings.live.unanswered++;
    try {
      this.#handle(frame.request, answer);
    } catch (error) {
      const fault = error instanceof FolkmootError ? error : FolkmootError.of(Code.Internal);
      answer({ case: "error", value: create(ErrorSchema, { ...fault, retryAfterMs: BigInt(fault.retryAfterMs) }) });
    }
  }

  ended(): void {
    for (const stop of [...this.#active.values(), ...this.#bumps]) stop();
    this.#active.clear();
  }

  push(body: Body): void {
    this.#reply(0n, body);
  }

  #reply(id: bigint, body: Body): void {
    this.#out(toBinary(ServerFrameSchema, create(ServerFrameSchema, { id, body })));
  }

  get #context(): Context {
    return { cluster: this.#cluster, user: this.#user, nicks: this.#settings.nicks, users: this.#settings.users };
  }

  #log(bytes: Uint8Array): FakeLog {
    const log = this.#cluster.find(bytes);
    if (log === undefined) throw FolkmootError.of(Code.NotFound);
    return log;
  }

  #handle(request: ClientFrame["request"], answer: (body: Body) => void): void {
    const settings = this.#settings;
    const refuse = settings.refuse[request.case ?? ""]?.shift();
    if (refuse !== undefined) throw FolkmootError.of(refuse, 1);
    switch (request.case) {
      case "hello": {
        if (settings.closing !== undefined) {
          this.push({ case: "closing", value: settings.closing });
          return void setTimeout(this.#hangUp);
        }
        const user = settings.users.get(request.value.token);
        if (user === undefined) throw FolkmootError.of(Code.TokenSignature);
        this.#user = user;
        if (this.#cluster.countsUnread) for (const log of this.#cluster.logs) this.#bump(log);
        settings.aways.push(request.value.away);
        settings.hellos.push(request.value);
        const active = settings.answersHello ? request.value.active.map((r) => this.#activateInHello(r)) : [];
        return answer({ case: "welcome", value: create(WelcomeSchema, {
          version: 1, user: userIdBytes(user), node: settings.node, region: (this.#region = settings.region),
          stamp: settings.stamp, heartbeatMs: 30_000, active, maxFrame: 262_144, cluster: settings.cluster,
          visitor: settings.visitors.has(request.value.token),
          ...(settings.edges === undefined ? {} : { edges: settings.edges }),
          ...(settings.isOlder ? {} : welcomeParts(request.value, this.#context)),
        }) });
      }
      case "findEdges":
        for (const { node, ms } of request.value.roundTrips) settings.roundTrips.set(node, ms);
        if (settings.edges === undefined) throw FolkmootError.of(Code.UnknownRequest);
        return answer({ case: "edges", value: settings.edges });
      case "ping":
        return answer({ case: "pong", value: create(PongSchema, { stamp: settings.stamp }) });
      case "setAway":
        settings.aways.push(request.value.away);
        return answer({ case: "ok", value: create(OkSchema) });
      case "activate":
        return answer({ case: "activated", value: this.#activate(request.value.groups[0] as Resume) });
      case "deactivate":
        for (const bytes of request.value.groups) {
          const log = this.#log(bytes);
          this.#active.get(log)?.();
          this.#active.delete(log);
        }
        return answer({ case: "ok", value: create(OkSchema) });
      case "history": {
        const page = this.#history(request.value);
        if (settings.pageDelay > 0) setTimeout(() => answer(page), settings.pageDelay);
        else answer(page);
        return;
      }
      case "send":
        if (settings.delay > 0) setTimeout(() => this.#send(request.value, answer), settings.delay);
        else this.#send(request.value, answer);
        return;
      case "sendPacket": {
        const { group, clientMsgId, greeting, cents, shares } = request.value;
        const body = toBinary(ContentSchema, create(ContentSchema, { text: greeting, packet: { greeting, cents, shares } }));
        return this.#send(create(SendSchema, { group, clientMsgId, kind: Kind.MESSAGE, body }), answer);
      }
      case "markRead": {
        const log = this.#log(request.value.group);
        if (Number(request.value.seq) > log.entries.length) throw FolkmootError.of(Code.CursorAhead);
        log.read(this.#user, Number(request.value.seq));
        if (settings.isOlder) return answer({ case: "ok", value: create(OkSchema) });
        return answer({ case: "marked", value: create(MarkedSchema, { pauseMs: settings.markPause }) });
      }
      case "getCursors": {
        const log = this.#log(request.value.group);
        const users = request.value.users.length > 0 ? request.value.users.map(userIdText) : [...log.cursors.keys()];
        return answer({ case: "cursors", value: create(CursorsSchema, {
          group: log.bytes, cursors: users.map((u) => ({ user: userIdBytes(u), cursor: log.cursorValue(u) })),
        }) });
      }
      case "getReceipts": {
        const log = this.#log(request.value.group);
        const cursors = [...log.cursors.values()];
        return answer({ case: "receipts", value: create(ReceiptsSchema, {
          group: log.bytes, members: BigInt(log.members.size),
          readers: request.value.seqs.map((seq) => BigInt(cursors.filter((cursor) => cursor >= Number(seq)).length)),
        }) });
      }
      case "getReaders": {
        const log = this.#log(request.value.group);
        const { seq, unread, page } = request.value;
        // One member on each page, so that some pages are empty.
        const users = [...log.members.keys()];
        const at = page.length === 0 ? 0 : users.indexOf(userIdText(page)) + 1;
        const looked = users.slice(at, at + 1);
        const found = looked.filter((user) => ((log.cursors.get(user) ?? 0) >= Number(seq)) !== unread);
        return answer({ case: "readers", value: create(ReadersSchema, {
          group: log.bytes,
          members: found.map((u) => ({ user: userIdBytes(u), value: log.memberValue(u) })),
          next: at + 1 < users.length ? userIdBytes(looked[0]!) : new Uint8Array(),
        }) });
      }
      case "getMembers": {
        const log = this.#log(request.value.group);
        const { order, prefix, page, limit, role } = request.value;
        const nick = (user: string) => log.members.get(user)?.nick.toLowerCase() ?? "";
        const hasRole = (user: string) => order !== MemberOrder.ROLE || (log.roles.get(user) ?? Role.MEMBER) === role;
        const named = request.value.users.map(userIdText);
        const isNamed = (user: string) => named.length === 0 || named.includes(user);
        const users = [...log.members.keys()].filter((user) => isNamed(user) && hasRole(user) && nick(user).startsWith(prefix.toLowerCase()));
        if (order === MemberOrder.NICK) users.sort((a, b) => (nick(a) < nick(b) ? -1 : 1));
        const from = page.length === 0 ? 0 : users.indexOf(userIdText(page)) + 1;
        const some = users.slice(from, from + limit);
        const last = some.at(-1);
        const counted = order !== MemberOrder.USER && page.length === 0;
        return answer({ case: "members", value: create(MembersSchema, {
          group: log.bytes,
          members: some.map((u) => ({ user: userIdBytes(u), value: log.memberValue(u) })),
          next: last !== undefined && from + limit < users.length ? userIdBytes(last) : new Uint8Array(),
          counts: counted ? [{ role: Role.MEMBER, members: BigInt(log.members.size) }] : [],
        }) });
      }
      case "watchPresence": {
        const log = this.#log(request.value.group);
        const users = request.value.users.map(userIdText).filter((user) => log.members.has(user));
        this.#watched.set(log, users);
        const value = this.#presences(log, users.filter((user) => log.online.has(user)));
        return answer({ case: "presences", value });
      }
      case "typing":
        this.#log(request.value.group).is(this.#user, true, !request.value.stopped);
        return answer({ case: "ok", value: create(OkSchema) });
      case "getGroup":
        return answer({ case: "group", value: infoOf(this.#log(request.value.group), this.#user) });
      case "createGroup": {
        if (request.value.clientMsgId.length !== 16) throw FolkmootError.of(Code.Invalid);
        const key = (request.value.region || request.value.firstRegion || this.#region) + hex(request.value.clientMsgId);
        const log = this.#cluster.logs.find(({ byClientMsgId }) => byClientMsgId.has(key))
          ?? this.#cluster.log(groupIdText(Uint8Array.of(0, 1, 0, 9, 1, ...new Uint8Array(10), this.#cluster.logs.length)));
        log.hidden = true;
        const seq = log.byClientMsgId.get(key) ?? log.append({ kind: Kind.JOIN, sender: this.#user, nick: request.value.nick });
        log.byClientMsgId.set(key, seq);
        if (settings.loseAnswers > 0) {
          settings.loseAnswers--;
          this.ended();
          return this.#hangUp();
        }
        return answer({ case: "groupCreated", value: create(GroupCreatedSchema, { group: log.bytes, seq: BigInt(seq) }) });
      }
      case "getUnread": {
        // One group on each page, so that clients have to read several pages.
        const logs = this.#cluster.logs;
        const at = logs.findIndex((log) => sameBytes(log.bytes, request.value.page)) + 1;
        const log = logs[at];
        if (log === undefined) throw FolkmootError.of(Code.Invalid);
        const { count } = log.head();
        const unread = count - log.cursorValue(this.#user).count;
        return answer({ case: "unread", value: create(UnreadSchema, {
          groups: unread > 0n ? [{ group: log.bytes, unread }] : [],
          next: at + 1 < logs.length ? log.bytes : new Uint8Array(),
        }) });
      }
      case "goodbye":
        return this.#hangUp();
      default: {
        const body = answerSingly(request, this.#context, (group) => this.#log(group)) ?? answerLive(request, this.#context, settings.live) ?? answerChat(request, this.#context);
        if (request.case === "voteIn" && settings.loseAnswers > 0) {
          settings.loseAnswers--;
          this.ended();
          return this.#hangUp();
        }
        if (request.case === "getResponses" && settings.pageDelay > 0) setTimeout(() => answer(body), settings.pageDelay);
        else answer(body);
      }
    }
  }

  #activateInHello(resume: Resume): Activated {
    try {
      return this.#activate(resume);
    } catch (error) {
      const { code, name, message } = error as FolkmootError;
      return create(ActivatedSchema, { group: resume.group, error: { code, name, message } });
    }
  }

  #bump(log: FakeLog): void {
    const listener = (): void => {
      const unread = log.head().count - log.cursorValue(this.#user).count;
      if (!this.#active.has(log)) this.push({ case: "bump", value: create(BumpSchema, { group: log.bytes, head: log.head(), unread }) });
    };
    log.listeners.add(listener);
    this.#bumps.push(() => log.listeners.delete(listener));
  }

  #activate(resume: Resume): Activated {
    const log = this.#log(resume.group);
    const watching = resume.watch && log.watchable && !log.members.has(this.#user);
    if (log.hidden && !log.members.has(this.#user) && !watching) throw FolkmootError.of(Code.NotFound);
    const seq = Number(resume.seq);
    const resumed = seq <= log.entries.length && (seq === 0 || sameBytes(log.chain(seq), resume.chain));
    this.#active.get(log)?.();
    const listener = (pushed: Pushed) => this.#live(pushed);
    log.listeners.add(listener);
    this.#active.set(log, () => log.listeners.delete(listener));
    return create(ActivatedSchema, {
      group: log.bytes, head: log.head(), resumed, liveFrom: BigInt(log.entries.length),
      cursor: log.cursorValue(this.#user), visibleFrom: 1n, watching,
      ...(resume.opening && !this.#settings.isOlder && { opening: openingOf(log, this.#user, resume.opening) }),
    });
  }

  #presences(log: FakeLog, users: string[]) {
    return create(PresencesSchema, {
      group: log.bytes,
      users: users.map((user) => ({ user: userIdBytes(user), online: log.online.has(user), typing: log.typing.has(user) })),
    });
  }

  #live({ log, seq, rows, user, reactor, signals }: Pushed): void {
    const settings = this.#settings;
    if (signals !== undefined) return this.push({ case: "signals", value: signals });
    if (reactor !== undefined) {
      const { own, ...all } = log.reactions.of(seq, this.#user);
      const messages = [reactor === this.#user ? { ...all, own } : all];
      return this.push({ case: "responsesChanged", value: create(ResponsesSchema, { group: log.bytes, messages }) });
    }
    if (user !== undefined) {
      if (this.#watched.get(log)?.includes(user)) {
        this.push({ case: "presenceChanged", value: this.#presences(log, [user]) });
      }
      return;
    }
    if (rows !== undefined) {
      return this.push({ case: "rowsChanged", value: create(RowsChangedSchema, { group: log.bytes, rows }) });
    }
    if (settings.dropPushes > 0) {
      if (--settings.dropPushes === 0 && settings.gapPushes) {
        this.push({ case: "gap", value: create(GapSchema, { group: log.bytes, head: log.head() }) });
      }
      return;
    }
    const sealed = log.entries[seq - 1];
    if (sealed === undefined) return;
    const damaged = settings.damage === seq ? { ...sealed, body: Uint8Array.of(10, 1, 63) } : sealed;
    for (let copy = 0; copy < settings.copies; copy++) {
      this.push({ case: "deliver", value: create(DeliverSchema, {
        group: log.bytes, covers: { from: BigInt(seq), to: BigInt(seq) }, entries: [damaged],
      }) });
    }
  }

  #history(ask: History): Body {
    const log = this.#log(ask.group);
    const head = log.entries.length;
    let from: number;
    let to: number;
    if (ask.backward || ask.after === 0n) {
      to = Math.min(head, ask.before === 0n ? head : Number(ask.before) - 1);
      from = Math.max(1, log.floor + 1, to - ask.limit + 1);
    } else {
      from = Number(ask.after) + 1;
      to = Math.min(head, from + ask.limit - 1, ask.before === 0n ? head : Number(ask.before) - 1);
    }
    const gone = !ask.backward && from <= log.floor;
    const entries = gone || to < from ? [] : log.entries.slice(from - 1, to);
    if (this.#settings.damageHistory > 0 && entries.length > 0) {
      this.#settings.damageHistory--;
      const last = entries.length - 1;
      entries[last] = { ...(entries[last] as (typeof entries)[number]), salt: new Uint8Array(16) };
    }
    return { case: "log", value: create(LogSliceSchema, {
      group: log.bytes, covers: { from: BigInt(from), to: BigInt(to) },
      chainBefore: log.chain(Math.min(from - 1, head)), entries, head: log.head(), gone,
    }) };
  }

  #lastSend = "";
  /** The region that this session has named in its Welcome. */
  #region = "";

  #send(send: Send, answer: (body: Body) => void): void {
    const settings = this.#settings;
    const log = this.#log(send.group);
    settings.sends.push(clientMsgIdText(send.clientMsgId));
    const overtakes = send.follows.length > 0 && hex(send.follows) !== this.#lastSend;
    const refuse = overtakes ? Code.Busy : settings.refuseSends.shift();
    if (refuse !== undefined) {
      const fault = FolkmootError.of(refuse, 1);
      return answer({ case: "error", value: create(ErrorSchema, { ...fault, retryAfterMs: 1n }) });
    }
    this.#lastSend = hex(send.clientMsgId);
    const due = settings.refuseLater.shift();
    if (due !== undefined) {
      void due.then((code) => {
        answer({ case: "error", value: create(ErrorSchema, { ...FolkmootError.of(code), retryAfterMs: 0n }) });
      });
      return;
    }
    if (log.typing.has(this.#user)) log.is(this.#user, true);
    const key = this.#user + hex(send.clientMsgId);
    let seq = log.byClientMsgId.get(key);
    const duplicate = seq !== undefined;
    if (!duplicate && send.streaming === Streaming.FINISHED && stateOf(log, Number(send.target)) === Streaming.STOPPED) {
      throw FolkmootError.of(Code.Conflict);
    }
    const lose = settings.loseAnswers > 0;
    if (lose) {
      settings.loseAnswers--;
      this.ended();
    }
    if (seq === undefined) {
      // Remember the id before the entry is sent: a retry can arrive at any time.
      log.byClientMsgId.set(key, log.entries.length + 1);
      seq = log.append({
        kind: send.kind, sender: this.#user, nick: settings.nicks.get(this.#user) ?? "someone", body: send.body,
        mentions: send.mentions.map(userIdText), clientMsgId: send.clientMsgId, target: Number(send.target),
        thread: Number(send.thread), replyTo: Number(send.replyTo), streaming: send.streaming,
      });
    }
    if (lose) return this.#hangUp();
    answer({ case: "sent", value: create(SentSchema, { seq: BigInt(seq), duplicate }) });
  }
}
