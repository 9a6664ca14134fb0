//! Connects the sign-in at a provider with accounts and their sessions. To *seal* a value is to
//! sign it for one purpose, so that a page can keep it but not change it.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use folkmoot_actions::access::PROVIDER_PAUSED;
use folkmoot_actions::provider_people;
use folkmoot_replication::meta::creators::is_provider_paused;
use folkmoot_wire::proto::change_sign_in::Change;
use folkmoot_wire::proto::{
    AccountSession, BeginSession, CredentialsValue, Provider, ProviderGrant,
};
use folkmoot_wire::{Code, Fault, UserId, providers};
use serde::{Deserialize, Serialize};

use crate::accounts::Proof;
use crate::oidc::{
    Addresses, Callback, Finished, Logout, Oidc, OidcError, Pending, Person, keycloak,
};
use crate::provider_accounts::identity_of;
use crate::provider_identities::{identity_at, is_named_owner};
use crate::provider_newcomers::Joined;
use crate::refusal::Refusal;
use crate::sessions::SignedInUser;
use crate::state::{SignIn, Source};

/// The purpose with which an ordinary pending sign-in is sealed.
const PURPOSE: &str = "provider";
/// The purpose with which a `state` is sealed that contains the URL of the second step of a
/// sign-in.
const SECOND_STEP: &str = "second step at a provider";

/// The purpose with which a pending sign-in is sealed when this session wants to attach a provider.
fn for_attaching(signed_in: &SignedInUser) -> String {
    format!(
        "attach provider {} {}",
        signed_in.user, signed_in.session.id
    )
}

/// What a page needs to send a person to a provider.
#[derive(Serialize)]
pub struct Departure {
    pub url: String,
    /// The signed state of the sign-in, which the page keeps until the person returns.
    pub pending: String,
}

/// What a page sends to the node when the person has returned from the provider.
#[derive(Deserialize)]
pub struct Arrival {
    /// The value of [`Departure::pending`] that the page has kept.
    pub pending: String,
    /// The provider's answer, as [`Arrival::answer_of`] has encoded it.
    pub answer: String,
    /// The invitation link in the page's URL, if any.
    pub link: Option<String>,
}

impl Arrival {
    /// Encodes a provider's answer as one URL-safe string.
    #[must_use]
    pub fn answer_of(callback: &Callback) -> String {
        URL_SAFE_NO_PAD.encode(serde_json::json!(callback).to_string())
    }
}

/// A person whom a provider has signed in.
pub struct Vouched {
    pub user: UserId,
    pub provider: Provider,
    pub person: Person,
    /// The page that ends the session at the provider, if it has one.
    pub sign_out_url: Option<String>,
    /// Whether this sign-in has created the account.
    pub is_new: bool,
    pub joined: Option<Joined>,
    grant: Option<ProviderGrant>,
}

impl Vouched {
    /// The proof with which a session for this person begins.
    #[must_use]
    pub fn proof(&self) -> Proof {
        Proof::Provider {
            name: self.provider.name.clone(),
            session: self.person.session.clone(),
            grant: self.grant.clone(),
        }
    }
}

impl SignIn {
    fn provider(&self, name: &str) -> Result<(Provider, Addresses), OidcError> {
        let placement = self.cluster_port.placement();
        let provider = providers::named(placement.state(), name);
        let (provider, url) = provider.zip(self.url()).ok_or(OidcError::Unknown)?;
        Ok((provider.clone(), Addresses::new(url.origin(), name)))
    }

    fn check_not_paused(&self, name: &str) -> Result<(), Refusal> {
        match is_provider_paused(self.cluster_port.placement().state(), name) {
            true => Err(Refusal::OtherWay(PROVIDER_PAUSED)),
            false => Ok(()),
        }
    }

    /// Begins a sign-in at the provider with this name. With `is_for_console`, the provider must
    /// authenticate the person again, even if the browser has a session there.
    ///
    /// # Errors
    /// [`Refusal::Provider`].
    pub async fn depart(
        &self,
        oidc: &Oidc,
        name: &str,
        is_for_console: bool,
    ) -> Result<Departure, Refusal> {
        let now_ms = self.cluster_port.wall_ms();
        let pending = Pending::new(name, is_for_console, &self.random(), now_ms);
        self.begin_redirect(oidc, PURPOSE, &pending).await
    }

