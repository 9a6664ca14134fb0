//! Checks the ID tokens and the logout tokens of a provider.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use folkmoot_wire::proto::Provider;
use folkmoot_wire::providers;
use ring::digest::{SHA256, digest};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::claim_path::find;
use super::{OidcError, Pending};

/// The tolerated difference between the clocks of the provider and of the node, in milliseconds.
const LEEWAY_MS: u64 = 60_000;
/// How long a logout token without `exp` is valid, in milliseconds.
const LOGOUT_LIFE_MS: u64 = 10 * 60_000;
/// Length of the longest `sub`, in bytes (OpenID Connect Core, 2).
const SUBJECT_MAX: usize = 255;
const LOGOUT_EVENT: &str = "http://schemas.openid.net/event/backchannel-logout";

/// The error for an invalid token. `what` completes the sentence "the token of the provider …".
pub(super) fn invalid_token(what: &str) -> OidcError {
    OidcError::Refused(format!("the token of the provider {what}"))
}

/// Reads a claim with a time in seconds since 1970, and returns it in milliseconds.
fn date_ms(claims: &Value, name: &str) -> Option<u64> {
    // `as` saturates.
    claims[name]
        .as_f64()
        .map(|seconds| (seconds * 1000.0) as u64)
}

/// The checks that ID tokens and logout tokens share: issuer, audience and period of validity.
fn check_common(
    claims: &Value,
    provider: &Provider,
    ends_ms: Option<u64>,
    now_ms: u64,
) -> Result<(), OidcError> {
    if claims["iss"] != provider.issuer {
        return Err(invalid_token("names another issuer"));
    }
    let is_client = |value: &Value| *value == provider.client_id;
    let has_audience = match &claims["aud"] {
        Value::Array(all) => all.iter().any(is_client),
        only => is_client(only),
    };
    if !has_audience || !claims.get("azp").is_none_or(is_client) {
        return Err(invalid_token("is for another client"));
    }
    let has_ended = ends_ms.is_none_or(|ends| ends.saturating_add(LEEWAY_MS) <= now_ms);
    if has_ended || date_ms(claims, "nbf").is_some_and(|from| from > now_ms + LEEWAY_MS) {
        return Err(invalid_token("is not valid now: check the clocks"));
    }
    Ok(())
}

/// Whether a text can identify a person.
pub(crate) fn is_subject(text: &str) -> bool {
    (1..=SUBJECT_MAX).contains(&text.len()) && !text.contains('\0')
}

/// Checks the issuer, audience, validity period and `sub` of an ID token. That is enough after a
/// refresh; a new sign-in also needs the nonce, which [`check_id_token`] checks.
pub(super) fn check_renewed(
    claims: &Value,
    provider: &Provider,
    now_ms: u64,
) -> Result<(), OidcError> {
    check_common(claims, provider, date_ms(claims, "exp"), now_ms)?;
    let has_subject = claims["sub"].as_str().is_some_and(is_subject);
    has_subject.ok_or_else(|| invalid_token("names no person in `sub`"))
}

pub(super) fn check_id_token(
    claims: &Value,
    provider: &Provider,
    pending: &Pending,
    now_ms: u64,
) -> Result<(), OidcError> {
    check_renewed(claims, provider, now_ms)?;
    if claims["nonce"] != pending.nonce {
        return Err(invalid_token("belongs to another sign-in"));
    }
    Ok(())
}

/// For a sign-in to the console, checks that the provider has just authenticated the person. Asking
/// for that in the URL is not enough, because a script in the page could remove the parameter.
pub(super) fn check_fresh(claims: &Value, pending: &Pending) -> Result<(), OidcError> {
    let checked_ms = date_ms(claims, "auth_time").unwrap_or_default();
    if pending.is_for_console && checked_ms.saturating_add(LEEWAY_MS) < pending.began_ms {
        return Err(invalid_token(
            "does not say in `auth_time` that the provider has just checked you, which the console requires: use a passkey for the console",
        ));
    }
    Ok(())
}

/// The id of the person in the claim that the settings name. Some providers have numbers there.
pub(super) fn subject_of(claims: &Value, provider: &Provider) -> Option<String> {
    let id = match find(claims, providers::subject_claim(provider))? {
        Value::String(id) => id.clone(),
        Value::Number(id) => id.to_string(),
        _ => return None,
    };
    is_subject(&id).then_some(id)
}

/// Returns a hash of the provider's session id (`sid`), or an empty string if the claims have none.
pub(super) fn session_of(claims: &Value) -> String {
    // The id is hashed because it can have any length.
    let hash = |id: &str| URL_SAFE_NO_PAD.encode(&digest(&SHA256, id.as_bytes()).as_ref()[..16]);
    claims["sid"].as_str().map(hash).unwrap_or_default()
}

/// A provider's request to end the sessions of a person.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Logout {
    /// The person's id at the provider. `None`: the token names only the session.
    pub subject: Option<String>,
    /// A hash of the id of the person's session at the provider; empty if the provider sends none.
    pub session: String,
    issued_ms: u64,
}

impl Logout {
    pub(super) fn of(claims: &Value, provider: &Provider, now_ms: u64) -> Result<Self, OidcError> {
        let issued_ms = date_ms(claims, "iat").ok_or_else(|| invalid_token("has no `iat`"))?;
        let ends_ms = date_ms(claims, "exp").unwrap_or(issued_ms.saturating_add(LOGOUT_LIFE_MS));
        check_common(claims, provider, Some(ends_ms), now_ms)?;
        // An ID token must not be accepted as a logout token.
        if !claims["events"][LOGOUT_EVENT].is_object() || claims.get("nonce").is_some() {
            return Err(invalid_token("is not a logout token"));
        }
        let (subject, session) = (subject_of(claims, provider), session_of(claims));
        if subject.is_none() && session.is_empty() {
            let claim = providers::subject_claim(provider);
            return Err(invalid_token(&format!("has neither `{claim}` nor `sid`")));
        }
        Ok(Self {
            subject,
            session,
            issued_ms,
        })
    }

    /// Whether this logout ends the session that began at `created_ms` and has this
    /// [`Person::session`](super::Person::session). Sessions that began after the token was issued
    /// survive a replay.
    #[must_use]
    pub fn ends(&self, session: &str, created_ms: u64) -> bool {
        let names_all = self.subject.is_some() && (self.session.is_empty() || session.is_empty());
        let is_named = names_all || self.session == session;
        is_named && created_ms <= self.issued_ms.saturating_add(LEEWAY_MS)
    }
}
