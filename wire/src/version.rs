//! Versions and features, and their negotiation.

/// The versions of the client protocol that this build supports.
pub const CLIENT: Range = Range { min: 1, max: 1 };
/// The version of the node protocol.
pub const NODE: u32 = 1;
/// The highest apply version that this build supports. It determines the rules by which
/// all replicas apply commands.
pub const APPLY: u32 = 18;
/// The apply version of the last release. A cluster can be upgraded node by node only from this
/// version: a node refuses its first start beside an older one. An older shard only replays its log,
/// and is raised before it serves.
pub const APPLY_LAST_RELEASE: u32 = 17;
/// The lowest apply version of a released build. The log of every shard begins with its rules.
pub const APPLY_OLDEST: u32 = 12;
/// From this apply version on, the rules of the whole chat apply: reactions, polls, red packets,
/// contacts, invitations, notifications, events, applications and bots.
pub const APPLY_CHAT: u32 = 14;
/// From this apply version on, the limits of names and short texts count characters and not
/// bytes, and every emoji fits into a reaction.
pub const APPLY_CHARACTERS: u32 = 15;
/// From this apply version on, a recall deletes the reactions and votes of the members.
pub const APPLY_DELETES_REACTIONS: u32 = 15;
/// From this apply version on, a vote or a reaction that changes nothing still overrules older
/// attempts.
pub const APPLY_REPEATS_OVERRULE: u32 = 15;
/// From this apply version on, a token for push notifications has one owner.
pub const APPLY_PUSH_OWNERS: u32 = 15;
/// From this apply version on, a device can name a key, an app and Apple's service for development.
pub const APPLY_PUSH_KEYS: u32 = 15;
/// From this apply version on, the end of all sessions of a user also removes the user's devices.
pub const APPLY_SIGN_OUT_ENDS_PUSH: u32 = 15;
/// From this apply version on, an entry names the key or the webhook that wrote it.
pub const APPLY_NAMES_WRITERS: u32 = 15;
/// From this apply version on, an application cannot use one id for commands of two senders.
pub const APPLY_ONE_SENDER_PER_ID: u32 = 15;
/// From this apply version on, groups and users have data of the application, and users a picture
/// and a status.
pub const APPLY_APP_DATA: u32 = 15;
/// From this apply version on, groups note which messages have reached their members, and users can
/// hide what they read.
pub const APPLY_RECEIPTS: u32 = 15;
/// From this apply version on, the row of a user contains the user's id in the application.
pub const APPLY_SUBS: u32 = 15;
/// From this apply version on, groups can be imported, and users keep a list of the groups that they
/// have left.
pub const APPLY_IMPORTS: u32 = 15;
/// From this apply version on, a group counts its imported messages, and deletes them by their own
/// time.
pub const APPLY_LATE_IMPORTS: u32 = 16;
/// From this apply version on, the id of an entry's event contains its HLC.
pub const APPLY_EVENT_IDS: u32 = 16;
/// From this apply version on, webhooks end when their creator is no longer an admin.
pub const APPLY_ENDS_WEBHOOKS: u32 = 15;
/// From this apply version on, groups have periods, messages have timers, and leaders cut logs.
pub const APPLY_RETENTION: u32 = 15;
/// From this apply version on, groups have notes, stickers and scheduled messages.
pub const APPLY_NOTES: u32 = 15;
/// From this apply version on, the home keeps earlier versions of notes, and begins a generation for
/// a member from whom the group hides its history.
pub const APPLY_NOTE_VERSIONS: u32 = 16;
/// From this apply version on, one command replaces a scheduled message.
pub const APPLY_EDITS_SCHEDULED: u32 = 16;
/// From this apply version on, people can have accounts, and links can create them.
pub const APPLY_ACCOUNTS: u32 = 15;
/// From this apply version on, a ban can have an end.
pub const APPLY_BANS_END: u32 = 15;
/// From this apply version on, users keep groups in folders, and mark them as unread.
pub const APPLY_FOLDERS: u32 = 15;
/// From this apply version on, regions have records. Builds with it keep roles, and keys with
/// limits, in the meta shard.
pub const APPLY_RECORDS: u32 = 15;
/// From this apply version on, the console can demand a passkey.
pub const APPLY_ROLE_PASSKEY: u32 = 16;
/// From this apply version on, an operator can skip an event of a hook.
pub const APPLY_SKIPPED_EVENTS: u32 = 16;
/// From this apply version on, credentials record their maker and their time, and disabling a person
/// ends them for good.
pub const APPLY_CREDENTIALS: u32 = 16;
/// From this apply version on, the meta shard records which nodes have the key of the CA.
pub const APPLY_CA_HOLDERS: u32 = 16;
/// From this apply version on, accounts have identities at providers, sessions have refresh tokens,
/// and the meta shard keeps the realms of providers and the roles from their groups.
pub const APPLY_PROVIDER_PEOPLE: u32 = 16;
/// From this apply version on, answers count as mentions, and groups can count their threads apart.
pub const APPLY_THREADS: u32 = 16;
/// From this apply version on, users have a kind, an end and a quiet time, applications turn features
/// of groups off, and the meta shard keeps the team and the kinds.
pub const APPLY_TEAMS: u32 = 16;
/// The list of a user keeps the seq of each join.
pub const APPLY_JOINED_SEQ: u32 = 16;
/// An edit of only the text is refused if the rest of the message has changed meanwhile.
pub const APPLY_TEXT_EDITS: u32 = 16;
/// The id of a refused message gets that refusal again, also with other content.
pub const APPLY_REPEATS_REFUSALS: u32 = 16;
/// Reports, refusals by word lists and the check, frozen groups, sweeps, erasure and holds of people.
pub const APPLY_MODERATION: u32 = 16;
/// Encrypted conversations, and the devices and own keys of users.
pub const APPLY_ENCRYPTION: u32 = 16;
/// Voice and video calls.
pub const APPLY_CALLS: u32 = 16;
/// The meta shard keeps a configuration for all nodes.
pub const APPLY_SHARED_CONFIG: u32 = 16;
/// Nodes can be without votes, and temporary.
pub const APPLY_NO_VOTES: u32 = 16;
/// Old entries move into a bucket.
pub const APPLY_ARCHIVE: u32 = 16;
/// New dedup records hash their content with XXH3 instead of BLAKE3.
pub const APPLY_FAST_CONTENT_HASH: u32 = 16;
/// A move also brings the dedup records of deleted and archived entries.
pub const APPLY_MOVES_DEDUP: u32 = 16;
/// From this apply version on, operators can give up or replace what is lost, and access ends by
/// stricter rules.
pub const APPLY_RECOVERY: u32 = 17;
/// Watchable groups, groups with a key of the application, and streamed messages.
pub const APPLY_LIVE: u32 = 17;
/// Files have replicas, credentials depend on their creator, providers decide about their accounts,
/// and expired messages stay hidden.
pub const APPLY_SAFE_DEFAULTS: u32 = 18;
/// ALPN of native clients.
pub const ALPN_CLIENT: &[u8] = b"folkmoot/1";
/// ALPN of browsers, which use WebTransport over HTTP/3.
pub const ALPN_WEB: &[u8] = b"h3";
/// ALPN between nodes.
pub const ALPN_NODE: &[u8] = b"folkmoot-node/1";
/// ALPN of a joining node, which has no certificate yet.
pub const ALPN_JOIN: &[u8] = b"folkmoot-join/1";
/// Path of the WebSocket.
pub const WS_PATH: &str = "/v1/ws";
/// Path of WebTransport.
pub const WEB_TRANSPORT_PATH: &str = "/v1/wt";
/// Path of sessions over plain HTTP.
pub const HTTP_PATH: &str = "/v1/stream";
/// The features of this build that a peer can request.
pub const FEATURES: &[&str] = &[
    "rows",
    "bumps",
    "tentative",
    STREAMS,
    EDGES,
    CHAT,
    BUMP_LISTS,
    DEFLATE,
    THREADS,
    "blanks",
    ENCRYPTED,
    FACES,
    MARK_PAUSES,
    SIGNALS,
];
/// The feature of clients that take signals, pieces of streamed messages and the number of viewers.
pub const SIGNALS: &str = "signals";
/// The feature of clients that take the names and pictures of senders from pushes.
/// With [`CHAT`], the session gets the content of a changed profile, but not its row.
pub const FACES: &str = "faces";
/// The feature of clients that send a read mark only when the edge would pass it on.
pub const MARK_PAUSES: &str = "mark_pauses";
/// The feature of clients that take part in encrypted conversations. Others get no id of one.
pub const ENCRYPTED: &str = "encrypted";
/// The feature of clients that count followed threads apart from their groups.
pub const THREADS: &str = "threads";
/// The feature of clients that accept compressed answers.
pub const DEFLATE: &str = "deflate";
/// The feature of clients that accept the bumps of several groups in one frame.
pub const BUMP_LISTS: &str = "bump_lists";
/// The feature of separate streams for groups, if the carrier supports this.
pub const STREAMS: &str = "streams";
/// The feature of clients that choose among the edges of the cluster by themselves.
pub const EDGES: &str = "edges";

/// The feature of clients that show reactions, polls and red packets.
pub const CHAT: &str = "chat";

/// An inclusive range of versions.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Range {
    /// The lowest version.
    pub min: u32,
    /// The highest version.
    pub max: u32,
}

impl Range {
    /// The highest version that both sides support.
    #[must_use]
    pub fn negotiate(self, other: Self) -> Option<u32> {
        let version = self.max.min(other.max);
        (version >= self.min.max(other.min)).then_some(version)
    }
}

/// The features that both sides support, in the order of this build.
#[must_use]
pub fn common_features(theirs: &[String]) -> Vec<String> {
    FEATURES
        .iter()
        .filter(|ours| theirs.iter().any(|t| t == *ours))
        .map(|ours| (*ours).to_owned())
        .collect()
}

#[cfg(test)]
mod tests;
