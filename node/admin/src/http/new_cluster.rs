//! Responds with 503 to the users of a cluster that `start` has created in an empty folder. The
//! node may merely have started without its disk, and any other response would tell apps that their
//! sessions and groups are gone. A team's server does this until its operator confirms the new
//! cluster. A development cluster instead serves only its own machine.

use std::sync::Arc;

use axum::Router;
use axum::extract::{Request, State};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse, Response};
use folkmoot_wire::{Code, Fault};

use crate::admin::Admin;
use crate::app::accounts::Refused;
use crate::local_only;

/// The API paths that the page behind the owner link needs. They stay open while the cluster awaits
/// its first owner.
const FOR_THE_FIRST_OWNER: [&str; 4] = [
    "/v1/app",
    "/v1/sign-in/methods",
    "/v1/sign-in/owner",
    "/v1/sign-in/owner/check",
];

/// Puts the guard that this cluster needs, if any, before all routes of a clients' port.
pub(super) fn guarded(routes: Router, admin: &Arc<Admin>) -> Router {
    match admin.running.awaits_owner() {
        true => routes.layer(from_fn_with_state(Arc::clone(admin), wait_for_owner)),
        false => local_only::guarded(routes, &admin.running),
    }
}

/// Whether a path is refused until the operator confirms the new cluster. The static files of the
/// pages are always served.
fn needs_confirmation(path: &str) -> bool {
    let is_api = path.starts_with("/v1/") || path.starts_with("/admin/") || path == "/readyz";
    is_api && !FOR_THE_FIRST_OWNER.contains(&path)
}

async fn wait_for_owner(State(admin): State<Arc<Admin>>, request: Request, next: Next) -> Response {
    if !admin.running.awaits_owner() {
        return next.run(request).await;
    }
    if needs_confirmation(request.uri().path()) {
        let detail = "this server has started without data, and waits for its operator";
        return Refused::from(Fault::new(Code::Unavailable, detail)).into_response();
    }
    let response = next.run(request).await;
    // Call this for its side effect: if this request has created the first owner, the node must
    // notice at once, because that owner may connect over QUIC next.
    let _ = admin.running.awaits_owner();
    response
}
