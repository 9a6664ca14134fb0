//! Sign-in at an OpenID Connect provider: the authorization code flow with PKCE, sign-out at the
//! provider, and back-channel logout.
//!
//! A node remembers nothing about a sign-in. The page keeps [`Pending`], because DNS may lead the
//! person back to another node.

mod claim_path;
mod claims;
mod discovery;
pub(crate) mod keycloak;
mod omissions;
mod recheck;
#[cfg(test)]
mod tests;
mod token;
mod unconfirmed;

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use bytes::Bytes;
use folkmoot_outgoing::reqwest::header::CONTENT_TYPE;
use folkmoot_outgoing::reqwest::{self, Method, RequestBuilder, Url};
use folkmoot_outgoing::{Caller, Networks, Reach};
use folkmoot_ports::call_log::ProviderLog;
use folkmoot_wire::proto::{Provider, ProviderGrant};
use folkmoot_wire::{limits, providers};
use parking_lot::Mutex;
use ring::digest::{SHA256, digest};
use serde::{Deserialize, Serialize};
use serde_json::Value;

pub use claims::{EVERYBODY, Groups, Outsider, Person};
use discovery::{Discovered, Issuer, ask};
pub use omissions::Omissions;
pub use recheck::{Rechecked, Standing, client_of};
pub use token::Logout;
pub(crate) use token::is_subject;
pub use unconfirmed::Unconfirmed;

/// As a provider's `sign_out_url`, this value means that signing out does not end the session at
/// the provider.
pub const NO_SIGN_OUT: &str = "off";
/// How long a person may take at the provider, in milliseconds.
const PENDING_LIFE_MS: u64 = 30 * 60_000;
/// The `max_age` of a sign-in to the console: how long ago the provider may have authenticated the
/// person, in seconds. With 0, GitLab asks for the password again whenever its own redirect takes a
/// second.
const CONSOLE_MAX_AGE: &str = "60";
/// Maximum length of an ID token that is added to the sign-out URL as `id_token_hint`, in bytes.
/// Servers refuse long URLs.
const HINT_MAX: usize = 6_000;
/// Size of the largest picture of a person, in bytes.
const PICTURE_MAX: usize = 2 * 1024 * 1024;
/// Maximum number of issuers whose discovery documents a node caches: those in use, and some
/// earlier ones.
const ISSUERS_MAX: usize = 32;
/// Maximum length of a provider's text that is quoted in an error, in characters.
const QUOTED_MAX: usize = 200;

/// Why a sign-in at a provider failed. The texts contain no secret.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum OidcError {
    #[error("this provider is not set up here, or was removed")]
    Unknown,
    /// The answer does not belong to the sign-in that this page began.
    #[error("this sign-in is too old, or began in another window: sign in again")]
    Stale,
    /// The provider refused, or its token is wrong.
    #[error("{0}")]
    Refused(String),
    /// The provider rejects a code or a refresh token, or denies the person access.
    #[error("{0}")]
    Ended(String),
    /// The person is in none of the groups that may sign in, or the provider does not list the
    /// person's groups.
    #[error("{}", .0.why)]
    Outside(Box<Outsider>),
    /// The account does not accept sign-ins through this provider at present.
    #[error("{0}")]
    NotAllowed(String),
    /// The provider is slow or down, or its answers make no sense.
    #[error("the provider does not work: {0}")]
    Unavailable(String),
}

/// A sign-in that has begun. The node signs it, so that the page cannot change it.
#[derive(Clone, Serialize, Deserialize)]
pub struct Pending {
    /// The name of the provider.
    pub provider: String,
    /// Whether this is a sign-in to the console. The provider must then authenticate the person
    /// again, even if the browser has a session there.
    pub is_for_console: bool,
    /// Whether the sign-in attaches the provider to an account. The provider should then ask who
    /// the person is, because somebody else may be signed in there.
    #[serde(default)]
    pub is_to_attach: bool,
    state: String,
    nonce: String,
    verifier: String,
    began_ms: u64,
}

