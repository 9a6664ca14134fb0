//! Requests and answers about nodes, regions, shards, search indexes and the CA.

use folkmoot_replication::placement::plan;
use folkmoot_wire::proto::SurvivalGoal;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::common::NodeName;

/// The nodes of the cluster.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct NodeList {
    pub nodes: Vec<ListedNode>,
}

/// A node. The load fields, such as `cpu_percent`, are null until the node has reported its load.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ListedNode {
    #[serde(flatten)]
    pub named: NodeName,
    pub site: String,
    pub address: String,
    /// The address for the gossip protocol, with which nodes detect failures.
    pub gossip: String,
    /// The address of the admin API.
    pub admin: String,
    pub state: GossipState,
    pub draining: bool,
    /// Whether the node can vote in shards. If not, it only serves clients.
    pub votes: bool,
    /// Whether the cluster automatically removes the node after it has stopped.
    pub temporary: bool,
    /// Whether the node has the key of the CA.
    pub has_ca: bool,
    /// The number of shard replicas on the node. This includes the meta shard, which stores the
    /// cluster's settings.
    pub replicas: usize,
    #[schema(required, nullable = false)]
    pub replicas_without_majority: Option<usize>,
    /// The number of uploaded files that other nodes still have to copy. Set only if the node is
    /// draining and reachable.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub files_to_hand_over: Option<usize>,
    /// A number that increases with each start of the node; 0: unknown.
    pub incarnation: u64,
    /// How long ago the node started, in words.
    #[schema(required)]
    pub started: Option<String>,
    pub joined_ms: u64,
    #[schema(required)]
    pub sessions: Option<u32>,
    #[schema(required)]
    pub cpu_percent: Option<u8>,
    #[schema(required)]
    pub disk_free_percent: Option<u8>,
    pub version: String,
}

/// The state of a node according to the gossip protocol, with which nodes detect failures.
#[derive(Debug, Clone, Copy, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum GossipState {
    Alive,
    Suspect,
    Dead,
    Left,
    Draining,
    Unknown,
}

/// Begins or cancels a drain.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct DrainRequest {
    /// Cancels the drain, so that the node gets its share of the shards again.
    #[serde(default)]
    pub undo: bool,
    /// Refuses the drain if removing the node afterwards would lose files.
    #[serde(default)]
    pub keep_files: bool,
}

/// A drain that has begun, or is cancelled.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct NodeDrain {
    pub node: u32,
    pub draining: bool,
    /// The number of replicas that the node still has.
    pub replicas: usize,
    /// A warning about the files that removing the node would lose.
    #[schema(required)]
    pub removal_warning: Option<String>,
    /// What to do if the node does not answer and still has the key of the CA.
    #[schema(required)]
    pub ca_warning: Option<String>,
}

/// A node that has left the cluster.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct RemovedNode {
    pub node: u32,
    /// Always true.
    pub left: bool,
}

/// The CA, and the progress of its rotation.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct CaState {
    /// The fingerprint of the CA whose certificate the answering node presents.
    pub fingerprint: String,
    /// The number of the latest rotation; 0: there was none.
    pub change: u32,
    /// The current step. Null: no rotation is under way.
    #[schema(required)]
    pub step: Option<CaChangeStep>,
    /// The nodes that have not completed the current step yet.
    pub waits_for: Vec<u32>,
}

/// A step in a rotation of the CA.
#[derive(Debug, Clone, Copy, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum CaChangeStep {
    Make,
    Trust,
    Show,
    Forget,
}

/// Begins a rotation of the CA, unless one is under way.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct RotateCa {
    /// The value of `change` that the caller last read, so that a retry does not begin a second
    /// rotation.
    pub after: u32,
}

/// The regions of the cluster.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct RegionList {
    pub regions: Vec<ListedRegion>,
}

/// A region.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ListedRegion {
    /// The name of the region.
    pub region: String,
    pub id: u32,
    pub state: RegionState,
    pub nodes: usize,
    pub nodes_alive: usize,
    pub shards: u32,
    pub survival_goal: Goal,
    /// The number of voters of each shard; 0: the cluster chooses it from the number of nodes.
    pub voters: u32,
    pub survives: Survives,
    /// Whether the region's shards have been created.
    pub made: bool,
    /// The region's jurisdiction, whose nodes alone store the region's data. Null: any node may
    /// store the data.
    #[schema(required)]
    pub jurisdiction: Option<String>,
    /// The nodes that have not yet confirmed their cleanup after the region entered its
    /// jurisdiction. Until the list is empty, copies may remain outside the jurisdiction.
    #[serde(default)]
    #[schema(required)]
    pub unsettled_nodes: Vec<u32>,
}

