//! The cookie of the console. A node signs it, and every node can check it, also in a region that is
//! cut off. It names the person, but their stored role is looked up at each request.

use axum::http::{HeaderMap, header};
use folkmoot_actions::access::SessionClaim;
use folkmoot_node_core::boot::Running;
use folkmoot_sign_in::{CONSOLE_DEVICE, Proof};
use folkmoot_wire::{Code, Fault, UserId};
use serde::{Deserialize, Serialize};

use crate::access::{is_cut_off, role_of};

/// How long a sign-in to the console lasts, in seconds.
const LIFE_SECONDS: u64 = 12 * 3600;
/// The purpose for which tickets are signed, so that no other signed value passes for a ticket.
const PURPOSE: &str = "console";

/// Proves a sign-in to the console.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(super) struct Ticket {
    /// The id of the signed-in person; `None` for the user who started a development cluster.
    pub(super) user: Option<String>,
    /// The id of the account's session. The ticket becomes invalid when that session ends.
    pub(super) session: Option<u64>,
    /// Identifies a version of the person's sessions row that contains this session.
    #[serde(default)]
    pub(super) seen: u64,
    pub(super) issued_ms: u64,
    /// Whether the ticket was issued without a session, because the person's home was unreachable.
    /// Such a ticket becomes invalid when the home is back.
    #[serde(default)]
    pub(super) is_for_outage: bool,
    /// The hash of the passkey, in hex. Empty: the person has signed in without one.
    #[serde(default)]
    pub(super) passkey: String,
}

impl Ticket {
    /// Creates the ticket for a person who has just authenticated. The ticket has its own session,
    /// which is listed among their devices.
    pub(super) async fn begin(
        running: &Running,
        user: UserId,
        proof: Proof,
    ) -> Result<Self, Fault> {
        let cluster = &running.node.cluster;
        if role_of(cluster.view.placement().state(), user).is_none() {
            return Err(no_role());
        }
        let proof = running.sign_in.for_console(user, proof).await?;
        let mut ticket = Self {
            user: Some(user.to_string()),
            issued_ms: cluster.wall_ms(),
            is_for_outage: is_cut_off(running, user),
            ..Self::default()
        };
        if !ticket.is_for_outage {
            let (device, until_ms) = (CONSOLE_DEVICE.to_owned(), ticket.expires_ms());
            let signed = running.sign_in.begin_until(user, proof, device, until_ms);
            let claim = signed.await?.claim();
            (ticket.session, ticket.seen) = (Some(claim.id), claim.seen);
        }
        Ok(ticket)
    }

    pub(super) fn passkey_hash(&self) -> Vec<u8> {
        hex::decode(&self.passkey).unwrap_or_default()
    }

    pub(super) fn claim(&self) -> Option<SessionClaim> {
        let seen = self.seen;
        self.session.map(|id| SessionClaim { id, seen })
    }

    /// Ends the ticket's session, which invalidates every copy of the cookie.
    pub(super) async fn end(&self, running: &Running) -> Result<(), Fault> {
        let user = self.user.as_ref().and_then(|user| user.parse().ok());
        match user.zip(self.session) {
            Some((user, id)) => running.sign_in.sign_out(user, vec![id]).await,
            None => Ok(()),
        }
    }

    pub(super) fn expires_ms(&self) -> u64 {
        self.issued_ms.saturating_add(LIFE_SECONDS * 1_000)
    }

    /// Encodes and signs the ticket. The result is not encrypted.
    pub(super) fn seal(&self, running: &Running) -> Result<String, Fault> {
        let json = serde_json::to_vec(self).map_err(|_| Code::Internal)?;
        running.sign_in.seal(PURPOSE, &json)
    }

    /// Decodes a ticket if a node of the cluster has signed it. Does not check whether it has
    /// expired.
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

pub(super) fn no_role() -> Fault {
    Fault::new(Code::Forbidden, "you have no role: ask an owner for one")
}

/// Returns the value of the response's `Set-Cookie` header. An empty `sealed` removes the cookie.
pub(super) fn set_cookie(running: &Running, request: &HeaderMap, sealed: &str) -> String {
    let (name, origin) = (cookie_name(running), request.get(header::ORIGIN));
    // Omit `Secure` for a page without TLS, which exists only on loopback.
    let is_plain = origin.is_some_and(|origin| origin.as_bytes().starts_with(b"http://"));
    let secure = if is_plain { "" } else { "; Secure" };
    let seconds = if sealed.is_empty() { 0 } else { LIFE_SECONDS };
    format!("{name}={sealed}; Path=/admin; Max-Age={seconds}; HttpOnly; SameSite=Strict{secure}")
}

/// Returns the cookie's name, which includes the start of the cluster's id. Cookies ignore ports,
/// so clusters on one host would otherwise share the cookie.
fn cookie_name(running: &Running) -> String {
    let cluster = &running.identity.cluster;
    format!("folkmoot_console_{}", cluster.get(..8).unwrap_or(cluster))
}