impl Pending {
    /// The prefix of the `state` of a sign-in to the console. It tells the node to which page the
    /// provider's answer belongs.
    pub const CONSOLE_STATE: &str = "console.";

    /// Begins a sign-in. `random` supplies its `state`, its nonce and its PKCE verifier.
    #[must_use]
    pub fn new(provider: &str, is_for_console: bool, random: &[u8; 96], now_ms: u64) -> Self {
        let secret = |from: usize| URL_SAFE_NO_PAD.encode(&random[from..from + 32]);
        let page = if is_for_console {
            Self::CONSOLE_STATE
        } else {
            ""
        };
        Self {
            provider: provider.to_owned(),
            is_for_console,
            is_to_attach: false,
            state: format!("{page}{}", secret(0)),
            nonce: secret(32),
            verifier: secret(64),
            began_ms: now_ms,
        }
    }
}

/// The parameters of a provider's redirect back to the app (the authorization response).
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Callback {
    /// The provider's name in the callback URL. Each provider has its own URL, so that none can
    /// pass off its answer as that of another.
    pub provider: String,
    pub state: String,
    code: String,
    iss: Option<String>,
    error: Option<String>,
    error_description: Option<String>,
}

/// The URLs that an operator registers at a provider.
#[derive(Debug, Clone, Serialize)]
pub struct Addresses {
    pub redirect_uri: String,
    pub post_logout_redirect_uri: String,
    pub backchannel_logout_uri: String,
}

impl Addresses {
    /// The addresses for the provider `name` in the cluster at `origin`.
    #[must_use]
    pub fn new(origin: &str, name: &str) -> Self {
        let base = format!("{origin}/v1/sign-in/providers/{name}");
        Self {
            redirect_uri: format!("{base}/callback"),
            post_logout_redirect_uri: format!("{origin}/"),
            backchannel_logout_uri: format!("{base}/logout"),
        }
    }
}

/// A finished sign-in.
pub struct Finished {
    pub person: Person,
    /// The URL that ends the session at the provider, if there is one.
    pub sign_out_url: Option<String>,
    /// The refresh token for later rechecks of the person, if the settings ask for rechecks.
    pub grant: Option<ProviderGrant>,
}

/// The client for all OpenID Connect providers.
pub struct Oidc {
    /// The outcomes of the most recent calls to the providers.
    pub log: ProviderLog,
    /// The people whose most recent recheck by this node has failed.
    pub unconfirmed: Unconfirmed,
    /// Counts the people whom this node's recent rechecks have removed from the team's groups
    /// because the claim with their groups was missing.
    pub omissions: Omissions,
    caller: Caller,
    /// The HTTP client for URLs that a person can choose. It reaches only public addresses.
    public_caller: Caller,
    issuers: Mutex<HashMap<String, Arc<Issuer>>>,
}

impl Oidc {
    /// Creates the client for all providers. A provider may have a public address or one in
    /// `networks`. `wait` is the timeout of each request. `public` applies to URLs that people can
    /// choose: it lists no networks, only the node's own sockets.
    ///
    /// # Errors
    /// When TLS cannot be set up.
    pub fn new(networks: Networks, public: Networks, wait: Duration) -> reqwest::Result<Self> {
        Ok(Self {
            log: ProviderLog::default(),
            unconfirmed: Unconfirmed::default(),
            omissions: Omissions::default(),
            caller: Caller::new(Reach::PublicOrProxy(networks), wait)?,
            public_caller: Caller::new(Reach::Public(public), wait)?,
            issuers: Mutex::default(),
        })
    }

    /// Returns this node's cached state for the provider's issuer, and creates it if needed.
    fn issuer(&self, provider: &Provider) -> Arc<Issuer> {
        let mut issuers = self.issuers.lock();
        if issuers.len() >= ISSUERS_MAX {
            issuers.clear();
        }
        let issuer = issuers.entry(provider.issuer.clone());
        Arc::clone(issuer.or_insert_with(|| Arc::new(Issuer::new(&provider.issuer))))
    }

