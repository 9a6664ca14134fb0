//! The settings and the key of the sign-in.

use std::time::Duration;

use anyhow::bail;
use bytes::Bytes;
use folkmoot_edge::SigningKey;
use folkmoot_edge::auth::Verifier;
use folkmoot_outgoing::Networks;
use folkmoot_sign_in::SignInOptions;
use folkmoot_sign_in::oidc::Oidc;
use folkmoot_transport::NodeIdentity;
use folkmoot_wire::UserId;
use folkmoot_wire::proto::MetaState;

use super::Addresses;
use crate::config::Config;
use crate::roles::{Right, role_of};

/// How long a provider may take for one answer.
const PROVIDER_WAIT: Duration = Duration::from_secs(10);

pub(super) fn options(config: &Config, node: &NodeIdentity) -> anyhow::Result<SignInOptions> {
    let may_invite_accounts: fn(&MetaState, UserId) -> bool = match config.text("invite_accounts") {
        // The home of the group checks that the user is one of its admins.
        "admins" => |_, _| true,
        _ => is_operator,
    };
    Ok(SignInOptions {
        url: config.url()?,
        seed: *node.token_seed(),
        may_invite_accounts,
    })
}

/// Creates the client for the OIDC identity providers at which people sign in.
pub(super) fn oidc(config: &Config, at: &Addresses) -> anyhow::Result<Oidc> {
    let networks = config.networks("outgoing_networks")?;
    let networks = networks.without(at.http_sockets());
    let public = Networks::default().without(at.http_sockets());
    Ok(Oidc::new(networks, public, PROVIDER_WAIT)?)
}

/// The origin of the console; empty without `url`.
pub(super) fn console_origin(config: &Config) -> anyhow::Result<String> {
    Ok(match (config.url()?, config.console_host()) {
        (Some(url), Some(host)) => url.origin_at(&host),
        (Some(url), None) => url.origin().to_owned(),
        (None, _) => String::new(),
    })
}

fn is_operator(state: &MetaState, user: UserId) -> bool {
    role_of(state, user).is_some_and(|role| role.may(Right::MakePasswordLinks))
}

/// The key with which other nodes check the tokens that this node signs.
pub(super) fn public_key(options: &SignInOptions) -> anyhow::Result<Bytes> {
    match SigningKey::Ed25519(options.seed).verifier()? {
        Verifier::Ed25519(key) => Ok(Bytes::copy_from_slice(&key)),
        other => bail!("the key for tokens is {other:?}, and not Ed25519"),
    }
}
