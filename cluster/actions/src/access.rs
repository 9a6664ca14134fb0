//! The one rule that says whether a credential is valid. Everything that takes a credential asks
//! [`judge`] at each use, and nothing else decides by the marks of a person.
//!
//! The rule needs the rows of the person. Where nobody answers for them, links, notifications and
//! scheduled messages wait. Only webhooks and operating the cluster continue, and chat connections
//! until `authority_lease` ends.

mod changes;
mod issued_links;
mod sessions;
#[cfg(test)]
mod tests;

use folkmoot_ports::ClusterPort;
use folkmoot_replication::meta::creators::is_provider_paused;
use folkmoot_replication::meta::{has_token_ended, is_disabling, loss_of, role_record};
use folkmoot_wire::limits::ROLE_CLOCKS_DIFFER_MS;
use folkmoot_wire::proto::{MetaState, PersonValue, PushDevice, Row, SessionsValue, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, UserId};

pub use changes::{
    By, Change, change, complete_disablings, mark_disabled_roles, mark_if_disabled,
    mark_sessions_ended, mark_signed_out, return_after_loss, sign_out_at_home,
};
pub use issued_links::{IssuedLink, creator_may};
pub use sessions::{SessionClaim, admits_password, is_live};

/// Something that a person holds or has made. Times are in milliseconds since 1970; an unknown one
/// is 0, and so as old as any.
#[derive(Debug, Clone, Copy)]
pub enum Credential<'a> {
    /// Returns with its person: a password, a passkey, a webhook, or an application that acts as them.
    Standing,
    /// Its application decides whom it gives tokens, so a token outlasts a time of being disabled.
    ApplicationToken { issued_ms: u64 },
    /// A cookie, the token of an account, the key of a laptop, a device or the address of a file.
    /// Disabling, signing out and a new password remove the session, so no clocks need to agree.
    Session {
        user: UserId,
        claim: SessionClaim,
        sessions: &'a SessionsValue,
        state: &'a MetaState,
    },
    /// One of these without a session. `password_ms`: when the password last changed or ended.
    Dated { made_ms: u64, password_ms: u64 },
    /// A link, an invitation or a scheduled message. It outlasts the sessions of its creator.
    Made { made_ms: u64, could_make_now: bool },
    /// The token of a visitor, or the address of a file that it has got. It has no person.
    Visitor { ends_ms: u64 },
}

/// Why a credential is not valid.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum End {
    /// Its person is disabled, or their time has ended.
    Disabled,
    /// It is from before its person was disabled or signed out, or its session is over.
    Outlived,
    /// Its creator could not make it now.
    RightLost,
    /// Its session began at a provider that is paused. It is valid again after the adoption.
    Paused,
}

/// Why a paused provider signs nobody in, and what ends the pause.
pub const PROVIDER_PAUSED: &str = "this provider is paused, because the owner who added it has left. An owner, or an operator on a node's machine, can resume it with `folkmoot adopt --setting provider:NAME`";

impl From<End> for Fault {
    fn from(end: End) -> Self {
        match end {
            End::Disabled => Code::UserDisabled.into(),
            End::Outlived => Self::new(Code::TokenExpired, "the session has ended"),
            End::RightLost => Self::new(Code::Forbidden, "its maker no longer has the right"),
            // Clients answer this code by trying again, and keep what they have stored.
            End::Paused => Self::new(Code::Unavailable, PROVIDER_PAUSED),
        }
    }
}

/// Whether a credential of this person is valid at the time `now_ms`.
///
/// # Errors
/// Why it is not.
pub fn judge(credential: Credential<'_>, person: &PersonValue, now_ms: u64) -> Result<(), End> {
    if person.disabled || (1..=now_ms).contains(&person.until_ms) {
        return Err(End::Disabled);
    }
    let is_current = match credential {
        Credential::Standing => true,
        Credential::ApplicationToken { issued_ms } => issued_ms >= person.signed_out_ms,
        Credential::Session {
            user,
            claim,
            sessions,
            state,
        } => match sessions.sessions.iter().find(|held| held.id == claim.id) {
            Some(session) if !is_live((user, person), session, state, now_ms) => false,
            Some(session) if is_provider_paused(state, &session.provider) => {
                return Err(End::Paused);
            }
            Some(_) => true,
            // A row that began again no longer shows which sessions had ended.
            None => !claim.has_ended(sessions) && !is_lost(state, user),
        },
        Credential::Dated {
            made_ms,
            password_ms,
        } => {
            made_ms
                >= person
                    .disabled_ms
                    .max(person.signed_out_ms)
                    .max(password_ms)
        }
        Credential::Made {
            could_make_now: false,
            ..
        } => return Err(End::RightLost),
        Credential::Made { made_ms, .. } => made_ms >= person.disabled_ms,
        Credential::Visitor { ends_ms } => now_ms < ends_ms,
    };
    is_current.then_some(()).ok_or(End::Outlived)
}

