//! Asks a provider with a refresh token whether a person is still there.

use bytes::Bytes;
use folkmoot_wire::proto::Provider;
use ring::digest::{SHA256, digest};
use serde_json::Value;

use super::claims::{self, Groups, Person};
use super::discovery::{Discovered, Issuer};
use super::{Oidc, OidcError, refresh_token_of, refusal, token, without_description};

/// What a provider says about a person who signed in earlier.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Standing {
    /// The person may stay, and has these groups.
    Confirmed(Groups),
    /// The refresh token is no longer valid: either the person is gone, or only this session has
    /// ended.
    TokenEnded,
    /// The provider rejects the token, which may only have been replaced: Dex keeps one for each
    /// person, so a sign-in on another device deletes it.
    TokenRefused,
    /// None of the person's groups may sign in.
    NotAllowed(Groups),
}

/// The result of one use of a refresh token.
pub struct Rechecked {
    /// The new refresh token, if any. It replaces the used one even if `standing` is an error.
    pub refresh_token: Option<String>,
    /// What the provider says about the person. An error allows no conclusion about the person.
    pub standing: Result<Standing, OidcError>,
}

/// Returns a hash of the provider's issuer and client id. A refresh token may be sent only to the
/// issuer and client with this hash.
#[must_use]
pub fn client_of(provider: &Provider) -> Bytes {
    let both = format!("{}\0{}", provider.issuer, provider.client_id);
    Bytes::copy_from_slice(&digest(&SHA256, both.as_bytes()).as_ref()[..16])
}

impl Oidc {
    /// Uses a refresh token once, to ask the provider whether the person may stay.
    pub async fn recheck(&self, provider: &Provider, token: &str, now_ms: u64) -> Rechecked {
        let (issuer, mut refresh_token) = (self.issuer(provider), None);
        let asked = async {
            let discovered = issuer.current(&self.caller).await?;
            let form = [("grant_type", "refresh_token"), ("refresh_token", token)];
            let tokens = match self.redeem(provider, &discovered, &form).await {
                Err(OidcError::Ended(_)) => return Ok(Standing::TokenEnded),
                Err(OidcError::Refused(why)) => {
                    let why = without_description(&why);
                    if why == refusal("invalid_request", None).to_string() {
                        return Ok(Standing::TokenRefused);
                    }
                    let why = format!("{why}, when asked again about a person");
                    return Err(OidcError::Refused(why));
                }
                redeemed => redeemed?,
            };
            refresh_token = refresh_token_of(&tokens);
            let standing = self.standing(provider, (&issuer, &discovered), &tokens, now_ms);
            standing.await
        };
        let standing = asked.await;
        Rechecked {
            refresh_token,
            standing: self.log_if_failed(provider, now_ms, standing),
        }
    }

    /// Decides from `tokens`, the provider's response to a refresh, whether the person may stay.
    async fn standing(
        &self,
        provider: &Provider,
        (issuer, discovered): (&Issuer, &Discovered),
        tokens: &Value,
        now_ms: u64,
    ) -> Result<Standing, OidcError> {
        if !tokens["access_token"].is_string() {
            return Err(OidcError::Unavailable("its answer has no token".into()));
        }
        // An ID token is optional in this answer (OpenID Connect Core, 12.2).
        let person = if let Some(id_token) = tokens["id_token"].as_str() {
            let mut claims = issuer.signed_claims(&self.caller, id_token).await?;
            token::check_renewed(&claims, provider, now_ms)?;
            if claims::lacks_groups(&claims, provider) {
                self.complete(provider, discovered, tokens, &mut claims)
                    .await?
            } else {
                Person::of(&claims, provider)
            }
        } else if let Some(claims) = self.userinfo(discovered, tokens).await? {
            // GitLab renews the token of a blocked user too, and refuses them only here.
            Person::of(&claims, provider)
        } else if claims::needs_groups(provider) {
            let why = "it names no groups after a refresh";
            return Err(OidcError::Unavailable(why.into()));
        } else {
            self.log.vouched(&provider.name, now_ms, None, true);
            return Ok(Standing::Confirmed(Groups::Unanswered));
        };
        Ok(match self.admit(provider, &person, now_ms) {
            Ok(()) => Standing::Confirmed(person.groups),
            Err(_) => Standing::NotAllowed(person.groups),
        })
    }
}
