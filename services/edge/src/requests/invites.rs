//! Invitations into groups, and users who ask to join.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_actions::kinds::{self, UserRight};
use folkmoot_actions::{applicant_of, invite_holds, invites_of};
use folkmoot_chat::is_valid;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    AnswerApplicant, Append, Applicant, AskToJoin, ChangeInvite, GetInvites, GroupPreview, Invite,
    Invites, JoinBody, JoinBy, Joined, Kind, Ok as Done, PreviewGroup, Row, SetInvite, TurnDown,
    command, row,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{ClientMsgId, Code, Fault, GroupId, limits};
use futures_util::future::join_all;
use prost::Message;
use tokio::time::{Instant, timeout};

use super::answer::Reply;
use super::applicants::{accept, is_admin, is_invited};
use super::arguments::{group_id, invalid, too_soon, user_id};
use super::contacts::{text, text_line};
use super::create::exists;
use super::send::new_append;
use crate::auth::may_hold_secrets;
use crate::session::Session;
use crate::session::rights::no_such_user;
use crate::session::send_queue::reply_to;

/// Maximum number of applicants in one reply, so that they fit into a frame.
const PAGE_APPLICANTS: u32 = 200;
/// Timeout for asking the home of an invitation's creator whether the invitation is still valid.
const CREATOR_WAIT: Duration = Duration::from_secs(1);

pub(super) async fn preview(session: &Session, request: &PreviewGroup) -> Reply {
    let group = group_id(&request.group)?;
    let found = session.entrance(group, &request.secret).await?;
    let watchable = found.group.admits_watchers() && session.may(UserRight::Join).await?;
    Ok(Body::GroupPreview(GroupPreview {
        group: group.to_bytes(),
        name: found.group.name,
        picture: found.group.picture,
        members: found.group.member_count,
        approval: found.approval,
        member: found.member,
        asked: found.asked,
        watchable,
    }))
}

/// Joins a group that is open or has invited the user. If the group requires approval, only files a
/// request to join.
pub(super) async fn join(session: &Session, request: JoinBy) -> Reply {
    let group = group_id(&request.group)?;
    let reason = text("reason", &request.reason, limits::GREETING_MAX)?;
    let nick = match text_line("nick", &request.nick)? {
        nick if nick.is_empty() => session.recipient.name.lock().clone(),
        nick => session.allowed_nick(nick).await?,
    };
    let (found, link) = session.entrance_with_link(group, &request.secret).await?;
    let asks = found.approval && !found.member;
    let mut seq = 0;
    if asks {
        // If the request lost the link's kind or expiry time, its approval would make a colleague.
        let op = match link.as_ref().is_some_and(is_for_guests) {
            true => command::Op::AskToJoinAsGuest,
            false => command::Op::AskToJoin,
        };
        let ask = op(AskToJoin {
            user: session.user.to_bytes(),
            pass: request.secret,
            name: nick,
            reason,
        });
        session.change(group, ask).await?;
    } else if !found.member {
        seq = add(session, group, nick, link, request.secret).await?;
    }
    Ok(Body::Joined(Joined {
        group: group.to_bytes(),
        seq,
        asked: asks,
    }))
}

/// Makes the session's user a member. Returns the seq of the join entry, or 0 if none was appended.
/// A repeated request changes nothing, so it needs no idempotency key from the client. `link` is
/// the link that gives an applicant's account its kind.
async fn add(
    session: &Session,
    group: GroupId,
    nick: String,
    link: Option<Invite>,
    pass: Bytes,
) -> Result<u64, Fault> {
    let join = join_of(session, nick)?;
    let join = command::Op::Append(Append { pass, ..join });
    let answer = match link.is_some() || is_invited(session, group).await? {
        true => accept(session, group, session.user, join, link).await?,
        false => reply_to(session.port().propose(group, join).await?)?,
    };
    Ok(match answer {
        Body::Sent(sent) => sent.seq,
        _ => 0,
    })
}

