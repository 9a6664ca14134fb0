//! Deletes what has expired in a group. A wrong cut would delete on all voters at once, so apply
//! does not trust the plan of the leader: it checks each step against the state of the group.
//!
//! A cut deletes expired entries from the start of a log; the floor is the last deleted entry.

use bytes::Bytes;
use folkmoot_wire::archive::Part;
use folkmoot_wire::expiry::{self, Period};
use folkmoot_wire::limits::retention::{CUT_ENTRIES, CUT_ROWS, CUT_TIMERS};
use folkmoot_wire::proto::cut_log::Step;
use folkmoot_wire::proto::{CutLog, Floor, GroupValue, Head, PacketState, ReactionsValue};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, safeguard, version};

use super::{
    deletion, encrypted, group_list, late_imports, reactions, record_cuts, settings, threads,
    timers,
};
use crate::answer::{Answer, Checked, done, refuse};
use crate::state::group::Group;

const NOT_EXPIRED: &str = "this has not expired";
const OPEN_PACKET: &str = "a red packet has not ended yet";

/// Applies one step of a cut.
pub(crate) fn cut(group: &mut Group, cut: CutLog) -> Answer {
    require_current(group, &cut)?;
    require_not_moving(group)?;
    // Before version 16, reports are cut like any group. From then on, they have their own rule.
    if group.id().is_reports() && group.supports(version::APPLY_16) {
        return record_cuts::cut(group, cut.step);
    }
    let (head, value, period) = period_of(group, &cut)?;
    let limits = cut.limits.unwrap_or_default();
    match cut.step {
        Some(Step::Floor(seq)) => {
            let floor = match group.part_with(seq)? {
                Some(part) => Some(part.end()).filter(|end| end.seq == seq),
                None => group.floor_at(seq)?,
            };
            raise_floor(group, &head, &period, seq, floor)
        }
        Some(Step::Newest(seq)) => recall_newest(group, &head, &period, seq),
        Some(Step::Timers(limit)) => {
            timers::recall_due(group, &limits, limit.min(CUT_TIMERS) as usize)?;
            done()
        }
        Some(Step::Rows(limit)) => remove_rows(group, &head, &period, value, limit.min(CUT_ROWS)),
        Some(Step::Members(limit)) => deletion::remove_members(group, limit.min(CUT_ROWS)),
        Some(Step::LateImports(limit)) if group.supports(version::APPLY_16) => {
            late_imports::recall_expired(group, &period, limit.min(CUT_TIMERS) as usize)?;
            done()
        }
        Some(Step::LateImports(_)) | None => refuse(Code::Invalid, "the cut has no step"),
    }
}

/// Raises the floor to an entry inside the first part of the archive, where the part's new object
/// begins. `chain` is the chain hash of the last deleted entry. Returns that entry's seq.
pub(super) fn cut_within(
    group: &mut Group,
    part: &Part,
    cut: CutLog,
    chain: Bytes,
) -> Checked<u64> {
    require_current(group, &cut)?;
    let (head, _, period) = period_of(group, &cut)?;
    let last = match cut.step {
        Some(Step::Floor(seq)) if part.after() == head.floor_seq() && seq < part.last => {
            part.position(seq)
        }
        _ => None,
    };
    let Some(last) = last else {
        return refuse(Code::Invalid, "the new floor is not in the first part");
    };
    let floor = Floor {
        seq: last.seq,
        count: last.count,
        at_all: last.at_all,
        chain,
    };
    raise_floor(group, &head, &period, last.seq, Some(floor))?;
    Ok(last.seq)
}

/// Refuses a cut that was planned before the last change of the retention limits or legal holds.
fn require_current(group: &Group, cut: &CutLog) -> Checked<()> {
    match cut.meta_version < group.cut_fence() {
        true => refuse(Code::Busy, "the limits or the holds have changed"),
        false => Ok(()),
    }
}

/// Refuses while the group is moving to another shard.
pub(super) fn require_not_moving(group: &mut Group) -> Checked<()> {
    match group.is_leaving()? {
        true => refuse(Code::Busy, "the group is moving to another region"),
        false => Ok(()),
    }
}

