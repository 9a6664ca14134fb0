//! Sessions: their cookies, and the tokens that browsers fetch with them.

use std::net::IpAddr;
use std::sync::Arc;

use bytes::Bytes;
use folkmoot_actions::access::{End, SessionClaim, is_live, mark_sessions_ended, mark_signed_out};
use folkmoot_edge::SigningKey;
use folkmoot_edge::auth::accounts::{AccountGrant, issue_for_account};
use folkmoot_wire::proto::change_sign_in::Change;
use folkmoot_wire::proto::{
    AccountSession, BeginSession, EndSessions, RevokeApiKey, SetPassword, meta_command,
};
use folkmoot_wire::{Code, Fault, UserId, limits};

use crate::accounts::Proof;
use crate::device::CONSOLE_DEVICE;
use crate::passwords;
use crate::provider_identities::needs_provider;
use crate::refusal::Refusal;
use crate::revocations::Revocation;
use crate::secret::Secret;
use crate::state::{Account, SignIn, Source};
use crate::url::PublicUrl;

/// How long a token is valid, in milliseconds.
const TOKEN_MS: u64 = 3_600_000;
/// How old a session's recorded time of last use may get before it is updated, in milliseconds.
/// Each update costs a commit.
const LAST_USE_STEP_MS: u64 = 600_000;

/// A person who is signed in.
pub struct SignedInUser {
    pub user: UserId,
    pub session: AccountSession,
    /// The sign-in name; empty for an account that a provider's sign-in has created.
    pub name: String,
    /// Whether the account has a password that no provider has replaced.
    pub has_password: bool,
    /// When an operator last made a password link, in milliseconds since 1970; 0: never.
    pub link_made_ms: u64,
    nick: String,
    /// Whether the account can sign in only through a provider.
    pub(crate) needs_provider: bool,
    /// The key with which a browser encrypts the user's unsent messages; empty if the account has
    /// none yet.
    pub(crate) unsent_key: Bytes,
    /// The change counter of the account's sessions row at a time when the row contained this
    /// session.
    seen: u64,
    /// The value of the cookie.
    cookie: String,
}

/// A token with which a client connects to an edge.
pub struct Token {
    pub text: String,
    /// When the token expires, in milliseconds since 1970.
    pub expires_ms: u64,
}

impl SignedInUser {
    /// The sign-in name, or without one the name that others see.
    pub(crate) fn shown_name(&self) -> &str {
        match self.name.as_str() {
            "" => &self.nick,
            name => name,
        }
    }

    /// A reference to this session, for other credentials that end when it does.
    #[must_use]
    pub fn claim(&self) -> SessionClaim {
        SessionClaim {
            id: self.session.id,
            seen: self.seen,
        }
    }
}

impl SignIn {
    /// Begins a session for a person. `device` is the name that the list of sessions shows.
    ///
    /// # Errors
    /// `user_disabled`; [`Refusal::WrongPassword`] if the proof no longer holds; or when the home of
    /// the account is unreachable.
    pub async fn begin(
        &self,
        user: UserId,
        proof: Proof,
        device: String,
    ) -> Result<SignedInUser, Refusal> {
        self.begin_until(user, proof, device, 0).await
    }

    /// Like [`SignIn::begin`], but the session ends at `until_ms`, in milliseconds since 1970.
    ///
    /// # Errors
    /// As [`SignIn::begin`].
    pub async fn begin_until(
        &self,
        user: UserId,
        proof: Proof,
        device: String,
        until_ms: u64,
    ) -> Result<SignedInUser, Refusal> {
        let secret = Secret::new(&*self.cluster_port);
        let mut session = AccountSession {
            id: u64::from_be_bytes(self.random()).max(1),
            hash: secret.hash(),
            device,
            until_ms,
            ..AccountSession::default()
        };
        let mut begin = BeginSession::default();
        if matches!(proof, Proof::Password(_) | Proof::Passkey(_)) {
            self.check_may_use_password(user).await?;
        }
        match proof {
            Proof::Beside(parent) => {
                begin.parent = parent.id;
                session.provider = parent.provider;
                session.provider_session = parent.provider_session;
            }
            Proof::Password(hash) => begin.password = hash,
            Proof::Passkey(id) => begin.passkey = id,
            Proof::Provider {
                name,
                session: sid,
                grant,
            } => {
                begin.grant = grant;
                (session.provider, session.provider_session) = (name, sid);
            }
        }
        begin.session = Some(session);
        let begun = self.change(user, Change::BeginSession(begin)).await;
        begun.map_err(Refusal::WrongPassword.instead_of(Code::TokenSignature))?;
        let account = self.account(user, Source::Home).await?;
        self.signed_in_user(user, &secret, account)?
            .ok_or(Refusal::SignedOut)
    }

