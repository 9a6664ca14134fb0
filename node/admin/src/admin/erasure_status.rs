//! Shows the progress of an erasure, and its certificate.

use axum::Json;
use axum::extract::Path;
use folkmoot_actions::erasure::progress;
use folkmoot_audit::export::Line;
use folkmoot_erasure::{Purged, Status};
use folkmoot_node_core::boot::Running;
use folkmoot_ops::api::people::{Erasure, ErasureCertificate, ErasureState, NodePurge};
use folkmoot_ports::LogRange;
use folkmoot_wire::proto::{SweepProgress, SweepWait};
use folkmoot_wire::{Code, Fault, GroupId, UserId};
use serde_json::Value;

use super::roles::resolve_person;
use super::state::{AdminState, Answer};

pub(super) async fn show(admin: AdminState, Path(person): Path<String>) -> Answer<Erasure> {
    let running = &admin.running;
    let user = resolve_person(running, &person).await?;
    let sweep = progress(&*running.node.cluster.cluster_port, user).await?;
    let Some(sweep) = sweep.filter(|sweep| sweep.erases) else {
        let detail = "nobody has erased this person. After an erasure, give the id: the name may belong to a new user";
        return Err(Fault::new(Code::TargetNotFound, detail).into());
    };
    let reached = sweep.progress.clone().unwrap_or_default();
    let (mut status, mut certified) = (Status::default(), None);
    let state = if sweep.ended_ms == 0 {
        match reached.waits_for() {
            SweepWait::Nothing => ErasureState::Sweeping,
            SweepWait::Hold => ErasureState::Held,
            SweepWait::Packets | SweepWait::Region => ErasureState::Waiting,
        }
    } else if sweep.certificate == 0 {
        status = running.erasures.status(user, &sweep).await;
        ErasureState::Purging
    } else {
        certified = Some(certificate(running, user, sweep.certificate).await?);
        ErasureState::Certified
    };
    let nodes = status.nodes.into_iter().map(|(node, purged)| {
        let Purged { purged_ms, detail } = purged;
        (node.to_string(), NodePurge { purged_ms, detail })
    });
    Ok(Json(Erasure {
        id: user.to_string(),
        state,
        detail: reason(&reached).to_owned(),
        groups: reached.groups,
        groups_done: reached.groups_done,
        nodes: nodes.collect(),
        backup_error: status.backup_error,
        certificate: certified,
    }))
}

/// Why an erasure waits.
fn reason(reached: &SweepProgress) -> &str {
    match reached.waits_for() {
        SweepWait::Packets => {
            "a red packet of this person has not ended. Its message stays until then"
        }
        SweepWait::Nothing | SweepWait::Hold | SweepWait::Region => reached.detail.as_str(),
    }
}

/// Reads an erasure certificate from entry `seq` of the audit log, and adds that entry's region,
/// time, seq and hash.
async fn certificate(
    running: &Running,
    user: UserId,
    seq: u64,
) -> Result<ErasureCertificate, Fault> {
    let record = GroupId::audit_log(user.region());
    let range = LogRange::entry(seq);
    let slice = running.audit.read(record, range).await?;
    let found = slice.entries.first().and_then(|sealed| {
        let line = Line::of(&running.identity.cluster, record, sealed)?;
        let entry: Value = serde_json::from_str(&line.entry).ok()?;
        let mut values = entry["new"].as_object()?.clone();
        for name in ["region", "time_ms"] {
            values.insert(name.to_owned(), entry[name].clone());
        }
        values.insert("seq".to_owned(), seq.into());
        values.insert("hash".to_owned(), line.hash.into());
        let certificate =
            serde_json::from_value::<ErasureCertificate>(Value::Object(values)).ok()?;
        (entry["target"] == user.to_string()).then_some(certificate)
    });
    let detail = "this node's copy of the audit log lacks the certificate: try again";
    found.ok_or_else(|| Fault::new(Code::Unavailable, detail))
}

#[cfg(test)]
mod tests;
