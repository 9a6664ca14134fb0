//! Before apply version 17, keys outlasted the role of their maker, who may still know them.

use folkmoot_replication::meta::outlasts_maker;
use folkmoot_wire::UserId;
use folkmoot_wire::proto::{ApiKey, MetaState};

use super::finding::{Area, Finding};
use crate::survey::Survey;

pub(super) fn of(survey: &Survey) -> Option<Finding> {
    let state = survey.placement.state();
    let keys = with_role(state, survey.now_ms);
    let keys = keys.filter(|(_, key)| outlasts_maker(state, key));
    let names: Vec<&str> = keys.map(|(_, key)| key.name.as_str()).collect();
    let text = "A former owner has made keys with a role that still work";
    let meaning = "That person may know them, so they can only see and operate the cluster. Give the scripts new keys, and revoke these.";
    let finding = Finding::new(Area::Connections, "key_outlasts_maker", text, meaning);
    (!names.is_empty()).then(|| finding.because(&names.join(", ")).next("folkmoot key ls"))
}

/// The valid keys with a role that people have made, each with its maker.
pub(crate) fn with_role(state: &MetaState, now_ms: u64) -> impl Iterator<Item = (UserId, &ApiKey)> {
    state.api_keys.iter().filter_map(move |key| {
        let maker = UserId::from_slice(&key.by.as_ref()?.user).ok()?;
        let works = !key.role.is_empty() && (key.expires_ms == 0 || key.expires_ms > now_ms);
        works.then_some((maker, key))
    })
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
}
