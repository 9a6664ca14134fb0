//! Starts calls, and connects devices to the call's forwarder (media server). A *seat* is the place
//! of one device in a call.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_actions::rings::ring_of;
use folkmoot_chat::running_call;
use folkmoot_ports::calls::{CallId, group_of};
use folkmoot_ports::member_in;
use folkmoot_wire::entry::{APPEND_CALL, holds};
use folkmoot_wire::limits::calls::{
    JOINS_PER_MINUTE, MESSAGE_BYTES, OFFER_BYTES, RUNG, SEATS, STARTS_PER_MINUTE,
};
use folkmoot_wire::proto::call_request::What;
use folkmoot_wire::proto::change_call::Change;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    AnswerCall, AnswerRing, Append, CallInfo, CallReply, Cipher, ClaimedSession, Content,
    DescribeCall, EncryptedParts, GetCall, GroupKind, GroupValue, JoinCall, LeaveCall, LeaveSeat,
    MoveCall, NewCall, Ok as Done, StartCall, TakeSeat,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, Fault, GroupId, NodeId};
use prost::Message;
use tokio::time::{Instant, sleep, timeout};

use super::answer::Reply;
use super::arguments::{check_count, group_id, invalid, too_many, user_id};
use super::send::{check_id, new_append};
use crate::calls::Calls;
use crate::session::Session;
use crate::session::send_queue::reply_to;

/// The text that clients without support for calls show for a call's message.
const FALLBACK_TEXT: &str = "📞 Call";
/// In a group with more members than this, `GetCall` trusts a replica that shows no call. It asks
/// the home only for a user with an unread mention, whom a new call may be ringing. In smaller
/// groups, it asks the home whenever the replica shows no call.
const CROWD: u32 = 1_000;
/// Maximum time that `LeaveCall` waits for a direct call to end. Another device can keep the call
/// going.
const END_WAIT: Duration = Duration::from_secs(2);
/// Interval at which `LeaveCall` checks whether a direct call has ended.
const END_CHECK_INTERVAL: Duration = Duration::from_millis(150);

fn calls_of(session: &Session) -> Result<Arc<Calls>, Fault> {
    let off = || Fault::new(Code::Forbidden, "the operator has turned calls off");
    session.calls.clone().ok_or_else(off)
}

fn call_id(group: &[u8], seq: u64) -> Result<CallId, Fault> {
    group_id(group).map(|group| CallId { group, seq })
}

pub(super) async fn start(session: &Session, request: StartCall) -> Reply {
    let (calls, group) = (calls_of(session)?, group_id(&request.group)?);
    check_id(&request.client_msg_id)?;
    check_count("ring", request.ring.len(), RUNG)?;
    if let Err(wait) = session.quota.may_start_call(Instant::now()) {
        let what = format!("a user can start {STARTS_PER_MINUTE} calls a minute");
        return Err(too_many(&what, wait));
    }
    session.member(group).await?;
    let (body, cipher, encrypted) = message_of(group, &request)?;
    let append = Append {
        client_msg_id: request.client_msg_id,
        kind: APPEND_CALL,
        body,
        cipher: cipher as i32,
        encrypted,
        holds: holds::CALL,
        mentions: users_to_ring(session, group, &request.ring).await?,
        call: Some(NewCall {
            forwarder: session.port().node().0,
            camera: request.camera,
            running: request.running,
        }),
        ..new_append(session)?
    };
    let reply = reply_to(session.post(group, append).await?)?;
    if let Body::Sent(sent) = &reply
        && request.running == 0
    {
        let seq = sent.seq;
        calls.note_start(CallId { group, seq }, session.user).await;
    }
    Ok(reply)
}

/// Builds the body, cipher and encrypted parts of a call's message. In an encrypted conversation,
/// the body comes from the request, because only a member's device can encrypt it.
fn message_of(
    group: GroupId,
    request: &StartCall,
) -> Result<(Bytes, Cipher, Option<Box<EncryptedParts>>), Fault> {
    check_media_encryption(group, !request.body.is_empty())?;
    if group.is_encrypted() {
        check_count("bytes of the body", request.body.len(), MESSAGE_BYTES)?;
        let parts = EncryptedParts {
            key: request.key,
            key_check: request.key_check,
            ..EncryptedParts::default()
        };
        return Ok((request.body.clone(), Cipher::Mls, Some(Box::new(parts))));
    }
    if !request.body.is_empty() {
        return Err(invalid("body: only for calls in encrypted conversations"));
    }
    let content = Content {
        // Do not set `fallback`: released clients hide a fallback text, and would show an empty
        // message.
        text: FALLBACK_TEXT.to_owned(),
        ..Content::default()
    };
    Ok((content.encode_to_vec().into(), Cipher::None, None))
}

