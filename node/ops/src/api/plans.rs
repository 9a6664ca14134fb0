//! Requests and answers about dry runs.

use serde::{Deserialize, Serialize};
use serde_json::Value;
use utoipa::ToSchema;

use super::common::Unreached;
use super::nodes::{Goal, Survives};

/// The change to simulate in a dry run. The other fields depend on `action`.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(tag = "action", rename_all = "lowercase")]
pub enum PlannedChange {
    Drain {
        node: String,
        /// Also checks that removing the node after the drain would lose no files.
        #[serde(default)]
        keep_files: bool,
    },
    Remove {
        node: String,
    },
    Goal {
        region: String,
        #[schema(value_type = Goal)]
        survival_goal: String,
        #[serde(default)]
        voters: u32,
    },
    Move {
        group: String,
        region: String,
    },
    Split {
        shard: u32,
        at: Option<u16>,
    },
}

/// What a change would do.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct Preview {
    pub allowed: bool,
    /// The request that makes the change. Null: the cluster would refuse the change.
    #[schema(required)]
    pub confirm: Option<PlanConfirmation>,
    /// Why the cluster would refuse the change.
    pub refusals: Vec<String>,
    pub summary: Vec<String>,
    pub warnings: Vec<String>,
    pub moves: Vec<PlannedMove>,
    pub disks: Vec<DiskGain>,
    pub survival: Vec<SurvivalChange>,
    pub unreached: Unreached,
}

/// The `POST` request that makes the change. It fails if the plan has changed since the dry run.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct PlanConfirmation {
    pub path: String,
    #[schema(value_type = Object)]
    pub body: Value,
}

/// A planned move of a shard, or of one of its groups, from some nodes to others.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct PlannedMove {
    pub shard: u32,
    #[schema(required)]
    pub bytes: Option<u64>,
    pub from: Vec<String>,
    pub to: Vec<String>,
}

/// The additional data that a node would have to store.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct DiskGain {
    pub node: u32,
    pub name: String,
    pub gains_bytes: u64,
    #[schema(required)]
    pub free_bytes: Option<u64>,
    /// Whether the node has room for the data. Null: a size is unknown.
    #[schema(required)]
    pub has_room: Option<bool>,
}

/// The largest failure that a region's shards survive, before and after a change.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct SurvivalChange {
    pub region: String,
    pub before: Survives,
    pub after: Survives,
}

/// The query parameter that makes a request fail if its effect would differ from the dry run.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct Previewed {
    /// The value from `confirm` in the answer of `POST /preview`. The request fails if the plan has
    /// changed since that dry run.
    pub previewed: Option<String>,
}

/// The query parameters for removing a node.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct PreviewedRemoval {
    /// The value from `confirm` in the answer of `POST /preview`. The request fails if the plan has
    /// changed since that dry run.
    pub previewed: Option<String>,
    /// Accepts the loss of the uploaded files and queued sign-out requests that only this node
    /// stores.
    #[serde(default)]
    pub accept_loss: bool,
}
