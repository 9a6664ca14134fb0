//! Decides which passkeys may sign in to the console, and whether the console requires a passkey.
//!
//! A person can add passkeys to their own account, and so can a thief of their password. A passkey
//! therefore counts only after it has been approved through an owner's link, or with another
//! approved passkey.

use folkmoot_wire::proto::{AllowPasskey, MetaState, PasskeyHolder};
use folkmoot_wire::{Code, Fault, limits, version};

use super::checks::check_supported;
use super::roles::role_record;

/// The hashes of the passkeys that open the console for this person.
#[must_use]
pub fn console_passkeys<'a>(state: &'a MetaState, user: &[u8]) -> &'a [bytes::Bytes] {
    let holder = state.passkey_holders.iter().find(|held| held.user == user);
    holder.map_or(&[], |holder| &holder.passkeys)
}

/// Sets whether the console requires a passkey. Turning this on revokes the API keys with which
/// people are signed in on their laptops, because a password alone may have confirmed them.
pub(super) fn require(state: &mut MetaState, is_on: bool) -> Result<u32, Fault> {
    check_supported(state, version::APPLY_16)?;
    if is_on && !state.role_passkey {
        state.api_keys.retain(|key| key.user.is_empty());
    }
    state.role_passkey = is_on;
    Ok(0)
}

/// Approves a passkey for the console. If it is approved through an owner's link, it replaces the
/// person's other passkeys, which may be lost.
pub(super) fn allow(state: &mut MetaState, allow: AllowPasskey) -> Result<u32, Fault> {
    check_supported(state, version::APPLY_16)?;
    let refuse = |detail: &str| Err(Fault::new(Code::Forbidden, detail));
    if allow.passkey.is_empty() || role_record(state, &allow.user).is_none() {
        return refuse("only the passkey of a person with a role opens the console");
    }
    let known = state
        .passkey_holders
        .iter()
        .find(|held| held.user == allow.user);
    let mut holder = known.cloned().unwrap_or_else(|| PasskeyHolder {
        user: allow.user.clone(),
        ..PasskeyHolder::default()
    });
    let is_known = holder.passkeys.contains(&allow.passkey);
    if allow.link_ms > holder.link_ms {
        (holder.passkeys, holder.link_ms) = (vec![allow.passkey], allow.link_ms);
        state.api_keys.retain(|key| key.user != allow.user);
    } else if is_known {
        return Ok(0);
    } else if allow.link_ms > 0 {
        return refuse("this link was used: ask an owner for a new one");
    } else if holder.passkeys.contains(&allow.by_passkey) {
        if holder.passkeys.len() >= limits::PASSKEYS {
            // Drop the oldest passkey, or the second oldest if the oldest is the one that approves
            // the new one.
            let oldest = usize::from(holder.passkeys.first() == Some(&allow.by_passkey));
            holder.passkeys.remove(oldest);
        }
        holder.passkeys.push(allow.passkey);
    } else {
        return refuse("sign in with a passkey that opens the console, or ask an owner for a link");
    }
    // The number of roles limits this list.
    let mut holders = std::mem::take(&mut state.passkey_holders);
    holders.retain(|held| held.user != holder.user && role_record(state, &held.user).is_some());
    holders.push(holder);
    state.passkey_holders = holders;
    Ok(0)
}

#[cfg(test)]
mod tests;
