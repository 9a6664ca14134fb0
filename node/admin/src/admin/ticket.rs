//! The cookie of the console. A node signs it, and every node can check it, also in a region that is
//! cut off. It names the person, but their stored role is looked up at each request.

use axum::http::{HeaderMap, header};
use folkmoot_node_core::boot::Running;
use folkmoot_wire::{Code, Fault};
use serde::{Deserialize, Serialize};

use crate::access::Role;

/// How long a sign-in to the console lasts, in seconds.
const LIFE_SECONDS: u64 = 12 * 3600;
const PURPOSE: &str = "console";

/// Proves a sign-in to the console.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Ticket {
    /// `None`: the user who started the development cluster.
    pub(super) user: Option<String>,
    /// The role from the claims of a provider.
    pub(super) claimed: Option<Role>,
    /// The id of the account's session with which the ticket ends.
    pub(super) session: Option<u64>,
    pub(super) issued_ms: u64,
}

impl Ticket {
    pub(super) fn expires_ms(&self) -> u64 {
        self.issued_ms.saturating_add(LIFE_SECONDS * 1_000)
    }

    pub(super) fn seal(&self, running: &Running) -> Result<String, Fault> {
        let json = serde_json::to_vec(self).map_err(|_| Code::Internal)?;
        running.sign_in.seal(PURPOSE, &json)
    }

    /// The ticket, if a node of the cluster has signed it. It may have expired.
    pub(super) fn unseal(running: &Running, sealed: &str) -> Option<Self> {
        serde_json::from_slice(&running.sign_in.unseal(PURPOSE, sealed)?).ok()
    }

    pub(super) fn of_request(running: &Running, headers: &HeaderMap) -> Option<Self> {
        let name = cookie_name(running);
        let lines = headers.get_all(header::COOKIE).iter();
        let lines = lines.filter_map(|line| line.to_str().ok());
        let mut cookies = lines.flat_map(|line| line.split(';'));
        let sealed =
            cookies.find_map(|cookie| cookie.trim().strip_prefix(&name)?.strip_prefix('='));
        Self::unseal(running, sealed?)
    }
}

/// The header `Set-Cookie` in the answer to a request. An empty ticket removes the cookie.
pub(super) fn set_cookie(running: &Running, request: &HeaderMap, sealed: &str) -> String {
    let (name, origin) = (cookie_name(running), request.get(header::ORIGIN));
    // Pages without TLS exist only on loopback.
    let is_plain = origin.is_some_and(|origin| origin.as_bytes().starts_with(b"http://"));
    let secure = if is_plain { "" } else { "; Secure" };
    let seconds = if sealed.is_empty() { 0 } else { LIFE_SECONDS };
    format!("{name}={sealed}; Path=/admin; Max-Age={seconds}; HttpOnly; SameSite=Strict{secure}")
}

/// Cookies ignore ports, so the name keeps the clusters of one host apart.
fn cookie_name(running: &Running) -> String {
    let cluster = &running.identity.cluster;
    format!("folkmoot_console_{}", cluster.get(..8).unwrap_or(cluster))
}
