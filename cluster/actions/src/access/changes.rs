//! Disables, enables and signs out a person, for the console, both APIs and imports.
//!
//! The person's home holds the authoritative state. The meta shard also marks their role, which
//! suspends the credentials that they have created, so that every node refuses the person even
//! while their home does not answer. The meta shard keeps a pending disabling until the home has
//! confirmed it.

use std::collections::BTreeSet;
use std::time::Duration;

use folkmoot_ports::ClusterPort;
use folkmoot_replication::meta::{check_mark, is_disabling, role_record};
use folkmoot_wire::proto::{
    Creator, MarkPerson, MarkSessions, MetaState, PersonValue, SetAccess, command, meta_command,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, UserId, limits};
use futures_util::stream::{self, StreamExt};
use tokio::time::timeout;

use super::{Credential, awaits_admission, is_lost, judge, person_of, with_mark};
use crate::rows::missing_as_none;

/// Maximum number of people whose homes are asked at the same time.
const AT_ONCE: usize = 32;
/// Timeout for the meta shard to confirm that sessions have ended.
const MARK_WAIT: Duration = Duration::from_secs(2);

/// A change of a person's access.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Change {
    Disable,
    Enable,
    /// Ends all sessions, and refuses the tokens issued until now.
    SignOut,
}

impl Change {
    /// Returns `Disable` if `disabled` is true, and otherwise `Enable`.
    #[must_use]
    pub fn to_disabled(disabled: bool) -> Self {
        match disabled {
            true => Self::Disable,
            false => Self::Enable,
        }
    }

    /// Returns whether the person is disabled after this change, or `None` if that stays as it is.
    fn new_state(self) -> Option<bool> {
        (self != Self::SignOut).then_some(self == Self::Disable)
    }
}

/// Who asks for a change.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum By {
    /// A command on the machine of a node. Only such a command may disable the last owner, because
    /// it can also make a new owner.
    Machine,
    /// A caller of the admin API. If the caller is a named person, they must still be an owner to
    /// change somebody who has a role.
    Admin(Option<UserId>),
    /// An application with its API key, or an import. It cannot enable a disabled person who has a
    /// role.
    Application,
}

/// Disables, enables or signs out a person. Repeating a call that has failed completes it. If the
/// error says that a disabling completes by itself, [`complete_disablings`] does that later.
///
/// # Errors
/// `invalid` for the last owner; `forbidden` if the person has a role that the caller may not touch;
/// `unavailable` when the home or the meta shard has not confirmed its part.
pub async fn change(
    cluster_port: &dyn ClusterPort,
    user: UserId,
    change: Change,
    by: By,
) -> Result<(), Fault> {
    let mark = mark_of(user, change, by);
    let placement = cluster_port.placement();
    check_mark(placement.state(), &mark)?;
    if change == Change::Enable {
        let is_marked = role_record(placement.state(), &mark.user).map(|held| held.disabled);
        if by == By::Application && is_marked.is_some() {
            let row = cluster_port.row_at_home(user.self_group(), RowKey::Person);
            let detail = "this person has a role: only an owner may enable them";
            return match with_mark(placement.state(), user, person_of(row.await?)).disabled {
                true => Err(Fault::new(Code::Forbidden, detail)),
                false => Ok(()),
            };
        }
        let is_undecided = is_lost(placement.state(), user) && {
            let row = cluster_port.row_at_home(user.self_group(), RowKey::Person);
            let person = person_of(missing_as_none(row.await)?);
            awaits_admission(placement.state(), user, &person)
        };
        if is_undecided || is_marked == Some(true) || is_disabling(placement.state(), &mark.user) {
            // The home may have missed the disabling, and then still has the person's sessions.
            change_at_home(cluster_port, user, Change::Disable).await?;
            confirm_disabling(cluster_port, user).await?;
        }
        change_at_home(cluster_port, user, change).await?;
        return set_mark(cluster_port, mark).await;
    }
    // Ask the meta shard first, because it may refuse. The mark and the change at the home each end
    // access on their own.
    let awaits_home = change == Change::Disable;
    let mark = MarkPerson {
        awaits_home,
        ..mark
    };
    let marked = set_mark(cluster_port, mark.clone()).await;
    if marked.as_ref().is_err_and(|fault| !fault.code.temporary()) {
        return marked;
    }
    match change_at_home(cluster_port, user, change).await {
        Ok(()) if awaits_home && marked.is_ok() => {
            // If this fails, `complete_disablings` settles the disabling later.
            let _ = confirm_disabling(cluster_port, user).await;
            Ok(())
        }
        Err(fault) if awaits_home && marked.is_ok() && fault.code.temporary() => {
            Err(defer_disabling(cluster_port, mark, fault).await)
        }
        at_home => at_home
            .and(marked)
            .map_err(|fault| explain_failed_sign_out(change, fault)),
    }
}

