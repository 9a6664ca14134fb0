//! Makes the preview of a link for the user who is about to send it.

use folkmoot_wire::proto::PreviewLink;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::{Code, Fault, link_preview};
use tokio::time::Instant;

use super::answer::Reply;
use super::arguments::too_many;
use crate::session::Session;

pub(super) async fn preview_link(session: &Session, request: &PreviewLink) -> Reply {
    let Some(previews) = session.core.previews() else {
        let detail = "the operator has turned link previews off";
        return Err(Fault::new(Code::Forbidden, detail));
    };
    link_preview::check_url(&request.url)?;
    if let Err(wait) = session.quota.may_preview(Instant::now()) {
        return Err(too_many("link previews", wait));
    }
    let preview = previews.preview(&request.url).await?;
    Ok(Body::LinkPreview(preview.unwrap_or_default()))
}
