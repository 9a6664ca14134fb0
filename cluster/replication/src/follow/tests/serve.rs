//! The answers of an upstream to fetches.

use std::sync::Arc;

use bytes::Bytes;
use folkmoot_storage::{MemStore, Place, log};
use folkmoot_wire::entry;
use folkmoot_wire::proto::{Covers, LogSlice};

use crate::follow::follower::{Entries, Event, Fetch};
use crate::reconcile::{RowSums, Shape, answer};
use folkmoot_chat::testing::{CLUSTER, DIGEST_KEY};

/// Small pages, so that an answer needs several.
const ENTRIES: usize = 3;
const SMALL: Shape = Shape {
    first: 2,
    parts: 2,
    leaf: 2,
};

/// The answer of this store to a fetch, as a node would give it.
pub(crate) fn serve(store: &Arc<MemStore>, fetch: &Fetch) -> Option<Event> {
    match fetch {
        Fetch::Log { group, entries } => {
            let head = log::read_head(&**store, group).expect("reads")?;
            let (after, limit) = match entries {
                Entries::After(after) | Entries::OfVoter(after) => (*after, ENTRIES),
                Entries::Newest(limit) => {
                    (head.seq.saturating_sub((*limit).into()), *limit as usize)
                }
            };
            let start = after.max(head.seq_before_first());
            let entries =
                log::read_entries(&**store, group, start, head.seq + 1, limit, usize::MAX)
                    .expect("reads");
            let chain_before = match (start, head.before_first()) {
                (0, _) => Bytes::copy_from_slice(&entry::genesis(&CLUSTER, group)),
                (_, Some(begins)) if begins.seq == start => begins.chain.clone(),
                _ => log::read_entry(&**store, group, start)
                    .expect("reads")
                    .map(|e| e.chain)
                    .unwrap_or_default(),
            };
            let slice = LogSlice {
                group: group.to_bytes(),
                covers: Some(Covers {
                    from: start.saturating_add(1),
                    to: entries.last().map_or(start, |(seq, _)| *seq),
                }),
                chain_before,
                entries: entries.into_iter().map(|(_, e)| e).collect(),
                gone: after < head.seq_before_stored(),
                head: Some(head.for_others()),
            };
            Some(Event::Log {
                group: *group,
                slice,
            })
        }
        Fetch::Rows { group, asked, .. } => {
            let head = log::read_head(&**store, group).expect("reads");
            let (_, sums) = RowSums::over(store.clone(), DIGEST_KEY);
            let diff = sums.with(&Place::of_origin(*group), |sums| {
                while !sums.refresh(usize::MAX).expect("reads") {}
                answer(sums, &SMALL, asked, head).expect("answers")
            });
            Some(Event::Rows {
                group: *group,
                diff,
            })
        }
    }
}
