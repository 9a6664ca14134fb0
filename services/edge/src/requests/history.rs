//! Returns pages of a group's log.

use std::sync::Arc;
use std::time::Duration;

use folkmoot_ports::LogRange;
use folkmoot_wire::keys::WAITING;
use folkmoot_wire::page::LogPage;
use folkmoot_wire::proto::{Head, History, LogSlice, SealedEntry};
use folkmoot_wire::{Code, Fault, GroupId, limits};
use tokio::time::Instant;

use super::arguments::{group_id, page_limit};
use super::people::faces::{has_faces, newest_senders, push_faces};
use crate::session::{PendingRequest, Session};
use crate::stats::Counters;

/// Maximum time that a watcher's request waits for this node to receive the entries of the page.
const CATCH_UP: Duration = Duration::from_secs(1);

/// Answers a `History` request. Run it in a task of its own, because the page may have to wait for
/// memory.
pub(super) async fn reply(session: Arc<Session>, pending: PendingRequest, request: History) {
    if let Err(fault) = session.wait_for_quota().await {
        return pending.reply(Err(fault)).await;
    }
    match session.core.history_budget.reserve(&session.pages).await {
        Some(reservation) => {
            let result = history(&session, &request).await;
            if let Ok(page) = &result
                && let Ok(group) = group_id(&request.group)
                && has_faces(&session, group).await
            {
                let senders = newest_senders(page.entries());
                push_faces(&session, group, senders).await;
            }
            pending.reply_page(result, reservation).await;
        }
        None => {
            Counters::add(&session.core.counters.refused_pages);
            let fault = session.core.retry_within(limits::PAGES_RETRY, Code::Busy);
            pending.reply(Err(fault)).await;
        }
    }
}

/// Reads the requested page of a group's log, limited to what the user may see. If the read shows
/// that the user has lost access, also deactivates the group in the session.
pub(super) async fn history(session: &Session, request: &History) -> Result<LogPage, Fault> {
    let group = group_id(&request.group)?;
    let viewer = session.viewer(group).await?;
    let visible_from = viewer.visible_from;
    let range = range(request, visible_from);
    let page = match range {
        Some(range) => {
            let range = LogRange {
                reader: (!viewer.is_watcher()).then_some(session.user),
                ..range
            };
            let page = session.port().log(group, range).await;
            if let Err(fault) = &page
                && matches!(fault.code, Code::NotFound | Code::Banned)
                && session.core.fanout.is_active(&session.recipient, &group)
            {
                // Another node knows that the user has lost access. Stop the pushes, too.
                let recipient = &session.recipient;
                session.core.fanout.leave(recipient, &group);
                recipient.outbound.lose(group, fault.code);
            }
            match page {
                Err(fault) if fault.code == Code::NotHere => {
                    past_the_end(session, group, &range).await.ok_or(fault)?
                }
                page => page?,
            }
        }
        None => empty(session.head(group).await?),
    };
    if viewer.is_watcher() {
        // The replica that served the page checks access only for members, and may be ahead of this
        // node. One of the page's entries may have ended access for watchers, so catch up and check
        // again.
        let last = page.slice.covers.map_or(0, |covers| covers.to);
        let deadline = Instant::now() + CATCH_UP;
        session.head_at(group, last, deadline).await?;
        session.watching(group).await?;
    }
    let mut page = visible(page, visible_from);
    if !session.verifies_anonymous {
        // The client would reject the whole page. It accepts the blank entries that these become.
        page.erase_where(SealedEntry::is_anonymous);
    }
    page.slice.group = group.to_bytes();
    Ok(page)
}

fn empty(head: Head) -> LogPage {
    LogPage::from(LogSlice {
        head: Some(head),
        ..LogSlice::default()
    })
}

/// Returns an empty page if the home confirms that `range` begins after its last entry. `None`: the
/// entries may exist, and the client should retry.
async fn past_the_end(session: &Session, group: GroupId, range: &LogRange) -> Option<LogPage> {
    let head = session.port().confirmed_head(group).await.ok()??;
    (head.seq < range.after).then(|| empty(head.for_others()))
}

fn is_backward(request: &History) -> bool {
    request.backward || (request.after == 0 && request.before > 0)
}

/// The part of the requested range that the member may see, or `None` if there is none.
fn range(request: &History, visible_from: u64) -> Option<LogRange> {
    let backward = is_backward(request);
    let after = request.after.max(visible_from - 1);
    if visible_from == WAITING || (request.before > 0 && request.before <= after.saturating_add(1))
    {
        return None;
    }
    Some(LogRange {
        limit: page_limit(request.limit, limits::PAGE_ENTRIES),
        backward,
        ..LogRange::between(after, request.before)
    })
}

/// Removes all entries before `visible_from` and the texts of their edits, in case the cluster
/// returned more than it was asked for.
fn visible(mut page: LogPage, visible_from: u64) -> LogPage {
    let Some(covers) = &mut page.slice.covers else {
        page.begin_at(u64::MAX);
        return page;
    };
    if covers.from < visible_from {
        covers.from = visible_from.min(covers.to + 1);
        page.slice.chain_before.clear();
        page.begin_at(visible_from);
    }
    page.erase_where(|entry| entry.edits_before(visible_from));
    page
}

#[cfg(test)]
mod tests;
