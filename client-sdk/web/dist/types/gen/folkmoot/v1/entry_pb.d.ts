import type { GenEnum, GenFile, GenMessage } from "@bufbuild/protobuf/codegenv2";
import type { CredentialsValue, SessionsValue } from "./accounts_pb.js";
import type { LinksValue, PartValue, StalePartValue } from "./archive_pb.js";
import type { AccountValue, PaymentValue } from "./balances_pb.js";
import type { Callers, CallValue, RingAnswer, RunningCall, UnansweredCalls } from "./call_state_pb.js";
import type { ContactValue, JoinRefusal, PairValue } from "./contact_rows_pb.js";
import type { ForgottenValue, SweepValue, TraceValue } from "./erasure_pb.js";
import type { ExpiredMark, LateImportValue, SentFileValue, TimerValue } from "./expiry_pb.js";
import type { DevicesValue, GroupKeysValue, KeyCopiesValue, KeyTreeValue, OwnKeysValue } from "./keys_pb.js";
import type { Streaming } from "./live_pb.js";
import type { SourceIdValue } from "./migration_pb.js";
import type { PushValue } from "./push_pb.js";
import type { AuthorCasesValue, AwaitedFileValue, CaseCountValue, CaseNotice, CasePlaceValue, CaseValue } from "./reports_pb.js";
import type { NoteValue, NoteVersionsValue } from "./notes_pb.js";
import type { ScheduledValue } from "./scheduled_pb.js";
import type { StickersValue } from "./stickers_pb.js";
import type { FollowedValue, FollowersValue, MentionsOfAllValue } from "./threads_pb.js";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file folkmoot/v1/entry.proto.
 */
export declare const file_folkmoot_v1_entry: GenFile;
/**
 * Identifies the leader that appended an entry: a placement generation of the shard, and a
 * Raft term. At most one node appends in an epoch.
 *
 * @generated from message folkmoot.v1.Epoch
 */
export type Epoch = Message<"folkmoot.v1.Epoch"> & {
    /**
     * @generated from field: uint32 generation = 1;
     */
    generation: number;
    /**
     * @generated from field: uint64 term = 2;
     */
    term: bigint;
};
/**
 * Describes the message folkmoot.v1.Epoch.
 * Use `create(EpochSchema)` to create a new message.
 */
export declare const EpochSchema: GenMessage<Epoch>;
/**
 * @generated from message folkmoot.v1.EntryHeader
 */
export type EntryHeader = Message<"folkmoot.v1.EntryHeader"> & {
    /**
     * @generated from field: uint64 seq = 1;
     */
    seq: bigint;
    /**
     * @generated from field: fixed64 hlc = 2;
     */
    hlc: bigint;
    /**
     * @generated from field: folkmoot.v1.Epoch epoch = 3;
     */
    epoch?: Epoch | undefined;
    /**
     * message id, 12 bytes: timestamp and node
     *
     * @generated from field: bytes id = 4;
     */
    id: Uint8Array;
    /**
     * @generated from field: folkmoot.v1.Kind kind = 5;
     */
    kind: Kind;
    /**
     * user id, 16 bytes; empty for the system
     *
     * @generated from field: bytes sender = 6;
     */
    sender: Uint8Array;
    /**
     * nick of the sender at this time
     *
     * @generated from field: string nick = 7;
     */
    nick: string;
    /**
     * @generated from field: fixed64 device = 8;
     */
    device: bigint;
    /**
     * 16 bytes; empty for entries of the system
     *
     * @generated from field: bytes client_msg_id = 9;
     */
    clientMsgId: Uint8Array;
    /**
     * counts as unread
     *
     * @generated from field: bool countable = 10;
     */
    countable: boolean;
    /**
     * running number of countable entries, including this one
     *
     * @generated from field: uint64 count = 11;
     */
    count: bigint;
    /**
     * running number of entries that mention all, including this one
     *
     * @generated from field: uint64 at_all = 12;
     */
    atAll: bigint;
    /**
     * @generated from field: bool mentions_all = 13;
     */
    mentionsAll: boolean;
    /**
     * user ids
     *
     * @generated from field: repeated bytes mentions = 14;
     */
    mentions: Uint8Array[];
    /**
     * seq of the first entry of the thread; 0: none
     *
     * @generated from field: uint64 thread = 15;
     */
    thread: bigint;
    /**
     * seq of the entry that this one changes; 0: none
     *
     * @generated from field: uint64 target = 16;
     */
    target: bigint;
    /**
     * seq; 0: none
     *
     * @generated from field: uint64 reply_to = 17;
     */
    replyTo: bigint;
    /**
     * A hint of the sender for readers, in milliseconds since 1970; 0: none. Nodes do not enforce
     * it: they keep the message and deliver it after this time too.
     *
     * @generated from field: uint64 expires_at_ms = 18;
     */
    expiresAtMs: bigint;
    /**
     * When the message disappears, in milliseconds since 1970; 0: it has no timer. Its edits have
     * the same time. Nodes then hide its text, and append a recall without a sender.
     *
     * @generated from field: uint64 erase_at_ms = 110;
     */
    eraseAtMs: bigint;
    /**
     * @generated from field: folkmoot.v1.Cipher cipher = 19;
     */
    cipher: Cipher;
    /**
     * Only in imported entries: when the message was originally sent, in milliseconds since 1970. The
     * HLC has the same time, unless the log already had later entries. From apply version 15 on.
     *
     * @generated from field: uint64 said_ms = 140;
     */
    saidMs: bigint;
    /**
     * The id of this entry's event contains the HLC. From apply version 16 on; earlier entries keep
     * the id under which a hook may have received them.
     *
     * @generated from field: bool hlc_in_event_id = 280;
     */
    hlcInEventId: boolean;
    /**
     * the user that this entry is about
     *
     * @generated from field: bytes subject = 20;
     */
    subject: Uint8Array;
    /**
     * What the message contains, as the edge found it: the sum of 1 (media), 2 (other files),
     * 4 (links), 8 (a poll) and 16 (a red packet).
     *
     * @generated from field: uint32 holds = 22;
     */
    holds: number;
    /**
     * the home posted the message at its time: the sender has read nothing
     *
     * @generated from field: bool scheduled = 160;
     */
    scheduled: boolean;
    /**
     * the key with which an application wrote the entry, also as a user
     *
     * @generated from field: string key_name = 23;
     */
    keyName: string;
    /**
     * the webhook that posted the message; `nick` contains this name too
     *
     * @generated from field: string webhook_name = 24;
     */
    webhookName: string;
    /**
     * the user who created that webhook, if any; from apply version 17 on
     *
     * @generated from field: bytes webhook_by = 35;
     */
    webhookBy: Uint8Array;
    /**
     * The user whom the message replies to, which counts like a mention: the author of `reply_to`.
     * Empty: nobody. This field and the following ones exist from apply version 16 on.
     *
     * @generated from field: bytes answers = 240;
     */
    answers: Uint8Array;
    /**
     * a reply that is not `countable`: it counts for the followers of its thread
     *
     * @generated from field: bool in_thread = 241;
     */
    inThread: boolean;
    /**
     * a reply that also shows in the timeline
     *
     * @generated from field: bool also_in_group = 242;
     */
    alsoInGroup: boolean;
    /**
     * an edit whose `mentions` count as those of its target
     *
     * @generated from field: bool adds_mentions = 243;
     */
    addsMentions: boolean;
    /**
     * an edit: its target no longer mentions these users
     *
     * @generated from field: repeated bytes removed_mentions = 244;
     */
    removedMentions: Uint8Array[];
    /**
     * an edit: its target no longer mentions all
     *
     * @generated from field: bool removes_mention_of_all = 245;
     */
    removesMentionOfAll: boolean;
    /**
     * a recall that makes its target, of any kind, and the edits of that blank
     *
     * @generated from field: bool forgets = 460;
     */
    forgets: boolean;
    /**
     * an erasure has removed nick and body, so the chain cannot be computed
     *
     * @generated from field: bool blank = 461;
     */
    blank: boolean;
    /**
     * the target is no message, was recalled before, or is missing
     *
     * @generated from field: bool only_forgets = 462;
     */
    onlyForgets: boolean;
    /**
     * An erasure has removed the nick and kept the body, so the chain cannot be computed. This field
     * and `anonymizes` exist from apply version 18 on.
     *
     * @generated from field: bool anonymous = 640;
     */
    anonymous: boolean;
    /**
     * Only in a recall without a target: these messages and their edits become `anonymous`.
     *
     * @generated from field: repeated uint64 anonymizes = 641;
     */
    anonymizes: bigint[];
    /**
     * Set in a streamed message, and in the edits that write its text. From apply version 17 on.
     *
     * @generated from field: folkmoot.v1.Streaming streaming = 500;
     */
    streaming: Streaming;
    /**
     * such an edit after an interruption, which hooks have heard of
     *
     * @generated from field: bool follows_interruption = 530;
     */
    followsInterruption: boolean;
    /**
     * Set in a reply that shows only in its thread, and in an edit without files or changed mentions:
     * the number of entries directly before it that are also of these two sorts. From apply version
     * 18 on, and never in encrypted conversations.
     *
     * @generated from field: uint64 skippable = 560;
     */
    skippable: bigint;
    /**
     * like `skippable`, but for edits alone
     *
     * @generated from field: uint64 skippable_edits = 561;
     */
    skippableEdits: bigint;
    /**
     * `key` and `files` are used only in encrypted conversations.
     *
     * the number of the key that encrypts the body, or that a rekey makes
     *
     * @generated from field: uint64 key = 180;
     */
    key: bigint;
    /**
     * as in Send
     *
     * @generated from field: repeated bytes files = 181;
     */
    files: Uint8Array[];
};
/**
 * Describes the message folkmoot.v1.EntryHeader.
 * Use `create(EntryHeaderSchema)` to create a new message.
 */
export declare const EntryHeaderSchema: GenMessage<EntryHeader>;
/**
 * The users whom entries mention.
 *
 * @generated from message folkmoot.v1.Mentions
 */
export type Mentions = Message<"folkmoot.v1.Mentions"> & {
    /**
     * users, without those who mention themselves
     *
     * @generated from field: repeated bytes named = 1;
     */
    named: Uint8Array[];
    /**
     * users who have sent an entry that mentions all
     *
     * @generated from field: repeated bytes to_all = 2;
     */
    toAll: Uint8Array[];
};
/**
 * Describes the message folkmoot.v1.Mentions.
 * Use `create(MentionsSchema)` to create a new message.
 */
export declare const MentionsSchema: GenMessage<Mentions>;
/**
 * An entry as it is stored and sent.
 *
 * @generated from message folkmoot.v1.SealedEntry
 */
