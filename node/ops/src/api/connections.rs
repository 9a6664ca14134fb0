//! Requests and answers about hooks, bots and the other systems that nodes call.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::common::Unreached;
use super::words::CheckSettings;

/// The results of the last requests to or from another system.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct RecentRequests {
    #[schema(required)]
    pub last_success_ms: Option<u64>,
    #[schema(required)]
    pub last_error_ms: Option<u64>,
    #[schema(required)]
    pub last_error: Option<String>,
    /// Whether the latest request failed.
    pub failing: bool,
}

/// A hook to add.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema, clap::Args)]
#[group(skip)]
pub struct NewHook {
    #[arg(value_name = None, help = "Address of the other system")]
    pub url: String,
    /// Only events of these kinds. Empty: all kinds except `read`, `reaction`, `block`, `user` and
    /// `unread`.
    #[serde(default)]
    #[arg(long = "kind", value_name = "KIND")]
    #[arg(
        help = "Only events of this kind, such as `message` or `joined`; can be repeated [default: all except `read`, `reaction`, `block`, `user` and `unread`]"
    )]
    pub kinds: Vec<String>,
    /// Only events of the groups with these ids. Empty: all groups.
    #[serde(default)]
    #[arg(long = "group", value_name = "GROUP")]
    #[arg(help = "Only events of the group with this id; can be repeated [default: all]")]
    pub groups: Vec<String>,
    /// Whether a hook without `groups` gets the events of direct chats. By default it does not.
    #[arg(long, value_name = "yes|no", conflicts_with = "groups")]
    #[arg(value_parser = clap::builder::BoolishValueParser::new(), hide_possible_values = true)]
    #[arg(
        help = "Also send the events of direct chats; only an owner may turn this on [default: no]"
    )]
    pub direct_chats: Option<bool>,
    /// How long a message must stay unread before the hook gets the event `unread`: at most 7 days,
    /// by default 600 seconds.
    #[arg(long, value_name = "SECONDS")]
    #[arg(
        help = "Seconds for which a message is unread before the event `unread` is sent [default: 600]"
    )]
    pub unread_after_seconds: Option<u32>,
    /// A group counts as small up to this many members: at most 2,000, by default 100. Only small
    /// groups send the events `read`, `reaction` and `unread`, and list a message's `recipients`.
    #[arg(long, value_name = "MEMBERS")]
    #[arg(
        help = "Only for groups of up to this many members, the hook gets each message's recipients and the events `read`, `reaction` and `unread` [default: 100]"
    )]
    pub small_group: Option<u32>,
}

/// A hook that was just added.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct AddedHook {
    pub hook: u32,
    /// The secret that signs the hook's requests. It is shown only once. Null for NATS and Kafka.
    #[schema(required)]
    pub secret: Option<String>,
    pub direct_chats: bool,
}

/// Confirms the removal of a hook.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct RemovedHook {
    pub hook: u32,
    pub removed: bool,
}

/// Identifies an event whose delivery to a hook keeps failing.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct EventToSkip {
    pub group: String,
    pub seq: u64,
}

/// Confirms that an event is skipped, and will not be delivered to the hook.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct SkippedEvent {
    pub hook: u32,
    pub group: String,
    pub seq: u64,
    pub skipped: bool,
}

/// All hooks.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct HookList {
    pub hooks: Vec<HookStatus>,
    /// The number of nodes that have not answered. These nodes may have further undelivered events.
    pub silent_nodes: usize,
}

/// A hook, and the progress of its deliveries.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct HookStatus {
    pub hook: u32,
    /// The URL, without secrets. The URL's path is shown only to callers who may add hooks.
    pub url: String,
    /// The kinds of events that the hook gets. Empty: all kinds except `read`, `reaction`, `block`,
    /// `user` and `unread`.
    pub kinds: Vec<String>,
    /// How long a message must stay unread before the hook gets the event `unread`. Null: the hook
    /// does not subscribe to that event.
    #[schema(required)]
    pub unread_after_seconds: Option<u32>,
    /// A group counts as small up to this many members. Only small groups send the events `read`,
    /// `reaction` and `unread`, and list a message's `recipients`.
    #[serde(default)]
    pub small_group: u32,
    /// The hook's creator: the id of a person, or `key:NAME`.
    #[schema(required)]
    pub made_by: Option<String>,
    /// The groups whose events the hook gets. Empty: all.
    pub groups: Vec<String>,
    pub direct_chats: bool,
    /// `on`, `off: REASON` or `paused: REASON`. The events of a paused hook are queued.
    pub state: String,
    /// The number of undelivered events.
    pub waiting: u64,
    pub behind_seconds: u64,
    #[schema(required)]
    pub error: Option<String>,
    pub stuck_groups: u64,
    /// The undelivered events with the most failed attempts. Events from direct chats are shown
    /// only to owners.
    pub stuck: Vec<StuckDelivery>,
}

