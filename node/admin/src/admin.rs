//! The admin API, which the commands and the console use. Its routes are in `table.rs`. They are below
//! `/v1` on the admin port, which is plain HTTP and by default on loopback, and below `/admin/v1` on
//! the clients' port. Each request passes the gate in `gate.rs`.

mod archive;
mod audit;
mod backup;
mod ca;
mod callers;
mod console;
mod console_host;
mod console_passkeys;
mod contract;
mod copies;
mod credentials;
mod data_copies;
mod device_login;
mod doctor;
mod erasure_status;
mod gate;
mod groups;
mod holders;
mod holds;
mod homes;
mod hooks;
mod jurisdictions;
mod keys;
mod login;
mod node_copies;
mod node_files;
mod nodes;
mod openapi;
mod outside_storage;
mod owner_link;
mod packs;
mod providers;
mod push_templates;
#[cfg(test)]
mod reference;
mod region_removal;
mod regions;
mod remote_metrics;
mod retention;
mod roles;
mod route;
mod schema;
mod search_index;
mod session;
mod settings;
mod shards;
mod shared_config;
mod state;
mod table;
mod ticket;
mod views;

use std::future::ready;
use std::net::SocketAddr;
use std::sync::{Arc, LazyLock};

use axum::middleware::from_fn_with_state;
use axum::routing::get;
use axum::{Json, Router};
use serde_json::Value;

use crate::access::Right;
use callers::Port;
use gate::Gate;
use route::Route;

pub use crate::words::size;
pub use outside_storage::check_new_place;
pub use session::development_link;
pub use state::{Admin, Refusal};

/// Serves the admin port on a non-blocking socket, until the task is aborted.
///
/// # Errors
/// If the socket is unusable.
pub fn serve(
    listener: std::net::TcpListener,
    admin: Arc<Admin>,
) -> anyhow::Result<tokio::task::JoinHandle<()>> {
    let listener = tokio::net::TcpListener::from_std(listener)?;
    let routes = operations(&admin, Port::Admin, "/v1").with_state(Arc::clone(&admin));
    let routes = crate::local_only::guarded(routes, &admin.running);
    let routes = routes.merge(monitoring().with_state(admin));
    let service = routes.into_make_service_with_connect_info::<SocketAddr>();
    Ok(tokio::spawn(async move {
        if let Err(error) = axum::serve(listener, service).await {
            tracing::error!(%error, "the admin API stopped: restart the node to use commands and metrics again");
        }
    }))
}

/// Adds the admin API and the metrics to the other routes of the clients' port, and restricts the
/// console to its configured address.
pub fn beside(clients: Router, admin: &Arc<Admin>) -> Router {
    let own = operations(admin, Port::Clients, "/admin/v1").merge(remote_metrics::routes());
    let all = clients.merge(own.with_state(Arc::clone(admin)));
    match &admin.console {
        console_host::ConsoleHost::Any => all,
        console => all.layer(from_fn_with_state(console.clone(), console_host::confine)),
    }
}

/// Returns the routes of the admin API below `prefix`, each behind its gate.
fn operations(admin: &Arc<Admin>, port: Port, prefix: &str) -> Router<Arc<Admin>> {
    static DOCUMENT: LazyLock<Value> = LazyLock::new(openapi::document);
    let describe = || ready(Json(DOCUMENT.clone()));
    let summary = "Describes the admin API";
    let mut routes = table::routes();
    routes.push(Route::read(
        "/openapi.json",
        Right::Public,
        summary,
        describe,
    ));
    let mut router = Router::new();
    for Route { rule, handler } in routes {
        let path = format!("{prefix}{}", rule.path);
        let (admin, rule) = (Arc::clone(admin), Arc::new(rule));
        let gate = from_fn_with_state(Gate { admin, port, rule }, gate::pass);
        router = router.route(&path, handler.route_layer(gate));
    }
    router
}

/// Returns the routes served at the `metrics` address. They change nothing and need no API key.
pub fn monitoring() -> Router<Arc<Admin>> {
    Router::new()
        .route("/livez", get(|| async { "ok" }))
        .route("/readyz", get(views::ready))
        .route("/metrics", get(views::metrics))
}
