//! What a node serves to clients over HTTP.

use std::future::ready;
use std::net::SocketAddr;
use std::sync::Arc;

use axum::extract::ws::WebSocketUpgrade;
use axum::extract::{ConnectInfo, State};
use axum::http::{StatusCode, Version, header};
use axum::response::{IntoResponse, Response};
use axum::routing::{any, get};
use axum::{Extension, Json, Router};
use folkmoot_cluster::environment::{Random, SystemRandom};
use folkmoot_node_core::boot::Running;
use folkmoot_node_core::node::Node;
use folkmoot_steering::Steering;
use folkmoot_transport::{WsOptions, ws};
use folkmoot_wire::version;
use serde_json::json;

use super::{api, http_sessions, media};
use crate::app::{Pages, console_routes};

/// Maximum number of edges in a response.
const EDGES_MAX: usize = 100;

/// The routes for clients. To serve more, merge another router here.
pub fn routes(running: &Running, pages: Pages) -> Router {
    Router::new()
        .merge(sessions(running))
        .merge(http_sessions::routes(Arc::clone(&running.node)))
        .merge(media::routes(running))
        .merge(joining(running))
        .merge(console_routes(running.web_files.as_deref(), pages))
        .merge(api::routes(running))
}

/// Returns the routes through which nodes join with the `join_secret`; none if it is not set.
fn joining(running: &Running) -> Router {
    let folder = folkmoot_ops::Folder::new(running.data_folder());
    match running.join_secret.clone() {
        Some(secret) => secret.routes(Arc::clone(&running.node), folder),
        None => Router::new(),
    }
}

/// The WebSocket, the list of edges and the health checks.
fn sessions(running: &Running) -> Router {
    // All connections share these options, because each set of options counts its
    // connections.
    let options = WsOptions::default();
    let websocket = move |State(node): State<Arc<Node>>,
                          ConnectInfo(remote): ConnectInfo<SocketAddr>,
                          http: Version,
                          writer: Option<Extension<ws::DirectWriter>>,
                          upgrade: WebSocketUpgrade| {
        let writer = writer.filter(|_| http == Version::HTTP_11).map(|it| it.0);
        ready(websocket(node, remote, writer, upgrade, options.clone()))
    };
    let steering = Arc::clone(&running.steering);
    let edges = move |ConnectInfo(remote)| ready(edges(&steering, remote));
    Router::new()
        .route(version::WS_PATH, any(websocket))
        .route("/v1/edges", get(edges))
        .route("/livez", get(|| async { "ok" }))
        .route("/readyz", get(readiness))
        .with_state(Arc::clone(&running.node))
}

fn websocket(
    node: Arc<Node>,
    remote: SocketAddr,
    writer: Option<ws::DirectWriter>,
    upgrade: WebSocketUpgrade,
    options: WsOptions,
) -> Response {
    ws::configure(upgrade, &options).on_upgrade(move |socket| async move {
        let connection = ws::accept_direct(socket, writer, remote, &options);
        node.edge.serve(connection);
    })
}

/// Reports whether the node is ready, for load balancers and container engines. Only the admin API
/// gives the reasons.
async fn readiness(State(node): State<Arc<Node>>) -> impl IntoResponse {
    match node.unready().is_empty() {
        true => (StatusCode::OK, "ready"),
        false => (StatusCode::SERVICE_UNAVAILABLE, "not ready"),
    }
}

/// The edges for a client, the best one first. Web pages of every origin may read the list.
fn edges(steering: &Steering, client: SocketAddr) -> impl IntoResponse + use<> {
    let chosen = steering.choose(client.ip(), None, EDGES_MAX, SystemRandom.number());
    let edges: Vec<_> = chosen
        .iter()
        .map(|(edge, host, choice)| {
            json!({
                "node": edge.node.0,
                "region": host.region,
                "address": host.address(),
                "name": host.name,
                "port": host.port,
                "carriers": ["quic", "websocket", "webtransport", "http"],
                "round_trip_ms": choice.ms.map(f64::round),
                "chosen_by": choice.reason.name(),
            })
        })
        .collect();
    let any_origin = [
        (header::ACCESS_CONTROL_ALLOW_ORIGIN, "*"),
        (header::CACHE_CONTROL, "no-store"),
    ];
    (any_origin, Json(json!({ "edges": edges })))
}
