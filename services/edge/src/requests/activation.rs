//! Activates and deactivates groups. [`crate::fanout`] explains why a client receives every entry
//! exactly once. An *active* group is open in the client. An entry is *tentative* if another region
//! has accepted it while the group's home region was unreachable.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_ports::LogRange;
use folkmoot_wire::keys::WAITING;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    Activate, Activated, Deactivate, Head, MemberAuthority, Ok as Done, Resume,
};
use folkmoot_wire::{Code, Fault, GroupId, limits, without};
use futures_util::stream::{self, StreamExt};
use tokio::time::{Instant, sleep, timeout, timeout_at};

use super::arguments::{group_id, invalid};
use super::groups::{list_version, remove_unlisted};
use super::opening::add_openings;
use crate::fanout::GroupInfo;
use crate::frames::{self, push};
use crate::group_subscriptions::GroupSubscription;
use crate::session::activation_queue::ActivationRequest;
use crate::session::{PendingRequest, Session};

/// Maximum number of groups that are activated concurrently.
const AT_ONCE: usize = 16;
/// How long to wait for entries that the client has already received from another edge.
const CATCH_UP: Duration = Duration::from_secs(2);
/// After this much of [`CATCH_UP`], the edge also asks the home whether the awaited entries exist.
const ASK_HOME_AFTER: Duration = Duration::from_millis(250);
/// How long to wait for the last entry of the client, if it is in the archive.
const ARCHIVE_WAIT: Duration = Duration::from_millis(500);
/// Room to reserve for the reply to one group, in bytes. The reply is smaller unless it has an
/// opening, the data needed to show the group.
const REPLY_BYTES: usize = 1_024;
/// Maximum bytes of tentative entries sent with the replies, which do not wait for room. The client
/// gets the other entries when they are committed.
const TENTATIVE_BYTES: usize = limits::SESSION_QUEUE_BYTES / 4;

/// The result of [`prepare`] for one group, from which [`go_live`] completes the activation.
pub(crate) struct Prepared {
    reply: Activated,
    /// The group and its state. `None` if the activation has failed.
    joined: Option<(GroupId, GroupInfo)>,
}

/// Queues an activation or deactivation behind the earlier ones of this session.
pub(super) fn queue(session: &Arc<Session>, request: ActivationRequest) {
    if session.activations.push(request) {
        session.spawn(run_queue(Arc::clone(session)));
    }
}

async fn run_queue(session: Arc<Session>) {
    while let Some(next) = session.activations.pop() {
        let within_quota = session.wait_for_quota().await;
        match (next, within_quota) {
            (ActivationRequest::Activate(pending, _), Err(fault)) => {
                pending.reply(Err(fault)).await;
            }
            (ActivationRequest::Activate(pending, request), Ok(())) => {
                activate(&session, pending, request).await;
            }
            // Runs even over the quota, because it reduces the work of the edge.
            (ActivationRequest::Deactivate(pending, request), _) => {
                deactivate(&session, pending, request).await;
            }
        }
    }
}

/// Activates groups. Each group gets its own `Activated` frame, in order: the last one is the
/// reply to the request, and the others are pushes.
async fn activate(session: &Arc<Session>, pending: PendingRequest, request: Activate) {
    if request.groups.is_empty() || request.groups.len() > limits::ACTIVE_GROUPS_MAX {
        let detail = format!("groups: 1 to {}", limits::ACTIVE_GROUPS_MAX);
        return pending.reply(Err(invalid(detail))).await;
    }
    let prepared = prepare(session, &request.groups).await;
    let outbound = &session.recipient.outbound;
    outbound.reserve(REPLY_BYTES * prepared.len().min(64)).await;
    outbound.cork();
    let mut replies = go_live(session, prepared);
    Box::pin(add_openings(session, &request.groups, &mut replies)).await;
    let tentative = tentative(session, &replies);
    let last = replies.pop().unwrap_or_default();
    let activated = |a| push(Body::Activated(a));
    let mut frames: Vec<_> = replies.into_iter().map(activated).collect();
    frames.push(pending.frame(Ok(Body::Activated(last))));
    frames.extend(tentative);
    outbound.uncork(frames);
}

