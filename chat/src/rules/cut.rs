//! Deletes what has expired in a group. A wrong cut would delete on all voters at once, so apply
//! does not trust the plan of the leader: it checks each step against the state of the group.

use folkmoot_wire::expiry::{self, Period};
use folkmoot_wire::limits::retention::{CUT_ENTRIES, CUT_ROWS, CUT_TIMERS};
use folkmoot_wire::proto::cut_log::Step;
use folkmoot_wire::proto::{CutLog, GroupValue, Head, PacketState, ReactionsValue};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, safeguard, version};

use super::{
    encrypted, group_list, late_imports, reactions, record_cuts, settings, threads, timers,
};
use crate::answer::{Answer, done, refuse};
use crate::state::group::Group;

const NOT_EXPIRED: &str = "this has not expired";
const OPEN_PACKET: &str = "a red packet has not ended yet";

/// Applies one step of a cut.
pub(crate) fn cut(group: &mut Group, cut: CutLog) -> Answer {
    if cut.meta_version < group.cut_fence() {
        return refuse(Code::Busy, "the limits or the holds have changed");
    }
    if group.is_leaving()? {
        return refuse(Code::Busy, "the group is moving to another region");
    }
    if group.id().is_reports() && group.supports(version::APPLY_MODERATION) {
        return record_cuts::cut(group, cut.step);
    }
    let (Some(head), Some(value)) = (group.head()?, group.value()?) else {
        return Err(Code::NotFound.into());
    };
    let limits = cut.limits.unwrap_or_default();
    let period = Period::of(&group.id(), &value, &head, &limits);
    match cut.step {
        Some(Step::Floor(seq)) => raise_floor(group, &head, &period, seq),
        Some(Step::Newest(seq)) => recall_newest(group, &head, &period, seq),
        Some(Step::Timers(limit)) => {
            timers::recall_due(group, &limits, limit.min(CUT_TIMERS) as usize)?;
            done()
        }
        Some(Step::Rows(limit)) => remove_rows(group, &head, &period, value, limit.min(CUT_ROWS)),
        Some(Step::LateImports(limit)) if group.supports(version::APPLY_LATE_IMPORTS) => {
            late_imports::recall_expired(group, &period, limit.min(CUT_TIMERS) as usize)?;
            done()
        }
        Some(Step::LateImports(_)) | None => refuse(Code::Invalid, "the cut has no step"),
    }
}

/// Whether the ledger still needs the row of this message.
pub(crate) fn has_open_packet(message: &ReactionsValue) -> bool {
    let state = message.packet.as_ref().map(|packet| packet.state());
    matches!(state, Some(PacketState::Waiting | PacketState::Open))
}

fn raise_floor(group: &mut Group, head: &Head, period: &Period, seq: u64) -> Answer {
    let floor = head.floor_seq();
    if seq > floor {
        if safeguard!(NewestStays, seq >= head.seq) || seq - floor > CUT_ENTRIES {
            return refuse(Code::Invalid, "the new floor is too high");
        }
        let now_ms = group.proposed().millis();
        let last = group.header(seq)?;
        let Some(last) = last.filter(|last| period.has_expired(last, now_ms)) else {
            return refuse(Code::Invalid, NOT_EXPIRED);
        };
        // Each message has at most one such row.
        let mut totals = group.row_keys(&[RowKind::Reactions as u8], (seq - floor) as usize)?;
        totals.retain(|key| matches!(key, RowKey::Reactions(of) if *of <= seq));
        for key in &totals {
            if has_open_packet(&group.row_or_default(*key)?) {
                return refuse(Code::Busy, OPEN_PACKET);
            }
        }
        for key in totals {
            group.delete(key)?;
        }
        settings::unpin(group, &[&last.id[..], b"cut"].concat(), &(0..=seq))?;
        late_imports::forget(group, floor + 1..=seq)?;
        threads::forget_up_to(group, seq, seq - floor)?;
        group.raise_floor(seq)?;
    }
    encrypted::cut_copies(group, seq.max(floor))?;
    delete_responses(group, seq.max(floor))
}

/// Deletes who has reacted to the deleted messages, or voted in them. The leader repeats the step
/// if there are more.
fn delete_responses(group: &mut Group, floor: u64) -> Answer {
    for key in group.row_keys(&[RowKind::Reaction as u8], CUT_ROWS as usize)? {
        if matches!(key, RowKey::Reaction(seq, _) if seq <= floor) {
            group.delete(key)?;
        }
    }
    done()
}

/// The newest entry never goes: cursors, resuming clients and copies need it. So a recall takes the
/// place of an expired message.
fn recall_newest(group: &mut Group, head: &Head, period: &Period, seq: u64) -> Answer {
    let now_ms = group.proposed().millis();
    let newest = group.header(head.seq)?.filter(|newest| newest.seq == seq);
    let newest = newest.filter(|newest| period.has_expired(newest, now_ms));
    let Some(message) = newest.as_ref().and_then(expiry::message_of) else {
        return refuse(Code::Invalid, NOT_EXPIRED);
    };
    if has_open_packet(&reactions::of_message(group, message)?) {
        return refuse(Code::Busy, OPEN_PACKET);
    }
    timers::recall(group, message)?;
    done()
}

/// Deletes rows of a dissolved group whose log is cut. Its head, its last entry and its blank row
/// stay for ever, so that no old copy can bring it back and nobody can create it again.
fn remove_rows(
    group: &mut Group,
    head: &Head,
    period: &Period,
    value: GroupValue,
    limit: u32,
) -> Answer {
    let now_ms = group.proposed().millis();
    if period.ends_ms().is_none_or(|ms| ms > now_ms) || head.floor_seq() + 1 < head.seq {
        return refuse(Code::Invalid, NOT_EXPIRED);
    }
    let mut members = Vec::new();
    for key in group.row_keys(&[], limit as usize + 1)? {
        if let RowKey::Member(user) = key
            && group.member(user)?.is_member()
        {
            members.push(user);
        }
        if key != RowKey::Group {
            group.delete(key)?;
        }
    }
    let blank = GroupValue {
        kind: value.kind,
        dissolved: true,
        member_cap: value.member_cap,
        member_count: value.member_count.saturating_sub(members.len() as u32),
        ..GroupValue::default()
    };
    let age = group.next_age(&value)?;
    // First, because the effects contain the name of the group.
    group.put_value(age, blank)?;
    for user in members {
        group_list::remove(group, user, age)?;
    }
    group.delete_all_records();
    done()
}
