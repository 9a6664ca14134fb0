//! The roles of the people who run and moderate the cluster. A role's record also notes ("marks")
//! that its person is disabled or signed out.

use bytes::Bytes;
use folkmoot_wire::proto::{Creator, MarkPerson, MarkSessions, MetaState, RoleRecord, SetRole};
use folkmoot_wire::{Code, Fault, limits, providers, version};

use super::checks::{check_supported, supports};
use super::creator_roles::{end_owner, note_owner_left};
use super::creators::OWNER;
use super::setting_creators::record_role;

/// Maximum number of people with a role. All nodes keep them in memory.
const ROLES_MAX: usize = 500;
/// Maximum number of people whose home has yet to confirm that they are disabled. For further
/// people, the caller must retry the disabling.
const DISABLING_MAX: usize = 1_000;

/// Gives a person a role or takes it away, and revokes the keys that act for the person. Checks
/// here that the sender is still an owner, because the sender's copy of the state may be stale.
pub(super) fn set(state: &mut MetaState, now: u64, set: SetRole) -> Result<u32, Fault> {
    if set.user.is_empty() {
        return Err(Fault::new(Code::Invalid, "the command names no user"));
    }
    let old = role_of(state, &set.user);
    // A repeated command succeeds, also if it has removed the role of its sender.
    if old == set.role && !old.is_empty() {
        return make_role_permanent(state, now, &set);
    }
    if old != set.role {
        check_sender(state, &set.by)?;
    }
    check_other_owner(state, &set.user)?;
    if old.is_empty() && !set.role.is_empty() && state.roles.len() >= ROLES_MAX {
        let detail = format!("at most {ROLES_MAX} people can have a role");
        return Err(Fault::new(Code::TooLarge, detail));
    }
    if old == OWNER {
        end_owner(state, now, &set.user);
    }
    let before = role_record(state, &set.user).cloned().unwrap_or_default();
    state.roles.retain(|record| record.user != set.user);
    state.api_keys.retain(|key| key.user != set.user);
    let giver = (!set.role.is_empty() && set.by != set.user).then_some(set.by);
    record_role(state, &set.user, giver);
    if !set.role.is_empty() {
        state.roles.push(RoleRecord {
            user: set.user,
            role: set.role,
            since_ms: now,
            disabled: before.disabled,
            ended_ms: before.ended_ms,
            ended_sessions: before.ended_sessions,
            claimed: None,
        });
    }
    Ok(0)
}

/// Makes a role that the person has from a provider's group independent of that group. The role
/// counts as given now, so that it revives no session that began with a password.
fn make_role_permanent(state: &mut MetaState, now: u64, set: &SetRole) -> Result<u32, Fault> {
    let is_claimed =
        |held: &RoleRecord| held.user == set.user && providers::source_of_role(held).is_some();
    if let Some(index) = state.roles.iter().position(is_claimed) {
        check_sender(state, &set.by)?;
        let record = &mut state.roles[index];
        record.since_ms = now;
        if let Some(claimed) = &mut record.claimed {
            claimed.given.clone_from(&set.role);
        }
        record_role(state, &set.user, Some(set.by.clone()));
    }
    Ok(0)
}

/// Removes from a restored `state` the roles and API keys that a `later` state of the cluster
/// lacks. Nobody gains a right: a demoted owner gets their later role, and a person who became an
/// owner later keeps the restored role. Any other changed role is removed, because each role has
/// rights that the other roles lack. Even the last owner is removed: a new owner can be made on the
/// machine of a node.
pub fn end_access_as_in(state: &mut MetaState, later: &MetaState, now: u64) {
    for held in state.roles.clone() {
        let newer = role_record(later, &held.user);
        if newer.is_some_and(|newer| newer.role == held.role || newer.role == OWNER) {
            continue;
        }
        if held.role == OWNER {
            end_owner(state, now, &held.user);
        }
        state.roles.retain(|record| record.user != held.user);
        match newer.filter(|_| held.role == OWNER) {
            Some(newer) => state.roles.push(RoleRecord {
                disabled: held.disabled || newer.disabled,
                ..newer.clone()
            }),
            None => record_role(state, &held.user, None),
        }
    }
    state
        .api_keys
        .retain(|key| later.api_keys.iter().any(|held| held.hash == key.hash));
}

/// Checks that the cluster would accept this `MarkPerson` command.
///
/// # Errors
/// If its sender is no longer an owner, or it would disable the last owner.
pub fn check_mark(state: &MetaState, mark: &MarkPerson) -> Result<(), Fault> {
    if role_record(state, &mark.user).is_some() {
        check_sender(state, &mark.by)?;
    }
    match mark.keeps_owner && mark.disabled == Some(true) {
        true => check_other_owner(state, &mark.user),
        false => Ok(()),
    }
}

