//! Previews of links, as the edge sees them.

use std::fmt::Debug;

use async_trait::async_trait;
use folkmoot_wire::Fault;
use folkmoot_wire::proto::LinkPreview;

/// Reads pages for the users of this node.
#[async_trait]
pub trait PreviewService: Debug + Send + Sync + 'static {
    /// The preview of a page. `None` if it has none, does not answer, or may not be called. Users
    /// do not learn which: the reasons would tell them about the network of the node.
    ///
    /// # Errors
    /// `busy` while the node makes too many previews.
    async fn preview(&self, url: &str) -> Result<Option<LinkPreview>, Fault>;
}