/// Whether the shards of a region work.
#[derive(Debug, Clone, Copy, Serialize, Deserialize, ToSchema)]
pub enum RegionState {
    #[serde(rename = "working")]
    Working,
    #[serde(rename = "no majority")]
    NoMajority,
    #[serde(rename = "being removed")]
    BeingRemoved,
}

/// The failure that a region's shards should survive: the loss of one node, or of the region. With
/// `topology`, the cluster chooses according to its nodes and regions.
#[derive(Debug, Clone, Copy, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum Goal {
    Topology,
    Node,
    Region,
}

impl From<SurvivalGoal> for Goal {
    fn from(goal: SurvivalGoal) -> Self {
        match goal {
            SurvivalGoal::Topology => Self::Topology,
            SurvivalGoal::Node => Self::Node,
            SurvivalGoal::Region => Self::Region,
        }
    }
}

/// The largest failure that the shards survive: none, the loss of a node, or the loss of a region.
#[derive(Debug, Clone, Copy, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum Survives {
    Nothing,
    Node,
    Region,
}

impl From<plan::Survives> for Survives {
    fn from(survives: plan::Survives) -> Self {
        match survives {
            plan::Survives::Nothing => Self::Nothing,
            plan::Survives::Node => Self::Node,
            plan::Survives::Region => Self::Region,
        }
    }
}

/// Sets the survival goal of a region.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct GoalRequest {
    // A string, not the enum, so that the handler's error can list the valid goals.
    #[schema(value_type = Goal)]
    pub survival_goal: String,
    /// The number of voters of each shard. By default it depends on the number of nodes.
    #[serde(default)]
    pub voters: u32,
    /// Refuses a goal under which the shards would survive fewer failures than under the current
    /// one.
    #[serde(default)]
    pub keep_survival: bool,
}

/// The region with its new survival goal. Null if the answering node has not yet learned that the
/// region exists.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct GoalAnswer(pub Option<RegionWithGoal>);

/// A region, and the failure that its shards will survive once their voters match the new goal.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct RegionWithGoal {
    #[serde(flatten)]
    pub region: ListedRegion,
    pub will_survive: Survives,
}

/// Puts regions into a jurisdiction. Without `yes` or `accept_fewer_voters`, the request is
/// refused, and the error describes what the change would do.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema, clap::Args)]
#[serde(deny_unknown_fields)]
#[group(skip)]
pub struct JurisdictionRequest {
    /// The regions. List all regions of the jurisdiction in one request, so that each region's
    /// shards can have voters in the other regions.
    #[arg(required = true, value_name = "REGION")]
    #[arg(help = "Names of the regions; list all regions of the jurisdiction")]
    pub regions: Vec<String>,
    /// The name of the jurisdiction: up to 32 lowercase letters, digits and hyphens.
    #[arg(long, value_name = "NAME")]
    #[arg(help = "Name of the jurisdiction, such as `eu`")]
    pub jurisdiction: String,
    /// Sets the jurisdiction if every shard keeps its number of voters.
    #[serde(default)]
    #[arg(
        long,
        help = "Set the jurisdiction if every shard keeps its number of voters"
    )]
    pub yes: bool,
    /// Sets the jurisdiction even if shards then have fewer voters.
    #[serde(default)]
    #[arg(long, help = "Set it even if shards then have fewer voters")]
    pub accept_fewer_voters: bool,
}

/// A jurisdiction that has been set.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct Jurisdiction {
    pub jurisdiction: String,
    /// All regions in the jurisdiction, including those that were added earlier.
    pub regions: Vec<String>,
    /// The nodes that have not yet confirmed their cleanup of data that must stay in the
    /// jurisdiction.
    pub unsettled_nodes: Vec<u32>,
}

/// Removes a region. Without `yes` or `accept_loss`, the request is refused, and the error
/// describes what the removal would do.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema, clap::Args)]
#[group(skip)]
pub struct RegionRemovalRequest {
    /// The region that takes the shards. Default: the region given in an earlier removal request,
    /// or else the answering node's region.
    #[arg(long, value_name = "REGION")]
    #[arg(help = "Region that takes the shards [default: the region of the answering node]")]
    pub to: Option<String>,
    /// Removes the region if no data is lost.
    #[serde(default)]
    #[arg(long, help = "Remove the region if no data is lost")]
    pub yes: bool,
    /// Removes the region even if data is lost.
    #[serde(default)]
    #[arg(
        long,
        help = "Remove the region even if that loses uploaded files, or shards that have no majority of voters left"
    )]
    pub accept_loss: bool,
}

