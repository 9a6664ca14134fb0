//! The admin API, which the command line uses. It is plain HTTP, by default on loopback. Without
//! `admin_login`, every client that can reach it can control the cluster.

mod copies;
mod groups;
mod holders;
mod homes;
mod hooks;
mod keys;
mod login;
mod nodes;
mod regions;
mod shards;
mod state;
mod views;

use std::net::Ipv4Addr;
use std::sync::Arc;

use axum::Router;
use axum::extract::Request;
use axum::http::{HeaderMap, header};
use axum::middleware::{self, Next};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use folkmoot_wire::{Code, Fault};

pub use login::Login;
pub use state::{Admin, Refusal};

/// Serves the admin API on a non-blocking socket, until the task is aborted.
///
/// # Errors
/// If the socket is unusable.
pub fn serve(
    listener: std::net::TcpListener,
    admin: Arc<Admin>,
    login: Option<Login>,
) -> anyhow::Result<tokio::task::JoinHandle<()>> {
    let listener = tokio::net::TcpListener::from_std(listener)?;
    let mut operations = operations();
    if let Some(login) = login {
        let check = middleware::from_fn_with_state(Arc::new(login), login::check);
        operations = operations.route_layer(check);
    }
    let operations = operations.route_layer(middleware::from_fn(guard));
    let app = operations.merge(monitoring()).with_state(admin);
    Ok(tokio::spawn(async move {
        if let Err(error) = axum::serve(listener, app).await {
            tracing::error!(%error, "the admin API stopped: restart the node to use commands and metrics again");
        }
    }))
}

fn operations() -> Router<Arc<Admin>> {
    Router::new()
        .route("/v1/status", get(views::status))
        .route("/v1/nodes", get(nodes::list))
        .route("/v1/nodes/{node}/drain", post(nodes::drain))
        .route("/v1/nodes/{node}/remove", post(nodes::remove))
        .route("/v1/regions", get(regions::list))
        .route("/v1/regions/{region}/goal", post(regions::set_goal))
        .route("/v1/shards", get(shards::list))
        .route("/v1/shards/{shard}", get(holders::show))
        .route("/v1/shards/{shard}/split", post(shards::split_shard))
        .route("/v1/groups", get(groups::list).post(groups::create))
        .route("/v1/groups/{group}", get(groups::show))
        .route("/v1/groups/{group}/log", get(groups::log))
        .route(
            "/v1/groups/{group}/home",
            get(homes::show).post(homes::rehome),
        )
        .route("/v1/hooks", get(hooks::list).post(hooks::add))
        .route("/v1/hooks/{hook}/remove", post(hooks::remove))
        .route("/v1/keys", get(keys::list).post(keys::create))
        .route("/v1/keys/revoke", post(keys::revoke))
        .route("/v1/tokens", post(views::join_token))
        .route("/v1/client-token", post(views::client_token))
}

/// The routes of the address `metrics`, which change nothing and need no key.
pub fn monitoring() -> Router<Arc<Admin>> {
    Router::new()
        .route("/livez", get(|| async { "ok" }))
        .route("/readyz", get(views::ready))
        .route("/metrics", get(views::metrics))
}

/// Refuses requests of web pages that a browser on this machine shows. The browser adds an origin
/// to such a request, or the page uses a host name that resolves to this machine. The command line
/// does neither.
async fn guard(request: Request, next: Next) -> Response {
    if is_from_a_page(request.headers()) {
        let fault = Fault::new(
            Code::Forbidden,
            "the admin API does not accept requests from web pages: use an IP address and no Origin header",
        );
        return Refusal::from(fault).into_response();
    }
    next.run(request).await
}

fn is_from_a_page(headers: &HeaderMap) -> bool {
    let host = headers
        .get(header::HOST)
        .and_then(|host| host.to_str().ok());
    let host = host.unwrap_or_default();
    let name = host.rsplit_once(':').map_or(host, |(name, _)| name);
    let foreign = name.contains('.') && name.parse::<Ipv4Addr>().is_err();
    foreign || headers.contains_key(header::ORIGIN)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn requests_of_web_pages_are_refused() {
        let headers = |named: &[(header::HeaderName, &str)]| {
            let named = named.iter().cloned();
            let named = named.map(|(name, text)| (name, text.parse().expect("a value")));
            HeaderMap::from_iter(named)
        };
        for host in ["127.0.0.1:7445", "[::1]:7445", "localhost:7445", "node", ""] {
            assert!(!is_from_a_page(&headers(&[(header::HOST, host)])), "{host}");
        }
        assert!(is_from_a_page(&headers(&[(
            header::HOST,
            "evil.example:7445"
        )])));
        let asks = [
            (header::HOST, "127.0.0.1:7445"),
            (header::ORIGIN, "http://evil.example"),
        ];
        assert!(is_from_a_page(&headers(&asks)));
    }
}
