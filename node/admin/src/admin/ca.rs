//! Shows and replaces the cluster's CA.

use axum::Json;
use folkmoot_ops::api::nodes::{CaChangeStep, CaState, RotateCa};
use folkmoot_replication::meta::ca_change::{awaited, unfinished};
use folkmoot_wire::proto::CaStep;
use folkmoot_wire::proto::meta_command::Op;
use folkmoot_wire::{Code, Fault, limits};
use tokio::time::timeout;

use super::state::{Admin, AdminState, Answer};

pub(super) async fn show(admin: AdminState) -> Answer<CaState> {
    Ok(Json(state_of(&admin)?))
}

/// Begins to replace the CA. The nodes complete the change without further requests.
pub(super) async fn rotate(admin: AdminState, Json(request): Json<RotateCa>) -> Answer<CaState> {
    check_all_answer(&admin)?;
    let cluster = &admin.running.node.cluster;
    let outcome = cluster
        .change_meta(Op::BeginCaChange(request.after))
        .await?;
    let known = cluster.view.wait_for_version(outcome.version);
    timeout(limits::RPC_DEADLINE, known)
        .await
        .map_err(|_| Fault::from(Code::Deadline))?;
    Ok(Json(state_of(&admin)?))
}

/// Before a change of the CA begins, checks that all nodes are reachable. Every member gets a new
/// certificate, even a stolen node as soon as somebody starts it.
fn check_all_answer(admin: &Admin) -> Result<(), Fault> {
    let cluster = &admin.running.node.cluster;
    let placement = cluster.view.placement();
    let silent = placement.nodes().filter(|(id, _)| !cluster.reaches(*id));
    let silent: Vec<String> = silent.map(|(id, _)| format!("node {id}")).collect();
    if silent.is_empty() || unfinished(placement.state()).is_some() {
        return Ok(());
    }
    let detail = format!(
        "no answer from {}, and all nodes must take part in a change of the CA. Start each, or remove it with `folkmoot node decommission`",
        silent.join(", ")
    );
    Err(Fault::new(Code::Invalid, detail))
}

fn state_of(admin: &Admin) -> Result<CaState, Fault> {
    let placement = admin.running.placement();
    let change = placement.state().ca_change.as_ref();
    let step = match change.map(|change| change.step()) {
        None | Some(CaStep::Done) => None,
        Some(CaStep::Make) => Some(CaChangeStep::Make),
        Some(CaStep::Trust) => Some(CaChangeStep::Trust),
        Some(CaStep::Show) => Some(CaChangeStep::Show),
        Some(CaStep::Forget) => Some(CaChangeStep::Forget),
    };
    let fingerprint = (admin.running.ca_fingerprint())
        .map_err(|error| Fault::new(Code::Internal, error.to_string()))?;
    Ok(CaState {
        fingerprint: fingerprint.to_string(),
        change: change.map_or(0, |change| change.number),
        step,
        waits_for: awaited(placement.state()),
    })
}
