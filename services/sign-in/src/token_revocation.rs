//! Revokes the refresh tokens of sessions that end. They would otherwise stay usable at the provider,
//! and backups have them.

use std::sync::Arc;
use std::time::Duration;

use folkmoot_actions::access::sessions_of;
use folkmoot_ports::restored;
use folkmoot_wire::UserId;
use folkmoot_wire::proto::{AccountSession, ProviderGrant};
use folkmoot_wire::row::RowKey;
use tokio::time::timeout;

use crate::oidc::{Oidc, client_of};
use crate::state::SignIn;

/// Timeout for reading the refresh tokens of a sign-out, which an unreachable home must not slow
/// down.
const READ_WAIT: Duration = Duration::from_secs(1);

/// The refresh tokens that can be revoked once the sessions `ids` have ended, without affecting
/// other sessions. A provider may revoke more than the given token: Keycloak all of one browser,
/// and Google, which names no browser, all of the person.
fn revocable(sessions: &[AccountSession], ids: &[u64]) -> Vec<ProviderGrant> {
    let (ending, staying): (Vec<_>, Vec<_>) =
        sessions.iter().partition(|held| ids.contains(&held.id));
    let spare = ending.into_iter().filter_map(|ends| {
        let grant = ends.grant.as_ref()?;
        let is_related = |stays: &&AccountSession| {
            let (one, other) = (&ends.provider_session, &stays.provider_session);
            (stays.grant.as_ref()).is_some_and(|held| held.client == grant.client)
                && (one == other || one.is_empty() || other.is_empty())
        };
        (!staying.iter().any(is_related)).then(|| grant.clone())
    });
    spare.collect()
}

impl SignIn {
    /// From now on, the end of a session revokes its refresh token through `oidc`.
    pub fn revoke_tokens_with(&self, oidc: Arc<Oidc>) {
        self.revoker.get_or_init(|| oidc);
    }

    /// The tokens to revoke after the end of these sessions.
    pub(crate) async fn revocable_tokens(&self, user: UserId, ids: &[u64]) -> Vec<ProviderGrant> {
        let placement = self.cluster_port.placement();
        // A trial restore must not revoke tokens, because the original cluster still uses them.
        if placement.state().providers.is_empty() || restored::is_paused(placement.state()) {
            return Vec::new();
        }
        let row = (self.cluster_port).row_at_home(user.self_group(), RowKey::Sessions);
        match timeout(READ_WAIT, row).await {
            Ok(Ok(row)) => revocable(&sessions_of(row).sessions, ids),
            _ => Vec::new(),
        }
    }

    /// Revokes refresh tokens at their providers in the background, with one attempt for each.
    pub(crate) fn revoke(&self, tokens: Vec<ProviderGrant>) {
        let placement = self.cluster_port.placement();
        for grant in tokens {
            let mut all = placement.state().providers.iter();
            let provider = all.find(|held| client_of(held) == grant.client).cloned();
            let Some((provider, oidc)) = provider.zip(self.revoker.get().cloned()) else {
                continue;
            };
            tokio::spawn(async move {
                if let Err(error) = oidc.revoke(&provider, &grant.refresh_token).await {
                    tracing::info!(%error, provider = provider.name, "the refresh token of an ended session stays valid until it expires");
                }
            });
        }
    }
}

#[cfg(test)]
mod tests;
