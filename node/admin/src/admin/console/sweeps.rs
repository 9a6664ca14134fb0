//! Recalls the messages of a person, erases a person, and shows the progress of either.

use axum::Json;
use axum::extract::Path;
use folkmoot_actions::erasure::{self, Stage};
use folkmoot_ops::api::people::{
    NewErasure, NewSweep, PersonSweep, Sweep, SweepObstacle, SweepState,
};
use folkmoot_wire::proto::{SweepValue, SweepWait};
use folkmoot_wire::{Code, Fault, UserId};

use super::cases::close_swept_cases;
use super::lookup::Lookup;
use super::person_access::target;
use crate::access::Caller;
use crate::admin::state::{Admin, AdminState, Answer};

fn respond(user: UserId, sweep: Option<SweepValue>) -> Json<PersonSweep> {
    let sweep = sweep.map(|sweep| {
        let state = match erasure::stage(&sweep) {
            Stage::Done => SweepState::Done,
            Stage::Waiting => SweepState::Waiting,
            Stage::Running => SweepState::Running,
        };
        let progress = sweep.progress.unwrap_or_default();
        let waits_for = match progress.waits_for() {
            SweepWait::Nothing => None,
            SweepWait::Hold => Some(SweepObstacle::Hold),
            SweepWait::Packets => Some(SweepObstacle::RedPackets),
            SweepWait::Region => Some(SweepObstacle::Region),
        };
        Sweep {
            erases: sweep.erases,
            state,
            waits_for,
            detail: progress.detail,
            since_ms: if sweep.erases { 0 } else { sweep.since_ms },
            begun_ms: sweep.begun_ms,
            ended_ms: (sweep.ended_ms > 0).then_some(sweep.ended_ms),
            groups: progress.groups,
            groups_done: progress.groups_done,
            recalled: progress.recalled,
        }
    });
    Json(PersonSweep {
        id: user.to_string(),
        sweep,
    })
}

pub(in crate::admin) async fn show(
    admin: AdminState,
    Path(id): Path<String>,
) -> Answer<PersonSweep> {
    let user = Lookup::new(&admin).person(&id).await?;
    let port = &*admin.running.node.cluster.cluster_port;
    Ok(respond(user, erasure::progress(port, user).await?))
}

pub(in crate::admin) async fn begin(
    admin: AdminState,
    caller: Caller,
    Path(id): Path<String>,
    Json(NewSweep { seconds }): Json<NewSweep>,
) -> Answer<PersonSweep> {
    let user = target(&admin, &caller, &id).await?;
    let cluster = &admin.running.node.cluster;
    let back_ms = seconds.unwrap_or(u64::MAX).saturating_mul(1_000);
    let (port, since_ms) = (
        &*cluster.cluster_port,
        cluster.wall_ms().saturating_sub(back_ms),
    );
    erasure::begin_sweep(port, user, since_ms).await?;
    close_swept_cases(&admin, &caller, user, since_ms).await?;
    Ok(respond(user, erasure::progress(port, user).await?))
}

pub(in crate::admin) async fn erase(
    admin: AdminState,
    caller: Caller,
    Path(id): Path<String>,
    Json(_): Json<NewErasure>,
) -> Answer<PersonSweep> {
    begin_erasure(&admin, &caller, &id, false).await
}

/// Erases a person, but keeps their messages. This is no field of [`erase`], because an older node
/// would ignore the field and delete the messages.
pub(in crate::admin) async fn anonymize(
    admin: AdminState,
    caller: Caller,
    Path(id): Path<String>,
) -> Answer<PersonSweep> {
    begin_erasure(&admin, &caller, &id, true).await
}

async fn begin_erasure(
    admin: &Admin,
    caller: &Caller,
    id: &str,
    keeps_messages: bool,
) -> Answer<PersonSweep> {
    let user = target(admin, caller, id).await?;
    if caller.user == Some(user) {
        let detail = "you cannot erase yourself here: use \"Delete my account\" in the app";
        return Err(Fault::new(Code::Invalid, detail).into());
    }
    let port = &*admin.running.node.cluster.cluster_port;
    erasure::erase(port, user, caller.by(), keeps_messages).await?;
    Ok(respond(user, Some(erasure::just_begun(port, user).await)))
}
