//! Handles pushes: full ones, and compact ones whose head the follower derives.

use bytes::Bytes;
use folkmoot_storage::keys::slots::has_slot;
use folkmoot_wire::GroupId;
use folkmoot_wire::proto::{GroupPush, Head, HeadMark};

use super::{Follower, Output};
use crate::follow::compact_push;
use folkmoot_chat::ApplyError;

impl Follower {
    /// Handles the push of one group. Of a group that is not followed in full, it only remembers
    /// the head, and passes on the head and the mentions.
    pub(super) fn take(&mut self, push: GroupPush, out: &mut Output) -> Result<(), ApplyError> {
        let Ok(group) = GroupId::from_slice(&push.group) else {
            return Ok(());
        };
        if !has_slot(self.config.slots, &group) {
            return Ok(());
        }
        if let Some(moved) = push.moved {
            return self.take_moved(group, moved, out);
        }
        if let Some(mark) = push.mark.clone() {
            return self.take_compact(group, &mark, push, out);
        }
        let Some(head) = push.head.clone() else {
            return Ok(());
        };
        if self.moved_after(&group, head.version, out) {
            return Ok(());
        }
        if !self.follows(&group) {
            let newer = self
                .known
                .get(&group)
                .is_none_or(|known| known.version <= head.version);
            if newer {
                let head = copy_out_of_frame(head);
                out.pushes.push(GroupPush {
                    group: group.to_bytes(),
                    head: Some(head.clone()),
                    mentions: push.mentions,
                    ..GroupPush::default()
                });
                self.known.insert(group, head);
            }
            return Ok(());
        }
        self.check(group, out)?;
        let local = self.replicas.head(&group)?;
        let lags = local.version > head.version;
        if lags && local.seq >= head.seq {
            return Ok(()); // this upstream is behind the previous one
        }
        self.replicas
            .take_entries(group, &push.chain_before, push.entries, out)?;
        if lags {
            // The upstream's replica started late, and its rows are not complete yet.
            return self.compare(group, &head, out);
        }
        self.replicas.take_gone(group, &push.gone, out)?;
        self.replicas.take_rows(group, push.rows, out)?;
        self.compare(group, &head, out)
    }

    /// Handles a compact push. In place of the head, it has only `mark`: a version and two short
    /// hashes. If the derived head does not match `mark`, the follower asks for the upstream's
    /// head.
    fn take_compact(
        &mut self,
        group: GroupId,
        mark: &HeadMark,
        push: GroupPush,
        out: &mut Output,
    ) -> Result<(), ApplyError> {
        if !self.follows(&group) || self.moved_after(&group, mark.version, out) {
            return Ok(()); // the upstream sends full heads once the group is unwanted there
        }
        self.check(group, out)?;
        let lags = self.replicas.head(&group)?.version > mark.version;
        let last = self.replicas.take_marked(group, mark, push.entries, out)?;
        if lags && last <= self.replicas.head(&group)?.seq {
            return Ok(()); // as above
        }
        if !lags {
            self.replicas.take_rows(group, push.rows, out)?;
        }
        let local = self.replicas.head(&group)?;
        let seq = local.seq.max(last).max(1);
        let marked = Head {
            version: mark.version,
            ..local
        };
        if !lags
            && compact_push::same_log(mark, &marked.chain)
            && compact_push::same_state(mark, &marked)
        {
            return self.compare(group, &marked, out);
        }
        let unknown = Head {
            version: mark.version,
            seq,
            ..Head::default()
        };
        self.compare(group, &unknown, out)
    }
}

/// Copies the bytes of a head, because a decoded head keeps its whole frame in memory.
fn copy_out_of_frame(mut head: Head) -> Head {
    let floor = head.floor.as_mut().map(|floor| &mut floor.chain);
    let archived = head.archived.as_mut().map(|last| &mut last.chain);
    for bytes in floor
        .into_iter()
        .chain(archived)
        .chain([&mut head.chain, &mut head.rows_digest])
    {
        *bytes = Bytes::copy_from_slice(bytes);
    }
    head
}
