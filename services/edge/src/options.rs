//! Settings of the edge.

use std::sync::Arc;
use std::time::Duration;

use folkmoot_ports::MediaService;
use folkmoot_ports::bots::CommandService;
use folkmoot_ports::calls::Forwarder;
use folkmoot_ports::ledger::Ledger;
use folkmoot_ports::moderation::ModerationService;
use folkmoot_ports::previews::PreviewService;
use folkmoot_ports::push::PushService;
use folkmoot_ports::search::SearchService;
use folkmoot_ports::signals::SignalPort;
use folkmoot_steering::Steering;
use folkmoot_wire::proto::{EncryptionMode, MetaState};
use folkmoot_wire::{UserId, limits};

use crate::outbound;
use crate::page_tokens::PageTokenKey;

/// The settings of one edge.
#[derive(Debug, Clone)]
pub struct EdgeOptions {
    /// How long new entries of a group wait to be sent together.
    pub window: WindowOptions,
    /// Maximum number of sessions. The edge refuses further clients with `busy`.
    pub sessions: usize,
    /// Maximum number of clients between `Hello` and `Welcome`, and of clients that wait for
    /// that. The same limits apply again to clients whose user id has to be looked up. The
    /// edge refuses further clients with `busy`.
    pub greetings: (usize, usize),
    /// Maximum number of TLS handshakes over TCP, and of connections that wait for one.
    /// Further connections are closed.
    pub handshakes: (usize, usize),
    /// Limits for each user.
    pub user_limits: UserLimits,
    /// Maximum amount of data that waits to be written to one client.
    pub queue: outbound::Limits,
    /// A session ends when its client has sent nothing for this time.
    pub idle: Duration,
    /// A session ends when its client has read nothing for this time.
    pub stall: Duration,
    /// How long a drain waits for the sessions to end.
    pub drain: Duration,
    /// When the first [lease](crate::Edge::set_lease) ends, in milliseconds since 1970. The edge
    /// serves requests only during a lease. By default it never ends.
    pub lease_ms: u64,
    /// The number of members up to which the list of conversations names those of a group.
    pub named_members: u32,
    /// Whether users can look up others by their ids in the application.
    pub find_users: bool,
    /// Whether users get previews of links from [`EdgeOptions::previews`].
    pub link_previews: bool,
    /// Which new conversations can be encrypted.
    pub encryption: EncryptionMode,
    /// Whether a user may make links with which people create accounts.
    pub may_invite_accounts: fn(&MetaState, UserId) -> bool,
    /// Chooses edges for clients. Without edges, clients learn of no other edge.
    pub steering: Arc<Steering>,
    /// Keeps uploaded files. Without it, messages cannot have attachments.
    pub media: Option<Arc<dyn MediaService>>,
    /// Makes previews of links. Without it, the edge refuses requests for previews.
    pub previews: Option<Arc<dyn PreviewService>>,
    /// Applies the word lists and the moderation webhook. Without it, all texts pass, and no user
    /// counts as new.
    pub moderation: Option<Arc<dyn ModerationService>>,
    /// Finds messages. Without it, clients search only what they have.
    pub search: Option<Arc<dyn SearchService>>,
    /// Carries signals (ephemeral events) to other nodes. Without it, this node itself batches the
    /// signals of every group.
    pub signals: Option<Arc<dyn SignalPort>>,
    /// The ledger that holds the money for red packets. `None` selects the built-in one.
    pub ledger: Option<Arc<dyn Ledger>>,
    /// Sends push notifications. Without it, clients cannot subscribe to notifications.
    pub push: Option<Arc<dyn PushService>>,
    /// Carries the sound and the pictures of calls. Without it, the edge refuses calls.
    pub forwarder: Option<Arc<dyn Forwarder>>,
    /// Runs the commands of bots. Without it, they are ordinary messages.
    pub commands: Option<Arc<dyn CommandService>>,
    /// Encrypts the page tokens of anonymous polls. Without it, such a poll's list fails if it
    /// needs more than one page.
    pub page_token_key: Option<PageTokenKey>,
}

