use proptest::collection::vec;
use proptest::prelude::{prop_assert, prop_assert_eq, proptest};

use super::*;

/// A range in a log in which every second entry counts as unread.
fn range(from: u64, more: u64) -> HiddenRange {
    HiddenRange {
        from,
        more,
        before: (from - 1) / 2,
        counted: (from + more) / 2 - (from - 1) / 2,
    }
}

proptest! {
    #[test]
    fn ranges_have_exactly_the_hidden_entries(hides in vec((1u64..40, 0u64..5), 0..20), read in 0u64..50) {
        let mut hidden = Vec::new();
        for (from, more) in &hides {
            hide(&mut hidden, range(*from, *more));
        }
        let wanted = |seq: u64| hides.iter().any(|(from, more)| (*from..=from + more).contains(&seq));
        for seq in 0..50 {
            prop_assert_eq!(is_hidden(&hidden, seq), wanted(seq));
        }
        for pair in hidden.windows(2) {
            prop_assert!(pair[0].to() + 1 < pair[1].from);
        }
        let later = (read + 1..50).filter(|seq| seq % 2 == 0 && wanted(*seq));
        prop_assert_eq!(unread(&hidden, read / 2), later.count() as u64);
        let first = (1..50).find(|seq| !wanted(*seq)).unwrap_or_default();
        prop_assert_eq!(cleared_to(&hidden), first - 1);
    }
}
