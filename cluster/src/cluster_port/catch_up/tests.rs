use std::cell::Cell;
use std::future::ready;

use folkmoot_wire::proto::{Append, command};
use folkmoot_wire::{RegionId, Slot};

use super::*;

#[tokio::test]
async fn a_read_waits_for_what_the_home_has_and_never_denies_it() {
    // The copy has 5 entries, and gets those up to `arrives` while the read waits.
    for (seq, at_home, arrives, expected) in [
        (5, Err(Code::Internal), 9, Ok(5)),
        (7, Ok(9), 9, Ok(7)),
        (u64::MAX, Ok(9), 9, Ok(9)),
        (7, Ok(4), 9, Ok(5)),
        (7, Ok(9), 6, Err(Code::Unavailable)),
        (7, Err(Code::Unavailable), 9, Ok(5)),
        (7, Err(Code::Moved), 9, Err(Code::Moved)),
    ] {
        let here = Cell::new(5_u64);
        let wait = |needed: u64| {
            here.set(needed.clamp(5, arrives));
            ready(Ok(()))
        };
        let answer = ready(at_home.map_err(Fault::from));
        let done = catch_up(seq, || Ok(here.get()), answer, wait).await;
        let done = done.map(|()| here.get()).map_err(|fault| fault.code);
        assert_eq!(done, expected, "{seq} {at_home:?}");
    }
}

#[test]
fn a_thread_names_its_root_and_its_end_in_place_of_seqs() {
    for (thread, before, last) in [(0, 30, 9), (4, 0, 4), (4, 30, 30)] {
        let wanted = GetMessages {
            seqs: vec![9, 2],
            thread,
            before,
            ..GetMessages::default()
        };
        assert_eq!(highest_seq_in(&wanted), last);
    }
}

#[test]
fn replies_and_edits_are_remembered_up_to_a_limit() {
    let [group, other] = [1, 2].map(|n| GroupId::new(RegionId(1), Slot(5), [n; 11]));
    let changes = RecentChanges::default();
    let commit = |group: GroupId, thread: u64, target: u64, seq: u64| {
        let append = Append {
            thread,
            target,
            ..Append::default()
        };
        if RecentChanges::is_change(&command::Op::Append(append)) {
            changes.note(group, seq);
        }
        changes.newest(group)
    };
    assert_eq!(commit(group, 0, 0, 2), 0, "a plain message");
    assert_eq!(commit(group, 2, 0, 3), 3, "a reply");
    assert_eq!(commit(group, 0, 2, 5), 5, "an edit");
    assert_eq!(commit(group, 2, 0, 4), 5, "a late answer");
    for seq in 1..=CHANGES_MAX as u64 {
        assert_eq!(commit(other, 1, 0, seq), seq);
    }
    assert_eq!(changes.newest(group), 0);
}