/// Returns the group's head, its row, and its retention period under the limits in `cut`.
fn period_of(group: &mut Group, cut: &CutLog) -> Checked<(Head, GroupValue, Period)> {
    let (head, value) = group.head()?.zip(group.value()?).ok_or(Code::NotFound)?;
    let mut limits = cut.limits.unwrap_or_default();
    // Before version 18, former retention limits are ignored. From then on, they count too.
    if !group.supports(version::APPLY_18) {
        limits.former = None;
    }
    let period = Period::of(&group.id(), &value, &head, &limits).for_deletion(&head);
    Ok((head, value, period))
}

/// Refuses if one of these rows has a red packet that has not ended. `responses` are
/// `RowKey::Reactions` keys.
pub(super) fn require_ended_packets(group: &mut Group, responses: &[RowKey]) -> Checked<()> {
    for key in responses {
        if has_open_packet(&group.row_or_default(*key)?) {
            return refuse(Code::Busy, OPEN_PACKET);
        }
    }
    Ok(())
}

/// Whether a message has a red packet that has not ended, so that the ledger still needs its row.
pub(crate) fn has_open_packet(message: &ReactionsValue) -> bool {
    let state = message.packet.as_ref().map(|packet| packet.state());
    matches!(state, Some(PacketState::Waiting | PacketState::Open))
}

/// Deletes the expired entries up to `seq`, with their rows. `new_floor` describes the entry `seq`.
/// It is `None` if the log cannot be cut there, and a cut above the current floor is then refused.
fn raise_floor(
    group: &mut Group,
    head: &Head,
    period: &Period,
    seq: u64,
    new_floor: Option<Floor>,
) -> Answer {
    let floor = head.floor_seq();
    if seq > floor {
        if safeguard!(NewestStays, seq >= head.seq) || seq - floor > CUT_ENTRIES {
            return refuse(Code::Invalid, "the new floor is too high");
        }
        let now_ms = group.proposed().millis();
        let last = group
            .position(seq)?
            .filter(|last| period.has_expired(last, now_ms));
        let Some((last, new_floor)) = last.zip(new_floor) else {
            return refuse(Code::Invalid, NOT_EXPIRED);
        };
        // Each message has at most one `Reactions` row, so this limit finds them all.
        let mut totals = group.row_keys(&[RowKind::Reactions as u8], (seq - floor) as usize)?;
        totals.retain(|key| matches!(key, RowKey::Reactions(of) if *of <= seq));
        require_ended_packets(group, &totals)?;
        for key in totals {
            group.delete(key)?;
        }
        let id = if head.is_archived(seq) {
            &new_floor.chain
        } else {
            &last.id
        };
        settings::unpin(group, &[&id[..], b"cut"].concat(), &(0..=seq))?;
        late_imports::forget(group, floor + 1..=seq)?;
        threads::forget_up_to(group, seq, seq - floor)?;
        if head.has_archive() {
            group.cut_archive(floor + 1, seq)?;
        }
        group.delete_entries(seq, |head| head.floor = Some(new_floor))?;
    }
    encrypted::cut_copies(group, seq.max(floor))?;
    delete_responses(group, seq.max(floor))
}

/// Deletes the members' reactions and votes for the messages up to `floor`. The leader repeats the
/// step if more remain.
fn delete_responses(group: &mut Group, floor: u64) -> Answer {
    for key in group.row_keys(&[RowKind::Reaction as u8], CUT_ROWS as usize)? {
        if matches!(key, RowKey::Reaction(seq, _) if seq <= floor) {
            group.delete(key)?;
        }
    }
    done()
}

/// Recalls the expired message in the newest entry. A cut never deletes that entry, because
/// cursors, resuming clients and replicas need it.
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

/// Deletes rows of a dissolved group whose log is cut. Its head, its last entry and a blank group
/// row stay for ever, so that no old replica can bring the group back and nobody can create it
/// again.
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
        deleted: value.deleted,
        member_cap: value.member_cap,
        member_count: value.member_count.saturating_sub(members.len() as u32),
        ..GroupValue::default()
    };
    let age = group.next_age(&value)?;
    // Store the blank row first, because the effects below contain the group's name.
    group.put_value(age, blank)?;
    for user in members {
        group_list::remove(group, user, age)?;
    }
    group.delete_all_records();
    done()
}
