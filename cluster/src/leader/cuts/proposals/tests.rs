use folkmoot_wire::{RegionId, Slot};

use super::*;

/// The numbers of commands in the proposals, for cuts with a floor, a step and bytes.
fn lengths(cuts: &[(u64, Step, usize)]) -> Vec<usize> {
    let (mut proposal, mut lengths) = (Proposal::default(), Vec::new());
    for (floor, step, bytes) in cuts {
        let cut = CutLog {
            step: Some(*step),
            ..CutLog::default()
        };
        let group = GroupId::new(RegionId(1), Slot(0), [1; 11]);
        lengths.push(proposal.add(group, *floor, cut, *bytes).len());
    }
    lengths.push(proposal.into_commands().len());
    lengths.retain(|length| *length > 0);
    lengths
}

#[test]
fn small_cuts_share_a_proposal_and_large_ones_do_not() {
    let small = (5_000, Step::Floor(5_010), 2_000);
    let large = (0, Step::Floor(CUT_ENTRIES), 0);
    assert_eq!(lengths(&[small; 16]), [16]);
    assert_eq!(lengths(&[large, large, small, small, large]), [1, 1, 2, 1]);
    assert_eq!(lengths(&[(0, Step::Rows(512), 0); 2]), [1, 1]);
    assert_eq!(lengths(&[(0, Step::Floor(40), CUT_BYTES / 2); 3]), [2, 1]);
}
