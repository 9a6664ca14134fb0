//! What a person has made for the cluster, and what becomes of it when they are disabled.

use folkmoot_ops::api::people::{LeftBehind, LeftHook, WithoutMaker};
use folkmoot_wire::UserId;
use folkmoot_wire::proto::{Maker, MetaState};

use crate::access::{Caller, Right};
use crate::admin::hooks::shown_url;

/// The keys that disabling revokes, and the keys and hooks that continue. `None` for a caller who may
/// not list keys.
pub(super) fn leaves_behind(
    caller: &Caller,
    state: &MetaState,
    user: UserId,
    now_ms: u64,
) -> Option<LeftBehind> {
    if !caller.may(Right::ManageAccess) {
        return None;
    }
    let id = user.to_bytes();
    let is_maker = |by: &Option<Maker>| by.as_ref().is_some_and(|by| by.user == id);
    let (mut revoked, mut kept) = (Vec::new(), Vec::new());
    for key in &state.api_keys {
        if key.user == id || (is_maker(&key.by) && !key.role.is_empty()) {
            revoked.push(key.name.clone());
        } else if is_maker(&key.by) {
            kept.push(key.name.clone());
        }
    }
    let hooks = state.hooks.iter().flat_map(|hooks| &hooks.hooks);
    let hooks = hooks.filter(|hook| is_maker(&hook.by));
    let hooks = hooks.map(|hook| LeftHook {
        hook: hook.id,
        url: shown_url(caller, &hook.url),
    });
    Some(LeftBehind {
        revoked_keys: revoked,
        keys: kept,
        hooks: hooks.collect(),
        without_maker: without_maker(state, now_ms),
    })
}

/// What the machine of a node or an earlier release has made. Anybody may have asked for it.
fn without_maker(state: &MetaState, now_ms: u64) -> WithoutMaker {
    let is_unknown = |by: &Option<Maker>| by.as_ref().is_none_or(|by| by.user.is_empty());
    let keys = state.api_keys.iter().filter(|key| {
        let works = key.expires_ms == 0 || key.expires_ms > now_ms;
        works && key.user.is_empty() && is_unknown(&key.by)
    });
    let hooks = state.hooks.iter().flat_map(|hooks| &hooks.hooks);
    let hooks = hooks.filter(|hook| is_unknown(&hook.by));
    let tokens = state.tokens.iter();
    let tokens =
        tokens.filter(|token| !token.used && token.expires_ms > now_ms && is_unknown(&token.by));
    let link = state.owner_link.as_ref();
    WithoutMaker {
        keys: keys.map(|key| key.name.clone()).collect(),
        hooks: hooks.map(|hook| hook.id).collect(),
        join_tokens: tokens.count(),
        owner_link: link.is_some_and(|link| {
            link.user.is_empty() && link.until_ms > now_ms && is_unknown(&link.by)
        }),
    }
}

#[cfg(test)]
mod tests {
    use folkmoot_wire::proto::{ApiKey, Hook, Hooks, JoinToken, OwnerLink};
    use serde_json::json;

    use super::*;

    #[test]
    fn what_names_no_person_is_listed_while_it_works() {
        let key = |name: &str, maker: Option<&'static str>| ApiKey {
            name: name.into(),
            by: maker.map(|user| Maker {
                user: user.into(),
                ..Maker::default()
            }),
            ..ApiKey::default()
        };
        let token = |used| JoinToken {
            used,
            expires_ms: 9,
            ..JoinToken::default()
        };
        let laptop = ApiKey {
            user: "ann".into(),
            ..key("laptop", None)
        };
        let mut hooks = Hooks::default();
        hooks.hooks.push(Hook::default());
        let state = MetaState {
            api_keys: vec![
                key("old", None),
                key("by-old", Some("")),
                key("anns", Some("ann")),
                laptop,
            ],
            hooks: Some(hooks),
            tokens: vec![token(true), token(false)],
            owner_link: Some(OwnerLink {
                until_ms: 9,
                ..OwnerLink::default()
            }),
            ..MetaState::default()
        };
        let listed = |tokens, link| json!({ "keys": ["old", "by-old"], "hooks": [0], "join_tokens": tokens, "owner_link": link });
        assert_eq!(json!(without_maker(&state, 8)), listed(1, true));
        assert_eq!(json!(without_maker(&state, 9)), listed(0, false));
    }
}
