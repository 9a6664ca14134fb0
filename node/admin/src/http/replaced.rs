//! Refuses the users of a cluster that a restored one has replaced. It no longer learns who is
//! disabled, and its folder or bucket may have the restored cluster's new files.

use std::sync::Arc;

use axum::Router;
use axum::extract::{Request, State};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse, Response};
use folkmoot_node_core::node::{Node, REPLACED};
use folkmoot_wire::{Code, Fault};

use crate::app::accounts::Refused;

/// The beginnings of the paths that sign users in or serve them files. The console and the reading
/// routes of the HTTP API stay open, so that an operator can rescue the last messages.
const FOR_USERS: [&str; 3] = ["/v1/sign-in", "/v1/app/token", "/v1/media"];
/// The ends of those among these paths that the console's sign-in needs. They issue no token.
const FOR_THE_CONSOLE: [&str; 4] = ["/methods", "/challenge", "/start", "/callback"];

/// Puts the guard before all routes of a clients' port.
pub(super) fn guarded(routes: Router, node: &Arc<Node>) -> Router {
    routes.layer(from_fn_with_state(Arc::clone(node), refuse_users))
}

async fn refuse_users(State(node): State<Arc<Node>>, request: Request, next: Next) -> Response {
    let path = request.uri().path();
    if FOR_USERS.iter().any(|start| path.starts_with(start))
        && !FOR_THE_CONSOLE.iter().any(|end| path.ends_with(end))
    {
        // After a start, the node first has to find out whether it was replaced.
        node.edge.leased().await;
        if node.is_replaced() {
            return Refused::from(Fault::new(Code::Unavailable, REPLACED)).into_response();
        }
    }
    next.run(request).await
}