/// The removal of a region, which has begun.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct RegionRemoval {
    /// The region that takes the shards.
    pub to: String,
    /// The nodes that are now draining. Remove each one once it has no replica.
    pub nodes: Vec<u32>,
    /// The data that is lost, in words.
    pub lost: Vec<String>,
    /// What to do about each node that does not answer and still has the key of the CA.
    #[serde(default)]
    #[schema(required)]
    pub ca_warnings: Vec<String>,
}

/// Confirms that access is restored for the users whose shards were lost when a region was removed.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct RegionAdmission {
    /// The name of the region.
    pub admitted: String,
}

/// The shards of the cluster.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ShardList {
    pub shards: Vec<ListedShard>,
}

/// A shard as the answering node sees it. A number is 0 if this node does not have the value.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ListedShard {
    pub shard: u32,
    pub region: String,
    pub state: ListedShardState,
    /// The range of the shard's slots, as `FIRST-LAST`.
    pub slots: String,
    /// The shard's role in a split, in words.
    pub split: String,
    /// Whether the shard is still to be created by a split.
    pub unborn: bool,
    pub voters: Vec<u32>,
    /// The future voters, during a change of the voters.
    pub next: Vec<u32>,
    /// Whether commits need a majority of both the old and the new voters (joint consensus).
    pub joint: bool,
    pub learners: Vec<u32>,
    pub leader: u32,
    pub term: u64,
    /// The last applied index of the Raft log.
    pub applied: u64,
    #[schema(required, nullable = false)]
    pub apply_version: Option<u32>,
    /// The number of Raft log entries by which the slowest voter lags.
    pub behind: u64,
    /// The shard version up to which this node has received all changes.
    pub watermark: u64,
    pub followers: u32,
    /// The node from which this node receives the shard's data as a non-voting follower.
    pub upstream: u32,
}

/// Whether a shard works.
#[derive(Debug, Clone, Copy, Serialize, Deserialize, ToSchema)]
pub enum ListedShardState {
    #[serde(rename = "working")]
    Working,
    #[serde(rename = "no majority")]
    NoMajority,
    #[serde(rename = "no leader")]
    NoLeader,
}

/// The replicas of a shard on all nodes.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ShardHolders {
    pub shard: u32,
    pub nodes: Vec<ShardHolder>,
}

/// One node's replica of a shard. The numbers are null if the node does not answer.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ShardHolder {
    #[serde(flatten)]
    pub named: NodeName,
    pub part: HolderPart,
    /// The node from which this node receives the shard's data as a non-voting follower; 0: none.
    #[schema(required)]
    pub upstream: Option<u32>,
    #[schema(required)]
    pub version: Option<u64>,
    /// The number of shard versions by which the node lags behind the most current replica. Null if
    /// the node does not answer, or the shard has no leader.
    #[schema(required)]
    pub behind: Option<u64>,
}

/// A node's role in a shard. `follows`: the node stores a replica, but does not vote.
#[derive(Debug, Clone, Copy, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum HolderPart {
    Leads,
    Votes,
    #[serde(rename = "votes, without a leader")]
    VotesWithoutLeader,
    Follows,
    #[serde(rename = "does not answer")]
    Silent,
}

/// Splits a shard.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct SplitRequest {
    /// The first slot of the new shard. Default: the middle of the old shard's range.
    pub at: Option<u16>,
}

/// A split that the cluster has accepted.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ShardSplit {
    pub shard: u32,
    /// The slots that the old shard keeps.
    pub keeps: String,
    pub new_shard: u32,
    /// The slots of the new shard.
    pub slots: String,
}

/// The search indexes of all nodes.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct IndexList {
    pub indexes: Vec<NodeIndex>,
}

/// The search index of a node. The numbers are missing if the node is unreachable.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct NodeIndex {
    pub node: u32,
    #[schema(required)]
    pub region: Option<String>,
    pub state: NodeIndexState,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub shards: Option<usize>,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub messages: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub bytes: Option<u64>,
}

/// What an index is doing. `building`: older messages are not indexed yet. `paused`: the disk is
/// nearly full.
#[derive(Debug, Clone, Copy, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum NodeIndexState {
    Off,
    Building,
    Ready,
    Rebuilding,
    Paused,
    Failed,
    Unreachable,
}
