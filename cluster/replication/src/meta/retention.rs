//! The operator's limits for the age of messages, and the holds that stop deletions.

use folkmoot_wire::limits::retention::{HOLD_GROUPS, HOLD_NAME_MAX, HOLDS};
use folkmoot_wire::proto::change_retention::Change;
use folkmoot_wire::proto::{ChangeRetention, MetaState, Retention, RetentionHold, RetentionLimits};
use folkmoot_wire::{Code, Fault, GroupId, expiry};

/// Applies a change. Repeating it changes nothing.
pub(super) fn change(
    state: &mut MetaState,
    now: u64,
    change: ChangeRetention,
) -> Result<u32, Fault> {
    let mut retention = state.retention.clone().unwrap_or_default();
    let enforced = retention.enforced.unwrap_or_default();
    match change.change {
        Some(Change::Propose(limits)) => {
            check(&limits)?;
            retention.proposed = Some(limits).filter(|limits| *limits != enforced);
        }
        Some(Change::Enforce(limits)) if retention.proposed == Some(limits) => {
            retention.enforced = retention.proposed.take();
        }
        Some(Change::Enforce(limits)) if limits == enforced => {}
        Some(Change::Enforce(_)) => {
            let detail = "these are not the proposed limits: see `folkmoot retention`";
            return Err(Fault::new(Code::Conflict, detail));
        }
        Some(Change::AddHold(hold)) => add_hold(&mut retention, now, hold)?,
        Some(Change::EndHold(name)) => retention.holds.retain(|hold| hold.name != name),
        None => return Err(Fault::new(Code::Invalid, "the command changes nothing")),
    }
    state.retention = Some(retention);
    Ok(0)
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

fn add_hold(retention: &mut Retention, now: u64, hold: RetentionHold) -> Result<(), Fault> {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "-_".contains(c);
    if !(1..=HOLD_NAME_MAX).contains(&hold.name.len()) || !hold.name.chars().all(is_plain) {
        let detail = format!("the name of a hold has 1 to {HOLD_NAME_MAX} letters, digits, - or _");
        return Err(Fault::new(Code::Invalid, detail));
    }
    for group in &hold.groups {
        GroupId::from_slice(group).map_err(|error| Fault::new(Code::Invalid, error.to_string()))?;
    }
    match retention.holds.iter().find(|held| held.name == hold.name) {
        Some(held) if held.groups == hold.groups => Ok(()),
        Some(_) => {
            let detail = format!(
                "the hold {} covers other groups: choose another name",
                hold.name
            );
            Err(Fault::new(Code::AlreadyExists, detail))
        }
        None if retention.holds.len() >= HOLDS || hold.groups.len() > HOLD_GROUPS => {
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
