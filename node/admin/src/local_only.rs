//! Refuses requests from other machines to a development cluster, even through a reverse proxy,
//! which connects from loopback too. A proxy in front of such a cluster probably means that a
//! production node has started without its disk.

use std::net::IpAddr;

use axum::Router;
use axum::extract::Request;
use axum::http::{Uri, Version, header};
use axum::middleware::{Next, from_fn};
use axum::response::{IntoResponse, Response};
use folkmoot_node_core::boot::Running;
use folkmoot_ops::Kind;
use folkmoot_outgoing::is_public;
use folkmoot_wire::{Code, Fault};

use crate::app::accounts::Refused;

/// The headers that reveal a proxied request, because only proxies add them.
const OF_PROXIES: [&str; 6] = [
    "forwarded",
    "via",
    "x-forwarded-for",
    "x-forwarded-host",
    "x-forwarded-proto",
    "x-real-ip",
];
/// The suffixes of host names that developers use for their own machine.
const LOCAL_DOMAINS: [&str; 3] = [".localhost", ".test", ".docker.internal"];

/// Wraps all routes of a port in a layer that refuses outside requests, if this is a development
/// cluster that is limited to loopback.
pub(crate) fn guarded(routes: Router, running: &Running) -> Router {
    let is_for_this_machine = running.identity.kind == Kind::Development
        && running.sign_in.url().is_none()
        && running.config.text("development") == "loopback";
    match is_for_this_machine {
        true => routes.layer(from_fn(refuse_proxies)),
        false => routes,
    }
}

async fn refuse_proxies(request: Request, next: Next) -> Response {
    if !is_from_outside(&request) {
        return next.run(request).await;
    }
    let detail = "this is a development cluster, which serves nobody through a proxy or a domain. If the server had \
         data before, mount its disk. Otherwise create a cluster with `folkmoot init`, or set `development` to `anywhere`";
    Refused::from(Fault::new(Code::Unavailable, detail)).into_response()
}

/// Whether the request came through a proxy or names another machine. A proxy that adds no header
/// still passes on its client's host or origin, or speaks HTTP/1.0, as nginx does by default.
fn is_from_outside(request: &Request) -> bool {
    let headers = request.headers();
    let names_other_machine = |name| {
        let address = headers
            .get(name)
            .map(|value| Uri::try_from(value.as_bytes()));
        address.is_some_and(|address| address.is_ok_and(|address| is_elsewhere(&address)))
    };
    request.version() == Version::HTTP_10
        || OF_PROXIES.iter().any(|name| headers.contains_key(*name))
        || is_elsewhere(request.uri())
        || names_other_machine(header::HOST)
        || names_other_machine(header::ORIGIN)
}

/// Whether the address names another machine. Private IP addresses count as local, because
/// emulators and containers use them to reach their host.
fn is_elsewhere(address: &Uri) -> bool {
    let host = address.host().unwrap_or_default().to_ascii_lowercase();
    match host.trim_matches(['[', ']']).parse::<IpAddr>() {
        Ok(ip) => is_public(ip),
        Err(_) => host.contains('.') && !LOCAL_DOMAINS.iter().any(|end| host.ends_with(end)),
    }
}

#[cfg(test)]
mod tests;
