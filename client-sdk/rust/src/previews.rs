//! Previews of links.

use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{LinkPreview, PreviewLink};

use crate::client::Client;
use crate::error::Result;

impl Client {
    /// Asks the edge to read a page, for [`Post::preview`](crate::Post::preview). `None` if the
    /// page has no preview, or the edge cannot or may not reach it.
    ///
    /// # Errors
    /// `forbidden` if the operator has turned previews off, and `too_many_requests` after 20 in a
    /// minute.
    pub async fn preview_link(&self, url: impl Into<String>) -> Result<Option<LinkPreview>> {
        let request = Request::PreviewLink(PreviewLink { url: url.into() });
        let preview: LinkPreview = self.request(request).await?;
        Ok(Some(preview).filter(|found| !found.url.is_empty()))
    }
}
