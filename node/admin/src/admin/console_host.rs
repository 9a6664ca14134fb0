//! Where the console is: beside the app, on a host name of its own, or nowhere.

use axum::extract::{Request, State};
use axum::http::request::Parts;
use axum::http::{StatusCode, header};
use axum::middleware::Next;
use axum::response::{IntoResponse, Redirect, Response};

/// The path prefixes that are served on the console's own host name. Nothing that users write
/// appears there.
const PATHS: [&str; 3] = ["/console", "/admin/", "/v1/sign-in/"];

/// The setting `console`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ConsoleHost {
    /// The console is at every address of the node.
    Any,
    /// There is no console. API keys still work.
    Off,
    /// The console is only at this host name, which is in lower case.
    Own(String),
}

impl ConsoleHost {
    pub(super) fn of(setting: &str) -> Self {
        match setting {
            "on" => Self::Any,
            "off" => Self::Off,
            host => Self::Own(host.to_lowercase()),
        }
    }

    /// Whether the request went to an address of the console.
    pub(super) fn is_at(&self, parts: &Parts) -> bool {
        match self {
            Self::Any => true,
            Self::Off => false,
            Self::Own(host) => {
                let asked = authority(parts).split(':').next().unwrap_or_default();
                asked.eq_ignore_ascii_case(host)
            }
        }
    }

    /// Returns the app's origin `url` if the console is served there too, and otherwise `None`.
    /// Behind a proxy, this origin can differ from the `Host` of a request, and must still be
    /// accepted.
    pub(super) fn other_origin<'a>(&self, url: Option<&'a str>) -> Option<&'a str> {
        url.filter(|_| *self == Self::Any)
    }

    /// Returns the error message for a request to an address that has no console.
    pub(super) fn absence(&self) -> String {
        match self {
            Self::Own(host) => format!("the console is only at the host {host}"),
            Self::Any | Self::Off => "the console is off: see the setting `console`".to_owned(),
        }
    }
}

/// The host and the port that a request names.
pub(super) fn authority(parts: &Parts) -> &str {
    let header = parts.headers.get(header::HOST);
    let header = header.and_then(|host| host.to_str().ok());
    let of_uri = parts
        .uri
        .authority()
        .map(axum::http::uri::Authority::as_str);
    of_uri.or(header).unwrap_or_default()
}

/// Middleware that serves the console's pages only at its address, and does not serve the app on
/// the console's own host name.
pub(super) async fn confine(
    State(console): State<ConsoleHost>,
    request: Request,
    next: Next,
) -> Response {
    let (parts, body) = request.into_parts();
    let path = parts.uri.path();
    let is_at_console = console.is_at(&parts);
    if !is_at_console && path.starts_with("/console") {
        return (StatusCode::NOT_FOUND, console.absence()).into_response();
    }
    let is_own = is_at_console && console != ConsoleHost::Any;
    if is_own && !PATHS.iter().any(|served| path.starts_with(served)) {
        return Redirect::temporary("/console/").into_response();
    }
    next.run(Request::from_parts(parts, body)).await
}