/// Records on a person's role that they are disabled, enabled or signed out, and revokes the keys
/// of their laptops. A disabled person also loses their join tokens and the owner's link, and the
/// keys, hooks and bots that they have created are paused.
pub(super) fn mark(state: &mut MetaState, now: u64, mark: &MarkPerson) -> Result<u32, Fault> {
    check_supported(state, version::APPLY_16)?;
    if mark.user.is_empty() {
        return Err(Fault::new(Code::Invalid, "the command names no user"));
    }
    check_mark(state, mark)?;
    let record = role_record(state, &mark.user);
    if mark.disabled == Some(false) && record.is_none_or(|record| !record.disabled) {
        return Ok(0);
    }
    if mark.disabled == Some(true) {
        let is_creator = |by: &Option<Creator>| by.as_ref().is_some_and(|by| by.user == mark.user);
        // An owner may also have made the link on the machine of a node.
        let is_owner = is_enabled_owner(state, &mark.user);
        state
            .owner_link
            .take_if(|link| is_creator(&link.by) || (is_owner && link.by.is_none()));
        if is_owner {
            note_owner_left(state, now);
        }
        // Before version 18, the person's keys with a role are deleted. From then on, they are
        // kept, and depend on their creator.
        if !supports(state, version::APPLY_18) {
            state
                .api_keys
                .retain(|key| key.role.is_empty() || !is_creator(&key.by));
        }
        for token in state
            .tokens
            .iter_mut()
            .filter(|token| is_creator(&token.by))
        {
            token.expires_ms = token.expires_ms.min(now);
        }
        let has_room = state.disabling.len() < DISABLING_MAX;
        if mark.awaits_home && has_room && !is_disabling(state, &mark.user) {
            state.disabling.push(mark.user.clone());
        }
    }
    state.api_keys.retain(|key| key.user != mark.user);
    if let Some(record) = state.roles.iter_mut().find(|held| held.user == mark.user) {
        record.disabled = mark.disabled.unwrap_or(record.disabled);
        record.ended_ms = record.ended_ms.max(now);
    }
    Ok(0)
}

/// Whether this person is disabled, and their home has yet to confirm it.
#[must_use]
pub fn is_disabling(state: &MetaState, user: &[u8]) -> bool {
    state.disabling.iter().any(|held| held[..] == *user)
}

/// Notes that the home of this person has confirmed their disabling.
pub(super) fn settle_disabling(state: &mut MetaState, user: &Bytes) -> Result<u32, Fault> {
    check_supported(state, version::APPLY_16)?;
    state.disabling.retain(|held| held != user);
    Ok(0)
}

/// Records ended sessions on the role of their person. Keeps only as many as a person can have at
/// once.
pub(super) fn mark_sessions(state: &mut MetaState, mark: &MarkSessions) -> Result<u32, Fault> {
    check_supported(state, version::APPLY_16)?;
    if let Some(record) = state.roles.iter_mut().find(|held| held.user == mark.user) {
        let ended = &mut record.ended_sessions;
        ended.retain(|id| !mark.ids.contains(id));
        ended.extend(&mark.ids);
        ended.drain(..ended.len().saturating_sub(limits::ACCOUNT_SESSIONS));
    }
    Ok(0)
}

/// Checks that `by`, the person who sent the command, is still an enabled owner. An empty `by`
/// means that no person sent it, and passes.
fn check_sender(state: &MetaState, by: &Bytes) -> Result<(), Fault> {
    match by.is_empty() || is_enabled_owner(state, by) {
        true => Ok(()),
        false => Err(Fault::new(Code::Forbidden, "you are no longer an owner")),
    }
}

/// Refuses to leave the cluster without an owner who can sign in. An owner by a provider's group does
/// not count: the provider can take that role away.
fn check_other_owner(state: &MetaState, user: &Bytes) -> Result<(), Fault> {
    let lasts = |held: &RoleRecord| counts_as_owner(held) && providers::given_role(held) == OWNER;
    let is_other = |record: &RoleRecord| record.user != *user && lasts(record);
    if role_record(state, user).is_some_and(lasts) && !state.roles.iter().any(is_other) {
        let detail =
            "this person is the last owner who is enabled: make somebody else an owner first";
        return Err(Fault::new(Code::Invalid, detail));
    }
    Ok(())
}

fn is_enabled_owner(state: &MetaState, user: &Bytes) -> bool {
    role_record(state, user).is_some_and(counts_as_owner)
}

fn counts_as_owner(record: &RoleRecord) -> bool {
    record.role == OWNER && !record.disabled
}

/// The role record of the person with this id. `None` if they have no role.
#[must_use]
pub fn role_record<'a>(state: &'a MetaState, user: &[u8]) -> Option<&'a RoleRecord> {
    state.roles.iter().find(|record| record.user[..] == *user)
}

/// The name of a person's role. Empty: the person has no role.
fn role_of<'a>(state: &'a MetaState, user: &Bytes) -> &'a str {
    role_record(state, user).map_or("", |record| &record.role)
}

#[cfg(test)]
mod tests;
