//! Answers about the places where the data of a group or a person lies.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::common::NodeName;

/// All copies of a group's data. For a person, it lists the copies of the private group that stores
/// the person's own data.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct DataCopies {
    pub group: String,
    /// The name of the home region.
    pub region: String,
    /// The jurisdiction of the home region. Null: the data may be stored anywhere.
    #[schema(required)]
    pub jurisdiction: Option<String>,
    pub copies: Vec<DataCopy>,
    /// The nodes that did not answer, and may have further copies.
    pub silent_nodes: Vec<NodeName>,
}

/// A copy of one kind of a group's data, such as its files, in one location.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct DataCopy {
    /// The name of the node or the bucket, or the URL of the backup.
    pub place: String,
    /// The region of the node. Null for a bucket or a backup.
    #[schema(required)]
    pub region: Option<String>,
    pub content: CopyContent,
    pub medium: CopyMedium,
    /// Whether the copy is stored outside the jurisdiction. A copy in memory does not count as
    /// stored.
    pub rests_abroad: bool,
    /// More about the copy, such as the number of files. May be empty.
    pub detail: String,
}

/// The kind of data in a copy.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum CopyContent {
    /// Entries and rows.
    Replica,
    /// Messages that wait for the home.
    TentativeMessages,
    /// Uploaded files. In a bucket, also archived messages.
    Files,
    SearchIndex,
    /// Moderators' cases, with their copies of what was reported.
    Reports,
    /// Recalled messages that a legal hold keeps.
    HeldCopies,
    /// Deleted data that may still lie in the files of the store or in a Raft log. It is listed for
    /// each node that has yet to confirm that the region has settled.
    Remains,
    Everything,
}

/// Where a copy is kept.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum CopyMedium {
    Disk,
    Memory,
    Bucket,
    Backup,
}
