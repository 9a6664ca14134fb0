//! Handles groups that moved to another shard: deletes the replica and keeps the new home, to
//! redirect requests.

use folkmoot_storage::{Table, keys, value};
use folkmoot_wire::GroupId;
use folkmoot_wire::proto::{GroupMoved, GroupPush, HomePhase, StoredHome};

use super::copy::Replicas;
use super::{Follower, Output};
use folkmoot_chat::ApplyError;

impl Follower {
    /// Handles the upstream's report that the group has moved to another shard.
    pub(super) fn take_moved(
        &mut self,
        group: GroupId,
        moved: GroupMoved,
        out: &mut Output,
    ) -> Result<(), ApplyError> {
        let move_version = self.moved.get(&group).map_or(0, |known| known.version);
        let known = self.known.get(&group).map_or(0, |head| head.version);
        let due = self.fetches.target(&group).map_or(0, |head| head.version);
        let held = self.replicas.head(&group)?.version;
        if moved.version <= move_version.max(known).max(due).max(held) {
            return Ok(()); // this upstream is behind the previous one
        }
        self.fetches.cancel(&group);
        self.known.remove(&group);
        self.replicas.drop_group(group, out);
        let home = StoredHome {
            phase: HomePhase::Gone as i32,
            redirect: moved.shard,
            redirect_epoch: moved.epoch,
            version: moved.version,
            ..StoredHome::default()
        };
        out.batch.put(
            Table::Shards,
            keys::homes::key(self.config.shard, &group),
            value::encode_value(&home),
        );
        self.moved.insert(group, moved);
        out.pushes.push(GroupPush::of_move(&group, moved));
        Ok(())
    }

    /// Whether the group moved away at `version` or later. A higher `version` than that of the move
    /// shows that the group has come back, so this then deletes the record of the move.
    pub(super) fn moved_after(&mut self, group: &GroupId, version: u64, out: &mut Output) -> bool {
        match self.moved.get(group) {
            None => false,
            Some(moved) if moved.version >= version => true,
            Some(_) => {
                self.moved.remove(group);
                let key = keys::homes::key(self.config.shard, group);
                out.batch.delete(Table::Shards, key);
                false
            }
        }
    }
}

impl Replicas {
    /// Deletes all local data of a group.
    pub(super) fn drop_group(&mut self, group: GroupId, out: &mut Output) {
        for table in keys::slots::TABLES {
            let (from, to) = keys::prefix_range(group.as_bytes());
            out.batch.delete_range(table, from, to);
        }
        self.forget(&group);
    }
}