/// Refuses a call in an encrypted conversation unless the client says that it encrypts its media
/// (`seals`). A node cannot tell encrypted frames from plain ones, so this only prevents mistakes.
fn check_media_encryption(group: GroupId, seals: bool) -> Result<(), Fault> {
    if group.is_encrypted() && !seals {
        let detail = "the conversation is encrypted, and this client does not encrypt calls";
        return Err(Fault::new(Code::Forbidden, detail));
    }
    Ok(())
}

/// The users whom a new call rings: the `chosen` ones, or in a direct group the other member. Never
/// the caller.
async fn users_to_ring(
    session: &Session,
    group: GroupId,
    chosen: &[Bytes],
) -> Result<Vec<Bytes>, Fault> {
    let mut users = (chosen.iter().map(|user| user_id(user))).collect::<Result<Vec<_>, _>>()?;
    let value = newest_group(session, group, |value| value.seq > 0).await?;
    if value.kind() == GroupKind::Direct {
        let cluster_port = session.port();
        let members = cluster_port.rows(group, Some(RowKind::Member), Bytes::new(), 2);
        let (members, _) = members.await?;
        let members = members.into_iter().filter_map(member_in);
        users = members.map(|(user, _)| user).collect();
    }
    users.retain(|user| *user != session.user);
    users.sort_unstable();
    users.dedup();
    Ok(users.iter().map(|user| user.to_bytes()).collect())
}

/// Reads the group's row from the nearest replica. If that row does not satisfy `is_expected`,
/// reads it from the home.
async fn newest_group(
    session: &Session,
    group: GroupId,
    is_expected: impl Fn(&GroupValue) -> bool,
) -> Result<GroupValue, Fault> {
    let cluster_port = session.port();
    let nearest = group_of(cluster_port.row(group, RowKey::Group).await?);
    if is_expected(&nearest) {
        return Ok(nearest);
    }
    Ok(group_of(
        cluster_port.row_at_home(group, RowKey::Group).await?,
    ))
}

/// Returns the node that forwards a call. Fails if the user is not a member of the call's group.
async fn forwarder_of(session: &Session, call: CallId) -> Result<NodeId, Fault> {
    session.member(call.group).await?;
    let is_running = |value: &GroupValue| running_call(value, call.seq).is_ok();
    let value = newest_group(session, call.group, is_running).await?;
    Ok(NodeId(running_call(&value, call.seq)?.forwarder))
}

async fn propose(session: &Session, call: CallId, change: Change) -> Reply {
    session.change(call.group, call.change(change)).await
}

/// Builds the change that records this device's answer to a ringing call.
fn answer_of(session: &Session, answer: AnswerCall) -> Change {
    Change::Answer(AnswerCall {
        user: session.user.to_bytes(),
        device: session.device.0,
        ..answer
    })
}

pub(super) async fn answer(session: &Session, request: &AnswerRing) -> Reply {
    calls_of(session)?;
    let call = call_id(&request.group, request.seq)?;
    // Accepting ends the ring on the user's other devices, which might have been able to join.
    check_media_encryption(call.group, request.seals || !request.accept)?;
    let answer = AnswerCall {
        accept: request.accept,
        busy: request.busy,
        ..AnswerCall::default()
    };
    propose(session, call, answer_of(session, answer)).await
}

