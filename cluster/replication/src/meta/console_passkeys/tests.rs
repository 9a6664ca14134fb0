use bytes::Bytes;
use folkmoot_wire::proto::{ApiKey, RoleRecord};

use super::*;

const ANN: Bytes = Bytes::from_static(b"ann");

fn state() -> MetaState {
    MetaState {
        apply_version: version::APPLY_16,
        roles: vec![RoleRecord {
            user: ANN,
            role: "owner".into(),
            ..RoleRecord::default()
        }],
        ..MetaState::default()
    }
}

fn try_allow(state: &mut MetaState, passkey: u8, link_ms: u64, by: u8) -> bool {
    let (passkey, by_passkey) = (vec![passkey].into(), vec![by].into());
    allow(
        state,
        AllowPasskey {
            user: ANN,
            passkey,
            link_ms,
            by_passkey,
        },
    )
    .is_ok()
}

fn allowed(state: &MetaState) -> Vec<u8> {
    console_passkeys(state, &ANN).concat()
}

#[test]
fn the_first_passkey_needs_a_link_and_further_ones_a_passkey() {
    let state = &mut state();
    assert!(!try_allow(state, 1, 0, 1));
    assert!(try_allow(state, 1, 10, 0));
    assert!(try_allow(state, 1, 10, 0), "a repeated command");
    assert!(!try_allow(state, 2, 10, 0), "a used link");
    assert!(!try_allow(state, 2, 9, 0), "an older link");
    assert!(!try_allow(state, 2, 0, 3));
    assert!(try_allow(state, 2, 0, 1));
    assert_eq!(allowed(state), [1, 2]);
    assert!((3..100).all(|passkey| try_allow(state, passkey, 0, 1)));
    assert_eq!(
        (allowed(state).len(), allowed(state)[0]),
        (limits::PASSKEYS, 1)
    );
    assert!(try_allow(state, 200, 11, 0));
    assert_eq!(allowed(state), [200]);
    state.roles.clear();
    assert!(!try_allow(state, 1, 12, 0));
}

#[test]
fn demanding_a_passkey_ends_the_keys_of_laptops_once() {
    let laptop = ApiKey {
        user: ANN,
        ..ApiKey::default()
    };
    let state = &mut state();
    state.api_keys = vec![ApiKey::default(), laptop.clone()];
    require(state, true).unwrap();
    assert_eq!(state.api_keys, [ApiKey::default()]);
    state.api_keys.push(laptop);
    require(state, true).unwrap();
    assert_eq!(state.api_keys.len(), 2);
    state.apply_version = 0;
    assert!(require(state, false).is_err() && state.role_passkey);
}
