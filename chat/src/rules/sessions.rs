//! The browsers in which an account is signed in. They are a row in the person's self group.

use folkmoot_wire::proto::{AccountSession, SessionsValue};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{limits, version};

use super::push;
use crate::answer::ApplyError;
use crate::state::group::Group;

/// Adds a session. If the account has the maximum number, removes the least recently used one.
pub(super) fn begin(group: &mut Group, mut session: AccountSession) -> Result<(), ApplyError> {
    // Before version 16, a session has no end of its own. From then on, it can have one.
    if !group.supports(version::APPLY_16) {
        session.until_ms = 0;
    }
    update(group, |all, now| {
        if all.iter().any(|held| held.id == session.id) {
            return;
        }
        if all.len() >= limits::ACCOUNT_SESSIONS {
            all.sort_by_key(|held| held.used_ms);
            all.remove(0);
        }
        all.push(AccountSession {
            created_ms: now,
            used_ms: now,
            ..session
        });
    })
}

/// Whether the person has a session with this id.
pub(super) fn exists(group: &mut Group, id: u64) -> Result<bool, ApplyError> {
    let all: SessionsValue = group.row_or_default(RowKey::Sessions)?;
    Ok(all.sessions.iter().any(|held| held.id == id))
}

/// Extends a session's lifetime by recording that it was used now.
pub(super) fn prolong(group: &mut Group, id: u64) -> Result<(), ApplyError> {
    update(group, |all, now| {
        if let Some(session) = all.iter_mut().find(|held| held.id == id) {
            session.used_ms = session.used_ms.max(now);
        }
    })
}

/// Ends the sessions for whose id `ends` returns true.
pub(super) fn end(group: &mut Group, ends: impl Fn(u64) -> bool) -> Result<(), ApplyError> {
    update(group, |all, _| all.retain(|held| !ends(held.id)))
}

/// Ends all sessions except `kept`, after a change of the password. Records the ended sessions one
/// by one: a cutoff time would also match a stolen device whose session was ended just before.
pub(super) fn end_by_password(group: &mut Group, kept: Option<u64>) -> Result<(), ApplyError> {
    // Before version 17, sessions that a password ends are not noted. From then on, they are.
    let is_noted = group.supports(version::APPLY_17);
    update_row(group, |row, _| {
        let noted = &mut row.ended_by_password;
        if is_noted {
            let ended = row.sessions.iter().filter(|held| Some(held.id) != kept);
            noted.extend(ended.map(|held| held.hash.clone()));
            noted.drain(..noted.len().saturating_sub(limits::ACCOUNT_SESSIONS));
        }
        row.sessions.retain(|held| Some(held.id) == kept);
    })
}

/// Ends all sessions, and clears the list of those that a new password has ended. A browser on that
/// list which has not yet learned of the new password then discards its data too.
pub(super) fn end_all(group: &mut Group) -> Result<(), ApplyError> {
    update_row(group, |row, _| {
        row.sessions.clear();
        row.ended_by_password.clear();
    })
}

/// Drops expired sessions, and calls `change` with the rest and the current time in milliseconds
/// since 1970. The push devices of ended sessions are removed.
pub(super) fn update(
    group: &mut Group,
    change: impl FnOnce(&mut Vec<AccountSession>, u64),
) -> Result<(), ApplyError> {
    update_row(group, |row, now| change(&mut row.sessions, now))
}

fn update_row(
    group: &mut Group,
    change: impl FnOnce(&mut SessionsValue, u64),
) -> Result<(), ApplyError> {
    let before: SessionsValue = group.row_or_default(RowKey::Sessions)?;
    let now = group.now()?.millis();
    let mut row = before.clone();
    let sessions = &mut row.sessions;
    sessions.retain(|held| held.used_ms + limits::ACCOUNT_SESSION_MS > now);
    sessions.retain(|held| held.until_ms == 0 || held.until_ms > now);
    change(&mut row, now);
    if row == before {
        return Ok(());
    }
    let ids = before.sessions.iter().map(|held| held.id);
    let ended: Vec<u64> = ids
        .filter(|id| row.sessions.iter().all(|held| held.id != *id))
        .collect();
    push::remove_devices_of(group, &ended)?;
    row.change += 1;
    group.put(RowKey::Sessions, row)
}