/// Rewords a temporary failure of a sign-out, to tell the caller that the person may still be
/// signed in. Returns other faults unchanged.
pub(super) fn explain_failed_sign_out(change: Change, fault: Fault) -> Fault {
    if change != Change::SignOut || !fault.code.temporary() {
        return fault;
    }
    let detail = format!(
        "this person may still be signed in, and the sign-out does not complete by itself; disabling them works during an outage of their home. Cause: {}",
        fault.detail
    );
    Fault { detail, ..fault }
}

/// Records in the meta shard a disabling that the person's home has missed, so that the home can
/// apply it later. Returns the error for the caller.
async fn defer_disabling(cluster_port: &dyn ClusterPort, mark: MarkPerson, missed: Fault) -> Fault {
    let user = mark.user.clone();
    let is_kept = || is_disabling(cluster_port.placement().state(), &user);
    if !is_kept() {
        let _ = propose_to_meta(cluster_port, meta_command::Op::MarkPerson(mark)).await;
    }
    if !is_kept() {
        return missed;
    }
    let detail = "the home region of this person does not answer. The other regions refuse the person from now on, and the disabling completes by itself when the region is back";
    Fault::new(missed.code, detail)
}

/// Tells the meta shard that the home has applied this person's disabling, if it is still pending
/// there.
async fn confirm_disabling(cluster_port: &dyn ClusterPort, user: UserId) -> Result<(), Fault> {
    let user = user.to_bytes();
    if !is_disabling(cluster_port.placement().state(), &user) {
        return Ok(());
    }
    propose_to_meta(cluster_port, meta_command::Op::SettleDisabling(user)).await
}

/// Applies the pending disablings at the homes that have missed them. Only the leader of the meta
/// shard calls this: with an outdated replica, another node could disable a person who has been
/// enabled since.
///
/// # Errors
/// When a home or the meta shard has not confirmed its part.
pub async fn complete_disablings(cluster_port: &dyn ClusterPort) -> Result<(), Fault> {
    let placement = cluster_port.placement();
    let mut all = Vec::new();
    for user in &placement.state().disabling {
        if let Ok(user) = UserId::from_slice(user) {
            all.push(complete_disabling(cluster_port, user));
        }
    }
    let all = stream::iter(all).buffer_unordered(AT_ONCE);
    all.collect::<Vec<_>>().await.into_iter().collect()
}

async fn complete_disabling(cluster_port: &dyn ClusterPort, user: UserId) -> Result<(), Fault> {
    let at_home = async {
        let row = cluster_port.row_at_home(user.self_group(), RowKey::Person);
        let has_missed = !person_of(row.await?).disabled;
        // Somebody may have enabled the person while the read waited for the home.
        if has_missed && is_disabling(cluster_port.placement().state(), &user.to_bytes()) {
            change_at_home(cluster_port, user, Change::Disable).await?;
        }
        Ok::<(), Fault>(())
    };
    match at_home.await {
        // `NotFound` also settles the disabling: its id was wrong, which nobody could tell while
        // the home did not answer.
        Err(fault) if fault.code != Code::NotFound => Err(fault),
        _ => confirm_disabling(cluster_port, user).await,
    }
}

/// Tells all nodes that these sessions have ended, if their person has a role. The mark matters
/// only during an outage of the home, so this waits only briefly for the meta shard.
///
/// # Errors
/// When the meta shard has not confirmed the mark in that time.
pub async fn mark_sessions_ended(
    cluster_port: &dyn ClusterPort,
    user: UserId,
    ids: &[u64],
) -> Result<(), Fault> {
    let user = user.to_bytes();
    if ids.is_empty() || role_record(cluster_port.placement().state(), &user).is_none() {
        return Ok(());
    }
    let ids = ids.iter().copied().take(limits::ACCOUNT_SESSIONS).collect();
    let mark = meta_command::Op::MarkSessions(MarkSessions { user, ids });
    let marked = timeout(MARK_WAIT, propose_to_meta(cluster_port, mark)).await;
    marked.unwrap_or_else(|_| Err(Code::Unavailable.into()))
}

/// Performs only the home's part of a [`Change::SignOut`], without the mark in the meta shard.
///
/// # Errors
/// When the home has not confirmed it.
pub async fn sign_out_at_home(cluster_port: &dyn ClusterPort, user: UserId) -> Result<(), Fault> {
    change_at_home(cluster_port, user, Change::SignOut).await
}

/// If this person's rows were lost with their home, recreates their self group, which a new account
/// needs.
///
/// # Errors
/// `user_disabled` until they are admitted; when their new home has not confirmed it.
pub async fn return_after_loss(
    cluster_port: &dyn ClusterPort,
    user: UserId,
    person: PersonValue,
) -> Result<(), Fault> {
    let placement = cluster_port.placement();
    if !is_lost(placement.state(), user) {
        return Ok(());
    }
    let person = with_mark(placement.state(), user, person);
    judge(Credential::Standing, &person, cluster_port.wall_ms())?;
    let set = command::Op::SetAccess(SetAccess {
        after_loss: true,
        ..SetAccess::default()
    });
    cluster_port.propose(user.self_group(), set).await.map(drop)
}

