//! Types that several responses share.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The regions and nodes that did not answer in time. Data that only they store is missing from the
/// response.
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
pub struct Unreached {
    /// The names of the regions.
    pub regions: Vec<String>,
    pub nodes: Vec<NodeName>,
}

/// Identifies a node.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct NodeName {
    /// The id of the node.
    pub node: u32,
    pub name: String,
    pub region: String,
}

/// A group in a list. Most fields are null if the group's home region does not answer.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct GroupName {
    pub id: String,
    /// The group's name. Null for a direct chat, or if the group's home region does not answer.
    #[schema(required)]
    pub name: Option<String>,
    pub direct: bool,
    pub encrypted: bool,
    #[schema(required)]
    pub members: Option<u32>,
    #[schema(required)]
    pub open: Option<bool>,
    #[schema(required)]
    pub dissolved: Option<bool>,
    pub frozen: bool,
    /// The name of the group's home region.
    pub home: String,
}