export type SealedEntry = Message<"folkmoot.v1.SealedEntry"> & {
    /**
     * encoded EntryHeader
     *
     * @generated from field: bytes header = 1;
     */
    header: Uint8Array;
    /**
     * 16 bytes; empty if erased; in an anonymous entry a checksum
     *
     * @generated from field: bytes salt = 2;
     */
    salt: Uint8Array;
    /**
     * empty if erased
     *
     * @generated from field: bytes body = 3;
     */
    body: Uint8Array;
    /**
     * H(salt, body), only if salt and body were erased; in a blank entry a checksum
     *
     * @generated from field: bytes body_hash = 4;
     */
    bodyHash: Uint8Array;
    /**
     * 32 bytes
     *
     * @generated from field: bytes chain = 5;
     */
    chain: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.SealedEntry.
 * Use `create(SealedEntrySchema)` to create a new message.
 */
export declare const SealedEntrySchema: GenMessage<SealedEntry>;
/**
 * @generated from message folkmoot.v1.Content
 */
export type Content = Message<"folkmoot.v1.Content"> & {
    /**
     * @generated from field: string text = 1;
     */
    text: string;
    /**
     * True if `text` only describes the other fields, for clients that do not know them.
     *
     * @generated from field: bool fallback = 2;
     */
    fallback: boolean;
    /**
     * @generated from field: repeated folkmoot.v1.Attachment attachments = 3;
     */
    attachments: Attachment[];
    /**
     * how many times the message was forwarded
     *
     * @generated from field: uint32 forwarded = 4;
     */
    forwarded: number;
    /**
     * only in messages whose header says that they hold one
     *
     * @generated from field: folkmoot.v1.Poll poll = 5;
     */
    poll?: Poll | undefined;
    /**
     * only in messages whose header says that they hold one; only SendPacket creates them
     *
     * @generated from field: folkmoot.v1.Packet packet = 6;
     */
    packet?: Packet | undefined;
    /**
     * `kind` and `data` are defined by the application. A message with either also has a text, for
     * readers that do not know them. An edit replaces both.
     *
     * such as "shop.order", at most 64 bytes
     *
     * @generated from field: string kind = 7;
     */
    kind: string;
    /**
     * a JSON object, at most 8 KiB
     *
     * @generated from field: string data = 8;
     */
    data: string;
    /**
     * of a link in the text; an edit replaces it, or removes it
     *
     * @generated from field: folkmoot.v1.LinkPreview preview = 150;
     */
    preview?: LinkPreview | undefined;
    /**
     * the name of the first author, as the sender claims it; at most 256 characters
     *
     * @generated from field: string forwarded_from = 240;
     */
    forwardedFrom: string;
};
/**
 * Describes the message folkmoot.v1.Content.
 * Use `create(ContentSchema)` to create a new message.
 */
export declare const ContentSchema: GenMessage<Content>;
/**
 * The preview of a linked page. The sender can write anything here, so also show the host of `url`.
 *
 * @generated from message folkmoot.v1.LinkPreview
 */
export type LinkPreview = Message<"folkmoot.v1.LinkPreview"> & {
    /**
     * as it stands in the text; http or https, at most 2 KiB
     *
     * @generated from field: string url = 1;
     */
    url: string;
    /**
     * at most 200 characters
     *
     * @generated from field: string title = 2;
     */
    title: string;
    /**
     * at most 300 characters
     *
     * @generated from field: string description = 3;
     */
    description: string;
    /**
     * a JPEG of at most 8 KiB and 256 by 256 pixels; empty: none
     *
     * @generated from field: bytes picture = 4;
     */
    picture: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.LinkPreview.
 * Use `create(LinkPreviewSchema)` to create a new message.
 */
export declare const LinkPreviewSchema: GenMessage<LinkPreview>;
/**
 * A red packet: money for the members of the group. Each member can take one share.
 *
 * @generated from message folkmoot.v1.Packet
 */
export type Packet = Message<"folkmoot.v1.Packet"> & {
    /**
     * @generated from field: string greeting = 1;
     */
    greeting: string;
    /**
     * @generated from field: uint64 cents = 2;
     */
    cents: bigint;
    /**
     * @generated from field: uint32 shares = 3;
     */
    shares: number;
    /**
     * all shares are the same; otherwise they are random
     *
     * @generated from field: bool equal = 4;
     */
    equal: boolean;
};
/**
 * Describes the message folkmoot.v1.Packet.
 * Use `create(PacketSchema)` to create a new message.
 */
export declare const PacketSchema: GenMessage<Packet>;
/**
 * The part of a red packet that nodes need to share it out.
 *
 * @generated from message folkmoot.v1.PacketRules
 */
export type PacketRules = Message<"folkmoot.v1.PacketRules"> & {
    /**
     * of the payment that the ledger holds for the packet, 16 bytes
     *
     * @generated from field: bytes id = 1;
     */
    id: Uint8Array;
    /**
     * @generated from field: uint64 cents = 2;
     */
    cents: bigint;
    /**
     * @generated from field: uint32 shares = 3;
     */
    shares: number;
    /**
     * @generated from field: bool equal = 4;
     */
    equal: boolean;
    /**
     * milliseconds since 1970: from then on, nobody can take a share
     *
     * @generated from field: uint64 ends_at_ms = 5;
     */
    endsAtMs: bigint;
};
/**
 * Describes the message folkmoot.v1.PacketRules.
 * Use `create(PacketRulesSchema)` to create a new message.
 */
export declare const PacketRulesSchema: GenMessage<PacketRules>;
/**
 * A question to the members of the group.
 *
 * @generated from message folkmoot.v1.Poll
 */
export type Poll = Message<"folkmoot.v1.Poll"> & {
    /**
     * @generated from field: string question = 1;
     */
    question: string;
    /**
     * 2 to 12; votes name them by their position, from 0 on
     *
     * @generated from field: repeated string options = 2;
     */
    options: string[];
    /**
     * a member may choose several options
     *
     * @generated from field: bool several = 3;
     */
    several: boolean;
    /**
     * nodes tell no client who voted
     *
     * @generated from field: bool anonymous = 4;
     */
    anonymous: boolean;
    /**
     * milliseconds since 1970; 0: open until somebody closes it
     *
     * @generated from field: uint64 closes_at_ms = 5;
     */
    closesAtMs: bigint;
};
/**
 * Describes the message folkmoot.v1.Poll.
 * Use `create(PollSchema)` to create a new message.
 */
export declare const PollSchema: GenMessage<Poll>;
/**
 * The part of a poll that nodes need to count votes.
 *
 * @generated from message folkmoot.v1.PollRules
 */
export type PollRules = Message<"folkmoot.v1.PollRules"> & {
    /**
     * the number of options
     *
     * @generated from field: uint32 options = 1;
     */
    options: number;
    /**
     * @generated from field: bool several = 2;
     */
    several: boolean;
    /**
     * @generated from field: bool anonymous = 3;
     */
    anonymous: boolean;
    /**
     * @generated from field: uint64 closes_at_ms = 4;
     */
    closesAtMs: bigint;
};
/**
 * Describes the message folkmoot.v1.PollRules.
 * Use `create(PollRulesSchema)` to create a new message.
 */
export declare const PollRulesSchema: GenMessage<PollRules>;
/**
 * A file that the sender has uploaded to the group.
 *
 * @generated from message folkmoot.v1.Attachment
 */
export type Attachment = Message<"folkmoot.v1.Attachment"> & {
    /**
     * object id, 20 bytes
     *
     * @generated from field: bytes object = 1;
     */
    object: Uint8Array;
    /**
     * media type, such as image/jpeg
     *
     * @generated from field: string type = 2;
     */
    type: string;
    /**
     * @generated from field: string name = 3;
     */
    name: string;
    /**
     * in bytes
     *
     * @generated from field: uint64 size = 4;
     */
    size: bigint;
    /**
     * of pictures and videos as they are shown, in pixels; 0: unknown
     *
     * @generated from field: uint32 width = 5;
     */
    width: number;
    /**
     * @generated from field: uint32 height = 6;
     */
    height: number;
    /**
     * placeholder until the picture is there
     *
     * @generated from field: bytes thumbhash = 7;
     */
    thumbhash: Uint8Array;
    /**
     * of videos and sounds
     *
     * @generated from field: uint32 duration_ms = 8;
     */
    durationMs: number;
    /**
     * of sounds: loudness over time, a byte for each part
     *
     * @generated from field: bytes waveform = 9;
     */
    waveform: Uint8Array;
    /**
     * object id of a smaller picture; empty: none
     *
     * @generated from field: bytes thumbnail = 10;
     */
    thumbnail: Uint8Array;
    /**
     * The remaining fields are used only in encrypted bodies.
     *
     * opens the file
     *
     * @generated from field: bytes key = 180;
     */
    key: Uint8Array;
    /**
     * of the file
     *
     * @generated from field: bytes hash = 181;
     */
    hash: Uint8Array;
    /**
     * @generated from field: bytes thumbnail_key = 182;
     */
    thumbnailKey: Uint8Array;
    /**
     * @generated from field: bytes thumbnail_hash = 183;
     */
    thumbnailHash: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.Attachment.
 * Use `create(AttachmentSchema)` to create a new message.
 */
export declare const AttachmentSchema: GenMessage<Attachment>;
/**
 * @generated from message folkmoot.v1.JoinBody
 */
export type JoinBody = Message<"folkmoot.v1.JoinBody"> & {
    /**
     * @generated from field: string nick = 1;
     */
    nick: string;
    /**
     * @generated from field: uint32 role = 2;
     */
    role: number;
};
/**
 * Describes the message folkmoot.v1.JoinBody.
 * Use `create(JoinBodySchema)` to create a new message.
 */
export declare const JoinBodySchema: GenMessage<JoinBody>;
/**
 * @generated from message folkmoot.v1.RenameBody
 */
export type RenameBody = Message<"folkmoot.v1.RenameBody"> & {
    /**
     * @generated from field: string from = 1;
     */
    from: string;
    /**
     * @generated from field: string to = 2;
     */
    to: string;
};
/**
 * Describes the message folkmoot.v1.RenameBody.
 * Use `create(RenameBodySchema)` to create a new message.
 */
export declare const RenameBodySchema: GenMessage<RenameBody>;
/**
 * @generated from message folkmoot.v1.CreateBody
 */
export type CreateBody = Message<"folkmoot.v1.CreateBody"> & {
    /**
     * @generated from field: folkmoot.v1.GroupKind kind = 1;
     */
    kind: GroupKind;
    /**
     * @generated from field: string name = 2;
     */
    name: string;
    /**
     * @generated from field: uint32 member_cap = 3;
     */
    memberCap: number;
    /**
     * @generated from field: bool history_from_join = 4;
     */
    historyFromJoin: boolean;
    /**
     * @generated from field: string nick = 5;
     */
    nick: string;
    /**
     * Whether any user can join. Otherwise an admin must add new members.
     *
     * @generated from field: bool open = 6;
     */
    open: boolean;
    /**
     * `threads_apart`, `members_pin` and `members_add` need apply version 16.
     *
     * as in GroupValue
     *
     * @generated from field: bool threads_apart = 240;
     */
    threadsApart: boolean;
    /**
     * as in GroupValue
     *
     * @generated from field: bool members_pin = 241;
     */
    membersPin: boolean;
    /**
     * as in GroupRules
     *
     * @generated from field: bool members_add = 242;
     */
    membersAdd: boolean;
};
/**
 * Describes the message folkmoot.v1.CreateBody.
 * Use `create(CreateBodySchema)` to create a new message.
 */
export declare const CreateBodySchema: GenMessage<CreateBody>;
/**
 * @generated from message folkmoot.v1.RoleBody
 */
export type RoleBody = Message<"folkmoot.v1.RoleBody"> & {
    /**
     * @generated from field: uint32 role = 1;
     */
    role: number;
};
/**
 * Describes the message folkmoot.v1.RoleBody.
 * Use `create(RoleBodySchema)` to create a new message.
 */
export declare const RoleBodySchema: GenMessage<RoleBody>;
/**
 * Mutes a member. All members can read the moderator's `reason`, which has at most 300 characters.
 *
 * @generated from message folkmoot.v1.MuteBody
 */
export type MuteBody = Message<"folkmoot.v1.MuteBody"> & {
    /**
     * @generated from field: uint64 until_ms = 1;
     */
    untilMs: bigint;
    /**
     * @generated from field: string reason = 170;
     */
    reason: string;
};
/**
 * Describes the message folkmoot.v1.MuteBody.
 * Use `create(MuteBodySchema)` to create a new message.
 */
export declare const MuteBodySchema: GenMessage<MuteBody>;
/**
 * Bans a user until `until_ms`; 0 means permanently. Before apply version 15, all bans are
 * permanent.
 *
 * @generated from message folkmoot.v1.BanBody
 */
export type BanBody = Message<"folkmoot.v1.BanBody"> & {
    /**
     * @generated from field: uint64 until_ms = 1;
     */
    untilMs: bigint;
    /**
     * @generated from field: string reason = 2;
     */
    reason: string;
};
/**
 * Describes the message folkmoot.v1.BanBody.
 * Use `create(BanBodySchema)` to create a new message.
 */
export declare const BanBodySchema: GenMessage<BanBody>;
/**
 * @generated from message folkmoot.v1.DissolveBody
 */
export type DissolveBody = Message<"folkmoot.v1.DissolveBody"> & {
    /**
     * @generated from field: bool deletes = 630;
     */
    deletes: boolean;
};
/**
 * Describes the message folkmoot.v1.DissolveBody.
 * Use `create(DissolveBodySchema)` to create a new message.
 */
export declare const DissolveBodySchema: GenMessage<DissolveBody>;
/**
 * @generated from message folkmoot.v1.SlowBody
 */
export type SlowBody = Message<"folkmoot.v1.SlowBody"> & {
    /**
     * @generated from field: uint64 interval_ms = 1;
     */
    intervalMs: bigint;
    /**
     * @generated from field: string reason = 170;
     */
    reason: string;
};
/**
 * Describes the message folkmoot.v1.SlowBody.
 * Use `create(SlowBodySchema)` to create a new message.
 */
export declare const SlowBodySchema: GenMessage<SlowBody>;
/**
 * A change of a group's profile. It has either `changes` to the profile document or `settings`.
 *
 * @generated from message folkmoot.v1.ProfileBody
 */
export type ProfileBody = Message<"folkmoot.v1.ProfileBody"> & {
    /**
     * automerge changes
     *
     * @generated from field: repeated bytes changes = 1;
     */
    changes: Uint8Array[];
    /**
     * @generated from field: folkmoot.v1.SettingsChange settings = 2;
     */
    settings?: SettingsChange | undefined;
};
/**
 * Describes the message folkmoot.v1.ProfileBody.
 * Use `create(ProfileBodySchema)` to create a new message.
 */
export declare const ProfileBodySchema: GenMessage<ProfileBody>;
/**
 * The body of a KIND_PROFILE entry in which field 3 is set. It is a separate message, so that nodes
 * of all versions decode a ProfileBody in the same way.
 *
 * @generated from message folkmoot.v1.GroupDataBody
 */
export type GroupDataBody = Message<"folkmoot.v1.GroupDataBody"> & {
    /**
     * @generated from field: optional string data = 3;
     */
    data?: string | undefined;
};
/**
 * Describes the message folkmoot.v1.GroupDataBody.
 * Use `create(GroupDataBodySchema)` to create a new message.
 */
export declare const GroupDataBodySchema: GenMessage<GroupDataBody>;
/**
 * A change of a group's settings. Missing fields stay as they are.
 *
 * @generated from message folkmoot.v1.SettingsChange
 */
export type SettingsChange = Message<"folkmoot.v1.SettingsChange"> & {
    /**
     * 1 to 256 characters
     *
     * @generated from field: optional string name = 1;
     */
    name?: string | undefined;
    /**
     * up to 1,024 characters
     *
     * @generated from field: optional string topic = 2;
     */
    topic?: string | undefined;
    /**
     * up to 16 KiB
     *
     * @generated from field: optional string announcement = 3;
     */
    announcement?: string | undefined;
    /**
     * GroupProfile.version of the announcement that the user has edited. Changes by others since
     * then remain. Empty: the new text replaces the current one.
     *
     * @generated from field: bytes announcement_version = 4;
     */
    announcementVersion: Uint8Array;
    /**
     * the seq of a message to pin; 0: none
     *
     * @generated from field: uint64 pin = 5;
     */
    pin: bigint;
    /**
     * the seq of a message to unpin; 0: none
     *
     * @generated from field: uint64 unpin = 6;
     */
    unpin: bigint;
    /**
     * A picture that the user has uploaded to the group. An Attachment without `object` removes the
     * picture.
     *
     * @generated from field: folkmoot.v1.Attachment picture = 10;
     */
    picture?: Attachment | undefined;
    /**
     * Only the owner can change `open`, `member_cap` and `rules`.
     *
     * @generated from field: optional bool open = 7;
     */
    open?: boolean | undefined;
    /**
     * 1 to 1,000,000; a lower number than that of the members removes nobody
     *
     * @generated from field: optional uint32 member_cap = 8;
     */
    memberCap?: number | undefined;
    /**
     * @generated from field: folkmoot.v1.GroupRules rules = 9;
     */
    rules?: GroupRules | undefined;
    /**
     * `keep_ms` and `keep_messages` are as in GroupValue. In a direct group, both members can change
     * them.
     *
     * 0, or 1 second to 100 years
     *
     * @generated from field: optional uint64 keep_ms = 110;
     */
    keepMs?: bigint | undefined;
    /**
     * @generated from field: optional uint64 keep_messages = 111;
     */
    keepMessages?: bigint | undefined;
    /**
     * The next three fields are as in GroupValue, from apply version 16 on. Only the owner can change
     * them.
     *
     * true: turns it on for good. In a direct group, both members can
     *
     * @generated from field: bool threads_apart = 240;
     */
    threadsApart: boolean;
    /**
     * @generated from field: optional bool members_pin = 241;
     */
    membersPin?: boolean | undefined;
    /**
     * @generated from field: optional folkmoot.v1.Callers callers = 242;
     */
    callers?: Callers | undefined;
    /**
     * `watchable` and `members_send_values` are as in GroupValue, from apply version 17 on. Admins
     * can change them.
     *
     * @generated from field: optional bool watchable = 500;
     */
    watchable?: boolean | undefined;
    /**
     * @generated from field: optional bool members_send_values = 501;
     */
    membersSendValues?: boolean | undefined;
};
/**
 * Describes the message folkmoot.v1.SettingsChange.
 * Use `create(SettingsChangeSchema)` to create a new message.
 */
export declare const SettingsChangeSchema: GenMessage<SettingsChange>;
/**
 * What members may do. The owner and admins may do all of this at any time.
 *
 * @generated from message folkmoot.v1.GroupRules
 */
export type GroupRules = Message<"folkmoot.v1.GroupRules"> & {
    /**
     * only admins post; members answer in threads
     *
     * @generated from field: bool admins_post = 1;
     */
    adminsPost: boolean;
    /**
     * members add other users, and not only admins
     *
     * @generated from field: bool members_add = 2;
     */
    membersAdd: boolean;
    /**
     * how long members can edit their own messages; 0: at any time
     *
     * @generated from field: uint64 edit_within_ms = 3;
     */
    editWithinMs: bigint;
    /**
     * how long members can recall their own messages; 0: at any time
     *
     * @generated from field: uint64 recall_within_ms = 4;
     */
    recallWithinMs: bigint;
};
/**
 * Describes the message folkmoot.v1.GroupRules.
 * Use `create(GroupRulesSchema)` to create a new message.
 */
export declare const GroupRulesSchema: GenMessage<GroupRules>;
/**
 * @generated from message folkmoot.v1.ListedBody
 */
export type ListedBody = Message<"folkmoot.v1.ListedBody"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: bool listed = 2;
     */
    listed: boolean;
    /**
     * seq of the entry in that group that caused this
     *
     * @generated from field: uint64 source_seq = 3;
     */
    sourceSeq: bigint;
    /**
     * @generated from field: string name = 4;
     */
    name: string;
    /**
     * like MemberAuthority.quiet
     *
     * @generated from field: uint64 source_quiet = 5;
     */
    sourceQuiet: bigint;
    /**
     * in a new direct group or conversation of two: the other user
     *
     * @generated from field: bytes peer = 6;
     */
    peer: Uint8Array;
    /**
     * when a member who took part has left, in milliseconds since 1970; otherwise 0
     *
     * @generated from field: uint64 left_ms = 140;
     */
    leftMs: bigint;
};
/**
 * Describes the message folkmoot.v1.ListedBody.
 * Use `create(ListedBodySchema)` to create a new message.
 */
export declare const ListedBodySchema: GenMessage<ListedBody>;
/**
 * The range of entries in an answer or a push: whatever is missing within [from, to] was
 * omitted on purpose. Nothing is known about entries outside.
 *
 * @generated from message folkmoot.v1.Covers
 */
export type Covers = Message<"folkmoot.v1.Covers"> & {
    /**
     * @generated from field: uint64 from = 1;
     */
    from: bigint;
    /**
     * @generated from field: uint64 to = 2;
     */
    to: bigint;
};
/**
 * Describes the message folkmoot.v1.Covers.
 * Use `create(CoversSchema)` to create a new message.
 */
export declare const CoversSchema: GenMessage<Covers>;
/**
 * The beginning of the kept log: all entries up to and including seq were deleted.
 *
 * @generated from message folkmoot.v1.Floor
 */
export type Floor = Message<"folkmoot.v1.Floor"> & {
    /**
     * @generated from field: uint64 seq = 1;
     */
    seq: bigint;
    /**
     * @generated from field: uint64 count = 2;
     */
    count: bigint;
    /**
     * @generated from field: bytes chain = 3;
     */
    chain: Uint8Array;
    /**
     * @generated from field: uint64 at_all = 4;
     */
    atAll: bigint;
};
/**
 * Describes the message folkmoot.v1.Floor.
 * Use `create(FloorSchema)` to create a new message.
 */
export declare const FloorSchema: GenMessage<Floor>;
/**
 * @generated from message folkmoot.v1.Head
 */
export type Head = Message<"folkmoot.v1.Head"> & {
    /**
     * @generated from field: uint64 seq = 1;
     */
    seq: bigint;
    /**
     * @generated from field: fixed64 hlc = 2;
     */
    hlc: bigint;
    /**
     * @generated from field: bytes chain = 3;
     */
    chain: Uint8Array;
    /**
     * @generated from field: uint64 count = 4;
     */
    count: bigint;
    /**
     * @generated from field: uint64 at_all = 5;
     */
    atAll: bigint;
    /**
     * @generated from field: folkmoot.v1.Epoch epoch = 6;
     */
    epoch?: Epoch | undefined;
    /**
     * @generated from field: folkmoot.v1.Floor floor = 7;
     */
    floor?: Floor | undefined;
    /**
     * Index, in the shard's Raft log, of the last command that changed the log or the rows
     * of the group.
     *
     * @generated from field: uint64 version = 8;
     */
    version: bigint;
    /**
     * Sum of the keyed fingerprints of all rows of the group, 32 bytes.
     *
     * @generated from field: bytes rows_digest = 9;
     */
    rowsDigest: Uint8Array;
    /**
     * @generated from field: uint64 rows_count = 10;
     */
    rowsCount: bigint;
    /**
     * The `version` at which the group's tombstones were last collected; 0: never. An older replica
     * may contain rows that were deleted since, and only a comparison of all rows shows this.
     *
     * @generated from field: uint64 tombstones = 11;
     */
    tombstones: bigint;
    /**
     * In a replica that began with only the newest entries: the entry before them. Only the group's
     * home has earlier ones. Never sent to other nodes.
     *
     * @generated from field: folkmoot.v1.Floor start = 12;
     */
    start?: Floor | undefined;
    /**
     * The last entry that was moved into the archive. No store has the entries up to it, but readers get
     * those above the floor from the home. From apply version 16 on.
     *
     * @generated from field: folkmoot.v1.Floor archived = 220;
     */
    archived?: Floor | undefined;
};
/**
 * Describes the message folkmoot.v1.Head.
 * Use `create(HeadSchema)` to create a new message.
 */
export declare const HeadSchema: GenMessage<Head>;
/**
 * @generated from message folkmoot.v1.CursorValue
 */
export type CursorValue = Message<"folkmoot.v1.CursorValue"> & {
    /**
     * @generated from field: uint64 seq = 1;
     */
    seq: bigint;
    /**
     * @generated from field: uint64 count = 2;
     */
    count: bigint;
    /**
     * @generated from field: uint64 at_all = 3;
     */
    atAll: bigint;
    /**
     * The member read this many of the last entries with receipts turned off. Other members see the
     * cursor before them. From apply version 15 on.
     *
     * @generated from field: uint64 hidden = 150;
     */
    hidden: bigint;
};
/**
 * Describes the message folkmoot.v1.CursorValue.
 * Use `create(CursorValueSchema)` to create a new message.
 */
export declare const CursorValueSchema: GenMessage<CursorValue>;
/**
 * The last message that has reached a device of a member, in groups of up to 20 members. The greater
 * seq wins. What a member has read has reached them too, even if this row does not say so.
 *
 * @generated from message folkmoot.v1.DeliveredValue
 */
export type DeliveredValue = Message<"folkmoot.v1.DeliveredValue"> & {
    /**
     * @generated from field: uint64 seq = 1;
     */
    seq: bigint;
};
/**
 * Describes the message folkmoot.v1.DeliveredValue.
 * Use `create(DeliveredValueSchema)` to create a new message.
 */
export declare const DeliveredValueSchema: GenMessage<DeliveredValue>;
/**
 * @generated from message folkmoot.v1.MemberAuthority
 */
export type MemberAuthority = Message<"folkmoot.v1.MemberAuthority"> & {
    /**
     * @generated from field: uint64 seq = 1;
     */
    seq: bigint;
    /**
     * @generated from field: folkmoot.v1.MemberStatus status = 2;
     */
    status: MemberStatus;
    /**
     * @generated from field: folkmoot.v1.Role role = 3;
     */
    role: Role;
    /**
     * @generated from field: uint64 muted_until_ms = 4;
     */
    mutedUntilMs: bigint;
    /**
     * In a conversation of two: the other member has blocked this one, who cannot write until then.
     * A direct chat has no moderators, and stores its block in `muted_until_ms`.
     *
     * @generated from field: uint64 blocked_until_ms = 620;
     */
    blockedUntilMs: bigint;
    /**
     * The seq of the first entry that this member may see. The value 2^52 means that the member waits
     * for the keys of an encrypted conversation, and sees no entries.
     *
     * @generated from field: uint64 visible_from = 5;
     */
    visibleFrom: bigint;
    /**
     * Orders changes that make no entry. 0: the entry `seq` wrote this value. N: it was written by
     * the group's Nth change without an entry since the entry `seq`.
     *
     * @generated from field: uint64 quiet = 6;
     */
    quiet: bigint;
    /**
     * The entry at which the join put the member's cursor; 0: none. Entries up to it are not
     * unread, but the member has not read them either.
     *
     * @generated from field: uint64 cursor_base = 7;
     */
    cursorBase: bigint;
    /**
     * When the member last posted in slow mode, in milliseconds since 1970 and according to
     * the edge that accepted the message; 0: never.
     *
     * @generated from field: uint64 posted_ms = 8;
     */
    postedMs: bigint;
    /**
     * Set if `seq` is merely that of a message by the member: the seq at which the other fields last
     * changed. 0: they changed at `seq`.
     *
     * @generated from field: uint64 changed_seq = 9;
     */
    changedSeq: bigint;
    /**
     * True if another user added the member, who has not posted since. The group then hides whether
     * the member is online.
     *
     * @generated from field: bool only_added = 10;
     */
    onlyAdded: boolean;
    /**
     * When the ban ends; the user then counts as having left. 0: never.
     *
     * @generated from field: uint64 banned_until_ms = 170;
     */
    bannedUntilMs: bigint;
    /**
     * True if a ban ended the membership, so that the team adds the user again after the ban. From
     * apply version 17 on.
     *
     * @generated from field: bool banned_as_member = 186;
     */
    bannedAsMember: boolean;
    /**
     * Whether the team added the member; if so, it removes them when they leave the identity
     * provider's group. Unset in direct chats, and if the member joined before apply version 18.
     *
     * @generated from field: optional bool added_by_team = 187;
     */
    addedByTeam?: boolean | undefined;
    /**
     * True if the team ended the membership; it adds the user again when they return to the identity
     * provider's group.
     *
     * @generated from field: bool removed_by_team = 188;
     */
    removedByTeam: boolean;
    /**
     * True if the deletion of the group ended the membership. The row then keeps its role, for the
     * export of a legal hold. From apply version 18 on.
     *
     * @generated from field: bool left_by_deletion = 630;
     */
    leftByDeletion: boolean;
    /**
     * The seq of the last call from which an admin has removed the member; from apply version 16 on.
     *
     * @generated from field: uint64 removed_from_call = 190;
     */
    removedFromCall: bigint;
};
/**
 * Describes the message folkmoot.v1.MemberAuthority.
 * Use `create(MemberAuthoritySchema)` to create a new message.
 */
export declare const MemberAuthoritySchema: GenMessage<MemberAuthority>;
/**
 * @generated from message folkmoot.v1.MemberSelf
 */
export type MemberSelf = Message<"folkmoot.v1.MemberSelf"> & {
    /**
     * @generated from field: fixed64 hlc = 1;
     */
    hlc: bigint;
    /**
     * @generated from field: uint32 node = 2;
     */
    node: number;
    /**
     * @generated from field: string nick = 3;
     */
    nick: string;
    /**
     * only mentions by name notify the member
     *
     * @generated from field: bool muted = 4;
     */
    muted: boolean;
    /**
     * @generated from field: bool pinned = 5;
     */
    pinned: boolean;
    /**
     * @generated from field: bool hidden = 6;
     */
    hidden: boolean;
    /**
     * from apply version 14 on; in UpdateSelf, NOTIFY_ABOUT_DEFAULT leaves it as it is
     *
     * @generated from field: folkmoot.v1.NotifyAbout notify = 7;
     */
    notify: NotifyAbout;
};
/**
 * Describes the message folkmoot.v1.MemberSelf.
 * Use `create(MemberSelfSchema)` to create a new message.
 */
export declare const MemberSelfSchema: GenMessage<MemberSelf>;
/**
 * @generated from message folkmoot.v1.MemberValue
 */
export type MemberValue = Message<"folkmoot.v1.MemberValue"> & {
    /**
     * @generated from field: folkmoot.v1.MemberAuthority authority = 1;
     */
    authority?: MemberAuthority | undefined;
    /**
     * @generated from field: folkmoot.v1.MemberSelf self = 2;
     */
    self?: MemberSelf | undefined;
};
/**
 * Describes the message folkmoot.v1.MemberValue.
 * Use `create(MemberValueSchema)` to create a new message.
 */
export declare const MemberValueSchema: GenMessage<MemberValue>;
/**
 * The row with a group's settings and state. The value with the higher (seq, quiet) wins.
 *
 * @generated from message folkmoot.v1.GroupValue
 */
export type GroupValue = Message<"folkmoot.v1.GroupValue"> & {
    /**
     * @generated from field: uint64 seq = 1;
     */
    seq: bigint;
    /**
     * @generated from field: folkmoot.v1.GroupKind kind = 2;
     */
    kind: GroupKind;
    /**
     * @generated from field: bool dissolved = 3;
     */
    dissolved: boolean;
    /**
     * @generated from field: uint32 member_cap = 4;
     */
    memberCap: number;
    /**
     * @generated from field: bool history_from_join = 5;
     */
    historyFromJoin: boolean;
    /**
     * @generated from field: bool open = 6;
     */
    open: boolean;
    /**
     * @generated from field: uint32 member_count = 7;
     */
    memberCount: number;
    /**
     * The current name. For a group that was renamed before apply version 14, this is the name at
     * creation, and the profile has the current one.
     *
     * @generated from field: string name = 8;
     */
    name: string;
    /**
     * @generated from field: bytes owner = 9;
     */
    owner: Uint8Array;
    /**
     * The two members, while the group is a conversation of two, in which a block stops messages.
     * Otherwise empty. From apply version 18 on.
     *
     * @generated from field: repeated bytes pair = 620;
     */
    pair: Uint8Array[];
    /**
     * in a self group: the number of its rows with a `PairValue`
     *
     * @generated from field: uint32 pair_rows = 621;
     */
    pairRows: number;
    /**
     * an import has created the group, and later ones may add to it
     *
     * @generated from field: bool imported = 140;
     */
    imported: boolean;
    /**
     * The number of messages that imports have added, from apply version 16 on. `Head.count` does not
     * include them.
     *
     * @generated from field: uint64 imported_messages = 280;
     */
    importedMessages: bigint;
    /**
     * the original time of the newest message of MigrateMessages
     *
     * @generated from field: uint64 migrated_until_ms = 650;
     */
    migratedUntilMs: bigint;
    /**
     * like MemberAuthority.quiet
     *
     * @generated from field: uint64 quiet = 10;
     */
    quiet: bigint;
    /**
     * slow mode: minimum time between two messages of one member; 0: off
     *
     * @generated from field: uint64 slow_ms = 11;
     */
    slowMs: bigint;
    /**
     * missing: all fields are 0
     *
     * @generated from field: folkmoot.v1.GroupRules rules = 12;
     */
    rules?: GroupRules | undefined;
    /**
     * The group's retention period: entries are deleted at the age `keep_ms`, or once `keep_messages`
     * messages follow them. 0: no such limit. The operator's limits take precedence.
     *
     * @generated from field: uint64 keep_ms = 110;
     */
    keepMs: bigint;
    /**
     * @generated from field: uint64 keep_messages = 111;
     */
    keepMessages: bigint;
    /**
     * object id of the group's picture, in its smaller form if there is one
     *
     * @generated from field: bytes picture = 13;
     */
    picture: Uint8Array;
    /**
     * number of users who wait for the answer of an admin
     *
     * @generated from field: uint32 applicants = 14;
     */
    applicants: number;
    /**
     * of the application: a JSON object of at most 1 KiB; empty: none
     *
     * @generated from field: string data = 15;
     */
    data: string;
    /**
     * The following fields exist from apply version 16 on.
     *
     * replies count as unread only for the followers of their thread
     *
     * @generated from field: bool threads_apart = 240;
     */
    threadsApart: boolean;
    /**
     * members pin and unpin messages, and not only admins
     *
     * @generated from field: bool members_pin = 241;
     */
    membersPin: boolean;
    /**
     * missing: none is running
     *
     * @generated from field: folkmoot.v1.RunningCall call = 190;
     */
    call?: RunningCall | undefined;
    /**
     * who may start one
     *
     * @generated from field: folkmoot.v1.Callers callers = 191;
     */
    callers: Callers;
    /**
     * missing: somebody has accepted the last call
     *
     * @generated from field: folkmoot.v1.UnansweredCalls unanswered = 192;
     */
    unanswered?: UnansweredCalls | undefined;
    /**
     * what members cannot use, ascending; only applications set it
     *
     * @generated from field: repeated folkmoot.v1.GroupFeature off = 260;
     */
    off: GroupFeature[];
    /**
     * by a moderator: members only read, leave and recall
     *
     * @generated from field: bool frozen = 420;
     */
    frozen: boolean;
    /**
     * timestamp of the latest Freeze
     *
     * @generated from field: fixed64 frozen_hlc = 421;
     */
    frozenHlc: bigint;
    /**
     * `watchable` and `members_send_values` exist from apply version 17 on.
     *
     * while the group is open, others read it without joining
     *
     * @generated from field: bool watchable = 500;
     */
    watchable: boolean;
    /**
     * as signals, also with more than 200 members
     *
     * @generated from field: bool members_send_values = 501;
     */
    membersSendValues: boolean;
    /**
     * from apply version 18 on
     *
     * @generated from field: folkmoot.v1.ExpiredMark expired = 540;
     */
    expired?: ExpiredMark | undefined;
    /**
     * The key by which the application addresses the group, from apply version 18 on. Empty: the group
     * has no key, or an earlier release created it and no request has named its key since.
     *
     * @generated from field: string key = 630;
     */
    key: string;
    /**
     * An application has deleted the group. It is also `dissolved`, and all its entries have expired.
     * From apply version 18 on.
     *
     * @generated from field: bool deleted = 631;
     */
    deleted: boolean;
    /**
     * the key of the row at which the removal of its members continues
     *
     * @generated from field: bytes next_removed = 632;
     */
    nextRemoved: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.GroupValue.
 * Use `create(GroupValueSchema)` to create a new message.
 */
export declare const GroupValueSchema: GenMessage<GroupValue>;
/**
 * The invitations into a group that may still be valid. The value with the higher `change` wins.
 *
 * @generated from message folkmoot.v1.InvitesValue
 */
export type InvitesValue = Message<"folkmoot.v1.InvitesValue"> & {
    /**
     * number of this change of the row
     *
     * @generated from field: uint64 change = 1;
     */
    change: bigint;
    /**
     * @generated from field: repeated folkmoot.v1.Invite invites = 2;
     */
    invites: Invite[];
};
/**
 * Describes the message folkmoot.v1.InvitesValue.
 * Use `create(InvitesValueSchema)` to create a new message.
 */
export declare const InvitesValueSchema: GenMessage<InvitesValue>;
/**
 * @generated from message folkmoot.v1.Invite
 */
export type Invite = Message<"folkmoot.v1.Invite"> & {
    /**
     * of a link, 16 bytes; empty: an invitation of one user
     *
     * @generated from field: bytes secret = 1;
     */
    secret: Uint8Array;
    /**
     * the invited user
     *
     * @generated from field: bytes user = 2;
     */
    user: Uint8Array;
    /**
     * the member who invited
     *
     * @generated from field: bytes by = 3;
     */
    by: Uint8Array;
    /**
     * milliseconds since 1970
     *
     * @generated from field: uint64 until_ms = 4;
     */
    untilMs: bigint;
    /**
     * how many users can join with the link; 0: any number
     *
     * @generated from field: uint32 uses = 5;
     */
    uses: number;
    /**
     * how many have joined, or asked to
     *
     * @generated from field: uint32 used = 6;
     */
    used: number;
    /**
     * an admin decides about each user who has the link
     *
     * @generated from field: bool approval = 7;
     */
    approval: boolean;
    /**
     * people without an account can create one with the link
     *
     * @generated from field: bool accounts = 8;
     */
    accounts: boolean;
    /**
     * applying sets it, from apply version 16 on
     *
     * @generated from field: uint64 made_ms = 240;
     */
    madeMs: bigint;
    /**
     * The kind and the expiry of the accounts that the link creates, as in PersonValue. From apply
     * version 16 on.
     *
     * @generated from field: string account_kind = 241;
     */
    accountKind: string;
    /**
     * @generated from field: uint64 account_until_ms = 242;
     */
    accountUntilMs: bigint;
};
/**
 * Describes the message folkmoot.v1.Invite.
 * Use `create(InviteSchema)` to create a new message.
 */
export declare const InviteSchema: GenMessage<Invite>;
/**
 * The webhooks and bots of a group, which post without being members. The value with the higher
 * `change` wins.
 *
 * @generated from message folkmoot.v1.BotsValue
 */
export type BotsValue = Message<"folkmoot.v1.BotsValue"> & {
    /**
     * number of this change of the row
     *
     * @generated from field: uint64 change = 1;
     */
    change: bigint;
    /**
     * @generated from field: repeated folkmoot.v1.IncomingWebhook webhooks = 2;
     */
    webhooks: IncomingWebhook[];
    /**
     * the names of the bots whose commands the members can use
     *
     * @generated from field: repeated string bots = 3;
     */
    bots: string[];
};
/**
 * Describes the message folkmoot.v1.BotsValue.
 * Use `create(BotsValueSchema)` to create a new message.
 */
export declare const BotsValueSchema: GenMessage<BotsValue>;
/**
 * A URL with which another system posts into the group.
 *
 * @generated from message folkmoot.v1.IncomingWebhook
 */
export type IncomingWebhook = Message<"folkmoot.v1.IncomingWebhook"> & {
    /**
     * hash of the secret in the URL
     *
     * @generated from field: bytes hash = 1;
     */
    hash: Uint8Array;
    /**
     * under which its messages appear
     *
     * @generated from field: string name = 2;
     */
    name: string;
    /**
     * the admin who created it; empty: an application
     *
     * @generated from field: bytes by = 3;
     */
    by: Uint8Array;
    /**
     * milliseconds since 1970
     *
     * @generated from field: uint64 created_ms = 4;
     */
    createdMs: bigint;
    /**
     * `key` is the name of the API key that created the webhook, and `key_creator` the person who
     * created that key, if any. From apply version 18 on.
     *
     * @generated from field: string key = 5;
     */
    key: string;
    /**
     * @generated from field: bytes key_creator = 6;
     */
    keyCreator: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.IncomingWebhook.
 * Use `create(IncomingWebhookSchema)` to create a new message.
 */
export declare const IncomingWebhookSchema: GenMessage<IncomingWebhook>;
/**
 * A user who asked to join. The value with the higher (seq, quiet) wins.
 *
 * @generated from message folkmoot.v1.ApplicantValue
 */
export type ApplicantValue = Message<"folkmoot.v1.ApplicantValue"> & {
    /**
     * @generated from field: uint64 seq = 1;
     */
    seq: bigint;
    /**
     * like MemberAuthority.quiet
     *
     * @generated from field: uint64 quiet = 2;
     */
    quiet: bigint;
    /**
     * no admin has answered yet
     *
     * @generated from field: bool waits = 3;
     */
    waits: boolean;
    /**
     * @generated from field: string name = 4;
     */
    name: string;
    /**
     * @generated from field: string reason = 5;
     */
    reason: string;
    /**
     * milliseconds since 1970
     *
     * @generated from field: uint64 asked_ms = 6;
     */
    askedMs: bigint;
    /**
     * Those of the link with which the user has asked. From apply version 18 on.
     *
     * @generated from field: string account_kind = 670;
     */
    accountKind: string;
    /**
     * @generated from field: uint64 account_until_ms = 671;
     */
    accountUntilMs: bigint;
};
/**
 * Describes the message folkmoot.v1.ApplicantValue.
 * Use `create(ApplicantValueSchema)` to create a new message.
 */
export declare const ApplicantValueSchema: GenMessage<ApplicantValue>;
/**
 * @generated from message folkmoot.v1.ListedValue
 */
export type ListedValue = Message<"folkmoot.v1.ListedValue"> & {
    /**
     * @generated from field: uint64 source_seq = 1;
     */
    sourceSeq: bigint;
    /**
     * @generated from field: bool listed = 2;
     */
    listed: boolean;
    /**
     * @generated from field: string name = 3;
     */
    name: string;
    /**
     * like MemberAuthority.quiet
     *
     * @generated from field: uint64 source_quiet = 4;
     */
    sourceQuiet: bigint;
    /**
     * The `source_seq` of the join; 0: unknown. From apply version 16 on.
     *
     * @generated from field: uint64 joined_seq = 260;
     */
    joinedSeq: bigint;
    /**
     * the other member, if the group was a conversation of two at `source_seq`
     *
     * @generated from field: bytes peer = 620;
     */
    peer: Uint8Array;
    /**
     * the user is known to have a nick there, so their first name need not follow
     *
     * @generated from field: bool has_nick = 641;
     */
    hasNick: boolean;
};
/**
 * Describes the message folkmoot.v1.ListedValue.
 * Use `create(ListedValueSchema)` to create a new message.
 */
export declare const ListedValueSchema: GenMessage<ListedValue>;
/**
 * A group that the user of this self group has left. It outlasts the tombstones, so that the export
 * of the user finds the group. The value with the higher `left_ms` wins.
 *
 * @generated from message folkmoot.v1.DepartureValue
 */
export type DepartureValue = Message<"folkmoot.v1.DepartureValue"> & {
    /**
     * milliseconds since 1970
     *
     * @generated from field: uint64 left_ms = 1;
     */
    leftMs: bigint;
    /**
     * of the group at that time
     *
     * @generated from field: string name = 2;
     */
    name: string;
};
/**
 * Describes the message folkmoot.v1.DepartureValue.
 * Use `create(DepartureValueSchema)` to create a new message.
 */
export declare const DepartureValueSchema: GenMessage<DepartureValue>;
/**
 * What other users see of a user. Stored in the user's self group. The value with the higher (hlc,
 * node) wins.
 *
 * @generated from message folkmoot.v1.PersonValue
 */
export type PersonValue = Message<"folkmoot.v1.PersonValue"> & {
    /**
     * timestamp of the edge
     *
     * @generated from field: fixed64 hlc = 1;
     */
    hlc: bigint;
    /**
     * @generated from field: uint32 node = 2;
     */
    node: number;
    /**
     * @generated from field: string name = 3;
     */
    name: string;
    /**
     * the user chose the name; otherwise a token of the user contained it
     *
     * @generated from field: bool chosen = 4;
     */
    chosen: boolean;
    /**
     * other users cannot find this user by its id in the application
     *
     * @generated from field: bool unlisted = 5;
     */
    unlisted: boolean;
    /**
     * only friends may write to this user and add it to groups
     *
     * @generated from field: bool friends_only = 6;
     */
    friendsOnly: boolean;
    /**
     * Only SetAccess changes `disabled`, `signed_out_ms` and `sub`.
     *
     * nodes refuse the tokens of this user
     *
     * @generated from field: bool disabled = 7;
     */
    disabled: boolean;
    /**
     * nodes refuse tokens from before this time, in milliseconds since 1970
     *
     * @generated from field: uint64 signed_out_ms = 8;
     */
    signedOutMs: bigint;
    /**
     * the id of the user in the application; other users never see it
     *
     * @generated from field: string sub = 9;
     */
    sub: string;
    /**
     * Only SetDetails changes the fields from `picture` to `data_hlc`. Each timestamp is that of the
     * latest change of its field.
     *
     * object id of a file in the self group; empty: none
     *
     * @generated from field: bytes picture = 10;
     */
    picture: Uint8Array;
    /**
     * @generated from field: fixed64 picture_hlc = 11;
     */
    pictureHlc: bigint;
    /**
     * @generated from field: string status = 12;
     */
    status: string;
    /**
     * @generated from field: fixed64 status_hlc = 13;
     */
    statusHlc: bigint;
    /**
     * as in UpdateDetails
     *
     * @generated from field: bool hides_receipts = 150;
     */
    hidesReceipts: boolean;
    /**
     * @generated from field: fixed64 receipts_hlc = 151;
     */
    receiptsHlc: bigint;
    /**
     * of the application: a JSON object of at most 1 KiB; empty: none
     *
     * @generated from field: string data = 14;
     */
    data: string;
    /**
     * @generated from field: fixed64 data_hlc = 15;
     */
    dataHlc: bigint;
    /**
     * When SetAccess last disabled or enabled the user; from apply version 16 on. Whatever was
     * granted to the user before this time is no longer valid.
     *
     * @generated from field: uint64 disabled_ms = 240;
     */
    disabledMs: bigint;
    /**
     * Only SetKind changes `kind`, `until_ms` and `kind_hlc`.
     *
     * decides what the user may do; empty: the default kind
     *
     * @generated from field: string kind = 260;
     */
    kind: string;
    /**
     * nodes refuse the user from then on, in milliseconds since 1970; 0: never
     *
     * @generated from field: uint64 until_ms = 261;
     */
    untilMs: bigint;
    /**
     * @generated from field: fixed64 kind_hlc = 262;
     */
    kindHlc: bigint;
    /**
     * Only SetQuietTime changes `quiet_time` and `quiet_hlc`.
     *
     * @generated from field: folkmoot.v1.QuietTime quiet_time = 241;
     */
    quietTime?: QuietTime | undefined;
    /**
     * @generated from field: fixed64 quiet_hlc = 242;
     */
    quietHlc: bigint;
    /**
     * when EraseUser disabled the user for ever; 0: never
     *
     * @generated from field: uint64 erased_ms = 440;
     */
    erasedMs: bigint;
    /**
     * The last names before `name`, oldest first, by which a join with an outdated name is
     * recognized. This field and `renamed_ms` exist from apply version 18 on.
     *
     * @generated from field: repeated string former_names = 640;
     */
    formerNames: string[];
    /**
     * when a name was last replaced, in milliseconds since 1970; 0: never
     *
     * @generated from field: uint64 renamed_ms = 641;
     */
    renamedMs: bigint;
};
/**
 * Describes the message folkmoot.v1.PersonValue.
 * Use `create(PersonValueSchema)` to create a new message.
 */
export declare const PersonValueSchema: GenMessage<PersonValue>;
/**
 * When a user wants no notifications.
 *
 * @generated from message folkmoot.v1.QuietTime
 */
export type QuietTime = Message<"folkmoot.v1.QuietTime"> & {
    /**
     * The daily quiet time, in minutes since midnight: 0 to 1,439. `to_minute` is exclusive, and lies
     * on the next day if it is lower than `from_minute`. If both are equal, there is no daily quiet
     * time.
     *
     * @generated from field: uint32 from_minute = 1;
     */
    fromMinute: number;
    /**
     * @generated from field: uint32 to_minute = 2;
     */
    toMinute: number;
    /**
     * of the IANA database, such as "Europe/Berlin"
     *
     * @generated from field: string zone = 3;
     */
    zone: string;
    /**
     * counts if nodes do not know `zone`; positive in the east
     *
     * @generated from field: sint32 utc_offset_minutes = 4;
     */
    utcOffsetMinutes: number;
    /**
     * also until this time, in milliseconds since 1970
     *
     * @generated from field: uint64 until_ms = 5;
     */
    untilMs: bigint;
};
/**
 * Describes the message folkmoot.v1.QuietTime.
 * Use `create(QuietTimeSchema)` to create a new message.
 */
export declare const QuietTimeSchema: GenMessage<QuietTime>;
/**
 * A user's private state about a group, such as a draft. Stored in the user's self group.
 *
 * @generated from message folkmoot.v1.OwnValue
 */
export type OwnValue = Message<"folkmoot.v1.OwnValue"> & {
    /**
     * timestamp of the home at the latest change
     *
     * @generated from field: fixed64 changed = 1;
     */
    changed: bigint;
    /**
     * what the user has written and not sent
     *
     * @generated from field: string draft = 2;
     */
    draft: string;
    /**
     * `changed` at the latest change of the draft
     *
     * @generated from field: fixed64 drafted = 3;
     */
    drafted: bigint;
    /**
     * in order, and without overlaps
     *
     * @generated from field: repeated folkmoot.v1.HiddenRange hidden = 4;
     */
    hidden: HiddenRange[];
    /**
     * the oldest one first
     *
     * @generated from field: repeated folkmoot.v1.PrivateNotice notices = 5;
     */
    notices: PrivateNotice[];
    /**
     * the user wants no notifications until then, in milliseconds since 1970
     *
     * @generated from field: uint64 muted_until_ms = 6;
     */
    mutedUntilMs: bigint;
    /**
     * timestamp of the edge that received this setting
     *
     * @generated from field: fixed64 muted_hlc = 7;
     */
    mutedHlc: bigint;
    /**
     * the folder in which the user keeps the group; empty: none
     *
     * @generated from field: string folder = 170;
     */
    folder: string;
    /**
     * the user wants to come back to the group
     *
     * @generated from field: bool marked_unread = 171;
     */
    markedUnread: boolean;
    /**
     * with `marked_unread`: the seq to come back to; 0: none
     *
     * @generated from field: uint64 unread_from = 240;
     */
    unreadFrom: bigint;
    /**
     * until the user dismisses it, asks again or joins
     *
     * @generated from field: folkmoot.v1.JoinRefusal join_refusal = 670;
     */
    joinRefusal?: JoinRefusal | undefined;
};
/**
 * Describes the message folkmoot.v1.OwnValue.
 * Use `create(OwnValueSchema)` to create a new message.
 */
export declare const OwnValueSchema: GenMessage<OwnValue>;
/**
 * Entries that a user has deleted for themselves.
 *
 * @generated from message folkmoot.v1.HiddenRange
 */
export type HiddenRange = Message<"folkmoot.v1.HiddenRange"> & {
    /**
     * seq of the first one
     *
     * @generated from field: uint64 from = 1;
     */
    from: bigint;
    /**
     * number of hidden entries directly after it
     *
     * @generated from field: uint64 more = 2;
     */
    more: bigint;
    /**
     * EntryHeader.count of the entry before them
     *
     * @generated from field: uint64 before = 3;
     */
    before: bigint;
    /**
     * how many of them count as unread
     *
     * @generated from field: uint64 counted = 4;
     */
    counted: bigint;
};
/**
 * Describes the message folkmoot.v1.HiddenRange.
 * Use `create(HiddenRangeSchema)` to create a new message.
 */
export declare const HiddenRangeSchema: GenMessage<HiddenRange>;
/**
 * A line in a group that only one member sees.
 *
 * @generated from message folkmoot.v1.PrivateNotice
 */
export type PrivateNotice = Message<"folkmoot.v1.PrivateNotice"> & {
    /**
     * 16 bytes
     *
     * @generated from field: bytes id = 1;
     */
    id: Uint8Array;
    /**
     * an admin; empty: the system
     *
     * @generated from field: bytes sender = 2;
     */
    sender: Uint8Array;
    /**
     * @generated from field: string text = 3;
     */
    text: string;
    /**
     * seq of the entry after which it belongs
     *
     * @generated from field: uint64 behind = 4;
     */
    behind: bigint;
    /**
     * milliseconds since 1970
     *
     * @generated from field: uint64 at_ms = 5;
     */
    atMs: bigint;
    /**
     * nobody sees it from then on
     *
     * @generated from field: uint64 until_ms = 6;
     */
    untilMs: bigint;
    /**
     * the bot that sent it, instead of an admin
     *
     * @generated from field: string bot = 7;
     */
    bot: string;
    /**
     * only in notices of the moderators, which belong to the user's self group
     *
     * @generated from field: folkmoot.v1.CaseNotice about = 400;
     */
    about?: CaseNotice | undefined;
};
/**
 * Describes the message folkmoot.v1.PrivateNotice.
 * Use `create(PrivateNoticeSchema)` to create a new message.
 */
export declare const PrivateNoticeSchema: GenMessage<PrivateNotice>;
/**
 * The reactions to a message: how many members reacted with each emoji. The value with the
 * higher `change` wins.
 *
 * @generated from message folkmoot.v1.ReactionsValue
 */
export type ReactionsValue = Message<"folkmoot.v1.ReactionsValue"> & {
    /**
     * number of this change of the row
     *
     * @generated from field: uint64 change = 1;
     */
    change: bigint;
    /**
     * in the order of their first use
     *
     * @generated from field: repeated folkmoot.v1.ReactionCount counts = 2;
     */
    counts: ReactionCount[];
    /**
     * the message was recalled
     *
     * @generated from field: bool closed = 3;
     */
    closed: boolean;
    /**
     * only of a message with a poll
     *
     * @generated from field: folkmoot.v1.PollValue poll = 4;
     */
    poll?: PollValue | undefined;
    /**
     * only of a message with a red packet
     *
     * @generated from field: folkmoot.v1.PacketValue packet = 5;
     */
    packet?: PacketValue | undefined;
    /**
     * the latest edit without `based_on`; from apply version 16 on
     *
     * @generated from field: uint64 replaced_by = 260;
     */
    replacedBy: bigint;
    /**
     * only of a message that has begun a call; from apply version 16 on
     *
     * @generated from field: folkmoot.v1.CallValue call = 190;
     */
    call?: CallValue | undefined;
};
/**
 * Describes the message folkmoot.v1.ReactionsValue.
 * Use `create(ReactionsValueSchema)` to create a new message.
 */
export declare const ReactionsValueSchema: GenMessage<ReactionsValue>;
/**
 * What the members have taken out of a red packet.
 *
 * @generated from message folkmoot.v1.PacketValue
 */
export type PacketValue = Message<"folkmoot.v1.PacketValue"> & {
    /**
     * @generated from field: folkmoot.v1.PacketRules rules = 1;
     */
    rules?: PacketRules | undefined;
    /**
     * @generated from field: folkmoot.v1.PacketState state = 2;
     */
    state: PacketState;
    /**
     * the number of shares
     *
     * @generated from field: uint32 taken = 3;
     */
    taken: number;
    /**
     * @generated from field: uint64 taken_cents = 4;
     */
    takenCents: bigint;
    /**
     * to the sender
     *
     * @generated from field: uint64 returned_cents = 5;
     */
    returnedCents: bigint;
};
/**
 * Describes the message folkmoot.v1.PacketValue.
 * Use `create(PacketValueSchema)` to create a new message.
 */
export declare const PacketValueSchema: GenMessage<PacketValue>;
/**
 * The votes in a poll.
 *
 * @generated from message folkmoot.v1.PollValue
 */
export type PollValue = Message<"folkmoot.v1.PollValue"> & {
    /**
     * @generated from field: folkmoot.v1.PollRules rules = 1;
     */
    rules?: PollRules | undefined;
    /**
     * for each option
     *
     * @generated from field: repeated uint64 votes = 2;
     */
    votes: bigint[];
    /**
     * @generated from field: uint64 voters = 3;
     */
    voters: bigint;
    /**
     * by its author or an admin, before `closes_at_ms`
     *
     * @generated from field: bool closed = 4;
     */
    closed: boolean;
};
/**
 * Describes the message folkmoot.v1.PollValue.
 * Use `create(PollValueSchema)` to create a new message.
 */
export declare const PollValueSchema: GenMessage<PollValue>;
/**
 * The share of a member in a red packet.
 *
 * @generated from message folkmoot.v1.Taken
 */
export type Taken = Message<"folkmoot.v1.Taken"> & {
    /**
     * 0: the member came too late
     *
     * @generated from field: uint64 cents = 1;
     */
    cents: bigint;
    /**
     * @generated from field: folkmoot.v1.PacketValue packet = 2;
     */
    packet?: PacketValue | undefined;
};
/**
 * Describes the message folkmoot.v1.Taken.
 * Use `create(TakenSchema)` to create a new message.
 */
export declare const TakenSchema: GenMessage<Taken>;
/**
 * @generated from message folkmoot.v1.ReactionCount
 */
export type ReactionCount = Message<"folkmoot.v1.ReactionCount"> & {
    /**
     * @generated from field: string emoji = 1;
     */
    emoji: string;
    /**
     * @generated from field: uint64 count = 2;
     */
    count: bigint;
};
/**
 * Describes the message folkmoot.v1.ReactionCount.
 * Use `create(ReactionCountSchema)` to create a new message.
 */
export declare const ReactionCountSchema: GenMessage<ReactionCount>;
/**
 * The reactions of one member to a message, and the member's vote or share of a red packet. The
 * value with the higher `change` wins.
 *
 * @generated from message folkmoot.v1.ReactionValue
 */
export type ReactionValue = Message<"folkmoot.v1.ReactionValue"> & {
    /**
     * number of this change of the row
     *
     * @generated from field: uint64 change = 1;
     */
    change: bigint;
    /**
     * @generated from field: repeated folkmoot.v1.Reaction reactions = 2;
     */
    reactions: Reaction[];
    /**
     * the chosen options of the poll, in order
     *
     * @generated from field: repeated uint32 choices = 3;
     */
    choices: number[];
    /**
     * timestamp of the edge that received this vote
     *
     * @generated from field: fixed64 voted_hlc = 4;
     */
    votedHlc: bigint;
    /**
     * the member's share of the red packet; 0: none
     *
     * @generated from field: uint64 share_cents = 5;
     */
    shareCents: bigint;
    /**
     * when the member took it, in milliseconds since 1970
     *
     * @generated from field: uint64 share_at_ms = 6;
     */
    shareAtMs: bigint;
    /**
     * the member's response to a call; from apply version 16 on
     *
     * @generated from field: folkmoot.v1.RingAnswer ring_answer = 190;
     */
    ringAnswer: RingAnswer;
    /**
     * the device that answered the call first; from apply version 16 on
     *
     * @generated from field: fixed64 ring_device = 191;
     */
    ringDevice: bigint;
};
/**
 * Describes the message folkmoot.v1.ReactionValue.
 * Use `create(ReactionValueSchema)` to create a new message.
 */
export declare const ReactionValueSchema: GenMessage<ReactionValue>;
/**
 * @generated from message folkmoot.v1.Reaction
 */
export type Reaction = Message<"folkmoot.v1.Reaction"> & {
    /**
     * @generated from field: string emoji = 1;
     */
    emoji: string;
    /**
     * timestamp of the edge that received this reaction or its removal
     *
     * @generated from field: fixed64 hlc = 2;
     */
    hlc: bigint;
    /**
     * @generated from field: bool removed = 3;
     */
    removed: boolean;
};
/**
 * Describes the message folkmoot.v1.Reaction.
 * Use `create(ReactionSchema)` to create a new message.
 */
export declare const ReactionSchema: GenMessage<Reaction>;
/**
 * A row: a small CRDT value with a key in a group. Rows merge by the rules of their kind,
 * so a node can have any subset of the rows.
 *
 * @generated from message folkmoot.v1.Row
 */
export type Row = Message<"folkmoot.v1.Row"> & {
    /**
     * kind of the row (1 byte), followed by an id for kinds with several rows
     *
     * @generated from field: bytes key = 1;
     */
    key: Uint8Array;
    /**
     * @generated from oneof folkmoot.v1.Row.value
     */
    value: {
        /**
         * @generated from field: folkmoot.v1.GroupValue group = 2;
         */
        value: GroupValue;
        case: "group";
    } | {
        /**
         * @generated from field: folkmoot.v1.MemberValue member = 3;
         */
        value: MemberValue;
        case: "member";
    } | {
        /**
         * @generated from field: folkmoot.v1.CursorValue cursor = 4;
         */
        value: CursorValue;
        case: "cursor";
    } | {
        /**
         * @generated from field: folkmoot.v1.DeliveredValue delivered = 150;
         */
        value: DeliveredValue;
        case: "delivered";
    } | {
        /**
         * saved automerge document
         *
         * @generated from field: bytes profile = 5;
         */
        value: Uint8Array;
        case: "profile";
    } | {
        /**
         * @generated from field: folkmoot.v1.ListedValue listed = 6;
         */
        value: ListedValue;
        case: "listed";
    } | {
        /**
         * @generated from field: folkmoot.v1.DepartureValue departure = 140;
         */
        value: DepartureValue;
        case: "departure";
    } | {
        /**
         * @generated from field: folkmoot.v1.PairValue pair = 620;
         */
        value: PairValue;
        case: "pair";
    } | {
        /**
         * @generated from field: folkmoot.v1.PersonValue person = 7;
         */
        value: PersonValue;
        case: "person";
    } | {
        /**
         * @generated from field: folkmoot.v1.ContactValue contact = 8;
         */
        value: ContactValue;
        case: "contact";
    } | {
        /**
         * @generated from field: folkmoot.v1.OwnValue own = 9;
         */
        value: OwnValue;
        case: "own";
    } | {
        /**
         * @generated from field: folkmoot.v1.ReactionsValue reactions = 10;
         */
        value: ReactionsValue;
        case: "reactions";
    } | {
        /**
         * @generated from field: folkmoot.v1.ReactionValue reaction = 11;
         */
        value: ReactionValue;
        case: "reaction";
    } | {
        /**
         * @generated from field: folkmoot.v1.TimerValue timer = 110;
         */
        value: TimerValue;
        case: "timer";
    } | {
        /**
         * @generated from field: folkmoot.v1.LateImportValue late_import = 280;
         */
        value: LateImportValue;
        case: "lateImport";
    } | {
        /**
         * @generated from field: folkmoot.v1.SourceIdValue source_id = 650;
         */
        value: SourceIdValue;
        case: "sourceId";
    } | {
        /**
         * @generated from field: folkmoot.v1.SentFileValue sent_file = 405;
         */
        value: SentFileValue;
        case: "sentFile";
    } | {
        /**
         * @generated from field: folkmoot.v1.AccountValue account = 12;
         */
        value: AccountValue;
        case: "account";
    } | {
        /**
         * @generated from field: folkmoot.v1.PaymentValue payment = 13;
         */
        value: PaymentValue;
        case: "payment";
    } | {
        /**
         * @generated from field: folkmoot.v1.InvitesValue invites = 14;
         */
        value: InvitesValue;
        case: "invites";
    } | {
        /**
         * @generated from field: folkmoot.v1.ApplicantValue applicant = 15;
         */
        value: ApplicantValue;
        case: "applicant";
    } | {
        /**
         * @generated from field: folkmoot.v1.PushValue push = 16;
         */
        value: PushValue;
        case: "push";
    } | {
        /**
         * @generated from field: folkmoot.v1.BotsValue bots = 17;
         */
        value: BotsValue;
        case: "bots";
    } | {
        /**
         * @generated from field: folkmoot.v1.NoteValue note = 160;
         */
        value: NoteValue;
        case: "note";
    } | {
        /**
         * @generated from field: folkmoot.v1.StickersValue stickers = 161;
         */
        value: StickersValue;
        case: "stickers";
    } | {
        /**
         * @generated from field: folkmoot.v1.ScheduledValue scheduled = 162;
         */
        value: ScheduledValue;
        case: "scheduled";
    } | {
        /**
         * @generated from field: folkmoot.v1.NoteVersionsValue note_versions = 163;
         */
        value: NoteVersionsValue;
        case: "noteVersions";
    } | {
        /**
         * @generated from field: folkmoot.v1.CredentialsValue credentials = 18;
         */
        value: CredentialsValue;
        case: "credentials";
    } | {
        /**
         * @generated from field: folkmoot.v1.SessionsValue sessions = 19;
         */
        value: SessionsValue;
        case: "sessions";
    } | {
        /**
         * @generated from field: folkmoot.v1.FollowedValue followed = 240;
         */
        value: FollowedValue;
        case: "followed";
    } | {
        /**
         * @generated from field: folkmoot.v1.FollowersValue followers = 241;
         */
        value: FollowersValue;
        case: "followers";
    } | {
        /**
         * @generated from field: folkmoot.v1.MentionsOfAllValue mentions_of_all = 760;
         */
        value: MentionsOfAllValue;
        case: "mentionsOfAll";
    } | {
        /**
         * @generated from field: folkmoot.v1.CaseValue case = 400;
         */
        value: CaseValue;
        case: "case";
    } | {
        /**
         * @generated from field: folkmoot.v1.CasePlaceValue case_place = 401;
         */
        value: CasePlaceValue;
        case: "casePlace";
    } | {
        /**
         * @generated from field: folkmoot.v1.AuthorCasesValue author_cases = 402;
         */
        value: AuthorCasesValue;
        case: "authorCases";
    } | {
        /**
         * @generated from field: folkmoot.v1.CaseCountValue case_count = 403;
         */
        value: CaseCountValue;
        case: "caseCount";
    } | {
        /**
         * @generated from field: folkmoot.v1.AwaitedFileValue awaited_file = 404;
         */
        value: AwaitedFileValue;
        case: "awaitedFile";
    } | {
        /**
         * @generated from field: folkmoot.v1.SweepValue sweep = 440;
         */
        value: SweepValue;
        case: "sweep";
    } | {
        /**
         * @generated from field: folkmoot.v1.ForgottenValue forgotten = 441;
         */
        value: ForgottenValue;
        case: "forgotten";
    } | {
        /**
         * @generated from field: folkmoot.v1.TraceValue trace = 442;
         */
        value: TraceValue;
        case: "trace";
    } | {
        /**
         * @generated from field: folkmoot.v1.GroupKeysValue group_keys = 180;
         */
        value: GroupKeysValue;
        case: "groupKeys";
    } | {
        /**
         * @generated from field: folkmoot.v1.KeyCopiesValue key_copies = 181;
         */
        value: KeyCopiesValue;
        case: "keyCopies";
    } | {
        /**
         * @generated from field: folkmoot.v1.DevicesValue devices = 182;
         */
        value: DevicesValue;
        case: "devices";
    } | {
        /**
         * @generated from field: folkmoot.v1.OwnKeysValue own_keys = 183;
         */
        value: OwnKeysValue;
        case: "ownKeys";
    } | {
        /**
         * @generated from field: folkmoot.v1.KeyTreeValue key_tree = 184;
         */
        value: KeyTreeValue;
        case: "keyTree";
    } | {
        /**
         * @generated from field: folkmoot.v1.PartValue part = 220;
         */
        value: PartValue;
        case: "part";
    } | {
        /**
         * @generated from field: folkmoot.v1.LinksValue links = 221;
         */
        value: LinksValue;
        case: "links";
    } | {
        /**
         * @generated from field: folkmoot.v1.StalePartValue stale_part = 222;
         */
        value: StalePartValue;
        case: "stalePart";
    } | {
        case: undefined;
        value?: undefined;
    };
};
/**
 * Describes the message folkmoot.v1.Row.
 * Use `create(RowSchema)` to create a new message.
 */
export declare const RowSchema: GenMessage<Row>;
/**
 * A tombstone that was collected, after all voters had it: a member left, or a group was
 * removed from a list.
 *
 * @generated from message folkmoot.v1.Tombstone
 */
export type Tombstone = Message<"folkmoot.v1.Tombstone"> & {
    /**
     * @generated from field: bytes key = 1;
     */
    key: Uint8Array;
    /**
     * The row's seq: that of the entry that wrote the row, or the position of a cursor. A value with
     * the same key and a greater (seq, quiet) is newer, and is kept.
     *
     * @generated from field: uint64 seq = 2;
     */
    seq: bigint;
    /**
     * like MemberAuthority.quiet
     *
     * @generated from field: uint64 quiet = 3;
     */
    quiet: bigint;
};
/**
 * Describes the message folkmoot.v1.Tombstone.
 * Use `create(TombstoneSchema)` to create a new message.
 */
export declare const TombstoneSchema: GenMessage<Tombstone>;
/**
 * @generated from enum folkmoot.v1.Kind
 */
export declare enum Kind {
    /**
     * @generated from enum value: KIND_UNSPECIFIED = 0;
     */
    UNSPECIFIED = 0,
    /**
     * body: Content
     *
     * @generated from enum value: KIND_MESSAGE = 1;
     */
    MESSAGE = 1,
    /**
     * body: Content ("/me waves")
     *
     * @generated from enum value: KIND_ACTION = 2;
     */
    ACTION = 2,
    /**
     * the subject joins; body: JoinBody
     *
     * @generated from enum value: KIND_JOIN = 3;
     */
    JOIN = 3,
    /**
     * the subject leaves (sender == subject) or is removed
     *
     * @generated from enum value: KIND_LEAVE = 4;
     */
    LEAVE = 4,
    /**
     * the subject has a new nick; body: RenameBody
     *
     * @generated from enum value: KIND_RENAME = 5;
     */
    RENAME = 5,
    /**
     * body: Content; from the system or a bridge
     *
     * @generated from enum value: KIND_NOTICE = 6;
     */
    NOTICE = 6,
    /**
     * first entry of a group; body: CreateBody
     *
     * @generated from enum value: KIND_CREATE = 7;
     */
    CREATE = 7,
    /**
     * the subject gets a role; body: RoleBody
     *
     * @generated from enum value: KIND_ROLE = 8;
     */
    ROLE = 8,
    /**
     * the subject may not post until a given time; body: MuteBody
     *
     * @generated from enum value: KIND_MUTE = 9;
     */
    MUTE = 9,
    /**
     * the subject is removed and may not return; body: BanBody
     *
     * @generated from enum value: KIND_BAN = 10;
     */
    BAN = 10,
    /**
     * @generated from enum value: KIND_UNBAN = 11;
     */
    UNBAN = 11,
    /**
     * new name, topic or other settings of the group; body: ProfileBody or GroupDataBody
     *
     * @generated from enum value: KIND_PROFILE = 12;
     */
    PROFILE = 12,
    /**
     * new content of the target; body: Content
     *
     * @generated from enum value: KIND_EDIT = 13;
     */
    EDIT = 13,
    /**
     * the target is recalled
     *
     * @generated from enum value: KIND_RECALL = 14;
     */
    RECALL = 14,
    /**
     * last entry of a group
     *
     * @generated from enum value: KIND_DISSOLVE = 15;
     */
    DISSOLVE = 15,
    /**
     * only in private groups of users: a group was added to or removed from the user's list; body: ListedBody
     *
     * @generated from enum value: KIND_LISTED = 16;
     */
    LISTED = 16,
    /**
     * sets the minimum time between two messages of one member; body: SlowBody
     *
     * @generated from enum value: KIND_SLOW = 17;
     */
    SLOW = 17,
    /**
     * makes the next key of an encrypted conversation; body: RekeyBody
     *
     * @generated from enum value: KIND_REKEY = 20;
     */
    REKEY = 20
}
/**
 * Describes the enum folkmoot.v1.Kind.
 */
export declare const KindSchema: GenEnum<Kind>;
/**
 * @generated from enum folkmoot.v1.Cipher
 */
export declare enum Cipher {
    /**
     * @generated from enum value: CIPHER_NONE = 0;
     */
    NONE = 0,
    /**
     * nodes cannot read the body; in encrypted conversations it is an EncryptedBody
     *
     * @generated from enum value: CIPHER_MLS = 1;
     */
    MLS = 1
}
/**
 * Describes the enum folkmoot.v1.Cipher.
 */
export declare const CipherSchema: GenEnum<Cipher>;
/**
 * @generated from enum folkmoot.v1.GroupKind
 */
export declare enum GroupKind {
    /**
     * @generated from enum value: GROUP_KIND_UNSPECIFIED = 0;
     */
    UNSPECIFIED = 0,
    /**
     * @generated from enum value: GROUP_KIND_GROUP = 1;
     */
    GROUP = 1,
    /**
     * @generated from enum value: GROUP_KIND_DIRECT = 2;
     */
    DIRECT = 2,
    /**
     * @generated from enum value: GROUP_KIND_SELF = 3;
     */
    SELF = 3
}
/**
 * Describes the enum folkmoot.v1.GroupKind.
 */
export declare const GroupKindSchema: GenEnum<GroupKind>;
/**
 * @generated from enum folkmoot.v1.MemberStatus
 */
export declare enum MemberStatus {
    /**
     * @generated from enum value: MEMBER_STATUS_NONE = 0;
     */
    NONE = 0,
    /**
     * @generated from enum value: MEMBER_STATUS_MEMBER = 1;
     */
    MEMBER = 1,
    /**
     * @generated from enum value: MEMBER_STATUS_LEFT = 2;
     */
    LEFT = 2,
    /**
     * @generated from enum value: MEMBER_STATUS_BANNED = 3;
     */
    BANNED = 3
}
/**
 * Describes the enum folkmoot.v1.MemberStatus.
 */
export declare const MemberStatusSchema: GenEnum<MemberStatus>;
/**
 * @generated from enum folkmoot.v1.Role
 */
export declare enum Role {
    /**
     * @generated from enum value: ROLE_NONE = 0;
     */
    NONE = 0,
    /**
     * @generated from enum value: ROLE_READ_ONLY = 1;
     */
    READ_ONLY = 1,
    /**
     * @generated from enum value: ROLE_MEMBER = 2;
     */
    MEMBER = 2,
    /**
     * @generated from enum value: ROLE_ADMIN = 3;
     */
    ADMIN = 3,
    /**
     * @generated from enum value: ROLE_OWNER = 4;
     */
    OWNER = 4
}
/**
 * Describes the enum folkmoot.v1.Role.
 */
export declare const RoleSchema: GenEnum<Role>;
/**
 * Which messages of a group notify the member.
 *
 * @generated from enum folkmoot.v1.NotifyAbout
 */
export declare enum NotifyAbout {
    /**
     * all in groups of up to 200 members, otherwise mentions
     *
     * @generated from enum value: NOTIFY_ABOUT_DEFAULT = 0;
     */
    DEFAULT = 0,
    /**
     * in groups of up to 2,000 members
     *
     * @generated from enum value: NOTIFY_ABOUT_ALL = 1;
     */
    ALL = 1,
    /**
     * messages that mention the member, by name or with all
     *
     * @generated from enum value: NOTIFY_ABOUT_MENTIONS = 2;
     */
    MENTIONS = 2,
    /**
     * @generated from enum value: NOTIFY_ABOUT_NOTHING = 3;
     */
    NOTHING = 3
}
/**
 * Describes the enum folkmoot.v1.NotifyAbout.
 */
export declare const NotifyAboutSchema: GenEnum<NotifyAbout>;
/**
 * @generated from enum folkmoot.v1.GroupFeature
 */
export declare enum GroupFeature {
    /**
     * @generated from enum value: GROUP_FEATURE_UNSPECIFIED = 0;
     */
    UNSPECIFIED = 0,
    /**
     * @generated from enum value: GROUP_FEATURE_POLLS = 1;
     */
    POLLS = 1,
    /**
     * @generated from enum value: GROUP_FEATURE_PACKETS = 2;
     */
    PACKETS = 2,
    /**
     * @generated from enum value: GROUP_FEATURE_NOTES = 3;
     */
    NOTES = 3,
    /**
     * @generated from enum value: GROUP_FEATURE_STICKERS = 4;
     */
    STICKERS = 4,
    /**
     * @generated from enum value: GROUP_FEATURE_TIMERS = 5;
     */
    TIMERS = 5,
    /**
     * @generated from enum value: GROUP_FEATURE_THREADS = 6;
     */
    THREADS = 6,
    /**
     * @generated from enum value: GROUP_FEATURE_SCHEDULING = 7;
     */
    SCHEDULING = 7,
    /**
     * @generated from enum value: GROUP_FEATURE_FILES = 8;
     */
    FILES = 8
}
/**
 * Describes the enum folkmoot.v1.GroupFeature.
 */
export declare const GroupFeatureSchema: GenEnum<GroupFeature>;
/**
 * @generated from enum folkmoot.v1.PacketState
 */
export declare enum PacketState {
    /**
     * the ledger has not confirmed the payment yet
     *
     * @generated from enum value: PACKET_STATE_WAITING = 0;
     */
    WAITING = 0,
    /**
     * @generated from enum value: PACKET_STATE_OPEN = 1;
     */
    OPEN = 1,
    /**
     * the sender gets the rest back
     *
     * @generated from enum value: PACKET_STATE_ENDED = 2;
     */
    ENDED = 2,
    /**
     * the ledger refused the payment
     *
     * @generated from enum value: PACKET_STATE_UNPAID = 3;
     */
    UNPAID = 3
}
/**
 * Describes the enum folkmoot.v1.PacketState.
 */
export declare const PacketStateSchema: GenEnum<PacketState>;
