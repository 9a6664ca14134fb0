//! Begins the sweep (the recall of all their messages) or the erasure of a person, for the console,
//! both APIs and the app. The leader of the person's self group does the rest.

use std::time::Duration;

use folkmoot_ports::ClusterPort;
use folkmoot_replication::meta::{check_mark, group_lists, role_record};
use folkmoot_wire::limits::erasure::TRACE_ROWS;
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{BeginSweep, EraseUser, MarkPerson, Row, SweepValue, SweepWait};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, UserId};
use tokio::time::timeout;

use crate::access::{self, By, Change, person_of};

/// Timeout for checking whether a cached user has been erased.
const CACHE_CHECK: Duration = Duration::from_millis(500);

/// Begins to recall what a person has sent since this time, in milliseconds since 1970. It does not
/// disable them.
///
/// # Errors
/// `not_found` for an unknown user; when their home has not confirmed it.
pub async fn begin_sweep(port: &dyn ClusterPort, user: UserId, since_ms: u64) -> Result<(), Fault> {
    let begin = Op::BeginSweep(BeginSweep { since_ms });
    port.propose(user.self_group(), begin).await.map(drop)
}

/// The command that begins an erasure. With `keeps_messages`, the person's messages stay without
/// their name.
#[must_use]
pub fn command(keeps_messages: bool) -> Op {
    match keeps_messages {
        true => Op::EraseUserKeepingMessages(EraseUser::default()),
        false => Op::EraseUser(EraseUser::default()),
    }
}

/// Disables a person for ever, and begins their erasure. A repetition changes nothing, except that
/// one without `keeps_messages` removes the messages that an earlier erasure has kept.
///
/// # Errors
/// `invalid` for the last owner; `forbidden` if an application names a person with a role; otherwise as
/// [`begin_sweep`].
pub async fn erase(
    port: &dyn ClusterPort,
    user: UserId,
    by: By,
    keeps_messages: bool,
) -> Result<(), Fault> {
    if role_record(port.placement().state(), &user.to_bytes()).is_some() {
        disable_role(port, user, by).await?;
    }
    match port
        .propose(user.self_group(), command(keeps_messages))
        .await
    {
        Err(fault) if fault.code.temporary() => {
            let detail = format!(
                "the home region of this person has not confirmed the erasure ({fault}): try again"
            );
            Err(Fault { detail, ..fault })
        }
        outcome => outcome.map(drop),
    }
}

/// Disables a person who has a role. This goes through the meta shard, because only that shard can
/// keep the last two owners from being erased at the same time.
async fn disable_role(port: &dyn ClusterPort, user: UserId, by: By) -> Result<(), Fault> {
    let by = match by {
        By::Application => {
            let detail = "this person has a role: only an owner may erase them";
            return Err(Fault::new(Code::Forbidden, detail));
        }
        By::Machine => By::Admin(None),
        By::Admin(_) => by,
    };
    // These checks come first, because a person who is only disabled cannot try again.
    check_not_last_owner(port, user)?;
    port.confirmed_head(user.self_group()).await?;
    access::change(port, user, Change::Disable, by).await
}

/// Checks that this person is not the last owner of the cluster, and so may be disabled.
///
/// # Errors
/// `invalid` for the last owner.
pub fn check_not_last_owner(port: &dyn ClusterPort, user: UserId) -> Result<(), Fault> {
    let mark = MarkPerson {
        user: user.to_bytes(),
        disabled: Some(true),
        keeps_owner: true,
        ..MarkPerson::default()
    };
    check_mark(port.placement().state(), &mark)
}

/// Whether the self group of a person lists all groups that hold data of theirs. False while an
/// upgrade is still completing these lists, and if the self group has too many rows to list further
/// groups.
///
/// # Errors
/// When neither their home nor a replica answers.
pub async fn names_all_groups(port: &dyn ClusterPort, user: UserId) -> Result<bool, Fault> {
    let head = port.head(user.self_group()).await?.unwrap_or_default();
    Ok(head.rows_count < TRACE_ROWS && group_lists::are_complete(port.placement().state()))
}

/// Reads the state of the latest sweep of a person. `None`: no sweep has ever begun.
///
/// # Errors
/// When their home does not answer.
pub async fn progress(port: &dyn ClusterPort, user: UserId) -> Result<Option<SweepValue>, Fault> {
    let row = port.row_at_home(user.self_group(), RowKey::Sweep).await?;
    Ok(row.and_then(Row::content))
}

/// Returns the state of the erasure that [`erase`] has just confirmed. Never fails, because the
/// caller must return the person's id: the name by which it found the person may already be erased.
pub async fn just_begun(port: &dyn ClusterPort, user: UserId) -> SweepValue {
    match progress(port, user).await {
        Ok(Some(sweep)) if sweep.erases => sweep,
        _ => SweepValue {
            erases: true,
            begun_ms: port.wall_ms(),
            ..SweepValue::default()
        },
    }
}

/// The progress of a sweep, as the APIs report it.
#[derive(Debug, Clone, Copy)]
pub enum Stage {
    Running,
    /// The sweep is blocked. Its `progress.waits_for` says by what.
    Waiting,
    Done,
}

/// Derives from the stored state of a sweep the stage that the APIs report.
#[must_use]
pub fn stage(sweep: &SweepValue) -> Stage {
    match &sweep.progress {
        _ if sweep.ended_ms > 0 => Stage::Done,
        Some(progress) if progress.waits_for() != SweepWait::Nothing => Stage::Waiting,
        _ => Stage::Running,
    }
}

/// Whether the erasure of a person has begun.
///
/// # Errors
/// When neither their home nor a replica answers.
pub async fn is_erased(port: &dyn ClusterPort, user: UserId) -> Result<bool, Fault> {
    Ok(person_of(port.row(user.self_group(), RowKey::Person).await?).erased_ms > 0)
}

/// Whether a cache must drop the id of this user, because the user is erased. False if no answer
/// comes in time: caches must keep working during outages, and an id alone gives no access.
pub async fn is_outdated(port: &dyn ClusterPort, cached: UserId) -> bool {
    check_cached(port, cached).await == Some(true)
}

/// Whether a cached user is erased. `None`: no answer has come in time.
pub async fn check_cached(port: &dyn ClusterPort, cached: UserId) -> Option<bool> {
    timeout(CACHE_CHECK, is_erased(port, cached))
        .await
        .ok()?
        .ok()
}
