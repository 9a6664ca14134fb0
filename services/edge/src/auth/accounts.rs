//! The tokens of accounts. Nodes sign them with keys of their own, whose public halves are in the
//! meta shard. A token names the user and the session, so an edge needs no directory to check it.

use folkmoot_actions::access::SessionClaim;
use folkmoot_replication::placement::Placement;
use folkmoot_wire::{Code, Fault, NodeId, UserId};
use serde_json::json;

use super::{Auth, Identity, SigningKey, TOKEN_MAX, Verifier, malformed, object};

pub use folkmoot_actions::people::ACCOUNT_REALM;

/// The `typ` in the header, which tells these tokens from those of the application.
const TYPE: &str = "folkmoot-account+jwt";

/// The contents of the token of an account.
#[derive(Debug, Clone)]
pub struct AccountGrant<'a> {
    /// The node that signs.
    pub node: NodeId,
    /// The id of the cluster, in hex.
    pub cluster: &'a str,
    pub user: UserId,
    pub session: SessionClaim,
    /// The id that bots, hooks and the ledger learn.
    pub subject: &'a str,
    pub nick: &'a str,
    /// When the token expires, in milliseconds since 1970.
    pub expires_ms: u64,
}

/// Creates the token of an account.
///
/// # Errors
/// If the key is invalid.
pub fn issue_for_account(key: &SigningKey, grant: &AccountGrant<'_>) -> Result<String, Fault> {
    let header = json!({ "alg": "EdDSA", "typ": TYPE, "kid": grant.node.0.to_string() });
    let claims = json!({
        "iss": ACCOUNT_REALM,
        "aud": grant.cluster,
        "sub": grant.subject,
        "nick": grant.nick,
        "exp": grant.expires_ms / 1000,
        "uid": grant.user.to_string(),
        "sid": format!("{:016x}", grant.session.id),
        "seen": grant.session.seen,
    });
    key.token(&header, &claims)
}

/// The public key that verifies the tokens that a node signs. A node that has left the cluster has
/// none.
#[must_use]
pub fn token_key(placement: &Placement, node: NodeId) -> Option<[u8; 32]> {
    let record = placement.node(node).filter(|record| !record.left)?;
    record.token_key[..].try_into().ok()
}

/// The node that the token names as its signer, unverified. `None` if it is not the token of an
/// account.
pub(crate) fn signer(token: &str) -> Option<NodeId> {
    let (header, _) = token.split_once('.').filter(|_| token.len() <= TOKEN_MAX)?;
    let header = object(header, "header").ok()?;
    if header["typ"] != TYPE {
        return None;
    }
    header["kid"].as_str()?.parse().ok().map(NodeId)
}

/// Checks the token of an account with the key of its [`signer`]. `key` is `None` if that node is
/// not in the cluster; the token then counts as expired.
pub(crate) fn check(
    token: &str,
    key: Option<[u8; 32]>,
    cluster: &str,
    now_ms: u64,
) -> Result<(Identity, UserId), Fault> {
    // Clients answer this code by fetching a new token, which another node then signs.
    let unknown = "the node that signed it is not in the cluster";
    let key = key.ok_or_else(|| Fault::new(Code::TokenExpired, unknown))?;
    let auth = Auth::new(ACCOUNT_REALM, cluster).with_key("node", Verifier::Ed25519(key));
    let identity = auth.check(token, now_ms)?;
    let claims = object(token.split('.').nth(1).unwrap_or_default(), "claims")?;
    let text = |name: &str| claims[name].as_str().unwrap_or_default();
    let (Ok(user), Ok(id), Some(seen)) = (
        text("uid").parse::<UserId>(),
        u64::from_str_radix(text("sid"), 16),
        claims["seen"].as_u64(),
    ) else {
        return malformed("the user or the session is missing");
    };
    let identity = Identity {
        session: Some(SessionClaim { id, seen }),
        ..identity
    };
    Ok((identity, user))
}

#[cfg(test)]
mod tests;
