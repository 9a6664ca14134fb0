use folkmoot_wire::proto::{ClaimedRole, Passkey, ProviderIdentity, RoleRecord, Setting};
use folkmoot_wire::{RegionId, Slot};

use super::*;

#[test]
fn a_provider_replaces_the_password_and_passkeys_of_all_but_named_owners() {
    let user = UserId::new(RegionId(1), Slot(1), [1; 11]);
    for (role, by_group, paused, keeps_password) in [
        ("operator", false, false, false),
        ("owner", true, false, false),
        ("owner", false, false, true),
        ("operator", false, true, true),
    ] {
        let state = MetaState {
            roles: vec![RoleRecord {
                user: user.to_bytes(),
                role: role.into(),
                claimed: by_group.then(ClaimedRole::default),
                ..RoleRecord::default()
            }],
            ..MetaState::default()
        };
        let credentials = CredentialsValue {
            password: "hash".into(),
            passkeys: vec![Passkey::default()],
            identities: vec![ProviderIdentity {
                paused,
                ..ProviderIdentity::default()
            }],
            ..CredentialsValue::default()
        };
        assert_eq!(needs_provider(&state, user, &credentials), !keeps_password);
        assert_eq!(
            is_passkey_sufficient(&state, user, &credentials, &[]),
            keeps_password
        );
    }
}

#[test]
fn a_passkey_from_a_time_of_closed_passwords_never_stands_alone() {
    let user = UserId::new(RegionId(1), Slot(1), [1; 11]);
    let is_alone = |state: &MetaState, password: &str, created_ms| {
        let credentials = CredentialsValue {
            password: password.into(),
            passkeys: vec![Passkey {
                id: vec![7].into(),
                created_ms,
                ..Passkey::default()
            }],
            ..CredentialsValue::default()
        };
        is_passkey_sufficient(state, user, &credentials, &[7])
    };
    let by_time =
        |state: &MetaState| [50_000, 150_000, 250_000].map(|ms| is_alone(state, "hash", ms));
    let mut state = MetaState::default();
    assert_eq!(by_time(&state), [true; 3]);
    assert!(!is_alone(&state, "", 50_000));

    let reopened = [
        (providers::PASSWORDS_CLOSED, "100000"),
        (providers::PASSWORDS_SINCE, "200000"),
    ];
    state.settings = Vec::from(reopened.map(|(key, value)| Setting {
        key: key.into(),
        value: value.into(),
    }));
    assert_eq!(by_time(&state), [true, false, true]);

    // Only who was an owner at that time has needed the password.
    for (since_ms, expected) in [(120_000, true), (180_000, false)] {
        state.roles = vec![RoleRecord {
            user: user.to_bytes(),
            role: "owner".into(),
            since_ms,
            ..RoleRecord::default()
        }];
        assert_eq!(by_time(&state), [true, expected, true]);
    }
}
