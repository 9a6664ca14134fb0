//! Requests and answers about people, their sweeps and their erasure.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::common::{GroupName, Unreached};
use super::connections::RecentRequests;
use super::keys::CredentialNames;
use super::rights::Role;

/// A search for people, groups or members.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct NameSearch {
    /// A part of a name.
    #[serde(default)]
    pub search: String,
    /// To get the next page, pass the value of `next` from the previous answer.
    #[serde(default)]
    pub page: String,
}

/// Chooses a page of the groups of a person.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct MembershipQuery {
    /// To get the next page, pass the value of `next` from the previous answer.
    #[serde(default)]
    pub page: String,
}

/// A page of people.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct PersonList {
    pub people: Vec<Person>,
    #[schema(required)]
    pub next: Option<String>,
    pub unreached: Unreached,
}

/// Identifies a person.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct PersonName {
    pub id: String,
    #[schema(required)]
    pub name: Option<String>,
}

/// A person in a list.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct Person {
    pub id: String,
    pub name: String,
    /// The user name or, for a person without an account, the `sub` of their token.
    #[schema(required)]
    pub sign_in_name: Option<String>,
    pub has_account: bool,
    #[schema(required)]
    pub email: Option<String>,
    pub identities: Vec<PersonIdentity>,
    #[schema(required)]
    pub role: Option<Role>,
    pub disabled: bool,
    pub erased: bool,
    /// The person's kind. Null if the cluster does not use kinds of users.
    #[schema(required)]
    pub kind: Option<String>,
    /// When the person's access expires.
    #[schema(required)]
    pub until_ms: Option<u64>,
    pub region: String,
}

/// A person's identity at a provider. Fields that the provider has not sent are empty.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct PersonIdentity {
    pub provider: String,
    /// The cluster no longer has this provider.
    pub removed: bool,
    pub sub: String,
    pub name: String,
    pub user_name: String,
    pub email: String,
}

/// A person with their devices.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct PersonDetails {
    #[serde(flatten)]
    pub person: Person,
    pub status: String,
    pub presence: PersonPresence,
    pub devices: Vec<SignedInDevice>,
    pub push_devices: Vec<NotifiedDevice>,
    /// The credentials that the person has created. Null if the caller lacks the right
    /// `manage_access`.
    #[schema(required)]
    pub leaves_behind: Option<LeftBehind>,
    pub notifications: NotificationReport,
    pub unreached: Unreached,
}

/// Whether a person uses the app now.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum PersonPresence {
    InUse,
    Away,
    Unknown,
}

/// A session of an account.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct SignedInDevice {
    pub id: String,
    pub device: String,
    pub created_ms: u64,
    pub used_ms: u64,
    #[schema(required)]
    pub provider: Option<String>,
}

/// A device that is registered for push notifications.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct NotifiedDevice {
    pub device: String,
    #[schema(value_type = super::connections::PushService)]
    pub service: String,
    /// The host of the browser's push service.
    #[schema(required)]
    pub host: Option<String>,
    pub language: String,
    pub hide_text: bool,
    #[serde(flatten)]
    pub requests: RecentRequests,
}

/// The credentials that a person has created, and what happens to them when the person is disabled.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct LeftBehind {
    /// The keys of the person's laptops, which are revoked.
    pub revoked_keys: Vec<String>,
    /// The keys that are paused until an owner adopts them. The `hooks` and `bots` are paused too.
    pub keys: Vec<String>,
    pub hooks: Vec<LeftHook>,
    #[schema(required, nullable = false)]
    pub bots: Option<Vec<String>>,
    /// Whether the moderation check pauses.
    #[schema(required, nullable = false)]
    pub check: Option<bool>,
    /// Whether the backup pauses.
    #[schema(required, nullable = false)]
    pub backup: Option<bool>,
    /// Whether disabling the person pauses old incoming webhooks: those that applications created
    /// before the cluster reached apply version 18.
    #[schema(required, nullable = false)]
    pub old_webhooks: Option<bool>,
    /// The providers and shared configuration keys that are paused. Missing if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub settings: Vec<String>,
    pub without_maker: WithoutMaker,
}

/// A hook that a person has made.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct LeftHook {
    pub hook: u32,
    pub url: String,
}

/// Credentials that stay valid because they have no recorded creator. The person may know these
/// secrets if the person had access to a node's machine.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct WithoutMaker {
    pub keys: Vec<String>,
    pub hooks: Vec<u32>,
    /// The URL of the backup. Set only if the backup has no recorded creator, and a former owner
    /// may have set it up.
    #[schema(required)]
    pub backup: Option<String>,
    /// The roles and settings that were, or may have been, set by this person or another former
    /// owner. They stay in force. Missing if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub settings: Vec<String>,
    pub join_tokens: usize,
    pub owner_link: bool,
}

/// What prevents a person from receiving notifications.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct NotificationReport {
    pub state: ArrivingNotifications,
    pub text: String,
    /// The reasons why notifications do not arrive, the most serious first.
    pub reasons: Vec<NotificationReason>,
}

/// Whether a person receives all, some or none of their notifications.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum ArrivingNotifications {
    All,
    Some,
    None,
}

/// Why notifications do not arrive.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct NotificationReason {
    /// An identifier of the reason, such as `no_device` or `muted`.
    pub kind: String,
    pub blocks: BlockedNotifications,
    /// The name of the group or push service concerned. For `blocks_people`, the number of people
    /// blocked.
    pub subject: String,
    #[schema(required)]
    pub group: Option<String>,
    pub text: String,
    pub advice: String,
}

/// Whether a `NotificationReason` blocks all of a person's notifications, or only some.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum BlockedNotifications {
    All,
    Some,
}

