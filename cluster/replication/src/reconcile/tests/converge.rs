//! Reconciliation finds exactly the differences, and merging them makes both
//! sides equal.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use folkmoot_wire::limits;
use folkmoot_wire::proto::{KeyCopiesValue, KeyCopy, Row, row};
use folkmoot_wire::row::RowKey;
use proptest::prelude::*;

use super::world::{Holder, SMALL, cursor, run};
use crate::reconcile::{SHAPE, Shape};

fn rows(most: u32, seqs: u64) -> impl Strategy<Value = Vec<Row>> {
    proptest::collection::btree_map(0..most, 1..=seqs, 0..most as usize)
        .prop_map(|rows| rows.into_iter().map(|(n, seq)| cursor(n, seq)).collect())
}

fn by_key(rows: &[Row]) -> BTreeMap<Bytes, Row> {
    rows.iter()
        .map(|row| (row.key.clone(), row.clone()))
        .collect()
}

/// The rows of `of` that are missing or different in `other`.
fn other_than(of: &[Row], other: &[Row]) -> BTreeMap<Bytes, Row> {
    let other = by_key(other);
    by_key(of)
        .into_iter()
        .filter(|(key, row)| other.get(key) != Some(row))
        .collect()
}

fn shape() -> impl Strategy<Value = Shape> {
    (1..9usize, 2..9usize, 1..9usize).prop_map(|(first, parts, leaf)| Shape { first, parts, leaf })
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(128))]

    #[test]
    fn exactly_the_differences_are_found(
        ours in rows(120, 2), theirs in rows(120, 2), shape in shape(), word in 0..9u32,
    ) {
        let (a, b) = (Holder::new(ours.clone()), Holder::new(theirs.clone()));
        let ran = run(&a, &b, shape, word);
        prop_assert_eq!(by_key(&ran.theirs), other_than(&theirs, &ours));
        prop_assert_eq!(ran.theirs.len(), by_key(&ran.theirs).len(), "no row twice");
        let keys: BTreeSet<Bytes> = ran.ours.iter().cloned().collect();
        prop_assert_eq!(keys, other_than(&ours, &theirs).into_keys().collect::<BTreeSet<_>>());
    }

    #[test]
    fn merging_is_symmetric_and_idempotent(
        left in rows(80, 9), right in rows(80, 9), shape in shape(),
    ) {
        let mut outcomes = Vec::new();
        for left_first in [true, false] {
            let (a, b) = (Holder::new(left.clone()), Holder::new(right.clone()));
            let (x, y) = if left_first { (&a, &b) } else { (&b, &a) };
            x.merge(run(x, y, shape, 0).theirs);
            y.merge(run(y, x, shape, 1).theirs);
            prop_assert_eq!(x.digest(), y.digest());
            let quiet = run(x, y, shape, 2);
            prop_assert!(quiet.theirs.is_empty() && quiet.ours.is_empty());
            prop_assert_eq!(quiet.trips, 1, "equal sides need one message");
            outcomes.push(a.rows());
        }
        prop_assert_eq!(&outcomes[0], &outcomes[1]);
    }

    /// Both sides change rows between the messages. Rows that were always equal
    /// are never reported as different, and the next session finds all real
    /// differences.
    #[test]
    fn concurrent_changes_are_harmless(
        ours in rows(60, 2), theirs in rows(60, 2),
        changes in proptest::collection::vec((any::<bool>(), 0..60u32, 0..4u64), 0..30),
    ) {
        let (a, b) = (Holder::new(ours), Holder::new(theirs));
        let mut session = crate::reconcile::Session::new(SMALL, 0);
        let mut changes = changes.into_iter();
        let mut trips = 0;
        while let Some(asked) = a.fresh(|sums| session.ask(sums)).expect("asks") {
            for (at_a, n, seq) in changes.by_ref().take(3) {
                let holder = if at_a { &a } else { &b };
                match seq {
                    0 => holder.delete(&cursor(n, 1).key),
                    seq => holder.put([cursor(n, seq)]),
                }
            }
            let diff = b.fresh(|s| crate::reconcile::answer(s, &SMALL, &asked, None)).expect("answers");
            a.fresh(|sums| session.answered(sums, diff)).expect("takes it");
            trips += 1;
            prop_assert!(trips < 1_000);
        }
        let ran = run(&a, &b, SMALL, 1);
        let (left, right) = (a.rows(), b.rows());
        let differ = |of: &BTreeMap<Bytes, Row>, other: &BTreeMap<Bytes, Row>| -> Vec<Row> {
            of.iter().filter(|(k, row)| other.get(*k) != Some(*row)).map(|(_, row)| row.clone()).collect()
        };
        prop_assert_eq!(by_key(&ran.theirs), by_key(&differ(&right, &left)));
    }
}