    /// Begins the session for a `folkmoot login` that a person has confirmed in the session
    /// `parent`. No cookie opens the new session, and the same settings end it as its parent.
    ///
    /// # Errors
    /// `token_expired` if the parent has ended, or when the home of the account is unreachable.
    pub async fn begin_for_laptop(
        &self,
        (user, parent): (UserId, u64),
        device: String,
        until_ms: u64,
    ) -> Result<SessionClaim, Fault> {
        let held = self.account(user, Source::Home).await?.sessions.sessions;
        let held = held.into_iter().find(|held| held.id == parent);
        let id = u64::from_be_bytes(self.random()).max(1);
        let session = AccountSession {
            id,
            hash: Secret::new(&*self.cluster_port).hash(),
            device,
            until_ms,
            grant: None,
            ..held.ok_or(Code::TokenExpired)?
        };
        let begin = BeginSession {
            session: Some(session),
            parent,
            ..BeginSession::default()
        };
        self.change(user, Change::BeginSession(begin)).await?;
        let seen = self.account(user, Source::Home).await?.sessions.change;
        Ok(SessionClaim { id, seen })
    }

    /// The person whose session the header `Cookie` names.
    ///
    /// # Errors
    /// [`Refusal::SignedOut`], [`Refusal::PasswordChanged`], [`Refusal::AccountDeleted`];
    /// `unavailable` while its provider is paused, or when neither the home of the account nor a replica
    /// can tell.
    pub async fn session_of(&self, cookie_header: &str) -> Result<SignedInUser, Refusal> {
        let (user, secret) = self.cookie_in(cookie_header).ok_or(Refusal::SignedOut)?;
        // A replica may not have a new session yet, so only the home can say that a session does
        // not exist.
        for source in [Source::Nearest, Source::Home] {
            let account = self.account(user, source).await?;
            if account.person.erased_ms > 0 {
                return Err(Refusal::AccountDeleted(user));
            }
            let ended = &account.sessions.ended_by_password;
            if matches!(source, Source::Home) && ended.iter().any(|hash| secret.has_hash(hash)) {
                return Err(Refusal::PasswordChanged);
            }
            if let Some(signed_in) = self.signed_in_user(user, &secret, account)? {
                return Ok(signed_in);
            }
        }
        Err(Refusal::SignedOut)
    }

    fn cookie_in(&self, cookie_header: &str) -> Option<(UserId, Secret)> {
        let prefix = format!("{}=", self.cookie_name());
        let value = (cookie_header.split(';')).find_map(|pair| pair.trim().strip_prefix(&prefix));
        value.and_then(Secret::parse_with_user)
    }

    /// Returns the person whose session in `account` has this secret; `None` if there is no such
    /// session or it has ended. A paused session is an error, so that the browser keeps its cookie.
    fn signed_in_user(
        &self,
        user: UserId,
        secret: &Secret,
        account: Account,
    ) -> Result<Option<SignedInUser>, Fault> {
        let mut held = account.sessions.sessions.iter();
        let Some(session) = held.find(|held| secret.has_hash(&held.hash)).cloned() else {
            return Ok(None);
        };
        let (id, seen) = (session.id, account.sessions.change);
        match self.judge_session(user, &account, SessionClaim { id, seen }) {
            Ok(()) => {}
            Err(End::Paused) => return Err(End::Paused.into()),
            Err(_) => return Ok(None),
        }
        let Account {
            credentials,
            person,
            ..
        } = account;
        if !credentials.name.is_empty() {
            self.remember_name(&credentials.name, user);
        }
        let needs_provider =
            needs_provider(self.cluster_port.placement().state(), user, &credentials);
        Ok(Some(SignedInUser {
            user,
            session,
            name: credentials.name,
            has_password: !credentials.password.is_empty() && !needs_provider,
            needs_provider,
            link_made_ms: credentials.link_made_ms,
            unsent_key: credentials.unsent_key,
            nick: person.name,
            seen,
            cookie: format!("{user}.{secret}"),
        }))
    }

