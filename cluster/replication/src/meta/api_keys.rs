//! The keys with which application servers call the HTTP API, and people and scripts the admin API.

use folkmoot_wire::proto::{ApiKey, MetaState};
use folkmoot_wire::{Code, Fault, limits, version};

use super::checks::supports;
use super::creator_roles::outlasts_creator;
use super::creators::{Credential, OWNER};
use super::roles::role_record;

/// Maximum number of API keys in a cluster. All nodes keep them in memory.
const KEYS_MAX: usize = 200;
/// Maximum number of groups to which an API key can be limited.
const GROUPS_MAX: usize = 50;
/// An expired key is kept this long, so that its holder learns why it no longer works.
const EXPIRED_KEEP_MS: u64 = 7 * 24 * 3600 * 1000;

/// Adds an API key that has a role, an expiry time or a list of groups. Also drops the keys that
/// expired more than [`EXPIRED_KEEP_MS`] ago.
pub(super) fn add_limited(state: &mut MetaState, now: u64, key: ApiKey) -> Result<u32, Fault> {
    if key.groups.len() > GROUPS_MAX {
        let detail = format!("a key can name at most {GROUPS_MAX} groups");
        return Err(Fault::new(Code::TooLarge, detail));
    }
    let is_kept =
        |key: &ApiKey| key.expires_ms == 0 || key.expires_ms.saturating_add(EXPIRED_KEEP_MS) > now;
    // A refusal must change nothing.
    let before = state.api_keys.clone();
    state.api_keys.retain(is_kept);
    let added = add(state, Some(key));
    if added.is_err() {
        state.api_keys = before;
    }
    added
}

/// Adds a key. A repeated command changes nothing.
pub(super) fn add(state: &mut MetaState, key: Option<ApiKey>) -> Result<u32, Fault> {
    let key = key.unwrap_or_default();
    let allows_nothing = key.scopes.is_empty() && key.role.is_empty() && key.user.is_empty();
    if key.hash.is_empty() || allows_nothing {
        return Err(Fault::new(Code::Invalid, "a key needs a hash and scopes"));
    }
    let creator = key.by.as_ref().and_then(|by| role_record(state, &by.user));
    if creator.is_some_and(|creator| creator.disabled) {
        return Err(Code::UserDisabled.into());
    }
    // The node that took the request may not have known yet that the creator has lost the role.
    let is_by_person = key.by.as_ref().is_some_and(|by| !by.user.is_empty());
    let is_making_key = |held: &ApiKey| key.by.as_ref().is_some_and(|by| by.key == held.name);
    let has_left = match is_by_person {
        true => creator.is_none_or(|creator| creator.role != OWNER),
        false => {
            (state.api_keys.iter()).any(|held| is_making_key(held) && outlasts_creator(state, held))
        }
    };
    // Before version 18, only the creator of a key with a role is checked (since 17). From then on,
    // every creator is.
    if supports(state, version::APPLY_18) {
        let pause = Credential::Key(&key).pause(state, key.created_ms);
        if key.by.is_some() && pause.is_some() {
            let detail = "only an owner, or a key that works, can create a key";
            return Err(Fault::new(Code::Forbidden, detail));
        }
    } else if supports(state, version::APPLY_17) && !key.role.is_empty() && has_left {
        let detail = "only an owner, or a key that an owner has made, can make a key with a role";
        return Err(Fault::new(Code::Forbidden, detail));
    }
    // Log entries contain the key's name in place of a nick, so it has the same limit.
    if !(1..=limits::NICK_MAX).contains(&key.name.len()) {
        let detail = format!(
            "the name of a key must have 1 to {} bytes",
            limits::NICK_MAX
        );
        return Err(Fault::new(Code::Invalid, detail));
    }
    if let Some(held) = state.api_keys.iter().find(|held| held.name == key.name) {
        return match held.hash == key.hash {
            true => Ok(0),
            false => {
                let detail = format!("there is a key with the name {}", key.name);
                Err(Fault::new(Code::AlreadyExists, detail))
            }
        };
    }
    if state.api_keys.len() >= KEYS_MAX {
        let detail = format!("a cluster can have at most {KEYS_MAX} keys: revoke unused ones");
        return Err(Fault::new(Code::TooLarge, detail));
    }
    state.api_keys.push(key);
    Ok(0)
}

/// Removes a key.
pub(super) fn revoke(state: &mut MetaState, name: &str) -> Result<u32, Fault> {
    let before = state.api_keys.len();
    state.api_keys.retain(|key| key.name != name);
    match state.api_keys.len() < before {
        true => Ok(0),
        false => {
            let detail = format!("there is no key with the name {name}");
            Err(Fault::new(Code::TargetNotFound, detail))
        }
    }
}

#[cfg(test)]
mod tests;
