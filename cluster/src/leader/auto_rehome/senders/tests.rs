use folkmoot_wire::Slot;

use super::*;

const HOME: RegionId = RegionId(1);
const OTHER: RegionId = RegionId(2);
const MEMBERS: usize = 10;

/// This many senders at home and in another region.
fn senders(at_home: u8, elsewhere: u8) -> Senders {
    let mut senders = Senders::default();
    for n in 0..at_home + elsewhere {
        let region = if n < at_home { HOME } else { OTHER };
        senders.add(UserId::new(HOME, Slot(1), [n; 11]), region);
    }
    senders
}

#[test]
fn a_group_stays_unless_another_region_has_most_senders() {
    assert_eq!(senders(3, 2).better_home(HOME, MEMBERS), None);
    assert_eq!(senders(3, 3).better_home(HOME, MEMBERS), None);
    assert_eq!(senders(3, 4).better_home(HOME, MEMBERS), Some(OTHER));
    assert_eq!(senders(0, 9).better_home(HOME, MEMBERS), Some(OTHER));
}

#[test]
fn once_it_has_moved_it_stays() {
    assert_eq!(senders(3, 4).better_home(OTHER, MEMBERS), None);
}

#[test]
fn no_region_has_most_when_they_are_spread() {
    let mut senders = senders(2, 3);
    senders.add(UserId::new(HOME, Slot(1), [90; 11]), RegionId(3));
    assert_eq!(senders.better_home(HOME, MEMBERS), None);
}

#[test]
fn a_few_move_a_group_only_if_they_are_most_of_its_members() {
    for (at_home, elsewhere, members, moves) in [
        (0, 3, MEMBERS, false),
        (0, 2, 2, true),
        (1, 2, 3, true),
        (0, 2, 3, true),
        (0, 3, 5, true),
        (0, 2, 4, false),
        (1, 1, 2, false),
        (0, 1, 2, false),
        (0, 1, 1, false),
    ] {
        let better = senders(at_home, elsewhere).better_home(HOME, members);
        let case = format!("{at_home} and {elsewhere} of {members}");
        assert_eq!(better, moves.then_some(OTHER), "{case}");
    }
}

#[test]
fn a_pair_in_two_regions_stays_wherever_it_is() {
    for home in [HOME, OTHER, RegionId(3)] {
        // On some days both write, and on others only one of them.
        for (here, there) in [(1, 1), (1, 0), (0, 1)] {
            assert_eq!(senders(here, there).better_home(home, 2), None);
        }
    }
}

#[test]
fn only_the_last_region_of_a_sender_counts() {
    let mut senders = senders(2, 3);
    let traveller = UserId::new(HOME, Slot(1), [4; 11]);
    senders.add(traveller, HOME);
    assert_eq!(senders.better_home(HOME, MEMBERS), Some(OTHER));
}
