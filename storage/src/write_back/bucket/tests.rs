use std::collections::BTreeMap;

use proptest::prelude::*;

use super::{Bucket, RUN_MAX};
use crate::write_back::records::{Record, Records};

/// Keys of one bucket. Some differ within their rank, some only after it, some only in length.
fn key() -> impl Strategy<Value = Vec<u8>> {
    let zeros = prop::sample::select(&[0, 3, 15, 21, 22, 23, 30][..]);
    (0..20_u8, zeros, 0..8_u8).prop_map(|(first, zeros, last)| {
        [&[7; 16][..], &[first], &vec![0; zeros], &[last]].concat()
    })
}

/// The bounds of a scan may belong to other buckets.
fn range() -> impl Strategy<Value = [Vec<u8>; 2]> {
    let bound = || prop_oneof![8 => key(), 1 => Just(vec![6; 40]), 1 => Just(vec![8])];
    (bound(), bound()).prop_map(|bounds| {
        let mut bounds: [_; 2] = bounds.into();
        bounds.sort();
        bounds
    })
}

fn writes() -> impl Strategy<Value = Vec<(Vec<u8>, Option<Vec<u8>>)>> {
    let value = prop::option::weighted(0.9, prop::collection::vec(any::<u8>(), 0..3));
    prop::collection::vec((key(), value), 0..4 * RUN_MAX)
}

#[test]
fn a_range_removes_exactly_its_keys_at_each_border_of_a_run() {
    let key = |number: usize| [&[7; 16][..], &number.to_be_bytes()].concat();
    let count = 3 * RUN_MAX;
    for first in 0..count {
        for end in [first + 1, first + RUN_MAX] {
            let (mut bucket, mut records) = (Bucket::default(), Records::default());
            for number in 0..count {
                bucket.set(&mut records, &key(number), None);
            }
            bucket.remove(&records, (&key(first), &key(end)));
            let left = bucket.iter().map(|record| records.key(*record).to_vec());
            let expected = (0..first).chain(end..count).map(key);
            assert!(left.eq(expected), "{first}..{end}");
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(100))]

    #[test]
    fn a_bucket_acts_as_a_sorted_map(
        turns in prop::collection::vec((writes(), range(), range()), 1..4),
    ) {
        let (mut bucket, mut records) = (Bucket::default(), Records::default());
        let mut model = BTreeMap::new();
        for (writes, [first, end], [from, to]) in turns {
            for (key, value) in &writes {
                let is_new = bucket.set(&mut records, key, value.as_deref());
                prop_assert_eq!(is_new, model.insert(key.clone(), value.clone()).is_none());
            }
            bucket.remove(&records, (&first, &end));
            model.retain(|key, _| !(&first..&end).contains(&key));

            let pair = |record: &Record| {
                let (key, value) = records.read(*record);
                (key.to_vec(), value.map(<[u8]>::to_vec))
            };
            prop_assert!(bucket.iter().map(pair).eq(model.clone()));
            let expected = model.range(from.clone()..to.clone());
            let expected = expected.map(|(key, value)| (key.clone(), value.clone()));
            let within = || bucket.within(&records, (&from, &to)).map(pair);
            prop_assert!(within().eq(expected.clone()));
            prop_assert!(within().rev().eq(expected.rev()));
            for (key, _) in &writes {
                let found = bucket.get(&records, key).map(|record| pair(&record).1);
                prop_assert_eq!(found.as_ref(), model.get(key));
            }
        }
    }
}