pub(super) async fn join(session: &Session, request: JoinCall) -> Reply {
    let calls = calls_of(session)?;
    check_count("bytes of the offer", request.offer.len(), OFFER_BYTES)?;
    if let Err(wait) = session.quota.may_join_call(Instant::now()) {
        let what = format!("a user can connect to calls {JOINS_PER_MINUTE} times a minute");
        return Err(too_many(&what, wait));
    }
    if request.group.is_empty() {
        return Ok(Body::CallSeat(
            calls.test(session.user, request.offer).await?,
        ));
    }
    let call = call_id(&request.group, request.seq)?;
    check_media_encryption(call.group, request.seals)?;
    match find_seat(session, call, &request).await {
        // Clients take `TargetNotFound` as the end of the call. Confirm it with the home, because a
        // replica may just not have the call's start yet.
        Err(fault) if fault.code == Code::TargetNotFound => {
            let cluster_port = session.port();
            let row = cluster_port.confirmed_row(call.group, RowKey::Group);
            running_call(&group_of(row.await?), call.seq)?;
            let detail = "a copy of the group does not know the call yet";
            Err(Fault::new(Code::Unavailable, detail))
        }
        seat => seat,
    }
}

/// Gives a member a seat in a call, or renews the one that the request names.
async fn find_seat(session: &Session, call: CallId, request: &JoinCall) -> Reply {
    let cluster_port = session.port();
    let former = forwarder_of(session, call).await?;
    let is_unreachable = |fault: &Fault| fault.code != Code::TargetNotFound;
    let mut described = locate(session, call, former, request.seat).await;
    // Try once more before moving the call to another node, because a move interrupts a direct
    // call.
    if described.as_ref().is_err_and(is_unreachable) {
        described = locate(session, call, former, request.seat).await;
    }
    if request.offer.is_empty() {
        let node = node_of_seat(session, &described);
        return match take_seat(session, call, node, "", request.seat).await {
            // `locate` failed, so the node that was asked was only a guess.
            Err(fault) if fault.code == Code::NotFound && described.is_err() => {
                Err(Code::Unavailable.into())
            }
            seat => seat,
        };
    }
    let located = (described.as_ref()).map_or(cluster_port.node(), |reply| NodeId(reply.node));
    // Renew an existing seat without asking the home, so that a person can reconnect while the home
    // is unreachable.
    if request.seat != 0 {
        match take_seat(session, call, located, &request.offer, request.seat).await {
            Err(fault) if fault.code == Code::NotFound || described.is_err() => {}
            Err(fault) if fault.code == Code::Unavailable && located != former => {}
            seat => return seat,
        }
    }
    // Check the limit before the proposal, which records the person as a participant of the call.
    if described
        .as_ref()
        .is_ok_and(|call| call.seats as usize >= SEATS)
    {
        let detail = format!("a call has at most {SEATS} seats");
        return Err(Fault::new(Code::GroupFull, detail));
    }
    let answer = AnswerCall {
        accept: true,
        joins: true,
        ..AnswerCall::default()
    };
    propose(session, call, answer_of(session, answer)).await?;
    if described.as_ref().is_err_and(is_unreachable) {
        let (from, to) = (former.0, cluster_port.node().0);
        propose(session, call, Change::MoveTo(MoveCall { from, to })).await?;
    }
    let value = group_of(cluster_port.row_at_home(call.group, RowKey::Group).await?);
    let forwarder = NodeId(running_call(&value, call.seq)?.forwarder);
    let is_direct = value.kind() == GroupKind::Direct;
    let is_unknown = described.is_err_and(|fault| !is_unreachable(&fault));
    if !is_direct && !is_unknown && located != forwarder {
        match take_seat(session, call, located, &request.offer, 0).await {
            // That node is full or is shutting down, so fall back to the call's forwarder.
            Err(fault) if fault.code.temporary() => {}
            seat => return seat,
        }
    }
    take_seat(session, call, forwarder, &request.offer, 0).await
}

/// Asks the call's `forwarder` which node has this seat, or which node should get a new one.
async fn locate(
    session: &Session,
    call: CallId,
    forwarder: NodeId,
    seat: u64,
) -> Result<CallReply, Fault> {
    let cluster_port = session.port();
    let edge = cluster_port.node().0;
    let request = call.request(What::Describe(DescribeCall { edge, seat }));
    cluster_port.call(forwarder, request).await
}

/// Returns the node that has the seat, given the result of `locate`. If `locate` failed, returns
/// this node, which is the most likely one.
fn node_of_seat(session: &Session, located: &Result<CallReply, Fault>) -> NodeId {
    match located {
        Ok(reply) if reply.seat_node != 0 => NodeId(reply.seat_node),
        Ok(reply) => NodeId(reply.node),
        Err(_) => session.port().node(),
    }
}

