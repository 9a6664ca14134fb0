//! Rotates the cluster's certificate authority (CA). A step begins only when all nodes have taken
//! the previous one, so any two nodes accept each other's certificates at all times.

use folkmoot_wire::proto::{CaChange, CaStep, MetaState, TakeCaStep};
use folkmoot_wire::{Code, Fault, limits, version};

use super::checks::{check_supported, invalid, supports};

/// The rotation of the CA that is under way, if any.
#[must_use]
pub fn unfinished(state: &MetaState) -> Option<&CaChange> {
    let change = state.ca_change.as_ref();
    change.filter(|change| change.step() != CaStep::Done)
}

/// The ids of the nodes that have not taken the current step of the rotation.
#[must_use]
pub fn awaited(state: &MetaState) -> Vec<u32> {
    let Some(change) = unfinished(state) else {
        return Vec::new();
    };
    let members = state.nodes.iter().filter(|node| !node.left);
    let ids = members.map(|node| node.id);
    ids.filter(|id| !change.ready.contains(id)).collect()
}

fn is_member(state: &MetaState, id: u32) -> bool {
    state.nodes.iter().any(|node| node.id == id && !node.left)
}

/// A new rotation at its first step, numbered after the rotation `last`.
fn first_step_after(last: u32) -> CaChange {
    CaChange {
        number: last.saturating_add(1),
        ..CaChange::default()
    }
}

/// Begins a rotation. Does nothing if one is under way, or if `last` is not the number of the
/// latest rotation, as in a repeated command.
pub(super) fn begin(state: &mut MetaState, last: u32) -> Result<u32, Fault> {
    if !supports(state, version::APPLY_17) {
        let detail = "the CA can change only after all nodes are upgraded";
        return Err(Fault::new(Code::Unavailable, detail));
    }
    let number = state.ca_change.as_ref().map_or(0, |change| change.number);
    if number == last && unfinished(state).is_none() {
        state.ca_change = Some(first_step_after(last));
    }
    Ok(0)
}

/// Records that a node has taken the current step. Ignores a step that is repeated or late.
pub(super) fn take_step(state: &mut MetaState, taken: TakeCaStep) -> Result<u32, Fault> {
    check_supported(state, version::APPLY_17)?;
    let is_awaited = awaited(state).contains(&taken.node);
    let Some(change) = &mut state.ca_change else {
        return Ok(0);
    };
    if !is_awaited || (change.number, change.step) != (taken.number, taken.step) {
        return Ok(0);
    }
    if change.step() != CaStep::Make {
        change.ready.push(taken.node);
        return Ok(0);
    }
    let sizes = 1..=limits::CA_CERTIFICATE_MAX;
    if !sizes.contains(&taken.former.len()) || !sizes.contains(&taken.next.len()) {
        return Err(invalid("the certificate of a CA is missing or too large"));
    }
    change.set_step(CaStep::Trust);
    (change.maker, change.former, change.next) = (taken.node, taken.former, taken.next);
    Ok(0)
}

/// Begins the next step if no node is awaited. The removal of a node can end the wait too.
pub(super) fn advance(state: &mut MetaState) {
    let Some(change) = unfinished(state) else {
        return;
    };
    let next_step = match change.step() {
        CaStep::Make | CaStep::Done => return,
        // Start over: the node that made the new CA is gone, and may have had the only copy of its
        // key. This is safe, because no node presents a new certificate yet.
        CaStep::Trust if !is_member(state, change.maker) => {
            state.ca_change = Some(first_step_after(change.number));
            return;
        }
        CaStep::Trust => CaStep::Show,
        CaStep::Show => CaStep::Forget,
        CaStep::Forget => CaStep::Done,
    };
    if awaited(state).is_empty()
        && let Some(change) = &mut state.ca_change
    {
        change.set_step(next_step);
        change.ready.clear();
        if next_step == CaStep::Show {
            // Remove the unused join tokens. They name the old CA, but only the joining node checks
            // that.
            state.tokens.retain(|token| token.used);
        }
    }
}

#[cfg(test)]
mod tests;