    /// Returns `result` unchanged. If it is a failure of the provider or of its settings, logs it
    /// for operators.
    fn log_if_failed<T>(
        &self,
        provider: &Provider,
        now_ms: u64,
        result: Result<T, OidcError>,
    ) -> Result<T, OidcError> {
        if let Err(error @ (OidcError::Refused(_) | OidcError::Unavailable(_))) = &result {
            self.fail(provider, now_ms, &error.to_string());
        }
        result
    }

    /// Reports a failed call to a provider, in the node's log and in [`Oidc::log`].
    fn fail(&self, provider: &Provider, now_ms: u64, why: &str) {
        tracing::warn!(provider = provider.name, why, "a call to a provider failed");
        self.log.failed(&provider.name, now_ms, why);
    }

    /// Checks that a person's groups allow the sign-in, and logs for operators which groups the
    /// provider sent.
    fn admit(&self, provider: &Provider, person: &Person, now_ms: u64) -> Result<(), OidcError> {
        let allowed = person.check_allowed(provider);
        let groups = match &person.groups {
            Groups::Listed(groups) => Some(&groups[..]),
            Groups::TooMany | Groups::Missing | Groups::Unanswered => None,
        };
        (self.log).vouched(&provider.name, now_ms, groups, allowed.is_ok());
        allowed
    }

    /// Checks that a provider describes itself at `issuer`, and has usable keys.
    ///
    /// # Errors
    /// What is wrong.
    pub async fn check(&self, issuer: &str) -> Result<(), OidcError> {
        discovery::discover(&self.caller, issuer).await.map(drop)
    }

    /// Returns the URL of the provider's page at which the person signs in.
    ///
    /// # Errors
    /// [`OidcError::Unavailable`].
    pub async fn sign_in_url(
        &self,
        provider: &Provider,
        addresses: &Addresses,
        pending: &Pending,
    ) -> Result<String, OidcError> {
        let issuer = self.issuer(provider);
        let _permit = discovery::take_permit(&issuer.sign_ins)?;
        let discovered = issuer.current(&self.caller).await;
        let discovered = self.log_if_failed(provider, pending.began_ms, discovered)?;
        let mut url = discovered.authorization.clone();
        let (mut scopes, mut prompts) = (provider.scopes.clone(), Vec::new());
        if pending.is_for_console || pending.is_to_attach {
            prompts.push("login");
        }
        // Whether to ask for a refresh token. A provider may refuse the scope `offline_access`
        // unless an owner has allowed it there, but Entra ID grants it with any other scope.
        let asks =
            provider.recheck_seconds > 0 || (provider.recheck_by_default && discovered.is_entra);
        if asks {
            if !discovered.has_offline_scope {
                url.query_pairs_mut().append_pair("access_type", "offline");
            } else if !scopes.iter().any(|scope| scope == "offline_access") {
                scopes.push("offline_access".to_owned());
            }
            // Offline access requires `prompt=consent` (OpenID Connect Core, 11).
            prompts.extend((!discovered.is_entra).then_some("consent"));
        }
        let challenge = URL_SAFE_NO_PAD.encode(digest(&SHA256, pending.verifier.as_bytes()));
        url.query_pairs_mut().extend_pairs([
            ("response_type", "code"),
            ("client_id", &provider.client_id),
            ("redirect_uri", &addresses.redirect_uri),
            ("scope", &scopes.join(" ")),
            ("state", &pending.state),
            ("nonce", &pending.nonce),
            ("code_challenge", &challenge),
            ("code_challenge_method", "S256"),
        ]);
        if !prompts.is_empty() {
            url.query_pairs_mut()
                .append_pair("prompt", &prompts.join(" "));
        }
        if pending.is_for_console {
            url.query_pairs_mut()
                .append_pair("max_age", CONSOLE_MAX_AGE);
        }
        Ok(url.into())
    }

