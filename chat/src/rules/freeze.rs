//! Groups that a moderator has frozen. Nobody adds anything to them, not even the owner. Members
//! still leave and recall, admins still mute and ban, and the application acts as before.

use folkmoot_wire::error::Reason;
use folkmoot_wire::proto::{Freeze, GroupKind, GroupValue, Kind};
use folkmoot_wire::{Code, Fault};

use crate::answer::{Answer, Checked, done};
use crate::state::group::Group;
use crate::state::request::Request;

/// Freezes or unfreezes a group. The latest decision wins.
pub(crate) fn set(group: &mut Group, freeze: Freeze) -> Answer {
    group.check_timestamp(freeze.hlc, "decision")?;
    let value = group
        .value()?
        .filter(|value| value.kind() == GroupKind::Group);
    let mut value = value.ok_or(Code::NotFound)?;
    if value.dissolved {
        return Err(Code::Dissolved.into());
    }
    if freeze.hlc > value.frozen_hlc {
        (value.frozen, value.frozen_hlc) = (freeze.frozen, freeze.hlc);
        let age = group.next_age(&value)?;
        group.put_value(age, value)?;
    }
    done()
}

/// Refuses if the group is frozen. Call it only for a user who is allowed to know that the group
/// exists.
pub(super) fn check(value: &GroupValue) -> Result<(), Fault> {
    match value.frozen {
        true => Err(Fault::new(Code::Forbidden, Reason::FROZEN.detail)),
        false => Ok(()),
    }
}

/// Refuses if the group is frozen. Like [`check`], but reads the group's row itself.
pub(super) fn require_unfrozen(group: &mut Group) -> Checked<()> {
    Ok(group
        .shared_value()?
        .map_or(Ok(()), |value| check(&value))?)
}

/// Like [`check`], but allows the entries of an application with an API key. Webhooks and bots have
/// no API key, because the group's admins control them.
pub(super) fn check_entry(value: &GroupValue, request: &Request) -> Result<(), Fault> {
    match request.by_application && !request.writer.key_name.is_empty() {
        true => Ok(()),
        false => check(value),
    }
}

/// Refuses notices, edits, renames and profile changes in a frozen group. Messages and joins are
/// checked by their own rules.
pub(crate) fn check_change(group: &mut Group, request: &Request) -> Checked<()> {
    if matches!(
        request.kind,
        Kind::Notice | Kind::Edit | Kind::Rename | Kind::Profile
    ) && group.shared_value()?.is_some_and(|value| value.frozen)
    {
        check_entry(&group.require_member(request)?.group, request)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests;
