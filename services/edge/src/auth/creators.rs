//! The claim with which a token from the admin API names who has asked for it. Such a token works only
//! while its creator could create it.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use folkmoot_ports::ClusterPort;
use folkmoot_replication::meta::{OWNER, role_of_creator};
use folkmoot_wire::proto::Creator;
use folkmoot_wire::{Code, Fault};
use prost::Message;

use super::decode;

pub(super) const CLAIM: &str = "folkmoot_creator";

/// The value of the claim, in base64url.
pub(super) fn claim_of(creator: &Creator) -> String {
    URL_SAFE_NO_PAD.encode(creator.encode_to_vec())
}

/// The creator in this claim. `None`: the claim is empty.
///
/// # Errors
/// `token_malformed`.
pub(crate) fn creator_of(claim: &str) -> Result<Option<Creator>, Fault> {
    if claim.is_empty() {
        return Ok(None);
    }
    let creator = Creator::decode(&decode(claim, CLAIM)?[..]).map_err(|_| Code::TokenMalformed)?;
    Ok(Some(creator))
}

/// Checks that the creator in this claim is still an owner, or a working key with that role. A token
/// with an empty claim depends on nobody.
///
/// # Errors
/// `token_expired`, at which clients fetch a new token; `token_malformed`.
pub(crate) fn check_creator(cluster_port: &dyn ClusterPort, claim: &str) -> Result<(), Fault> {
    let Some(creator) = creator_of(claim)? else {
        return Ok(());
    };
    let placement = cluster_port.placement();
    if role_of_creator(placement.state(), &creator, cluster_port.wall_ms()) == OWNER {
        return Ok(());
    }
    let detail = "the person or key that has created this token is no longer an owner";
    Err(Fault::new(Code::TokenExpired, detail))
}
