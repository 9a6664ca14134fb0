//! The request and the answers of `POST /v1/regions/{region}/remove` and `…/admit`.

use serde::{Deserialize, Serialize};

/// Without `yes` or `accept_loss`, the refusal says what the removal would do.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct RemovalRequest {
    /// The region that takes the shards. `None`: that of an earlier request, or of the asked node.
    pub to: Option<String>,
    /// Removes the region if no data is lost.
    pub yes: bool,
    /// Removes it even if data is lost.
    pub accept_loss: bool,
}

/// A removal that has begun.
#[derive(Debug, Serialize, Deserialize)]
pub struct RemovalAnswer {
    /// The region that takes the shards.
    pub to: String,
    /// The nodes that drain now. The caller removes each when it has no replica.
    pub nodes: Vec<u32>,
    /// What is given up, in words.
    pub lost: Vec<String>,
    /// What to do about each silent node that keeps the key of the CA.
    #[serde(default)]
    pub ca_warnings: Vec<String>,
}

/// The lost users of a region have access again.
#[derive(Debug, Serialize, Deserialize)]
pub struct Admission {
    /// The name of the region.
    pub admitted: String,
}
