//! The role that the creator of a link or a join token has now, and what happens when an owner leaves.
//!
//! Before apply version 18, apply revoked or limited keys itself. Those branches remain so that older
//! logs replay to the same state; `creators.rs` has the present rule.

use folkmoot_wire::proto::meta_command::Op;
use folkmoot_wire::proto::{AddApiKey, AddToken, ApiKey, Creator, MetaState};
use folkmoot_wire::version;

use super::checks::supports;
use super::creators::{Credential, OWNER, creating_key, has_owner_left_since, role_of_person};
use super::{setting_creators, times};

/// Drops the creators and sessions from a command while older voters, which do not know them, may
/// apply it too.
pub(super) fn without_newer_fields(state: &MetaState, mut op: Op) -> Op {
    // Before version 18, a bot does not record its creator. From then on, it does.
    if let Op::SetBot(bot) | Op::SetLongBot(bot) = &mut op
        && !supports(state, version::APPLY_18)
    {
        bot.by = None;
    }
    // Before version 16, credentials do not record their creator. From then on, they do.
    if supports(state, version::APPLY_16) {
        return op;
    }
    match &mut op {
        Op::AddApiKey(AddApiKey { key: Some(key) }) | Op::AddLimitedKey(key) => {
            (key.by, key.session, key.session_seen) = (None, 0, 0);
        }
        Op::AddToken(AddToken { token: Some(token) }) => token.by = None,
        Op::AddHook(hook) => hook.by = None,
        Op::SetOwnerLink(link) => link.by = None,
        _ => {}
    }
    op
}

/// Whether this API key has a role, acts for no person, and names no person as its creator, so that
/// any owner may have made it. Only from apply version 17 on does a missing creator prove that the
/// key was made on the machine of a node.
pub(super) fn has_unknown_creator(state: &MetaState, key: &ApiKey) -> bool {
    let is_unknown = match &key.by {
        Some(by) => by.user.is_empty() && supports(state, version::APPLY_17),
        None => times::upgraded_ms(state).is_some_and(|upgraded| key.created_ms <= upgraded),
    };
    key.user.is_empty() && !key.role.is_empty() && is_unknown
}

/// Whether this API key has a role, acts for no person, and was or may have been made by somebody
/// who is no longer an owner. Such a key has a known creator only if an apply version before 17
/// left the key in place.
pub(super) fn outlasts_creator(state: &MetaState, key: &ApiKey) -> bool {
    if has_unknown_creator(state, key) {
        return times::get(state, times::OWNER_LEFT).is_some_and(|left| key.created_ms <= left);
    }
    let creator = key.by.as_ref().filter(|by| !by.user.is_empty());
    let is_owner =
        |by: &Creator| (state.roles.iter()).any(|held| held.user == by.user && held.role == OWNER);
    key.user.is_empty() && !key.role.is_empty() && creator.is_some_and(|by| !is_owner(by))
}

/// The role that a creator has now. Empty: the person has none or is disabled, or the key no longer
/// works.
#[must_use]
pub fn role_of_creator<'a>(state: &'a MetaState, creator: &'a Creator, now_ms: u64) -> &'a str {
    if !creator.key.is_empty() {
        let works = |key: &&ApiKey| {
            // Before version 18, a key fails only if it outlasts its creator (since 17). From then
            // on, it depends on its creator.
            if !supports(state, version::APPLY_18) {
                return !(supports(state, version::APPLY_17) && outlasts_creator(state, key));
            }
            // Adopting a key does not revive what its former creator has made with it.
            let has_person =
                creator.user.is_empty() || role_of_person(state, &creator.user) == OWNER;
            has_person && Credential::Key(key).pause(state, now_ms).is_none()
        };
        let key = creating_key(state, creator, now_ms).filter(works);
        return key.map_or("", |key| &key.role);
    }
    match state
        .roles
        .iter()
        .find(|record| record.user == creator.user)
    {
        Some(record) if record.disabled => "",
        Some(record) if creator.claimed.is_empty() || record.role == OWNER => &record.role,
        _ => &creator.claimed,
    }
}

/// Whether a client token from the admin API, or a device that it has registered, is no longer
/// valid because its creator is no longer an owner. A creator with neither person nor key is
/// unknown: an earlier release has signed the token at `at_ms`, perhaps for an owner who has left
/// since.
#[must_use]
pub fn has_token_ended(state: &MetaState, creator: &Creator, now_ms: u64) -> bool {
    if !creator.user.is_empty() || !creator.key.is_empty() {
        return role_of_creator(state, creator, now_ms) != OWNER;
    }
    // Until the upgrade is complete, a new token may come from an older node again.
    let upgraded = times::get(state, times::UPGRADED_TO_18);
    upgraded.is_some_and(|upgraded| has_owner_left_since(state, creator.at_ms.min(upgraded)))
}

/// Whether the creator of something that only owners may make is still an owner. True if there is
/// no creator.
pub(super) fn is_still_owner(state: &MetaState, creator: Option<&Creator>, now_ms: u64) -> bool {
    creator.is_none_or(|creator| role_of_creator(state, creator, now_ms) == OWNER)
}

/// Notes that an owner has left, who may have created the credentials whose creator is unknown.
pub(super) fn note_owner_left(state: &mut MetaState, now: u64) {
    if supports(state, version::APPLY_18) {
        // The clock of the node that noted the upgrade may be ahead.
        let upgraded = times::upgraded_ms(state).unwrap_or(0);
        times::raise(state, times::OWNER_LEFT, now.max(upgraded));
        setting_creators::pause_unknown(state);
        return;
    }
    let unknown = (state.api_keys.iter()).filter(|key| has_unknown_creator(state, key));
    // The clock of the node that made a key may be ahead.
    if let Some(newest) = unknown.map(|key| key.created_ms).max() {
        times::raise(state, times::OWNER_LEFT, now.max(newest));
    }
}

/// Handles a person's loss of the owner role: revokes the credentials with which they could become
/// an owner again.
pub(super) fn end_owner(state: &mut MetaState, now: u64, user: &[u8]) {
    // Remove the owner's link whoever is recorded as its creator: the person may have made it on
    // the machine of a node.
    state.owner_link = None;
    note_owner_left(state, now);
    if supports(state, version::APPLY_17) && !supports(state, version::APPLY_18) {
        let is_theirs = |key: &ApiKey| key.by.as_ref().is_some_and(|by| by.user[..] == *user);
        state
            .api_keys
            .retain(|key| key.role.is_empty() || !is_theirs(key));
    }
}