    /// Issues a token for a session. This counts as a use, which extends the session.
    ///
    /// # Errors
    /// When the other nodes do not know the key of this node yet.
    pub fn token(self: &Arc<Self>, signed_in: &SignedInUser) -> Result<Token, Fault> {
        self.check_key_is_known()?;
        let now_ms = self.cluster_port.wall_ms();
        let (user, id) = (signed_in.user, signed_in.session.id);
        // A session from before the provider was attached is not extended, or use would keep it
        // alive for ever.
        let predates_provider = signed_in.needs_provider && signed_in.session.provider.is_empty();
        if signed_in.session.used_ms + LAST_USE_STEP_MS < now_ms && !predates_provider {
            let sign_in = Arc::clone(self);
            // The token must not wait for an unreachable home. The next request for a token tries
            // again.
            tokio::spawn(async move { sign_in.change(user, Change::UseSession(id)).await });
        }
        // The prefix is needed because other systems see the subject without its issuer, and must
        // not mistake a self-chosen name for one of their own users.
        let subject = match signed_in.name.as_str() {
            "" => format!("account:{user}"),
            name => format!("account:{name}"),
        };
        let expires_ms = now_ms + TOKEN_MS;
        let cluster = self.cluster_port.cluster();
        let grant = AccountGrant {
            node: self.cluster_port.node(),
            cluster: &cluster,
            user,
            session: signed_in.claim(),
            subject: &subject,
            nick: match signed_in.nick.is_empty() {
                true => &signed_in.name,
                false => &signed_in.nick,
            },
            expires_ms,
        };
        let text = issue_for_account(&SigningKey::Ed25519(self.options.seed), &grant)?;
        Ok(Token { text, expires_ms })
    }

    /// The sessions of a user, the most recently used one first.
    ///
    /// # Errors
    /// When neither the home of the user nor a replica answers.
    pub async fn sessions(&self, user: UserId) -> Result<Vec<AccountSession>, Fault> {
        let account = self.newest_account(user).await?;
        let (person, mut sessions) = (account.person, account.sessions.sessions);
        let (placement, now_ms) = (self.cluster_port.placement(), self.cluster_port.wall_ms());
        sessions.retain(|session| is_live((user, &person), session, placement.state(), now_ms));
        sessions.sort_by_key(|session| std::cmp::Reverse(session.used_ms));
        Ok(sessions)
    }

    /// Ends sessions of a user, with their connections and notifications.
    ///
    /// # Errors
    /// When the home of the user is unreachable.
    pub async fn end_sessions(&self, user: UserId, ids: Vec<u64>) -> Result<(), Fault> {
        let placement = self.cluster_port.placement();
        let keys = placement.state().api_keys.iter();
        let laptops = keys.filter(|key| {
            key.user == user.to_bytes() && key.session != 0 && ids.contains(&key.session)
        });
        let names: Vec<String> = laptops.map(|key| key.name.clone()).collect();
        let tokens = self.revocable_tokens(user, &ids).await;
        let end = Change::EndSessions(EndSessions { ids: ids.clone() });
        tokio::join!(self.change(user, end), self.mark_ended_or_queue(user, ids)).0?;
        self.revoke(tokens);
        for name in names {
            // The API key has already ended with its session. Revoking it only informs nodes that
            // cannot reach the user's home.
            let revoke = meta_command::Op::RevokeApiKey(RevokeApiKey { name });
            let _ = self.cluster_port.change_cluster(revoke).await;
        }
        Ok(())
    }

    /// Like [`SignIn::end_sessions`], but queues the sign-out during an outage, because the browser
    /// loses its cookie and cannot ask again.
    ///
    /// # Errors
    /// When the home of the user is unreachable. The sessions then end once it is back.
    pub async fn sign_out(&self, user: UserId, ids: Vec<u64>) -> Result<(), Fault> {
        match self.end_sessions(user, ids.clone()).await {
            Err(fault) if fault.code.temporary() => {
                let user = user.to_string();
                let kept = self
                    .revocations
                    .keep(Revocation::Sessions { user, ids })
                    .await;
                Err(kept.explain(fault))
            }
            ended => ended,
        }
    }

    /// Signs out the browser that has sent this `Cookie` header, unless the cookie belongs to the
    /// user `stays`. With `with_consoles`, also ends all console sessions of the cookie's user.
    ///
    /// # Errors
    /// As [`SignIn::sign_out`].
    pub async fn sign_out_browser(
        &self,
        cookie_header: &str,
        stays: Option<UserId>,
        with_consoles: bool,
    ) -> Result<(), Fault> {
        let cookie = self.cookie_in(cookie_header);
        let Some((user, secret)) = cookie.filter(|(user, _)| stays != Some(*user)) else {
            return Ok(());
        };
        let hash = secret.hash().to_vec();
        let account = match with_consoles {
            true => self.newest_account(user).await,
            false => self.account(user, Source::Nearest).await,
        };
        let ended = match account.map(|account| ids_to_end(&account, &hash, with_consoles)) {
            Ok(ids) if !ids.is_empty() => return self.sign_out(user, ids).await,
            // A replica may not have a new session yet, so only the home can say that a session
            // does not exist.
            Ok(_) => self.end_by_cookie(user, &hash, with_consoles).await,
            Err(fault) => Err(fault),
        };
        match ended {
            Err(fault) if fault.code.temporary() => {
                let revocation = Revocation::Cookie {
                    user: user.to_string(),
                    hash,
                    with_consoles,
                };
                Err(self.revocations.keep(revocation).await.explain(fault))
            }
            ended => ended,
        }
    }