    /// Completes a sign-in: exchanges the code in `callback` for tokens, verifies the ID token, and
    /// checks that the person's groups may sign in.
    ///
    /// # Errors
    /// See [`OidcError`].
    pub async fn finish(
        &self,
        provider: &Provider,
        addresses: &Addresses,
        (pending, callback): (&Pending, &Callback),
        now_ms: u64,
    ) -> Result<Finished, OidcError> {
        check_callback(provider, pending, callback, now_ms)?;
        let issuer = self.issuer(provider);
        let _permit = discovery::take_permit(&issuer.sign_ins)?;
        let asked = async {
            let discovered = issuer.current(&self.caller).await?;
            let form = [
                ("grant_type", "authorization_code"),
                ("code", &callback.code),
                ("redirect_uri", &addresses.redirect_uri),
                ("code_verifier", &pending.verifier),
            ];
            let tokens = self.redeem(provider, &discovered, &form).await?;
            let Some(id_token) = tokens["id_token"].as_str() else {
                return Err(OidcError::Unavailable("its answer has no ID token".into()));
            };
            let mut claims = issuer.signed_claims(&self.caller, id_token).await?;
            token::check_id_token(&claims, provider, pending, now_ms)?;
            let person = if claims::is_incomplete(&claims, provider) {
                self.complete(provider, &discovered, &tokens, &mut claims)
                    .await?
            } else {
                Person::of(&claims, provider)
            };
            if token::subject_of(&claims, provider).is_none() {
                let claim = providers::subject_claim(provider);
                let why = format!("the provider did not send the claim `{claim}` with your id");
                return Err(OidcError::Refused(why));
            }
            let sign_out_url = sign_out_url(provider, &discovered, addresses, id_token);
            // Without `offline_access`, Keycloak's token ends after some idle minutes, and a recheck
            // would sign everybody out.
            let is_brief = tokens["refresh_expires_in"]
                .as_u64()
                .is_some_and(|seconds| seconds > 0);
            let token =
                refresh_token_of(&tokens).filter(|_| !(provider.recheck_by_default && is_brief));
            Ok((claims, person, sign_out_url, token))
        };
        let (claims, person, sign_out_url, refresh_token) =
            self.log_if_failed(provider, now_ms, asked.await)?;
        self.admit(provider, &person, now_ms)?;
        token::check_fresh(&claims, pending)?;
        let wants_token = providers::recheck_seconds(provider) > 0;
        if wants_token && !provider.recheck_by_default && refresh_token.is_none() {
            let why = "it sends no refresh token, so people must sign in again at each recheck: \
                       allow refresh tokens and the scope offline_access for this client";
            self.fail(provider, now_ms, why);
        }
        let grant = refresh_token.filter(|_| wants_token);
        Ok(Finished {
            person,
            sign_out_url,
            grant: grant.map(|refresh_token| ProviderGrant {
                refresh_token,
                client: client_of(provider),
                ..ProviderGrant::default()
            }),
        })
    }

    /// Adds the claims that only the provider's `userinfo_endpoint` has, and describes the person.
    async fn complete(
        &self,
        provider: &Provider,
        discovered: &Discovered,
        tokens: &Value,
        claims: &mut Value,
    ) -> Result<Person, OidcError> {
        match self.userinfo(discovered, tokens).await {
            Ok(Some(more)) => claims::complete(claims, more)?,
            Err(error) if claims::lacks_groups(claims, provider) => {
                // Without the groups, the node would wrongly say that the person has no rights.
                if claims::needs_groups(provider) {
                    return Err(error);
                }
                return Ok(Person {
                    groups: Groups::Unanswered,
                    ..Person::of(claims, provider)
                });
            }
            Ok(None) | Err(_) => {}
        }
        Ok(Person::of(claims, provider))
    }

    /// Fetches the claims from the provider's `userinfo_endpoint`. Returns `None` if the provider
    /// has no such endpoint, or gave no access token for it.
    async fn userinfo(
        &self,
        discovered: &Discovered,
        tokens: &Value,
    ) -> Result<Option<Value>, OidcError> {
        let access = tokens["access_token"].as_str();
        let Some((url, access)) = discovered.userinfo.clone().zip(access) else {
            return Ok(None);
        };
        let request = self.caller.request(Method::GET, url).bearer_auth(access);
        match ask(&self.caller, request).await {
            // The token is new, so the settings may be at fault and not the person.
            Err(OidcError::Ended(why) | OidcError::Refused(why)) => {
                Err(OidcError::Refused(without_description(&why).to_owned()))
            }
            answer => answer.map(Some),
        }
    }