/// Tells all nodes that a person's sessions have ended by other means than [`change`], such as a
/// password link.
///
/// # Errors
/// When the person has a role, and the meta shard has not confirmed the change.
pub async fn mark_signed_out(cluster_port: &dyn ClusterPort, user: UserId) -> Result<(), Fault> {
    set_mark(cluster_port, mark_of(user, Change::SignOut, By::Machine)).await
}

/// Marks the roles of disabled people that lack the mark: an earlier release or a region that was cut
/// off has disabled them, or they got the role afterwards. The mark pauses the credentials that they
/// have created. Skips those whose home does not answer.
///
/// # Errors
/// When the meta shard has not confirmed a mark.
pub async fn mark_disabled_roles(cluster_port: &dyn ClusterPort) -> Result<(), Fault> {
    let placement = cluster_port.placement();
    let mut checks = Vec::new();
    for user in unmarked(placement.state()) {
        checks.push(mark_if_disabled(cluster_port, user));
    }
    let checks = stream::iter(checks).buffer_unordered(AT_ONCE);
    checks.collect::<Vec<_>>().await.into_iter().collect()
}

/// Returns the people who have a role that is not marked as disabled.
fn unmarked(state: &MetaState) -> BTreeSet<UserId> {
    let holders = state.roles.iter().filter(|held| !held.disabled);
    let users = holders.filter_map(|held| UserId::from_slice(&held.user).ok());
    users.collect()
}

/// Marks this person's role as disabled if their home says that they are disabled, as
/// [`mark_disabled_roles`] does for everybody.
///
/// # Errors
/// When the meta shard has not confirmed the mark.
pub async fn mark_if_disabled(cluster_port: &dyn ClusterPort, user: UserId) -> Result<(), Fault> {
    let row = cluster_port.row_at_home(user.self_group(), RowKey::Person);
    match row.await.is_ok_and(|row| person_of(row).disabled) {
        true => set_mark(cluster_port, mark_of(user, Change::Disable, By::Machine)).await,
        false => Ok(()),
    }
}

/// Builds the command that records `change` in the meta shard.
fn mark_of(user: UserId, change: Change, by: By) -> MarkPerson {
    MarkPerson {
        user: user.to_bytes(),
        disabled: change.new_state(),
        by: match by {
            By::Admin(Some(by)) => by.to_bytes(),
            _ => Default::default(),
        },
        keeps_owner: by != By::Machine,
        awaits_home: false,
    }
}

async fn change_at_home(
    cluster_port: &dyn ClusterPort,
    user: UserId,
    change: Change,
) -> Result<(), Fault> {
    let set = command::Op::SetAccess(SetAccess {
        disabled: change.new_state(),
        end_sessions: change == Change::SignOut,
        after_loss: is_lost(cluster_port.placement().state(), user),
        ..SetAccess::default()
    });
    match cluster_port.propose(user.self_group(), set).await {
        Err(fault) if fault.code.temporary() => {
            let placement = cluster_port.placement();
            let name = placement.region_name(user.region()).unwrap_or_default();
            let detail = format!("region {name} has not confirmed the change ({fault}): try again");
            Err(Fault { detail, ..fault })
        }
        outcome => outcome.map(drop),
    }
}

/// Proposes `mark` to the meta shard, unless no role or credential there names the person.
async fn set_mark(cluster_port: &dyn ClusterPort, mark: MarkPerson) -> Result<(), Fault> {
    if !is_named_in_meta_state(cluster_port.placement().state(), &mark.user) {
        return Ok(());
    }
    propose_to_meta(cluster_port, meta_command::Op::MarkPerson(mark)).await
}

/// Proposes a change of the marks to the meta shard, and waits until this node's meta state
/// includes it.
async fn propose_to_meta(
    cluster_port: &dyn ClusterPort,
    op: meta_command::Op,
) -> Result<(), Fault> {
    let marked = cluster_port.change_cluster(op);
    let outcome = marked.await.map_err(|fault| match fault.code.temporary() {
        true => {
            let detail = format!(
                "the meta shard has not confirmed the change of this person's role and keys ({fault}): try again"
            );
            Fault { detail, ..fault }
        }
        false => fault,
    })?;
    let copied = cluster_port.placement_newer_than(outcome.version.saturating_sub(1));
    // Ignore a timeout: the change is committed even if this node's replica lags.
    let _ = timeout(limits::RPC_DEADLINE, copied).await;
    Ok(())
}

/// Whether the meta state names this user in a role or a credential, so that a mark would change
/// something. For most people it does not, and their changes need no meta shard.
fn is_named_in_meta_state(state: &MetaState, user: &[u8]) -> bool {
    let is_creator = |by: &Option<Creator>| by.as_ref().is_some_and(|by| by.user[..] == *user);
    role_record(state, user).is_some()
        || state
            .api_keys
            .iter()
            .any(|key| key.user[..] == *user || is_creator(&key.by))
        || state.tokens.iter().any(|token| is_creator(&token.by))
        || state.owner_link.iter().any(|link| is_creator(&link.by))
}