/// Builds a join entry. The caller adds the invitation's secret or the user to add.
fn join_of(session: &Session, nick: String) -> Result<Append, Fault> {
    let cluster_port = session.port();
    let body = JoinBody { nick, role: 0 };
    Ok(Append {
        client_msg_id: ClientMsgId::new(cluster_port.stamp()?, session.core.random()).to_bytes(),
        kind: Kind::Join as i32,
        body: body.encode_to_vec().into(),
        ..new_append(session)?
    })
}

/// Adds an invitation, or withdraws one.
pub(super) async fn change(session: &Session, request: ChangeInvite) -> Reply {
    let group = group_id(&request.group)?;
    let cluster_port = session.port();
    let valid_ms = match request.valid_ms {
        0 => limits::INVITE_MS,
        ms if ms > limits::INVITE_MAX_MS => {
            return Err(invalid(
                "valid_ms: an invitation is valid for at most a year",
            ));
        }
        ms => ms,
    };
    if !request.withdraw {
        session.require(UserRight::Invite).await?;
    }
    let is_link = !request.secret.is_empty();
    if is_link && request.secret.len() != limits::SECRET_LEN {
        return Err(invalid(format!(
            "secret: {} bytes are needed",
            limits::SECRET_LEN
        )));
    }
    if !is_link {
        let user = user_id(&request.user)?;
        if !request.withdraw {
            session
                .quota
                .may_look_up(Instant::now())
                .map_err(too_soon)?;
            session.require_known_region(user)?;
            if !exists(cluster_port, user).await? {
                return Err(no_such_user());
            }
            session.require_reach(user).await?;
        }
    }
    let invite = Invite {
        user: if is_link { Bytes::new() } else { request.user },
        secret: request.secret,
        by: session.user.to_bytes(),
        until_ms: cluster_port.wall_ms() + valid_ms,
        uses: request.uses,
        used: 0,
        approval: request.approval,
        accounts: request.accounts && !request.withdraw,
        made_ms: 0,
        account_kind: request.account_kind,
        account_until_ms: request.account_until_ms,
    };
    if is_for_guests(&invite) && !request.withdraw {
        check_for_guests(session, &invite)?;
    }
    let may_invite_accounts = session.core.options.may_invite_accounts;
    if invite.accounts && !may_invite_accounts(cluster_port.placement().state(), session.user) {
        let detail = "only owners and operators of the server make links that create accounts";
        return Err(Fault::new(Code::Forbidden, detail));
    }
    let op = match invite.accounts {
        true if is_for_guests(&invite) => command::Op::SetGuestInvite,
        true => command::Op::SetAccountInvite,
        false => command::Op::SetInvite,
    };
    let set = op(SetInvite {
        user: session.user.to_bytes(),
        invite: Some(invite.clone()),
        withdrawn: request.withdraw,
    });
    session.change(group, set).await?;
    Ok(Body::Invites(Invites {
        invites: if request.withdraw {
            Vec::new()
        } else {
            vec![invite]
        },
        ..Invites::default()
    }))
}

/// Whether a link gives its accounts a kind or an expiry time.
fn is_for_guests(invite: &Invite) -> bool {
    !invite.account_kind.is_empty() || invite.account_until_ms > 0
}

/// Checks the user kind and the expiry time of the accounts that a link creates.
fn check_for_guests(session: &Session, invite: &Invite) -> Result<(), Fault> {
    let cluster_port = session.port();
    if !invite.accounts {
        return Err(invalid(
            "account_kind: only for a link that creates accounts",
        ));
    }
    if (1..=cluster_port.wall_ms()).contains(&invite.account_until_ms) {
        return Err(invalid("account_until_ms: must be in the future"));
    }
    kinds::check(cluster_port.placement().state(), &invite.account_kind)
}

