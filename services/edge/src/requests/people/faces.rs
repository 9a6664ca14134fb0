//! Pushes the faces (names and pictures) of the senders in a page of a large group, so that the
//! client need not request them.

use std::collections::BTreeSet;
use std::sync::Arc;

use folkmoot_wire::limits::faces::PAGE_WAIT;
use folkmoot_wire::proto::SealedEntry;
use folkmoot_wire::{GroupId, UserId, limits};
use futures_util::future::BoxFuture;
use futures_util::stream::{FuturesUnordered, StreamExt};
use tokio::time::{Instant, timeout, timeout_at};

use crate::faces::{Face, faces_frame, sender_of};
use crate::session::Session;

type Reads = FuturesUnordered<BoxFuture<'static, Option<Face>>>;

/// Whether this session gets the senders' names and pictures with the pages of this group.
pub(crate) async fn has_faces(session: &Session, group: GroupId) -> bool {
    if !session.recipient.faces || group.is_direct() {
        return false;
    }
    let fanout = &session.core.fanout;
    let members = match fanout.members_if_active(session.recipient.id, &group) {
        // The count is 0 while the first session of this edge activates the group.
        Some(members) if members > 0 => members,
        _ => match timeout(PAGE_WAIT, session.group_value(group)).await {
            Ok(Ok(value)) => value.member_count,
            _ => 0,
        },
    };
    members > limits::SMALL_GROUP
}

/// Returns the distinct senders of the entries, newest first, up to [`limits::PEOPLE`].
pub(crate) fn newest_senders<'a>(entries: impl Iterator<Item = &'a SealedEntry>) -> Vec<UserId> {
    let (entries, mut seen) = (Vec::from_iter(entries), BTreeSet::new());
    let newest_first = entries.into_iter().rev();
    let senders = newest_first.filter_map(|entry| sender_of(&entry.header));
    let senders = senders.filter(|user| seen.insert(*user));
    senders.take(limits::PEOPLE).collect()
}

/// Queues the senders' names and pictures before the reply that the caller is about to send. Those
/// that load slowly are pushed later.
pub(crate) async fn push_faces(session: &Arc<Session>, group: GroupId, senders: Vec<UserId>) {
    let (faces, mut found, mut reads) = (&session.core.faces, Vec::new(), Reads::new());
    for user in senders {
        if faces.is_fresh(user) {
            found.extend(faces.show(user));
        } else {
            let faces = Arc::clone(faces);
            reads.push(Box::pin(async move {
                faces.load(user).await;
                faces.show(user)
            }));
        }
    }
    found.extend(next_faces(&mut reads).await);
    if let Some(frame) = faces_frame(found) {
        session.recipient.push_before_reply(frame);
    }
    if !reads.is_empty() {
        session.spawn(push_late(Arc::clone(session), group, reads));
    }
}

/// Pushes the faces that were too slow for the reply, as they arrive. Does nothing if the session
/// already runs its maximum of such tasks.
async fn push_late(session: Arc<Session>, group: GroupId, mut reads: Reads) {
    let Ok(_permit) = session.late_faces.try_acquire() else {
        return;
    };
    while !reads.is_empty() {
        let Some(frame) = faces_frame(next_faces(&mut reads).await) else {
            continue;
        };
        if session.viewer(group).await.is_err() {
            return;
        }
        session.recipient.outbound.push_optional(&group, frame);
    }
}

/// The faces that arrive within [`PAGE_WAIT`].
async fn next_faces(reads: &mut Reads) -> Vec<Face> {
    let (until, mut found) = (Instant::now() + PAGE_WAIT, Vec::new());
    while let Ok(Some(face)) = timeout_at(until, reads.next()).await {
        found.extend(face);
    }
    found
}