    /// Begins a sign-in at a provider that a person wants to attach to their account.
    ///
    /// # Errors
    /// [`Refusal::SignInAgain`], [`Refusal::Provider`].
    pub async fn depart_to_attach(
        &self,
        oidc: &Oidc,
        name: &str,
        signed_in: &SignedInUser,
    ) -> Result<Departure, Refusal> {
        self.check_recent_sign_in(signed_in)?;
        // A script in the page can sign in at a provider again without the person.
        if !signed_in.session.provider.is_empty() && self.has_role(signed_in.user) {
            let detail = "you have a role: sign in with your password first, or ask an owner";
            return Err(Refusal::OtherWay(detail));
        }
        self.check_may_attach(signed_in.user, name).await?;
        let mut pending = Pending::new(name, false, &self.random(), self.cluster_port.wall_ms());
        pending.is_to_attach = true;
        self.begin_redirect(oidc, &for_attaching(signed_in), &pending)
            .await
    }

    /// Refuses to attach a provider if another one already rechecks this account. Otherwise a
    /// person who has left that one could return through a provider that they attached themselves.
    /// Returns the account's credentials.
    async fn check_may_attach(
        &self,
        user: UserId,
        name: &str,
    ) -> Result<CredentialsValue, Refusal> {
        let credentials = self.account(user, Source::Home).await?.credentials;
        let placement = self.cluster_port.placement();
        let decides = |other: &Provider| {
            other.name != name
                && providers::recheck_seconds(other) > 0
                && identity_at(&credentials, other).is_some()
        };
        let detail = "your access depends on another provider: ask an owner to attach this one";
        match placement.state().providers.iter().any(decides) {
            true => Err(Refusal::OtherWay(detail)),
            false => Ok(credentials),
        }
    }

    /// Builds the URL that sends the person to the provider, and seals `pending` for `purpose`. At
    /// Keycloak, the URL may lead to the first of two steps.
    async fn begin_redirect(
        &self,
        oidc: &Oidc,
        purpose: &str,
        pending: &Pending,
    ) -> Result<Departure, Refusal> {
        self.check_not_paused(&pending.provider)?;
        let (provider, addresses) = self.provider(&pending.provider)?;
        let json = serde_json::json!(pending).to_string();
        let mut url = oidc.sign_in_url(&provider, &addresses, pending).await?;
        if let Some((mut first, second)) = keycloak::steps(&url) {
            let state = self.seal(SECOND_STEP, second.as_str().as_bytes())?;
            first.query_pairs_mut().append_pair("state", &state);
            url = first.into();
        }
        Ok(Departure {
            pending: self.seal(purpose, json.as_bytes())?,
            url,
        })
    }

    /// If `callback` answers only the first of two steps, returns the provider's URL for the second
    /// step. Otherwise returns `None`, and `callback` is for the page that began the sign-in.
    #[must_use]
    pub fn second_step(&self, callback: &mut Callback) -> Option<String> {
        let second = String::from_utf8(self.unseal(SECOND_STEP, &callback.state)?).ok()?;
        keycloak::after_first_step(callback, second.parse().ok()?).map(String::from)
    }

    /// Checks the state that the page has kept, and asks the provider who has signed in. Refuses
    /// the answer if the provider was paused in the meantime.
    async fn receive(
        &self,
        oidc: &Oidc,
        (purpose, is_for_console): (&str, bool),
        arrival: &Arrival,
    ) -> Result<(Provider, Finished), Refusal> {
        let read = || {
            let pending = self.unseal(purpose, &arrival.pending)?;
            let pending: Pending = serde_json::from_slice(&pending).ok()?;
            let callback = URL_SAFE_NO_PAD.decode(&arrival.answer).ok()?;
            let callback: Callback = serde_json::from_slice(&callback).ok()?;
            (pending.is_for_console == is_for_console).then_some((pending, callback))
        };
        let (pending, callback) = read().ok_or(OidcError::Stale)?;
        let (provider, addresses) = self.provider(&pending.provider)?;
        let now_ms = self.cluster_port.wall_ms();
        let finished = oidc.finish(&provider, &addresses, (&pending, &callback), now_ms);
        let finished = finished.await?;
        self.check_not_paused(&provider.name)?;
        Ok((provider, finished))
    }

