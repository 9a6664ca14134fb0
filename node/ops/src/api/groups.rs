//! Requests and answers about groups, their logs, and exports.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::entry_line::EntryLine;

/// Chooses a page of the groups of a node.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct GroupPageQuery {
    /// Where the page begins: the id of the preceding group, or `next` from the previous answer.
    #[serde(default)]
    pub after: String,
    /// The maximum number of groups. 0: the default page size.
    #[serde(default)]
    pub limit: u32,
    /// Only the groups with this name, ignoring case and accents. Empty: all.
    #[serde(default)]
    pub name: String,
}

/// A page of the groups of which a node has a replica.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct GroupPage {
    pub groups: Vec<GroupSummary>,
    /// The value of `after` for the next page. Empty on the last page.
    pub next: String,
}

/// Chooses which node's replica of a group to read.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct GroupCopyQuery {
    /// The number or name of a node. Empty: the nearest replica.
    #[serde(default)]
    pub node: String,
}

/// A group or, if the query has `node`, that node's replica of it.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(untagged)]
pub enum GroupOrCopy {
    Group(GroupSummary),
    Copy(GroupCopy),
}

/// A group, with the seq and the hash of its newest log entry.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct GroupSummary {
    pub group: String,
    pub name: String,
    /// The group's home region.
    pub home: String,
    /// The region in which the group was created.
    pub born: String,
    pub shard: u32,
    pub members: u32,
    pub member_cap: u32,
    pub open: bool,
    pub dissolved: bool,
    /// The timestamp of the last entry.
    pub hlc: String,
    #[serde(flatten)]
    pub head: GroupHead,
}

/// One node's replica of a group. Identical replicas have the same digests.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct GroupCopy {
    pub group: String,
    pub node: u32,
    pub members_listed: u64,
    pub digest_of_members: String,
    pub digest_of_cursors: String,
    pub digest_of_profile: String,
    #[serde(flatten)]
    pub head: GroupHead,
}

/// A summary of a group's replica: its newest log entry, and a digest of its other state (`rows`),
/// such as memberships. Hashes are in hex.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct GroupHead {
    pub seq: u64,
    /// The number of messages.
    pub count: u64,
    pub chain: String,
    pub rows: u64,
    pub rows_digest: String,
    pub version: u64,
}

/// A group to create.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct GroupCreation {
    pub name: String,
    /// The group's home region. Empty: the owner's home region if that region is in a jurisdiction,
    /// otherwise this node's region.
    #[serde(default)]
    pub region: String,
    /// The owner's id or name. Empty: the built-in user `operator`.
    #[serde(default)]
    pub owner: String,
    /// The owner's display name in the group.
    #[serde(default)]
    pub nick: String,
    /// Whether every user may join and read the group. By default false.
    #[serde(default)]
    pub open: bool,
    /// The maximum number of members. 0: the default of 500.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub member_cap: u32,
}

fn is_zero(number: &u32) -> bool {
    *number == 0
}

/// The ids of a new group and of its owner.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct CreatedGroup {
    pub group: String,
    pub owner: String,
}

/// Chooses entries of a log.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct GroupLogQuery {
    /// Only entries after this seq.
    #[serde(default)]
    pub after: u64,
    /// The maximum number of entries. Default: 1.
    #[serde(default)]
    pub limit: u32,
    /// The number or name of the node whose replica to read. Empty: the nearest replica.
    #[serde(default)]
    pub node: String,
    /// The reason, for the audit log. Required unless you call from the node's machine.
    #[serde(default)]
    pub reason: String,
}

/// Entries of the log of a group.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct GroupLog {
    pub group: String,
    /// The seq of the newest entry.
    pub head: u64,
    /// The entries up to this seq are in the archive.
    #[schema(required)]
    pub archived: Option<u64>,
    pub entries: Vec<EntryLine>,
}

/// The region to which a group moves.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct Rehome {
    pub region: String,
}

/// A started move of a group from one region to another.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct BegunMove {
    pub group: String,
    pub from: String,
    pub from_shard: u32,
    pub to: String,
    pub to_shard: u32,
    pub epoch: u64,
}

/// The home region of a group.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct GroupHome {
    pub group: String,
    /// The name of the region.
    pub home: String,
    pub shard: u32,
    pub epoch: u64,
    pub state: MovePhase,
}

/// The phase of a group's move. `here`: no move is under way.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum MovePhase {
    Here,
    Copied,
    Fenced,
    Gone,
    Arriving,
    Cancelled,
}

/// Why somebody exports messages.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ExportReason {
    /// The reason, for the audit log. Required unless you call from the node's machine.
    #[serde(default)]
    pub reason: String,
}

/// What to add to the export of a person.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct PersonExportQuery {
    /// Also exports other people's messages that the person can read.
    #[serde(default)]
    pub conversations: bool,
    /// Has no effect: the export always finds all groups of the person.
    #[serde(default)]
    pub all_groups: bool,
    /// The reason, for the audit log.
    #[serde(default)]
    pub reason: String,
}
