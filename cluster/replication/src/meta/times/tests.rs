use folkmoot_wire::proto::ApiKey;

use super::*;
use crate::meta::OWNER;
use crate::meta::creator_roles::has_unknown_creator;

#[test]
fn a_key_from_a_fast_clock_is_older_than_the_upgrade() {
    for (created_ms, upgraded) in [(1, 5), (9, 9), (u64::MAX, 5 + AHEAD_MAX_MS)] {
        let mut state = MetaState::default();
        state.api_keys.push(ApiKey {
            role: OWNER.into(),
            created_ms,
            ..ApiKey::default()
        });
        note_upgrade(&mut state, 5);
        assert_eq!(upgraded_ms(&state), Some(upgraded));
        assert!(has_unknown_creator(&state, &state.api_keys[0]));
    }
}
