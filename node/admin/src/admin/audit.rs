//! Lists and exports the audit log.

mod names;

use axum::Json;
use axum::extract::Query;
use folkmoot_audit::export::Line;
use folkmoot_audit::redact_webhook_path;
use folkmoot_ops::api::audit::{AuditExport, AuditExportQuery, AuditFilter, AuditPage};
use folkmoot_ports::LogRange;
use folkmoot_wire::proto::LogSlice;
use folkmoot_wire::{Code, Fault, GroupId, UserId};

use super::roles::{find_person, name_of};
use super::state::{AdminState, Answer};
use crate::access::{Caller, Right};

pub(super) async fn list(
    admin: AdminState,
    caller: Caller,
    Query(mut filter): Query<AuditFilter>,
) -> Answer<AuditPage> {
    let running = &admin.running;
    // An id needs no search, which could fail while a region is cut off.
    if !filter.person.is_empty() && filter.person.parse::<UserId>().is_err() {
        filter.person = find_person(running, &filter.person).await?.to_string();
    }
    if !caller.may(Right::ReadWholeAudit) {
        let (field, own) = match caller.user {
            Some(user) => (&mut filter.person, user.to_string()),
            None => (&mut filter.key, caller.key.clone().ok_or(Code::Internal)?),
        };
        if !field.is_empty() && *field != own {
            caller.require(Right::ReadWholeAudit)?;
        }
        *field = own;
    }
    let mut page = running.audit.search(&filter).await?;
    for action in &mut page.entries {
        redact_webhook_path(&mut action.entry);
    }
    page.names = names::of(running, &page.entries).await;
    // A page can be empty although older ones have entries of this person.
    if page.entries.is_empty()
        && let Ok(user) = filter.person.parse::<UserId>()
        && let Some(name) = name_of(running, user).await
    {
        page.names.insert(filter.person, name);
    }
    Ok(Json(page))
}

pub(super) async fn export(
    admin: AdminState,
    Query(query): Query<AuditExportQuery>,
) -> Answer<AuditExport> {
    let running = &admin.running;
    let placement = running.placement();
    let region = placement.region_id(&query.region);
    let record = GroupId::audit_log(region.ok_or(Code::UnknownRegion)?);
    let range = LogRange::between(query.after, 0);
    // A region that waits for its first nodes has no shard, and so no record.
    let slice = match running.node.cluster.view.home_of(&record) {
        Some(_) => running.audit.read(record, range).await?,
        None => LogSlice::default(),
    };
    let line = |sealed| Line::of(&running.identity.cluster, record, sealed);
    let lines: Option<Vec<Line>> = slice.entries.iter().map(line).collect();
    let lines = lines.ok_or_else(|| Fault::new(Code::Internal, "an entry does not decode"))?;
    Ok(Json(AuditExport {
        record: record.to_string(),
        lines,
        head: slice.head.map_or(0, |head| head.seq),
        waiting: running.audit.waiting(),
    }))
}
