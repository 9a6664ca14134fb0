use folkmoot_wire::{RegionId, Slot};

use super::*;

#[test]
fn a_token_counts_unless_the_machine_of_a_node_has_asked_for_it() {
    let ann = UserId::new(RegionId(1), Slot(2), [3; 11]);
    let found = |way, target: &str| {
        user_of(&Entry {
            target: target.to_owned(),
            ..Entry::new(way, "person.token")
        })
    };
    assert_eq!(found(Way::Console, &ann.to_string()), Some(ann));
    assert_eq!(found(Way::Key, &ann.to_string()), Some(ann));
    assert_eq!(found(Way::Machine, &ann.to_string()), None);
    assert_eq!(found(Way::Key, "visitors"), None);
}