/// Judges a sign-in by the marks on the person's role, which every node has.
///
/// # Errors
/// As [`judge`].
pub fn judge_by_role(
    state: &MetaState,
    user: UserId,
    (made_ms, session): (u64, Option<SessionClaim>),
) -> Result<(), End> {
    let Some(record) = role_record(state, &user.to_bytes()) else {
        return Ok(());
    };
    if session.is_some_and(|claim| record.ended_sessions.contains(&claim.id)) {
        return Err(End::Outlived);
    }
    let person = PersonValue {
        signed_out_ms: record.ended_ms,
        disabled: record.disabled || is_disabling(state, &record.user),
        ..PersonValue::default()
    };
    let password_ms = 0;
    judge(
        Credential::Dated {
            made_ms,
            password_ms,
        },
        &person,
        // The marks on a role have no end by time.
        made_ms,
    )
}

/// Whether a sign-in at `made_ms` is older than the person's role. The marks on the role may then miss
/// its end: they go when a role is removed.
#[must_use]
pub fn predates_role(state: &MetaState, user: UserId, made_ms: u64) -> bool {
    let record = role_record(state, &user.to_bytes());
    record.is_some_and(|record| made_ms.saturating_add(ROLE_CLOCKS_DIFFER_MS) < record.since_ms)
}

/// The person as far as this node knows. A copy of their row may be old or missing, and their home may
/// have missed the disabling. The meta state is on every node.
#[must_use]
pub fn with_mark(state: &MetaState, user: UserId, mut person: PersonValue) -> PersonValue {
    person.disabled |= awaits_admission(state, user, &person);
    if let Some(loss) = loss_of(state, user) {
        // Any of them may have been signed out, or disabled for a time.
        person.signed_out_ms = person.signed_out_ms.max(loss.lost_ms);
        person.disabled_ms = person.disabled_ms.max(loss.lost_ms);
    }
    let user = user.to_bytes();
    person.disabled |= role_record(state, &user).is_some_and(|record| record.disabled);
    person.disabled |= is_disabling(state, &user);
    person
}

/// Whether the rows of this person were lost with their home.
#[must_use]
pub fn is_lost(state: &MetaState, user: UserId) -> bool {
    loss_of(state, user).is_some()
}

/// Whether the home of this person was given up, and nobody has decided about their access since.
/// `person`: their row, without marks.
#[must_use]
pub fn awaits_admission(state: &MetaState, user: UserId, person: &PersonValue) -> bool {
    loss_of(state, user).is_some_and(|loss| !loss.admitted && person.disabled_ms < loss.lost_ms)
}

/// The person in this row. A new user has none yet.
#[must_use]
pub fn person_of(row: Option<Row>) -> PersonValue {
    match row.and_then(|row| row.value) {
        Some(row::Value::Person(person)) => person,
        _ => PersonValue::default(),
    }
}

/// The sessions in this row.
#[must_use]
pub fn sessions_of(row: Option<Row>) -> SessionsValue {
    match row.and_then(|row| row.value) {
        Some(row::Value::Sessions(sessions)) => sessions,
        _ => SessionsValue::default(),
    }
}

/// Whether a link or an invitation that `user` made at `made_ms` has outlasted what has happened to
/// its creator since. Only the home can say so: a copy may have missed the disabling.
pub(crate) async fn outlasts(
    cluster_port: &dyn ClusterPort,
    user: UserId,
    made_ms: u64,
    could_make_now: impl FnOnce(&PersonValue) -> bool,
) -> Result<bool, Fault> {
    let row = cluster_port.row_at_home(user.self_group(), RowKey::Person);
    let silent = |_| {
        let detail =
            "the home region of the person who has made this link does not answer: try again later";
        Fault::new(Code::Unavailable, detail)
    };
    let person = person_of(row.await.map_err(silent)?);
    let person = with_mark(cluster_port.placement().state(), user, person);
    let made = Credential::Made {
        made_ms,
        could_make_now: could_make_now(&person),
    };
    Ok(judge(made, &person, cluster_port.wall_ms()).is_ok())
}

/// Those of a user's devices that may get notifications.
///
/// # Errors
/// When no copy of the user's rows answers.
pub async fn notified_devices(
    cluster_port: &dyn ClusterPort,
    user: UserId,
    mut devices: Vec<PushDevice>,
) -> Result<Vec<PushDevice>, Fault> {
    if devices.is_empty() {
        return Ok(devices);
    }
    let own = user.self_group();
    let person = person_of(cluster_port.row(own, RowKey::Person).await?);
    let sessions = match devices.iter().any(|device| device.session != 0) {
        true => sessions_of(cluster_port.row(own, RowKey::Sessions).await?),
        false => SessionsValue::default(),
    };
    let (placement, now_ms) = (cluster_port.placement(), cluster_port.wall_ms());
    let person = with_mark(placement.state(), user, person);
    devices.retain(|device| {
        if let Some(creator) = &device.creator
            && has_token_ended(placement.state(), creator, now_ms)
        {
            return false;
        }
        let credential = match device.session {
            // Disabling and signing out remove such a device.
            0 => Credential::Standing,
            id => Credential::Session {
                user,
                claim: SessionClaim { id, seen: 0 },
                sessions: &sessions,
                state: placement.state(),
            },
        };
        judge(credential, &person, now_ms).is_ok()
    });
    Ok(devices)
}
