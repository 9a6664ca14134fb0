use super::*;
use crate::proto::{ClaimedRole, Setting};

#[test]
fn a_new_provider_with_an_old_name_revives_no_session() {
    let mut state = MetaState::default();
    let session = |created_ms| AccountSession {
        provider: "company".into(),
        created_ms,
        ..AccountSession::default()
    };
    assert!(began_at(&state, &session(5)).is_none());
    state.providers.push(Provider {
        name: "company".into(),
        since_ms: 6,
        ..Provider::default()
    });
    assert!(began_at(&state, &session(5)).is_none());
    assert!(began_at(&state, &session(6)).is_some());
}

#[test]
fn passwords_stay_with_owners_and_their_ended_sessions_do_not_return() {
    let users = [1, 2, 3].map(|n| UserId::new(crate::RegionId(1), crate::Slot(1), [n; 11]));
    let owner = |user: UserId, claimed| RoleRecord {
        user: user.to_bytes(),
        role: "owner".into(),
        claimed,
        ..RoleRecord::default()
    };
    let admitted = |key: &str, value: &str, at_ms| {
        let state = MetaState {
            roles: vec![
                owner(users[0], None),
                owner(users[1], Some(ClaimedRole::default())),
            ],
            settings: vec![Setting {
                key: key.into(),
                value: value.into(),
            }],
            ..MetaState::default()
        };
        users.map(|user| admits_password(&state, user, at_ms))
    };
    assert_eq!(admitted(PASSWORDS, "everybody", 5), [true; 3]);
    assert_eq!(admitted(PASSWORDS, OWNERS, 5), [true, false, false]);
    assert_eq!(admitted(PASSWORDS_SINCE, "6", 5), [true, false, false]);
    assert_eq!(admitted(PASSWORDS_SINCE, "6", 6), [true; 3]);
}

#[test]
fn becoming_an_owner_revives_no_session() {
    let user = UserId::new(crate::RegionId(1), crate::Slot(1), [1; 11]);
    let settings = [(PASSWORDS, OWNERS), (PASSWORDS_CLOSED, "200000")];
    let admitted = |at_ms, since_ms| {
        let state = MetaState {
            roles: vec![RoleRecord {
                user: user.to_bytes(),
                role: "owner".into(),
                since_ms,
                ..RoleRecord::default()
            }],
            settings: Vec::from(settings.map(|(key, value)| Setting {
                key: key.into(),
                value: value.into(),
            })),
            ..MetaState::default()
        };
        admits_password(&state, user, at_ms)
    };
    assert!(admitted(100_000, 150_000));
    assert!(!admitted(100_000, 300_000));
    assert!(admitted(299_999, 300_000) && admitted(u64::MAX, 300_000));
}