/// The cost depends on the difference: one different row among 20,000 costs a
/// hundredth of the size, and reads only a few blocks.
#[test]
fn one_difference_is_cheap() {
    let rows: Vec<Row> = (0..20_000).map(|n| cursor(n, 5)).collect();
    let (a, b) = (Holder::new(rows.clone()), Holder::new(rows));
    a.fresh(|_| {});
    b.fresh(|_| {});
    b.put([cursor(7, 6)]);
    let before = (a.fresh(|s| s.reads()), b.fresh(|s| s.reads()));
    let ran = run(&a, &b, SHAPE, 0);
    assert_eq!(ran.theirs, [cursor(7, 6)]);
    assert_eq!(ran.ours.len(), 1);
    assert!(ran.trips <= 4, "{} trips", ran.trips);
    assert!(ran.bytes < 3_000, "{} bytes", ran.bytes);
    let reads = (a.fresh(|s| s.reads()) - before.0) + (b.fresh(|s| s.reads()) - before.1);
    assert!(reads < 5_000, "{reads} rows read");
}

/// Without a copy, all rows arrive in pages.
#[test]
fn a_first_copy_arrives_in_limited_answers() {
    let rows: Vec<Row> = (0..30_000).map(|n| cursor(n, u64::from(n) + 1)).collect();
    let (a, b) = (Holder::new([]), Holder::new(rows));
    let ran = run(&a, &b, SHAPE, 0);
    assert_eq!(ran.theirs.len(), 30_000);
    assert!(ran.trips > 2, "one answer cannot hold it");
    a.merge(ran.theirs);
    assert_eq!(a.digest(), b.digest());
}

/// The other side has no rows, so each local row is reported.
#[test]
fn rows_that_only_this_side_has_are_reported() {
    let rows: Vec<Row> = (0..5_000).map(|n| cursor(n, 1)).collect();
    let (a, b) = (Holder::new(rows.clone()), Holder::new([]));
    let ran = run(&a, &b, SHAPE, 0);
    assert!(ran.theirs.is_empty());
    let keys: BTreeSet<Bytes> = ran.ours.into_iter().collect();
    assert_eq!(keys, by_key(&rows).into_keys().collect::<BTreeSet<_>>());
}

/// Ranges that did not fit into an answer are compared later, and not treated
/// as different.
#[test]
fn ranges_that_were_not_compared_are_asked_again() {
    let rows: Vec<Row> = (0..3_000).map(|n| cursor(n, 1)).collect();
    let (a, b) = (Holder::new(rows.clone()), Holder::new(rows));
    b.put([cursor(7, 2)]);
    let mut session = crate::reconcile::Session::new(SMALL, 0);
    let asked = a
        .fresh(|s| session.ask(s))
        .expect("asks")
        .expect("a question");
    let mut diff = b
        .fresh(|s| crate::reconcile::answer(s, &SMALL, &asked, None))
        .expect("answers");
    (diff.compared, diff.spans) = (1, Vec::new());
    a.fresh(|s| session.answered(s, diff)).expect("takes it");
    let again = a
        .fresh(|s| session.ask(s))
        .expect("asks")
        .expect("a question");
    let sums: Vec<u32> = asked.spans.iter().flat_map(|s| s.sums.clone()).collect();
    let left: Vec<u32> = again.spans.iter().flat_map(|s| s.sums.clone()).collect();
    assert_eq!(left, sums[1..]);
}

#[test]
fn large_rows_arrive_in_several_answers() {
    let copies = |number| {
        let copy = KeyCopy {
            copy: vec![0; limits::RECONCILE_ANSWER_BYTES / 2].into(),
            ..KeyCopy::default()
        };
        let value = KeyCopiesValue {
            copies: vec![copy],
            ..KeyCopiesValue::default()
        };
        Row {
            key: RowKey::KeyCopies(number).to_bytes(),
            value: Some(row::Value::KeyCopies(value)),
        }
    };
    let (a, b) = (Holder::new([copies(7)]), Holder::new((1..=9).map(copies)));
    let ran = run(&a, &b, SHAPE, 0);
    assert_eq!((by_key(&ran.theirs).len(), ran.ours.len()), (8, 0));
    assert!(ran.trips >= 4, "{} answers", ran.trips);
}
