//! Interprets the outcomes of commands.

use folkmoot_replication::tentative;
use folkmoot_wire::proto::{Append, Kind, Moved, Outcome, command, outcome};
use folkmoot_wire::{Code, Fault, GroupId, ShardId};

use crate::view::ClusterView;

/// Whether the sender expects to see the command's effect at once, as with changes of members.
/// False for messages, edits and recalls, which arrive in the log anyway, for anything with an
/// expiry timer, and for commands other than appends.
pub(crate) fn effect_is_awaited(op: &command::Op) -> bool {
    op.append().is_some_and(is_awaited)
}

/// Like [`effect_is_awaited`], but takes the `Append` itself.
pub(crate) fn is_awaited(append: &Append) -> bool {
    append.keep_ms == 0
        && !matches!(
            append.kind(),
            Kind::Message | Kind::Action | Kind::Notice | Kind::Edit | Kind::Recall
        )
}

/// Whether the region may accept the command while the home is unreachable.
pub(crate) fn may_be_tentative(op: &command::Op) -> bool {
    match op {
        command::Op::Append(append) => tentative::may_be(append),
        _ => false,
    }
}

/// Why a command has no final outcome: the shard is not the home of the group.
pub(crate) enum Unsettled {
    /// The group is locked for a move. It will either move, or stay if the move fails.
    Fenced,
    /// The group has moved.
    Moved(Moved),
}

/// Returns why the command must be proposed again, later or elsewhere, or `None` if the outcome is
/// final. For commands of users, apply returns `unavailable` only while a group is moving.
pub(crate) fn unsettled(outcome: &Outcome) -> Option<Unsettled> {
    match &outcome.result {
        Some(outcome::Result::Moved(moved)) => Some(Unsettled::Moved(*moved)),
        Some(outcome::Result::Rejected(rejected)) if rejected.code == Code::Unavailable as u32 => {
            Some(Unsettled::Fenced)
        }
        _ => None,
    }
}

/// The final result of a command that the shard `asked` has answered, or `None` if it must be
/// proposed again. Records a new home in `view`. If that home was lost with its region, the result
/// is `not_found`.
pub(super) fn final_result(
    view: &ClusterView,
    group: &GroupId,
    asked: ShardId,
    outcome: Outcome,
) -> Option<Result<Outcome, Fault>> {
    match unsettled(&outcome) {
        None => Some(judged(outcome)),
        Some(Unsettled::Fenced) => None,
        Some(Unsettled::Moved(moved)) => {
            let fault = view.moved(group, asked, moved);
            (fault.code == Code::NotFound).then_some(Err(fault))
        }
    }
}

/// Turns a refusal into an error.
pub(crate) fn judged(outcome: Outcome) -> Result<Outcome, Fault> {
    match outcome.result {
        Some(outcome::Result::Rejected(rejected)) => Err(Fault::new(
            Code::from_u32(rejected.code).unwrap_or(Code::Internal),
            rejected.detail,
        )
        .retry_after(rejected.retry_after_ms)),
        Some(_) => Ok(outcome),
        None => Err(Fault::new(Code::Internal, "the outcome is empty")),
    }
}