    /// Sends a form to the token endpoint, as the client of this cluster.
    async fn redeem(
        &self,
        provider: &Provider,
        discovered: &Discovered,
        fields: &[(&str, &str)],
    ) -> Result<Value, OidcError> {
        let request = self.form(provider, discovered, discovered.token.clone(), fields);
        ask(&self.caller, request).await
    }

    /// Tells the provider that a refresh token is no longer needed (RFC 7009), if it has a
    /// revocation endpoint.
    pub(crate) async fn revoke(&self, provider: &Provider, token: &str) -> Result<(), OidcError> {
        let discovered = self.issuer(provider).current(&self.caller).await?;
        let Some(url) = discovered.revocation.clone() else {
            return Ok(());
        };
        let fields = [("token", token), ("token_type_hint", "refresh_token")];
        let request = self.form(provider, &discovered, url, &fields);
        let status = self.caller.send(request).await?.status();
        let failure = || OidcError::Unavailable(format!("it answers {status}"));
        status.is_success().ok_or_else(failure)
    }

    /// A request that posts a form as the client of this cluster.
    fn form(
        &self,
        provider: &Provider,
        discovered: &Discovered,
        url: Url,
        fields: &[(&str, &str)],
    ) -> RequestBuilder {
        let (id, secret) = (&*provider.client_id, &*provider.client_secret);
        let mut fields = fields.to_vec();
        let mut request = self.caller.request(Method::POST, url);
        if secret.is_empty() {
            fields.push(("client_id", id));
        } else if discovered.takes_basic && !provider.secret_in_form {
            // RFC 6749, 2.3.1.
            let escaped = |text: &str| -> String {
                form_urlencoded::byte_serialize(text.as_bytes()).collect()
            };
            request = request.basic_auth(escaped(id), Some(escaped(secret)));
        } else {
            fields.extend([("client_id", id), ("client_secret", secret)]);
        }
        let body = form_urlencoded::Serializer::new(String::new())
            .extend_pairs(fields)
            .finish();
        let request = request.header(CONTENT_TYPE, "application/x-www-form-urlencoded");
        request.body(body)
    }

    /// Verifies a provider's back-channel logout token, and returns which sessions it names. Ends
    /// no session itself.
    ///
    /// # Errors
    /// [`OidcError::Refused`] for a wrong token; [`OidcError::Unavailable`].
    pub async fn logout(
        &self,
        provider: &Provider,
        logout_token: &str,
        now_ms: u64,
    ) -> Result<Logout, OidcError> {
        let issuer = self.issuer(provider);
        let _permit = discovery::take_permit(&issuer.logouts)?;
        let claims = issuer.signed_claims(&self.caller, logout_token).await?;
        Logout::of(&claims, provider, now_ms)
    }

    /// Fetches the picture of a person. Many providers let people choose its address, so it must
    /// be public or belong to the provider.
    ///
    /// # Errors
    /// [`OidcError::Unavailable`].
    pub async fn picture(&self, provider: &Provider, url: &str) -> Result<Bytes, OidcError> {
        let origin = |url: &str| url.parse::<Url>().ok().map(|url| url.origin());
        let caller = if origin(url) == origin(&provider.issuer) {
            &self.caller
        } else {
            &self.public_caller
        };
        let issuer = self.issuer(provider);
        let _permit = discovery::take_permit(&issuer.pictures)?;
        let request = caller.request(Method::GET, caller.check(url)?);
        let answer = caller.send(request).await?;
        if !answer.status().is_success() {
            let status = answer.status();
            return Err(OidcError::Unavailable(format!("it answers {status}")));
        }
        Ok(answer.whole_body(PICTURE_MAX).await?)
    }
}

