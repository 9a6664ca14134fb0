//! The one rule that says whether a credential is valid. Everything that accepts a credential calls
//! [`judge`] at each use. No other code decides access from a person's marks, such as being
//! disabled or signed out.
//!
//! The rule needs the rows of the person. While no node answers for those rows, links,
//! notifications and scheduled messages wait. Only webhooks and operating the cluster continue, and
//! chat connections until `authority_lease` ends.

mod changes;
mod issued_links;
mod sessions;
#[cfg(test)]
mod tests;

use folkmoot_ports::ClusterPort;
use folkmoot_replication::meta::creators::is_provider_paused;
use folkmoot_replication::meta::{has_token_ended, is_disabling, loss_of, role_record};
use folkmoot_wire::limits::ROLE_CLOCKS_DIFFER_MS;
use folkmoot_wire::proto::{MetaState, PersonValue, PushDevice, Row, SessionsValue};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, UserId};

pub use changes::{
    By, Change, change, complete_disablings, mark_disabled_roles, mark_if_disabled,
    mark_sessions_ended, mark_signed_out, return_after_loss, sign_out_at_home,
};
pub use issued_links::{IssuedLink, creator_may};
pub use sessions::{SessionClaim, admits_password, is_live};

/// Something that a person holds or has made, and that gives access. Times are in milliseconds
/// since 1970. An unknown time is 0, and so counts as the oldest possible.
#[derive(Debug, Clone, Copy)]
pub enum Credential<'a> {
    /// A credential that is valid whenever its person is enabled: a password, a passkey, a webhook,
    /// or an application that acts as them.
    Standing,
    /// A token that an application has signed. The application decides who gets tokens, so a token
    /// is valid again once its person is enabled again.
    ApplicationToken { issued_ms: u64 },
    /// A credential that belongs to a session: a cookie, the token of an account, the key of a
    /// laptop, a device or the address of a file. Disabling, signing out and a new password remove
    /// the session, so no clocks need to agree.
    Session {
        user: UserId,
        claim: SessionClaim,
        sessions: &'a SessionsValue,
        state: &'a MetaState,
    },
    /// A credential of the kinds under `Session`, but without a session, and therefore judged by
    /// when it was made. `password_ms` is when the password last changed or ended.
    Dated { made_ms: u64, password_ms: u64 },
    /// A link, an invitation or a scheduled message. It outlasts the sessions of its creator.
    /// `could_make_now` says whether the creator still has the right to make it.
    Made { made_ms: u64, could_make_now: bool },
    /// The token of a visitor, or the address of a file that a visitor has got. It belongs to no
    /// person.
    Visitor { ends_ms: u64 },
}

/// Why a credential is not valid.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum End {
    /// The person is disabled, or their access has expired.
    Disabled,
    /// The credential is from before its person was disabled or signed out, or its session has
    /// ended.
    Outlived,
    /// The creator of the credential no longer has the right to make it.
    RightLost,
    /// The credential's session began at a provider that is paused. It is valid again once somebody
    /// resumes that provider (see [`PROVIDER_PAUSED`]).
    Paused,
}

/// Why a paused provider signs nobody in, and what ends the pause.
pub const PROVIDER_PAUSED: &str = "this provider is paused, because the owner who added it has left, or because a restore has undone its removal. An owner, or an operator on a node's machine, can resume it with `folkmoot adopt --setting provider:NAME`";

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

/// Checks that a credential of this person is valid at the time `now_ms`.
///
/// # Errors
/// The reason why the credential is not valid.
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
            // After the person's rows were lost, the new row does not show which sessions had
            // ended.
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
    is_current.ok_or(End::Outlived)
}

/// Checks a sign-in at `made_ms` against the disablings, sign-outs and ended sessions that the meta
/// state records with the person's role. Every node has these. A person without a role passes.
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
        // The marks on a role do not expire, so any time will do as `now_ms`.
        made_ms,
    )
}

/// Whether a sign-in at `made_ms` is older than the person's role. If so, the marks on the role
/// (its records of disablings and sign-outs) may not show that the sign-in has ended, because these
/// marks are deleted when a role is removed.
#[must_use]
pub fn predates_role(state: &MetaState, user: UserId, made_ms: u64) -> bool {
    let record = role_record(state, &user.to_bytes());
    record.is_some_and(|record| made_ms.saturating_add(ROLE_CLOCKS_DIFFER_MS) < record.since_ms)
}

/// Returns `person` with the marks from the meta state applied, such as a disabling. Every node has
/// the meta state, whereas a replica of the person's row may be old or missing, and their home may
/// have missed the disabling.
#[must_use]
pub fn with_mark(state: &MetaState, user: UserId, mut person: PersonValue) -> PersonValue {
    person.disabled |= awaits_admission(state, user, &person);
    if let Some(loss) = loss_of(state, user) {
        // Any person of a lost home may have been signed out, or disabled for a time, before the
        // loss.
        person.signed_out_ms = person.signed_out_ms.max(loss.lost_ms);
        person.disabled_ms = person.disabled_ms.max(loss.lost_ms);
    }
    let user = user.to_bytes();
    person.disabled |= role_record(state, &user).is_some_and(|record| record.disabled);
    person.disabled |= is_disabling(state, &user);
    person
}

/// Whether this change would leave the user's access as it is. `person` is their row as stored.
#[must_use]
pub fn is_in_effect(state: &MetaState, user: UserId, person: &PersonValue, change: Change) -> bool {
    match change {
        Change::Disable => person.disabled,
        Change::Enable => !with_mark(state, user, person.clone()).disabled,
        Change::SignOut => false,
    }
}

/// Whether the rows of this person were lost with their home.
#[must_use]
pub fn is_lost(state: &MetaState, user: UserId) -> bool {
    loss_of(state, user).is_some()
}

/// Whether this person's rows were lost with their home, and nobody has decided about their access
/// since. `person` must be their row as stored, before [`with_mark`].
#[must_use]
pub fn awaits_admission(state: &MetaState, user: UserId, person: &PersonValue) -> bool {
    loss_of(state, user).is_some_and(|loss| !loss.admitted && person.disabled_ms < loss.lost_ms)
}

/// Returns the person in this row, or the default for a new user, who has no row yet.
#[must_use]
pub fn person_of(row: Option<Row>) -> PersonValue {
    row.and_then(Row::content).unwrap_or_default()
}

/// The sessions in this row.
#[must_use]
pub fn sessions_of(row: Option<Row>) -> SessionsValue {
    row.and_then(Row::content).unwrap_or_default()
}

/// Whether a link or an invitation that `user` made at `made_ms` is still valid, given what has
/// happened to its creator since. This asks the creator's home, because a replica may have missed a
/// disabling.
pub(crate) async fn is_link_valid(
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

/// Returns those of a user's `devices` that may get notifications.
///
/// # Errors
/// When no replica of the user's rows answers.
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
            // A device without a session needs no further check, because disabling and signing out
            // remove it.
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