/// An event whose delivery to a hook keeps failing, which blocks the later events of its group.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct StuckDelivery {
    pub group: String,
    pub seq: u64,
    pub attempts: u32,
    /// The number of the group's log entries that await delivery, including the stuck one.
    pub waiting: u64,
    pub error: String,
}

/// The other systems that the cluster calls, or that call it.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct Connections {
    /// The moderation check. Null: it is off.
    #[schema(required)]
    pub check: Option<CheckConnection>,
    pub providers: Vec<ProviderConnection>,
    /// The roles and settings that a former owner has set, or may have set. Missing if there are
    /// none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unconfirmed_settings: Vec<String>,
    pub hooks: Vec<HookConnection>,
    pub push: Vec<PushConnection>,
    /// The number of people for whom the nodes will retry a notification.
    pub push_waiting: u64,
    pub bots: Vec<BotConnection>,
    /// The API keys for the HTTP API, which have scopes instead of a role.
    pub keys: Vec<KeyConnection>,
    pub unreached: Unreached,
}

/// The moderation check, with the results of its latest requests.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct CheckConnection {
    #[serde(flatten)]
    pub settings: CheckSettings,
    /// The number of messages for which the check gave no valid response.
    pub unanswered: u64,
    /// Why the check is paused, and how to adopt it. Null: it is not paused.
    #[schema(required)]
    pub paused: Option<String>,
    #[serde(flatten)]
    pub requests: RecentRequests,
}

/// A sign-in provider, with the results of its latest requests.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ProviderConnection {
    pub name: String,
    pub issuer: String,
    #[schema(required)]
    pub last_groups: Option<LastSignInGroups>,
    #[serde(flatten)]
    pub requests: RecentRequests,
}

/// The groups that a provider listed for the person who signed in most recently.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct LastSignInGroups {
    pub at_ms: u64,
    /// The person's groups at the provider. Null: the provider sent no list.
    #[schema(required)]
    pub groups: Option<Vec<String>>,
    pub allowed: bool,
    /// The number of consecutive sign-ins, up to this one, that were refused because the person was
    /// in no allowed group.
    pub turned_away: u32,
}

/// A hook, with the results of its latest requests.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct HookConnection {
    #[serde(flatten)]
    pub status: HookStatus,
    #[serde(flatten)]
    pub requests: RecentRequests,
}

/// A push service, with the results of its latest requests.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct PushConnection {
    // A string, not the enum, so that commands can read the response of a node that knows more
    // services.
    #[schema(value_type = PushService)]
    pub service: String,
    /// Whether the service is set up on all nodes that have answered.
    pub set_up: bool,
    #[serde(flatten)]
    pub requests: RecentRequests,
}

/// A service that delivers notifications to devices.
#[derive(Debug, Clone, Copy, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum PushService {
    Web,
    Apns,
    Fcm,
    Other,
    Huawei,
    Honor,
    Xiaomi,
    Oppo,
    Vivo,
}

/// A bot, with the results of its latest requests.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct BotConnection {
    pub name: String,
    pub url: String,
    pub commands: Vec<String>,
    /// Why the bot is paused, and how to adopt it. Null: it is not paused.
    #[schema(required)]
    pub paused: Option<String>,
    #[serde(flatten)]
    pub requests: RecentRequests,
}

/// A key of the HTTP API, with the results of its latest requests.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct KeyConnection {
    pub name: String,
    pub scopes: Vec<String>,
    pub created_ms: u64,
    /// Why the key is paused, and how to adopt it. Null: it is not paused.
    #[schema(required)]
    pub paused: Option<String>,
    #[serde(flatten)]
    pub requests: RecentRequests,
}

/// The result of a test request to another system.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct TestResult {
    pub ok: bool,
    #[schema(required)]
    pub error: Option<String>,
}
