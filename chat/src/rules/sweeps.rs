//! A sweep visits a person's groups, to recall their messages or to erase the person. Their self
//! group tracks it with a row and a task for the leader. `erasure.rs` has the work in each group.

use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::limits::erasure::{DELETED_ROWS, TRACE_ROWS};
use folkmoot_wire::proto::advance_sweep::Step;
use folkmoot_wire::proto::outbox_delivery::Effect;
use folkmoot_wire::proto::{
    AdvanceSweep, BeginSweep, EraseUser, PersonValue, SetAccess, StoredDue, SweepValue, Swept,
    TraceEffect, TraceValue,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, GroupId, UserId};

use super::erasure::swept;
use super::{access, holds};
use crate::answer::{Answer, ApplyError, Checked, done, refuse};
use crate::state::dues::SWEEPS_MS;
use crate::state::group::Group;

/// The kinds of rows that an erased user keeps. They have no text, or a blank one. `Account` stays
/// for late payments.
const KEPT: [RowKind; 10] = [
    RowKind::Group,
    RowKind::Member,
    RowKind::Cursor,
    RowKind::Person,
    RowKind::Reactions,
    RowKind::Reaction,
    RowKind::Account,
    RowKind::Payment,
    RowKind::Sweep,
    RowKind::Forgotten,
];

/// Starts a sweep that recalls the user's messages. It also covers what a running sweep has yet to
/// do.
pub(crate) fn begin(group: &mut Group, begin: BeginSweep) -> Answer {
    group.require_any_self_group()?;
    let now_ms = group.now()?.millis();
    if group.is_erased()? {
        // A hold delays an erasure, but must not keep spam visible.
        update(group, |sweep| {
            if sweep.ended_ms == 0 {
                sweep.since_ms = sweep.since_ms.min(begin.since_ms);
                sweep.run += 1;
            } else if sweep.keeps_messages && begin.since_ms < sweep.since_ms {
                sweep.since_ms = begin.since_ms;
                run_again_everywhere(sweep);
            }
        })?;
        return done();
    }
    // Refuse a gap between the two sweeps: merging their periods would also recall the messages in
    // that gap.
    let last: SweepValue = group.row_or_default(RowKey::Sweep)?;
    if last.run > 0 && last.ended_ms == 0 && begin.since_ms > last.begun_ms {
        let detail = "an earlier sweep of this person has not ended: \
                      wait for it, or choose a period that includes its start";
        return refuse(Code::Invalid, detail);
    }
    update(group, |sweep| {
        *sweep = SweepValue {
            run: sweep.run + 1,
            since_ms: widened(sweep, begin.since_ms),
            begun_ms: now_ms,
            ..SweepValue::default()
        };
    })?;
    done()
}

/// Returns the start of a new sweep's period: `since_ms`, or the start of the `last` sweep's period
/// if that sweep is still running and reaches further back.
fn widened(last: &SweepValue, since_ms: u64) -> u64 {
    match last.run > 0 && last.ended_ms == 0 {
        true => since_ms.min(last.since_ms),
        false => since_ms,
    }
}

/// Starts an erasure, and disables the user for ever. Deletes nothing yet, because only the leader
/// knows the legal holds. If an earlier erasure kept the user's messages, they are now removed too.
pub(crate) fn erase_user(group: &mut Group, erase: EraseUser) -> Answer {
    begin_erasure(group, erase, false)
}

/// Like [`erase_user`], but the user's messages only lose their nicks. Changes nothing if an
/// erasure has begun already.
pub(crate) fn erase_user_keeping_messages(group: &mut Group, erase: EraseUser) -> Answer {
    begin_erasure(group, erase, true)
}

