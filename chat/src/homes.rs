//! Records which shard is the home of a group, and moves a group away.
//!
//! Each shard that takes part in a move keeps a record. Each step is a command
//! in the log of one shard; applying it twice or late changes nothing. For each
//! epoch the destination shard decides: it activates the group or cancels the
//! import, depending on which request arrives first. The source shard then ends
//! or aborts the move. A group therefore never has two homes that change it,
//! and it never stays without a home.

use std::collections::BTreeMap;

use folkmoot_storage::{Table, keys, value};
use folkmoot_wire::id::Class;
use folkmoot_wire::proto::{
    Epoch, GroupMoved, GroupPush, HomePhase, HomeState, Moved, Outcome, StoredHome, command,
    outcome,
};
use folkmoot_wire::{Code, Fault, GroupId, ShardId, safeguard};

use super::home_records::{away, moved};
use super::{Answer, ApplyError, ChatMachine, Step, refuse};
use folkmoot_storage::keys::slots::has_slot;

/// Decoded records to keep between batches. Above this limit, the cache is
/// cleared.
const CACHED: usize = 16_384;

/// The cached home records.
#[derive(Default)]
pub(super) struct Homes {
    cached: BTreeMap<GroupId, StoredHome>,
    /// Groups that the current batch redirected to another shard.
    moved: BTreeMap<GroupId, GroupMoved>,
}

impl Homes {
    /// Forgets the groups that a split moved away.
    pub(super) fn keep(&mut self, keeps: impl Fn(&GroupId) -> bool) {
        self.cached.retain(|group, _| keeps(group));
        self.moved.retain(|group, _| keeps(group));
    }

    /// The store has written all staged records.
    pub(super) fn settled(&mut self) {
        if self.cached.len() > CACHED {
            self.cached.clear();
        }
    }
}

impl ChatMachine {
    fn is_born_here(&self, group: &GroupId) -> bool {
        keys::slots::contains(self.config.region, self.slots(), group)
    }

    /// The home record of a group in this shard.
    pub(super) fn home(&mut self, group: &GroupId) -> Result<StoredHome, ApplyError> {
        if let Some(home) = self.homes.cached.get(group) {
            return Ok(*home);
        }
        let key = keys::homes::key(self.config.shard, group);
        let home = match self.view.get(Table::Shards, &key)? {
            Some(bytes) => value::decode_value(bytes)?,
            None if self.is_born_here(group) => StoredHome {
                phase: HomePhase::Here as i32,
                held: true,
                ..StoredHome::default()
            },
            None => StoredHome::default(),
        };
        self.homes.cached.insert(*group, home);
        Ok(home)
    }

    pub(super) fn put_home(&mut self, group: GroupId, home: StoredHome) {
        let version = self.version;
        let home = StoredHome { version, ..home };
        self.applied.moves = true;
        self.homes.cached.insert(group, home);
        match moved(&home) {
            Some(moved) => self.homes.moved.insert(group, moved),
            None => self.homes.moved.remove(&group),
        };
        let key = keys::homes::key(self.config.shard, &group);
        self.view
            .put(Table::Shards, key, value::encode_value(&home));
    }

    /// Returns the answer to a command for a group that this shard must not
    /// change.
    pub(super) fn redirected(&mut self, group: &GroupId) -> Result<Option<Outcome>, ApplyError> {
        if !has_slot(self.slots(), group) {
            return Ok(Some(self.redirected_by_split()));
        }
        if !self.applied.moves {
            return Ok(None);
        }
        let home = self.home(group)?;
        if safeguard!(MoveFence, home.phase() == HomePhase::Fenced) {
            let fault = Fault::new(Code::Unavailable, "the group is moving to another region");
            return Ok(Some(super::rejected(&fault)));
        }
        Ok(away(&home).map(|moved| Outcome {
            result: Some(outcome::Result::Moved(moved)),
        }))
    }

