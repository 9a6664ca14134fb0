//! Requests and answers about retention and legal holds.

use folkmoot_wire::proto::RetentionLimits;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The retention limits. A value of 0 turns that limit off.
#[derive(Debug, Clone, Copy, Serialize, Deserialize, ToSchema)]
pub struct AgeLimits {
    /// Messages of this age are deleted.
    pub keep_seconds: u64,
    /// No message is deleted before this age.
    pub at_least_seconds: u64,
    /// A group is deleted this many seconds after it was dissolved.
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

/// New limits to propose. An omitted limit keeps its value from the previous proposal or, if there
/// is none, the enforced value.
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

/// The retention limits to enforce. They must repeat the proposed limits.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ConfirmedLimits {
    pub keep_seconds: u64,
    pub at_least_seconds: u64,
    pub dissolved_seconds: u64,
}

/// The age at which messages move into the archive's bucket.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ArchiveAge {
    /// The age in seconds. 0: no further messages are archived.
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
    /// The age at which messages are archived. Null: there is no archive. 0: no further messages
    /// are archived.
    #[schema(required)]
    pub archive_seconds: Option<u64>,
}

/// The retention settings, and the amount of expired data. The amount is based on the proposed
/// limits if there are any, and otherwise on the enforced limits.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct RetentionReport {
    #[serde(flatten)]
    pub settings: RetentionSettings,
    pub expired: ExpiredData,
}

/// The expired data that the nodes still store.
// Nodes also send this type to each other, and accept missing fields.
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
#[serde(default)]
pub struct ExpiredData {
    /// The number of groups that have expired entries and are not under a legal hold.
    #[schema(required)]
    pub groups: u64,
    #[schema(required)]
    pub entries: u64,
    #[schema(required)]
    pub messages: u64,
    /// The number of dissolved groups that are deleted entirely.
    #[schema(required)]
    pub dissolved_groups: u64,
    /// The number of groups with expired data that only a hold preserves.
    #[schema(required)]
    pub held_groups: u64,
    /// The shards that did not answer. The counts do not include these shards.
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
    /// The name of the hold.
    pub hold: String,
    pub groups: Vec<String>,
    pub users: Vec<String>,
    pub all_groups: bool,
    pub since_ms: u64,
}

/// A hold to add. Without `groups` and `users`, the hold covers all groups.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewHold {
    pub name: String,
    #[serde(default)]
    pub groups: Vec<String>,
    /// The ids or names of the people whose groups the hold covers.
    // Left out if empty, because nodes of older versions refuse this field.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub users: Vec<String>,
}

/// A legal hold that is in effect on all shards.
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