fn begin_erasure(group: &mut Group, erase: EraseUser, keeps_messages: bool) -> Answer {
    if group.is_erased()? {
        update(group, |sweep| {
            if sweep.keeps_messages && !keeps_messages {
                sweep.keeps_messages = false;
                run_again_everywhere(sweep);
            }
            if erase.all_groups && !sweep.all_groups {
                run_again_everywhere(sweep);
            }
        })?;
        return done();
    }
    let disable = SetAccess {
        disabled: Some(true),
        end_sessions: true,
        ..SetAccess::default()
    };
    access::set(group, disable)?;
    let now_ms = group.now()?.millis();
    change_person(group, |person| PersonValue {
        erased_ms: now_ms,
        // Nobody finds the user, writes to them, or adds them to a group.
        unlisted: true,
        friends_only: true,
        ..person
    })?;
    let may_lack_traces = !has_room_for_traces(group)?;
    update(group, |sweep| {
        *sweep = SweepValue {
            run: sweep.run + 1,
            erases: true,
            keeps_messages,
            all_groups: erase.all_groups || may_lack_traces,
            since_ms: widened(sweep, u64::MAX),
            begun_ms: now_ms,
            ..SweepValue::default()
        };
    })?;
    done()
}

/// Applies the leader's next step of a sweep.
pub(crate) fn advance(group: &mut Group, advance: AdvanceSweep) -> Answer {
    let held = group.row::<SweepValue>(RowKey::Sweep)?;
    let Some(mut sweep) = held.filter(|sweep| sweep.run == advance.run) else {
        return refuse(Code::Conflict, "the sweep has begun again");
    };
    match (advance.step, sweep.ended_ms > 0) {
        (Some(Step::Adopt(_)), _) => sweep.run += 1,
        (Some(Step::Note(progress)), false) => sweep.progress = Some(progress),
        (Some(Step::Blank(_)), false) if sweep.erases => {
            check_may_delete(group, advance.meta_version)?;
            blank(group)?;
        }
        (Some(Step::End(progress)), false) => {
            if sweep.erases {
                check_may_delete(group, advance.meta_version)?;
                if let Some(next) = delete_rows(group, sweep.keeps_messages)? {
                    let next = next.to_bytes();
                    return swept(Swept {
                        next,
                        ..Swept::default()
                    });
                }
            }
            (sweep.progress, sweep.ended_ms) = (Some(progress), group.now()?.millis());
        }
        (Some(Step::Certificate(seq)), true) => sweep.certificate = seq,
        // Ignore a repeated or outdated step.
        _ => {}
    }
    update(group, |held| *held = sweep)?;
    swept(Swept::default())
}

fn check_may_delete(group: &mut Group, meta_version: u64) -> Checked<()> {
    if group.is_leaving()? {
        return refuse(Code::Busy, "the group is moving to another region");
    }
    holds::require_known_holds(group, meta_version)
}

/// Clears the erased user's profile and the texts and picture of their self group, and deletes
/// their credentials.
fn blank(group: &mut Group) -> Result<(), ApplyError> {
    change_person(group, |person| PersonValue {
        disabled: true,
        unlisted: true,
        friends_only: true,
        disabled_ms: person.disabled_ms,
        signed_out_ms: person.signed_out_ms,
        erased_ms: person.erased_ms,
        ..PersonValue::default()
    })?;
    let mut value = group.value()?.unwrap_or_default();
    (value.name, value.data, value.picture) = (String::new(), String::new(), Bytes::new());
    let age = group.next_age(&value)?;
    group.put_value(age, value)?;
    group.delete(RowKey::Credentials)
}

/// Deletes one batch of the rows that are not [`KEPT`]. Returns the key of the next such row, if
/// any remain.
///
/// With `keeps_messages`, the traces stay, and each direct group gets one. A later sweep needs them,
/// because its search through all groups of the cluster finds only ordinary groups.
fn delete_rows(group: &mut Group, keeps_messages: bool) -> Result<Option<RowKey>, ApplyError> {
    let stays = |kind: u8| {
        KEPT.iter().any(|kept| *kept as u8 == kind)
            || (keeps_messages && kind == RowKind::Trace as u8)
    };
    let mut keys = Vec::new();
    for kind in (0..u8::MAX).filter(|kind| !stays(*kind)) {
        if keys.len() <= DELETED_ROWS {
            keys.extend(group.row_keys(&[kind], DELETED_ROWS + 1 - keys.len())?);
        }
    }
    for key in keys.iter().take(DELETED_ROWS) {
        group.delete(*key)?;
        if let RowKey::Listed(chat) | RowKey::Departure(chat) = *key
            && keeps_messages
            && chat.is_direct()
            && let Some(user) = group.id().self_user()
        {
            group.put(RowKey::Trace(chat, user), TraceValue {})?;
        }
    }
    Ok(keys.get(DELETED_ROWS).copied())
}

