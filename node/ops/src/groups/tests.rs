use folkmoot_wire::{GroupId, RegionId, Slot};

use super::Named;

fn group(n: u8) -> GroupId {
    GroupId::new(RegionId(1), Slot(1), [n; 11])
}

#[test]
fn a_composed_name_finds_a_decomposed_one() {
    let named = Named::new("\u{c5}sa");
    assert!(named.is("A\u{30a}sa") && named.is("\u{c5}sa") && !named.is("Asa"));
}

#[test]
fn a_dissolved_group_does_not_hide_its_successor() {
    let mut named = Named::new("lounge");
    named.add(group(1), true);
    named.add(group(2), false);
    assert_eq!(named.only().expect("one group"), group(2));
    let mut named = Named::new("lounge");
    named.add(group(1), true);
    assert_eq!(named.only().expect("one group"), group(1));
}

#[test]
fn several_groups_with_a_name_need_the_id() {
    let mut named = Named::new("lounge");
    (1..4).for_each(|n| named.add(group(n), false));
    let why = named.only().expect_err("several").to_string();
    assert!(why.contains(&group(2).to_string()), "{why}");
    assert!(Named::new("lounge").only().is_err());
}