/// Begins the activation of each group (see [`crate::fanout`]): follows the group, registers the
/// session as joining, and reads the head. The deadline keeps an unreachable group from delaying
/// the other groups, or a `Welcome`.
pub(crate) async fn prepare(session: &Arc<Session>, resumes: &[Resume]) -> Vec<Prepared> {
    let until = Instant::now() + limits::ACTIVATE_DEADLINE;
    let prepare = |resume: &Resume| {
        let resume = resume.clone();
        async move {
            let group = resume.group.clone();
            let may_watch = resume.watch || session.recipient.is_visitor;
            let joined = match join(session, resume, until).await {
                Err(fault) if may_watch && fault.code == Code::NotFound => {
                    Err(Box::pin(refuse_watcher(session, &group, until)).await)
                }
                joined => joined,
            };
            match joined {
                Ok((group, reply, info)) => Prepared {
                    reply,
                    joined: Some((group, info)),
                },
                Err(fault) => Prepared {
                    reply: refused(group, fault),
                    joined: None,
                },
            }
        }
    };
    // Collected first, because the closure borrows from this function.
    let work: Vec<_> = resumes.iter().map(prepare).collect();
    stream::iter(work).buffered(AT_ONCE).collect().await
}

/// Starts the live pushes of each prepared group, which completes its activation (see
/// [`crate::fanout`]). The caller has corked the outbound queue, which holds pushes back, so that
/// none overtakes the reply.
pub(crate) fn go_live(session: &Session, prepared: Vec<Prepared>) -> Vec<Activated> {
    let go_live = |Prepared { mut reply, joined }| {
        let Some((group, info)) = joined else {
            return reply;
        };
        let fanout = &session.core.fanout;
        match fanout.go_live(&session.recipient, &group, &info) {
            Ok(live_from) => reply.live_from = live_from,
            Err(code) => {
                fanout.leave(&session.recipient, &group);
                reply = refused(group.to_bytes(), code.into());
            }
        }
        reply
    };
    prepared.into_iter().map(go_live).collect()
}

/// Returns frames with the tentative entries of groups that have just become active. Call it after
/// the groups are live: later entries then arrive as pushes, so the client may get an entry twice,
/// but misses none.
pub(crate) fn tentative(session: &Session, replies: &[Activated]) -> Vec<Bytes> {
    if !session.recipient.tentative {
        return Vec::new();
    }
    let active = replies
        .iter()
        .filter(|reply| reply.error.is_none() && reply.visible_from != WAITING);
    // A request may name the same group several times.
    let groups: BTreeSet<GroupId> = active
        .filter_map(|reply| GroupId::from_slice(&reply.group).ok())
        .collect();
    let share = TENTATIVE_BYTES / groups.len().max(1);
    let frames = groups.into_iter().flat_map(|group| {
        let entries = session.port().tentative(&group);
        let mut room = share;
        let fits = move |frame: &Bytes| {
            let left = room.checked_sub(frame.len());
            room = left.unwrap_or(0);
            left.is_some()
        };
        let frames = frames::tentative(&group, entries, Vec::new());
        frames.into_iter().take_while(fits)
    });
    frames.collect()
}

/// Does the work of [`prepare`] for one group, by the deadline `until`. Returns the group, the
/// reply for the client, and the state that the fan-out needs to make the session live.
async fn join(
    session: &Arc<Session>,
    resume: Resume,
    until: Instant,
) -> Result<(GroupId, Activated, GroupInfo), Fault> {
    let group = group_id(&resume.group)?;
    let subscription = timeout_at(until, subscribe(session, group, resume.watch)).await;
    let (subscription, is_watcher) = subscription.unwrap_or_else(|_| Err(timed_out()))?;
    let (core, recipient) = (&session.core, &session.recipient);
    core.fanout.join(recipient, group, subscription, is_watcher);
    let state = timeout_at(until, read_state(session, group, &resume, is_watcher)).await;
    let state = state.unwrap_or_else(|_| Err(timed_out()));
    if state.is_err() {
        core.fanout.leave(recipient, &group);
    }
    let (reply, info) = state?;
    Ok((group, reply, info))
}

/// Returns the error for a watcher who was refused on the basis of a replica. Clients take
/// `not_found` as final, so the refusal is confirmed first: the replica may not yet have the group,
/// or the setting that admits watchers.
async fn refuse_watcher(session: &Session, group: &[u8], until: Instant) -> Fault {
    let is_watchable = async { session.core.confirm_watchable(group_id(group)?).await };
    match timeout_at(until, is_watchable).await {
        Ok(Ok(false)) => Code::NotFound.into(),
        Ok(Ok(true)) => Fault::new(Code::NotHere, "the copy of the group here is behind"),
        Ok(Err(fault)) => fault,
        Err(_) => timed_out(),
    }
}

