//! Versions and features, and their negotiation.

/// The versions of the client protocol that this build supports.
pub const CLIENT: Range = Range { min: 1, max: 1 };
/// The version of the node protocol.
pub const NODE: u32 = 1;
/// The highest apply version that this build supports. It determines the rules by which
/// all replicas apply commands.
pub const APPLY: u32 = APPLY_18;
/// The apply version of the last release. A rolling upgrade is possible only from this version: a
/// node refuses its first start beside an older node. A shard at an older version only replays its
/// log, and is raised before it serves.
pub const APPLY_LAST_RELEASE: u32 = APPLY_17;
/// Release `05cbebe`, the first one: groups, members, messages and moves. The log of every shard
/// begins with its rules.
pub const APPLY_12: u32 = 12;
/// Release `80ed165`: reactions, polls, red packets, contacts, invitations, notifications, events,
/// applications and bots.
pub const APPLY_14: u32 = 14;
/// Release `87febcc`: accounts, roles, records, retention, imports, notes, stickers, scheduled
/// messages, receipts, folders, data of the application, and limits that count characters.
pub const APPLY_15: u32 = 15;
/// Release `351b374`: threads, teams, moderation, encryption, calls, the archive, the shared
/// configuration, identities at providers, and credentials that record their creator.
pub const APPLY_16: u32 = 16;
/// Release `58b039a`: recovery from losses, stricter rules for the end of access, watchable groups,
/// groups with a key of the application, and streamed messages.
pub const APPLY_17: u32 = 17;
/// Not released yet: files have replicas, credentials depend on their creator, providers decide
/// about their accounts, and expired messages stay hidden. Groups store their key, take migrated
/// messages and can be deleted. Blocks hold in conversations of two, new names reach all groups, an
/// erasure can keep messages, and hooks can choose events about rows. Mentions stay unread until
/// they are marked.
pub const APPLY_18: u32 = 18;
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
    ANONYMOUS,
    ENCRYPTED,
    FACES,
    MARK_PAUSES,
    SIGNALS,
    "follows",
];
/// The feature of clients that accept signals, pieces of streamed messages and viewer counts.
pub const SIGNALS: &str = "signals";
/// The feature of clients that accept pushes with the names and pictures of senders. Together with
/// [`CHAT`], the session gets the content of a changed profile, but not its row.
pub const FACES: &str = "faces";
/// The feature of clients that can verify anonymous entries. Other clients get them as blank entries
/// in pages.
pub const ANONYMOUS: &str = "anonymous";
/// The feature of clients that send a read mark only when the edge would pass it on.
pub const MARK_PAUSES: &str = "mark_pauses";
/// The feature of clients that support encrypted conversations. Other clients never get the id of
/// such a conversation.
pub const ENCRYPTED: &str = "encrypted";
/// The feature of clients that count the unread replies of followed threads separately from their
/// groups.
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
