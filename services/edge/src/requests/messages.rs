//! Returns single messages, such as quoted ones, threads, and the hits of a search.

use std::sync::Arc;

use folkmoot_ports::search::Reader;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{GetMessages, Search};
use folkmoot_wire::{Code, limits};
use tokio::time::Instant;

use super::answer::Reply;
use super::arguments::{check_list, group_id, too_many};
use super::people::faces::{has_faces, newest_senders, push_faces};
use crate::session::Session;

pub(super) async fn get_messages(session: &Arc<Session>, request: GetMessages) -> Reply {
    let group = group_id(&request.group)?;
    check_list("seqs", &request.seqs, limits::MESSAGES)?;
    let (core, viewer) = (&session.core, session.viewer(group).await?);
    let visible_from = viewer.visible_from;
    let found = match viewer.is_watcher() {
        true => Box::pin(core.shared_messages(group, request, visible_from)).await?,
        false => {
            core.cluster_port
                .messages(group, request, visible_from)
                .await?
        }
    };
    // The read may have waited for new entries, and one of them may remove the user.
    session.viewer(group).await?;
    if has_faces(session, group).await {
        let senders = newest_senders(found.entries.iter());
        push_faces(session, group, senders).await;
    }
    Ok(Body::Messages(found))
}

pub(super) async fn search(session: &Session, request: Search) -> Reply {
    let service = session.core.options.search.as_ref();
    let service = service.ok_or(Code::UnknownRequest)?;
    if let Err(wait) = session.quota.may_search(Instant::now()) {
        return Err(too_many("searches", wait));
    }
    if !request.group.is_empty() {
        session.member(group_id(&request.group)?).await?;
    }
    let results = service.search(Reader::User(session.user), request).await?;
    Ok(Body::SearchResults(results))
}
