use folkmoot_wire::proto::{
    AccountSession, AdoptCredentials, BotRecord, Hook, Hooks, OwnerLink, PasskeyHolder, Provider,
};
use folkmoot_wire::version;

use super::super::creators::{Credential, Pause, adopt};
use super::super::providers::raise_apply_version;
use super::*;

const NOW: u64 = 50;
const ALL: [&str; 4] = [
    "hook 1",
    "bot ",
    "setting provider:company",
    "setting jwt_secret",
];

/// A state with one credential of each kind, all of which have this secret.
fn state(secret: &'static str) -> MetaState {
    let mut state = MetaState {
        apply_version: version::APPLY_17,
        hooks: Some(Hooks::default()),
        bots: vec![BotRecord {
            secret: secret.into(),
            ..BotRecord::default()
        }],
        providers: vec![Provider {
            name: "company".into(),
            issuer: secret.into(),
            ..Provider::default()
        }],
        owner_link: Some(OwnerLink {
            hash: secret.into(),
            ..OwnerLink::default()
        }),
        passkey_holders: vec![PasskeyHolder {
            user: "ada".into(),
            passkeys: vec![secret.into()],
            link_ms: secret.len() as u64,
        }],
        ..MetaState::default()
    };
    state.hooks.get_or_insert_default().hooks.push(Hook {
        id: 1,
        secret: secret.into(),
        ..Hook::default()
    });
    let values = [("jwt_secret".to_owned(), secret.to_owned())];
    shared_config::add(&mut state, values.into());
    state
}

fn restored_before(later: &MetaState) -> MetaState {
    let mut restored = state("old");
    end_credentials_as_in(&mut restored, later, NOW);
    restored
}

fn paused(state: &MetaState) -> Vec<String> {
    let all = Credential::all(state, NOW);
    let paused = all.filter(|one| one.pause(state, NOW) == Some(Pause::Removed));
    let names = paused.map(Credential::kind_and_name);
    names.map(|(kind, name)| format!("{kind} {name}")).collect()
}

#[test]
fn what_still_exists_stays_as_it_was() {
    assert_eq!(restored_before(&state("old")), state("old"));

    let mut rotated = state("newer");
    let values = [("jwt_old_secret".to_owned(), "old".to_owned())];
    shared_config::add(&mut rotated, values.into());
    assert_eq!(paused(&restored_before(&rotated)), ALL[..3]);
}

#[test]
fn what_was_removed_or_replaced_is_paused_or_gone() {
    for later in [MetaState::default(), state("newer")] {
        let restored = restored_before(&later);
        assert_eq!(paused(&restored), ALL);
        assert_eq!(restored.owner_link, None);
        assert!(console_passkeys(&restored, b"ada").is_empty());
        assert_eq!(paused(&restored_before(&restored)), ALL, "a second restore");
    }
    let restored = restored_before(&state("newer"));
    assert_eq!(restored.passkey_holders[0].link_ms, 5);
}

#[test]
fn the_pause_outlasts_an_upgrade_and_an_adoption_revives_no_session() {
    let mut restored = restored_before(&MetaState::default());
    raise_apply_version(&mut restored, NOW, version::APPLY_18);
    assert_eq!(paused(&restored), ALL);

    let all = AdoptCredentials {
        hooks: vec![1],
        bots: vec![String::new()],
        settings: vec!["provider:company".into(), "jwt_secret".into()],
        ..AdoptCredentials::default()
    };
    adopt(&mut restored, NOW, &all).unwrap();
    assert!(Credential::all(&restored, NOW).all(|one| one.pause(&restored, NOW).is_none()));
    let session = AccountSession {
        provider: "company".into(),
        created_ms: NOW - 1,
        ..AccountSession::default()
    };
    assert!(providers::began_at(&state("old"), &session).is_some());
    assert!(providers::began_at(&restored, &session).is_none());
}
