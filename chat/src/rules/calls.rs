//! Voice and video calls. A call begins with a message; its later changes append no entry.
//!
//! The group's row has the running call. The message's row of reactions has the summary that the
//! chat shows (the call's "line"), and each member's row of reactions has their answer to the ring.
//! A recall or a cut can remove the rows of reactions, and the call then continues without them.

use folkmoot_wire::entry::APPEND_CALL;
use folkmoot_wire::limits::calls::{
    CHECK_EVERY_MS, FIRST_PAUSE_MS, LONGEST_PAUSE_MS, MOVE_PAUSE_MS, UNANSWERED, UNANSWERED_KEPT_MS,
};
use folkmoot_wire::proto::change_call::Change;
use folkmoot_wire::proto::{
    AnswerCall, Append, CallValue, Callers, ChangeCall, CheckCall, EntryHeader, GroupKind,
    GroupValue, Kind, MemberAuthority, MemberValue, ReactionValue, ReactionsValue, RingAnswer,
    Role, RunningCall, StoredDue, UnansweredCalls,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, UserId, safeguard, version, without};

use super::{encrypted, posting, reactions};
use crate::answer::{Answer, ApplyError, Checked, TOO_NEW, done, invalid, refuse};
use crate::state::group::Group;
use crate::state::order::Age;
use crate::state::permissions::Actor;
use crate::state::request::{Request, Source};

/// Returns the group's running call, if the message `seq` started it.
///
/// # Errors
/// `target_not_found` if it does not.
pub fn running_call(group: &GroupValue, seq: u64) -> Result<RunningCall, Fault> {
    let call = group
        .call
        .filter(|call| call.seq == seq && !group.dissolved);
    call.ok_or_else(|| Fault::new(Code::TargetNotFound, "the call has ended"))
}

/// Whether a member may send audio and video in a call. If not, they only listen.
///
/// # Errors
/// `forbidden` if the member may not talk in a direct conversation: nobody only listens there, and
/// a block mutes the other member. Also `forbidden` for a blocked member of a conversation of two,
/// after an admin has removed the member from the running call, and while the member has no keys of
/// an encrypted conversation.
pub fn may_talk(group: &GroupValue, member: &MemberAuthority, now_ms: u64) -> Result<bool, Fault> {
    if member.waits_for_keys() {
        return Err(encrypted::not_let_in());
    }
    if (group.call).is_some_and(|call| call.seq == member.removed_from_call) {
        let detail = "an admin has removed you from this call";
        return Err(Fault::new(Code::Forbidden, detail));
    }
    let may_talk = member.role >= Role::Member as i32
        && member.silenced_until_ms() <= now_ms
        && posting::may_post(group, member.role, false);
    match may_talk || (group.kind() != GroupKind::Direct && !member.is_blocked()) {
        true => Ok(may_talk),
        false => Err(Fault::new(
            Code::Forbidden,
            "you cannot write in this conversation, so you cannot take part in its calls",
        )),
    }
}

/// Converts an append that starts a call into an ordinary message. Removes `call` from any other
/// append.
pub(crate) fn normalize_kind(group: &Group, append: &mut Append, source: &Source) -> Checked<()> {
    if append.kind != APPEND_CALL {
        append.call = None;
        return Ok(());
    }
    // Older builds refuse this kind too, with the same code.
    if !group.supports(version::APPLY_16) {
        return refuse(Code::Invalid, TOO_NEW);
    }
    append.kind = Kind::Message as i32;
    // Before version 17, the field `running` is dropped. From then on, it is kept.
    if let Some(call) = &mut append.call
        && !group.supports(version::APPLY_17)
    {
        call.running = 0;
    }
    match append.call.is_some() && *source == Source::User {
        true => Ok(()),
        false => refuse(Code::Invalid, "a call needs a user and a forwarder"),
    }
}

/// Refuses a message that would begin a call, or ring people into one, where that is not allowed.
pub(super) fn check_start(group: &Group, request: &Request, actor: &Actor) -> Checked<()> {
    let Some(new) = request.append.call else {
        return Ok(());
    };
    let value = &actor.group;
    if value.kind() == GroupKind::Self_ {
        return refuse(Code::Forbidden, "nobody can call themselves");
    }
    if new.running != 0 {
        running_call(value, new.running)?;
        may_talk(value, &actor.sender.authority, group.proposed().millis())?;
    } else if value.call.is_some() {
        return refuse(Code::AlreadyExists, "a call is running: join it");
    }
    match value.callers() {
        Callers::Nobody => return refuse(Code::Forbidden, "this group has no calls"),
        Callers::Admins if !actor.sender.is_admin() => {
            return refuse(Code::Forbidden, "only admins start calls in this group");
        }
        Callers::Admins | Callers::Everybody => {}
    }
    let now_ms = group.proposed().millis();
    let calls = unanswered(value, request, now_ms);
    let Some(doublings) = calls.count.checked_sub(UNANSWERED) else {
        return Ok(());
    };
    let pause_ms = FIRST_PAUSE_MS.saturating_mul(2_u64.saturating_pow(doublings));
    let wait_ms = (calls.last_ms + pause_ms.min(LONGEST_PAUSE_MS)).saturating_sub(now_ms);
    if wait_ms == 0 || request.append.mentions.is_empty() {
        return Ok(());
    }
    let detail = "nobody has answered your last calls: wait before you ring again";
    Err(Fault::new(Code::SlowMode, detail)
        .retry_after(wait_ms)
        .into())
}