/// Returns the valid invitations that the user may see (on the first page only), and for an admin a
/// page of the users who ask to join.
pub(super) async fn list(session: &Session, request: &GetInvites) -> Reply {
    let group = group_id(&request.group)?;
    let cluster_port = session.port();
    let is_admin = is_admin(session, group).await?;
    let mut answer = Invites::default();
    let mut after = Bytes::new();
    if request.page.is_empty() {
        let all = cluster_port.row_at_home(group, RowKey::Invites).await?;
        let now = cluster_port.wall_ms();
        let me = session.user.to_bytes();
        let sees_links = may_hold_secrets(cluster_port, &session.token_creator);
        let shown = |one: &Invite| {
            is_valid(one, now)
                && (is_admin || one.by == me)
                && (sees_links || one.secret.is_empty())
        };
        let invites = invites_of(all).invites.into_iter().filter(shown).collect();
        answer.invites = without_ended(session, group, invites).await?;
    } else {
        after = RowKey::Applicant(user_id(&request.page)?).to_bytes();
    }
    if is_admin {
        let kind = Some(RowKind::Applicant);
        let (rows, next) = cluster_port
            .rows(group, kind, after, PAGE_APPLICANTS)
            .await?;
        if let Some(Ok(RowKey::Applicant(last))) =
            rows.last().map(|row| RowKey::from_slice(&row.key))
            && !next.is_empty()
        {
            answer.next = last.to_bytes();
        }
        answer.applicants = rows.into_iter().filter_map(applicant).collect();
    }
    Ok(Body::Invites(answer))
}

/// Removes the invitations that are no longer valid because of their creator's state, so that
/// nobody passes them on. Keeps an invitation if its creator's home does not answer.
async fn without_ended(
    session: &Session,
    group: GroupId,
    invites: Vec<Invite>,
) -> Result<Vec<Invite>, Fault> {
    if invites.is_empty() {
        return Ok(invites);
    }
    let cluster_port = session.port();
    let row = cluster_port.row(group, RowKey::Group).await?;
    let Some(row::Value::Group(value)) = row.and_then(|row| row.value) else {
        return Ok(invites);
    };
    let mut checks = Vec::new();
    for invite in &invites {
        checks.push(timeout(
            CREATOR_WAIT,
            invite_holds(cluster_port, group, &value, invite),
        ));
    }
    let answers = join_all(checks).await;
    let judged = invites.into_iter().zip(answers);
    let kept = judged.filter(|(_, holds)| !matches!(holds, Ok(Ok(false))));
    Ok(kept.map(|(invite, _)| invite).collect())
}

fn applicant(row: Row) -> Option<Applicant> {
    let Ok(RowKey::Applicant(user)) = RowKey::from_slice(&row.key) else {
        return None;
    };
    let value = applicant_of(row)?;
    Some(Applicant {
        user: user.to_bytes(),
        name: value.name,
        reason: value.reason,
        asked_ms: value.asked_ms,
    })
}

/// Accepts or turns down a user's request to join.
pub(super) async fn answer(session: &Arc<Session>, request: AnswerApplicant) -> Reply {
    let (group, user) = (group_id(&request.group)?, user_id(&request.user)?);
    let cluster_port = session.port();
    if !request.add {
        let turn = command::Op::TurnDown(TurnDown {
            by: session.user.to_bytes(),
            user: request.user,
        });
        return session.change(group, turn).await;
    }
    if !is_admin(session, group).await? {
        return Err(Fault::new(Code::Forbidden, "only admins answer applicants"));
    }
    let asked = cluster_port
        .row_at_home(group, RowKey::Applicant(user))
        .await?;
    if let Some(applicant) = asked.and_then(applicant_of) {
        let subject = request.user;
        // The user has asked to join, so their settings about invitations do not apply.
        let join = join_of(session, applicant.name)?;
        let join = command::Op::Append(Append { subject, ..join });
        accept(session, group, user, join, None).await?;
    }
    Ok(Body::Ok(Done {}))
}
