//! Answers about the places where the data of a group or a person lies.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::common::NodeName;

/// All copies of a group. Those of a person are the copies of their self group.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct DataCopies {
    pub group: String,
    /// The name of the home region.
    pub region: String,
    /// The jurisdiction of that region. Null: the data may rest anywhere.
    #[schema(required)]
    pub jurisdiction: Option<String>,
    pub copies: Vec<DataCopy>,
    /// The nodes that did not answer, and may have further copies.
    pub silent_nodes: Vec<NodeName>,
}

/// One kind of data of a group in one place.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct DataCopy {
    /// The name of the node or the bucket, or the URL of the backup.
    pub place: String,
    /// The region of the node. Null for a bucket or a backup.
    #[schema(required)]
    pub region: Option<String>,
    pub content: CopyContent,
    pub medium: CopyMedium,
    /// Whether the copy is stored outside the jurisdiction. A copy in memory is not stored.
    pub rests_abroad: bool,
    /// More about the copy, such as the number of files. May be empty.
    pub detail: String,
}

/// What a copy consists of.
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
