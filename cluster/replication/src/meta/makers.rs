//! Who has made a link, a key, a hook or a join token, and the role that this maker has now.

use folkmoot_wire::proto::meta_command::Op;
use folkmoot_wire::proto::{AddApiKey, AddToken, ApiKey, Maker, MetaState};
use folkmoot_wire::version;

use super::checks::supports;
use super::times;

/// The name of the role that may do everything.
pub const OWNER: &str = "owner";

/// Drops the makers and sessions from a command while older voters, which do not know them, may
/// apply it too.
pub(super) fn as_all_voters_read(state: &MetaState, mut op: Op) -> Op {
    if supports(state, version::APPLY_CREDENTIALS) {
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

/// Whether any owner may have made this key of a script, because it names no person. Only from apply
/// version 17 on does a missing maker prove that the machine of a node has made the key.
#[must_use]
pub fn has_unknown_maker(state: &MetaState, key: &ApiKey) -> bool {
    let is_unknown = match &key.by {
        Some(by) => by.user.is_empty() && supports(state, version::APPLY_RECOVERY),
        None => times::upgraded_ms(state).is_some_and(|upgraded| key.created_ms <= upgraded),
    };
    key.user.is_empty() && !key.role.is_empty() && is_unknown
}

/// Whether a person who is no longer an owner has made this key of a script, or may have. Only apply
/// versions before 17 have left such keys with a known maker.
#[must_use]
pub fn outlasts_maker(state: &MetaState, key: &ApiKey) -> bool {
    if has_unknown_maker(state, key) {
        return times::get(state, times::OWNER_LEFT).is_some_and(|left| key.created_ms <= left);
    }
    let maker = key.by.as_ref().filter(|by| !by.user.is_empty());
    let is_owner =
        |by: &Maker| (state.roles.iter()).any(|held| held.user == by.user && held.role == OWNER);
    key.user.is_empty() && !key.role.is_empty() && maker.is_some_and(|by| !is_owner(by))
}

/// The role that a maker has now. Empty: the person has none or is disabled, or the key has ended or
/// outlasts its own maker.
#[must_use]
pub fn role_of_maker<'a>(state: &'a MetaState, maker: &'a Maker, now_ms: u64) -> &'a str {
    if !maker.key.is_empty() {
        // A later key with the same name is another key.
        let is_same = |key: &&ApiKey| key.name == maker.key && key.created_ms <= maker.at_ms;
        let key = state.api_keys.iter().find(is_same);
        let key = key.filter(|key| key.expires_ms == 0 || key.expires_ms > now_ms);
        let checks_maker = supports(state, version::APPLY_RECOVERY);
        let key = key.filter(|key| !(checks_maker && outlasts_maker(state, key)));
        return key.map_or("", |key| &key.role);
    }
    match state.roles.iter().find(|record| record.user == maker.user) {
        Some(record) if record.disabled => "",
        Some(record) if maker.claimed.is_empty() || record.role == OWNER => &record.role,
        _ => &maker.claimed,
    }
}

/// Whether the maker of something that only owners make could make it now.
pub(super) fn is_still_owner(state: &MetaState, maker: Option<&Maker>, now_ms: u64) -> bool {
    maker.is_none_or(|maker| role_of_maker(state, maker, now_ms) == OWNER)
}

/// Whether this person is an owner, and the key of a script would end or be limited with that role.
#[must_use]
pub fn upholds_keys(state: &MetaState, user: &[u8]) -> bool {
    let is_theirs = |key: &ApiKey| key.by.as_ref().is_some_and(|by| by.user[..] == *user);
    let mut keys =
        (state.api_keys.iter()).filter(|key| key.user.is_empty() && !key.role.is_empty());
    (state.roles.iter()).any(|held| held.user[..] == *user && held.role == OWNER)
        && keys.any(|key| {
            is_theirs(key) || (has_unknown_maker(state, key) && !outlasts_maker(state, key))
        })
}

/// Notes that an owner has left: the present keys of unknown makers now outlast them.
pub(super) fn limit_unknown_keys(state: &mut MetaState, now: u64) {
    let unknown = (state.api_keys.iter()).filter(|key| has_unknown_maker(state, key));
    // The clock of the node that made a key may be ahead.
    if let Some(newest) = unknown.map(|key| key.created_ms).max() {
        times::raise(state, times::OWNER_LEFT, now.max(newest));
    }
}

/// Ends what a person who is no longer an owner could become one again with.
pub(super) fn end_owner(state: &mut MetaState, now: u64, user: &[u8]) {
    // The person may have made the link, also on the machine of a node.
    state.owner_link = None;
    limit_unknown_keys(state, now);
    if supports(state, version::APPLY_RECOVERY) {
        let is_theirs = |key: &ApiKey| key.by.as_ref().is_some_and(|by| by.user[..] == *user);
        state
            .api_keys
            .retain(|key| key.role.is_empty() || !is_theirs(key));
    }
}
