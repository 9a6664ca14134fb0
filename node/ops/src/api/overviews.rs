//! Requests and answers about the overviews of the console.

use serde::{Deserialize, Serialize};
use serde_json::Number;
use utoipa::ToSchema;

use super::common::{GroupName, NodeName, Unreached};
use super::nodes::{Goal, Survives};
use super::status::{Problem, Severity};

/// The problems that need an operator's attention, and the statistics of the last day.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ClusterNow {
    /// The node that answers.
    pub node: NodeName,
    pub problems: Vec<Problem>,
    /// The setup steps that are still to be done.
    pub lacks: Vec<Problem>,
    pub figures: DayFigures,
    pub unreached: Unreached,
}

/// The load of the cluster in the last day.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct DayFigures {
    pub step_ms: u64,
    /// A time within the newest interval of each series `day`. Each interval lasts `step_ms`.
    pub end_ms: u64,
    pub online: Figure,
    pub messages_per_minute: Figure,
    pub delivery_ms: Figure,
}

/// A measurement, with its current value and its history. Unknown values are null.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct Figure {
    #[schema(required, value_type = Option<f64>)]
    pub now: Option<Number>,
    /// A series over the last day, with one value per interval of `step_ms`, the oldest first.
    pub day: Vec<Option<f64>>,
}

/// Confirms that the cluster has recorded that the CA's key has been copied.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct CaKeyCopied {
    pub ca_key_copied: bool,
}

/// The regions with their nodes and shards.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ClusterMap {
    pub regions: Vec<MapRegion>,
    pub round_trips: Vec<RegionRoundTrip>,
    pub unreached: Unreached,
}

/// A region on the map.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct MapRegion {
    pub region: String,
    #[schema(required)]
    pub location: Option<MapLocation>,
    pub health: Severity,
    pub survival_goal: Goal,
    pub voters: u32,
    pub survives: Survives,
    pub nodes: Vec<MapNode>,
    pub shards: Vec<MapShard>,
}

/// A place, in degrees.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct MapLocation {
    pub latitude: f64,
    pub longitude: f64,
}

/// A node on the map. Its measurements are null if it does not answer.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct MapNode {
    pub node: u32,
    pub name: String,
    pub region: String,
    pub address: String,
    pub health: Severity,
    pub state: MapNodeState,
    pub draining: bool,
    pub is_this_node: bool,
    pub is_founder: bool,
    pub troubles: Vec<Problem>,
    #[schema(required)]
    pub version: Option<String>,
    #[schema(required)]
    pub uptime_ms: Option<u64>,
    #[schema(required)]
    pub sessions: Option<u64>,
    #[schema(required)]
    pub cpu_percent: Option<u8>,
    #[schema(required)]
    pub disk_free_bytes: Option<u64>,
    #[schema(required)]
    pub disk_bytes: Option<u64>,
    /// The shards whose Raft leader is this node.
    pub leads: Vec<u32>,
    pub shards: Vec<u32>,
}

/// The state of a node on the map. `draining` and `drained` take precedence over `unreachable`.
#[derive(Debug, Clone, Copy, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum MapNodeState {
    Up,
    Unreachable,
    Draining,
    Drained,
}

/// A shard on the map.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct MapShard {
    pub shard: u32,
    /// The range of the shard's slots, as `FIRST-LAST`.
    pub slots: String,
    pub state: MapShardState,
    pub voters: Vec<u32>,
    #[schema(required)]
    pub leader: Option<u32>,
    #[schema(required)]
    pub bytes: Option<u64>,
    #[schema(required)]
    pub messages_per_minute: Option<f64>,
}

/// What a shard is doing.
#[derive(Debug, Clone, Copy, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum MapShardState {
    Working,
    NoMajority,
    Moving,
    Splitting,
}

/// The shortest round trip between two regions.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct RegionRoundTrip {
    pub from: String,
    pub to: String,
    pub ms: f64,
}

/// The busiest groups of a shard.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct BusiestGroups {
    pub shard: u32,
    pub groups: Vec<BusyGroup>,
    pub unreached: Unreached,
}

/// A group with its traffic.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct BusyGroup {
    #[serde(flatten)]
    pub group: GroupName,
    pub messages_per_minute: f64,
}

/// The disks of all nodes, and the largest groups.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ClusterStorage {
    pub nodes: Vec<NodeStorage>,
    pub step_ms: u64,
    /// A time within the newest interval of each node's series `free_day`. Each interval lasts
    /// `step_ms`.
    pub end_ms: u64,
    pub largest_groups: Vec<SizedGroup>,
    pub unreached: Unreached,
}

/// The disk with a node's data folder.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct NodeStorage {
    pub node: u32,
    pub name: String,
    #[schema(required)]
    pub region: Option<String>,
    pub disk_bytes: u64,
    pub free_bytes: u64,
    pub reserve_bytes: u64,
    pub store_bytes: u64,
    #[schema(required)]
    pub growth_bytes_per_day: Option<i64>,
    /// The estimated time at which the free space will have shrunk to `reserve_bytes`. Null: not
    /// within ten years.
    #[schema(required)]
    pub full_ms: Option<u64>,
    /// The free bytes over the last day, with one value per interval of `step_ms`, the oldest
    /// first.
    pub free_day: Vec<Option<u64>>,
}

/// A group with its size.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct SizedGroup {
    #[serde(flatten)]
    pub group: GroupName,
    pub bytes: u64,
    pub entries: u64,
}
