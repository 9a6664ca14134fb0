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

/// A node. Its load is null until it has published one.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ListedNode {
    #[serde(flatten)]
    pub named: NodeName,
    pub site: String,
    pub address: String,
    /// The address for gossip.
    pub gossip: String,
    /// The address of the admin API.
    pub admin: String,
    pub state: GossipState,
    pub draining: bool,
    /// False: it only serves clients.
    pub votes: bool,
    /// The cluster removes it when it is gone.
    pub temporary: bool,
    /// It has the key of the CA.
    pub has_ca: bool,
    /// Including that of the meta shard.
    pub replicas: usize,
    #[schema(required, nullable = false)]
    pub replicas_without_majority: Option<usize>,
    /// Of a draining node that answers: the uploaded files that other nodes still have to copy.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub files_to_hand_over: Option<usize>,
    /// Grows with each start; 0: unknown.
    pub incarnation: u64,
    /// How long ago, in words.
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

/// What gossip says about a node.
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
    /// Gives the node its share of the shards again.
    #[serde(default)]
    pub undo: bool,
    /// Refuses a node whose removal would give up files.
    #[serde(default)]
    pub keep_files: bool,
}

/// A drain that has begun, or is cancelled.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct NodeDrain {
    pub node: u32,
    pub draining: bool,
    /// Those that the node still has.
    pub replicas: usize,
    /// The files that a removal would give up.
    #[schema(required)]
    pub removal_warning: Option<String>,
    /// What to do if the node is silent and keeps the key of the CA.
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

/// The CA, and how far its change is.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct CaState {
    /// Of the CA whose certificate the answering node shows.
    pub fingerprint: String,
    /// The number of the latest change; 0: there was none.
    pub change: u32,
    /// Null: no change is under way.
    #[schema(required)]
    pub step: Option<CaChangeStep>,
    /// The nodes that have not taken this step.
    pub waits_for: Vec<u32>,
}

/// A step in the change of the CA.
#[derive(Debug, Clone, Copy, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum CaChangeStep {
    Make,
    Trust,
    Show,
    Forget,
}

/// Begins a change of the CA, unless one is under way.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct RotateCa {
    /// `change` as the caller has read it, so that a repetition begins no second change.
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
    /// Its name.
    pub region: String,
    pub id: u32,
    pub state: RegionState,
    pub nodes: usize,
    pub nodes_alive: usize,
    pub shards: u32,
    pub survival_goal: Goal,
    /// Of each shard; 0: depending on the number of nodes.
    pub voters: u32,
    pub survives: Survives,
    /// Its shards were created.
    pub made: bool,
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

/// The loss that the shards of a region should survive.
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

/// The largest loss after which shards still work.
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
    // A text, so that the handler can name the valid ones.
    #[schema(value_type = Goal)]
    pub survival_goal: String,
    /// Of each shard; by default depending on the number of nodes.
    #[serde(default)]
    pub voters: u32,
    /// Refuses a goal with which the shards would survive less than with the present one.
    #[serde(default)]
    pub keep_survival: bool,
}

/// The region with its new goal; null if the answering node does not know the region yet.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct GoalAnswer(pub Option<RegionWithGoal>);

/// A region, and what its shards survive once their voters have moved.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct RegionWithGoal {
    #[serde(flatten)]
    pub region: ListedRegion,
    pub will_survive: Survives,
}

/// Removes a region. Without `yes` or `accept_loss`, the refusal says what that would do.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema, clap::Args)]
#[group(skip)]
pub struct RegionRemovalRequest {
    /// The region that takes the shards; by default that of an earlier request, or of the asked node.
    #[arg(long, value_name = "REGION")]
    #[arg(help = "Region that takes the shards [default: that of the node that you ask]")]
    pub to: Option<String>,
    /// Removes the region if no data is lost.
    #[serde(default)]
    #[arg(long, help = "Remove the region if no data is lost")]
    pub yes: bool,
    /// Removes it even if data is lost.
    #[serde(default)]
    #[arg(
        long,
        help = "Remove it even if shards without a majority or uploaded files are lost"
    )]
    pub accept_loss: bool,
}

/// The removal of a region, which has begun.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct RegionRemoval {
    /// The region that takes the shards.
    pub to: String,
    /// The nodes that drain now. The caller removes each when it has no replica.
    pub nodes: Vec<u32>,
    /// What is given up, in words.
    pub lost: Vec<String>,
    /// What to do about each silent node that keeps the key of the CA.
    #[serde(default)]
    #[schema(required)]
    pub ca_warnings: Vec<String>,
}

/// The lost users of a region have access again.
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

/// A shard as the answering node sees it. What the node does not know is 0.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ListedShard {
    pub shard: u32,
    pub region: String,
    pub state: ListedShardState,
    /// The first and the last, with a hyphen between them.
    pub slots: String,
    /// Its part in a split, in words.
    pub split: String,
    /// It is about to be split off.
    pub unborn: bool,
    pub voters: Vec<u32>,
    /// The future voters, while they change.
    pub next: Vec<u32>,
    /// Commits need a majority of both the old and the new voters.
    pub joint: bool,
    pub learners: Vec<u32>,
    pub leader: u32,
    pub term: u64,
    /// The last applied index of the Raft log.
    pub applied: u64,
    #[schema(required, nullable = false)]
    pub apply_version: Option<u32>,
    /// How far the slowest voter is behind.
    pub behind: u64,
    /// The version of the shard up to which this node has everything.
    pub watermark: u64,
    pub followers: u32,
    /// The node through which this one follows the shard.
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

/// A shard on all nodes.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ShardHolders {
    pub shard: u32,
    pub nodes: Vec<ShardHolder>,
}

/// A shard on one node. The figures are null if the node does not answer.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ShardHolder {
    #[serde(flatten)]
    pub named: NodeName,
    pub part: HolderPart,
    /// The node through which it follows the shard; 0: none.
    #[schema(required)]
    pub upstream: Option<u32>,
    #[schema(required)]
    pub version: Option<u64>,
    /// In versions. Null also without a leader.
    #[schema(required)]
    pub behind: Option<u64>,
}

/// What a node does in a shard.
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
    /// The first slot of the new shard; by default the middle.
    pub at: Option<u16>,
}

/// A split that the cluster has accepted.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ShardSplit {
    pub shard: u32,
    /// The slots that stay.
    pub keeps: String,
    pub new_shard: u32,
    /// Those of the new shard.
    pub slots: String,
}

/// The search indexes of all nodes.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct IndexList {
    pub indexes: Vec<NodeIndex>,
}

/// The search index of a node. An unreachable one has no figures.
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

/// What an index is doing. `building`: it lacks older messages. `paused`: the disk is nearly full.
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