impl From<folkmoot_outgoing::CallError> for OidcError {
    fn from(error: folkmoot_outgoing::CallError) -> Self {
        Self::Unavailable(error.to_string())
    }
}

/// Checks the URL that the settings give in place of a provider's own sign-out page.
///
/// # Errors
/// What is wrong with it.
pub fn check_sign_out_url(url: &str) -> Result<(), OidcError> {
    match url {
        "" | NO_SIGN_OUT => Ok(()),
        url => discovery::secure_url("page for signing out", url).map(drop),
    }
}

/// The URL that ends the session at the provider. `None` if the settings turn that off, or if
/// neither they nor the discovery document name a page.
fn sign_out_url(
    provider: &Provider,
    discovered: &Discovered,
    addresses: &Addresses,
    id_token: &str,
) -> Option<String> {
    let mut url = match provider.sign_out_url.as_str() {
        "" => discovered.end_session.clone()?,
        NO_SIGN_OUT => return None,
        own => return Some(own.to_owned()),
    };
    let hint = (id_token.len() <= HINT_MAX).then_some(("id_token_hint", id_token));
    url.query_pairs_mut()
        .append_pair("client_id", &provider.client_id)
        .append_pair(
            "post_logout_redirect_uri",
            &addresses.post_logout_redirect_uri,
        )
        .extend_pairs(hint);
    Some(url.into())
}

/// The refresh token in a token response; `None` if it is missing, empty or too long to store.
fn refresh_token_of(tokens: &Value) -> Option<String> {
    let fits = |token: &&str| (1..=limits::REFRESH_TOKEN_MAX).contains(&token.len());
    let token = tokens["refresh_token"].as_str().filter(fits);
    token.map(str::to_owned)
}

/// Checks that `callback` answers this unexpired sign-in, names no other issuer, and has a code
/// instead of an error.
fn check_callback(
    provider: &Provider,
    pending: &Pending,
    callback: &Callback,
    now_ms: u64,
) -> Result<(), OidcError> {
    let is_for_pending = callback.state == pending.state && callback.provider == pending.provider;
    if !is_for_pending || now_ms > pending.began_ms + PENDING_LIFE_MS {
        return Err(OidcError::Stale);
    }
    if callback
        .iss
        .as_ref()
        .is_some_and(|iss| *iss != provider.issuer)
    {
        return Err(OidcError::Refused(
            "another provider sent this answer".into(),
        ));
    }
    match &callback.error {
        Some(error) => Err(refusal(error, callback.error_description.as_deref())),
        None if callback.code.is_empty() => Err(refusal("no code", None)),
        None => Ok(()),
    }
}

/// Converts an OAuth 2.0 error response into an [`OidcError`], with advice for the person.
fn refusal(error: &str, description: Option<&str>) -> OidcError {
    let description = description.map_or_else(String::new, |text| format!(" ({})", quoted(text)));
    let advice = match error {
        "invalid_client" | "unauthorized_client" => {
            ". An owner must check the client id and secret"
        }
        "invalid_grant" => ". Sign in again",
        "invalid_scope" => {
            ". Its administrator must allow all scopes for this client, also offline_access"
        }
        "not_allowed" => {
            ". At Keycloak, its administrator must give you the realm role offline_access"
        }
        _ => "",
    };
    let what = match error {
        "access_denied" => "it was cancelled, or the provider does not let you in".to_owned(),
        _ => format!("the provider refused: {}", quoted(error)),
    };
    let why = format!("{what}{description}{advice}");
    match error {
        "invalid_grant" | "access_denied" | "interaction_required" | "login_required" => {
            OidcError::Ended(why)
        }
        _ => OidcError::Refused(why),
    }
}

/// Cuts the text of a [`refusal`] before the provider's description, because some providers quote
/// the token there.
fn without_description(why: &str) -> &str {
    why.split(" (").next().unwrap_or_default()
}

/// Makes a provider's text fit for an error: removes control characters, and truncates it.
fn quoted(text: &str) -> String {
    let visible = text.chars().filter(|c| !c.is_control());
    visible.take(QUOTED_MAX).collect()
}
