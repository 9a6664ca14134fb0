//! Summaries match the rows after every write.

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;
use folkmoot_crdt::digest::RowSetDigest;
use folkmoot_storage::{Batch, Keyspace, MemStore, Place, Read, Table, keys, value};
use folkmoot_wire::RegionId;
use folkmoot_wire::proto::Row;
use folkmoot_wire::row::RowKey;
use proptest::prelude::*;

use super::world::{Holder, cursor};
use crate::reconcile::{Range, RowSums};
use folkmoot_chat::rows::fingerprint;
use folkmoot_chat::testing::{DIGEST_KEY, group};

fn digest(rows: &BTreeMap<Bytes, Row>, range: &Range) -> RowSetDigest {
    let prints: Vec<_> = rows
        .iter()
        .filter(|(key, _)| range.holds(key))
        .map(|(_, row)| fingerprint(&DIGEST_KEY, &group(1), row).expect("a print"))
        .collect();
    prints.iter().collect()
}

fn range() -> impl Strategy<Value = Range> {
    let key = prop_oneof![
        Just(Bytes::new()),
        (0..900u32).prop_map(|n| cursor(n, 1).key),
        (0..900u32, 0..17usize).prop_map(|(n, len)| cursor(n, 1).key.slice(..len)),
    ];
    (key.clone(), key).prop_map(|(from, to)| Range { from, to })
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(48))]

    #[test]
    fn a_summary_matches_the_rows(
        first in 0..900u32,
        changes in proptest::collection::vec((0..900u32, 0..3u64), 0..60),
        ranges in proptest::collection::vec((range(), 1..20usize), 1..8),
        cleared in any::<bool>(),
    ) {
        let holder = Holder::new((0..first).map(|n| cursor(n, 1)));
        holder.fresh(|_| {});
        for chunk in changes.chunks(7) {
            for (n, seq) in chunk {
                match seq {
                    0 => holder.delete(&cursor(*n, 1).key),
                    seq => holder.put([cursor(*n, *seq)]),
                }
            }
            holder.fresh(|_| {});
        }
        if cleared {
            let mut batch = Batch::new();
            let (from, to) = keys::rows::group_range(&group(1));
            batch.delete_range(Table::Rows, from, to);
            holder.store.write(batch).expect("writes");
            holder.put((0..first / 2).map(|n| cursor(n, 2)));
        }
        let rows = holder.rows();
        prop_assert_eq!(holder.fresh(|sums| sums.total()), holder.digest());
        for (range, parts) in ranges.into_iter().filter(|(range, _)| range.is_valid()) {
            let sum = holder.fresh(|sums| sums.sum(&range)).expect("sums");
            prop_assert_eq!(sum, digest(&rows, &range));
            let split = holder.fresh(|sums| sums.split(&range, parts)).expect("splits");
            prop_assert!(!split.is_empty() && split.len() <= parts);
            prop_assert!(split.len() > 1 || parts == 1 || sum.count < 2);
            let mut from = range.from.clone();
            for part in &split {
                let piece = Range { from, to: part.end.clone() };
                prop_assert!(piece.is_valid());
                prop_assert_eq!(part.digest, digest(&rows, &piece));
                from = part.end.clone();
            }
            prop_assert_eq!(from, range.to);
        }
    }
}

/// A write that bypasses the wrapped store is not noticed, so the summary
/// becomes outdated.
#[test]
fn only_changed_blocks_are_read_again() {
    let holder = Holder::new((0..10_000).map(|n| cursor(n, 1)));
    holder.fresh(|_| {});
    let before = holder.fresh(|sums| sums.reads());
    assert!(before < 25_000, "{before}");
    let blocks = holder.fresh(|sums| sums.blocks());
    assert!((30..200).contains(&blocks), "{blocks}");
    holder.put([cursor(5, 2)]);
    holder.fresh(|_| {});
    let after = holder.fresh(|sums| sums.reads());
    assert!((1..=256).contains(&(after - before)), "{}", after - before);
}

/// A migrated group has its own rows and its own summary.
#[test]
fn a_migrated_group_has_its_own_summary() {
    let (store, sums) = RowSums::over(Arc::new(MemStore::new()), DIGEST_KEY);
    let group = group(1);
    let guest = Place {
        region: RegionId(group.region().0 + 1),
        group,
    };
    let count = |place: &Place| {
        sums.with(place, |sums| {
            while !sums.refresh(usize::MAX).expect("reads") {}
            sums.total().count
        })
    };
    assert_eq!((count(&Place::of_origin(group)), count(&guest)), (0, 0));
    for n in 0..3 {
        let row = cursor(n, 1);
        let key = RowKey::from_slice(&row.key).expect("a key");
        let mut batch = Batch::new();
        batch.put(
            Table::Rows,
            keys::rows::key(&group, &key),
            value::encode_value(&row),
        );
        let keyspace = Keyspace::new(&*store as &dyn Read, guest.region);
        store.write(keyspace.batch(batch)).expect("writes");
        let counts = (count(&Place::of_origin(group)), count(&guest));
        assert_eq!(counts, (0, u64::from(n) + 1));
    }
}

#[test]
fn the_deletion_of_groups_outdates_exactly_their_summaries() {
    let (store, sums) = RowSums::over(Arc::new(MemStore::new()), DIGEST_KEY);
    let (row, mut batch) = (cursor(1, 1), Batch::new());
    let key = RowKey::from_slice(&row.key).expect("a key");
    for n in 1..=3 {
        let key = keys::rows::key(&group(n), &key);
        batch.put(Table::Rows, key, value::encode_value(&row));
    }
    store.write(batch).expect("writes");
    // The rows of each group, and how many its summary has read so far.
    let counts = || {
        [1, 2, 3].map(|n| {
            sums.with(&Place::of_origin(group(n)), |sums| {
                while !sums.refresh(usize::MAX).expect("reads") {}
                (sums.total().count, sums.reads())
            })
        })
    };
    let delete = |first, last| {
        let [from, to] = [first, last].map(|n| keys::rows::group_range(&group(n)));
        let mut batch = Batch::new();
        batch.delete_range(Table::Rows, from.0, to.1);
        store.write(batch).expect("writes");
    };
    assert_eq!(counts(), [(1, 1); 3]);
    delete(2, 2);
    assert_eq!(counts(), [(1, 1), (0, 1), (1, 1)]);
    delete(1, 3);
    assert_eq!(counts(), [(0, 1); 3]);
}
