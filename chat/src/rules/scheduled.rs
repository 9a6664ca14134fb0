//! Messages that the home posts for a member at a later time.
//!
//! They wait in a row of the member, and each has a task that the leader does at least once. One
//! command takes the message out of the row and posts it, so it is posted exactly once.

use folkmoot_wire::proto::{
    AddScheduled, Append, GroupFeature, Kind, MoveScheduled, ReplaceScheduled, Role,
    ScheduledMessage, ScheduledValue, SendScheduled,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, MessageId, NodeId, UserId, limits, version};
use prost::Message;

use super::{features, messages};
use crate::answer::{Answer, ApplyError, Checked, Failure, done, invalid, refuse};
use crate::state::dues::scheduled_task;
use crate::state::group::Group;
use crate::state::request::{Request, Source};

const ALREADY_GONE: &str = "the message is already sent or cancelled";

/// Schedules a message. The member's rights at the scheduled time decide whether it is posted.
pub(crate) fn add(group: &mut Group, add: AddScheduled) -> Answer {
    let user = UserId::from_slice(&add.user).map_err(invalid)?;
    check_allowed(group, user)?;
    let mut message = add.message.unwrap_or_default();
    message.made_ms = 0;
    // Before version 16, `also_in_group` is dropped. From then on, it is kept.
    message.also_in_group &= group.supports(version::APPLY_16);
    let value: ScheduledValue = group.row_or_default(RowKey::Scheduled(user))?;
    let mut waiting = value.messages.iter();
    if value.finished.contains(&message.id) || waiting.any(|held| held.id == message.id) {
        return done();
    }
    let at_ms = checked_time(group, message.at_ms)?;
    check_room(&value, &message)?;
    wait(group, user, value, message, at_ms)?;
    done()
}

/// Replaces the scheduled message with the same id. After a refusal, the old one stays scheduled.
pub(crate) fn replace(group: &mut Group, replace: ReplaceScheduled) -> Answer {
    let user = UserId::from_slice(&replace.user).map_err(invalid)?;
    check_allowed(group, user)?;
    let mut message = replace.message.unwrap_or_default();
    message.made_ms = 0;
    let mut value: ScheduledValue = group.row_or_default(RowKey::Scheduled(user))?;
    let Some(old) = take(&mut value, message.id) else {
        return refuse(Code::TargetNotFound, ALREADY_GONE);
    };
    let at_ms = checked_time(group, message.at_ms)?;
    check_room(&value, &message)?;
    group.remove_due(old.at_ms, &scheduled_task(group.id(), user, &old));
    wait(group, user, value, message, at_ms)?;
    done()
}

fn check_allowed(group: &mut Group, user: UserId) -> Checked<()> {
    if group.active_member(user)?.rank() < Role::Member as i32 {
        return refuse(Code::Forbidden, "read-only members cannot post");
    }
    features::require(group, GroupFeature::Scheduling)?;
    Ok(())
}

fn check_room(value: &ScheduledValue, message: &ScheduledMessage) -> Checked<()> {
    let all = value.messages.iter().chain([message]);
    let bytes: usize = all.map(Message::encoded_len).sum();
    if value.messages.len() >= limits::SCHEDULED || bytes > limits::SCHEDULED_BYTES {
        let (count, bytes) = (limits::SCHEDULED, limits::SCHEDULED_BYTES);
        let detail = format!("a member can schedule {count} messages with {bytes} bytes in all");
        return refuse(Code::TooLarge, detail);
    }
    Ok(())
}

/// Moves a scheduled message to another time, or cancels the message.
pub(crate) fn reschedule(group: &mut Group, change: MoveScheduled) -> Answer {
    let user = UserId::from_slice(&change.user).map_err(invalid)?;
    group.active_member(user)?;
    let at_ms = change.at_ms.map(|at_ms| checked_time(group, at_ms));
    let at_ms = at_ms.transpose()?;
    let mut value: ScheduledValue = group.row_or_default(RowKey::Scheduled(user))?;
    let Some(message) = take(&mut value, change.id) else {
        return refuse(Code::TargetNotFound, ALREADY_GONE);
    };
    group.remove_due(message.at_ms, &scheduled_task(group.id(), user, &message));
    match at_ms {
        Some(at_ms) => wait(group, user, value, message, at_ms)?,
        None => finish(group, user, value, message.id)?,
    }
    done()
}

