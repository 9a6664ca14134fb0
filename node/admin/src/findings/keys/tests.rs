use std::sync::Arc;

use folkmoot_replication::meta::{OLD_WEBHOOK_REFUSED, OWNER_LEFT};
use folkmoot_replication::placement::Placement;
use folkmoot_wire::proto::{ApiKey, Creator, RoleRecord, Setting};
use folkmoot_wire::version;

use super::*;

#[test]
fn paused_keys_are_a_finding_until_they_expire() {
    let key = |name: &str, expires_ms| ApiKey {
        name: name.into(),
        expires_ms,
        by: Some(Creator {
            user: "bob".into(),
            ..Creator::default()
        }),
        ..ApiKey::default()
    };
    let found = |role: &str| {
        let state = MetaState {
            api_keys: vec![key("deploy", 0), key("shop", 6), key("old", 5)],
            roles: vec![RoleRecord {
                user: "bob".into(),
                role: role.into(),
                ..RoleRecord::default()
            }],
            ..MetaState::default()
        };
        let survey = Survey {
            placement: Arc::new(Placement::new(Arc::new(state))),
            now_ms: 5,
            ..Survey::default()
        };
        of(&survey)?.detail
    };
    assert_eq!(found("owner"), None);
    assert_eq!(found("operator").as_deref(), Some("key deploy, key shop"));
}

/// An upgraded cluster that an owner has left, with this further setting.
fn after_departure(setting: (&str, &str), now_ms: u64) -> Survey {
    let settings = [("upgraded_to_18", "1"), (OWNER_LEFT, "2"), setting];
    let settings = settings.map(|(key, value)| Setting {
        key: key.into(),
        value: value.into(),
    });
    let state = MetaState {
        apply_version: version::APPLY_18,
        settings: settings.into(),
        ..MetaState::default()
    };
    Survey {
        placement: Arc::new(Placement::new(Arc::new(state))),
        now_ms,
        ..Survey::default()
    }
}

#[test]
fn old_webhooks_are_a_finding_only_while_some_are_refused() {
    let found = |refused_ms: &str, now_ms| {
        of(&after_departure((OLD_WEBHOOK_REFUSED, refused_ms), now_ms))?.detail
    };
    assert_eq!(found("", 5), None);
    assert_eq!(found("3", 5).as_deref(), Some("any old webhooks"));
    assert_eq!(found("3", u64::MAX), None);
}

#[test]
fn the_backup_of_an_unknown_creator_is_named_and_not_paused() {
    let backup = r#"{
            "location": { "url": "/old" },
            "public_key": "",
            "series": { "began_ms": 1, "first_new_shard": 1 }
        }"#;
    let survey = after_departure(("backup", backup), 5);
    assert!(of(&survey).is_none());
    assert_eq!(of_backup(&survey).unwrap().detail.as_deref(), Some("/old"));
}