/// The reply for a group whose activation has failed.
fn refused(group: Bytes, fault: Fault) -> Activated {
    Activated {
        group,
        error: Some(fault.into()),
        ..Activated::default()
    }
}

fn timed_out() -> Fault {
    Fault::new(
        Code::Unavailable,
        "the home of the group did not answer in time",
    )
}

/// Makes the node follow the group, if the user is a member or may watch it (read it without
/// joining). Also returns whether the session is a watcher.
async fn subscribe(
    session: &Arc<Session>,
    group: GroupId,
    wants_to_watch: bool,
) -> Result<(GroupSubscription, bool), Fault> {
    // Check access first, so that the node does not follow groups for outsiders.
    let watched = match wants_to_watch || session.recipient.is_visitor {
        true => Box::pin(session.admit_watcher(group)).await?,
        false => session.member(group).await.map(|_| None)?,
    };
    let active = session.recipient.groups.lock().active.len();
    let is_active = || session.core.fanout.is_active(&session.recipient, &group);
    if active >= limits::ACTIVE_GROUPS_MAX && !is_active() {
        let detail = format!("at most {} active groups", limits::ACTIVE_GROUPS_MAX);
        return Err(invalid(detail));
    }
    match session.core.subscriptions.subscribe(group).await {
        Ok(subscription) => Ok((subscription, watched.is_some())),
        Err(fault) if fault.code == Code::NotFound => {
            Err(Box::pin(session.missing_group(group)).await)
        }
        Err(fault) => Err(fault),
    }
}

/// Reads the state of the group after the session was registered, so that no later change is
/// missed.
async fn read_state(
    session: &Session,
    group: GroupId,
    resume: &Resume,
    is_watcher: bool,
) -> Result<(Activated, GroupInfo), Fault> {
    let deadline = Instant::now() + CATCH_UP;
    let head = catch_up(session, group, resume.seq, deadline).await?;
    let (info, cursor) = if is_watcher {
        let found = session.watching(group).await?;
        // The rows may have come from the home, which is ahead.
        let head = match head.seq < found.group.seq {
            true => session.head_at(group, found.group.seq, deadline).await?,
            false => head,
        };
        let visible_from = found.visible_from(head.seq);
        session.note_arrival(group, visible_from);
        (GroupInfo::of_watcher(head, visible_from, &found), None)
    } else {
        let (head, member) = membership(session, group, head, deadline).await?;
        let value = session.group_value(group).await?;
        let info = GroupInfo::of_member(head, &member, value);
        (info, session.own_cursor(group).await?)
    };
    let resumed = can_resume(session, group, resume, &info.head, info.visible_from).await?;
    let reply = Activated {
        group: group.to_bytes(),
        head: Some(info.head.clone()),
        resumed,
        live_from: 0,
        cursor,
        visible_from: info.visible_from,
        error: None,
        keep_ms: session.period(group, &info.value, &info.head).keep_ms(),
        // The newest entry never counts as expired, just as retention never deletes it.
        expired_seq: (info.value.expired)
            .map_or(0, |mark| mark.seq.min(info.head.seq.saturating_sub(1))),
        opening: None,
        watching: is_watcher,
    };
    Ok((reply, info))
}

/// Waits until this node has the entries that the client has. It does not wait for entries that the
/// home has lost.
async fn catch_up(
    session: &Session,
    group: GroupId,
    seq: u64,
    deadline: Instant,
) -> Result<Head, Fault> {
    tokio::select! {
        biased;
        head = session.head_at(group, seq, deadline) => head,
        Some(end) = end_before(session, group, seq) => {
            session.head_at(group, end, deadline).await
        }
    }
}

/// Waits until this node has the entry that made the user a member. Returns a head that includes
/// that entry, and the user's membership.
async fn membership(
    session: &Session,
    group: GroupId,
    mut head: Head,
    deadline: Instant,
) -> Result<(Head, MemberAuthority), Fault> {
    loop {
        let member = session.member(group).await?.authority.unwrap_or_default();
        if member.seq <= head.seq {
            return Ok((head, member));
        }
        // The row came from the home, which is ahead, or the user left and joined again.
        head = session.head_at(group, member.seq, deadline).await?;
    }
}

