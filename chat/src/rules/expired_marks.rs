//! Keeps expired messages hidden when retention changes. Readers hide a message long before a cut
//! deletes it, and a hold stops all cuts. So the group's row has a mark that says how far the log
//! was hidden when the retention period changed.
//!
//! A cut deletes expired entries from the start of a log. A hold is an operator's order to preserve
//! content. A sweep recalls one user's messages in all their groups, or erases that user.

use folkmoot_wire::expiry::{self, Period};
use folkmoot_wire::proto::{ExpiredMark, GroupValue, RetentionLimits};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, version};

use crate::answer::{ApplyError, Checked, refuse};
use crate::state::group::Group;

/// Computes the mark of what has expired so far; `value` is the group's row. `limits` come from the
/// proposer, because a shard does not know them. Without them, the mark stays unchanged.
pub(super) fn until_now(
    group: &mut Group,
    value: &GroupValue,
    limits: Option<RetentionLimits>,
) -> Result<Option<ExpiredMark>, ApplyError> {
    // Before version 18, the mark stays as it is. From then on, it follows the retention limits.
    let Some(limits) = limits.filter(|_| group.supports(version::APPLY_18)) else {
        return Ok(value.expired);
    };
    let (head, now_ms) = (group.head()?.unwrap_or_default(), group.proposed().millis());
    let period = Period::of(&group.id(), value, &head, &limits);
    let last = expiry::last_expired(head.floor_seq(), head.seq, |seq| {
        let header = group.position(seq)?;
        Ok::<_, ApplyError>(header.is_some_and(|header| period.has_expired(&header, now_ms)))
    })?;
    let mark = ExpiredMark {
        seq: if last > head.floor_seq() { last } else { 0 },
        said_ms: match oldest_late_import_ms(group)? {
            None => 0,
            Some(_) => period.said_expired_until(now_ms),
        },
        ..including_former(value, &limits)
    };
    Ok(Some(mark).filter(|mark| *mark != ExpiredMark::default()))
}

/// Returns the mark for a group that an import creates, so that former retention limits do not hide
/// its entries, which are dated in the past. `None` if no mark is needed.
pub(super) fn of_new_import(group: &Group, limits: Option<RetentionLimits>) -> Option<ExpiredMark> {
    let limits = limits.filter(|_| group.supports(version::APPLY_18))?;
    (limits.former).map(|_| including_former(&GroupValue::default(), &limits))
}

/// Keeps former retention periods and limits from hiding the messages that an import is about to
/// add. They hide imported messages by time alone, so the import is refused until the hidden
/// messages of earlier imports are deleted.
pub(super) fn before_import(
    group: &mut Group,
    value: &mut GroupValue,
    limits: Option<RetentionLimits>,
) -> Checked<()> {
    if value.expired.is_none() && limits.is_none_or(|limits| limits.former.is_none()) {
        return Ok(());
    }
    let mark = until_now(group, value, limits)?;
    let hidden_until_ms = mark.map_or(0, |mark| mark.said_ms);
    let mark = mark.map(|mark| ExpiredMark { said_ms: 0, ..mark });
    let after = GroupValue {
        expired: mark,
        ..value.clone()
    };
    let head = group.head()?.unwrap_or_default();
    let period = Period::of(&group.id(), &after, &head, &limits.unwrap_or_default());
    if hidden_until_ms > period.said_expired_until(group.proposed().millis())
        && oldest_late_import_ms(group)?.is_some_and(|said_ms| said_ms <= hidden_until_ms)
    {
        return refuse(
            Code::Busy,
            "this group still stores expired messages of an earlier import: import again once \
             they are deleted, which a hold or the minimum retention can delay",
        );
    }
    Ok(store(group, value, mark)?)
}

/// Stores the mark of an expired, dissolved group before a sweep appends recalls to its log. The
/// group's expiry counts from its last entry, so the recalls would otherwise make it visible again.
pub(super) fn before_sweep(
    group: &mut Group,
    limits: Option<RetentionLimits>,
) -> Result<(), ApplyError> {
    let Some(limits) = limits.filter(|_| group.supports(version::APPLY_18)) else {
        return Ok(());
    };
    let mut value = group.value()?.unwrap_or_default();
    let head = group.head()?.unwrap_or_default();
    let ends_ms = Period::of(&group.id(), &value, &head, &limits).ends_ms();
    if ends_ms.is_none_or(|ms| ms > group.proposed().millis()) {
        return Ok(());
    }
    let mark = until_now(group, &value, Some(limits))?;
    store(group, &mut value, mark)
}

/// Returns the original time of the oldest message that was imported after newer entries.
fn oldest_late_import_ms(group: &Group) -> Result<Option<u64>, ApplyError> {
    let keys = group.row_keys(&[RowKind::LateImport as u8], 1)?;
    Ok(match keys.first() {
        Some(RowKey::LateImport(said_ms, _)) => Some(*said_ms),
        _ => None,
    })
}

/// Writes a new mark into the row of the group, without an entry.
fn store(
    group: &mut Group,
    value: &mut GroupValue,
    mark: Option<ExpiredMark>,
) -> Result<(), ApplyError> {
    if mark == value.expired {
        return Ok(());
    }
    let age = group.next_age(value)?;
    (value.seq, value.quiet, value.expired) = (age.seq, age.quiet, mark);
    group.put_value(age, value.clone())
}

/// Returns a mark with the times of the former limits. These times never decrease, even if this
/// proposer knows older limits than an earlier one did.
fn including_former(value: &GroupValue, limits: &RetentionLimits) -> ExpiredMark {
    let mark = value.expired.unwrap_or_default();
    let former = limits.former.unwrap_or_default();
    ExpiredMark {
        expired_until_ms: mark.expired_until_ms.max(former.expired_until_ms),
        minimum_until_ms: mark.minimum_until_ms.max(former.minimum_until_ms),
        ..ExpiredMark::default()
    }
}

#[cfg(test)]
mod tests;
