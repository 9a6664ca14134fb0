//! Shows what an operator's command would do: applies it to a copy of the state, and lets the
//! planner work on that copy until it has no more steps.

use std::sync::Arc;

use folkmoot_wire::proto::meta_command::Op;
use folkmoot_wire::proto::{MetaCommand, MetaState, MoveShard, SettleShard, SettleSplit};
use folkmoot_wire::{Code, Fault};

use crate::meta;
use crate::placement::Placement;
use crate::placement::plan::{Action, View, plan};

/// Maximum number of planning rounds per shard. The planner needs only a few, so this merely stops
/// a plan that would never end.
const ROUNDS_PER_SHARD: usize = 8;

/// Predicts the final placement after a command, if no node fails or returns meanwhile.
///
/// # Errors
/// When the meta shard would refuse the command.
pub fn preview(view: &View<'_>, op: Op) -> Result<Placement, Fault> {
    let mut state = MetaState::clone(view.placement.state());
    apply(&mut state, op)?;
    for _ in 0..state.shards.len() * ROUNDS_PER_SHARD {
        let placement = Placement::new(Arc::new(state.clone()));
        let view = View {
            placement: &placement,
            ..*view
        };
        let mut steps = starts(&view);
        if steps.is_empty() {
            steps = ends(&view);
        }
        if steps.is_empty() {
            break;
        }
        for step in steps {
            // Ignore a refused step: as in the real cluster, it changes nothing and does not fail
            // the command.
            let _ = apply(&mut state, step);
        }
    }
    Ok(Placement::new(Arc::new(state)))
}

/// The changes of voters that the planner starts now.
fn starts(view: &View<'_>) -> Vec<Op> {
    let start = |action| match action {
        Action::Move {
            shard,
            change,
            next,
        } => Some(Op::MoveShard(MoveShard {
            shard: shard.0,
            change,
            next: next.iter().map(|node| node.0).collect(),
        })),
        Action::Lead { .. } => None,
    };
    plan(view).into_iter().filter_map(start).collect()
}

/// The commands that finish the splits and voter changes in progress, for shards that have the
/// necessary quorums.
fn ends(view: &View<'_>) -> Vec<Op> {
    let mut ends = Vec::new();
    for placed in view.placement.all_shards() {
        let (shard, change) = (placed.id.0, placed.change);
        if !view.has_quorum(&placed.voters.iter().copied().collect()) {
            continue;
        }
        if placed.unborn {
            ends.push(Op::SettleSplit(SettleSplit { shard, change }));
        } else if view.has_quorum(&placed.next.iter().copied().collect()) {
            ends.push(Op::SettleShard(SettleShard { shard, change }));
        }
    }
    ends
}

fn apply(state: &mut MetaState, op: Op) -> Result<(), Fault> {
    let command = MetaCommand {
        now_ms: 0,
        op: Some(op),
    };
    let index = state.version + 1;
    let outcome = meta::apply(state, index, command);
    match outcome.code {
        0 => Ok(()),
        _ => Err(Fault::new(Code::Invalid, outcome.detail)),
    }
}
