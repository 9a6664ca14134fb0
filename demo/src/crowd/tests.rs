use std::collections::HashSet;

use folkmoot_wire::RegionId;

use super::*;

#[test]
fn all_users_and_nicks_are_different() {
    let group = GroupId::new(RegionId(3), Slot(9), [1; 11]);
    let people = 50_000;
    let users: HashSet<UserId> = (0..people).map(|n| user(group, n)).collect();
    let nicks: HashSet<String> = (0..people).map(nick).collect();
    assert_eq!((users.len(), nicks.len()), (50_000, 50_000));
    let slots: HashSet<Slot> = users.iter().map(|user| user.slot()).collect();
    assert!(slots.len() > 20_000, "{} slots", slots.len());
}
