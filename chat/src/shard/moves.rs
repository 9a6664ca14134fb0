//! Moves a group to another shard: the steps of the source shard.
//!
//! Each shard that takes part in a move keeps a record. Each step is a command
//! in the log of one shard; applying it twice or late changes nothing. For each
//! epoch the destination shard decides: it activates the group or cancels the
//! import, depending on which request arrives first. The source shard then ends
//! or aborts the move. A group therefore never has two homes that change it,
//! and it never stays without a home.

use folkmoot_wire::id::Class;
use folkmoot_wire::proto::{
    AbortMove, BeginMove, DropGroup, EndMove, FenceGroup, HomePhase, HomeState, Outcome,
    SetRedirect, StoredHome, outcome,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, GroupId, ShardId, version};

use crate::answer::{Answer, Checked, answer, refuse};
use crate::state::State;

/// Returns a redirect if a split has given the group to another shard. Refuses a group that cannot
/// move.
pub(crate) fn redirect(state: &State, group: &GroupId) -> Checked<Option<Outcome>> {
    if group.class() == Class::SelfGroup {
        return refuse(Code::Invalid, "self groups cannot move");
    }
    Ok(state.redirect_by_split(group))
}

/// Begins a move. The group still accepts commands.
pub(crate) fn begin(state: &mut State, group: GroupId, begin: BeginMove) -> Answer {
    let home = state.home(&group)?;
    let to = ShardId(begin.to_shard);
    let under_way = matches!(home.phase(), HomePhase::Leaving | HomePhase::Fenced);
    let epoch = match begin.epoch {
        0 if under_way && home.peer == to.0 => home.epoch,
        0 => home.epoch.saturating_add(1),
        epoch => epoch,
    };
    if under_way && home.epoch == epoch && home.peer == to.0 {
        return home_state(state, &group);
    }
    if home.phase() != HomePhase::Here || home.epoch.checked_add(1) != Some(epoch) {
        return wrong_phase(&home, "a move", epoch);
    }
    if to == state.config.shard || to == ShardId::META {
        let detail = format!("a group cannot move from this shard to shard {to}");
        return refuse(Code::Invalid, detail);
    }
    if state.view.row(&group, RowKey::Group)?.is_none() {
        return Err(Code::NotFound.into());
    }
    let leaving = StoredHome {
        epoch,
        phase: HomePhase::Leaving as i32,
        peer: to.0,
        leaves_as: 0,
        answers_from: None,
        ..home
    };
    state.put_home(group, leaving);
    home_state(state, &group)
}

/// Stops all changes of the group, so that the destination can get the last ones.
pub(crate) fn fence(state: &mut State, group: GroupId, FenceGroup { epoch }: FenceGroup) -> Answer {
    let home = state.home(&group)?;
    match home.phase() {
        HomePhase::Leaving if home.epoch == epoch => {
            let phase = HomePhase::Fenced as i32;
            state.put_home(group, StoredHome { phase, ..home });
        }
        HomePhase::Fenced if home.epoch == epoch => {}
        _ => return wrong_phase(&home, "a fence", epoch),
    }
    home_state(state, &group)
}

/// Ends a move after the destination has activated the group. This shard then redirects to the
/// destination.
pub(crate) fn end(state: &mut State, group: GroupId, EndMove { epoch }: EndMove) -> Answer {
    let home = state.home(&group)?;
    match home.phase() {
        HomePhase::Fenced if home.epoch == epoch => {
            let ended = StoredHome {
                phase: HomePhase::Gone as i32,
                redirect: home.peer,
                redirect_epoch: epoch,
                ..home
            };
            state.put_home(group, ended);
        }
        HomePhase::Gone if home.epoch == epoch => {}
        _ => return wrong_phase(&home, "an end", epoch),
    }
    home_state(state, &group)
}

/// Aborts a move after the destination has cancelled the import. The group stays here, and the
/// move's epoch cannot be used again.
pub(crate) fn abort(state: &mut State, group: GroupId, AbortMove { epoch }: AbortMove) -> Answer {
    let home = state.home(&group)?;
    match home.phase() {
        HomePhase::Leaving | HomePhase::Fenced if home.epoch == epoch => {
            let here = StoredHome {
                phase: HomePhase::Here as i32,
                peer: 0,
                ..home
            };
            state.put_home(group, here);
        }
        HomePhase::Here if home.epoch == epoch => {}
        _ => return wrong_phase(&home, "an abort", epoch),
    }
    home_state(state, &group)
}

/// Stores a redirect. The redirect with the highest epoch wins. A group
/// that is at home in this shard needs none.
pub(crate) fn set_redirect(state: &mut State, group: GroupId, set: SetRedirect) -> Answer {
    if !state.is_born_here(&group) {
        let detail = "only the shard in which a group was created keeps redirects";
        return refuse(Code::Invalid, detail);
    }
    let mut home = state.home(&group)?;
    // A shard that replaces a lost one knows nothing of the groups that had left. Before version
    // 18, it refuses their redirects. From then on, it stores them.
    if state.supports(version::APPLY_18)
        && home.epoch == 0
        && state.view.row(&group, RowKey::Group)?.is_none()
    {
        home.set_phase(HomePhase::Gone);
    }
    let is_away = matches!(
        home.phase(),
        HomePhase::Gone | HomePhase::Arriving | HomePhase::Cancelled
    );
    if !is_away && set.epoch > home.epoch {
        return earlier_move();
    }
    if is_away && set.epoch > home.redirect_epoch {
        let redirected = StoredHome {
            redirect: set.to_shard,
            redirect_epoch: set.epoch,
            ..home
        };
        state.put_home(group, redirected);
    }
    home_state(state, &group)
}

/// Deletes the local data of a group whose home is elsewhere.
pub(crate) fn drop_group(
    state: &mut State,
    group: GroupId,
    DropGroup { epoch }: DropGroup,
) -> Answer {
    let mut home = state.home(&group)?;
    if home.epoch != epoch || !matches!(home.phase(), HomePhase::Gone | HomePhase::Cancelled) {
        return wrong_phase(&home, "a drop", epoch);
    }
    if home.held {
        state.view.drop_group(&group);
        home.held = false;
        state.put_home(group, home);
    }
    home_state(state, &group)
}

/// Answers with the state of the group in this shard.
pub(super) fn home_state(state: &mut State, group: &GroupId) -> Answer {
    let home = state.home(group)?;
    let held = match home.held {
        true => state.view.head(group)?.map_or(0, |head| head.seq),
        false => 0,
    };
    answer(outcome::Result::HomeState(HomeState {
        epoch: home.epoch,
        phase: home.phase,
        held,
    }))
}

/// Refuses a step that does not match the state of the group.
pub(super) fn wrong_phase(home: &StoredHome, what: &str, epoch: u64) -> Answer {
    let phase = home.phase().as_str_name();
    let detail = format!(
        "{what} of epoch {epoch} does not fit: in this shard, the group is in epoch {} ({phase})",
        home.epoch
    );
    refuse(Code::Invalid, detail)
}

/// Refuses a step that must wait for an earlier move.
pub(super) fn earlier_move() -> Answer {
    let detail = "an earlier move of the group has not ended in this shard";
    refuse(Code::Busy, detail)
}