fn change_person(
    group: &mut Group,
    change: impl FnOnce(PersonValue) -> PersonValue,
) -> Result<(), ApplyError> {
    let before: PersonValue = group.row_or_default(RowKey::Person)?;
    let hlc = Hlc::from_u64(before.hlc).next().as_u64();
    group.put(
        RowKey::Person,
        PersonValue {
            hlc,
            ..change(before)
        },
    )
}

/// Returns whether this self group accepts an effect. Effects by erased authors are rejected.
///
/// An erased user's own group accepts only effects that reveal another place with their data, for
/// example from a region that was cut off. Such an effect also restarts their sweep.
pub(crate) fn admit_effect(group: &mut Group, effect: &Effect) -> Result<bool, ApplyError> {
    if group.is_erased()? {
        let names_place = match effect {
            Effect::Listed(change) => change.listed.as_ref().is_some_and(|body| body.listed),
            other => matches!(other, Effect::Trace(_)),
        };
        if names_place {
            update(group, run_again)?;
        }
        return Ok(names_place);
    }
    let author = match effect {
        Effect::Contact(contact) => Some(&contact.user),
        Effect::Invite(invite) => Some(&invite.by),
        Effect::Told(told) => told.notice.as_ref().map(|notice| &notice.sender),
        _ => None,
    };
    match author.and_then(|id| UserId::from_slice(id).ok()) {
        Some(author) => Ok(!group.has_forgotten(author)?),
        None => Ok(true),
    }
}

/// Stores a trace, if there is room: a pointer to this user's text in a place that their list of
/// groups does not show, by which an erasure finds that text.
pub(crate) fn receive_trace(group: &mut Group, trace: &TraceEffect) -> Result<(), ApplyError> {
    if let (Ok(about), Ok(user)) = (
        GroupId::from_slice(&trace.group),
        UserId::from_slice(&trace.user),
    ) && has_room_for_traces(group)?
    {
        group.put(RowKey::Trace(about, user), TraceValue {})?;
    }
    Ok(())
}

fn has_room_for_traces(group: &mut Group) -> Result<bool, ApplyError> {
    Ok(group.head()?.unwrap_or_default().rows_count < TRACE_ROWS)
}

fn run_again(sweep: &mut SweepValue) {
    sweep.all_groups &= sweep.ended_ms == 0;
    sweep.run += 1;
    (sweep.ended_ms, sweep.certificate) = (0, 0);
}

/// Like [`run_again`], but the sweep reads all ordinary groups, because the erasure may have
/// deleted the user's list of groups.
fn run_again_everywhere(sweep: &mut SweepValue) {
    run_again(sweep);
    sweep.all_groups = true;
}

/// Changes the sweep's row, and updates the leader's task to match it.
fn update(group: &mut Group, change: impl FnOnce(&mut SweepValue)) -> Result<(), ApplyError> {
    let before: SweepValue = group.row_or_default(RowKey::Sweep)?;
    let mut sweep = before.clone();
    change(&mut sweep);
    if sweep == before {
        return Ok(());
    }
    let (old, new) = (task(group, &before), task(group, &sweep));
    if old != new {
        if let Some((ms, task)) = old {
            group.remove_due(ms, &task);
        }
        if let Some((ms, task)) = new {
            group.add_due(ms, &task);
        }
    }
    sweep.change = before.change + 1;
    group.put(RowKey::Sweep, sweep)
}

/// Returns the due time and the leader's task for a sweep, or `None` if no work remains.
fn task(group: &Group, sweep: &SweepValue) -> Option<(u64, StoredDue)> {
    let has_ended = sweep.ended_ms > 0;
    let has_work = sweep.run > 0 && (!has_ended || (sweep.erases && sweep.certificate == 0));
    let task = StoredDue {
        group: group.id().to_bytes(),
        sweep_run: sweep.run,
        ..StoredDue::default()
    };
    has_work.then_some((SWEEPS_MS + u64::from(has_ended), task))
}
