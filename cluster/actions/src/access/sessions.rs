//! Whether the session of an account is live. Apply removes a session that somebody ends. One that
//! ends by time or by a setting stays in its row, so every reader has to ask here.

use folkmoot_crdt::hlc::Hlc;
use folkmoot_replication::meta::{GUEST, role_record};
use folkmoot_wire::proto::{AccountSession, MetaState, PersonValue, SessionsValue};
use folkmoot_wire::{UserId, limits, providers};

/// The session of an account, as a credential names it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SessionClaim {
    pub id: u64,
    /// A change of the row of sessions that contains the session.
    pub seen: u64,
}

impl SessionClaim {
    /// Whether this row proves the end of the session. An older row may not contain it yet.
    #[must_use]
    pub fn has_ended(&self, row: &SessionsValue) -> bool {
        row.change >= self.seen && row.sessions.iter().all(|held| held.id != self.id)
    }
}

/// Whether a sign-in with a password or a passkey at `at_ms`, in milliseconds since 1970, counts. That
/// of a guest without a role always does, because no provider knows guests. But becoming a guest
/// revives no sign-in from before.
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

/// Whether a session that is in its row still counts. Use does not prolong one that began at a
/// provider: the person may have lost the account there, and not every provider says so.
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
