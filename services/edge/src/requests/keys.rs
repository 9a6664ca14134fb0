//! The keys of encrypted conversations, and the devices of users. A *rekey* makes a group's next
//! key, and a *leaf* is a device's place in the group's MLS tree. The homes check sizes, lists and
//! rights. No node interprets the key material.

use std::collections::BTreeSet;
use std::sync::atomic::Ordering;
use std::time::Duration;

use folkmoot_actions::keys;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    Append, ChangeDevices, Devices, DevicesValue, EncryptedParts, EndLeaves, GetDevices,
    GetGroupKeys, GetKeyCopies, GiveUpLeaves, Kind, Ok as Done, OwnKeys, Rekey, RekeyBody,
    ReportUnreadable, SetDevices, UserDevices, command,
};
use folkmoot_wire::{Code, Fault, GroupId, UserId, limits};
use futures_util::future::try_join_all;
use futures_util::stream::{self, StreamExt};
use prost::Message;
use tokio::time::{Instant, sleep, timeout};

use super::answer::Reply;
use super::arguments::{check_count, group_id, invalid, user_id};
use super::contacts::wait_until_followed;
use super::send::{check_id, new_append};
use crate::session::send_queue::reply_to;
use crate::session::{Session, not_yet};

/// Number of users whose devices are read at the same time.
const AT_ONCE: usize = 16;
/// Timeout for reading one user's devices from their home. After this time, a request also reads no
/// further users.
const HOME_WAIT: Duration = Duration::from_secs(4);

/// Pauses between checks whether a change has reached a user's list of groups or a replica, in
/// milliseconds.
const PAUSES_MS: [u64; 9] = [5, 10, 20, 40, 80, 160, 320, 640, 1_280];

/// Repeats `is_done` until it returns true. Fails with a temporary error after the last pause.
async fn wait_until<F>(is_done: impl Fn() -> F) -> Result<(), Fault>
where
    F: Future<Output = Result<bool, Fault>>,
{
    for pause_ms in PAUSES_MS {
        if is_done().await? {
            return Ok(());
        }
        sleep(Duration::from_millis(pause_ms)).await;
    }
    is_done().await?.ok_or_else(not_yet)
}

/// Decodes a group id, and checks that the group is encrypted and that the client supports that.
fn encrypted_group(session: &Session, group: &[u8]) -> Result<GroupId, Fault> {
    let group = group_id(group)?;
    if !group.is_encrypted() {
        return Err(invalid("group: only encrypted conversations have keys"));
    }
    session.require_support(group).map(|()| group)
}

pub(super) async fn rekey(session: &Session, request: Rekey) -> Reply {
    let group = encrypted_group(session, &request.group)?;
    check_id(&request.client_msg_id)?;
    let body = request
        .body
        .ok_or_else(|| invalid("body: a rekey needs one"))?;
    check_count("bytes of the body", body.encoded_len(), limits::BODY_MAX)?;
    // Limit the number of key copies: empty ones are small in the frame, but would be large in the
    // memory of all voters.
    check_count("copies", request.copies.len(), limits::keys::LEAVES)?;
    check_count("added", body.added.len(), limits::keys::LEAVES)?;
    wait_for_group_lists(session, group, &body).await?;
    let op = command::Op::Append(Append {
        client_msg_id: request.client_msg_id,
        kind: Kind::Rekey as i32,
        body: body.encode_to_vec().into(),
        encrypted: Some(Box::new(EncryptedParts {
            info: request.info,
            tree: request.tree,
            copies: request.copies,
            ..EncryptedParts::default()
        })),
        ..new_append(session)?
    });
    reply_to(session.port().propose(group, op).await?)
}

/// Waits until each user who gets a first leaf in this rekey has the group in their list of groups.
/// That list is updated a moment after the join, and a user who removes a device rekeys only the
/// groups in it.
async fn wait_for_group_lists(
    session: &Session,
    group: GroupId,
    body: &RekeyBody,
) -> Result<(), Fault> {
    if body.added.is_empty() {
        return Ok(());
    }
    session.member(group).await?;
    let port = session.port();
    let keys = keys::group_keys(port, group, false)
        .await?
        .value
        .unwrap_or_default();
    let mut newcomers = BTreeSet::new();
    for leaf in body.added.iter().filter(|leaf| !keys.has_leaf(&leaf.user)) {
        if !keys.waiting.contains(&leaf.user) {
            return Err(Fault::new(
                Code::Conflict,
                "the rekey adds a user who is no member",
            ));
        }
        newcomers.insert(user_id(&leaf.user)?);
    }
    for users in Vec::from_iter(newcomers).chunks(AT_ONCE) {
        let mut waits = Vec::new();
        for &user in users {
            waits.push(wait_until(move || keys::is_listed(port, user, group)));
        }
        try_join_all(waits).await?;
    }
    Ok(())
}

