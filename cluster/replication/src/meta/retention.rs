//! The operator's limits for the age of messages, and the holds that stop deletions. A *hold* is an
//! order to preserve the content of some groups or people for legal reasons.

use folkmoot_wire::limits::retention::{
    HELD_LEFT_GROUPS, HELD_USERS, HOLD_GROUPS, HOLD_NAME_MAX, HOLD_USERS, HOLDS,
};
use folkmoot_wire::proto::change_retention::Change;
use folkmoot_wire::proto::{
    ArchiveSetting, ChangeRetention, FormerLimits, MetaState, Retention, RetentionHold,
    RetentionLimits,
};
use folkmoot_wire::{Code, Fault, GroupId, UserId, expiry, version};

use super::checks::supports;

/// The key of the setting that marks a restored cluster as paused, until
/// `folkmoot restore --go-live`.
pub const PAUSED: &str = "restored";

/// Applies a change of the retention limits, the holds or the archive setting. Repeating it changes
/// nothing.
pub(super) fn change(
    state: &mut MetaState,
    now: u64,
    change: ChangeRetention,
) -> Result<u32, Fault> {
    let mut retention = state.retention.clone().unwrap_or_default();
    let before = retention.enforced.unwrap_or_default();
    let enforced = RetentionLimits {
        former: None,
        ..before
    };
    match change.change {
        Some(Change::Propose(limits)) => {
            check(&limits)?;
            retention.proposed = Some(limits).filter(|limits| *limits != enforced);
        }
        Some(Change::Enforce(limits)) if retention.proposed == Some(limits) => {
            let former = former_limits(state, &before, now);
            retention.enforced = Some(RetentionLimits { former, ..limits });
            retention.proposed = None;
        }
        Some(Change::Enforce(limits)) if limits == enforced => {}
        Some(Change::Enforce(_)) => {
            let detail = "these are not the proposed limits: see `folkmoot retention`";
            return Err(Fault::new(Code::Conflict, detail));
        }
        Some(Change::AddHold(hold)) => {
            add_hold(&mut retention, now, hold)?;
            check_people(&retention.holds)?;
        }
        Some(Change::EndHold(name)) => retention.holds.retain(|hold| hold.name != name),
        Some(Change::Archive(setting)) if supports(state, version::APPLY_16) => {
            retention.archive = archive_after(retention.archive, setting)?;
        }
        // An older voter cannot read the archive setting, so refuse it as that voter would: all
        // voters must answer alike.
        Some(Change::Archive(_)) | None => {
            return Err(Fault::new(Code::Invalid, "the command changes nothing"));
        }
    }
    state.retention = Some(retention);
    Ok(0)
}

/// Returns the record of what stays expired when these limits are replaced. A restored cluster
/// records nothing until it goes live, because its operator may be changing the limits to save
/// messages.
fn former_limits(state: &MetaState, limits: &RetentionLimits, now: u64) -> Option<FormerLimits> {
    let is_paused = (state.settings.iter()).any(|it| it.key == PAUSED && !it.value.is_empty());
    // Before version 18, the former limits stay as they are. From then on, the ending limits are
    // noted unless retention is paused.
    match supports(state, version::APPLY_18) && !is_paused {
        true => Some(limits.ending_at(now)),
        false => limits.former,
    }
}

/// Returns the archive setting after a change to `new`. An `after_ms` of 0 turns archiving off. The
/// `marker`, which identifies the bucket, never changes, because that bucket may hold archived
/// messages.
fn archive_after(
    old: Option<ArchiveSetting>,
    new: ArchiveSetting,
) -> Result<Option<ArchiveSetting>, Fault> {
    expiry::check_length("the age for the archive", new.after_ms)?;
    if new.after_ms == 0 {
        return Ok(old.map(|old| ArchiveSetting { after_ms: 0, ..old }));
    }
    if old.is_some_and(|old| old.marker != new.marker) {
        let detail = "somebody else has just turned the archive on: repeat the command";
        return Err(Fault::new(Code::Conflict, detail));
    }
    Ok(Some(new))
}

fn check(limits: &RetentionLimits) -> Result<(), Fault> {
    expiry::check_length("the time to keep messages", limits.keep_ms)?;
    expiry::check_length("the least time", limits.at_least_ms)?;
    expiry::check_length("the time of dissolved groups", limits.dissolved_ms)?;
    if (1..limits.at_least_ms).contains(&limits.keep_ms) {
        let detail = "the time to keep messages must not be shorter than the least time";
        return Err(Fault::new(Code::Invalid, detail));
    }
    Ok(())
}

/// Validates and adds a hold. If the same hold exists, only extends its `left_groups`.
fn add_hold(retention: &mut Retention, now: u64, hold: RetentionHold) -> Result<(), Fault> {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "-_".contains(c);
    if !(1..=HOLD_NAME_MAX).contains(&hold.name.len()) || !hold.name.chars().all(is_plain) {
        let detail = format!("the name of a hold has 1 to {HOLD_NAME_MAX} letters, digits, - or _");
        return Err(Fault::new(Code::Invalid, detail));
    }
    for user in &hold.users {
        UserId::from_slice(user).map_err(|error| Fault::new(Code::Invalid, error.to_string()))?;
    }
    for group in hold.groups.iter().chain(&hold.left_groups) {
        GroupId::from_slice(group).map_err(|error| Fault::new(Code::Invalid, error.to_string()))?;
    }
    let is_full = retention.holds.len() >= HOLDS;
    match retention
        .holds
        .iter_mut()
        .find(|held| held.name == hold.name)
    {
        Some(held) if held.groups == hold.groups && held.users == hold.users => {
            held.left_groups.extend(hold.left_groups);
            held.left_groups.sort();
            held.left_groups.dedup();
            Ok(())
        }
        Some(_) => {
            let detail = format!(
                "the hold {} covers other groups or people: choose another name",
                hold.name
            );
            Err(Fault::new(Code::AlreadyExists, detail))
        }
        None if is_full || hold.groups.len() > HOLD_GROUPS => {
            let detail = format!(
                "a cluster can have {HOLDS} holds, each for {HOLD_GROUPS} groups or for all"
            );
            Err(Fault::new(Code::TooLarge, detail))
        }
        None => {
            retention.holds.push(RetentionHold {
                since_ms: now,
                ..hold
            });
            Ok(())
        }
    }
}

/// Checks the limits on the number of held people, and on the groups that they have left.
fn check_people(holds: &[RetentionHold]) -> Result<(), Fault> {
    let people = || holds.iter().map(|hold| hold.users.len());
    if people().any(|count| count > HOLD_USERS) || people().sum::<usize>() > HELD_USERS {
        let detail =
            format!("a hold can have {HOLD_USERS} people, and all holds together {HELD_USERS}");
        return Err(Fault::new(Code::TooLarge, detail));
    }
    if holds
        .iter()
        .map(|hold| hold.left_groups.len())
        .sum::<usize>()
        > HELD_LEFT_GROUPS
    {
        let detail = format!("the held people have left more than {HELD_LEFT_GROUPS} groups");
        return Err(Fault::new(Code::TooLarge, detail));
    }
    Ok(())
}

#[cfg(test)]
mod tests;
