//! Lets users download their own data.

use std::net::SocketAddr;
use std::sync::Arc;

use axum::Router;
use axum::extract::{ConnectInfo, Extension, State};
use axum::http::{HeaderMap, header};
use axum::response::Response;
use axum::routing::get;
use folkmoot_api::zip_response;
use folkmoot_audit::{AuditLog, Entry};
use folkmoot_media::Refusal;
use folkmoot_node_core::boot::Running;
use folkmoot_outgoing::Networks;
use folkmoot_packs::Packs;
use folkmoot_wire::{Code, Fault, UserId};

use crate::app::accounts::behind_proxies;

struct Exports {
    packs: Arc<Packs>,
    audit: Arc<AuditLog>,
    proxies: Networks,
}

/// Returns the route for the export. A layer around it must add the caller's `UserId` as a request
/// extension.
pub(super) fn routes(running: &Running) -> Router {
    let exports = Arc::new(Exports {
        packs: Arc::clone(&running.packs),
        audit: Arc::clone(&running.audit),
        proxies: running.proxies.clone(),
    });
    Router::new()
        .route("/export", get(export))
        .with_state(exports)
}

async fn export(
    State(exports): State<Arc<Exports>>,
    Extension(user): Extension<UserId>,
    ConnectInfo(peer): ConnectInfo<SocketAddr>,
    headers: HeaderMap,
) -> Result<Response, Refusal> {
    // Require a token: the key in a file's URL leaks easily, and must give access to nothing but
    // files.
    if !headers.contains_key(header::AUTHORIZATION) {
        return Err(Fault::from(Code::TokenMissing).into());
    }
    let zip = exports.packs.export_own(user)?;
    let entry = Entry::by_person(user, "person.export").target(user.to_string());
    let address = behind_proxies(&exports.proxies, peer.ip(), &headers);
    exports.audit.record(entry.from(address)).await?;
    Ok(zip_response("my-data", zip))
}
