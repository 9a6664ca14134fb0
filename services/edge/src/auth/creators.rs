//! The claim in which a token from the admin API names its creator, who has requested it. Such a
//! token works only while its creator still has the right to create it.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use folkmoot_ports::ClusterPort;
use folkmoot_replication::meta::{has_token_ended, supports};
use folkmoot_wire::proto::Creator;
use folkmoot_wire::{Code, Fault, version};
use prost::Message;

use super::decode;

pub(super) const CLAIM: &str = "folkmoot_creator";
/// The `kid` of the tokens that nodes of earlier releases signed. They name no creator.
pub(super) const FORMER_KEY_ID: &str = "cluster";

/// Encodes a creator as the value of the claim, in base64url.
pub(super) fn claim_of(creator: &Creator) -> String {
    URL_SAFE_NO_PAD.encode(creator.encode_to_vec())
}

/// The claim that stands for the unknown creator of a token that was issued at this time.
pub(super) fn unknown_claim(issued_ms: Option<u64>) -> String {
    claim_of(&Creator {
        // At least one field has to be non-zero, or the claim would encode as empty.
        at_ms: issued_ms.unwrap_or(1),
        ..Creator::default()
    })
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

/// Checks that the creator in this claim is still an owner, or a valid API key with that role. A
/// token with an empty claim has no creator, and passes.
///
/// # Errors
/// `token_expired`, at which clients fetch a new token; `token_malformed`.
pub(crate) fn check_creator(cluster_port: &dyn ClusterPort, claim: &str) -> Result<(), Fault> {
    let Some(creator) = creator_of(claim)? else {
        return Ok(());
    };
    let placement = cluster_port.placement();
    if !has_token_ended(placement.state(), &creator, cluster_port.wall_ms()) {
        return Ok(());
    }
    let detail =
        "the person or key that has, or may have, created this token is no longer an owner";
    Err(Fault::new(Code::TokenExpired, detail))
}

/// Whether a token with this creator claim may create webhooks, and create or list links. These
/// would outlast the token's creator, so normally only a token without a creator may. During an
/// upgrade, a token with an unknown creator may too, because older nodes allow it and sign tokens
/// that name no creator.
pub(crate) fn may_hold_secrets(cluster_port: &dyn ClusterPort, claim: &str) -> bool {
    let is_unknown = |creator: Creator| creator.user.is_empty() && creator.key.is_empty();
    claim.is_empty()
        || (!supports(cluster_port.placement().state(), version::APPLY_18)
            && creator_of(claim).is_ok_and(|creator| creator.is_some_and(is_unknown)))
}
