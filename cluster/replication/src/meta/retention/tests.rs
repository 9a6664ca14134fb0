use folkmoot_wire::{RegionId, Slot};

use super::*;

fn user(number: usize) -> UserId {
    UserId::new(RegionId(1), Slot(number as u16), [1; 11])
}

fn group(number: usize) -> GroupId {
    GroupId::new(RegionId(1), Slot(number as u16), [1; 11])
}

fn add(state: &mut MetaState, name: &str, people: usize, left: usize) -> Result<u32, Code> {
    let hold = RetentionHold {
        name: name.into(),
        users: (0..people).map(|number| user(number).to_bytes()).collect(),
        left_groups: (0..left).map(|number| group(number).to_bytes()).collect(),
        ..RetentionHold::default()
    };
    let command = ChangeRetention {
        change: Some(Change::AddHold(hold)),
    };
    change(state, 1, command).map_err(|fault| fault.code)
}

#[test]
fn a_repeated_hold_of_people_only_gains_groups() {
    let mut state = MetaState::default();
    for left in [0, 2, 1] {
        assert_eq!(add(&mut state, "case", 1, left), Ok(0));
    }
    assert_eq!(add(&mut state, "case", 2, 0), Err(Code::AlreadyExists));
    let retention = state.retention.expect("a hold");
    assert_eq!(
        [0, 1, 2].map(|number| retention.is_held(&group(number))),
        [true, true, false]
    );
    assert!(retention.holds_user(&user(0)) && !retention.holds_user(&user(1)));
}

#[test]
fn people_and_their_groups_have_limits() {
    let (mut state, refused) = (MetaState::default(), Err(Code::TooLarge));
    assert_eq!(add(&mut state, "case", HOLD_USERS + 1, 0), refused);
    assert_eq!(add(&mut state, "case", 1, HELD_LEFT_GROUPS + 1), refused);
    for number in 0..HELD_USERS / HOLD_USERS {
        assert_eq!(add(&mut state, &number.to_string(), HOLD_USERS, 0), Ok(0));
    }
    assert_eq!(add(&mut state, "case", 1, 0), refused);
}
