//! What a provider publishes about itself: its addresses and its keys.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_edge::{Jwt, Key, public_keys};
use folkmoot_outgoing::Caller;
use folkmoot_outgoing::reqwest::header::ACCEPT;
use folkmoot_outgoing::reqwest::{Method, RequestBuilder, Url};
use serde_json::Value;
use tokio::sync::{Mutex, Semaphore, SemaphorePermit};
use tokio::time::Instant;

use super::token::invalid_token;
use super::{OidcError, quoted, refusal};

/// Size of the largest answer, in bytes. Two tokens with a thousand groups each fit.
const ANSWER_MAX: usize = 512 * 1024;
/// How long a node caches a provider's discovery document and keys.
const FRESH: Duration = Duration::from_secs(300);
/// Minimum interval between two fetches of the discovery document, after a failure or for a token
/// that matches no key.
const PAUSE: Duration = Duration::from_secs(2);
/// Maximum number of sign-ins that wait for one provider. Logouts have a separate limit of the same
/// size. So a slow provider blocks nothing else, and forged logout tokens block no sign-in.
const WAITING_MAX: usize = 64;
/// Maximum number of pictures that a node fetches at once for one provider.
const PICTURES_MAX: usize = 4;

/// The discovery document of a provider, and its keys.
pub(super) struct Discovered {
    pub(super) authorization: Url,
    pub(super) token: Url,
    pub(super) userinfo: Option<Url>,
    pub(super) end_session: Option<Url>,
    pub(super) revocation: Option<Url>,
    /// Whether the token endpoint accepts the client's secret by HTTP Basic authentication.
    pub(super) takes_basic: bool,
    /// Whether the provider supports the scope `offline_access`. Google refuses it, and has a
    /// parameter instead.
    pub(super) has_offline_scope: bool,
    /// Whether the provider is Entra ID, which issues refresh tokens without `prompt=consent`, and
    /// with it asks for an administrator.
    pub(super) is_entra: bool,
    keys: Vec<Key>,
}

/// The result of fetching a provider's discovery document and keys.
type DiscoveryResult = Result<Arc<Discovered>, OidcError>;

/// This node's state for one provider: the cached discovery document, and the limits on concurrent
/// requests.
pub(super) struct Issuer {
    url: String,
    /// The result of the last discovery, and when it finished. The lock lets one request fetch on
    /// behalf of all.
    last: Mutex<Option<(DiscoveryResult, Instant)>>,
    /// Limits the sign-ins that wait for the provider.
    pub(super) sign_ins: Semaphore,
    /// Limits the logouts that wait for the provider's keys.
    pub(super) logouts: Semaphore,
    /// Limits the concurrent downloads of pictures.
    pub(super) pictures: Semaphore,
}

impl Issuer {
    pub(super) fn new(url: &str) -> Self {
        Self {
            url: url.to_owned(),
            last: Mutex::default(),
            sign_ins: Semaphore::new(WAITING_MAX),
            logouts: Semaphore::new(WAITING_MAX),
            pictures: Semaphore::new(PICTURES_MAX),
        }
    }

    /// Returns the cached discovery result, or fetches a new one. A success is cached for `FRESH`,
    /// and a failure for `PAUSE`.
    pub(super) async fn current(&self, caller: &Caller) -> DiscoveryResult {
        let mut last = self.last.lock().await;
        if let Some((reading, ended)) = &*last
            && ended.elapsed() < if reading.is_ok() { FRESH } else { PAUSE }
        {
            return reading.clone();
        }
        let reading = discover(caller, &self.url).await.map(Arc::new);
        *last = Some((reading.clone(), Instant::now()));
        reading
    }

    /// Fetches the discovery document and keys again, unless another request has done so since
    /// `asked`. If that fails, the earlier result stays cached, because anybody can trigger this
    /// with a token that matches no key.
    async fn newer_than(&self, caller: &Caller, asked: Instant) -> DiscoveryResult {
        let ended = self.last.lock().await.as_ref().map(|(_, ended)| *ended);
        if let Some(ended) = ended.filter(|ended| *ended < asked) {
            tokio::time::sleep_until(ended + PAUSE).await;
        }
        let mut last = self.last.lock().await;
        if let Some((reading, ended)) = &*last
            && *ended >= asked
        {
            return reading.clone();
        }
        let reading = discover(caller, &self.url).await.map(Arc::new);
        let kept = match last.take() {
            Some((earlier, _)) if reading.is_err() => earlier,
            _ => reading.clone(),
        };
        *last = Some((kept, Instant::now()));
        reading
    }

