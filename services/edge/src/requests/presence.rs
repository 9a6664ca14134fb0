//! Handles requests about the presence of members: who is online, away or typing.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use folkmoot_actions::kinds::UserRight;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{Ok as Done, Presences, Typing, WatchPresence};
use folkmoot_wire::{Code, Fault, GroupId, UserId, limits};
use futures_util::stream::{self, StreamExt, TryStreamExt};
use tokio::time::sleep;

use super::answer::Reply;
use super::arguments::{group_id, invalid, user_id};
use super::blocks::may_be_blocked_by;
use crate::session::{PendingRequest, Session};
use crate::state::Core;

/// Number of member rows that are read at the same time.
const AT_ONCE: usize = 16;

/// Decodes a group id, and checks that the session has the group active as a member. The fan-out
/// ensures that the user is still a member.
fn active_group(session: &Session, group: &[u8]) -> Result<GroupId, Fault> {
    let group = group_id(group)?;
    let fanout = &session.core.fanout;
    let is_active = fanout.is_active_member(&session.recipient, &group);
    is_active.ok_or_else(|| invalid("the group is not active: activate it first, as a member"))?;
    Ok(group)
}

/// Replaces the users whose presence the session follows in a group, and returns their presence as
/// far as it is known.
pub(super) async fn watch(session: &Arc<Session>, request: &WatchPresence) -> Reply {
    let own = session.user.self_group();
    let group = match group_id(&request.group)? {
        group if group == own => group, // to watch friends and colleagues
        _ => active_group(session, &request.group)?,
    };
    let max = limits::WATCHED_USERS;
    let too_many = || invalid(format!("users: a session can watch at most {max}"));
    if request.users.len() > max {
        return Err(too_many());
    }
    let users = request.users.iter().map(|user| user_id(user));
    let mut users: BTreeSet<UserId> = users.collect::<Result<_, _>>()?;
    if !users.is_empty() {
        let start = || session.spawn(check_watches(Arc::clone(session)));
        session.watch_checks.call_once(start);
    }
    // In a group, a watch ends when the watched member leaves, so only new ids need a check. In the
    // self group, check all: no push ends the watch of a colleague whom the user may no longer
    // reach.
    let presence = &session.core.presence;
    let shown = match group == own {
        true => Vec::new(),
        false => presence.take_shown(session.recipient.id, group, &mut users),
    };
    let mut members = members_among(session, group, users).await?;
    members.extend(shown.into_iter().map(|user| (user, true)));
    let watch = |members| {
        let known = presence.watch(&session.recipient, group, members);
        known.map_err(|_| too_many())
    };
    let mut users = watch(members.clone())?;
    let hidden = members.iter().filter(|(_, shows)| !**shows);
    let hidden: BTreeSet<UserId> = hidden.map(|(user, _)| *user).collect();
    if !hidden.is_empty() {
        // A hidden user may have become visible before the watch began. The session then got
        // no push about it, so check again.
        members.extend(members_among(session, group, hidden).await?);
        // The client replaces its state with the reply, which therefore has to include the
        // changes that were pushed meanwhile.
        users = watch(members)?;
    }
    Ok(Body::Presences(Presences {
        group: group.to_bytes(),
        users,
    }))
}

/// Periodically hides the presence of users whom the session may no longer see. No push tells of a
/// block or of a lost right, and the edge can miss the push about a member who leaves.
async fn check_watches(session: Arc<Session>) {
    let mut pause = limits::room::WATCH_CHECK;
    loop {
        sleep(pause).await;
        pause = limits::room::WATCH_CHECK;
        for (group, users) in session.core.presence.watches_of(session.recipient.id) {
            // Boxed, because this task sleeps nearly all the time.
            if Box::pin(check_group(&session, group, users)).await {
                // Check again sooner: the user may have been hidden only because a home did not
                // answer.
                pause = limits::PRESENCE_RENEW;
            }
        }
    }
}

/// Checks again whose presence the session may see in one group. Returns whether it has hidden a
/// user. The watch stays, so that a later check can show the user again.
async fn check_group(session: &Session, group: GroupId, users: BTreeMap<UserId, bool>) -> bool {
    let (core, recipient) = (&session.core, &session.recipient);
    let mut members = BTreeMap::new();
    if group == session.user.self_group() || core.fanout.is_active_member(recipient, &group) {
        let ids: BTreeSet<UserId> = users.keys().copied().collect();
        members = members_among(session, group, ids).await.unwrap_or_default();
    }
    let mut has_hidden = false;
    for (user, showed) in users {
        let shows = members.get(&user) == Some(&true);
        if shows != showed {
            core.presence.set_shown(recipient.id, group, user, shows);
            has_hidden |= showed;
        }
    }
    has_hidden
}

/// Returns the members among `users`, each with whether their presence is visible in this group. A
/// client gets no presence of users who share no group with its user.
async fn members_among(
    session: &Session,
    group: GroupId,
    users: BTreeSet<UserId>,
) -> Result<BTreeMap<UserId, bool>, Fault> {
    let is_colleague = session.is_in_team() && session.may(UserRight::Directory).await == Ok(true);
    let members: Vec<Option<(UserId, bool)>> = stream::iter(users)
        .map(|user| async move {
            let is_reached = is_colleague && session.reaches(user).await == Ok(true);
            let colleague = is_reached.then_some(session.user);
            let shows = session.core.shows_presence(group, user, colleague).await?;
            // For friends and colleagues, `shows_presence` has already checked for a block.
            let is_blocked = shows == Some(true)
                && group.self_user().is_none()
                && may_be_blocked_by(session, user).await;
            Ok::<_, Fault>(shows.map(|shows| (user, shows && !is_blocked)))
        })
        .buffer_unordered(AT_ONCE)
        .try_collect()
        .await?;
    Ok(members.into_iter().flatten().collect())
}

pub(super) async fn typing(session: &Session, request: &Typing) -> Reply {
    let group = active_group(session, &request.group)?;
    let members = session.group_value(group).await?.member_count;
    check_may_type(&session.core, group, session.user, members).await?;
    let group = (!request.stopped).then_some(group);
    session.core.presence.typing(&session.recipient, group);
    Ok(Body::Ok(Done {}))
}

/// Checks that the user may send typing notifications: the group is small, and the user is not
/// muted. `members` is the size of the group.
pub(crate) async fn check_may_type(
    core: &Core,
    group: GroupId,
    user: UserId,
    members: u32,
) -> Result<(), Fault> {
    if members > limits::SMALL_GROUP {
        let max = limits::SMALL_GROUP;
        let detail = format!("only available in groups of up to {max} members");
        return Err(invalid(detail));
    }
    let me = core.authority(group, user).await?;
    if me.silenced_until_ms() > core.cluster_port.wall_ms() {
        return Err(Code::Muted.into());
    }
    Ok(())
}

pub(super) async fn set_away(session: &Session, pending: PendingRequest, is_away: bool) {
    session.core.set_away(&session.recipient, is_away);
    pending.reply(Ok(Body::Ok(Done {}))).await;
}
