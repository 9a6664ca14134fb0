//! Requests and answers about groups and their members, the team, and the kinds of users.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::common::{GroupName, Unreached};
use super::people::{GroupRole, PersonName};

/// A page of the groups that a search has found.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct FoundGroups {
    pub groups: Vec<GroupName>,
    #[schema(required)]
    pub next: Option<String>,
    pub unreached: Unreached,
}

/// The details of a group, excluding its messages.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct GroupDetails {
    #[serde(flatten)]
    pub group: GroupName,
    #[schema(required)]
    pub owner: Option<PersonName>,
    /// The region in which the group was created.
    pub born: String,
    #[schema(required)]
    pub shard: Option<u32>,
    pub moving: bool,
    pub traffic: GroupTraffic,
    pub webhooks: Vec<GroupWebhook>,
    pub bots: Vec<String>,
    pub settings: GroupSettings,
    pub unreached: Unreached,
}

/// How much a group is used. The fields are null if the group's home region does not answer.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct GroupTraffic {
    #[schema(required)]
    pub messages: Option<u64>,
    #[schema(required)]
    pub last_entry_ms: Option<u64>,
    #[schema(required)]
    pub messages_per_minute: Option<f64>,
    #[schema(required)]
    pub bytes: Option<u64>,
}

/// An incoming webhook of a group.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct GroupWebhook {
    #[schema(required)]
    pub id: Option<String>,
    pub name: String,
    pub created_ms: u64,
}

/// The settings of a group.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct GroupSettings {
    pub member_cap: u32,
    pub history_from_join: bool,
    pub admins_post: bool,
    pub members_add: bool,
    pub slow_mode_seconds: u64,
    pub edit_within_seconds: u64,
    pub recall_within_seconds: u64,
}

/// A page of the members of a group.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct GroupMemberList {
    pub members: Vec<GroupMember>,
    #[schema(required)]
    pub next: Option<String>,
    pub unreached: Unreached,
}

/// A member of a group.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct GroupMember {
    pub id: String,
    pub name: String,
    pub role: GroupRole,
    /// Whether the member is disabled, or their access has ended. Null: the member's home region
    /// does not answer.
    #[schema(required)]
    pub disabled: Option<bool>,
}

/// The new owner of a group.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct NewGroupOwner {
    /// The id or name of a member or a colleague.
    pub user: String,
}

/// The ids of a group and of its owner.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct GroupOwner {
    pub group: String,
    pub owner: String,
}

/// A group that was dissolved.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct DissolvedGroup {
    pub group: String,
    pub dissolved: bool,
}

/// Whether a group is frozen.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct GroupFreeze {
    pub frozen: bool,
}

/// The team, and the groups that colleagues join automatically.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct TeamDetails {
    /// Null: there is no team.
    #[schema(required)]
    pub name: Option<String>,
    /// The features that are turned off for everybody.
    pub off: Vec<String>,
    pub groups: Vec<GroupOfTeam>,
    pub unreached: Unreached,
}

/// A group that colleagues join automatically.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct GroupOfTeam {
    #[serde(flatten)]
    pub group: GroupName,
    /// The name of a group at the sign-in provider. Only its members join the chat group. A user
    /// who leaves the provider's group is removed from the chat group.
    #[schema(required)]
    pub provider_group: Option<String>,
}

/// The groups that a team shows to all colleagues.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct TeamPreview {
    pub open_groups: Vec<GroupName>,
    /// Whether there may be more groups than those listed.
    pub more: bool,
}

/// A change of the team. Omitted fields keep their values.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct TeamChange {
    pub name: Option<String>,
    /// The features to turn off for everybody: any of `packets` and `nearby`.
    pub off: Option<Vec<String>>,
}

/// A group that colleagues should join automatically.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewTeamGroup {
    pub group: String,
    /// The name of a group at the sign-in provider. Only its members join the chat group. A user
    /// who leaves the provider's group is removed from the chat group.
    #[serde(default)]
    pub provider_group: String,
    /// Adds a closed group even if its log does not identify all former members. People who were
    /// removed from the group could then rejoin automatically.
    #[serde(default)]
    pub confirmed: bool,
}

/// The kinds of users.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct KindList {
    pub kinds: Vec<KindOfUsers>,
    pub in_use: bool,
}

/// A kind of users.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct KindOfUsers {
    pub kind: String,
    pub default: bool,
    /// Users of this kind can find and write to users of the listed kinds. `*` means all kinds.
    pub reach: Vec<String>,
    pub may: Vec<String>,
}

/// A change to a kind of users. An omitted field keeps its value, or is empty if the kind is new.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct KindChange {
    /// Users of this kind can find and write to users of the listed kinds. `*` means all kinds.
    pub reach: Option<Vec<String>>,
    /// The rights of this kind's users: any of `create`, `join`, `invite`, `rename` and
    /// `directory`.
    pub may: Option<Vec<String>>,
}