/// Asks the node `forwarder` for a new seat if `seat` is 0, and otherwise to reconnect to that
/// seat. `offer` is the device's SDP offer. With an empty one, the seat only gets the credential of
/// this session.
async fn take_seat(
    session: &Session,
    call: CallId,
    forwarder: NodeId,
    offer: &str,
    seat: u64,
) -> Reply {
    let recipient = &session.recipient;
    let name = recipient.name.lock().clone();
    let wanted = TakeSeat {
        user: session.user.to_bytes(),
        name,
        offer: offer.to_owned(),
        seat,
        creator: session.token_creator.clone(),
        signed_out_ms: recipient.signed_out_ms,
        until_ms: match recipient.account_session {
            Some(_) => recipient.until_ms.load(Ordering::Relaxed),
            None => session.token_ends_ms,
        },
        session: recipient.account_session.map(|claim| ClaimedSession {
            id: claim.id,
            seen: claim.seen,
        }),
    };
    let request = call.request(What::TakeSeat(wanted));
    let reply = session.port().call(forwarder, request).await?;
    Ok(Body::CallSeat(reply.seat.ok_or(Code::Internal)?))
}

pub(super) async fn leave(session: &Session, request: &LeaveCall) -> Reply {
    let call = call_id(&request.group, request.seq)?;
    let leave = What::LeaveSeat(LeaveSeat {
        user: session.user.to_bytes(),
        seat: request.seat,
    });
    let left = async {
        let mut node = forwarder_of(session, call).await?;
        if request.seat != 0 {
            node = node_of_seat(session, &locate(session, call, node, request.seat).await);
        }
        let cluster_port = session.port();
        cluster_port.call(node, call.request(leave)).await
    };
    match left.await {
        // The other participant may have hung up first.
        Err(fault) if fault.code == Code::TargetNotFound => Ok(Body::Ok(Done {})),
        Err(fault) => Err(fault),
        Ok(_) => {
            // The seat is already free, so the result of this wait does not matter.
            _ = timeout(END_WAIT, until_direct_call_ends(session, call)).await;
            Ok(Body::Ok(Done {}))
        }
    }
}

/// Waits until the end of a direct call is committed, so that the user's next `StartCall` does not
/// find this call still running.
async fn until_direct_call_ends(session: &Session, call: CallId) -> Result<(), Fault> {
    let cluster_port = session.port();
    let mut value = group_of(cluster_port.row(call.group, RowKey::Group).await?);
    // A replica that does not have the call's start yet cannot know whether the call has ended.
    while value.kind() == GroupKind::Direct
        && (value.seq < call.seq || running_call(&value, call.seq).is_ok())
    {
        sleep(END_CHECK_INTERVAL).await;
        value = group_of(cluster_port.row_at_home(call.group, RowKey::Group).await?);
    }
    Ok(())
}

/// Whether an unread message mentions the user. A call's message mentions the users whom it rings.
async fn is_mentioned(session: &Session, group: GroupId) -> bool {
    let cluster_port = session.port();
    let states = cluster_port.read_states(session.user, &[group]).await;
    states.iter().flatten().any(|state| state.mentions > 0)
}

pub(super) async fn get(session: &Session, request: &GetCall) -> Reply {
    let (calls, group) = (calls_of(session)?, group_id(&request.group)?);
    let member = session.member(group).await?;
    let is_enough = |value: &GroupValue| value.call.is_some() || value.member_count > CROWD;
    let mut value = newest_group(session, group, is_enough).await?;
    if value.call.is_none() && value.member_count > CROWD && is_mentioned(session, group).await {
        value = newest_group(session, group, |value| value.call.is_some()).await?;
    }
    let Some(running) = value.call.filter(|_| !value.dissolved) else {
        return Ok(Body::Call(CallInfo::default()));
    };
    let seq = running.seq;
    let people = calls.people(CallId { group, seq }, NodeId(running.forwarder));
    let cluster_port = session.port();
    let ring = ring_of(
        cluster_port,
        (group, &value),
        (session.user, &member),
        running,
    );
    let (people, ring) = tokio::join!(biased; people, ring);
    let ring = ring?.unwrap_or_default();
    Ok(Body::Call(CallInfo {
        call: Some(running),
        ring_ms: ring.left_ms,
        caller: ring.caller,
        caller_name: ring.caller_name,
        people: people.people,
        seats: people.seats,
    }))
}