/// Returns the last seq of the log if the home confirms that it is lower than `seq`, which means
/// that an operator has restored a backup. A replica, even that of a voter, cannot prove this,
/// because it may only lag.
async fn end_before(session: &Session, group: GroupId, seq: u64) -> Option<u64> {
    if seq == 0 {
        return None;
    }
    sleep(ASK_HOME_AFTER).await;
    let head = session.port().confirmed_head(group).await.ok()??;
    (head.seq < seq).then_some(head.seq)
}

/// Whether the log contains the client's `(seq, chain)`, so that the client can continue from
/// there.
async fn can_resume(
    session: &Session,
    group: GroupId,
    resume: &Resume,
    head: &Head,
    visible_from: u64,
) -> Result<bool, Fault> {
    without!(ResumeCheck => { return Ok(true); });
    if resume.seq == 0 {
        return Ok(true);
    }
    // `catch_up` has waited for this entry, unless the home has lost it.
    if resume.seq > head.seq {
        return Ok(false);
    }
    // A client that has seen nothing yet continues from the entry before the first visible one.
    if resume.seq + 1 < visible_from {
        return Ok(false);
    }
    if resume.seq == head.seq {
        return Ok(resume.chain == head.chain);
    }
    if let Some(floor) = &head.floor
        && resume.seq <= floor.seq
    {
        return Ok(resume.seq == floor.seq && resume.chain == floor.chain);
    }
    if let Some(last) = head.archived.as_ref().filter(|last| last.seq == resume.seq) {
        return Ok(resume.chain == last.chain);
    }
    let found = has_entry(session, group, resume);
    if !head.is_archived(resume.seq) {
        return found.await;
    }
    // Activation must work while the archive's bucket is unavailable, so assume a match then. A
    // refusal would make the client drop its history. If the histories do differ, the client
    // notices that from the chain of the next entry.
    match timeout(ARCHIVE_WAIT, found).await {
        Ok(Err(fault)) if fault.code.temporary() => Ok(true),
        found => found.unwrap_or(Ok(true)),
    }
}

/// Whether the log has an entry with the client's seq and chain hash. False if it was deleted.
async fn has_entry(session: &Session, group: GroupId, resume: &Resume) -> Result<bool, Fault> {
    let range = LogRange::entry(resume.seq);
    let page = session.port().stored_log(group, range).await?;
    if page.slice.gone {
        return Ok(false);
    }
    match page.entries().next() {
        Some(entry) => Ok(entry.chain == resume.chain),
        None => Err(Code::NotHere.into()),
    }
}

/// Deactivates groups: the client then gets unread counts instead of entries.
async fn deactivate(session: &Arc<Session>, pending: PendingRequest, request: Deactivate) {
    let groups: Result<Vec<GroupId>, Fault> =
        request.groups.iter().map(|bytes| group_id(bytes)).collect();
    let groups = match groups {
        Ok(groups) if groups.len() <= limits::ACTIVE_GROUPS_MAX => groups,
        Ok(_) => {
            let detail = format!("at most {} groups", limits::ACTIVE_GROUPS_MAX);
            return pending.reply(Err(invalid(detail))).await;
        }
        Err(fault) => return pending.reply(Err(fault)).await,
    };
    // With version 0, `remove_unlisted` removes nothing.
    let list = match session.recipient.is_visitor {
        true => 0,
        false => list_version(session).await.unwrap_or(0),
    };
    let (fanout, recipient) = (&session.core.fanout, &session.recipient);
    for group in groups.iter().copied() {
        if !fanout.is_active(recipient, &group) {
            continue;
        }
        // A watcher who has joined since the activation has the group among the passive groups.
        let is_listed = recipient.groups.lock().passive.contains(&group);
        let may_be_member = is_listed || fanout.is_active_member(recipient, &group);
        fanout.leave(recipient, &group);
        if may_be_member
            && session.member(group).await.is_ok()
            && let Ok(head) = session.head(group).await
        {
            let cursor = session.own_cursor(group).await.ok();
            let count = cursor.map(|cursor| cursor.map_or(0, |cursor| cursor.count));
            fanout.add_passive(recipient, group, Some(&head), count);
        }
    }
    let _ = remove_unlisted(session, list, groups.into_iter()).await;
    pending.reply(Ok(Body::Ok(Done {}))).await;
}
