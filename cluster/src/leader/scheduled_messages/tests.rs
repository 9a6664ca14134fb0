use std::assert_matches;

use folkmoot_wire::{RegionId, Slot};

use super::*;

#[test]
fn only_an_answer_says_that_the_author_is_not_disabled() {
    let user = UserId::new(RegionId(1), Slot(2), [3; 11]);
    let mut state = MetaState::default();
    assert_matches!(has_ended(&state, user, (1, 2), Ok(None)), Ok(false));
    for code in [Code::NotFound, Code::Unavailable, Code::Internal] {
        assert!(has_ended(&state, user, (1, 2), Err(code.into())).is_err());
    }
    // The home is back, and has missed the disabling.
    state.disabling.push(user.to_bytes());
    assert_matches!(has_ended(&state, user, (1, 2), Ok(None)), Ok(true));
}