    /// The answer to a command for a group whose slot was split off. It names
    /// the last shard that was split off. If that is not the right one, the
    /// sender learns the right one there.
    fn redirected_by_split(&self) -> Outcome {
        let shard = self.applied.split_off;
        let moved = Moved { shard, epoch: 0 };
        Outcome {
            result: Some(outcome::Result::Moved(moved)),
        }
    }

    /// The pushes for the followers. Groups that are still being imported are
    /// left out, because they are not complete. Redirects of moved groups are
    /// added.
    pub(super) fn visible_pushes(
        &mut self,
        pushes: Vec<GroupPush>,
    ) -> Result<Vec<GroupPush>, ApplyError> {
        if !self.applied.moves {
            return Ok(pushes);
        }
        let mut told = Vec::with_capacity(pushes.len());
        for push in pushes {
            // Only this shard can tell followers about groups that this batch
            // split off.
            let group = GroupId::from_slice(&push.group).ok();
            let group = group.filter(|group| has_slot(self.slots(), group));
            if !matches!(group, Some(group) if away(&self.home(&group)?).is_some()) {
                told.push(push);
            }
        }
        let went = std::mem::take(&mut self.homes.moved).into_iter();
        told.extend(went.map(|(group, moved)| GroupPush::of_move(&group, moved)));
        Ok(told)
    }

    /// The epoch of the group's next entry.
    pub(super) fn epoch_of(&mut self, step: &Step, group: &GroupId) -> Result<Epoch, ApplyError> {
        if !self.applied.moves {
            return Ok(step.epoch);
        }
        Ok(Epoch {
            generation: step.epoch.generation.saturating_add(self.home(group)?.lift),
            term: step.epoch.term,
        })
    }

    /// Runs one step of a move.
    pub(super) fn move_command(&mut self, group: GroupId, op: command::Op) -> Answer {
        if group.class() == Class::SelfGroup {
            return refuse(Code::Invalid, "self groups cannot move");
        }
        if !has_slot(self.slots(), &group) {
            return Ok(Ok(self.redirected_by_split()));
        }
        match op {
            command::Op::BeginMove(begin) => {
                self.begin_move(group, begin.epoch, ShardId(begin.to_shard))
            }
            command::Op::FenceGroup(fence) => self.fence(group, fence.epoch),
            command::Op::EndMove(end) => self.end_move(group, end.epoch),
            command::Op::AbortMove(abort) => self.abort_move(group, abort.epoch),
            command::Op::SetRedirect(set) => {
                self.set_redirect(group, set.epoch, ShardId(set.to_shard))
            }
            command::Op::ImportGroup(import) => self.import(group, import),
            command::Op::ActivateGroup(activate) => self.activate(group, &activate),
            command::Op::CancelImport(cancel) => {
                self.cancel(group, cancel.epoch, ShardId(cancel.from_shard))
            }
            command::Op::DropGroup(drop) => self.drop_group(group, drop.epoch),
            _ => refuse(Code::UnknownRequest, "the command is not a step of a move"),
        }
    }

    /// Answers with the state of the group in this shard.
    pub(super) fn home_state(&mut self, group: &GroupId) -> Answer {
        let home = self.home(group)?;
        let held = match home.held {
            true => self.view.head(group)?.map_or(0, |head| head.seq),
            false => 0,
        };
        Ok(Ok(Outcome {
            result: Some(outcome::Result::HomeState(HomeState {
                epoch: home.epoch,
                phase: home.phase,
                held,
            })),
        }))
    }

    /// Refuses a step that does not match the state of the group.
    pub(super) fn wrong_phase(home: &StoredHome, what: &str, epoch: u64) -> Answer {
        let phase = home.phase().as_str_name();
        refuse(
            Code::Invalid,
            format!(
                "{what} of epoch {epoch} does not fit: in this shard, the group is in epoch {} ({phase})",
                home.epoch
            ),
        )
    }

