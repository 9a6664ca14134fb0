//! Compares rows with the upstream: one session per group, and one message per
//! fetch.

use std::collections::BTreeSet;

use bytes::Bytes;
use folkmoot_wire::proto::RowDiff;
use folkmoot_wire::{GroupId, limits, without};
use prost::Message;

use super::fetch::{Need, OpenFetch, RowComparison};
use super::{Fetch, Follower, Output, newer};
use folkmoot_chat::ApplyError;

impl Follower {
    /// Starts as many fetches as are allowed.
    pub(super) fn start(&mut self, out: &mut Output) -> Result<(), ApplyError> {
        let mut put_back = Vec::new();
        while let Some((group, need)) = self.fetches.begin() {
            let comparison = match need {
                Need::Log(entries) => {
                    let entries = *entries;
                    out.fetches.push(Fetch::Log { group, entries });
                    continue;
                }
                Need::Rows(comparison) => comparison,
            };
            // The rows that the current event wrote are not in the store yet, so they cannot be
            // compared now.
            let readable = !self.replicas.has_unwritten_rows(&group);
            let asked = self.sums.with(&self.config.place(group), |sums| {
                if !readable || !sums.refresh(limits::ROW_SUM_READS)? {
                    return Ok::<_, ApplyError>(None);
                }
                comparison.session.ask(sums)
            })?;
            match asked {
                Some(asked) => {
                    comparison.cost.bytes += asked.encoded_len() as u64;
                    comparison.our_digest = self.replicas.head(&group)?.rows_digest;
                    out.fetches.push(Fetch::Rows {
                        group,
                        asked,
                        of_leader: comparison.mirror,
                    });
                }
                None => put_back.push(group),
            }
        }
        out.more = !put_back.is_empty();
        for group in put_back {
            self.fetches.put_back(group);
        }
        Ok(())
    }

    /// Handles an answer of a comparison.
    pub(super) fn rows(
        &mut self,
        group: GroupId,
        diff: RowDiff,
        out: &mut Output,
    ) -> Result<(), ApplyError> {
        let Some(OpenFetch {
            need: Need::Rows(mut comparison),
            target,
        }) = self.fetches.answered(&group, true)
        else {
            return Ok(());
        };
        self.check(group, out)?;
        let version = diff.head.as_ref().map(|head| head.version);
        let local = self.replicas.head(&group)?;
        comparison.is_unreliable |= version < Some(target.version);
        // Compare whole heads: a relay that is still fetching rows changes them without changing
        // its version.
        comparison.is_unreliable |=
            comparison.their_head.is_some() && comparison.their_head != diff.head;
        // A push may have overtaken the leader's answer.
        comparison.is_unreliable |= comparison.mirror && comparison.our_digest != local.rows_digest;
        comparison.their_head.clone_from(&diff.head);
        comparison.cost.answers += 1;
        comparison.cost.bytes += diff.encoded_len() as u64;
        // Whether the upstream had every version that is known here. Then a row that it lacks was
        // deleted, whatever changed between the answers. A replica with version 0 has not received
        // its rows yet.
        let is_newest = version >= Some(target.version.max(local.version).max(1));
        let head = newer(target, diff.head.clone());
        #[cfg_attr(not(folkmoot_mutants), allow(unused_mut))]
        let mut found = self.sums.with(&self.config.place(group), |sums| {
            // Stale blocks can show a false difference or hide a real one. The
            // next comparison finds it.
            sums.refresh(limits::ROW_SUM_READS)?;
            comparison.session.answered(sums, diff)
        })?;
        without!(TombstoneWatermark => { found.ours.clear(); });
        comparison.cost.rows += found.theirs.len() as u64;
        if comparison.mirror && !comparison.is_unreliable {
            comparison.cost.wrong += found.ours.len() as u64;
            self.replicas
                .replace_rows(group, found.theirs, found.ours, out)?;
        } else if version >= Some(local.version) {
            // This branch skips an answer that is older than this replica, as for an older push: it
            // can have rows that the home has deleted since, and no later push would name them.
            if comparison.deletes_local_rows && is_newest {
                let theirs: BTreeSet<Bytes> = found.theirs.iter().map(|r| r.key.clone()).collect();
                let mut ours = found.ours;
                ours.retain(|key| !theirs.contains(key));
                self.replicas.drop_rows(group, &ours, out)?;
            }
            self.replicas.take_rows(group, found.theirs, out)?;
        }
        if !comparison.session.is_done() {
            self.fetches.want_rows(group, comparison, head);
            if found.stalled {
                self.fetches.pause(&group);
            }
            return Ok(());
        }
        self.finish_comparison(group, &mut comparison, &head, out)
    }

    /// Ends a comparison that has nothing left to ask.
    fn finish_comparison(
        &mut self,
        group: GroupId,
        comparison: &mut RowComparison,
        head: &folkmoot_wire::proto::Head,
        out: &mut Output,
    ) -> Result<(), ApplyError> {
        comparison.is_unreliable |= comparison.session.dropped();
        if comparison.mirror {
            let total = self.sums.with(&self.config.place(group), |sums| {
                while !sums.refresh(limits::ROW_SUM_READS)? {}
                Ok::<_, ApplyError>(sums.total())
            })?;
            self.replicas.recalculate_digest(group, total, out)?;
        }
        out.reconciled.push(comparison.cost.clone());
        self.compare(group, head, out)?;
        // A remaining difference comes from a change during the comparison, or
        // only the leader can settle it. Run the next comparison later in both
        // cases.
        let mirror = !comparison.is_unreliable;
        if mirror {
            // The cached digests of the local rows may be wrong too.
            self.sums.forget(&self.config.place(group));
        }
        self.fetches.compare_rows_later(&group, comparison, mirror);
        Ok(())
    }
}
