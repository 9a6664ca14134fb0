//! Exports groups and people, and imports packs.

use axum::Json;
use axum::body::Body;
use axum::extract::{Extension, Path, Query};
use axum::http::{HeaderMap, header};
use folkmoot_api::zip_response;
use folkmoot_audit::{Notes, Way};
use folkmoot_ops::api::groups::{ExportReason, PersonExportQuery};
use folkmoot_packs::{ImportStatus, PersonOptions, Report};
use folkmoot_ports::media::FileBytes;
use folkmoot_wire::{Code, Fault};
use futures_util::{StreamExt, TryStreamExt};

use super::contract::Download;
use super::groups::{check_may_read, parse};
use super::roles::find_person;
use super::state::{Admin, AdminState, Answer, Refusal};
use crate::access::Caller;

/// Maximum number of groups that the audit log entry of an import names.
const NAMED_GROUPS: usize = 15;

fn invalid(error: impl ToString) -> Fault {
    Fault::new(Code::Invalid, error.to_string())
}

pub(super) async fn export_group(
    admin: AdminState,
    caller: Caller,
    Path(group): Path<String>,
    Query(query): Query<ExportReason>,
) -> Result<Download, Refusal> {
    let group = parse(&group)?;
    check_may_read(&caller, group, &query.reason)?;
    let pack = admin.running.packs.export_group(group).await?;
    Ok(Download(zip_response(&group.to_string(), pack)))
}

pub(super) async fn export_person(
    admin: AdminState,
    caller: Caller,
    Extension(notes): Extension<Notes>,
    Path(name): Path<String>,
    Query(query): Query<PersonExportQuery>,
) -> Result<Download, Refusal> {
    let user = find_person(&admin.running, &name).await?;
    notes.target(user.to_string());
    if caller.way != Way::Machine {
        let detail = "the export contains direct chats, which no role may read: run the command on the machine of a node";
        return Err(Fault::new(Code::Forbidden, detail).into());
    }
    let options = PersonOptions {
        conversations: query.conversations,
    };
    let zip = admin.running.packs.export_person(user, options)?;
    Ok(Download(zip_response(&user.to_string(), zip)))
}

pub(super) async fn status(admin: AdminState) -> Json<ImportStatus> {
    Json(admin.running.packs.import_status())
}

pub(super) async fn try_people(
    admin: AdminState,
    headers: HeaderMap,
    body: Body,
) -> Answer<Report> {
    let pack = pack(&admin, &headers, body)?;
    let report = admin.running.packs.import(pack, true).await?;
    Ok(Json(report))
}

pub(super) async fn import(
    admin: AdminState,
    Extension(notes): Extension<Notes>,
    headers: HeaderMap,
    body: Body,
) -> Answer<Report> {
    let pack = pack(&admin, &headers, body)?;
    let report = admin.running.packs.import(pack, false).await?;
    let groups = report.groups.iter().take(NAMED_GROUPS);
    let ids: Vec<&str> = groups.map(|group| group.id.as_str()).collect();
    notes.target(match report.groups.len() - ids.len() {
        0 => ids.join(" "),
        more => format!("{} and {more} more", ids.join(" ")),
    });
    Ok(Json(report))
}

/// Returns the request body as a stream. Fails if the data folder has no room for it above the
/// disk's reserve.
fn pack(admin: &Admin, headers: &HeaderMap, body: Body) -> Result<FileBytes, Fault> {
    let size = headers
        .get(header::CONTENT_LENGTH)
        .and_then(|size| size.to_str().ok());
    let size = size.and_then(|size| size.parse::<u64>().ok());
    let size = size.ok_or_else(|| invalid("Content-Length: a pack needs it"))?;
    let disk = &admin.running.disk;
    if let Some((_, free)) = disk.size_and_free()
        && size > free.saturating_sub(disk.reserve)
    {
        let detail = format!(
            "the node is short of disk space for a pack of {} MB",
            size / 1_000_000
        );
        return Err(Fault::new(Code::Busy, detail));
    }
    Ok(body.into_data_stream().map_err(invalid).boxed())
}