    /// Ends the session whose secret has this hash, if the user's home has it. With
    /// `with_consoles`, the user's sessions of the console end with it. This is one attempt at a
    /// [`Revocation::Cookie`], and queues no retry.
    ///
    /// # Errors
    /// When the home of the user is unreachable.
    pub async fn end_by_cookie(
        &self,
        user: UserId,
        hash: &[u8],
        with_consoles: bool,
    ) -> Result<(), Fault> {
        let account = self.account(user, Source::Home).await?;
        let ids = ids_to_end(&account, hash, with_consoles);
        match ids.is_empty() {
            true => Ok(()),
            false => self.end_sessions(user, ids).await,
        }
    }

    /// Tells the meta shard that these sessions have ended. If that fails, the mark is queued, so
    /// that an outage there keeps nobody from signing out.
    async fn mark_ended_or_queue(&self, user: UserId, ids: Vec<u64>) {
        let marked = mark_sessions_ended(&*self.cluster_port, user, &ids).await;
        if marked.is_err() {
            let user = user.to_string();
            self.revocations
                .keep(Revocation::SessionMarks { user, ids })
                .await;
        }
    }

    /// Changes the password of a person who knows the old one, and ends the other sessions.
    ///
    /// # Errors
    /// As [`SignIn::prove_by_password`], and [`Refusal::BadPassword`].
    pub async fn change_password(
        &self,
        signed_in: &SignedInUser,
        old: &str,
        new: &str,
        client: Option<IpAddr>,
    ) -> Result<(), Refusal> {
        passwords::check_new(new, &signed_in.name)?;
        let set = SetPassword {
            former: self.verify_password_of(signed_in.user, old, client).await?,
            password: self.hash(new).await?,
            kept_session: signed_in.session.id,
            ..SetPassword::default()
        };
        let changed = self.change(signed_in.user, Change::SetPassword(set)).await;
        changed.map_err(Refusal::WrongPassword.instead_of(Code::TokenSignature))?;
        // The password has changed, also if the meta shard learns of it only later.
        self.mark_all_ended(signed_in.user).await;
        Ok(())
    }

    /// Tells the meta shard that the earlier sessions of a person have ended, now or after its outage.
    pub async fn mark_all_ended(&self, user: UserId) {
        let marked = mark_signed_out(&*self.cluster_port, user).await;
        if marked.is_err() {
            let user = user.to_string();
            self.revocations
                .keep(Revocation::SignOutMark { user })
                .await;
        }
    }

    /// The header `Set-Cookie` that keeps a session in the browser, or with `None` removes it.
    #[must_use]
    pub fn set_cookie(&self, signed_in: Option<&SignedInUser>) -> String {
        let (value, seconds) = match signed_in {
            Some(signed_in) => (signed_in.cookie.as_str(), limits::ACCOUNT_SESSION_MS / 1000),
            None => ("", 0),
        };
        let name = self.cookie_name();
        let secure = if self.is_https() { "; Secure" } else { "" };
        format!("{name}={value}; Path=/; Max-Age={seconds}; HttpOnly; SameSite=Strict{secure}")
    }

    /// The name of the session cookie. Cookies ignore ports, so the name contains the cluster. With
    /// `__Host-`, browsers do not let other hosts of the domain set the cookie.
    fn cookie_name(&self) -> String {
        let prefix = if self.is_https() { "__Host-" } else { "" };
        format!("{prefix}folkmoot-{}", self.cluster_port.cluster())
    }

    fn is_https(&self) -> bool {
        self.url().is_some_and(PublicUrl::is_https)
    }
}

/// The ids of the sessions to end for the cookie whose secret has this hash. Empty if the cookie
/// matches no session.
fn ids_to_end(account: &Account, hash: &[u8], with_consoles: bool) -> Vec<u64> {
    let all = &account.sessions.sessions;
    let Some(own) = all.iter().find(|held| held.hash[..] == *hash) else {
        return Vec::new();
    };
    let consoles = all
        .iter()
        .filter(|held| with_consoles && held.device == CONSOLE_DEVICE);
    let ids = consoles.map(|held| held.id);
    ids.chain([own.id]).collect()
}
