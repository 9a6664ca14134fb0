//! Handles fetched entries, and decides where a replica starts: with the first entry, at the
//! group's floor, after its archive, or with the newest entries if too many are missing. Earlier
//! entries are read at the home of the group. The *floor* is the point up to which a log is
//! deleted. The *upstream* is the node from which this one receives the shard.

use folkmoot_storage::{Table, keys};
use folkmoot_wire::proto::{Floor, Head, LogSlice};
use folkmoot_wire::{GroupId, entry, limits};

use super::copy::{Replicas, raise_marks};
use super::fetch::{Need, OpenFetch};
use super::{Entries, Follower, Output, lacks_chain, newer};
use folkmoot_chat::ApplyError;

impl Follower {
    /// Handles an answer with entries.
    pub(super) fn log(
        &mut self,
        group: GroupId,
        slice: LogSlice,
        out: &mut Output,
    ) -> Result<(), ApplyError> {
        let Some(OpenFetch { target, need }) = self.fetches.answered(&group, false) else {
            return Ok(());
        };
        self.check(group, out)?;
        if slice.gone
            && let Some(head) = &slice.head
        {
            self.replicas
                .start_at(group, &head.clone().for_others(), out)?;
        }
        if let Need::Log(asked) = need {
            self.begin_later(group, asked, &slice, out)?;
        }
        let before = self.replicas.head(&group)?;
        let next = before.seq.saturating_add(1);
        let behind_ours = slice.covers.is_some_and(|covers| covers.from == next);
        if behind_ours && !slice.chain_before.is_empty() && slice.chain_before != before.chain {
            self.diverged(group, &target, out)?;
        }
        self.replicas
            .take_entries(group, &slice.chain_before, slice.entries, out)?;
        let begins = self.replicas.head(&group)?.seq_before_first();
        let head = match slice.head {
            // The previous target lies before the start of this replica, so it proves nothing.
            Some(head) if target.seq < begins => head,
            head => newer(target, head),
        };
        self.compare(group, &head, out)?;
        let after = self.replicas.head(&group)?.seq;
        if after <= before.seq && (after < head.seq || lacks_chain(&head)) {
            // The answer brought nothing new, so do not ask again at once.
            self.fetches.pause(&group);
        }
        Ok(())
    }

    /// The entries to fetch for a replica that ends at the seq `held`, when the upstream's log ends
    /// at the seq `head`.
    pub(super) fn missing_entries(&self, group: &GroupId, held: u64, head: u64) -> Entries {
        let most = self.config.catch_up;
        if !self.config.all_groups && head.saturating_sub(held) > most {
            let page = most.clamp(1, limits::PAGE_ENTRIES.into());
            return Entries::Newest(page as u32);
        }
        match self.upstream_starts.get(group) {
            Some(begins) if held < *begins => Entries::OfVoter(held),
            _ => Entries::After(held),
        }
    }

    /// Handles an answer that starts after a gap, although the missing entries still exist. Either
    /// the newest entries were requested, or the upstream has no earlier ones. The replica starts
    /// with this answer, unless it must be complete: then a voter has the rest.
    fn begin_later(
        &mut self,
        group: GroupId,
        asked: Entries,
        slice: &LogSlice,
        out: &mut Output,
    ) -> Result<(), ApplyError> {
        let held = self.replicas.head(&group)?.seq;
        let from = slice.covers.map_or(0, |covers| covers.from);
        let before = from.saturating_sub(1);
        // This replica may have been deleted since the request.
        let as_asked = match asked {
            Entries::Newest(_) => false,
            Entries::After(after) | Entries::OfVoter(after) => before <= after,
        };
        if slice.gone || as_asked || before <= held {
            if self
                .upstream_starts
                .get(&group)
                .is_some_and(|begins| *begins <= held)
            {
                self.upstream_starts.remove(&group);
            }
            return Ok(());
        }
        if self.config.all_groups {
            self.upstream_starts.insert(group, before);
            return Ok(());
        }
        match start_of(slice, before) {
            Some(start) => self.replicas.begin_with(group, start, out),
            None => Ok(()),
        }
    }
}

/// The state of the log at the seq `before`, which precedes the entries of `slice`. `None` if the
/// first entry is missing or does not continue from there.
fn start_of(slice: &LogSlice, before: u64) -> Option<Floor> {
    let chain = entry::chain_from(&slice.chain_before).ok()?;
    let first = slice.entries.first()?;
    let (header, _) = first.verify(&chain, before.checked_add(1)?).ok()?;
    Some(Floor {
        seq: before,
        count: header.count.saturating_sub(header.countable.into()),
        at_all: header.at_all.saturating_sub(header.mentions_all.into()),
        chain: slice.chain_before.clone(),
    })
}

impl Replicas {
    /// Starts a replica after the entries that the upstream has deleted or archived.
    fn start_at(
        &mut self,
        group: GroupId,
        upstream: &Head,
        out: &mut Output,
    ) -> Result<(), ApplyError> {
        if let Some(last) = upstream.before_first()
            && last.seq <= upstream.seq
            && self.begin(group, last, out)?
        {
            let mut head = self.head(&group)?;
            raise_marks(&mut head, upstream);
            self.write_head(group, head, out);
        }
        Ok(())
    }

    /// Starts a replica after `start`. Earlier entries are not stored here.
    fn begin_with(
        &mut self,
        group: GroupId,
        start: Floor,
        out: &mut Output,
    ) -> Result<(), ApplyError> {
        if self.begin(group, &start, out)? {
            let mut head = self.head(&group)?;
            head.start = Some(start);
            self.write_head(group, head, out);
        }
        Ok(())
    }

    /// If the replica ends before `at`, deletes its entries and makes it end at `at`. Returns
    /// whether it did.
    fn begin(&mut self, group: GroupId, at: &Floor, out: &mut Output) -> Result<bool, ApplyError> {
        let mut head = self.head(&group)?;
        if head.seq >= at.seq || entry::chain_from(&at.chain).is_err() {
            return Ok(false);
        }
        let (from, to) = keys::log::group_range(&group);
        out.batch.delete_range(Table::Log, from, to);
        head.seq = at.seq;
        head.count = at.count;
        head.at_all = at.at_all;
        head.chain = at.chain.clone();
        // The replica no longer has the entries that removed members. It is not complete until its
        // rows match the upstream's.
        head.version = 0;
        self.write_head(group, head, out);
        Ok(true)
    }
}
