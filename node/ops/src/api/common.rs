//! Parts of several answers.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// What has not answered in time. The answer lacks what only these know.
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
pub struct Unreached {
    /// The names of the regions.
    pub regions: Vec<String>,
    pub nodes: Vec<NodeName>,
}

/// Names a node.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct NodeName {
    /// Its id.
    pub node: u32,
    pub name: String,
    pub region: String,
}

/// A group in a list. Most fields are null if its home does not answer.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct GroupName {
    pub id: String,
    /// Null also for a direct chat.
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
    /// The name of its home region.
    pub home: String,
}