/// Cancels all scheduled messages of a user in this group.
pub(super) fn cancel_all(group: &mut Group, user: UserId) -> Result<(), ApplyError> {
    let mut value: ScheduledValue = group.row_or_default(RowKey::Scheduled(user))?;
    if value.messages.is_empty() {
        return Ok(());
    }
    for message in value.messages.drain(..) {
        group.remove_due(message.at_ms, &scheduled_task(group.id(), user, &message));
    }
    put(group, user, value)
}

/// Posts a message whose time has come. A repeated or outdated task changes nothing.
pub(crate) fn send(group: &mut Group, send: SendScheduled) -> Answer {
    let user = UserId::from_slice(&send.user).map_err(invalid)?;
    let mut value: ScheduledValue = group.row_or_default(RowKey::Scheduled(user))?;
    let is_due = |message: &ScheduledMessage| message.at_ms == send.at_ms && message.refused == 0;
    let Some(mut message) = take(&mut value, send.id).filter(is_due) else {
        return done();
    };
    let posted = match send.disabled {
        true => Err(Code::UserDisabled.into()),
        false => post(group, user, &message),
    };
    match posted {
        Err(Failure::Fatal(error)) => return Err(error.into()),
        Err(Failure::Refused(fault)) if fault.code == Code::SlowMode => {
            let at_ms = group.now()?.millis().max(message.at_ms) + fault.retry_after_ms.max(1);
            wait(group, user, value, message, at_ms)?;
        }
        // Keep the refused message, so that its author can reschedule it.
        Err(Failure::Refused(fault)) if group.member(user)?.is_member() => {
            message.refused = fault.code as u32;
            value.messages.push(message);
            put(group, user, value)?;
        }
        Ok(_) | Err(Failure::Refused(_)) => finish(group, user, value, message.id)?,
    }
    done()
}

fn post(group: &mut Group, user: UserId, message: &ScheduledMessage) -> Answer {
    // Slow mode and the deadline for edits count from the timestamp in the id.
    let stamp = group.next_stamp()?;
    let id = MessageId {
        hlc: stamp.hlc,
        node: NodeId(stamp.node),
    };
    let append = Append {
        id: id.to_bytes(),
        sender: user.to_bytes(),
        kind: Kind::Message as i32,
        salt: message.salt.clone(),
        body: message.body.clone(),
        mentions: message.mentions.clone(),
        mentions_all: message.mentions_all,
        thread: message.thread,
        also_in_group: message.also_in_group,
        reply_to: message.reply_to,
        sender_name: message.sender_name.clone(),
        holds: message.holds,
        ..Append::default()
    };
    let mut request = Request::check(append, None, &Source::User)?;
    request.is_scheduled = true;
    messages::post(group, &request)
}

/// Validates a scheduled time. A time in the past becomes the present.
fn checked_time(group: &mut Group, at_ms: u64) -> Checked<u64> {
    let now_ms = group.now()?.millis();
    if at_ms > now_ms + limits::SCHEDULED_AHEAD_MS {
        return refuse(Code::Invalid, "a message can wait for at most a year");
    }
    Ok(at_ms.max(now_ms))
}

/// Removes the message `id` from the member's row, and returns it.
fn take(value: &mut ScheduledValue, id: u64) -> Option<ScheduledMessage> {
    let position = value.messages.iter().position(|held| held.id == id)?;
    Some(value.messages.remove(position))
}

/// Schedules `message` for `at_ms`: adds the leader's task, and stores the row `value` with the
/// message added.
fn wait(
    group: &mut Group,
    user: UserId,
    mut value: ScheduledValue,
    mut message: ScheduledMessage,
    at_ms: u64,
) -> Result<(), ApplyError> {
    (message.at_ms, message.refused) = (at_ms, 0);
    // Before version 16, rescheduling leaves `made_ms` alone. From then on, it renews it.
    if group.supports(version::APPLY_16) {
        message.made_ms = group.now()?.millis();
    }
    group.add_due(at_ms, &scheduled_task(group.id(), user, &message));
    value.messages.push(message);
    put(group, user, value)
}

/// Stores the row `value` with the message `id` recorded as finished, so that a retry does not
/// schedule it again.
fn finish(
    group: &mut Group,
    user: UserId,
    mut value: ScheduledValue,
    id: u64,
) -> Result<(), ApplyError> {
    value.finished.insert(0, id);
    value.finished.truncate(limits::SCHEDULED_FINISHED);
    put(group, user, value)
}

fn put(group: &mut Group, user: UserId, mut value: ScheduledValue) -> Result<(), ApplyError> {
    value.messages.sort_by_key(|message| message.at_ms);
    value.change += 1;
    group.put(RowKey::Scheduled(user), value)
}

#[cfg(test)]
mod tests;
