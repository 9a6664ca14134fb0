//! Decides whether the session of an account is still valid. The state machine removes a session
//! that somebody ends. But a session that expires, or that a setting ends, stays in its row, so
//! every reader of the row must check it here.

use folkmoot_crdt::hlc::Hlc;
use folkmoot_replication::meta::{GUEST, role_record};
use folkmoot_wire::proto::{AccountSession, MetaState, PersonValue, SessionsValue};
use folkmoot_wire::{UserId, limits, providers};

/// The session of an account, as a credential names it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SessionClaim {
    pub id: u64,
    /// The change counter (`SessionsValue::change`) of a version of the account's session list that
    /// is known to have contained this session.
    pub seen: u64,
}

impl SessionClaim {
    /// Whether this row proves that the session has ended. A row that is older than `seen` proves
    /// nothing, because it may not contain the session yet.
    #[must_use]
    pub fn has_ended(&self, row: &SessionsValue) -> bool {
        row.change >= self.seen && row.sessions.iter().all(|held| held.id != self.id)
    }
}

/// Whether a sign-in with a password or a passkey at `at_ms`, in milliseconds since 1970, is
/// accepted. It always is for a guest without a role, because no identity provider knows guests.
/// But becoming a guest does not make an earlier sign-in valid again.
#[must_use]
pub fn admits_password(
    state: &MetaState,
    (user, person): (UserId, &PersonValue),
    at_ms: u64,
) -> bool {
    let guest_since_ms = Hlc::from_u64(person.kind_hlc).millis();
    providers::admits_password(state, user, at_ms)
        || (person.kind == GUEST
            && guest_since_ms <= at_ms.saturating_add(limits::ROLE_CLOCKS_DIFFER_MS)
            && role_record(state, &user.to_bytes()).is_none())
}

/// Whether a session that is in its row is still valid. Use does not extend a session that began at
/// an identity provider: the person may have lost the account there, and not every provider reports
/// that.
#[must_use]
pub fn is_live(
    (user, person): (UserId, &PersonValue),
    session: &AccountSession,
    state: &MetaState,
    now_ms: u64,
) -> bool {
    if session.until_ms != 0 && session.until_ms <= now_ms {
        return false;
    }
    let is_recent = |ms: u64| ms + limits::ACCOUNT_SESSION_MS > now_ms;
    if session.provider.is_empty() {
        return is_recent(session.used_ms)
            && admits_password(state, (user, person), session.created_ms);
    }
    is_recent(session.created_ms) && providers::began_at(state, session).is_some()
}