    /// Finishes a sign-in at a provider. A person's first sign-in creates their account.
    /// `is_for_console` must be the same as in [`SignIn::depart`].
    ///
    /// # Errors
    /// [`Refusal::Provider`], [`Refusal::LinkEnded`], or when the directory or the home of the account is
    /// unreachable.
    pub async fn arrive(
        &self,
        oidc: &Oidc,
        arrival: &Arrival,
        is_for_console: bool,
    ) -> Result<Vouched, Refusal> {
        let received = self.receive(oidc, (PURPOSE, is_for_console), arrival);
        let (provider, finished) = received.await?;
        let found = self.account_for(&provider, &finished.person, arrival.link.as_deref());
        let (user, is_new, joined) = found.await?;
        Ok(Vouched {
            user,
            provider,
            person: finished.person,
            sign_out_url: finished.sign_out_url,
            is_new,
            joined,
            grant: finished.grant,
        })
    }

    /// Finishes what [`SignIn::depart_to_attach`] has begun. Returns the name of the provider.
    ///
    /// # Errors
    /// As [`SignIn::arrive`]; `already_exists` if the account or the person at the provider is taken.
    pub async fn arrive_to_attach(
        &self,
        oidc: &Oidc,
        arrival: &Arrival,
        signed_in: &SignedInUser,
    ) -> Result<String, Refusal> {
        let purpose = for_attaching(signed_in);
        let (provider, finished) = self.receive(oidc, (&purpose, false), arrival).await?;
        let person = &finished.person;
        let credentials = self
            .check_may_attach(signed_in.user, &provider.name)
            .await?;
        let held = identity_at(&credentials, &provider);
        let former = match provider.subs_realm.as_str() {
            "" => None,
            realm => provider_people::find(&*self.cluster_port, realm, &person.sub).await?,
        };
        if held.is_some_and(|held| held.sub != person.subject)
            || former.is_some_and(|former| former != signed_in.user)
        {
            let detail =
                "this account, or that person of the provider, is attached already: ask an owner";
            return Err(Fault::new(Code::AlreadyExists, detail).into());
        }
        self.link(signed_in.user, identity_of(&provider, person))
            .await?;
        if let Some(grant) = finished.grant
            && let Err(fault) = self.attach_grant(signed_in, grant).await
        {
            tracing::info!(%fault, user = %signed_in.user, "a person who has attached a provider must soon sign in there");
        }
        Ok(provider.name)
    }

    /// Adds the refresh token to the session in which a provider was attached. That session now
    /// depends on the provider, and with the token it lasts as long as one that began there.
    async fn attach_grant(
        &self,
        signed_in: &SignedInUser,
        grant: ProviderGrant,
    ) -> Result<(), Fault> {
        let is_owner = is_named_owner(self.cluster_port.placement().state(), signed_in.user);
        if is_owner || !signed_in.session.provider.is_empty() {
            return Ok(());
        }
        // Beginning a session that exists only adds the token.
        let begin = BeginSession {
            session: Some(AccountSession {
                id: signed_in.session.id,
                hash: signed_in.session.hash.clone(),
                ..AccountSession::default()
            }),
            parent: signed_in.session.id,
            grant: Some(grant),
            ..BeginSession::default()
        };
        self.change(signed_in.user, Change::BeginSession(begin))
            .await
    }

    /// Reads the logout token of the provider with this name.
    ///
    /// # Errors
    /// [`Refusal::Provider`].
    pub async fn read_logout(
        &self,
        oidc: &Oidc,
        name: &str,
        logout_token: &str,
    ) -> Result<(Provider, Logout), Refusal> {
        let (provider, _) = self.provider(name)?;
        let now_ms = self.cluster_port.wall_ms();
        let logout = oidc.logout(&provider, logout_token, now_ms).await?;
        Ok((provider, logout))
    }

    /// Ends those sessions of a user that a logout names.
    ///
    /// # Errors
    /// When the home of the account is unreachable.
    pub async fn end_for_logout(
        &self,
        user: UserId,
        provider: &Provider,
        logout: &Logout,
    ) -> Result<(), Fault> {
        let mut sessions = self.sessions_at(user, provider).await?;
        sessions.retain(|held| logout.ends(&held.provider_session, held.created_ms));
        if sessions.is_empty() {
            return Ok(());
        }
        let ids = sessions.iter().map(|session| session.id).collect();
        self.end_sessions(user, ids).await
    }
}