impl Default for EdgeOptions {
    fn default() -> Self {
        Self {
            window: WindowOptions::default(),
            sessions: limits::SESSIONS_MAX,
            greetings: (limits::GREETINGS_AT_ONCE, limits::GREETINGS_WAITING),
            handshakes: (limits::HANDSHAKES_AT_ONCE, limits::HANDSHAKES_WAITING),
            user_limits: UserLimits::default(),
            queue: outbound::Limits::default(),
            idle: limits::SESSION_IDLE,
            stall: limits::SESSION_STALL,
            drain: Duration::from_secs(10),
            lease_ms: u64::MAX,
            named_members: limits::conversations::NAMED_MEMBERS,
            find_users: true,
            link_previews: true,
            encryption: EncryptionMode::Offer,
            may_invite_accounts: |_, _| false,
            steering: Arc::default(),
            media: None,
            previews: None,
            moderation: None,
            search: None,
            signals: None,
            ledger: None,
            push: None,
            forwarder: None,
            commands: None,
            page_token_key: None,
        }
    }
}

/// Limits for each user, over all sessions of the user on this node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct UserLimits {
    /// Messages per second, and the largest burst. The edge refuses further messages with
    /// `too_many_requests`.
    pub sends: (u32, u32),
    /// CPU time that the user's requests may take in each second. Further requests wait, and
    /// are refused with `too_many_requests` if they wait for too long.
    pub work: Duration,
    /// Maximum number of concurrent sessions. The edge refuses further ones with `busy`.
    pub sessions: usize,
    /// The daily limits.
    pub daily: DailyLimits,
}

impl Default for UserLimits {
    fn default() -> Self {
        Self {
            sends: (limits::USER_SENDS_PER_SECOND, limits::USER_SENDS_BURST),
            work: limits::USER_WORK,
            sessions: limits::USER_SESSIONS,
            daily: DailyLimits::default(),
        }
    }
}

/// What a user may do through this node in a day. A used amount is refilled evenly over a day, and
/// a restart resets it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DailyLimits {
    /// Maximum bytes of entries and rows. Further requests get `too_many_requests`.
    pub bytes: u64,
    /// Maximum number of new groups, direct ones included. Further requests get
    /// `too_many_requests`.
    pub groups: u32,
    /// Maximum number of times that the user adds somebody who is not a friend to a group. Further
    /// requests get `forbidden`.
    pub adds: u32,
    /// Maximum number of times that the user is added to a group by somebody who is not a friend.
    /// Further requests get `forbidden`.
    pub added: u32,
    /// Maximum number of searches for users by their id in the application, on all nodes together.
    /// Further requests get `too_many_requests`.
    pub lookups: u32,
}

impl Default for DailyLimits {
    fn default() -> Self {
        Self {
            bytes: limits::USER_BYTES_DAILY,
            groups: limits::USER_GROUPS_DAILY,
            adds: limits::USER_ADDS_DAILY,
            added: limits::USER_ADDED_DAILY,
            lookups: limits::LOOKUPS_DAILY,
        }
    }
}

/// The limits of the batching window, in which new entries of a group wait to be sent together. The
/// first limit that is reached closes it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct WindowOptions {
    /// Longest time that an entry waits for others. Zero disables batching.
    pub time: Duration,
    /// The number of entries at which the window is full.
    pub entries: usize,
    /// The size of the entries, in bytes, at which the window is full.
    pub bytes: usize,
    /// How much of a window's length each active session accounts for, up to `time`. A frame costs
    /// about the same for each session, so a group with few sessions may send without delay more
    /// often than once per `time`.
    pub per_session: Duration,
}

impl Default for WindowOptions {
    fn default() -> Self {
        Self {
            time: Duration::from_millis(50),
            entries: 10,
            bytes: 4 * 1024,
            per_session: Duration::from_micros(100),
        }
    }
}