/// The result of a test notification on each device.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct PushTest {
    pub devices: Vec<TestedDevice>,
}

/// The result of a test notification on one device.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct TestedDevice {
    pub device: String,
    pub ok: bool,
    #[schema(required)]
    pub error: Option<String>,
}

/// A page of the groups of a person.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct MembershipList {
    pub groups: Vec<Membership>,
    /// The number of direct chats that this page leaves out.
    pub direct_chats: u32,
    #[schema(required)]
    pub next: Option<String>,
    pub unreached: Unreached,
}

/// A group of a person. `role` and `notify` are null if the group's home region does not answer.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct Membership {
    #[serde(flatten)]
    pub group: GroupName,
    #[schema(required)]
    pub role: Option<GroupRole>,
    #[schema(required)]
    pub notify: Option<NotifiedMessages>,
}

/// The role of a member.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum GroupRole {
    Owner,
    Admin,
    Member,
}

/// Which messages of a group notify a member.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum NotifiedMessages {
    All,
    Mentions,
    Nothing,
}

/// A person whose sessions have ended.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct SignedOutPerson {
    pub id: String,
    pub signed_out: bool,
}

/// Disables a person, or enables them.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct DisabledChange {
    pub disabled: bool,
    /// The caller adopts the keys, hooks and bots that would otherwise be paused. Needs the right
    /// `manage_access`.
    #[serde(default)]
    pub adopt: bool,
}

/// A person who was disabled or enabled.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct DisabledPerson {
    pub id: String,
    pub disabled: bool,
    /// The credentials that the person has created. Present only if the request disabled the
    /// person, and the caller has the right `manage_access`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub leaves_behind: Option<LeftBehind>,
    /// The credentials that the caller has adopted. Present only if the request set `adopt`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub adopted: Option<CredentialNames>,
}

/// The new kind of a person.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct PersonKindChange {
    /// The name of the kind. Empty: the default kind.
    pub kind: String,
    /// How long the person keeps their access from now on. Missing: indefinitely.
    pub seconds: Option<u64>,
}

/// The kind of a person.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct PersonKind {
    pub id: String,
    pub kind: String,
    /// When the person's access expires.
    #[schema(required)]
    pub until_ms: Option<u64>,
}

/// A link with which a person sets a password.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct PasswordLink {
    pub link: String,
    pub expires_ms: u64,
}

/// The new e-mail address of an account.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct EmailChange {
    /// The new address. Empty: removes the address.
    pub email: String,
}

/// The person who was changed.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ChangedPerson {
    pub id: String,
}

/// Which messages to recall.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct NewSweep {
    /// The maximum age of the messages to recall. Null: all messages. The field is required, so
    /// that misspelling its name cannot recall all messages by accident.
    #[serde(deserialize_with = "Option::deserialize")]
    #[schema(required)]
    pub seconds: Option<u64>,
}

/// Begins the erasure of a person.
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
pub struct NewErasure {
    /// Has no effect: an erasure always finds all groups of the person.
    #[serde(default)]
    pub all_groups: bool,
}

/// A person, with the progress of their latest sweep or erasure.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct PersonSweep {
    pub id: String,
    #[schema(required)]
    pub sweep: Option<Sweep>,
}

/// The progress of a sweep, which recalls a person's messages.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct Sweep {
    pub erases: bool,
    pub state: SweepState,
    #[schema(required)]
    pub waits_for: Option<SweepObstacle>,
    pub detail: String,
    /// The sweep recalls the messages that were sent since this time.
    pub since_ms: u64,
    pub begun_ms: u64,
    #[schema(required)]
    pub ended_ms: Option<u64>,
    pub groups: u64,
    pub groups_done: u64,
    pub recalled: u64,
}

/// The state of a sweep.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum SweepState {
    Running,
    Waiting,
    Done,
}

/// What blocks a sweep: a legal hold, red packets (gifts of money), or a region.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum SweepObstacle {
    Hold,
    RedPackets,
    Region,
}

/// The progress of a person's erasure.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct Erasure {
    pub id: String,
    pub state: ErasureState,
    /// Why the erasure is waiting.
    pub detail: String,
    pub groups: u64,
    pub groups_done: u64,
    /// Each node's progress in removing the person's data from its files, by node id. Filled only
    /// in the state `purging`.
    pub nodes: BTreeMap<String, NodePurge>,
    /// Why the erasure is not recorded in the backup.
    #[schema(required)]
    pub backup_error: Option<String>,
    #[schema(required)]
    pub certificate: Option<ErasureCertificate>,
}

/// The state of an erasure.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum ErasureState {
    Sweeping,
    Held,
    Waiting,
    Purging,
    Certified,
}

/// Whether a node has purged its files, that is, rewritten them without an erased person's data.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct NodePurge {
    /// When the node purged its files. Null: not yet.
    #[schema(required)]
    pub purged_ms: Option<u64>,
    /// Why the node has not purged its files yet.
    pub detail: String,
}

/// The entry of the audit log that confirms an erasure.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ErasureCertificate {
    pub region: String,
    pub seq: u64,
    pub hash: String,
    pub time_ms: u64,
    pub begun_ms: u64,
    pub swept_ms: u64,
    pub all_groups: bool,
    pub purged_ms: PurgeTimes,
    /// Whether the erasure is recorded in the backup, so that a restore erases the person again.
    pub noted_in_backup: bool,
    /// Descriptions of the data that the erasure does not delete.
    pub stays: Vec<String>,
}

/// When each node removed the erased data from its files, by node id. If the list is too long for
/// the audit log, a string replaces it.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(untagged)]
pub enum PurgeTimes {
    ByNode(BTreeMap<String, u64>),
    TooMany(String),
}
