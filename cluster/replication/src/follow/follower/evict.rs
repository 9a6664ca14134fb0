//! Keeps the replicas of a follower small, if they are in memory. Older entries are read from the
//! home, as for every replica that starts late.

use folkmoot_storage::{Table, keys, log};
use folkmoot_wire::proto::{Floor, Head};
use folkmoot_wire::{GroupId, limits};

use super::copy::Replicas;
use super::{Follower, Output};
use folkmoot_chat::ApplyError;

impl Follower {
    /// Handles [`Event::Evict`](super::Event::Evict). It goes through the store, and so also finds
    /// the replicas that an earlier follower of these slots has left.
    pub(super) fn evict(&mut self, is_full: bool, out: &mut Output) -> Result<(), ApplyError> {
        let kept = match is_full {
            true => self.config.catch_up.min(limits::abroad::ENTRIES_WHEN_FULL),
            false => self.config.catch_up,
        };
        let (first, last) = self.config.slots;
        let (from, to) = keys::slots::range(self.config.region, first, last);
        let was_idle = std::mem::take(&mut self.idle);
        for (group, head) in log::heads_in(&*self.keyspace, &from, &to, usize::MAX)? {
            if self.follows(&group) {
                self.replicas.shorten(group, head, kept, out)?;
            } else if was_idle.contains(&group) {
                self.replicas.drop_group(group, out);
                self.sums.forget(&self.config.place(group));
            } else {
                self.idle.insert(group);
            }
        }
        Ok(())
    }
}

impl Replicas {
    /// Deletes all but the newest `kept` entries of the replica with this head.
    fn shorten(
        &mut self,
        group: GroupId,
        mut head: Head,
        kept: u64,
        out: &mut Output,
    ) -> Result<(), ApplyError> {
        let seq = head.seq.saturating_sub(kept);
        if seq <= head.seq_before_first() {
            return Ok(());
        }
        // A damaged entry waits for the repair of its log.
        let Ok(Some(last)) = log::read_entry(&*self.store, &group, seq) else {
            return Ok(());
        };
        let Ok(header) = last.decode_header() else {
            return Ok(());
        };
        head.start = Some(Floor::at(&header, &last));
        let (from, to) = keys::log::range(&group, 0, seq.saturating_add(1));
        out.batch.delete_range(Table::Log, from, to);
        self.write_head(group, head, out);
        Ok(())
    }
}
