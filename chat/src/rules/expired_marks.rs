//! Keeps expired messages expired. Readers hide a message long before a cut deletes it, and a hold
//! stops all cuts. So the row of a group notes how far its log was hidden when its period changed.

use folkmoot_wire::expiry::{self, Period};
use folkmoot_wire::proto::{ExpiredMark, GroupValue, RetentionLimits};
use folkmoot_wire::row::RowKind;
use folkmoot_wire::version;

use crate::answer::ApplyError;
use crate::state::group::Group;

/// The mark for what has expired until now in a group with the row `value`. `limits` come from the
/// proposer, because a shard does not know them. Without them, the mark stays as it is.
pub(super) fn until_now(
    group: &mut Group,
    value: &GroupValue,
    limits: Option<RetentionLimits>,
) -> Result<Option<ExpiredMark>, ApplyError> {
    let Some(limits) = limits.filter(|_| group.supports(version::APPLY_SAFE_DEFAULTS)) else {
        return Ok(value.expired);
    };
    let (head, now_ms) = (group.head()?.unwrap_or_default(), group.proposed().millis());
    let period = Period::of(&group.id(), value, &head, &limits);
    let last = expiry::last_expired(head.floor_seq(), head.seq, |seq| {
        let header = group.position(seq)?;
        Ok::<_, ApplyError>(header.is_some_and(|header| period.has_expired(&header, now_ms)))
    })?;
    let late_imports = group.row_keys(&[RowKind::LateImport as u8], 1)?;
    let mark = ExpiredMark {
        seq: if last > head.floor_seq() { last } else { 0 },
        said_ms: match late_imports.is_empty() {
            true => 0,
            false => period.said_expired_until(now_ms),
        },
        ..including_former(value, &limits)
    };
    Ok(Some(mark).filter(|mark| *mark != ExpiredMark::default()))
}

/// The mark of a group that an import creates. Its entries are dated in the past, but no former
/// limit has ever hidden them.
pub(super) fn of_new_import(group: &Group, limits: Option<RetentionLimits>) -> Option<ExpiredMark> {
    let limits = limits.filter(|_| group.supports(version::APPLY_SAFE_DEFAULTS))?;
    (limits.former).map(|_| including_former(&GroupValue::default(), &limits))
}

/// The same for the messages that an import is about to add to a group.
pub(super) fn before_import(
    group: &mut Group,
    value: &mut GroupValue,
    limits: Option<RetentionLimits>,
) -> Result<(), ApplyError> {
    if value.expired.is_none() && limits.is_none_or(|limits| limits.former.is_none()) {
        return Ok(());
    }
    let mark = until_now(group, value, limits)?.map(|mark| ExpiredMark { said_ms: 0, ..mark });
    if mark == value.expired {
        return Ok(());
    }
    let age = group.next_age(value)?;
    (value.seq, value.quiet, value.expired) = (age.seq, age.quiet, mark);
    group.put_value(age, value.clone())
}

/// The proposer may know older limits than an earlier one did.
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