/// Requests the removal of the user's leaves from a group, because the user has new own keys.
pub(super) async fn give_up_leaves(session: &Session, request: &GiveUpLeaves) -> Reply {
    let group = encrypted_group(session, &request.group)?;
    let op = command::Op::EndLeaves(EndLeaves {
        user: session.user.to_bytes(),
        number: request.number,
    });
    session.change(group, op).await
}

pub(super) async fn get_group_keys(session: &Session, request: &GetGroupKeys) -> Reply {
    let group = encrypted_group(session, &request.group)?;
    session.member(group).await?;
    let found = keys::group_keys(session.port(), group, request.with_tree);
    Ok(Body::GroupKeys(found.await?))
}

pub(super) async fn get_copies(session: &Session, request: &GetKeyCopies) -> Reply {
    let group = encrypted_group(session, &request.group)?;
    session.member(group).await?;
    let port = session.port();
    let found = keys::key_copies(port, group, session.user, request.from, request.to);
    Ok(Body::KeyCopies(found.await?))
}

/// Returns the devices and public keys of users. Like names, these are open to all who know the
/// user's id: members of a group need them even if they cannot write to each other.
pub(super) async fn get_devices(session: &Session, request: &GetDevices) -> Reply {
    check_count("users", request.users.len(), limits::keys::DEVICES_USERS)?;
    let mut reads = Vec::with_capacity(request.users.len());
    for user in &request.users {
        reads.push(devices_of(session, user_id(user)?));
    }
    let mut reads = stream::iter(reads).buffered(AT_ONCE);
    let (mut answer, mut bytes) = (Devices::default(), 0);
    let until = Instant::now() + HOME_WAIT;
    for (place, user) in request.users.iter().enumerate() {
        let is_late = place >= AT_ONCE && Instant::now() >= until;
        let found = if is_late {
            None
        } else {
            reads.next().await.flatten()
        };
        bytes += found.as_ref().map_or(0, Message::encoded_len);
        if is_late || bytes > limits::PAGE_BYTES {
            answer.omitted = request.users[place..].to_vec();
            break;
        }
        match found {
            Some(devices) => answer.users.push(devices),
            None => answer.unknown.push(user.clone()),
        }
    }
    Ok(Body::Devices(answer))
}

/// Reads the devices of a user. Returns `None` if the user's home does not answer, which is not the
/// same as having no devices.
async fn devices_of(session: &Session, user: UserId) -> Option<UserDevices> {
    let read = keys::devices(session.port(), user);
    let value = timeout(HOME_WAIT, read).await.ok()?.ok()?;
    Some(UserDevices {
        user: user.to_bytes(),
        value: value.map(DevicesValue::for_others),
    })
}

pub(super) async fn get_own(session: &Session) -> Reply {
    // Otherwise the session could miss a change between this reply and the first push.
    wait_until_followed(session).await;
    Ok(Body::OwnKeys(current_own_keys(session).await?))
}

/// Reads the user's own keys, and waits until this node has that version of the devices. A device
/// that learns of a removed device reads the list of groups next, and that list must not be older.
pub(super) async fn current_own_keys(session: &Session) -> Result<OwnKeys, Fault> {
    let (port, user) = (session.port(), session.user);
    let own = keys::own_keys(port, user).await?;
    if let Some(change) = own.devices.as_ref().map(|devices| devices.change) {
        wait_until(move || keys::has_devices_here(port, user, change)).await?;
    }
    Ok(own)
}

pub(super) async fn set_devices(session: &Session, request: SetDevices) -> Reply {
    let devices = request
        .devices
        .as_ref()
        .ok_or_else(|| invalid("devices: must not be missing"))?;
    check_count("devices", devices.devices.len(), limits::keys::DEVICES)?;
    let (replaces, own_keys) = (request.replaces, request.own_keys.clone());
    let signed = devices.signed.clone();
    let op = command::Op::ChangeDevices(ChangeDevices {
        set: Some(request),
        device: session.device.0,
        session: session.recipient.account_session.map_or(0, |own| own.id),
    });
    session.change_own(op).await?;
    let stored = current_own_keys(session).await?;
    // A lagging voter returns the earlier rows, which the device would mistake for a restored
    // backup.
    let is_current = stored.devices.as_ref().is_some_and(|value| {
        value.change > replaces || (value.signed == signed && stored.own_keys == own_keys)
    });
    is_current
        .then_some(Body::OwnKeys(stored))
        .ok_or_else(not_yet)
}

/// Counts the messages that a client reports as unreadable, by reason. An unknown reason counts as
/// unspecified.
pub(super) fn count_unreadable(session: &Session, report: ReportUnreadable) -> Body {
    let counters = &session.core.counters.unreadable_messages;
    let counter = counters
        .get(report.reason() as usize)
        .unwrap_or(&counters[0]);
    let count = report.count.min(limits::keys::UNREADABLE_COUNTED);
    counter.fetch_add(count.into(), Ordering::Relaxed);
    Body::Ok(Done {})
}
