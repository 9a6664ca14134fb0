//! The responses to ACME challenges, which all nodes serve to a certificate authority. A name has
//! one response at a time, so nodes that share a name order their certificates one after the other.

use folkmoot_wire::proto::{AcmeChallenge, MetaState};
use folkmoot_wire::{Code, Fault};

use super::checks::invalid;

/// Maximum number of challenges at the same time.
const CHALLENGES_MAX: usize = 64;
/// Length of the longest domain, in bytes.
const NAME_MAX: usize = 253;

/// Sets the challenge of a node for a name. A challenge without a digest removes it.
pub(super) fn set(state: &mut MetaState, now: u64, new: AcmeChallenge) -> Result<u32, Fault> {
    if !(1..=NAME_MAX).contains(&new.name.len()) || !matches!(new.digest.len(), 0 | 32) {
        return Err(invalid("a challenge needs a name and a digest of 32 bytes"));
    }
    let stays = |held: &&AcmeChallenge| {
        held.expires_ms > now && !(held.name == new.name && held.node == new.node)
    };
    let mut kept: Vec<_> = state.challenges.iter().filter(stays).cloned().collect();
    if !new.digest.is_empty() {
        if kept.len() >= CHALLENGES_MAX || kept.iter().any(|held| held.name == new.name) {
            let detail = "another node is ordering a certificate";
            return Err(Fault::new(Code::AlreadyExists, detail));
        }
        kept.push(new);
    }
    state.challenges = kept;
    Ok(0)
}

#[cfg(test)]
mod tests;
