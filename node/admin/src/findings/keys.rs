//! The keys with a role that a former owner may still know.

use folkmoot_replication::meta::{has_unknown_maker, outlasts_maker};
use folkmoot_wire::proto::{ApiKey, MetaState};
use folkmoot_wire::{Code, Fault, UserId};

use super::finding::{Area, Finding};
use crate::survey::Survey;

pub(super) fn of(survey: &Survey) -> Option<Finding> {
    let state = survey.placement.state();
    let keys = valid(state, survey.now_ms).filter(|key| outlasts_maker(state, key));
    let names: Vec<&str> = keys.map(|key| key.name.as_str()).collect();
    let text = "A former owner may have made keys with a role that still work";
    let meaning = "That person may know them, so they can only see and operate the cluster. Give the scripts new keys, and revoke these.";
    let finding = Finding::new(Area::Connections, "key_outlasts_maker", text, meaning);
    (!names.is_empty()).then(|| finding.because(&names.join(", ")).next("folkmoot key ls"))
}

/// The valid keys with a role.
fn valid(state: &MetaState, now_ms: u64) -> impl Iterator<Item = &ApiKey> {
    let works = move |key: &&ApiKey| key.expires_ms == 0 || key.expires_ms > now_ms;
    (state.api_keys.iter().filter(works)).filter(|key| !key.role.is_empty())
}

/// The valid keys with a role that people have made, each with its maker.
pub(crate) fn with_role(state: &MetaState, now_ms: u64) -> impl Iterator<Item = (UserId, &ApiKey)> {
    valid(state, now_ms).filter_map(|key| {
        let maker = UserId::from_slice(&key.by.as_ref()?.user).ok()?;
        Some((maker, key))
    })
}

/// Refuses to take the role of an owner if keys would end or be limited with it. `ending`: the names
/// of the former.
pub(crate) fn check_owner_may_leave(
    state: &MetaState,
    ending: &[String],
    now_ms: u64,
) -> Result<(), Fault> {
    let (mut limited, mut staying) = (Vec::new(), Vec::new());
    for key in valid(state, now_ms) {
        let names_person = key.by.as_ref().is_some_and(|by| !by.user.is_empty());
        if names_person || !key.user.is_empty() || outlasts_maker(state, key) {
            continue;
        }
        match has_unknown_maker(state, key) {
            true => limited.push(key.name.clone()),
            false => staying.push(key.name.clone()),
        }
    }
    if ending.is_empty() && limited.is_empty() {
        return Ok(());
    }
    let fates = [
        ("These end", ending),
        (
            "These can then only see and operate the cluster",
            &limited[..],
        ),
        ("These keep their role", &staying[..]),
    ];
    let fates = fates.iter().filter(|(_, names)| !names.is_empty());
    let fates: Vec<String> = fates
        .map(|(fate, names)| format!("{fate}: {}", names.join(", ")))
        .collect();
    let detail = format!(
        "this takes the role owner from a person who may have made keys with a role. {}. Replace and revoke those that the person may know. For the rest, repeat this with --accept-loss (`accept_loss`)",
        fates.join(". ")
    );
    Err(Fault::new(Code::Invalid, detail))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use folkmoot_replication::placement::Placement;
    use folkmoot_wire::proto::{Maker, RoleRecord};
    use folkmoot_wire::{RegionId, Slot};

    use super::*;

    #[test]
    fn a_key_with_a_role_is_a_finding_once_its_maker_is_no_owner() {
        let user = UserId::new(RegionId(1), Slot(2), [3; 11]).to_bytes();
        let key = |name: &str, role: &str, expires_ms| ApiKey {
            name: name.into(),
            role: role.into(),
            expires_ms,
            by: Some(Maker {
                user: user.clone(),
                ..Maker::default()
            }),
            ..ApiKey::default()
        };
        let found = |role: &str| {
            let state = MetaState {
                api_keys: vec![
                    key("deploy", "operator", 0),
                    key("shop", "", 0),
                    key("old", "owner", 5),
                ],
                roles: vec![RoleRecord {
                    user: user.clone(),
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
        assert_eq!(found("operator").as_deref(), Some("deploy"));
    }

    #[test]
    fn an_owner_does_not_leave_unasked_if_keys_end_or_are_limited() {
        let key = |name: &str, role: &str, by| ApiKey {
            name: name.into(),
            role: role.into(),
            by,
            ..ApiKey::default()
        };
        let mut state = MetaState {
            apply_version: folkmoot_wire::version::APPLY_RECOVERY,
            api_keys: vec![key("shop", "", None)],
            ..MetaState::default()
        };
        assert!(check_owner_may_leave(&state, &[], 5).is_ok());
        state.api_keys.push(key("machine", "owner", None));
        assert!(check_owner_may_leave(&state, &[], 5).is_ok());
        let child = key("child", "owner", Some(Maker::default()));
        state.api_keys.push(child);
        assert!(check_owner_may_leave(&state, &[], 5).is_err());
        let refused = check_owner_may_leave(&state, &["own".to_owned()], 5).unwrap_err();
        for fate in ["end: own.", "the cluster: child.", "their role: machine."] {
            assert!(refused.detail.contains(fate), "{refused}");
        }
    }
}
