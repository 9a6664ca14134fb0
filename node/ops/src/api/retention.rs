//! Requests and answers about retention and legal holds.

use folkmoot_wire::proto::RetentionLimits;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The limits for the age of messages. 0: no such limit.
#[derive(Debug, Clone, Copy, Serialize, Deserialize, ToSchema)]
pub struct AgeLimits {
    /// Messages of this age are deleted.
    pub keep_seconds: u64,
    /// No message is deleted before this age.
    pub at_least_seconds: u64,
    /// A dissolved group is removed after this time.
    pub dissolved_seconds: u64,
}

impl From<RetentionLimits> for AgeLimits {
    fn from(limits: RetentionLimits) -> Self {
        Self {
            keep_seconds: limits.keep_ms / 1_000,
            at_least_seconds: limits.at_least_ms / 1_000,
            dissolved_seconds: limits.dissolved_ms / 1_000,
        }
    }
}

impl From<AgeLimits> for RetentionLimits {
    fn from(limits: AgeLimits) -> Self {
        Self {
            keep_ms: limits.keep_seconds.saturating_mul(1_000),
            at_least_ms: limits.at_least_seconds.saturating_mul(1_000),
            dissolved_ms: limits.dissolved_seconds.saturating_mul(1_000),
            former: None,
        }
    }
}

/// New limits. Missing ones stay as they are proposed, or else as they are enforced.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct AgeProposal {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub keep_seconds: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub at_least_seconds: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub dissolved_seconds: Option<u64>,
}

/// The limits to enforce, as the caller has read them.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ConfirmedLimits {
    pub keep_seconds: u64,
    pub at_least_seconds: u64,
    pub dissolved_seconds: u64,
}

/// The age at which messages move into the bucket.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ArchiveAge {
    /// 0: no further ones move.
    pub archive_seconds: u64,
}

/// How long the cluster keeps messages.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct RetentionSettings {
    pub enforced: AgeLimits,
    #[schema(required)]
    pub proposed: Option<AgeLimits>,
    /// The number of holds.
    pub holds: usize,
    /// Null: there is no archive. 0: no further messages move into it.
    #[schema(required)]
    pub archive_seconds: Option<u64>,
}

/// The settings, and what has expired under the proposed limits, or else the enforced ones.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct RetentionReport {
    #[serde(flatten)]
    pub settings: RetentionSettings,
    pub expired: ExpiredData,
}

/// The expired data that the nodes still store.
// Nodes also send it to each other, and accept missing fields.
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
#[serde(default)]
pub struct ExpiredData {
    /// Groups without a hold that lose entries.
    #[schema(required)]
    pub groups: u64,
    #[schema(required)]
    pub entries: u64,
    #[schema(required)]
    pub messages: u64,
    /// Dissolved groups that go as a whole.
    #[schema(required)]
    pub dissolved_groups: u64,
    /// Groups in which only a hold keeps something.
    #[schema(required)]
    pub held_groups: u64,
    /// The shards that did not answer. The numbers leave them out.
    #[schema(required)]
    pub missing_shards: Vec<u32>,
}

/// All legal holds.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct HoldList {
    pub holds: Vec<Hold>,
}

/// A legal hold.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct Hold {
    /// Its name.
    pub hold: String,
    pub groups: Vec<String>,
    pub users: Vec<String>,
    pub all_groups: bool,
    pub since_ms: u64,
}

/// A hold to add. Without groups and users, it holds all groups.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewHold {
    pub name: String,
    #[serde(default)]
    pub groups: Vec<String>,
    /// Ids or names.
    // Older nodes refuse this field.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub users: Vec<String>,
}

/// A hold that is active on all shards.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct AddedHold {
    pub hold: String,
    /// Always true: the hold also keeps the messages that are recalled.
    pub keeps_recalled: bool,
}

/// A hold that has ended.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct EndedHold {
    pub hold: String,
    pub ended: bool,
}
