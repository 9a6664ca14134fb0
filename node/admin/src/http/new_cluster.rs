//! Answers 503 to the users of a cluster that `start` has created in an empty folder. The node may only
//! have started without its disk, and any other answer would tell apps that their sessions and groups
//! are gone. A team's server waits for its operator; a development cluster serves only its own machine.

use std::sync::Arc;

use axum::Router;
use axum::extract::{Request, State};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse, Response};
use folkmoot_wire::{Code, Fault};

use crate::admin::Admin;
use crate::app::accounts::Refused;
use crate::local_only;

/// What the page behind the owner's link calls.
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

/// Whether a path is closed until the confirmation. The files of the pages are not.
fn waits(path: &str) -> bool {
    let is_api = path.starts_with("/v1/") || path.starts_with("/admin/") || path == "/readyz";
    is_api && !FOR_THE_FIRST_OWNER.contains(&path)
}

async fn wait_for_owner(State(admin): State<Arc<Admin>>, request: Request, next: Next) -> Response {
    if !admin.running.awaits_owner() {
        return next.run(request).await;
    }
    if waits(request.uri().path()) {
        let detail = "this server has started without data, and waits for its operator";
        return Refused::from(Fault::new(Code::Unavailable, detail)).into_response();
    }
    let response = next.run(request).await;
    // Notices at once if this request has made the first owner, who may connect over QUIC next.
    let _ = admin.running.awaits_owner();
    response
}