    /// Verifies that this provider has signed a token, and returns its claims. If no cached key
    /// matches, fetches the keys again, because the provider may have just changed them.
    pub(super) async fn signed_claims(
        &self,
        caller: &Caller,
        token: &str,
    ) -> Result<Value, OidcError> {
        let token =
            Jwt::parse(token).map_err(|_| invalid_token("is not a signed JSON Web Token"))?;
        let fits = |keys: &[Key]| keys.iter().any(|key| token.is_signed_by(key));
        let asked = Instant::now();
        if fits(&self.current(caller).await?.keys)
            || fits(&self.newer_than(caller, asked).await?.keys)
        {
            return token.claims().map_err(|_| invalid_token("has no claims"));
        }
        let why = "no key of the provider fits the signature of its token";
        Err(OidcError::Refused(why.into()))
    }
}

/// Takes a permit without waiting. Fails if none is free.
pub(super) fn take_permit(permits: &Semaphore) -> Result<SemaphorePermit<'_>, OidcError> {
    let busy = |_| OidcError::Unavailable("too many requests wait for it".into());
    permits.try_acquire().map_err(busy)
}

/// Fetches and checks the discovery document of `issuer`, and then its signing keys.
pub(super) async fn discover(caller: &Caller, issuer: &str) -> Result<Discovered, OidcError> {
    let get = |url| ask(caller, caller.request(Method::GET, url));
    let base = issuer.trim_end_matches('/');
    let url = secure_url(
        "issuer",
        &format!("{base}/.well-known/openid-configuration"),
    )?;
    let document = get(url).await?;
    let named = document["issuer"].as_str().unwrap_or_default();
    if named != issuer {
        return Err(OidcError::Unavailable(format!(
            "it calls itself {:?}, but the issuer is set to {issuer:?}",
            quoted(named)
        )));
    }
    let optional = |name| {
        let url = document[name].as_str();
        url.map(|url| secure_url(name, url)).transpose()
    };
    let required = |name| {
        let missing = || OidcError::Unavailable(format!("its description has no {name}"));
        optional(name)?.ok_or_else(missing)
    };
    let keys = get(required("jwks_uri")?).await?;
    if keys["keys"].as_array().is_some_and(Vec::is_empty) {
        let why = "it publishes no keys: give it one with which it signs its tokens";
        return Err(OidcError::Unavailable(why.into()));
    }
    let scopes = document["scopes_supported"].as_array();
    let methods = document["token_endpoint_auth_methods_supported"].as_array();
    Ok(Discovered {
        authorization: required("authorization_endpoint")?,
        token: required("token_endpoint")?,
        userinfo: optional("userinfo_endpoint")?,
        end_session: optional("end_session_endpoint")?,
        revocation: optional("revocation_endpoint").unwrap_or_default(),
        takes_basic: methods.is_none_or(|all| all.iter().any(|way| way == "client_secret_basic")),
        has_offline_scope: scopes.is_none_or(|all| all.iter().any(|one| one == "offline_access")),
        is_entra: document["msgraph_host"].is_string(),
        keys: public_keys(&keys.to_string()).map_err(OidcError::Unavailable)?,
    })
}

/// Parses a provider's URL, and requires HTTPS unless the host is local. Browsers open some of
/// these URLs, and secrets are sent to others.
pub(super) fn secure_url(name: &str, url: &str) -> Result<Url, OidcError> {
    let is_secure = |url: &Url| {
        let host = url.host_str().unwrap_or_default();
        let address = host.trim_matches(['[', ']']).parse::<IpAddr>();
        let is_local = host == "localhost" || address.is_ok_and(|address| address.is_loopback());
        url.scheme() == "https" || (url.scheme() == "http" && is_local)
    };
    let insecure = || OidcError::Unavailable(format!("its {name} must begin with https://"));
    url.parse().ok().filter(is_secure).ok_or_else(insecure)
}

/// Sends a request whose answer is a JSON object.
pub(super) async fn ask(caller: &Caller, request: RequestBuilder) -> Result<Value, OidcError> {
    let request = request.header(ACCEPT, "application/json");
    let answer = caller.send(request).await?;
    let status = answer.status();
    let body = answer.whole_body(ANSWER_MAX).await?;
    let body: Value = serde_json::from_slice(&body).unwrap_or_default();
    match body["error"].as_str() {
        Some(error) if matches!(status.as_u16(), 200 | 400 | 401 | 403) => {
            Err(refusal(error, body["error_description"].as_str()))
        }
        _ if !status.is_success() => Err(OidcError::Unavailable(format!("it answers {status}"))),
        _ if !body.is_object() => Err(OidcError::Unavailable("its answer is not JSON".into())),
        _ => Ok(body),
    }
}
