//! Records which shard is the home of a group, and redirects commands to it.
//!
//! The home of a group is the shard that orders and applies the group's commands.

use folkmoot_storage::keys::slots::has_slot;
use folkmoot_storage::{Table, keys, value};
use folkmoot_wire::proto::{GroupPush, HomePhase, Moved, Outcome, StoredHome, outcome};
use folkmoot_wire::{Code, GroupId, safeguard};

use super::State;
use super::home_records::{away, moved};
use crate::answer::{ApplyError, Checked, refuse};

impl State {
    /// Whether the group's id falls into this shard's region and slots, which makes this shard its
    /// first home. The group may have moved since, or may not exist.
    pub(crate) fn is_born_here(&self, group: &GroupId) -> bool {
        keys::slots::contains(self.config.region, self.slots(), group)
    }

    /// The home record of a group in this shard.
    pub(crate) fn home(&mut self, group: &GroupId) -> Result<StoredHome, ApplyError> {
        if let Some(home) = self.homes.get(group) {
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
        self.homes.insert(*group, home);
        Ok(home)
    }

    pub(crate) fn put_home(&mut self, group: GroupId, mut home: StoredHome) {
        home.version = self.batch_index;
        self.applied.moves = true;
        self.homes.insert(group, home);
        match moved(&home) {
            Some(moved) => self.moved.insert(group, moved),
            None => self.moved.remove(&group),
        };
        let key = keys::homes::key(self.config.shard, &group);
        self.view
            .put(Table::Shards, key, value::encode_value(&home));
    }

    /// Forgets the groups that a split moved away.
    pub(crate) fn forget_split_homes(&mut self) {
        let slots = self.slots();
        self.homes.retain(|group, _| has_slot(slots, group));
        self.moved.retain(|group, _| has_slot(slots, group));
    }

    /// Returns a redirect if the group's home is another shard. Refuses a command for a group that
    /// has no home at the moment.
    pub(crate) fn redirect(&mut self, group: &GroupId) -> Checked<Option<Outcome>> {
        if let Some(redirect) = self.redirect_by_split(group) {
            return Ok(Some(redirect));
        }
        if !self.applied.moves {
            return Ok(None);
        }
        let home = self.home(group)?;
        if safeguard!(MoveFence, home.phase() == HomePhase::Fenced) {
            return refuse(Code::Unavailable, "the group is moving to another region");
        }
        Ok(away(&home).map(redirect_to))
    }

    /// Returns a redirect if the group's slot was split off. It names the last shard that was split
    /// off. If that shard is not the right one, the sender learns the right one there.
    pub(crate) fn redirect_by_split(&self, group: &GroupId) -> Option<Outcome> {
        let shard = self.applied.split_off;
        (!has_slot(self.slots(), group)).then(|| redirect_to(Moved { shard, epoch: 0 }))
    }

    /// The pushes for the followers. Groups that are still being imported are
    /// left out, because they are not complete. Redirects of moved groups are
    /// added.
    pub(crate) fn visible_pushes(
        &mut self,
        pushes: Vec<GroupPush>,
    ) -> Result<Vec<GroupPush>, ApplyError> {
        if !self.applied.moves {
            return Ok(pushes);
        }
        let mut visible = Vec::with_capacity(pushes.len());
        for push in pushes {
            // Only this shard can tell followers about groups that this batch
            // split off.
            let group = GroupId::from_slice(&push.group).ok();
            let group = group.filter(|group| has_slot(self.slots(), group));
            if !matches!(group, Some(group) if away(&self.home(&group)?).is_some()) {
                visible.push(push);
            }
        }
        let redirected = std::mem::take(&mut self.moved).into_iter();
        visible.extend(redirected.map(|(group, moved)| GroupPush::of_move(&group, moved)));
        Ok(visible)
    }

    /// The generation in the epoch of the group's next entry.
    pub(super) fn generation_of(&mut self, group: &GroupId) -> Result<u32, ApplyError> {
        let lift = match self.applied.moves {
            true => self.home(group)?.lift,
            false => 0,
        };
        Ok(self.config.generation.saturating_add(lift))
    }
}

fn redirect_to(moved: Moved) -> Outcome {
    Outcome {
        result: Some(outcome::Result::Moved(moved)),
    }
}
