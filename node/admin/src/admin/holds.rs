//! Legal holds on groups and people. A hold stops deletion by retention and erasures, and keeps
//! recalled messages.

use axum::extract::{Path, Query};
use axum::{Extension, Json};
use folkmoot_api::zip_response;
use folkmoot_audit::{Notes, Way};
use folkmoot_cluster::Cluster;
use folkmoot_ops::api::groups::ExportReason;
use folkmoot_ops::api::retention::{AddedHold, EndedHold, Hold, HoldList, NewHold};
use folkmoot_ports::ReadPort;
use folkmoot_wire::limits::retention::{HOLD_GROUPS, HOLD_USERS};
use folkmoot_wire::proto::RetentionHold;
use folkmoot_wire::proto::change_retention::Change;
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::{Code, Fault, GroupId};

use super::contract::Download;
use super::groups;
use super::retention::{commit, current, fence};
use super::roles::find_only_person;
use super::state::{Admin, AdminState, Answer, Refusal};
use crate::access::Caller;

pub(super) async fn list(admin: AdminState) -> Json<HoldList> {
    let describe = |hold: &RetentionHold| {
        let groups = hold
            .groups
            .iter()
            .filter_map(|id| GroupId::from_slice(id).ok());
        Hold {
            hold: hold.name.clone(),
            groups: groups.map(|group| group.to_string()).collect(),
            users: hold.people().map(|user| user.to_string()).collect(),
            all_groups: hold.is_for_all(),
            since_ms: hold.since_ms,
        }
    };
    let holds = current(&admin.running.node.cluster).holds;
    let holds = holds.iter().map(describe).collect();
    Json(HoldList { holds })
}

pub(super) async fn add(
    admin: AdminState,
    Extension(notes): Extension<Notes>,
    Json(new): Json<NewHold>,
) -> Answer<AddedHold> {
    let cluster = &admin.running.node.cluster;
    let mut hold = resolve(&admin, &new).await?;
    let version = commit(cluster, Change::AddHold(hold.clone())).await?;
    // Log user ids, not names: the audit log must not keep the name of somebody who is erased
    // later.
    let people = hold.people().map(|user| user.to_string());
    notes.target(
        [new.name.clone()]
            .into_iter()
            .chain(people)
            .collect::<Vec<_>>()
            .join(" "),
    );
    let mut fenced = fence(cluster, Op::FenceRecalls, version).await;
    let incomplete = |fault: Fault| {
        let detail = format!(
            "the hold is stored, but may lack groups that its people have left: {fault}. Repeat the command, or hold all groups"
        );
        Fault::new(fault.code, detail)
    };
    let searched = cluster.cluster_port.add_left_groups(&mut hold).await;
    if !hold.left_groups.is_empty() {
        let version = commit(cluster, Change::AddHold(hold))
            .await
            .map_err(incomplete)?;
        let again = fence(cluster, Op::FenceRecalls, version).await;
        fenced = fenced.and(again);
    }
    match (fenced, searched) {
        (Err(fault), Err(_)) => {
            let detail = format!(
                "{fault}: until then, the hold may also lack groups that its people have left"
            );
            return Err(Fault::new(fault.code, detail).into());
        }
        (fenced, searched) => fenced.and(searched.map_err(incomplete))?,
    }
    Ok(Json(AddedHold {
        hold: new.name,
        keeps_recalled: true,
    }))
}

/// Builds a hold from a request: checks its groups, and looks up its people.
async fn resolve(admin: &Admin, new: &NewHold) -> Result<RetentionHold, Fault> {
    let cluster_port = &admin.running.node.cluster.cluster_port;
    let mut hold = RetentionHold {
        name: new.name.clone(),
        ..RetentionHold::default()
    };
    // Keep one group more than the limit, so that the meta shard refuses a list that is too long.
    for text in new.groups.iter().take(HOLD_GROUPS + 1) {
        let group = groups::parse(text)?;
        // Refuse a mistyped id, which would protect nothing. Ignore errors, because an unreachable
        // home must not prevent a hold.
        if matches!(cluster_port.head(group).await, Ok(None)) {
            return Err(Fault::new(
                Code::NotFound,
                format!("there is no group {group}"),
            ));
        }
        hold.groups.push(group.to_bytes());
    }
    if new.users.len() > HOLD_USERS {
        let detail = format!("a hold can have {HOLD_USERS} people");
        return Err(Fault::new(Code::TooLarge, detail));
    }
    for text in &new.users {
        hold.users
            .push(find_only_person(&admin.running, text).await?.to_bytes());
    }
    hold.users.sort();
    hold.users.dedup();
    Ok(hold)
}

fn find_hold(cluster: &Cluster, name: &str) -> Result<RetentionHold, Fault> {
    let hold = current(cluster)
        .holds
        .into_iter()
        .find(|hold| hold.name == name);
    hold.ok_or_else(|| {
        let detail = format!("there is no hold {name}: see `folkmoot hold ls`");
        Fault::new(Code::NotFound, detail)
    })
}

pub(super) async fn end(admin: AdminState, Path(name): Path<String>) -> Answer<EndedHold> {
    let cluster = &admin.running.node.cluster;
    commit(cluster, Change::EndHold(find_hold(cluster, &name)?.name)).await?;
    Ok(Json(EndedHold {
        hold: name,
        ended: true,
    }))
}

pub(super) async fn export(
    admin: AdminState,
    caller: Caller,
    Path(name): Path<String>,
    _: Query<ExportReason>,
) -> Result<Download, Refusal> {
    let hold = find_hold(&admin.running.node.cluster, &name)?;
    if caller.way != Way::Machine {
        let detail = "the export contains recalled messages and direct chats, which no role may read: run the command on the machine of a node";
        return Err(Fault::new(Code::Forbidden, detail).into());
    }
    let pack = admin.running.packs.export_hold(hold)?;
    Ok(Download(zip_response(&name, pack)))
}