    fn begin_move(&mut self, group: GroupId, epoch: u64, to: ShardId) -> Answer {
        let home = self.home(&group)?;
        let under_way = matches!(home.phase(), HomePhase::Leaving | HomePhase::Fenced);
        let epoch = match epoch {
            0 if under_way && home.peer == to.0 => home.epoch,
            0 => home.epoch.saturating_add(1),
            epoch => epoch,
        };
        if under_way && home.epoch == epoch && home.peer == to.0 {
            return self.home_state(&group);
        }
        if home.phase() != HomePhase::Here || home.epoch.checked_add(1) != Some(epoch) {
            return Self::wrong_phase(&home, "a move", epoch);
        }
        if to == self.config.shard || to == ShardId::META {
            return refuse(
                Code::Invalid,
                format!("a group cannot move from this shard to shard {to}"),
            );
        }
        if self.group_value(&group)?.is_none() {
            return refuse(Code::NotFound, "");
        }
        let leaving = StoredHome {
            epoch,
            phase: HomePhase::Leaving as i32,
            peer: to.0,
            leaves_as: 0,
            ..home
        };
        self.put_home(group, leaving);
        self.home_state(&group)
    }

    fn fence(&mut self, group: GroupId, epoch: u64) -> Answer {
        let home = self.home(&group)?;
        match home.phase() {
            HomePhase::Leaving if home.epoch == epoch => {
                let phase = HomePhase::Fenced as i32;
                self.put_home(group, StoredHome { phase, ..home });
            }
            HomePhase::Fenced if home.epoch == epoch => {}
            _ => return Self::wrong_phase(&home, "a fence", epoch),
        }
        self.home_state(&group)
    }

    fn end_move(&mut self, group: GroupId, epoch: u64) -> Answer {
        let home = self.home(&group)?;
        match home.phase() {
            HomePhase::Fenced if home.epoch == epoch => {
                let gone = StoredHome {
                    phase: HomePhase::Gone as i32,
                    redirect: home.peer,
                    redirect_epoch: epoch,
                    ..home
                };
                self.put_home(group, gone);
            }
            HomePhase::Gone if home.epoch == epoch => {}
            _ => return Self::wrong_phase(&home, "an end", epoch),
        }
        self.home_state(&group)
    }

    fn abort_move(&mut self, group: GroupId, epoch: u64) -> Answer {
        let home = self.home(&group)?;
        match home.phase() {
            HomePhase::Leaving | HomePhase::Fenced if home.epoch == epoch => {
                // This epoch cannot be used again: the destination shard has
                // cancelled it.
                let here = StoredHome {
                    phase: HomePhase::Here as i32,
                    peer: 0,
                    ..home
                };
                self.put_home(group, here);
            }
            HomePhase::Here if home.epoch == epoch => {}
            _ => return Self::wrong_phase(&home, "an abort", epoch),
        }
        self.home_state(&group)
    }

    /// Stores a redirect. The redirect with the highest epoch wins. A group
    /// that is at home in this shard needs none.
    fn set_redirect(&mut self, group: GroupId, epoch: u64, to: ShardId) -> Answer {
        if !self.is_born_here(&group) {
            return refuse(
                Code::Invalid,
                "only the shard in which a group was created keeps redirects",
            );
        }
        let home = self.home(&group)?;
        let away = matches!(
            home.phase(),
            HomePhase::Gone | HomePhase::Arriving | HomePhase::Cancelled
        );
        if !away && epoch > home.epoch {
            return refuse(
                Code::Busy,
                "an earlier move of the group has not ended in this shard",
            );
        }
        if away && epoch > home.redirect_epoch {
            let told = StoredHome {
                redirect: to.0,
                redirect_epoch: epoch,
                ..home
            };
            self.put_home(group, told);
        }
        self.home_state(&group)
    }

    /// Deletes the local data of a group whose home is elsewhere.
    fn drop_group(&mut self, group: GroupId, epoch: u64) -> Answer {
        let home = self.home(&group)?;
        let gone = matches!(home.phase(), HomePhase::Gone | HomePhase::Cancelled);
        if home.epoch != epoch || !gone {
            return Self::wrong_phase(&home, "a drop", epoch);
        }
        if home.held {
            self.view.drop_group(&group);
            self.put_home(
                group,
                StoredHome {
                    held: false,
                    ..home
                },
            );
        }
        self.home_state(&group)
    }
}
