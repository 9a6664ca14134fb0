//! The newest messages of a group. A group has only one view, so all readers share it.

use std::time::Duration;

use folkmoot_client::{Change, Client, Code, Fault, GroupId, Message, Notice, Unsent, View};
use futures_util::FutureExt;
use tokio::sync::{mpsc, oneshot};

use crate::failure::{Failure, Result};
use crate::feed::{Feed, Stream, Subscription, changed_rows, persist, publish};
use crate::records::records;
use crate::session::Session;

/// Number of older entries that one call loads.
const OLDER_ENTRIES: u32 = 50;
/// How long older entries can take without a session. The local store answers sooner, and the view
/// shows no new message while it waits.
const OFFLINE_WAIT: Duration = Duration::from_secs(2);

/// A caller who waits for older messages.
pub(crate) type OlderWaiter = oneshot::Sender<Result<()>>;

#[derive(PartialEq)]
pub(crate) struct Snapshot {
    messages: Vec<Message>,
    unsent: Vec<Unsent>,
    notices: Vec<Notice>,
    has_older: bool,
}

pub(crate) struct TimelineChange {
    seqs: Vec<u64>,
    changed: Vec<Message>,
    unsent: Vec<Unsent>,
    /// All private notices of the group, which only this user sees, the oldest one first.
    notices: Vec<Notice>,
    has_older: bool,
}

records! {
    /// Internal: the seqs of all messages in their order, and those that this reader lacks.
    TimelineChange(it: TimelineChange) {
        seqs: Vec<u64>,
        changed: Vec<Message>,
        unsent: Vec<Unsent>,
        notices: Vec<Notice>,
        has_older: bool,
    }
}

/// Publishes the timeline until it ends, and returns the reason.
pub(crate) async fn follow(
    session: &Session,
    client: &Client,
    group: GroupId,
    feed: &Feed<Snapshot>,
    mut older_waiters: mpsc::Receiver<OlderWaiter>,
) -> Failure {
    let group = client.group(group);
    let mut view = match persist(|| group.view()).await {
        Ok(view) => view,
        Err(failure) => return failure,
    };
    let mut may_have_older = true;
    loop {
        let max_messages = session.staying_at_end.lock().get(&group.id()).copied();
        if let Some(max_messages) = max_messages {
            view.stay_at_end(max_messages as usize);
        }
        let messages: Vec<Message> = view.messages().cloned().collect();
        let snapshot = Snapshot {
            has_older: may_have_older && messages.first().is_none_or(|first| first.seq() > 1),
            unsent: view.unsent(),
            notices: view.notices().to_vec(),
            messages,
        };
        publish(feed, snapshot);
        tokio::select! {
            change = view.next() => {
                let Some(change) = change else {
                    return why_reading_ended(client).await;
                };
                may_have_older |= change == Change::Restarted;
                // One snapshot for all changes that have arrived.
                while let Some(Some(change)) = view.next().now_or_never() {
                    may_have_older |= change == Change::Restarted;
                }
            }
            Some(waiter) = older_waiters.recv() => {
                let loaded = load_older(&mut view, session.is_online()).await;
                // The caller may have gone.
                let _ = waiter.send(loaded.map(|has_more| may_have_older = has_more));
            }
        }
    }
}

/// Why the entries of a group have ended: the client has ended, or the user may no longer read them.
pub(crate) async fn why_reading_ended(client: &Client) -> Failure {
    match client.stored().await {
        Ok(()) => Failure::access_lost(),
        Err(error) => error.into(),
    }
}

async fn load_older(view: &mut View, is_online: bool) -> Result<bool> {
    let loading = view.load_older(OLDER_ENTRIES);
    if is_online {
        return Ok(loading.await?);
    }
    let Ok(loaded) = tokio::time::timeout(OFFLINE_WAIT, loading).await else {
        let detail = "older messages are not on this device, and it has no connection";
        return Err(Fault::new(Code::Unavailable, detail).into());
    };
    Ok(loaded?)
}

pub(crate) fn changes(subscription: Subscription<Snapshot>) -> Stream<TimelineChange> {
    subscription.changes(|before, now| {
        let before = before.map_or(&[][..], |before| &before.messages);
        TimelineChange {
            seqs: now.messages.iter().map(Message::seq).collect(),
            changed: changed_rows(before, &now.messages, Message::seq),
            unsent: now.unsent.clone(),
            notices: now.notices.clone(),
            has_older: now.has_older,
        }
    })
}