/// Returns the recent unanswered calls by the sender of this request.
fn unanswered(value: &GroupValue, request: &Request, now_ms: u64) -> UnansweredCalls {
    let counts = |calls: &UnansweredCalls| {
        calls.caller == request.append.sender && now_ms < calls.last_ms + UNANSWERED_KEPT_MS
    };
    value.unanswered.clone().filter(counts).unwrap_or_default()
}

/// Resets a caller's count of unanswered calls when somebody writes to them, so that they can ring
/// again. `before` is the group's row before that message.
pub(super) fn end_pause(
    group: &mut Group,
    request: &Request,
    before: &GroupValue,
    message: &EntryHeader,
) -> Result<(), ApplyError> {
    let append = &request.append;
    let is_for_caller = |calls: &UnansweredCalls| {
        calls.caller != append.sender
            && (before.kind() == GroupKind::Direct || append.mentions.contains(&calls.caller))
    };
    if !before.unanswered.as_ref().is_some_and(is_for_caller)
        || append.call.is_some()
        || !group.supports(version::APPLY_17)
    {
        return Ok(());
    }
    let mut value = group.value()?.unwrap_or_default();
    value.unanswered = None;
    group.put_value(Age::of(message), value)
}

/// Starts the call that a new message carries, if any. If a call is already running, records that
/// the message rings more people into that one.
pub(super) fn start(
    group: &mut Group,
    request: &Request,
    message: &EntryHeader,
) -> Result<(), ApplyError> {
    let Some(new) = request.append.call else {
        return Ok(());
    };
    let now_ms = group.proposed().millis();
    let mut value = group.value()?.unwrap_or_default();
    let call = match value.call {
        Some(running) => RunningCall {
            rang_seq: message.seq,
            rang_ms: now_ms,
            ..running
        },
        None => RunningCall {
            seq: message.seq,
            camera: new.camera,
            started_ms: now_ms,
            forwarder: new.forwarder,
            ..RunningCall::default()
        },
    };
    value.call = Some(call);
    if !request.append.mentions.is_empty() {
        value.unanswered = Some(UnansweredCalls {
            caller: request.sender.to_bytes(),
            count: (unanswered(&value, request, now_ms).count).saturating_add(1),
            last_ms: now_ms,
        });
    }
    group.put_value(Age::of(message), value)?;
    let is_new = call.seq == message.seq;
    let line = ReactionsValue {
        call: Some(CallValue {
            camera: call.camera,
            people: u32::from(is_new),
            ended_ms: if is_new { 0 } else { now_ms },
            ..CallValue::default()
        }),
        ..ReactionsValue::default()
    };
    reactions::put_of_message(group, message.seq, line)?;
    if !is_new {
        return Ok(());
    }
    let caller = ReactionValue {
        ring_answer: RingAnswer::Accepted as i32,
        ring_device: request.append.device,
        ..ReactionValue::default()
    };
    reactions::put_of_member(group, call.seq, request.sender, caller)?;
    add_check(group, &call, call.started_ms, false);
    Ok(())
}

/// Changes a running call. Every change is safe to retry.
pub(crate) fn change(group: &mut Group, op: ChangeCall) -> Answer {
    let change = op.change.ok_or_else(|| invalid("the change is missing"))?;
    let value = group.value()?.unwrap_or_default();
    let now_ms = group.proposed().millis();
    match (change, running_call(&value, op.seq)) {
        (Change::Answer(answer), _) => answer_ring(group, op.seq, &answer, value)?,
        (Change::MoveTo(moved), Ok(call))
            if call.forwarder == moved.from && now_ms >= call.moved_ms + MOVE_PAUSE_MS =>
        {
            let moved = RunningCall {
                forwarder: moved.to,
                moved_ms: now_ms,
                ..call
            };
            put_call(group, value, Some(moved))?;
        }
        (Change::End(end), Ok(call)) if call.forwarder == end.forwarder => {
            // Before version 17, a call is never marked as failed. From then on, an answered call
            // can be.
            let failed = end.failed && group.supports(version::APPLY_17);
            finish(group, value, call.seq, |line| {
                line.ended_ms = now_ms;
                line.failed = failed && line.answered_ms != 0;
            })?;
        }
        (Change::Check(check), Ok(call)) => {
            // If the forwarder has changed since this check, the new one must be asked first.
            if check.has_call || check.forwarder != call.forwarder {
                add_check(group, &call, now_ms, false);
            } else if !check.was_missing {
                add_check(group, &call, check.seen_ms, true);
            } else {
                without!(HomeEndsCalls => { return done() });
                let end =
                    |line: &mut CallValue| line.ended_ms = check.seen_ms.max(line.answered_ms);
                finish(group, value, call.seq, end)?;
            }
        }
        (Change::Remove(user), Ok(call)) => {
            let user = UserId::from_slice(&user).map_err(invalid)?;
            remove(group, user, call.seq)?;
        }
        (Change::MoveTo(_) | Change::End(_) | Change::Check(_) | Change::Remove(_), _) => {}
    }
    done()
}

