//! Which answers about a member may be used.

use folkmoot_wire::proto::{Head, MemberAuthority, MemberValue, Row, RowPage, row};

use crate::read::staleness::StalenessBound;

fn head(seq: u64) -> Head {
    Head {
        seq,
        ..Head::default()
    }
}

fn member(seq: u64, quiet: u64) -> Row {
    let authority = MemberAuthority {
        seq,
        quiet,
        ..MemberAuthority::default()
    };
    Row {
        value: Some(row::Value::Member(MemberValue {
            authority: Some(authority),
            self_: None,
        })),
        ..Row::default()
    }
}

/// Found by the simulator: a voter that was behind answered instead of the leader, and a
/// removed user saw later entries. An answer of the home that the row does not exist may still
/// be used.
#[test]
fn who_lies_behind_what_is_known_here_does_not_count() {
    let counts = |known: StalenessBound, seq: u64, row: Option<Row>| {
        known.is_met_by(&RowPage {
            head: Some(head(seq)),
            rows: row.into_iter().collect(),
            ..RowPage::default()
        })
    };
    let nothing = StalenessBound::of(None, None);
    assert!(counts(nothing, 0, None) && counts(nothing, 3, Some(member(3, 0))));
    // This node has the entry with which the member left, but not the row yet.
    let entry = StalenessBound::of(Some(&head(7)), Some(&member(3, 0)));
    assert!(!counts(entry, 6, Some(member(3, 0))));
    assert!(counts(entry, 7, Some(member(7, 0))) && counts(entry, 9, None));
    // This node has the row, but not the entry yet.
    let row = StalenessBound::of(Some(&head(5)), Some(&member(7, 0)));
    assert!(!counts(row, 6, Some(member(3, 0))));
    assert!(counts(row, 7, Some(member(7, 0))));
    // This row was written without an entry.
    let quiet = StalenessBound::of(Some(&head(7)), Some(&member(7, 2)));
    assert!(!counts(quiet, 7, Some(member(7, 1))));
    assert!(counts(quiet, 7, Some(member(7, 2))) && counts(quiet, 8, Some(member(8, 0))));
}