/// Records a member's removal from the call `seq` in the member's row, where it outlasts a
/// departure and a recall. The row's age stays unchanged, because it identifies the change that set
/// the status and the role. In a merge, the higher seq of a call wins.
fn remove(group: &mut Group, user: UserId, seq: u64) -> Result<(), ApplyError> {
    let row: MemberValue = group.row_or_default(RowKey::Member(user))?;
    let Some(mut authority) = row.authority.filter(|held| held.removed_from_call < seq) else {
        return Ok(());
    };
    authority.removed_from_call = seq;
    group.put_member(user, authority, row.self_.unwrap_or_default())
}

/// Records that a member has accepted or declined the call `seq`. Declining ends the call in a
/// direct chat. `value` is the group's row.
fn answer_ring(group: &mut Group, seq: u64, answer: &AnswerCall, value: GroupValue) -> Checked<()> {
    let user = UserId::from_slice(&answer.user).map_err(invalid)?;
    let member = group.active_member(user)?;
    let now_ms = group.proposed().millis();
    let mut own = reactions::of_member(group, seq, user)?;
    let before = own.ring_answer();
    let is_repeated = !answer.accept && before != RingAnswer::None;
    if is_repeated && own.ring_device == answer.device {
        return Ok(());
    }
    running_call(&value, seq)?;
    if answer.accept {
        may_talk(&value, &member.authority, now_ms)?;
    }
    let is_second = before != RingAnswer::None && own.ring_device != answer.device;
    if safeguard!(OneDeviceAnswers, is_second && !answer.joins) {
        return refuse(Code::AlreadyExists, "another device has answered");
    }
    if before == RingAnswer::Accepted {
        return Ok(());
    }
    let is_of_other = |calls: &UnansweredCalls| calls.caller != answer.user;
    if answer.accept && value.unanswered.as_ref().is_some_and(is_of_other) {
        let answered = GroupValue {
            unanswered: None,
            ..value.clone()
        };
        put_call(group, answered, value.call)?;
    }
    let mut all = reactions::of_message(group, seq)?;
    if let Some(line) = &mut all.call {
        own.ring_device = answer.device;
        own.set_ring_answer(match answer.accept {
            true => RingAnswer::Accepted,
            false => RingAnswer::Declined,
        });
        reactions::put_of_member(group, seq, user, own)?;
        if answer.accept {
            line.people = line.people.saturating_add(1);
            if line.answered_ms == 0 {
                line.answered_ms = now_ms;
            }
            reactions::put_of_message(group, seq, all)?;
        }
    }
    if !answer.accept && value.kind() == GroupKind::Direct {
        // Before version 17, a declined call is never marked as busy. From then on, it can be.
        let busy = answer.busy && group.supports(version::APPLY_17);
        finish(group, value, seq, |line| {
            (line.declined, line.busy, line.ended_ms) = (true, busy, now_ms);
        })?;
    }
    Ok(())
}

/// Ends the running call. The callback `end` updates the call's summary, if its row still exists.
fn finish(
    group: &mut Group,
    value: GroupValue,
    seq: u64,
    end: impl FnOnce(&mut CallValue),
) -> Result<(), ApplyError> {
    put_call(group, value, None)?;
    let mut all = reactions::of_message(group, seq)?;
    let Some(line) = &mut all.call else {
        return Ok(());
    };
    end(line);
    reactions::put_of_message(group, seq, all)
}

/// Stores `value`, the group's row, with `call` as its running call. `None` means no call.
fn put_call(
    group: &mut Group,
    mut value: GroupValue,
    call: Option<RunningCall>,
) -> Result<(), ApplyError> {
    value.call = call;
    let age = group.next_age(&value)?;
    group.put_value(age, value)
}

/// Schedules a task for the leader to ask the forwarder, the node that relays the call's media,
/// whether the call still runs. `seen_ms` is when a forwarder last had the call, and `was_missing`
/// says that the previous check did not find it.
///
/// Due times count from the start of the call, so a repeated check schedules only one next task.
fn add_check(group: &mut Group, call: &RunningCall, seen_ms: u64, was_missing: bool) {
    let age_ms = group.proposed().millis().saturating_sub(call.started_ms);
    let number = (age_ms + CHECK_EVERY_MS / 2) / CHECK_EVERY_MS + 1;
    let task = StoredDue {
        group: group.id().to_bytes(),
        seq: call.seq,
        call: Some(CheckCall {
            seen_ms,
            was_missing,
            ..CheckCall::default()
        }),
        ..StoredDue::default()
    };
    group.add_due(call.started_ms + number * CHECK_EVERY_MS, &task);
}

#[cfg(test)]
mod tests;
